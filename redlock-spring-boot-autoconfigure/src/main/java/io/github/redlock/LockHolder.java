/*
 * Copyright 2026 the original author or authors.
 *
 * Licensed under the Apache License, Version 2.0 (the "License");
 * you may not use this file except in compliance with the License.
 * You may obtain a copy of the License at
 *
 *      https://www.apache.org/licenses/LICENSE-2.0
 *
 * Unless required by applicable law or agreed to in writing, software
 * distributed under the License is distributed on an "AS IS" BASIS,
 * WITHOUT WARRANTIES OR CONDITIONS OF ANY KIND, either express or implied.
 * See the License for the specific language governing permissions and
 * limitations under the License.
 */

package io.github.redlock;

import java.time.Duration;
import java.time.Instant;

import org.jspecify.annotations.Nullable;

/**
 * The holder of a lock, according to the masters that have answered. If their replies fit
 * several holders, {@code instance} and {@code since} are {@code null}, and
 * {@code remaining} is the longest time that any of them has left. Plain Redisson clients
 * count as one holder.
 * <p>
 * Both {@code since} and {@code token} are derived from the last token that the masters
 * have stored for the key. They may be wrong if masters have lost or missed the lock.
 *
 * @param key the key, without the prefix of the property {@code redlock.key-prefix}
 * @param instance the name of the holder's instance, a description of a plain Redisson
 * client, or {@code null} if it is unknown
 * @param since when the lock was acquired, by the clocks of the masters, or {@code null}
 * if that is unknown, as for plain Redisson; threads of one instance may have passed it
 * on since then
 * @param remaining how long a majority keeps the lock unless it is renewed, or
 * {@code null} if it never expires
 * @param token the fencing token with which the holder's instance acquired the lock; each
 * thread that has taken it over since then has the next one, so never fence with this
 * one; for plain Redisson or several holders, the largest token of the key, or zero
 * @param waiting the number of instances that wait for the lock; one that has crashed may
 * count for another 20 seconds plus twice its node timeout; callers that wait behind
 * others in their own instance do not count
 * @since 0.1.0
 */
public record LockHolder(String key, @Nullable String instance, @Nullable Instant since, @Nullable Duration remaining,
		long token, int waiting) {

}
