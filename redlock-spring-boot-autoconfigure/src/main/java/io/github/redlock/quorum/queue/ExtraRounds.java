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

package io.github.redlock.quorum.queue;

import java.time.Duration;
import java.util.Objects;

import io.github.redlock.quorum.round.LostRound;
import io.github.redlock.quorum.round.Quorum;
import io.github.redlock.quorum.time.Durations;
import org.jspecify.annotations.Nullable;

/**
 * Limits the rounds of a caller whose wait time has elapsed. It continues briefly while
 * the lock may be free. Otherwise, all contenders could fail on a free lock.
 */
final class ExtraRounds {

	/** Enough to resolve a split vote, even if this process is slow. */
	private static final int ROUNDS_REGARDLESS_OF_TIME = 4;

	/**
	 * How many whole reservations it may take to evict crashed processes. The first
	 * process takes one reservation, and up to 32 further ones share another. Two more
	 * leave time for the rounds in between.
	 */
	private static final int RESERVATIONS_FOR_EVICTIONS = 4;

	/** Usually long enough for the first process in the queue to acquire the lock. */
	private static final Duration FIRST_DELAY = Duration.ofMillis(5);

	private final Quorum quorum;

	private final long startNanos;

	private int losses;

	private Duration longestReservation;

	/** After how long the lock was first found reserved for a blocked process. */
	private @Nullable Duration blockedAfter;

	ExtraRounds(Quorum quorum) {
		this.quorum = quorum;
		this.startNanos = quorum.clocks().nanoTime();
		this.longestReservation = quorum.callTimeout();
	}

	/**
	 * Count a lost round, and return the longest delay before the next one.
	 * @return the delay, or {@code null} if the caller gets no further round
	 */
	@Nullable Duration nextDelay(LostRound lost) {
		if (lost.hasConfirmedHolder()) {
			return null;
		}
		this.losses++;
		this.longestReservation = Durations.max(this.longestReservation, lost.longestReservation());
		return switch (lost.verdict()) {
			case BUSY, RESERVED, SPLIT ->
				lost.isReservedForBlockedProcess() ? delayBehindBlockedProcess() : delayWhileQueuesDecide();
			case MASTERS_UNSETTLED, CLOCKS_DIFFER -> hasRoundsLeft() ? this.quorum.callTimeout() : null;
			default -> null;
		};
	}

	// if that process does not wait either, it leaves within one call
	private @Nullable Duration delayBehindBlockedProcess() {
		Duration elapsed = elapsed();
		this.blockedAfter = Objects.requireNonNullElse(this.blockedAfter, elapsed);
		boolean mayLeave = elapsed.minus(this.blockedAfter).compareTo(this.quorum.callTimeout()) < 0;
		return (mayLeave && hasTimeForEvictions()) ? this.quorum.callTimeout() : null;
	}

	// masters announce no grants, so only an early round reveals another winner
	private @Nullable Duration delayWhileQueuesDecide() {
		return (hasRoundsLeft() || hasTimeForEvictions())
				? Durations.min(FIRST_DELAY.plus(elapsed()), this.quorum.callTimeout()) : null;
	}

	private boolean hasRoundsLeft() {
		return this.losses <= ROUNDS_REGARDLESS_OF_TIME;
	}

	private boolean hasTimeForEvictions() {
		return elapsed().compareTo(Durations.multiply(this.longestReservation, RESERVATIONS_FOR_EVICTIONS)) < 0;
	}

	private Duration elapsed() {
		return Duration.ofNanos(this.quorum.clocks().nanoTime() - this.startNanos);
	}

}
