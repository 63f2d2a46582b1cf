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

import java.util.Objects;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;

import io.github.redlock.LockBusyException;
import io.github.redlock.RedLockException;
import io.github.redlock.quorum.time.EventLoop;
import io.github.redlock.support.Futures;
import org.jspecify.annotations.Nullable;

/**
 * Delivers the outcome of an {@link Acquisition} to its caller. A lease that does not
 * reach the caller is discarded.
 * <p>
 * The outcome also ends the <i>observation</i>, for metrics and traces, and is an
 * <i>event</i> for the listeners. Both run application code, which may block. They
 * therefore run on the caller's thread or on the executor, and on the event loop only if
 * no thread can be started.
 */
final class LeaseDelivery {

	private final Acquisition acquisition;

	private final CompletableFuture<HeldLease> outcome;

	private final LeaseNotifier notifier;

	private final QuorumObserver.Acquiring observation;

	/** Whether the observation has ended. */
	private final AtomicBoolean observed = new AtomicBoolean();

	private final boolean withEvents = LeaseNotifier.newLocksHaveEvents();

	// runs on the thread of the caller
	LeaseDelivery(Acquisition acquisition, LeaseNotifier notifier, QuorumObserver.Acquiring observation) {
		this.acquisition = acquisition;
		this.outcome = acquisition.outcome();
		this.notifier = notifier;
		this.observation = observation;
	}

	/**
	 * Block until the lease is available, and deliver it on this thread.
	 */
	HeldLease await() {
		try {
			HeldLease lease = this.outcome.get();
			deliver(lease);
			return lease;
		}
		catch (InterruptedException ex) {
			cancel(new CancellationException());
			Thread.currentThread().interrupt();
			throw LockFailures.interrupted(this.acquisition.keys(), ex);
		}
		catch (ExecutionException ex) {
			Throwable failure = Objects.requireNonNull(ex.getCause());
			observeAndNotify(failure);
			throw LockFailures.rethrowable(failure, this.acquisition.keys(), "acquired");
		}
	}

	/**
	 * Deliver the outcome on the executor.
	 * @param result receives the lease or the unwrapped refusal; a caller that completes
	 * it first cancels the acquisition
	 */
	void completeAsync(CompletableFuture<? super HeldLease> result) {
		Futures.cancelAfter(result, this.outcome);
		this.outcome.handleAsync((lease, failure) -> {
			complete(result, lease, failure);
			return null;
		}, this.notifier.callbacks()).exceptionally((failure) -> {
			abort(result, Futures.unwrap(failure));
			return null;
		});
	}

	private void complete(CompletableFuture<? super HeldLease> result, HeldLease lease, @Nullable Throwable failure) {
		if (result.isDone()) {
			// thousands may be cancelled at once, and stack traces are expensive
			cancel((failure instanceof CancellationException existing) ? existing : new CancellationException());
		}
		else if (failure != null) {
			observeAndNotify(failure);
			result.completeExceptionally(failure);
		}
		else {
			deliver(lease);
			if (!result.complete(lease)) {
				lease.discard();
			}
		}
	}

	// complete() has thrown an exception, or the executor has rejected it
	private void abort(CompletableFuture<? super HeldLease> result, Throwable failure) {
		result.completeExceptionally(failure);
		this.outcome.thenAccept((lease) -> {
			// a rejected task may have run nevertheless, and delivered this lease
			if (result.isCompletedExceptionally() || result.join() != lease) {
				lease.discard();
			}
		});
		observeFailure(failure);
	}

	/**
	 * Deliver a lease, or else discard it.
	 * @throws RedLockException if the lease has ended, or the shutdown has begun
	 */
	private void deliver(HeldLease lease) {
		try {
			// first, so that the lease still counts as unused while a handler blocks
			observeSuccess(lease);
			boolean delivered = lease.deliver(this.withEvents);
			if (delivered && this.withEvents) {
				this.notifier.acquired(lease);
			}
			// the listeners may have taken longer than the lease
			if (!delivered || !lease.isValid()) {
				throw this.notifier.isShutDown() ? LockFailures.shutDown(lease.keys())
						: LockFailures.leaseEnded(lease.keys());
			}
		}
		catch (RuntimeException | Error ex) {
			lease.discard();
			throw ex;
		}
	}

	/**
	 * Cancel the acquisition, or discard its lease if it has already succeeded.
	 */
	void cancel(CancellationException cause) {
		this.outcome.completeExceptionally(cause);
		if (!this.outcome.isCompletedExceptionally()) {
			this.outcome.resultNow().discard();
		}
		observeFailure(cause);
	}

	private void observeAndNotify(Throwable failure) {
		observeFailure(failure);
		if (this.withEvents && failure instanceof LockBusyException busy) {
			this.notifier.busy(busy);
		}
	}

	private void observeSuccess(HeldLease lease) {
		if (this.observed.compareAndSet(false, true)) {
			QuorumObserver.Holding holding = this.observation.acquired(lease, this.acquisition.rounds());
			if (holding != QuorumObserver.Holding.NONE) {
				observe(lease, holding);
			}
		}
	}

	// If the lease has already ended, this thread ends the observation.
	// A loss has a hook of its own, since ended() also waits for blocked loss callbacks.
	private static void observe(HeldLease lease, QuorumObserver.Holding holding) {
		lease.setObservation(holding);
		lease.onLost(() -> holding.ended(true));
		lease.ended().thenRun(() -> {
			if (!lease.isLost()) {
				holding.ended(false);
			}
		});
	}

	private void observeFailure(Throwable failure) {
		try {
			if (this.observed.compareAndSet(false, true)) {
				this.observation.failed(failure, this.acquisition.rounds());
			}
		}
		catch (RuntimeException | Error ex) {
			// it must not replace the failure that the caller receives
			EventLoop.logFailure(ex);
		}
	}

}
