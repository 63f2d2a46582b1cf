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

package io.github.redlock.quorum.time;

import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

import io.github.redlock.support.Futures;
import io.github.redlock.support.Loggers;
import io.github.redlock.support.StackGuard;
import org.jspecify.annotations.Nullable;

/**
 * Runs the tasks of the engine one after the other, so that its state needs no locks.
 * Calls, replies and timeouts all arrive here as tasks. A task never runs inside another
 * one, and must not block. Thread-safe.
 * <p>
 * Tasks run in the order of their submission. But a burst of callers must not delay
 * renewals and replies, so their tasks are <i>throttled</i>: only one is ready at a time.
 * The others wait in two backlogs. Releases go first, since their locks are idle
 * meanwhile. Those that have piled up run as one task, so that their requests travel
 * together.
 */
public final class EventLoop implements Executor, Timer {

	private static final Logger logger = Loggers.of(EventLoop.class);

	/**
	 * A turn ends after this time, so that the thread reads the replies. Its last task
	 * may be a batch of releases, which can take as long again.
	 */
	private static final long MAX_TURN_NANOS = 2_000_000;

	/** A turn also ends after this many tasks. */
	private static final int MAX_TASKS_IN_A_ROW = 256;

	/** As many as fit into one message to a master. */
	private static final int MAX_RELEASES_IN_A_ROW = 64;

	private final AtomicBoolean running = new AtomicBoolean();

	/** Other threads add tasks only here. The loop moves them to the queues below. */
	private final Queue<Task> submitted = new ConcurrentLinkedQueue<>();

	// linked, since an ArrayDeque loses its elements if it has no memory to grow
	private final Queue<Task> ready = new ConcurrentLinkedQueue<>();

	private final Queue<Task> releaseBacklog = new ConcurrentLinkedQueue<>();

	private final Queue<Task> callerBacklog = new ConcurrentLinkedQueue<>();

	/** Counted here, since a linked queue has to be traversed for its size. */
	private int callerBacklogSize;

	private boolean throttledTaskReady;

	private final Executor thread;

	private final Timer timer;

	private final LongSupplier nanoTime;

	/**
	 * Create a loop.
	 * @param thread lends its thread to the loop for one turn at a time; with Redis, it
	 * is the thread of all connections
	 * @param timer measures the delays, on any thread
	 * @param nanoTime the monotonic clock, which measures how long a turn takes
	 */
	public EventLoop(Executor thread, Timer timer, LongSupplier nanoTime) {
		this.thread = thread;
		this.timer = timer;
		this.nanoTime = nanoTime;
	}

	@Override
	public void execute(Runnable task) {
		add(new Task(task, null));
	}

	/**
	 * Run a task for a caller that requests or inspects a lock. If thousands of callers
	 * arrive, retry or time out at once, other tasks overtake them.
	 */
	public void executeForCaller(Runnable task) {
		add(new Task(task, this.callerBacklog));
	}

	/**
	 * Run a task that ends a lock or a wait, or that must follow all releases so far. It
	 * is throttled like the tasks of {@link #executeForCaller}, but overtakes their
	 * backlog. Releases keep their order, and no later task of a caller overtakes them.
	 */
	public void executeRelease(Runnable task) {
		add(new Task(task, this.releaseBacklog));
	}

	private void add(Task task) {
		this.submitted.add(task);
		start();
	}

	/**
	 * Begin an asynchronous operation on this loop.
	 * @return a future of its result, which completes on this loop
	 */
	public <T extends @Nullable Object> CompletableFuture<T> submit(Supplier<CompletionStage<T>> operation) {
		return submit(operation, this);
	}

	/**
	 * Begin an operation that is throttled like the tasks of {@link #executeForCaller}.
	 * @return a future of its result, which completes on this loop
	 */
	public <T extends @Nullable Object> CompletableFuture<T> submitForCaller(Supplier<CompletionStage<T>> operation) {
		return submit(operation, this::executeForCaller);
	}

	/**
	 * Begin an operation that is throttled like the tasks of {@link #executeRelease}.
	 * @return a future of its result, which completes on this loop
	 */
	public <T extends @Nullable Object> CompletableFuture<T> submitRelease(Supplier<CompletionStage<T>> operation) {
		return submit(operation, this::executeRelease);
	}

	private static <T extends @Nullable Object> CompletableFuture<T> submit(Supplier<CompletionStage<T>> operation,
			Executor queue) {
		return Futures.done().thenComposeAsync((begun) -> operation.get(), queue);
	}

	/**
	 * Run a task on this loop after a delay, and after the replies that have arrived by
	 * then. Once another task has cancelled it, it never runs, even if it was already
	 * due.
	 */
	@Override
	public Cancellable schedule(Runnable task, Duration delay) {
		return schedule(task, delay, this.timer, this);
	}

	/**
	 * Schedule the timeout or the pause of a caller. Thousands may be due at once, so it
	 * is throttled like the tasks of {@link #executeForCaller}.
	 */
	public Cancellable scheduleForCaller(Runnable task, Duration delay) {
		return schedule(task, delay, this.timer, this::executeForCaller);
	}

	/**
	 * Schedule the timeout of a caller {@linkplain Timer#inTwoSteps in two steps}, so
	 * that the loop has time to serve the caller, before or after a pause.
	 */
	public Cancellable scheduleForCallerInTwoSteps(Runnable task, Duration delay, Duration lastStep) {
		return schedule(task, delay, this.timer.inTwoSteps(lastStep), this::executeForCaller);
	}

	private Cancellable schedule(Runnable task, Duration delay, Timer timer, Executor queue) {
		AtomicBoolean cancelled = new AtomicBoolean();
		Runnable unlessCancelled = () -> {
			if (!cancelled.get()) {
				task.run();
			}
		};
		Cancellable timeout = timer.schedule(() -> executeAfterReplies(unlessCancelled, queue), delay);
		return () -> {
			cancelled.set(true);
			try {
				timeout.cancel();
			}
			catch (RuntimeException | Error ex) {
				// the task is cancelled anyway, so the step that cancels it can continue
				logFailure(ex);
			}
		};
	}

	// The thread reads its connections between two turns. The first turn may have begun
	// before a reply arrived, so only the second one is sure to follow it.
	private void executeAfterReplies(Runnable task, Executor queue) {
		this.thread.execute(() -> this.thread.execute(() -> queue.execute(task)));
	}

	/**
	 * Return how many tasks of callers wait to be admitted. Only for tasks of this loop.
	 */
	public int callerBacklogSize() {
		return this.callerBacklogSize;
	}

	/**
	 * Return the timer for tasks that must be on time even if this loop is late.
	 */
	public Timer independentTimer() {
		return this.timer;
	}

	/**
	 * Log an unexpected failure. The loop does so for its tasks, but a future hides what
	 * its callbacks throw.
	 * @return {@code null}, for use with {@link CompletionStage#exceptionally}
	 */
	@SuppressWarnings({ "NullAway", "TypeParameterUnusedInFormals" }) // nobody reads it
	public static <T> T logFailure(Throwable failure) {
		logger.log(Level.WARNING, "A task of the lock engine failed", Futures.unwrap(failure));
		return null;
	}

	// on a nearly full stack, a later task starts the loop, such as that of MasterWatch
	private void start() {
		if (!this.running.get() && StackGuard.hasRoomForHandOff() && this.running.compareAndSet(false, true)) {
			try {
				this.thread.execute(this::runTasks);
			}
			catch (RuntimeException | Error ex) {
				// the next task tries again
				this.running.set(false);
				throw ex;
			}
		}
	}

	private void runTasks() {
		try {
			long start = this.nanoTime.getAsLong();
			for (int i = 0; i < MAX_TASKS_IN_A_ROW && hasTasks(); i++) {
				sortSubmittedTasks();
				takeReadyTask().run();
				if (this.nanoTime.getAsLong() - start >= MAX_TURN_NANOS) {
					break;
				}
			}
		}
		catch (RuntimeException | Error ex) {
			logFailure(ex);
		}
		finally {
			this.running.set(false);
			if (hasTasks()) {
				start();
			}
		}
	}

	private boolean hasTasks() {
		return !this.ready.isEmpty() || !this.submitted.isEmpty() || !nextBacklog().isEmpty();
	}

	// each task is added before it is removed, so that a lack of memory loses none
	private void sortSubmittedTasks() {
		for (Task task = this.submitted.peek(); task != null; task = this.submitted.peek()) {
			Objects.requireNonNullElse(task.backlog, this.ready).add(task);
			this.submitted.remove();
			if (task.backlog == this.callerBacklog) {
				this.callerBacklogSize++;
			}
			admitThrottledTask();
		}
		admitThrottledTask();
	}

	private void admitThrottledTask() {
		Queue<Task> backlog = nextBacklog();
		if (!this.throttledTaskReady && !backlog.isEmpty()) {
			if (backlog == this.releaseBacklog) {
				// counted now, so that later ones do not overtake earlier tasks
				long count = backlog.stream().limit(MAX_RELEASES_IN_A_ROW).count();
				this.ready.add(new Task(() -> runReleases(count), backlog));
			}
			else {
				this.ready.add(backlog.element());
				backlog.remove();
				this.callerBacklogSize--;
			}
			this.throttledTaskReady = true;
		}
	}

	// they have stayed in the backlog, from which nothing is admitted meanwhile
	private void runReleases(long count) {
		long start = this.nanoTime.getAsLong();
		for (int i = 0; i < count; i++) {
			this.releaseBacklog.remove().code.run();
			if (this.nanoTime.getAsLong() - start >= MAX_TURN_NANOS) {
				break;
			}
		}
	}

	private Queue<Task> nextBacklog() {
		return this.releaseBacklog.isEmpty() ? this.callerBacklog : this.releaseBacklog;
	}

	private Runnable takeReadyTask() {
		Task task = this.ready.remove();
		if (task.backlog != null) {
			this.throttledTaskReady = false;
		}
		return task.code;
	}

	/**
	 * A submitted task.
	 *
	 * @param code what it runs
	 * @param backlog where it may have to wait, or {@code null} if it is not throttled
	 */
	private record Task(Runnable code, @Nullable Queue<Task> backlog) {
	}

}
