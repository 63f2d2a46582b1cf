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
import java.util.BitSet;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.random.RandomGenerator;

import io.github.redlock.quorum.master.AcquireReply.Granted;
import io.github.redlock.quorum.master.LockRequest;
import io.github.redlock.quorum.master.Master;
import io.github.redlock.quorum.round.Quorum;
import io.github.redlock.quorum.round.Replies;
import io.github.redlock.quorum.round.Round;
import io.github.redlock.quorum.round.Verdict;
import io.github.redlock.quorum.time.Durations;
import io.github.redlock.quorum.time.Timer;
import org.jspecify.annotations.Nullable;

/**
 * Schedules the rounds of an acquisition, one at a time. The next round begins after a
 * pause. If others have the lock, it begins earlier once a majority of the masters is
 * ready: each has announced that this process is next, or has granted the last round.
 * <p>
 * A round is a <i>poll</i> if the last one found a holder or a blocked process, and
 * nothing was announced since. In the {@code RoundLimiter}, polls wait behind other
 * rounds, so an announcement can still replace one that is due.
 */
public final class RetrySchedule {

	/**
	 * The longest pause, since announcements can be lost. The masters rely on it: they
	 * reserve keys for a blocked process only a little longer.
	 */
	private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);

	/** Enough to resolve a split vote, since the last of them waits for all masters. */
	private static final int ROUNDS_FOR_SPLIT_VOTE = 5;

	/**
	 * How many call timeouts it may take to evict crashed processes. Their reservations
	 * add up to two, and each eviction needs a round.
	 */
	private static final int TIMEOUTS_FOR_EVICTIONS = 4;

	private final Quorum quorum;

	private final Announcements announcements;

	private final RandomGenerator random;

	private final List<String> keys;

	private final Runnable onRoundDue;

	/** The masters on which this process may be next, since the last round began. */
	private final BitSet ready = new BitSet();

	/** The release by the previous caller in this process, until the first round. */
	private @Nullable CompletableFuture<?> precedingRelease;

	/** Limits the next pause. Announcements lower it, even during a round. */
	private Duration longestPause = POLL_INTERVAL;

	/** Whether the next round is a poll: assumed until the masters say otherwise. */
	private boolean poll;

	/** Whether an announcement advances the next round; not in a back-off or a round. */
	private boolean wakeable;

	private Timer.Cancellable pauseTimer = Timer.Cancellable.NONE;

	/** When the pause ends, by the monotonic clock. */
	private long pauseEnd;

	private int rounds;

	/** How many rounds in a row were lost without a holder or a reservation. */
	private int backOffAttempts;

	private Timer.Cancellable foreignReleases = Timer.Cancellable.NONE;

	/**
	 * Create a schedule.
	 * @param onRoundDue leads to {@link #roundBegins()}, and then to {@link #retry} or
	 * {@link #end()}. It runs again if an announcement replaces a poll.
	 */
	public RetrySchedule(Quorum quorum, Announcements announcements, RandomGenerator random, List<String> keys,
			Runnable onRoundDue) {
		this.quorum = quorum;
		this.announcements = announcements;
		this.random = random;
		this.keys = keys;
		this.onRoundDue = onRoundDue;
	}

	/**
	 * Schedule the first round. A recent foreign holder gets time to acquire the lock.
	 * @param longest the maximum pause before it
	 */
	public void begin(Duration longest) {
		this.announcements.register(this.keys, this);
		if (this.announcements.hadForeignHolder(this.keys)) {
			backOff(Durations.min(this.quorum.nodeTimeout(), longest));
		}
		else {
			roundIsDue();
		}
	}

	/**
	 * Schedule the first round after this process has released the lock. It would only
	 * delay the waiting processes, so this one joins their queue, and waits until it is
	 * next. The replies of the masters count as announcements.
	 * @param release completes when the masters have confirmed the release
	 * @param longest the maximum pause before the round
	 */
	public void beginAfter(CompletableFuture<?> release, LockRequest request, Duration longest) {
		if (this.announcements.hadForeignHolder(this.keys)) {
			begin(longest);
			return;
		}
		this.announcements.register(this.keys, this);
		this.precedingRelease = release;
		this.quorum.masters().forEach((master) -> master.rejoinQueues(request, (ahead) -> rejoined(master, ahead)));
		pauseUntilReady(longest);
	}

	private void rejoined(Master master, @Nullable Integer ahead) {
		if (ahead == null) {
			askWithin(this.quorum.nodeTimeout());
			return;
		}
		if (ahead > 0) {
			this.announcements.subscribe();
		}
		announced(master, ahead);
	}

	/**
	 * Begin the first round after a release, even if other processes are ahead. It still
	 * awaits the confirmation. Otherwise, release and request could share a message, and
	 * foreign holders would never find the lock free in between.
	 */
	public void hurryFirstRound() {
		if (this.precedingRelease != null) {
			this.precedingRelease.thenRun(() -> {
				// a round that has begun meanwhile must not be repeated at once
				if (this.precedingRelease != null) {
					askWithin(Duration.ZERO);
				}
			});
		}
	}

	/**
	 * End the pause, and forget its announcements: the masters are about to be asked.
	 */
	public void roundBegins() {
		this.rounds++;
		this.pauseTimer.cancel();
		this.wakeable = false;
		this.precedingRelease = null;
		this.ready.clear();
		this.longestPause = POLL_INTERVAL;
		this.poll = true;
	}

	/**
	 * Schedule the next round after one that was lost.
	 * @param longest the maximum pause before it
	 */
	public void retry(Verdict verdict, Replies replies, Duration longest) {
		Duration expected = verdict.isHeldOrReserved() ? replies.majorityFreeAfter() : randomBackOff();
		this.backOffAttempts = verdict.isHeldOrReserved() ? 0 : this.backOffAttempts + 1;
		this.poll &= verdict == Verdict.BUSY || replies.isReservedForBlockedProcess();
		Duration pause = Durations.min(expected, longest);
		if (verdict.isContended()) {
			awaitTurn(pause, replies.masters(Granted.class::isInstance), replies.hasForeignHolder());
		}
		else {
			backOff(pause);
		}
	}

	/**
	 * Return whether a caller continues although its wait time has elapsed. Otherwise,
	 * all contenders could fail on a free lock.
	 * @param elapsed the time since the caller requested the lock
	 */
	public boolean allowsExtraRound(Round lost, Duration elapsed) {
		boolean roundsLeft = this.rounds < ROUNDS_FOR_SPLIT_VOTE;
		long timeouts = elapsed.toNanos() / this.quorum.callTimeout().toNanos();
		if (lost.replies().isReservedForBlockedProcess()) {
			// if that process does not wait either, it leaves within one call
			return roundsLeft && (this.rounds == 1 || timeouts < 1);
		}
		boolean evicting = lost.verdict().join() == Verdict.RESERVED && timeouts < TIMEOUTS_FOR_EVICTIONS;
		return lost.isLossTransient() && (roundsLeft || evicting);
	}

	/**
	 * Return how long a round waits for slow masters that could decide a split vote. A
	 * new round is usually faster, but not if a minority keeps an orphaned lock.
	 */
	public Duration splitTimeout() {
		return (this.backOffAttempts + 1 < ROUNDS_FOR_SPLIT_VOTE) ? maxBackOff()
				: Durations.max(maxBackOff(), this.quorum.callTimeout());
	}

	/**
	 * Return how many rounds have begun.
	 */
	public int rounds() {
		return this.rounds;
	}

	private Duration maxBackOff() {
		return this.quorum.settings().maxBackOff(this.backOffAttempts + 1);
	}

	private Duration randomBackOff() {
		return Duration.ofNanos(this.random.nextLong(maxBackOff().toNanos()) + 1);
	}

	// ignores announcements, which the release of the lost round itself can cause
	void backOff(Duration pause) {
		this.wakeable = false;
		pauseFor(Durations.min(pause, POLL_INTERVAL));
	}

	void awaitTurn(Duration pause, List<Master> granted, boolean foreignHolder) {
		this.announcements.subscribe();
		if (foreignHolder && this.foreignReleases == Timer.Cancellable.NONE) {
			this.foreignReleases = this.announcements.subscribeToReleases(this.keys, this::markReady);
		}
		granted.forEach(this::markReady);
		pauseUntilReady(pause);
	}

	void announced(Master master, int ahead) {
		// the processes ahead may have crashed, or other masters may be down
		askWithin(this.quorum.nodeTimeout().multipliedBy(ahead + 1L));
		if (ahead == 0) {
			markReady(master);
		}
	}

	/**
	 * Count a master on which this process may be next: it has announced that, or granted
	 * the last round; a foreign holder has released the lock there; or a message was
	 * missed.
	 */
	void markReady(Master master) {
		this.ready.set(master.index());
		if (this.ready.cardinality() >= this.quorum.majority()) {
			askWithin(Duration.ZERO);
		}
	}

	// shortens the current pause, or else the next one
	private void askWithin(Duration limit) {
		this.poll = false;
		if (limit.compareTo(this.longestPause) < 0) {
			this.longestPause = limit;
			if (this.wakeable) {
				pauseUntilReady(Duration.ofNanos(this.pauseEnd - this.quorum.clocks().nanoTime()));
			}
		}
	}

	private void pauseUntilReady(Duration longest) {
		this.wakeable = true;
		pauseFor(Durations.min(longest, this.longestPause));
	}

	private void pauseFor(Duration pause) {
		this.pauseTimer.cancel();
		this.pauseEnd = this.quorum.clocks().nanoTime() + pause.toNanos();
		if (pause.isNegative() || pause.isZero()) {
			roundIsDue();
		}
		else {
			this.pauseTimer = this.quorum.loop().scheduleForCaller(this::roundIsDue, pause);
		}
	}

	private void roundIsDue() {
		// an announcement can still move a poll ahead in the limiter
		this.wakeable &= this.poll;
		this.onRoundDue.run();
	}

	/**
	 * Return whether the round that is due is a poll.
	 */
	public boolean isPoll() {
		return this.poll;
	}

	/**
	 * Begin no further round.
	 */
	public void end() {
		this.announcements.unregister(this.keys, this);
		this.wakeable = false;
		this.pauseTimer.cancel();
		if (this.foreignReleases != Timer.Cancellable.NONE) {
			this.foreignReleases.cancel();
			this.announcements.rememberForeignHolder(this.keys);
		}
	}

}
