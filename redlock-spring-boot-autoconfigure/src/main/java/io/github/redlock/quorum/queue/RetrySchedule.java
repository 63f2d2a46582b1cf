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

import io.github.redlock.quorum.master.Master;
import io.github.redlock.quorum.round.Quorum;
import io.github.redlock.quorum.time.Durations;
import io.github.redlock.quorum.time.Timer;
import org.jspecify.annotations.Nullable;

/**
 * Schedules the rounds of a {@link Contender}, one at a time. Between two of them, it
 * waits in one of two ways:
 * <ul>
 * <li>After a refusal, even in a split vote, it <i>awaits its turn</i> until a deadline.
 * That is a second after the last round began, and announcements can only make it
 * earlier. The wait also ends if the lock may have expired. It ends at once if a majority
 * of the masters is ready: each has announced that this process is next, or has granted
 * the last round.
 * <li>If masters have failed, it <i>backs off</i> for a random time, which no
 * announcement shortens.
 * </ul>
 * Announcements count from {@link #roundBegins()}, not from the start of the wait. So an
 * announcement that overtakes the replies is not missed.
 */
final class RetrySchedule {

	/**
	 * The longest wait, since announcements can be lost. The masters rely on it: they
	 * reserve keys for a blocked process only a little longer.
	 */
	static final Duration POLL_INTERVAL = Duration.ofSeconds(1);

	private final Quorum quorum;

	private final Announcements announcements;

	private final List<String> keys;

	private final Runnable onRoundDue;

	private final Runnable onMayBeFree;

	/** The masters on which this process may be next, since the last round began. */
	private final BitSet ready = new BitSet();

	/** When the wait for a turn ends, by the monotonic clock. */
	private long deadline;

	/** When the lock may expire, if that ends the wait before the deadline. */
	private @Nullable Long expiry;

	/** Whether the timer runs until one of these. This ends when a round is due. */
	private boolean awaitingTurn;

	private Timer.Cancellable timer = Timer.Cancellable.NONE;

	private Timer.Cancellable foreignReleases = Timer.Cancellable.NONE;

	/**
	 * Create a schedule.
	 * @param onRoundDue leads to {@link #roundBegins()} and then to the next wait, unless
	 * {@link #end()} comes first
	 * @param onMayBeFree runs after each announcement, and once a majority is ready
	 */
	RetrySchedule(Quorum quorum, Announcements announcements, List<String> keys, Runnable onRoundDue,
			Runnable onMayBeFree) {
		this.quorum = quorum;
		this.announcements = announcements;
		this.keys = keys;
		this.onRoundDue = onRoundDue;
		this.onMayBeFree = onMayBeFree;
	}

	/**
	 * Schedule the first round.
	 * @param delay the time until then, which no announcement shortens
	 */
	void begin(Duration delay) {
		this.announcements.register(this.keys, this);
		startTimer(delay);
	}

	/**
	 * Forget the announcements so far: the masters are about to be asked.
	 */
	void roundBegins() {
		this.ready.clear();
		this.expiry = null;
		setDeadline(POLL_INTERVAL);
	}

	// ignores announcements, which the release of the lost round itself can cause
	void backOff(Duration delay) {
		startTimer(Durations.min(delay, POLL_INTERVAL));
	}

	void awaitTurn(Duration longest, List<Master> granted, boolean foreignHolder) {
		if (foreignHolder && this.foreignReleases == Timer.Cancellable.NONE) {
			this.foreignReleases = this.announcements.subscribeToReleases(this.keys, this::markReady);
		}
		granted.forEach(this::markReady);
		shortenWaitTo(longest);
		this.awaitingTurn = true;
		restartTimer();
	}

	/**
	 * End the wait when the lease or the reservation that a round has found expires. An
	 * announcement cancels that, since it usually means that the lock has been released.
	 * If it has not, the announcement still shortens the wait.
	 */
	void expectExpiry(Duration delay) {
		if (delay.compareTo(untilDue()) < 0) {
			this.expiry = this.quorum.clocks().nanoTime() + delay.toNanos();
			restartTimer();
		}
	}

	void announced(Master master, int ahead) {
		this.onMayBeFree.run();
		if (this.expiry != null) {
			this.expiry = null;
			restartTimer();
		}
		// the processes ahead may have crashed, or other masters may be down
		shortenWaitTo(Durations.multiply(this.quorum.nodeTimeout(), ahead + 1));
		if (ahead == 0) {
			markReady(master);
		}
	}

	/**
	 * Count a master on which this process may be next: it has announced that, or granted
	 * the last round; a release there has reached the subscription for a foreign holder;
	 * or a message was missed.
	 */
	void markReady(Master master) {
		this.ready.set(master.index());
		if (this.ready.cardinality() >= this.quorum.majority()) {
			this.onMayBeFree.run();
			shortenWaitTo(Duration.ZERO);
		}
	}

	/**
	 * Move the deadline closer. During a round, this shortens the wait for a turn that
	 * follows it. A back-off is never shortened.
	 * @param limit the time from now; zero ends a current wait within this call
	 */
	void shortenWaitTo(Duration limit) {
		if (limit.compareTo(until(this.deadline)) <= 0) {
			setDeadline(limit);
			restartTimer();
		}
	}

	private void restartTimer() {
		if (this.awaitingTurn) {
			startTimer(untilDue());
		}
	}

	private Duration untilDue() {
		Duration wait = until(this.deadline);
		return (this.expiry != null) ? Durations.min(wait, until(this.expiry)) : wait;
	}

	private void setDeadline(Duration fromNow) {
		this.deadline = this.quorum.clocks().nanoTime() + fromNow.toNanos();
	}

	private Duration until(long time) {
		return Duration.ofNanos(Math.max(0, time - this.quorum.clocks().nanoTime()));
	}

	private void startTimer(Duration delay) {
		Timer.Cancellable former = this.timer;
		if (delay.isNegative() || delay.isZero()) {
			former.cancel();
			roundIsDue();
		}
		else {
			this.timer = this.quorum.loop().scheduleForCaller(this::roundIsDue, delay);
			// last, so that an error cannot leave the caller without a timer
			former.cancel();
		}
	}

	private void roundIsDue() {
		this.awaitingTurn = false;
		this.onRoundDue.run();
	}

	/**
	 * Begin no further round.
	 */
	void end() {
		this.announcements.unregister(this.keys, this);
		this.awaitingTurn = false;
		this.timer.cancel();
		this.foreignReleases.cancel();
	}

}
