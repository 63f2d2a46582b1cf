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
import java.util.concurrent.CompletableFuture;

import io.github.redlock.quorum.master.Master;
import io.github.redlock.quorum.round.Quorum;
import io.github.redlock.quorum.time.Durations;
import io.github.redlock.quorum.time.Timer;
import org.jspecify.annotations.Nullable;

/**
 * Fires once, when a refused round should be repeated. That is the earliest of:
 * <ul>
 * <li>A majority of the masters is {@linkplain #markReady ready}.
 * <li>A {@linkplain #fireWithin timeout} elapses. Announcements can only shorten it.
 * <li>The lease or reservation that the round has found {@linkplain #fireAtExpiry
 * expires}.
 * <li>A caller behind the contender times out, and
 * {@linkplain SharedResult#recheckReservation needs a more recent result}.
 * </ul>
 * Each round has its own trigger, from before the masters are asked. So it ignores older
 * announcements, and misses none that overtake the replies.
 */
final class RetryTrigger {

	private final Quorum quorum;

	private final CompletableFuture<@Nullable Void> fired = new CompletableFuture<>();

	private final CompletableFuture<@Nullable Void> mayBeFree = new CompletableFuture<>();

	/** By the index of the master. */
	private final BitSet ready = new BitSet();

	private Timer.Cancellable timeout = Timer.Cancellable.NONE;

	/** When the timeout elapses, by the monotonic clock, once there is one. */
	private @Nullable Long deadline;

	private Timer.Cancellable expiry = Timer.Cancellable.NONE;

	RetryTrigger(Quorum quorum) {
		this.quorum = quorum;
	}

	CompletableFuture<?> fired() {
		return this.fired;
	}

	/**
	 * Return a future that completes with the first announcement, or once a majority is
	 * ready. That may be after this trigger has fired.
	 */
	CompletableFuture<?> mayBeFree() {
		return this.mayBeFree;
	}

	/**
	 * Record that a master has announced a free lock.
	 * @param ahead how many processes are ahead of this one in its queue
	 */
	void announced(Master master, int ahead) {
		this.mayBeFree.complete(null);
		if (ahead == 0) {
			markReady(master);
		}
		// the processes ahead may have crashed, or other masters may be down
		fireWithin(Durations.multiply(this.quorum.nodeTimeout(), ahead + 1));
		// the lease or reservation has usually ended by now
		this.expiry.cancel();
	}

	/**
	 * Count a master on which this process may be next: it has announced that, or granted
	 * the round; a foreign holder has released the lock there; or a message was missed.
	 */
	void markReady(Master master) {
		this.ready.set(master.index());
		if (this.ready.cardinality() >= this.quorum.majority()) {
			this.mayBeFree.complete(null);
			fire();
		}
	}

	/**
	 * Set the timeout, or shorten it.
	 */
	void fireWithin(Duration delay) {
		if (isBeforeTimeout(delay)) {
			long due = this.quorum.clocks().nanoTime() + delay.toNanos();
			Timer.Cancellable former = this.timeout;
			this.timeout = fireAfter(delay);
			this.deadline = due;
			// last, so that an error cannot leave the caller without a timer
			former.cancel();
		}
	}

	/**
	 * Fire when the lease or reservation that the round has found expires. A later
	 * announcement cancels this timer. An earlier announcement has no effect on it, since
	 * it may concern the previous holder. Call this only once.
	 */
	void fireAtExpiry(Duration delay) {
		if (isBeforeTimeout(delay)) {
			this.expiry = fireAfter(delay);
		}
	}

	private boolean isBeforeTimeout(Duration delay) {
		return !this.fired.isDone() && (this.deadline == null
				|| delay.compareTo(Duration.ofNanos(this.deadline - this.quorum.clocks().nanoTime())) < 0);
	}

	private Timer.Cancellable fireAfter(Duration delay) {
		if (delay.isPositive()) {
			return this.quorum.loop().scheduleForCaller(this::fire, delay);
		}
		fire();
		return Timer.Cancellable.NONE;
	}

	void fire() {
		cancelTimers();
		this.fired.complete(null);
	}

	void cancelTimers() {
		this.timeout.cancel();
		this.expiry.cancel();
	}

}
