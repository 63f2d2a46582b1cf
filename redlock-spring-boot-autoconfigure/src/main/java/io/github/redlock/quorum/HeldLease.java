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
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;

import io.github.redlock.Lease;
import io.github.redlock.LeaseLostException;
import io.github.redlock.RedLockException;
import io.github.redlock.quorum.LeaseState.Delivery;
import io.github.redlock.quorum.LeaseState.Phase;
import io.github.redlock.quorum.round.Grant;
import io.github.redlock.quorum.round.Quorum;
import io.github.redlock.quorum.round.Round;
import io.github.redlock.quorum.time.Durations;
import io.github.redlock.quorum.time.Moment;
import io.github.redlock.quorum.time.Timer;
import io.github.redlock.support.Futures;
import io.github.redlock.support.StackGuard;
import org.jspecify.annotations.Nullable;

/**
 * A lease that this process holds, from a won {@link Round} until it is closed or lost.
 * Thread-safe, since it belongs to the caller: neither {@link #isValid()} nor the report
 * of a loss depends on the event loop. Its {@link LeaseRenewer} and its
 * {@link LeaseReleaser} talk to the masters.
 */
final class HeldLease implements Lease {

	/** Limits how late a step of the clock or a suspended machine is noticed. */
	private static final Duration MAX_CHECK_DELAY = Duration.ofSeconds(1);

	private static final AtomicLong sequence = new AtomicLong();

	/** Only orders the set of held leases. */
	private final long id = sequence.incrementAndGet();

	/** In the caller's order. Messages to the masters use the order of the round. */
	private final List<String> keys;

	private final Quorum quorum;

	private final LeaseNotifier notifier;

	private final LeaseRenewer renewer;

	private final LeaseReleaser releaser;

	private final LeaseState state;

	private final AtomicReference<Timer.Cancellable> nextCheck = new AtomicReference<>(Timer.Cancellable.NONE);

	/** Whoever removes an action after a loss runs it. */
	private final Queue<Runnable> lossActions = new ConcurrentLinkedQueue<>();

	private final CompletableFuture<@Nullable Void> ended = new CompletableFuture<>();

	private volatile QuorumObserver.Holding observation = QuorumObserver.Holding.NONE;

	private volatile boolean shuttingDown;

	HeldLease(AcquisitionContext context, Grant grant, LockOptions options, Acquisition caller) {
		this.keys = caller.keys();
		this.quorum = context.quorum();
		this.notifier = context.notifier();
		this.state = new LeaseState(this.quorum.clocks(), grant, options);
		this.renewer = new LeaseRenewer(this.quorum, grant.round(), this);
		this.releaser = new LeaseReleaser(this.quorum, this, this.renewer, caller);
	}

	void begin() {
		this.notifier.begun(this);
		scheduleCheck();
		this.renewer.begin();
	}

	/**
	 * Mark this lease as delivered to the caller, unless it has ended.
	 * @param withEvents whether listeners are notified of its acquisition and release
	 * @return {@code false} if it has already ended, or the shutdown has begun
	 */
	boolean deliver(boolean withEvents) {
		this.state.settleDelivery(withEvents ? Delivery.WITH_EVENTS : Delivery.WITHOUT_EVENTS);
		return isDelivered();
	}

	void setObservation(QuorumObserver.Holding observation) {
		this.observation = observation;
	}

	boolean isDelivered() {
		return this.state.delivery() == Delivery.WITHOUT_EVENTS || hasEvents();
	}

	boolean hasEvents() {
		return this.state.delivery() == Delivery.WITH_EVENTS;
	}

	long id() {
		return this.id;
	}

	@Override
	public List<String> keys() {
		return this.keys;
	}

	@Override
	public @Nullable String name() {
		return options().name();
	}

	@Override
	public long token() {
		return grant().token();
	}

	Grant grant() {
		return this.state.grant();
	}

	LockOptions options() {
		return this.state.options();
	}

	/**
	 * Return the time since the round was won, or since the lock was passed on.
	 */
	Duration age() {
		return grant().start().until(this.quorum.clocks().now());
	}

	// unlike the age, it never runs ahead
	Duration heldByMonotonicClock() {
		return Duration.ofNanos(this.quorum.clocks().nanoTime() - grant().start().nanos());
	}

	@Override
	public Duration remaining() {
		return this.state.remaining();
	}

	Duration remainingEvenIfClosed() {
		return this.state.remainingEvenIfClosed();
	}

	@Override
	public boolean isValid() {
		return !remaining().isZero();
	}

	@Override
	public boolean isLost() {
		return !isValid() && this.state.phase() != Phase.CLOSED;
	}

	@Override
	public void renew(Duration lease) {
		// has no effect on a closed lease, whose lock atLeast may still retain
		this.state
			.changeOptions((options) -> options.withLease(lease).requireWithin(this.quorum.settings().maxLease()));
		renew();
	}

	@Override
	public void holdBetween(Duration atLeast, Duration atMost) {
		StackGuard.requireRoomForRequest();
		LockOptions.requireRequestedHold(atLeast, atMost);
		// the age is read last, so it is never below the time by the monotonic clock
		if (this.state
			.changeOptions((options) -> options.withHoldFromNow(atLeast, atMost, heldByMonotonicClock(), age()))) {
			scheduleCheck();
		}
		renew();
	}

	@Override
	public void renew() {
		StackGuard.requireRoomForRequest();
		CompletableFuture<Boolean> renewed = this.quorum.loop().submit(this.renewer::renew);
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
	 * Extend the validity after a renewal, unless it lasts longer or has ended. Only the
	 * event loop may change the grant.
	 */
	void extendValidity(Moment asked, Duration validity) {
		Grant extended = grant().withValidity(asked, validity);
		Moment now = this.quorum.clocks().now();
		if (extended.remainingAt(now).compareTo(grant().remainingAt(now)) > 0 && this.state.extend(extended)) {
			scheduleCheck();
		}
		if (!isValid()) {
			expire();
		}
	}

	void recordRenewal(boolean succeeded) {
		if (!hasEnded()) {
			this.observation.renewed(succeeded);
		}
	}

	private void scheduleCheck() {
		// read first, so that a check for a later change makes the replacement fail
		Timer.Cancellable former = Objects.requireNonNull(this.nextCheck.get());
		// after half of the lease, a renewal is late
		Duration delay = Durations.min(Durations.divide(options().lease(), 2), MAX_CHECK_DELAY);
		Timer.Cancellable check = this.quorum.loop()
			.independentTimer()
			.schedule(this::checkExpiry, Durations.min(remaining(), delay));
		if (this.nextCheck.compareAndSet(former, check)) {
			former.cancel();
		}
		else {
			check.cancel();
			scheduleCheck();
		}
	}

	private void checkExpiry() {
		if (isValid()) {
			scheduleCheck();
		}
		Duration left = remaining();
		if (left.isZero()) {
			expire();
		}
		else {
			this.quorum.loop().execute(() -> this.renewer.catchUpIfLate(left));
		}
	}

	private void expire() {
		boolean endsNow = !hasEnded();
		lose();
		// if the maximum was shortened, the masters would keep the lock for longer
		if (endsNow && this.renewer.hasReachedMaxHold()) {
			beginClose();
		}
	}

	/**
	 * Mark this lease as lost and report the loss, unless it has already ended.
	 */
	void lose() {
		if (this.state.lose()) {
			cancelCheck();
			this.releaser.stopRenewingAndLeaveQueues();
			List<Runnable> actions = Stream.generate(this.lossActions::poll).takeWhile(Objects::nonNull).toList();
			this.notifier.lost(this, actions).thenRun(() -> this.ended.complete(null));
		}
	}

	private void cancelCheck() {
		Objects.requireNonNull(this.nextCheck.get()).cancel();
	}

	private boolean hasEnded() {
		return this.state.phase().isFinal();
	}

	@Override
	public void onLost(Runnable action) {
		if (!hasEnded()) {
			this.lossActions.add(action);
			// if the lease has ended meanwhile, the loss may have missed this action
			boolean takenBack = hasEnded() && this.lossActions.remove(action);
			if (!takenBack) {
				return;
			}
		}
		if (this.state.phase() == Phase.LOST) {
			LeaseNotifier.run(action, this);
		}
	}

	@Override
	public void removeOnLost(Runnable action) {
		this.lossActions.remove(action);
	}

	// may race with close(), which is why callers check isValid() afterwards
	@Override
	public void deferRelease(CompletionStage<?> work) {
		if (this.state.phase() != Phase.CLOSED) {
			this.releaser.deferUntil(work);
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
		return beginClose(isDelivered());
	}

	private CompletableFuture<Void> beginClose(boolean used) {
		StackGuard.requireRoomForRelease();
		if (!this.state.close()) {
			return (this.state.phase() == Phase.CLOSED) ? Futures.done() : closeAfterLoss(used);
		}
		try {
			cancelCheck();
			return this.releaser.release(used);
		}
		finally {
			this.ended.complete(null);
			this.notifier.released(this);
		}
	}

	private CompletableFuture<Void> closeAfterLoss(boolean used) {
		// the timer may not have noticed the expiry yet
		lose();
		boolean leftToExpire = this.shuttingDown && isDelivered();
		return leftToExpire ? Futures.done() : this.releaser.release(used);
	}

	/**
	 * Release this lease unless a caller has received it, because the application is
	 * shutting down. If it is lost from now on, its lock expires on the masters.
	 */
	void beginShutdown() {
		this.shuttingDown = true;
		this.state.settleDelivery(Delivery.REFUSED);
		if (!isDelivered()) {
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
		return (this.state.phase() == Phase.CLOSED) ? LockFailures.released(keys()) : LockFailures.lost(keys(), age());
	}

	@Override
	public String toString() {
		return "Lease on " + keys() + " with token " + token() + " (" + this.state.phase() + ")";
	}

}
