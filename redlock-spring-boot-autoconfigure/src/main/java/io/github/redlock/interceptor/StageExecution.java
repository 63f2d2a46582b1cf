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

package io.github.redlock.interceptor;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;

import io.github.redlock.LeaseScope;
import io.github.redlock.RedLockException;
import io.github.redlock.support.Futures;
import org.jspecify.annotations.Nullable;

/**
 * Runs a method that returns a {@link CompletionStage} or a {@link CompletableFuture}.
 */
final class StageExecution implements Execution {

	private static final int MAX_COMPLETIONS_PER_STACK = 64;

	/** How many outcomes of fallbacks the current thread is completing. */
	private static final ScopedValue<Integer> COMPLETIONS = ScopedValue.newInstance();

	private final boolean checkResults;

	/**
	 * Create an execution for a return type.
	 * @param checkResults whether to check each result for unfinished work, since the
	 * type permits it
	 */
	StageExecution(boolean checkResults) {
		this.checkResults = checkResults;
	}

	@Override
	public CompletableFuture<@Nullable Object> run(LockedCall call) {
		GuardedInvocation invocation = new GuardedInvocation(call);
		LeaseScope callerScope = LeaseScope.current();
		CompletableFuture<@Nullable Object> locked;
		try {
			locked = invocation.lock().callAsync((lease) -> begin(call, invocation));
		}
		catch (RuntimeException ex) {
			return CompletableFuture.failedFuture(ex);
		}
		return (call.method().failureHandler() != FailureHandler.NONE)
				? handleFailure(locked, call, invocation, callerScope) : locked;
	}

	private CompletionStage<@Nullable Object> begin(LockedCall call, GuardedInvocation invocation) {
		CompletionStage<@Nullable Object> stage;
		try {
			stage = stage(invocation.call());
		}
		catch (Exception ex) {
			return CompletableFuture.failedFuture(ex);
		}
		if (invocation.isInterrupted()) {
			return CompletableFuture.failedFuture(invocation.lostException());
		}
		if (stage == null) {
			return CompletableFuture.failedFuture(new IllegalStateException("The @RedLocked method " + call.method()
					+ " returned null, so the end of its work is unknown; return a future"));
		}
		CompletionStage<@Nullable Object> checked = this.checkResults ? checkResult(stage, call.method()) : stage;
		return call.method().interruptWhenLost() ? cancelWhenLost(checked, invocation) : checked;
	}

	private static CompletionStage<@Nullable Object> checkResult(CompletionStage<@Nullable Object> stage,
			LockedMethod method) {
		CompletableFuture<@Nullable Object> checked = futureFor(stage);
		stage.whenComplete((result, failure) -> {
			Throwable refusal = failure;
			if (failure == null) {
				try {
					UnfinishedWork.check(result, method);
				}
				catch (RuntimeException | Error ex) {
					refusal = ex;
				}
			}
			Futures.complete(checked, result, refusal);
		});
		return checked;
	}

	@SuppressWarnings("unchecked")
	private static @Nullable CompletionStage<@Nullable Object> stage(@Nullable Object result) {
		return (CompletionStage<@Nullable Object>) result;
	}

	private static CompletableFuture<@Nullable Object> cancelWhenLost(CompletionStage<@Nullable Object> stage,
			GuardedInvocation invocation) {
		CompletableFuture<@Nullable Object> guarded = futureFor(stage);
		AtomicBoolean lost = new AtomicBoolean();
		stage.whenComplete((result, failure) -> {
			if (!lost.get()) {
				Futures.complete(guarded, result, failure);
			}
		});
		Runnable removal = invocation.onLost(() -> {
			lost.set(true);
			// before the method ends, since it may hold other locks that are still valid
			try {
				stage.toCompletableFuture().cancel(true);
			}
			finally {
				guarded.completeExceptionally(invocation.lostException());
			}
		});
		Futures.onComplete(guarded, (result, failure) -> removal.run());
		return guarded;
	}

	private static CompletableFuture<@Nullable Object> handleFailure(CompletableFuture<@Nullable Object> locked,
			LockedCall call, GuardedInvocation invocation, @Nullable LeaseScope callerScope) {
		CompletableFuture<@Nullable Object> outcome = new CompletableFuture<>();
		// also a timeout of the caller ends the acquisition
		Futures.onComplete(outcome, (result, failure) -> Futures.complete(locked, result, failure));
		Futures.onComplete(locked, (result, failure) -> {
			if (failure instanceof RedLockException refusal && !invocation.isStarted() && call.handles(refusal)) {
				// the caller's leases cover the fallback; callAsync limits nesting
				try (LeaseScope _ = LeaseScope.openAsync(List.of(), callerScope, outcome)) {
					completeWithFallback(call, refusal, outcome);
				}
			}
			else {
				Futures.complete(outcome, result, failure);
			}
		});
		return outcome;
	}

	private static void completeWithFallback(LockedCall call, RedLockException refusal,
			CompletableFuture<@Nullable Object> outcome) {
		try {
			CompletionStage<@Nullable Object> stage = stage(call.handle(refusal));
			if (stage != null) {
				Futures.onCancel(outcome, (cancellation) -> stage.toCompletableFuture().cancel(true));
				stage.whenComplete(
						(result, failure) -> runOnShallowStack(() -> Futures.complete(outcome, result, failure)));
			}
			else {
				outcome.complete(null);
			}
		}
		catch (Throwable ex) {
			outcome.completeExceptionally(ex);
		}
	}

	/**
	 * Run a completion on this thread, or on a new one if it is nested in many others. A
	 * fallback that retries its method on another thread escapes the limit on nesting.
	 * Its result would overflow the stack, and never reach the caller.
	 */
	private static void runOnShallowStack(Runnable completion) {
		int depth = COMPLETIONS.orElse(0);
		if (depth < MAX_COMPLETIONS_PER_STACK) {
			ScopedValue.where(COMPLETIONS, depth + 1).run(completion);
		}
		else {
			Thread.ofVirtual().name("redlock-fallback").start(completion);
		}
	}

	/**
	 * Create a future to return to {@code callAsync} instead of the work. It is completed
	 * separately, which releases the lock. It only forwards a cancellation, so that work
	 * which cannot be cancelled keeps the lock.
	 */
	private static CompletableFuture<@Nullable Object> futureFor(CompletionStage<?> work) {
		return new CompletableFuture<>() {

			@Override
			public boolean cancel(boolean mayInterrupt) {
				work.toCompletableFuture().cancel(mayInterrupt);
				return isCancelled();
			}

		};
	}

}
