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

package io.github.redlock.quorum;

import java.time.Duration;
import java.util.List;

import io.github.redlock.quorum.master.AcquireReply.Busy;
import io.github.redlock.quorum.queue.SharedResult;
import io.github.redlock.quorum.round.LostRound;
import org.jspecify.annotations.Nullable;

/**
 * A snapshot of a caller in this process that is waiting for a lock. If several of its
 * keys are held, the holder and the remaining time belong to one of them.
 *
 * @param name the name for locks of this kind, or {@code null} if there is none
 * @param keys the requested keys, without the prefix
 * @param since how long the caller has been waiting
 * @param holder the name of the instance that holds the lock, which may be this one, or
 * {@code null} if it is unknown
 * @param remaining how long the holder's lease lasts unless it is renewed, or
 * {@code null} if it is unknown
 * @param othersWaiting how many other instances wait for the lock, or {@code null} if it
 * is unknown
 * @since 0.1.0
 */
public record LockWaiter(@Nullable String name, List<String> keys, Duration since, @Nullable String holder,
		@Nullable Duration remaining, @Nullable Integer othersWaiting) {

	static LockWaiter of(@Nullable String name, List<String> keys, Duration since, AcquisitionContext context) {
		LostRound lost = SharedResult.bestOf(context.firstCallers(keys).map(Acquisition::sharedResult), keys);
		Busy holder = (lost != null) ? lost.confirmedHolder() : null;
		if (holder != null) {
			return new LockWaiter(name, keys, since, holder.instance(), holder.remaining(), holder.queue().others());
		}
		Duration remaining = context.remainingOfLeaseOn(keys);
		return new LockWaiter(name, keys, since, (remaining != null) ? context.instanceName() : null, remaining, null);
	}

}
