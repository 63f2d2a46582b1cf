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
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

import io.github.redlock.RedLockException;
import io.github.redlock.quorum.master.LockRequest;
import io.github.redlock.quorum.queue.CallerQueues;
import io.github.redlock.quorum.queue.Contender;
import io.github.redlock.quorum.queue.SharedResult;
import io.github.redlock.quorum.round.Grant;
import io.github.redlock.quorum.round.LostRound;
import io.github.redlock.quorum.round.Quorum;
import io.github.redlock.quorum.round.Round;
import io.github.redlock.quorum.time.EventLoop;
import io.github.redlock.support.Futures;
import org.jspecify.annotations.Nullable;

/**
 * One caller, from its request until it leaves the {@link CallerQueues}: the local half
 * of the {@linkplain io.github.redlock.quorum.queue cohort lock}. Its wait in these
 * queues ends in one of three ways:
 * <ul>
 * <li>The holder ahead of it passes the lock on ({@link #tryPassOn}).
 * <li>It becomes the first without the lock. Its {@link Contender}, the global half, then
 * asks the masters. Only the first caller asks, so a process has one ticket for a key.
 * <li>It is cancelled ({@link #cancel}), or its wait time elapses ({@link QueueTimeout}).
 * </ul>
 * Its state changes only on the event loop. Any thread may cancel the {@link #outcome}.
 */
final class Acquisition implements Contender.Caller {

	private final AcquisitionContext context;

	private final Quorum quorum;

	private final List<String> keys;

	private final LockOptions options;

	private final Duration lease;

	private final long start;

	private final Contender contender;

	private final CompletableFuture<HeldLease> outcome = new CompletableFuture<>();

	private final QueueTimeout queueTimeout;

	/** Whether the caller no longer waits. A holder stays in the queues. */
	private boolean doneWaiting;

	/** The lease after a success, even if the outcome was cancelled. */
	private @Nullable HeldLease held;

	// runs on the thread of the caller
	Acquisition(AcquisitionContext context, List<String> keys, LockOptions options) {
		this.context = context;
		this.quorum = context.quorum();
		this.keys = keys;
		this.options = options;
		this.lease = options.leaseAfter(Duration.ZERO);
		this.start = this.quorum.clocks().nanoTime();
		this.contender = new Contender(this, this.quorum, context.tickets(), context.announcements(), context.random());
		this.queueTimeout = new QueueTimeout(this, context);
	}

	CompletableFuture<HeldLease> outcome() {
		return this.outcome;
	}

	@Override
	public List<String> keys() {
		return this.keys;
	}

	// after a cancellation, other threads may miss the last round
	int rounds() {
		return this.contender.rounds();
	}

	@Nullable HeldLease held() {
		return this.held;
	}

	SharedResult sharedResult() {
		return this.contender.sharedResult();
	}

	boolean isFirstRoundInLimiter() {
		return !this.doneWaiting && this.contender.isFirstRoundInLimiter();
	}

	void begin() {
		runOrFail(this::arrive);
	}

	private void arrive() {
		// not in the constructor: cancellations have priority, and could starve arrivals
		Futures.onCancel(this.outcome, (failure) -> this.quorum.loop().executeRelease(() -> cancel(failure)));
		if (!isCancelled()) {
			enterLocalQueues();
		}
	}

	@Override
	public void runOrFail(Runnable step) {
		try {
			step.run();
		}
		catch (RuntimeException | Error ex) {
			if (this.doneWaiting || this.held != null) {
				EventLoop.logFailure(ex);
				return;
			}
			fail(ex);
			Round round = this.contender.lastRound();
			if (round != null) {
				round.release();
			}
		}
	}

	private void enterLocalQueues() {
		this.context.callers().enter(this);
		if (this.context.callers().isFirstForAllKeys(this)) {
			this.contender.begin();
		}
		else {
			this.queueTimeout.begin(timeLeft());
		}
	}

	@Override
	public boolean isDoneWaiting() {
		return this.doneWaiting;
	}

	@Override
	public boolean isCancelled() {
		return this.outcome.isCancelled();
	}

	@Override
	public LockRequest newRequest(long ticket) {
		return new LockRequest(this.keys, this.context.newOwner(), this.lease, ticket, LockRequest.BATCH_SIZE);
	}

	@Override
	public void giveUp(LostRound lost) {
		RedLockException failure = LockFailures.gaveUp(this.keys, lost, elapsed(), rounds(), this.quorum);
		if (lost.verdict().isWithoutQuorum()) {
			this.quorum.acquisitionLogger().failed("acquisition", String.valueOf(failure.getMessage()));
		}
		fail(failure);
	}

	@Override
	public void giveUpOverloaded() {
		fail(LockFailures.overloaded(this.keys, elapsed(), this.quorum));
	}

	void giveUpBehindOthers() {
		fail(LockFailures.busyHere(this.keys, elapsed(), this.context));
	}

	@Override
	public void succeed(Grant grant) {
		HeldLease held = new HeldLease(this.context, grant, this.options, this);
		try {
			held.begin();
		}
		catch (RuntimeException | Error ex) {
			held.discard();
			throw ex;
		}
		this.held = held;
		if (!this.outcome.complete(held)) {
			// it was cancelled, so the lock is passed on or released
			held.discard();
		}
		stopWaiting();
	}

	/**
	 * End after a cancellation. If there is a successor, the current round finishes
	 * first, and a lock that it wins is passed on or released. If that round were
	 * abandoned, none would finish while callers are cancelled faster than the masters
	 * reply.
	 */
	private void cancel(Throwable failure) {
		if (successor() == null) {
			fail(failure);
		}
		else {
			this.contender.afterCurrentRound(() -> fail(failure));
		}
	}

	/**
	 * End without the lock. If the next caller requests the same keys, it may inherit the
	 * place of this process in the queues of the masters.
	 */
	void fail(Throwable failure) {
		if (this.doneWaiting) {
			return;
		}
		try {
			stopWaiting();
			Acquisition successor = successor();
			this.contender.vacatePlace((successor != null) ? successor.contender : null);
		}
		finally {
			this.outcome.completeExceptionally(failure);
			leaveLocalQueues();
		}
	}

	private void stopWaiting() {
		this.doneWaiting = true;
		this.queueTimeout.stop();
		this.contender.stop();
	}

	/**
	 * Leave the queues of this process. The callers that become the first ask the
	 * masters, unless the lock was passed on to them.
	 */
	void leaveLocalQueues() {
		for (Acquisition next : this.context.callers().leave(this)) {
			if (next.held == null) {
				next.queueTimeout.stop();
				next.runOrFail(next.contender::begin);
			}
		}
	}

	/**
	 * Pass the lock of this holder on to its successor, if the batch may continue.
	 * @return whether the successor now has a lease
	 */
	boolean tryPassOn(Grant grant) {
		Acquisition successor = successor();
		if (successor == null) {
			return false;
		}
		successor.runOrFail(() -> grant.next(successor.lease, successor.options.atLeast(), this.quorum.clocks().now())
			.ifPresent(successor::succeed));
		return successor.held != null;
	}

	/**
	 * End the round or the lease of this caller, if it belongs to one of the owners whose
	 * locks are about to be removed.
	 */
	void revoke(List<String> owners) {
		Round round = (this.held != null) ? this.held.grant().round() : this.contender.lastRound();
		if (round == null || !owners.contains(round.request().owner())) {
			return;
		}
		if (this.held == null) {
			round.revokeIfUndecided();
			return;
		}
		this.held.lose();
		// if it has just been closed, it must not pass the lock on
		leaveLocalQueues();
	}

	Optional<LockWaiter> waiter() {
		return (this.doneWaiting || isCancelled()) ? Optional.empty()
				: Optional.of(LockWaiter.of(this.options.name(), this.keys, elapsed(), this.context));
	}

	private @Nullable Acquisition successor() {
		return this.context.callers().successor(this);
	}

	@Override
	public long startNanos() {
		return this.start;
	}

	@Override
	public Duration timeLeft() {
		return this.options.waitFor().minus(elapsed());
	}

	// a cancelled caller leaves at the latest when its round ends
	boolean isAboutToLeave() {
		return isCancelled() || !timeLeft().isPositive();
	}

	private Duration elapsed() {
		return Duration.ofNanos(this.quorum.clocks().nanoTime() - this.start);
	}

}
