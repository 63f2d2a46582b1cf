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
import java.util.function.UnaryOperator;

import org.jspecify.annotations.Nullable;

/**
 * Limits how many tasks of callers and releases wait in an {@link EventLoop}, so that a
 * burst of them delays neither renewals nor replies. Below the limit, tasks pass in their
 * order. Further ones wait here, and releases are admitted first. Thread-safe and
 * lock-free.
 */
final class Throttle {

	/**
	 * A release waits behind up to this many tasks, while its lock is idle. With a larger
	 * limit, callers that keep failing on that lock would slow down every hand-over.
	 */
	private static final int MAX_ADMITTED = 4;

	/** Linked in advance, since it is needed after a stack overflow. */
	private static final UnaryOperator<State> FREE_PLACE = State::freePlace;

	private final Executor loop;

	private final AtomicReference<State> state = new AtomicReference<>(new State(0, null));

	// only the loop uses these two queues
	private final Queue<Runnable> releases = new ArrayDeque<>();

	private final Queue<Runnable> callers = new ArrayDeque<>();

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
		State before = this.state.getAndUpdate((state) -> state.isFull() ? state.push(task, queue) : state.takePlace());
		if (!before.isFull()) {
			admit(task);
		}
	}

	private void admit(Runnable task) {
		try {
			this.loop.execute(() -> {
				admitNextOrFreePlace();
				task.run();
			});
		}
		catch (RuntimeException | Error ex) {
			this.state.getAndUpdate(FREE_PLACE);
			throw ex;
		}
	}

	private void admitNextOrFreePlace() {
		boolean empty = this.releases.isEmpty() && this.callers.isEmpty();
		State before = this.state
			.getAndUpdate((state) -> (empty && state.latest == null) ? state.freePlace() : state.popAll());
		enqueue(before.latest);
		Runnable next = (this.releases.isEmpty() ? this.callers : this.releases).poll();
		if (next != null) {
			admit(next);
		}
	}

	private static void enqueue(@Nullable Arrival latest) {
		List<Arrival> arrivals = new ArrayList<>();
		for (Arrival each = latest; each != null; each = each.previous) {
			arrivals.add(each);
		}
		arrivals.reversed().forEach((arrival) -> arrival.queue.add(arrival.task));
	}

	/**
	 * What callers share with the loop.
	 *
	 * @param admitted the number of tasks that were passed to the loop and have not begun
	 * @param latest the top of a stack of the tasks that the loop has not yet moved to
	 * their queues
	 */
	private record State(int admitted, @Nullable Arrival latest) {

		boolean isFull() {
			return this.admitted == MAX_ADMITTED;
		}

		State takePlace() {
			return new State(this.admitted + 1, this.latest);
		}

		// a task whose submission has failed may still run, without a place
		State freePlace() {
			return new State(Math.max(0, this.admitted - 1), this.latest);
		}

		State push(Runnable task, Queue<Runnable> queue) {
			return new State(this.admitted, new Arrival(task, queue, this.latest));
		}

		State popAll() {
			return new State(this.admitted, null);
		}

	}

	private record Arrival(Runnable task, Queue<Runnable> queue, @Nullable Arrival previous) {
	}

}
