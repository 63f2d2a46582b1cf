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

package io.github.redlock.support;

import java.time.Duration;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

import org.jspecify.annotations.Nullable;

/**
 * Waits for the results of asynchronous requests, and passes them on.
 */
public final class Futures {

	private Futures() {
	}

	@SuppressWarnings("NullAway") // null is the only value of Void
	public static CompletableFuture<Void> done() {
		return CompletableFuture.completedFuture(null);
	}

	/**
	 * Wait until a future completes, but not longer than a limit. An interrupt ends the
	 * wait, and the interrupt flag stays set.
	 * @param future the future, which must not fail
	 * @param atMost the longest wait
	 */
	public static void awaitQuietly(CompletableFuture<?> future, Duration atMost) {
		try {
			future.get(atMost.toNanos(), TimeUnit.NANOSECONDS);
		}
		catch (InterruptedException ex) {
			Thread.currentThread().interrupt();
		}
		catch (TimeoutException ex) {
			// the operation continues without the caller
		}
		catch (ExecutionException ex) {
			throw new IllegalStateException(ex.getCause());
		}
	}

	/**
	 * Wait up to a second for the tasks of an executor that was shut down, and then
	 * interrupt them. An interrupt of this thread ends the wait, too.
	 */
	public static void awaitEnd(ExecutorService executor) {
		try {
			if (!executor.awaitTermination(1, TimeUnit.SECONDS)) {
				executor.shutdownNow();
			}
		}
		catch (InterruptedException ex) {
			executor.shutdownNow();
			Thread.currentThread().interrupt();
		}
	}

	/**
	 * Run a task exactly once: on an executor, or on this thread if that fails. A thread
	 * pool may queue a task and then fail to start a thread, but run the task later.
	 */
	public static void executeOrRun(Executor executor, Runnable task) {
		AtomicBoolean begun = new AtomicBoolean();
		Runnable once = () -> {
			if (begun.compareAndSet(false, true)) {
				task.run();
			}
		};
		try {
			executor.execute(once);
		}
		catch (RuntimeException | Error ex) {
			once.run();
		}
	}

	/**
	 * Return a future whose callbacks run on an executor. If it rejects them, they run on
	 * the completing thread, and the outcome stays the same.
	 */
	public static <T extends @Nullable Object> CompletableFuture<T> continuedOn(CompletableFuture<T> future,
			Executor executor) {
		return future.whenCompleteAsync((value, failure) -> {
		}, (task) -> executeOrRun(executor, task));
	}

	/**
	 * Run an action when a stage completes. Use this where thousands may fail at once:
	 * {@link CompletionStage#whenComplete} wraps a plain failure in a new exception, with
	 * a stack trace, even if nobody reads it.
	 * @param action receives the value or the failure; what it throws is ignored
	 */
	public static <T extends @Nullable Object> void onComplete(CompletionStage<T> stage,
			BiConsumer<? super T, @Nullable Throwable> action) {
		stage.handle((value, failure) -> {
			action.accept(value, failure);
			return null;
		});
	}

	/**
	 * Cancel a step once the result that needs it is complete.
	 */
	public static void cancelAfter(CompletableFuture<?> result, CompletableFuture<?> step) {
		onComplete(result, (value, failure) -> {
			if (failure instanceof CancellationException) {
				// equivalent to cancel(), but creates no further exception
				step.completeExceptionally(failure);
			}
			else {
				step.cancel(false);
			}
		});
	}

	public static void onCancel(CompletableFuture<?> future, Consumer<Throwable> action) {
		onComplete(future, (value, failure) -> {
			if (failure != null && future.isCancelled()) {
				action.accept(failure);
			}
		});
	}

	/**
	 * Return the failure of a stage without the exception that wraps it in the next one.
	 */
	public static Throwable unwrap(Throwable failure) {
		return (failure instanceof CompletionException && failure.getCause() != null) ? failure.getCause() : failure;
	}

	public static <T extends @Nullable Object> boolean complete(CompletableFuture<T> future, T value,
			@Nullable Throwable failure) {
		return (failure != null) ? future.completeExceptionally(failure) : future.complete(value);
	}

}
