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

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

import io.github.redlock.Lease;
import io.github.redlock.LeaseLostException;
import io.github.redlock.LeaseScope;
import io.github.redlock.support.Futures;
import io.github.redlock.support.SkippableTask;
import org.jspecify.annotations.Nullable;

/**
 * Runs one task under leases on all of its keys: those of its call chain that already
 * cover some of them, and a new one for the others. Created on the thread of the caller,
 * and used by one thread at a time.
 */
final class GuardedTask {

	/**
	 * A completion or a cancellation passes through all nested tasks on one stack. If
	 * that overflowed, their locks would never be released.
	 */
	private static final int MAX_ASYNCHRONOUS_DEPTH = 64;

	private final QuorumLocks locks;

	private final List<String> keys;

	private final LockOptions options;

	private final @Nullable LeaseScope callerScope = LeaseScope.current();

	/** The new lease, if there is one, then those that cover the other keys. */
	private final List<HeldLease> leases = new ArrayList<>(1);

	/** The keys of the new lease, or none if the task needs no new lease. */
	private final List<String> missing;

	/** Completes when an asynchronous task has ended, before its lease is closed. */
	private final CompletableFuture<@Nullable Void> ended = new CompletableFuture<>();

	/** Complete unless the stage of an asynchronous task is being cancelled. */
	private volatile CompletableFuture<Void> cancellation = Futures.done();

	GuardedTask(QuorumLocks locks, List<String> keys, LockOptions options) {
		this.locks = locks;
		this.keys = keys;
		this.options = options;
		this.missing = (this.callerScope != null) ? addCoveringLeases(this.callerScope) : keys;
	}

	/**
	 * Add the leases of the call chain that cover some of the keys.
	 * @return the other keys
	 */
	private List<String> addCoveringLeases(LeaseScope scope) {
		List<String> uncovered = new ArrayList<>();
		for (String key : this.keys) {
			Lease lease = scope.covering(key, this.locks::holds);
			if (lease == null) {
				uncovered.add(key);
			}
			else if (lease instanceof HeldLease held && !this.leases.contains(held)) {
				this.leases.add(held);
			}
		}
		return List.copyOf(uncovered);
	}

	/**
	 * Call a task on the current thread, and release the new lease when it returns.
	 */
	<T extends @Nullable Object> T call(Callable<T> task) {
		if (!this.missing.isEmpty()) {
			add(this.locks.acquire(this.missing, this.options));
		}
		Throwable failure = null;
		try (LeaseScope _ = LeaseScope.open(this.leases)) {
			return task.call();
		}
		catch (Throwable ex) {
			failure = ex;
			throw GuardedTask.<RuntimeException>unchecked(ex);
		}
		finally {
			close(failure);
		}
	}

	@SuppressWarnings("unchecked")
	private static <E extends Throwable> E unchecked(Throwable ex) throws E {
		throw (E) ex;
	}

	private void close(@Nullable Throwable failure) {
		LeaseLostException lost;
		try {
			lost = lost();
		}
		finally {
			if (!this.missing.isEmpty()) {
				this.leases.getFirst().close();
			}
		}
		if (lost != null) {
			this.locks.awaitLossCallbacks(this.leases);
			if (failure == null) {
				throw lost;
			}
			addLoss(failure, lost);
		}
	}

	/**
	 * Call a task once the new lease is acquired, and release that lease when the stage
	 * of the task is complete.
	 * @return a future of the result; cancelling it cancels the acquisition or the stage
	 */
	<T extends @Nullable Object> CompletableFuture<T> callAsync(Function<Lease, ? extends CompletionStage<T>> task) {
		if (this.callerScope != null && this.callerScope.asynchronousDepth() >= MAX_ASYNCHRONOUS_DEPTH) {
			return CompletableFuture.failedFuture(LockFailures.nestedTooDeeply(this.keys, MAX_ASYNCHRONOUS_DEPTH));
		}
		CompletableFuture<T> result = new CompletableFuture<>();
		if (this.missing.isEmpty()) {
			begin(task, result);
			return result;
		}
		CompletableFuture<HeldLease> delivery = new CompletableFuture<>();
		Futures.cancelAfter(result, delivery);
		// registered before the request, so that the task runs on the executor
		delivery.handle((lease, failure) -> {
			if (failure != null) {
				result.completeExceptionally(Futures.unwrap(failure));
			}
			else if (result.isDone()) {
				lease.discard();
			}
			else {
				add(lease);
				begin(task, result);
			}
			return null;
		}).exceptionally((failure) -> {
			// for instance, add() has found a surrounding lease lost
			result.completeExceptionally(Futures.unwrap(failure));
			return null;
		});
		this.locks.acquireFor(delivery, this.missing, this.options);
		return result;
	}

	private <T extends @Nullable Object> void begin(Function<Lease, ? extends CompletionStage<T>> task,
			CompletableFuture<T> result) {
		HeldLease lease = this.leases.getFirst();
		try {
			CompletionStage<T> stage;
			try (LeaseScope _ = LeaseScope.openAsync(this.leases, this.callerScope, this.ended)) {
				stage = Objects.requireNonNull(task.apply(lease), () -> "The task under the lock on " + lease.keys()
						+ " must not return null instead of a CompletionStage");
			}
			Futures.onCancel(result, (failure) -> cancel(stage));
			stage.whenComplete((value, failure) -> closeAsync(task, result, value, failure));
		}
		catch (Throwable ex) {
			closeAsync(task, result, null, ex);
		}
	}

	private void cancel(CompletionStage<?> stage) {
		CompletableFuture<Void> cancelled = new CompletableFuture<>();
		this.cancellation = cancelled;
		try {
			stage.toCompletableFuture().cancel(true);
		}
		finally {
			cancelled.complete(null);
		}
	}

	@SuppressWarnings("NullAway") // T determines whether the value is nullable
	private <T extends @Nullable Object> void closeAsync(Function<Lease, ?> task, CompletableFuture<T> result,
			@Nullable T value, @Nullable Throwable failure) {
		// a cancelled stage may complete before it stops its work
		this.cancellation.thenRun(() -> {
			this.ended.complete(null);
			LeaseLostException lost = lost();
			// a failure to close must not replace the outcome of the task
			Futures.onComplete(closeNewLease(task), (released, closeFailure) -> {
				if (failure != null && lost != null) {
					addLoss(Futures.unwrap(failure), lost);
				}
				Futures.complete(result, value, (failure != null) ? failure : lost);
			});
		});
	}

	private CompletableFuture<Void> closeNewLease(Function<Lease, ?> task) {
		if (this.missing.isEmpty()) {
			return Futures.done();
		}
		HeldLease lease = this.leases.getFirst();
		if (SkippableTask.wasSkipped(task)) {
			lease.discard();
			return Futures.done();
		}
		return lease.closeAsync();
	}

	// a surrounding lease may have been lost during the acquisition
	private void add(HeldLease lease) {
		this.leases.add(0, lease);
		LeaseLostException lost = lost();
		if (lost != null) {
			lease.discard();
			throw lost;
		}
	}

	private @Nullable LeaseLostException lost() {
		for (HeldLease lease : this.leases) {
			if (!lease.isValid()) {
				return lease.lostException();
			}
		}
		return null;
	}

	private static void addLoss(Throwable failure, LeaseLostException lost) {
		boolean reported = failure instanceof LeaseLostException earlier && earlier.getKeys().equals(lost.getKeys());
		if (!reported) {
			failure.addSuppressed(lost);
		}
	}

}
