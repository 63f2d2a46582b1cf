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
import java.util.random.RandomGenerator;

import io.github.redlock.quorum.round.LostRound;
import io.github.redlock.quorum.round.Quorum;
import io.github.redlock.quorum.round.Verdict;
import io.github.redlock.quorum.time.Durations;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether a {@link Contender} gets another round, and the maximum delay before
 * it. After a refusal, a {@link RetryTrigger} usually ends the wait sooner. If masters
 * have failed, the delay is a random back-off.
 * <p>
 * A caller retries until its wait time has elapsed. It may then get {@link ExtraRounds}.
 */
final class RetryPolicy {

	/**
	 * The longest wait, since announcements can be lost. The masters rely on it: they
	 * reserve keys for a blocked process only a little longer.
	 */
	private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);

	/** Healthy masters may answer this far apart. */
	private static final Duration FIRST_SPLIT_TIMEOUT = Duration.ofMillis(5);

	/**
	 * How much the timeout grows with each split vote in a row. By default, the second
	 * one still ends before the masters evict its process.
	 */
	private static final int SPLIT_TIMEOUT_FACTOR = 10;

	private final Quorum quorum;

	private final RandomGenerator random;

	/** How many rounds in a row have failed for a reason other than contention. */
	private int failures;

	/** How many rounds in a row have ended in a split vote. */
	private int splits;

	/** Exists once the wait time has elapsed. */
	private @Nullable ExtraRounds extraRounds;

	RetryPolicy(Quorum quorum, RandomGenerator random) {
		this.quorum = quorum;
		this.random = random;
	}

	/**
	 * Count a lost round, and return the longest delay before the next one.
	 * @param timeLeft the rest of the wait time, which is negative after its end
	 * @return the delay, or {@code null} if the caller gives up
	 */
	@Nullable Duration nextDelay(LostRound lost, Duration timeLeft) {
		this.splits = (lost.verdict() == Verdict.SPLIT) ? this.splits + 1 : 0;
		this.failures = lost.verdict().isContended() ? 0 : this.failures + 1;
		if (timeLeft.isPositive()) {
			return Durations.min(delayAfter(lost), timeLeft);
		}
		if (this.extraRounds == null) {
			this.extraRounds = new ExtraRounds(this.quorum);
		}
		Duration limit = this.extraRounds.nextDelay(lost);
		return (limit != null) ? Durations.min(delayAfter(lost), limit) : null;
	}

	private Duration delayAfter(LostRound lost) {
		if (!lost.verdict().isContended()) {
			return Durations.min(backOff(), POLL_INTERVAL);
		}
		Duration untilPoll = POLL_INTERVAL.minusNanos(this.quorum.clocks().nanoTime() - lost.startNanos());
		// after a first split vote, the other contenders release their grants soon
		return (this.splits == 1) ? Durations.min(this.quorum.settings().retryMinDelay(), untilPoll) : untilPoll;
	}

	/**
	 * Continue the count of a caller that has left. Each caller may get a single round,
	 * and the {@linkplain #splitTimeout split timeout} must still grow.
	 */
	void inheritSplitVotes(RetryPolicy predecessor) {
		this.splits = predecessor.splits;
	}

	private Duration backOff() {
		Duration bound = this.quorum.settings().maxBackOff(this.failures);
		return Duration.ofNanos(this.random.nextLong(bound.toNanos()) + 1);
	}

	/**
	 * Return how long a round waits for slow masters that could decide a split vote. At
	 * first, it is faster to let the queues decide. If they do not, a minority may keep
	 * an orphaned lock, so the timeout grows with each split vote in a row.
	 * @param longest the maximum
	 */
	Duration splitTimeout(Duration longest) {
		double nanos = FIRST_SPLIT_TIMEOUT.toNanos() * Math.pow(SPLIT_TIMEOUT_FACTOR, this.splits);
		return Durations.min(Duration.ofNanos((long) nanos), longest);
	}

}
