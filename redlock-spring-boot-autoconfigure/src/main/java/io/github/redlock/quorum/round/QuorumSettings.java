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

import io.github.redlock.quorum.master.ObservedClock;
import io.github.redlock.quorum.time.Durations;

/**
 * The timeouts, the back-off, and the maximum lease of a quorum.
 *
 * @param nodeTimeout how long to wait for the answer of a master
 * @param retryMinDelay the initial upper bound of the random back-off between rounds, and
 * the longest wait after a first split vote, and the pause before a repair is first
 * retried
 * @param retryMaxDelay the highest such bound, and the longest pause before a renewal is
 * retried; between rounds, a second at most
 * @param maxLease the maximum lease that callers may request
 * @since 0.1.0
 */
public record QuorumSettings(Duration nodeTimeout, Duration retryMinDelay, Duration retryMaxDelay, Duration maxLease) {

	private static final Duration CLOCK_DRIFT = Duration.ofMillis(2);

	private static final int MAX_DOUBLINGS = 16;

	/**
	 * Return a time less the worst-case drift between two clocks.
	 * @return the time less 1 % and 2 ms; not positive if nothing is left
	 */
	public static Duration withoutDrift(Duration time) {
		return time.minus(Durations.divide(time, ObservedClock.DRIFT_DIVISOR)).minus(CLOCK_DRIFT);
	}

	/**
	 * Return how long the holder may trust a lease, by its own clock. The maximum lease
	 * limits this, since masters that have lost their data vote again after it.
	 * @return the validity; not positive if nothing is left
	 */
	public Duration validityOf(Duration lease) {
		return withoutDrift(Durations.min(lease, this.maxLease));
	}

	public static int majorityOf(int masters) {
		return masters / 2 + 1;
	}

	/**
	 * Return the upper bound of the random back-off, which grows with each unsuccessful
	 * attempt.
	 * @param attempts the number of unsuccessful attempts in a row
	 */
	public Duration maxBackOff(int attempts) {
		Duration grown = Durations.multiply(this.retryMinDelay, 1 << Math.min(attempts - 1, MAX_DOUBLINGS));
		return Durations.min(grown, this.retryMaxDelay);
	}

}
