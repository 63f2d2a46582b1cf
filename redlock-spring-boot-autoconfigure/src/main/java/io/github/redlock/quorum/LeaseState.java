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
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.UnaryOperator;

import io.github.redlock.quorum.round.Grant;
import io.github.redlock.quorum.time.Moment;
import io.github.redlock.quorum.time.SteadyClocks;

/**
 * The state of a {@link HeldLease}, which its holder, the event loop and the timer share.
 * Each change replaces an immutable snapshot by compare-and-set, so none of them waits
 * for another.
 *
 * <pre>{@code
 * HELD --> EXPIRED --> LOST
 *   |--> LOST
 *   '--> CLOSED
 * }</pre>
 *
 * Whoever finds that the validity has elapsed records that before returning. A late
 * renewal therefore cannot revive a lease that someone has seen to be invalid.
 */
final class LeaseState {

	private final SteadyClocks clocks;

	private final AtomicReference<Snapshot> current;

	LeaseState(SteadyClocks clocks, Grant grant, LockOptions options) {
		this.clocks = clocks;
		this.current = new AtomicReference<>(new Snapshot(Phase.HELD, Delivery.PENDING, grant, options));
	}

	Phase phase() {
		return snapshot().phase;
	}

	Delivery delivery() {
		return snapshot().delivery;
	}

	Grant grant() {
		return snapshot().grant;
	}

	LockOptions options() {
		return snapshot().options;
	}

	/**
	 * Return the remaining validity. If it is zero, this is recorded, so it stays zero.
	 */
	Duration remaining() {
		for (Snapshot seen = snapshot(); seen.phase == Phase.HELD; seen = snapshot()) {
			Duration left = seen.remainingAt(this.clocks.now());
			if (left.isPositive()) {
				return left;
			}
			this.current.compareAndSet(seen, seen.with(Phase.EXPIRED));
		}
		return Duration.ZERO;
	}

	Duration remainingEvenIfClosed() {
		return snapshot().remainingAt(this.clocks.now());
	}

	/**
	 * Replace the grant while the lease is valid.
	 * @return whether it was replaced
	 */
	boolean extend(Grant grant) {
		return updateIfValid((state) -> new Snapshot(state.phase, state.delivery, grant, state.options));
	}

	/**
	 * Change the options while the lease is valid.
	 * @param change may run repeatedly; it also runs for an invalid lease, so that it can
	 * reject its arguments
	 * @return whether they were changed
	 */
	boolean changeOptions(UnaryOperator<LockOptions> change) {
		return updateIfValid(
				(state) -> new Snapshot(state.phase, state.delivery, state.grant, change.apply(state.options)));
	}

	/**
	 * Record the outcome of a pending delivery while the lease is valid.
	 */
	void settleDelivery(Delivery outcome) {
		updateIfValid((state) -> (state.delivery == Delivery.PENDING)
				? new Snapshot(state.phase, outcome, state.grant, state.options) : state);
	}

	/**
	 * Close the lease while it is valid.
	 * @return whether this call has closed it
	 */
	boolean close() {
		return updateIfValid((state) -> state.with(Phase.CLOSED));
	}

	/**
	 * Mark the lease as lost, unless it is already closed or lost.
	 * @return whether this call has marked it
	 */
	boolean lose() {
		Snapshot before = this.current.getAndUpdate((state) -> state.phase.isFinal() ? state : state.with(Phase.LOST));
		return !before.phase.isFinal();
	}

	private Snapshot snapshot() {
		return Objects.requireNonNull(this.current.get());
	}

	// finding an expiry replaces the snapshot, so a concurrent update fails and retries
	private boolean updateIfValid(UnaryOperator<Snapshot> change) {
		while (true) {
			Snapshot before = snapshot();
			Snapshot after = change.apply(before);
			if (remaining().isZero()) {
				return false;
			}
			if (this.current.compareAndSet(before, after)) {
				return true;
			}
		}
	}

	enum Phase {

		HELD,

		/** The validity has elapsed, but the loss has not been reported yet. */
		EXPIRED,

		/** Closed while it was valid. */
		CLOSED,

		/**
		 * Expired or revoked before it was closed. The masters that still have the lock
		 * keep it until the lease is closed, has reached {@code maxHold} or has expired
		 * there, since its holder may still be working. After a shutdown, closing it
		 * releases nothing.
		 */
		LOST;

		boolean isFinal() {
			return this == CLOSED || this == LOST;
		}

	}

	enum Delivery {

		PENDING,

		/** The caller has the lease, and listeners receive all its events. */
		WITH_EVENTS,

		/** The caller has the lease, but listeners learn only of its loss. */
		WITHOUT_EVENTS,

		/** The shutdown began first. */
		REFUSED

	}

	private record Snapshot(Phase phase, Delivery delivery, Grant grant, LockOptions options) {

		Snapshot with(Phase next) {
			return new Snapshot(next, this.delivery, this.grant, this.options);
		}

		Duration remainingAt(Moment now) {
			return this.options.limitToMaxHold(this.grant.remainingAt(now), this.grant.start().until(now));
		}

	}

}
