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

package io.github.redlock.quorum.round;

import java.time.Duration;
import java.util.Optional;

import io.github.redlock.quorum.time.Durations;
import io.github.redlock.quorum.time.Moment;

/**
 * The right to hold a lease, won by a {@link Round}.
 *
 * @param round the round that holds the lock on the masters; consecutive leases may share
 * it
 * @param start when the caller acquired the lock
 * @param token the fencing token
 * @param validSince when the lease was last acquired or renewed
 * @param validity for how long from then the holder may trust the lease
 */
public record Grant(Round round, Moment start, long token, Moment validSince, Duration validity) {

	/** A lease is passed on only while at most a tenth of it has elapsed. */
	private static final int CONSUMED_DIVISOR = 10;

	/** How long the callers of one process may pass on a lock. */
	private static final Duration MAX_BATCH_DURATION = Duration.ofMillis(100);

	public static Grant first(Round won, Moment now) {
		return new Grant(won, now, won.lastToken() - won.request().tokens() + 1, won.start(), won.validity());
	}

	public Grant withValidity(Moment since, Duration length) {
		return new Grant(this.round, this.start, this.token, since, length);
	}

	public Duration remainingAt(Moment now) {
		return this.validity.minus(this.validSince.until(now));
	}

	/**
	 * Create the grant for the next caller in this process. For the masters the lock
	 * stays the same; only the token changes.
	 * @param atLeast how long the masters must keep the lock from now on
	 * @return the grant, or none if the masters must be asked, because the batch has
	 * ended, the lease may differ, or too little of it remains
	 */
	public Optional<Grant> next(Duration lease, Duration atLeast, Moment now) {
		Duration age = this.round.start().until(now);
		boolean batchEnded = this.token == this.round.lastToken() || age.compareTo(MAX_BATCH_DURATION) >= 0;
		// a renewal may have prolonged the lock, or be about to reveal its loss
		boolean asRequested = lease.equals(this.round.request().lease()) && !this.round.isRenewed();
		boolean enoughRemains = age.compareTo(Durations.divide(lease, CONSUMED_DIVISOR)) <= 0
				&& lease.minus(age).compareTo(atLeast) >= 0;
		return (!batchEnded && asRequested && enoughRemains)
				? Optional.of(new Grant(this.round, now, this.token + 1, this.validSince, this.validity))
				: Optional.empty();
	}

}
