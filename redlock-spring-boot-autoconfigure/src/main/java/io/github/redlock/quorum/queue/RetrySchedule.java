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
import io.github.redlock.quorum.round.Verdict;
import io.github.redlock.quorum.time.Durations;
import io.github.redlock.quorum.time.Futures;
import io.github.redlock.quorum.time.Timer;
import org.jspecify.annotations.Nullable;

/**
 * Schedules the rounds of an acquisition, one at a time. The next round begins after a
 * pause. If others have the lock, it begins earlier once a majority of the masters is
 * ready: each has announced that this process is next, or has granted the last round.
 * <p>
 * A round is a <i>poll</i> if nothing suggests that the lock has become free. In the
 * {@code RoundLimiter}, polls wait behind other rounds, so an announcement can still
 * replace one that is due.
 */
public final class RetrySchedule {

	private enum State {

		/** Queued along with a release; {@code begin} has not been called yet. */
		REJOINING,

		/** In a pause that announcements can shorten. */
		AWAITING_TURN,

		/** A poll is due, but has not begun. */
		POLL_DUE,

		/** In a back-off or a round. Announcements only affect the next pause. */
		NOT_WAKEABLE

	}

	/**
	 * The longest pause, since announcements can be lost. The masters rely on it: they
	 * reserve keys for a blocked process only a little longer.
	 */
	private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);

	private final Quorum quorum;

	private final Announcements announcements;

	private final RandomGenerator random;

	private final List<String> keys;

	private final Runnable onRoundDue;

	/** The masters on which this process may be next, since the last round began. */
	private final BitSet ready = new BitSet();

	/** Limits the pause after an announcement or a rejoin. If set, no poll follows. */
	private @Nullable Duration announcedLimit;

	private State state = State.NOT_WAKEABLE;

	/** Incomplete from a {@link #rejoin} until the first round has ended. */
	private CompletableFuture<@Nullable Void> postponedRound = Futures.done();

	private Timer.Cancellable foreignReleases = Timer.Cancellable.NONE;

	private Timer.Cancellable pauseTimer = Timer.Cancellable.NONE;

	/** When the pause ends, by the monotonic clock. */
	private long pauseEnd;

	/** How many rounds in a row were lost without a holder or a reservation. */
	private int backOffAttempts;

	/** Whether the last round suggests that the lock is free before a poll is due. */
	private boolean freeSoon;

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
		else if (this.state == State.REJOINING) {
			pauseUntilReady(longest);
		}
		else {
			roundIsDue();
		}
	}

	/**
	 * Enter the queues of the masters along with a release, before {@link #begin}. Their
	 * replies count as announcements. The first round is postponed until this process is
	 * next, since it would only delay the others.
	 */
	public void rejoin(LockRequest request) {
		if (!this.announcements.hadForeignHolder(this.keys)) {
			this.announcements.register(this.keys, this);
			this.state = State.REJOINING;
			this.announcedLimit = POLL_INTERVAL;
			this.postponedRound = new CompletableFuture<>();
			this.quorum.masters().forEach((master) -> master.rejoinQueues(request, (ahead) -> rejoined(master, ahead)));
		}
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
	 * Begin the round that a {@link #rejoin} has postponed, unless it has begun.
	 * @return a future of its end, which is already complete if there is no such round
	 */
	public CompletableFuture<?> beginPostponedRound() {
		if (!this.postponedRound.isDone() && this.state != State.NOT_WAKEABLE) {
			askWithin(Duration.ZERO);
		}
		return this.postponedRound;
	}

	/**
	 * End the pause, and forget its announcements: the masters are about to be asked.
	 */
	public void roundBegins() {
		this.pauseTimer.cancel();
		this.state = State.NOT_WAKEABLE;
		this.ready.clear();
		this.announcedLimit = null;
	}

	/**
	 * Schedule the next round after one that was lost.
	 * @param longest the maximum pause before it
	 */
	public void retry(Verdict verdict, Replies replies, Duration longest) {
		this.postponedRound.complete(null);
		Duration expected = verdict.isHeldOrReserved() ? replies.majorityFreeAfter() : randomBackOff();
		this.backOffAttempts = verdict.isHeldOrReserved() ? 0 : this.backOffAttempts + 1;
		this.freeSoon = verdict != Verdict.BUSY && !replies.isReservedForBlockedProcess();
		Duration pause = Durations.min(expected, longest);
		if (verdict.isContended()) {
			awaitTurn(pause, replies.masters(Granted.class::isInstance), replies.hasForeignHolder());
		}
		else {
			backOff(pause);
		}
	}

	/**
	 * Return the upper bound of the next back-off.
	 */
	public Duration maxBackOff() {
		return this.quorum.settings().maxBackOff(this.backOffAttempts + 1);
	}

	private Duration randomBackOff() {
		return Duration.ofNanos(this.random.nextLong(maxBackOff().toNanos()) + 1);
	}

	// ignores announcements, which the release of the lost round itself can cause
	void backOff(Duration pause) {
		this.state = State.NOT_WAKEABLE;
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

	private void askWithin(Duration limit) {
		this.announcedLimit = Durations.min(longestPause(), limit);
		// the timer of a pause that has elapsed may still wait behind other callers
		boolean sooner = limit.isZero() || limit.toNanos() < this.pauseEnd - this.quorum.clocks().nanoTime();
		if (this.state == State.POLL_DUE || (this.state == State.AWAITING_TURN && sooner)) {
			pauseUntilReady(limit);
		}
	}

	private void pauseUntilReady(Duration longest) {
		this.state = State.AWAITING_TURN;
		pauseFor(Durations.min(longest, longestPause()));
	}

	private Duration longestPause() {
		return (this.announcedLimit != null) ? this.announcedLimit : POLL_INTERVAL;
	}

	private void pauseFor(Duration pause) {
		this.pauseTimer.cancel();
		if (pause.isNegative() || pause.isZero()) {
			roundIsDue();
			return;
		}
		this.pauseTimer = this.quorum.loop().scheduleForCaller(this::roundIsDue, pause);
		this.pauseEnd = this.quorum.clocks().nanoTime() + pause.toNanos();
	}

	private void roundIsDue() {
		boolean poll = this.state == State.AWAITING_TURN && this.announcedLimit == null && !this.freeSoon;
		this.state = poll ? State.POLL_DUE : State.NOT_WAKEABLE;
		this.onRoundDue.run();
	}

	public boolean isPollDue() {
		return this.state == State.POLL_DUE;
	}

	/**
	 * Begin no further round.
	 */
	public void end() {
		this.announcements.unregister(this.keys, this);
		this.postponedRound.complete(null);
		this.state = State.NOT_WAKEABLE;
		this.pauseTimer.cancel();
		if (this.foreignReleases != Timer.Cancellable.NONE) {
			this.foreignReleases.cancel();
			this.announcements.rememberForeignHolder(this.keys);
		}
	}

}
