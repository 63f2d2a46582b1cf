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
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

import io.github.redlock.Lease;
import io.github.redlock.LockHolder;
import io.github.redlock.QuorumUnavailableException;
import io.github.redlock.RedLockException;
import io.github.redlock.RedLockListener;
import io.github.redlock.quorum.master.Answer;
import io.github.redlock.quorum.master.LockNode;
import io.github.redlock.quorum.master.Master;
import io.github.redlock.quorum.master.MasterStatus;
import io.github.redlock.quorum.round.Inspection;
import io.github.redlock.quorum.round.Inspection.BrokenLock;
import io.github.redlock.quorum.round.MasterWatch;
import io.github.redlock.quorum.round.Quorum;
import io.github.redlock.quorum.round.QuorumCall;
import io.github.redlock.quorum.round.QuorumSettings;
import io.github.redlock.quorum.time.CallbackExecutor;
import io.github.redlock.quorum.time.Clocks;
import io.github.redlock.quorum.time.EventLoop;
import io.github.redlock.support.Futures;
import io.github.redlock.support.StackGuard;
import org.jspecify.annotations.Nullable;

/**
 * Acquires locks on a majority of independent masters, and tracks the locks that this
 * process holds and waits for. Thread-safe.
 *
 * @since 0.1.0
 */
public final class QuorumLocks implements AutoCloseable {

	/** Limits how long the start of an application waits for new masters. */
	private static final Duration ADMISSION_TIMEOUT = Duration.ofSeconds(3);

	/**
	 * Limits each step of a shutdown, which takes longer the more callers and releases
	 * there are. A master that hangs only delays it by the node timeout.
	 */
	private static final Duration SHUTDOWN_STEP_TIMEOUT = Duration.ofSeconds(5);

	private final Quorum quorum;

	private final EventLoop loop;

	private final LeaseNotifier notifier;

	private final QuorumObserver observer;

	private final AcquisitionContext context;

	private final MasterWatch watch;

	private final Inspection inspection;

	private volatile boolean closed;

	/**
	 * Create locks on the given masters.
	 * @param nodes all configured masters, reachable or not
	 * @param random a source of randomness that no other process shares
	 * @param callbacks runs the callbacks of returned futures and of lost leases
	 * @param listeners the listeners to notify, iterated anew for each event
	 * @throws IllegalArgumentException if there is no master
	 */
	public QuorumLocks(List<? extends LockNode> nodes, QuorumSettings settings, Clocks clocks, EventLoop loop,
			RandomGenerator random, CallbackExecutor callbacks, Iterable<? extends RedLockListener> listeners,
			QuorumObserver observer) {
		this(Quorum.of(nodes, settings, clocks, loop, observer), nodes.getFirst().instanceName(), random, callbacks,
				listeners, observer);
	}

	QuorumLocks(Quorum quorum, String instanceName, RandomGenerator random, CallbackExecutor callbacks,
			Iterable<? extends RedLockListener> listeners, QuorumObserver observer) {
		this.quorum = quorum;
		this.loop = quorum.loop();
		this.notifier = new LeaseNotifier(callbacks, listeners);
		this.observer = observer;
		this.context = AcquisitionContext.of(quorum, instanceName, random, this.notifier);
		this.watch = new MasterWatch(quorum);
		this.inspection = new Inspection(quorum);
		this.loop.execute(this.watch::begin);
		this.loop.execute(this.context.announcements()::subscribe);
	}

	/**
	 * Wait until the masters of a new installation have been admitted. Otherwise, the
	 * first callers would be refused.
	 * @param neverUsed whether no process can have used these masters before; others are
	 * admitted after a second
	 */
	public void awaitInstallation(boolean neverUsed) {
		Futures.awaitQuietly(this.loop.submit(() -> this.watch.whenAdmitted(neverUsed)), ADMISSION_TIMEOUT);
	}

	/**
	 * Acquire a lock without blocking a thread.
	 * @param keys the keys, either all or none of which are locked
	 * @return a future of the lease; cancelling or completing it cancels the acquisition
	 * @throws IllegalArgumentException if {@code lease} exceeds the maximum lease
	 */
	public CompletableFuture<Lease> acquireAsync(List<String> keys, LockOptions options) {
		CompletableFuture<Lease> result = new CompletableFuture<>();
		acquireFor(result, keys, options);
		return result;
	}

	/**
	 * Acquire a lock, and complete a future on the executor. No lock is kept if the
	 * executor rejects that task, which fails the future.
	 * @param result receives the lease or the unwrapped refusal; a caller that completes
	 * it first cancels the acquisition
	 */
	void acquireFor(CompletableFuture<? super HeldLease> result, List<String> keys, LockOptions options) {
		begin(keys, options).completeAsync(result);
	}

	/**
	 * Acquire a lock, and block the calling thread for up to the wait time.
	 * @param keys the keys, either all or none of which are locked
	 * @return a valid lease
	 * @throws RedLockException if the lock cannot be acquired, or the thread is
	 * interrupted
	 * @throws IllegalArgumentException if {@code lease} exceeds the maximum lease
	 */
	HeldLease acquire(List<String> keys, LockOptions options) {
		return begin(keys, options).await();
	}

	/**
	 * Ask the masters who holds a key.
	 * @return a future of the holder, or {@code null} if the key is free. It fails with a
	 * {@link QuorumUnavailableException} if too few masters answer.
	 */
	public CompletableFuture<@Nullable LockHolder> inspect(String key) {
		StackGuard.requireRoomForRequest();
		return Futures.continuedOn(this.loop.submitForCaller(() -> this.inspection.holder(key)),
				this.notifier.callbacks());
	}

	/**
	 * Check whether each master votes.
	 * @return a future of the statuses, in the order of the masters; it completes once
	 * each of them has answered or timed out
	 */
	public CompletableFuture<List<MasterStatus>> checkMasters() {
		StackGuard.requireRoomForRequest();
		return Futures.continuedOn(this.loop.submit(this.inspection::statuses), this.notifier.callbacks());
	}

	/**
	 * Return the locks that this process holds, in no particular order. One that has just
	 * ended may be among them, with no time remaining.
	 */
	public List<HeldLock> held() {
		// copied first, so that a lease and its successor never both have time remaining
		return List.copyOf(this.notifier.held())
			.stream()
			.map((lease) -> new HeldLock(lease.name(), lease.keys(), lease.age(), lease.remaining(), lease.token()))
			.toList();
	}

	/**
	 * Return the callers in this process that wait for a lock, in no particular order.
	 */
	public List<LockWaiter> waiting() {
		StackGuard.requireRoomForRequest();
		Executor loop = this.loop::executeForCaller;
		List<Acquisition> callers = CompletableFuture.supplyAsync(() -> this.context.callers().all().toList(), loop)
			.join();
		// a task for each caller, so that renewals can run in between
		List<CompletableFuture<Optional<LockWaiter>>> waiters = callers.stream()
			.map((caller) -> CompletableFuture.supplyAsync(caller::waiter, loop))
			.toList();
		return waiters.stream().flatMap((waiter) -> waiter.join().stream()).toList();
	}

	/**
	 * Remove the lock of the current holder from all masters. A holder in another process
	 * notices this only at its next renewal or when its lease expires. Until then,
	 * another caller may hold the lock as well. Use this only if you know that the holder
	 * has stopped working. In this process, a lease of that holder is lost at once, and
	 * an undecided round is repeated, even if the removal then fails.
	 * @param key the key, without the prefix
	 * @return a future of the result. It fails with a {@link QuorumUnavailableException}
	 * if too few masters answer.
	 */
	public CompletableFuture<BrokenLock> breakLock(String key) {
		StackGuard.requireRoomForRequest();
		// like a release, it overtakes the callers that may be piling up for this lock
		return Futures.continuedOn(
				this.loop.submitRelease(() -> this.inspection.breakLock(key, (owners) -> revoke(key, owners))),
				this.notifier.callbacks());
	}

	// only the first caller of a key asks the masters or holds the lock
	private void revoke(String key, List<String> owners) {
		this.context.callers().first(key).ifPresent((caller) -> caller.revoke(owners));
	}

	// begins after the releases that have been requested
	private CompletableFuture<?> askAll(BiConsumer<Master, Consumer<Answer>> question) {
		return this.loop.submitRelease(() -> new QuorumCall(this.quorum, question).allAnswered());
	}

	public String instanceName() {
		return this.context.instanceName();
	}

	public int majority() {
		return this.quorum.majority();
	}

	private LeaseDelivery begin(List<String> keys, LockOptions options) {
		StackGuard.requireRoomForRequest();
		options.requireWithin(this.quorum.settings().maxLease());
		Acquisition acquisition = new Acquisition(this.context, keys, options);
		LeaseDelivery delivery = new LeaseDelivery(acquisition, this.notifier, this.observer.acquiring(keys, options));
		if (this.closed) {
			// not on the event loop, which may have ended
			acquisition.outcome().completeExceptionally(LockFailures.shutDown(keys));
			return delivery;
		}
		try {
			this.loop.executeForCaller(() -> {
				if (this.closed) {
					shutDown(acquisition);
				}
				else {
					acquisition.begin();
				}
			});
		}
		catch (RuntimeException | Error ex) {
			// the task may still run, and nobody would close its lease
			delivery.cancel(new CancellationException());
			throw ex;
		}
		return delivery;
	}

	private static void shutDown(Acquisition acquisition) {
		acquisition.fail(LockFailures.shutDown(acquisition.keys()));
	}

	boolean holds(Lease lease) {
		return lease instanceof HeldLease own && this.notifier.held().contains(own) && own.isValid();
	}

	QuorumSettings settings() {
		return this.quorum.settings();
	}

	/**
	 * Report the losses among leases unless this was done before, and wait for a limited
	 * time until all callbacks for them have run.
	 */
	void awaitLossCallbacks(List<HeldLease> leases) {
		List<HeldLease> lost = leases.stream().filter((each) -> !each.isValid()).toList();
		lost.forEach(HeldLease::lose);
		awaitEnd(lost);
	}

	/**
	 * Fail the waiting callers, reject new ones, and release undelivered leases. Holders
	 * have one call timeout to finish. Then their leases are lost, but the masters keep
	 * the locks until they expire: the holders may still be working.
	 */
	@Override
	public void close() {
		this.closed = true;
		// an interrupted thread would not wait, and the releases would be lost
		boolean interrupted = Thread.interrupted();
		// first, so that no caller is left to whom an undelivered lease could pass
		CompletableFuture<Void> stopped = afterReleases(this::stopAcquiring);
		List<HeldLease> open = this.notifier.stopDelivering();
		awaitStep(stopped);
		awaitEnd(open);
		open.forEach(HeldLease::lose);
		awaitStep(askAll(Master::drain));
		// one of the last replies may have revealed a new master
		awaitStep(askAll((master, answer) -> master.votingRight().quarantineIfScheduled(answer)));
		afterReleases(() -> this.quorum.masters().forEach(Master::close));
		if (interrupted) {
			Thread.currentThread().interrupt();
		}
	}

	private void stopAcquiring() {
		this.watch.close();
		// back to front, since a caller begins a round when the one before it leaves
		this.context.callers().all().toList().reversed().forEach(QuorumLocks::shutDown);
	}

	private CompletableFuture<Void> afterReleases(Runnable task) {
		return this.loop.submitRelease(() -> Futures.done().thenRun(task)).exceptionally(EventLoop::logFailure);
	}

	private void awaitEnd(List<HeldLease> leases) {
		CompletableFuture<?>[] ends = leases.stream().map(HeldLease::ended).toArray(CompletableFuture[]::new);
		Futures.awaitQuietly(CompletableFuture.allOf(ends), this.quorum.callTimeout());
	}

	private void awaitStep(CompletableFuture<?> step) {
		Futures.awaitQuietly(step, SHUTDOWN_STEP_TIMEOUT.plus(this.quorum.callTimeout()));
	}

}
