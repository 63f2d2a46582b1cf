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
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

import io.github.redlock.Lease;
import io.github.redlock.quorum.round.Quorum;
import io.github.redlock.quorum.time.EventLoop;
import io.github.redlock.quorum.time.Timer;
import io.github.redlock.support.Futures;
import org.jspecify.annotations.Nullable;

/**
 * Gives up the lock of a {@link HeldLease} once that is closed, and the work for
 * {@link Lease#deferRelease} has ended. The first of these that applies happens to the
 * lock:
 * <ol>
 * <li>It is <i>retained</i> until {@link LockOptions#atLeast()} has elapsed.
 * <li>It is <i>passed on</i> to the next caller in this process, without a request.
 * <li>It is <i>released</i> on the masters.
 * </ol>
 * In each case, the holder then leaves the local queues. The next caller asks the
 * masters, unless it has received the lock. Any thread may call the methods, which submit
 * tasks to the event loop.
 */
final class LeaseReleaser {

	private final Quorum quorum;

	private final HeldLease lease;

	private final LeaseRenewer renewer;

	private final Acquisition holder;

	/** What the release waits for. Only callers write it, synchronized on this. */
	private volatile CompletableFuture<Void> pendingWork = Futures.done();

	/** Exists once the lock is given up. Confined to the event loop. */
	private @Nullable CompletableFuture<Void> result;

	LeaseReleaser(Quorum quorum, HeldLease lease, LeaseRenewer renewer, Acquisition holder) {
		this.quorum = quorum;
		this.lease = lease;
		this.renewer = renewer;
		this.holder = holder;
	}

	/**
	 * After a loss or an unexpected error, stop the renewals, and let the next caller ask
	 * the masters. They keep the lock until it expires or is released, since its holder
	 * may still be working.
	 */
	void stopRenewingAndLeaveQueues() {
		this.quorum.loop().execute(() -> {
			this.renewer.stop();
			this.holder.leaveLocalQueues();
		});
	}

	synchronized void deferUntil(CompletionStage<?> work) {
		this.pendingWork = this.pendingWork.runAfterBoth(work.handle((value, failure) -> null), () -> {
		});
	}

	/**
	 * Give up the lock. Further calls change nothing.
	 * @param used whether the caller has used the lease, so that {@code atLeast} applies
	 * @return a future that completes once the lock is given up, and at most one call
	 * timeout after the pending work; immediately if a lost lease has pending work. It
	 * never fails.
	 */
	CompletableFuture<Void> release(boolean used) {
		return this.quorum.loop().submitRelease(() -> {
			try {
				return this.pendingWork.isDone() ? releaseOnce(used) : releaseAfterWork(used);
			}
			catch (RuntimeException | Error ex) {
				stopRenewingAndLeaveQueues();
				throw ex;
			}
		}).exceptionally(EventLoop::logFailure);
	}

	private CompletableFuture<Void> releaseAfterWork(boolean used) {
		CompletableFuture<Void> work = this.pendingWork;
		// work that outlasts the lease counts as ended
		completeWithin(this.lease.remainingEvenIfClosed(), work);
		CompletableFuture<Void> released = work.thenCompose((ended) -> release(used));
		return this.lease.isLost() ? Futures.done() : released;
	}

	private CompletableFuture<Void> releaseOnce(boolean used) {
		if (this.result == null) {
			// set first, so that an attempt that throws is not repeated
			this.result = Futures.done();
			// only a copy times out, so that the result of a slow release is still logged
			this.result = retainPassOnOrRelease(used).copy();
			completeWithin(this.quorum.callTimeout(), this.result);
			this.holder.leaveLocalQueues();
		}
		return this.result;
	}

	private CompletableFuture<Void> retainPassOnOrRelease(boolean used) {
		Duration restOfMinimum = this.lease.options().atLeast().minus(this.lease.heldByMonotonicClock());
		if (used && restOfMinimum.isPositive()) {
			retainFor(restOfMinimum);
			return Futures.done();
		}
		this.renewer.stop();
		if (!this.lease.isLost() && this.holder.tryPassOn(this.lease.grant())) {
			return Futures.done();
		}
		return this.lease.grant().round().release().thenAccept(this::log);
	}

	private void retainFor(Duration time) {
		this.quorum.loop().schedule(() -> {
			this.renewer.stop();
			this.lease.grant().round().release();
		}, time);
		this.renewer.retain();
	}

	private void completeWithin(Duration limit, CompletableFuture<Void> future) {
		if (!future.isDone()) {
			Timer.Cancellable timeout = this.quorum.loop().schedule(() -> future.complete(null), limit);
			future.thenRun(timeout::cancel);
		}
	}

	private void log(boolean confirmed) {
		if (confirmed) {
			this.quorum.releaseLogger().succeeded();
		}
		// a loss has a warning of its own
		else if (!this.lease.isLost()) {
			this.quorum.releaseLogger()
				.failed("release", "No majority of the masters confirmed the release of the lock on "
						+ this.lease.keys() + "; where they still hold it, it expires with its lease at the latest");
		}
	}

}
