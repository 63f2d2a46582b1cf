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
import java.util.List;

import org.jspecify.annotations.Nullable;

/**
 * Thrown when a lock is still held or reserved elsewhere after the maximum wait time.
 *
 * @since 0.1.0
 */
public class LockBusyException extends RedLockException {

	private final @Nullable String holder;

	private final @Nullable Duration remaining;

	private final @Nullable Integer othersWaiting;

	/**
	 * Create a new instance for an unknown holder.
	 * @param message the detail message
	 * @param keys the keys of the lock
	 */
	public LockBusyException(String message, List<String> keys) {
		this(message, keys, null, null, null);
	}

	/**
	 * Create a new instance.
	 * @param message the detail message
	 * @param keys the keys of the lock
	 * @param holder the name of the instance that holds the lock, or {@code null}
	 * @param remaining the time until its lease expires, or {@code null}
	 * @param othersWaiting how many other instances wait for the lock, or {@code null}
	 */
	public LockBusyException(String message, List<String> keys, @Nullable String holder, @Nullable Duration remaining,
			@Nullable Integer othersWaiting) {
		super(message, keys, null);
		this.holder = holder;
		this.remaining = remaining;
		this.othersWaiting = othersWaiting;
	}

	/**
	 * Return the name of the instance that held the lock when the masters were last
	 * asked, or of this instance if one of its callers holds it. With several keys, this
	 * is the holder of one of them.
	 * @return the property {@code redlock.instance-name} of that instance, a description
	 * of a plain Redisson client, or {@code null} if it is unknown
	 */
	public @Nullable String getHolder() {
		return this.holder;
	}

	/**
	 * Return how long the lease of the holder had left when it was last seen. The holder
	 * may renew it, or release it earlier. With several keys, another one may be held for
	 * longer.
	 * @return the time, or {@code null} if it is unknown or the lock never expires
	 */
	public @Nullable Duration getRemaining() {
		return this.remaining;
	}

	/**
	 * Return how many other instances were waiting for the lock when the masters were
	 * last asked. With several keys, this is the number for one of them: the one that the
	 * message names as held, if any.
	 * @return the number, or {@code null} if it is unknown
	 */
	public @Nullable Integer getOthersWaiting() {
		return this.othersWaiting;
	}

}
