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

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicReference;

import org.jspecify.annotations.Nullable;

/**
 * Limits how many tasks of callers and releases wait in an {@link EventLoop}, so that a
 * burst of them delays neither renewals nor replies. Below the limit, tasks pass in their
 * order. Further ones wait here, and releases are admitted first. Thread-safe and
 * lock-free.
 * <p>
 * Each admitted task has one of a few places. When it begins, it passes its place to the
 * next waiting task. Tasks therefore wait only while all places are taken.
 */
final class Throttle {

	/**
	 * A release waits behind up to this many tasks, while its lock is idle. With a larger
	 * limit, callers that keep failing on that lock would slow down every hand-over.
	 */
	private static final int MAX_ADMITTED = 4;

	private final Executor loop;

	private final AtomicReference<State> state = new AtomicReference<>(new State(0, null));

	// only the loop uses these two queues
	private final Queue<Runnable> releases = new ArrayDeque<>();

	private final Queue<Runnable> callers = new ArrayDeque<>();

	/** Whether a failure may have left a place taken, without a task. */
	private volatile boolean failed;

	Throttle(Executor loop) {
		this.loop = loop;
	}

	void executeRelease(Runnable task) {
		execute(task, this.releases);
	}

	void executeForCaller(Runnable task) {
		execute(task, this.callers);
	}

	private void execute(Runnable task, Queue<Runnable> queue) {
		try {
			if (this.failed) {
				this.failed = false;
				this.state.getAndUpdate(State::freeAllPlaces);
			}
			State before = this.state
				.getAndUpdate((state) -> state.isFull() ? state.push(task, queue) : state.takePlace());
			if (!before.isFull()) {
				admit(task);
			}
		}
		catch (RuntimeException | Error ex) {
			// the next task cleans up, since a method call could overflow the stack again
			this.failed = true;
			throw ex;
		}
	}

	private void admit(Runnable task) {
		this.loop.execute(() -> {
			try {
				admitNextOrFreePlace();
			}
			catch (RuntimeException | Error ex) {
				this.failed = true;
				throw ex;
			}
			finally {
				task.run();
			}
		});
	}

	// the next task inherits the place, so the number of admitted tasks stays the same
	private void admitNextOrFreePlace() {
		boolean empty = this.releases.isEmpty() && this.callers.isEmpty();
		State before = this.state
			.getAndUpdate((state) -> (empty && state.top == null) ? state.freePlace() : state.withoutArrivals());
		enqueue(before.top);
		Queue<Runnable> waiting = this.releases.isEmpty() ? this.callers : this.releases;
		if (!waiting.isEmpty()) {
			admit(waiting.element());
			// only now, so that a failure does not lose it
			waiting.remove();
		}
	}

	private static void enqueue(@Nullable Arrival top) {
		List<Arrival> arrivals = new ArrayList<>();
		for (Arrival each = top; each != null; each = each.previous) {
			arrivals.add(each);
		}
		arrivals.reversed().forEach((arrival) -> arrival.queue.add(arrival.task));
	}

	/**
	 * What callers share with the loop.
	 *
	 * @param admitted the number of tasks that were passed to the loop and have not begun
	 * @param top the top of a stack of the tasks that the loop has not yet moved to their
	 * queues
	 */
	private record State(int admitted, @Nullable Arrival top) {

		boolean isFull() {
			return this.admitted == MAX_ADMITTED;
		}

		State takePlace() {
			return new State(this.admitted + 1, this.top);
		}

		// after a failure, tasks may still run whose places were freed
		State freePlace() {
			return new State(Math.max(0, this.admitted - 1), this.top);
		}

		State freeAllPlaces() {
			return new State(0, this.top);
		}

		State push(Runnable task, Queue<Runnable> queue) {
			return new State(this.admitted, new Arrival(task, queue, this.top));
		}

		State withoutArrivals() {
			return new State(this.admitted, null);
		}

	}

	private record Arrival(Runnable task, Queue<Runnable> queue, @Nullable Arrival previous) {
	}

}
