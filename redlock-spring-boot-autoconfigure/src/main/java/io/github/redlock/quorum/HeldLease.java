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
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;

import io.github.redlock.Lease;
import io.github.redlock.LeaseLostException;
import io.github.redlock.RedLockException;
import io.github.redlock.quorum.round.Grant;
import io.github.redlock.quorum.round.Quorum;
import io.github.redlock.quorum.round.Round;
import io.github.redlock.quorum.time.Durations;
import io.github.redlock.quorum.time.Moment;
import io.github.redlock.quorum.time.Timer;
import io.github.redlock.support.Futures;
import org.jspecify.annotations.Nullable;

/**
 * A lease that this process holds, from a won {@link Round} until it is closed or lost.
 * Thread-safe, since it belongs to the caller: neither {@link #isValid()} nor the report
 * of a loss depends on the event loop. Its {@link LeaseKeeper} talks to the masters.
 */
final class HeldLease implements Lease {

	private enum State {

		HELD,

		/** Closed while it was valid. */
		CLOSED,

		/**
		 * Ended early. The masters that still have the lock keep it until this lease is
		 * closed, has reached {@code maxHold} or has expired there, since its holder may
		 * still be working. After a shutdown, closing it releases nothing.
		 */
		LOST

	}

	/** Limits how late a step of the clock or a suspended machine is noticed. */
	private static final Duration MAX_CHECK_DELAY = Duration.ofSeconds(1);

	private final Quorum quorum;

	private final LeaseNotifier notifier;

	private final LeaseKeeper keeper;

	private final List<Runnable> lossActions = new CopyOnWriteArrayList<>();

	/** Completes when the callbacks for a loss have run, or when this lease is closed. */
	private final CompletableFuture<@Nullable Void> ended = new CompletableFuture<>();

	private volatile QuorumObserver.Holding observation = QuorumObserver.Holding.NONE;

	// the monitor of the lease guards the writes of all further fields
	private volatile State state = State.HELD;

	private volatile LockOptions options;

	private volatile Grant grant;

	private volatile boolean delivered;

	private volatile boolean reported;

	private volatile boolean shutDown;

	private Timer.Cancellable nextCheck = Timer.Cancellable.NONE;

	HeldLease(AcquisitionContext context, Grant grant, LockOptions options, Acquisition caller) {
		this.quorum = context.quorum();
		this.notifier = context.notifier();
		this.grant = grant;
		this.options = options;
		this.keeper = new LeaseKeeper(this.quorum, grant.round(), this, caller);
	}

	void begin(QuorumObserver.Holding observation) {
		this.observation = observation;
		this.notifier.begun(this);
		setGrantAndScheduleCheck(this.grant);
		this.keeper.begin();
	}

	/**
	 * Mark this lease as delivered to the caller, unless it has ended.
	 * @param reported whether listeners are notified of its acquisition and release
	 * @return {@code false} if it has already ended, or the shutdown has begun
	 */
	synchronized boolean deliver(boolean reported) {
		this.delivered = isValid() && !this.shutDown;
		this.reported = this.delivered && reported;
		return this.delivered;
	}

	boolean isDelivered() {
		return this.delivered;
	}

	boolean isReported() {
		return this.reported;
	}

	@Override
	public List<String> keys() {
		return this.grant.round().request().keys();
	}

	@Override
	public @Nullable String name() {
		return this.options.name();
	}

	@Override
	public long token() {
		return this.grant.token();
	}

	Grant grant() {
		return this.grant;
	}

	LockOptions options() {
		return this.options;
	}

	/**
	 * Return the time since the round was won, or since the lock was passed on.
	 */
	Duration age() {
		return this.grant.start().until(this.quorum.clocks().now());
	}

	// unlike the age, it never runs ahead
	Duration heldByMonotonicClock() {
		return Duration.ofNanos(this.quorum.clocks().nanoTime() - this.grant.start().nanos());
	}

	// synchronized, so that no renewal extends a lease that was found to have expired
	@Override
	public synchronized Duration remaining() {
		return (this.state == State.HELD) ? Durations.max(Duration.ZERO, remainingEvenIfClosed()) : Duration.ZERO;
	}

	synchronized Duration remainingEvenIfClosed() {
		Moment now = this.quorum.clocks().now();
		return this.options.limitToMaxHold(this.grant.remainingAt(now), this.grant.start().until(now));
	}

	@Override
	public boolean isValid() {
		return !remaining().isZero();
	}

	@Override
	public boolean isLost() {
		return !isValid() && this.state != State.CLOSED;
	}

	@Override
	public void renew(Duration lease) {
		synchronized (this) {
			LockOptions changed = this.options.withLease(lease).requireWithin(this.quorum.settings().maxLease());
			// atLeast may still retain the lock of a closed lease
			if (isValid()) {
				this.options = changed;
			}
		}
		renew();
	}

	@Override
	public void holdBetween(Duration atLeast, Duration atMost) {
		LockOptions.requireRequestedHold(atLeast, atMost);
		synchronized (this) {
			// the age is read last, so it is not smaller
			LockOptions changed = this.options.withHoldFromNow(atLeast, atMost, heldByMonotonicClock(), age());
			if (isValid()) {
				this.options = changed;
				setGrantAndScheduleCheck(this.grant);
			}
		}
		renew();
	}

	@Override
	public void renew() {
		CompletableFuture<Boolean> renewed = this.quorum.loop().submit(this.keeper::renew);
		// the requests have timeouts of their own, which leave out delays in this process
		Futures.awaitQuietly(renewed, remaining());
		if (!isValid()) {
			throw lostException();
		}
		if (!renewed.isDone() && Thread.currentThread().isInterrupted()) {
			throw new RedLockException("Interrupted while renewing the lock on " + keys(), keys(), null);
		}
		if (!renewed.getNow(false)) {
			throw LockFailures.notRenewed(this, this.quorum);
		}
	}

	/**
	 * Extend the validity after a renewal, unless it lasts longer or has ended.
	 */
	void extendValidity(Moment asked, Duration validity) {
		synchronized (this) {
			Grant extended = this.grant.withValidity(asked, validity);
			Moment now = this.quorum.clocks().now();
			if (isValid() && extended.remainingAt(now).compareTo(this.grant.remainingAt(now)) > 0) {
				setGrantAndScheduleCheck(extended);
			}
		}
		if (!isValid()) {
			expire();
		}
	}

	void recordRenewal(boolean succeeded) {
		if (this.state == State.HELD) {
			this.observation.renewed(succeeded);
		}
	}

	private synchronized void setGrantAndScheduleCheck(Grant grant) {
		this.grant = grant;
		Timer.Cancellable former = this.nextCheck;
		// after half of the lease, a renewal is late
		Duration delay = Durations.min(Durations.divide(this.options.lease(), 2), MAX_CHECK_DELAY);
		this.nextCheck = this.quorum.loop()
			.independentTimer()
			.schedule(this::checkExpiry, Durations.min(remaining(), delay));
		former.cancel();
	}

	private void checkExpiry() {
		synchronized (this) {
			if (isValid()) {
				setGrantAndScheduleCheck(this.grant);
			}
		}
		Duration left = remaining();
		if (left.isZero()) {
			expire();
		}
		else {
			this.quorum.loop().execute(() -> this.keeper.catchUpIfLate(left));
		}
	}

	private void expire() {
		boolean held = (this.state == State.HELD);
		lose();
		// if the maximum was shortened, the masters would keep the lock for longer
		if (held && this.keeper.hasReachedMaxHold()) {
			beginClose();
		}
	}

	/**
	 * Mark this lease as lost and report the loss, unless it has already ended.
	 */
	void lose() {
		if (end(State.LOST)) {
			this.quorum.loop().execute(this.keeper::lost);
			this.notifier.lost(this, this.lossActions).thenRun(() -> this.ended.complete(null));
			this.observation.ended(true);
		}
	}

	private synchronized boolean end(State end) {
		boolean held = (this.state == State.HELD);
		this.state = held ? end : this.state;
		this.nextCheck.cancel();
		return held;
	}

	@Override
	public void onLost(Runnable action) {
		synchronized (this) {
			if (this.state == State.HELD) {
				this.lossActions.add(action);
				return;
			}
		}
		if (this.state == State.LOST) {
			LeaseNotifier.run(action, this);
		}
	}

	@Override
	public void removeOnLost(Runnable action) {
		this.lossActions.remove(action);
	}

	@Override
	public synchronized void deferRelease(CompletionStage<?> work) {
		if (this.state != State.CLOSED) {
			this.keeper.deferRelease(work);
		}
	}

	@Override
	public void close() {
		Futures.awaitQuietly(beginClose(), this.quorum.callTimeout());
	}

	@Override
	public CompletableFuture<Void> closeAsync() {
		CompletableFuture<Void> closed = beginClose();
		// callbacks of the caller must not block the event loop
		return closed.isDone() ? closed : Futures.continuedOn(closed, this.notifier.callbacks());
	}

	/**
	 * Pass on or release the lock of an unused lease, regardless of {@code atLeast}.
	 */
	void discard() {
		beginClose(false);
	}

	// unlike closeAsync, the future completes on the event loop
	CompletableFuture<Void> beginClose() {
		return beginClose(this.delivered);
	}

	private CompletableFuture<Void> beginClose(boolean used) {
		if (!isValid()) {
			lose();
		}
		if (!end(State.CLOSED)) {
			boolean leftToExpire = this.shutDown && this.delivered;
			return (this.state == State.LOST && !leftToExpire) ? release(used) : Futures.done();
		}
		try {
			return release(used);
		}
		finally {
			this.ended.complete(null);
			this.observation.ended(false);
			this.notifier.released(this);
		}
	}

	private CompletableFuture<Void> release(boolean used) {
		Duration minimum = used ? this.options.atLeast().minus(heldByMonotonicClock()) : Duration.ZERO;
		return this.keeper.release(minimum);
	}

	/**
	 * Release this lease unless a caller has received it, because the application is
	 * shutting down. If it is lost from now on, its lock expires on the masters.
	 */
	void beginShutdown() {
		synchronized (this) {
			this.shutDown = true;
		}
		if (!this.delivered) {
			discard();
		}
	}

	/**
	 * Return a future that completes when this lease is closed, or when the callbacks for
	 * its loss have run.
	 */
	CompletableFuture<?> ended() {
		return this.ended;
	}

	LeaseLostException lostException() {
		return (this.state == State.CLOSED) ? LockFailures.released(keys()) : LockFailures.lost(keys(), age());
	}

	@Override
	public String toString() {
		return "Lease on " + keys() + " with token " + token() + " (" + this.state + ")";
	}

}
