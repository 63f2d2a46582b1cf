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
import java.util.List;

import io.github.redlock.quorum.master.Master;
import io.github.redlock.quorum.round.Quorum;
import io.github.redlock.quorum.time.Durations;
import io.github.redlock.quorum.time.Timer;

/**
 * Schedules the rounds of an acquisition, one at a time. If the lock is held, the next
 * round begins when a majority of the masters announces that this process is next, or
 * after a pause. A new subscription to the announcements causes one more round, since a
 * release may have been missed before.
 */
public final class RetrySchedule {

	private enum State {

		/** The end of the pause begins the next round. */
		PAUSING,

		/** The end of the pause or the announcements of a majority begin it. */
		AWAITING_TURN,

		IN_ROUND,

		ENDED

	}

	/** Limits the delay after a lost announcement, and also each back-off. */
	private static final Duration MAX_PAUSE = Duration.ofSeconds(1);

	private final Quorum quorum;

	private final Announcements announcements;

	private final Runnable round;

	private State state = State.PAUSING;

	private Announcements.Topic topic;

	private Timer.Cancellable subscription = Timer.Cancellable.NONE;

	private Timer.Cancellable pause = Timer.Cancellable.NONE;

	/** When the pause ends, by the monotonic clock. */
	private long pauseEnd;

	/** Whether the pause ends although the lock is not expected to be free. */
	private boolean polling;

	/**
	 * Create the schedule of an acquisition.
	 * @param round requests a round, which ends with {@link #awaitTurn}, {@link #backOff}
	 * or {@link #end()}
	 */
	public RetrySchedule(Quorum quorum, Announcements announcements, List<String> keys, Runnable round) {
		this.quorum = quorum;
		this.announcements = announcements;
		this.topic = new Announcements.Topic(keys, false);
		this.round = round;
	}

	/**
	 * Request a round after a pause of at most a second, unless one is in progress.
	 */
	public void scheduleRound(Duration delay) {
		if (this.state == State.IN_ROUND || this.state == State.ENDED) {
			return;
		}
		this.pause.cancel();
		this.polling = delay.compareTo(MAX_PAUSE) > 0;
		if (delay.isNegative() || delay.isZero()) {
			requestRound();
			return;
		}
		Duration length = Durations.min(delay, MAX_PAUSE);
		this.pause = this.quorum.loop().scheduleForCaller(this::requestRound, length);
		this.pauseEnd = this.quorum.clocks().nanoTime() + length.toNanos();
	}

	private void requestRound() {
		this.state = State.IN_ROUND;
		this.round.run();
	}

	/**
	 * Return the time by which the requested round is ordered under load. A mere poll
	 * goes to the back, or thousands of old waiters would starve all newer callers.
	 * @param arrival when the caller arrived, by the monotonic clock
	 */
	public long waitingSince(long arrival) {
		return this.polling ? this.pauseEnd : arrival;
	}

	/**
	 * Forget the earlier announcements, because the masters are about to be asked.
	 */
	public void resetAnnouncements() {
		this.announcements.reset(this.topic);
	}

	/**
	 * Begin the next round after a pause, whatever the masters announce.
	 */
	public void backOff(Duration pause) {
		this.state = State.PAUSING;
		scheduleRound(pause);
	}

	/**
	 * Begin the next round when a majority announces that this process is next.
	 * @param longest the maximum pause before it
	 * @param granted the masters that granted the last round, and need not announce
	 * @param foreignHolder whether a client that does not queue holds the lock
	 */
	public void awaitTurn(Duration longest, List<Master> granted, boolean foreignHolder) {
		if (this.subscription == Timer.Cancellable.NONE || (foreignHolder && !this.topic.allReleases())) {
			this.subscription.cancel();
			this.topic = new Announcements.Topic(this.topic.keys(), foreignHolder);
			this.subscription = this.announcements.subscribe(this.topic, this::announced);
		}
		this.state = State.AWAITING_TURN;
		// before the grants are counted, which are not announcements
		boolean announcedDuringRound = this.announcements.readyMasters(this.topic) > 0;
		Duration pause = announcedDuringRound ? Durations.min(longest, longestAfterAnnouncement(0)) : longest;
		this.announcements.assumeReady(this.topic, granted);
		scheduleRound(isNext() ? Duration.ZERO : pause);
	}

	private void announced(int ahead) {
		Duration pause = isNext() ? Duration.ZERO : longestAfterAnnouncement(ahead);
		if (this.state == State.AWAITING_TURN && pause.toNanos() < this.pauseEnd - this.quorum.clocks().nanoTime()) {
			scheduleRound(pause);
		}
	}

	private boolean isNext() {
		return this.announcements.readyMasters(this.topic) >= this.quorum.majority();
	}

	// the processes ahead may have crashed, or other masters may be down; a process that
	// subscribes to all releases also hears its own, and would retry again and again
	private Duration longestAfterAnnouncement(int ahead) {
		return this.topic.allReleases() ? MAX_PAUSE : this.quorum.nodeTimeout().multipliedBy(ahead + 1L);
	}

	/**
	 * Begin no further round.
	 */
	public void end() {
		this.state = State.ENDED;
		this.pause.cancel();
		this.subscription.cancel();
	}

}
