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
import java.util.Queue;
import java.util.concurrent.Executor;

import org.jspecify.annotations.Nullable;

/**
 * Limits how many tasks of callers and releases wait in an {@link EventLoop}, so that a
 * burst of them delays neither renewals nor replies. Below the limit, tasks pass in their
 * order. Further ones wait here, and releases are admitted first. Thread-safe.
 */
final class Throttle {

	/**
	 * A release waits behind up to this many tasks, while its lock is idle. With a larger
	 * limit, callers that keep failing on that lock would slow down every hand-over.
	 */
	private static final int MAX_ADMITTED = 4;

	private final Executor loop;

	// this and all further fields are guarded by this
	private final Queue<Runnable> releases = new ArrayDeque<>();

	private final Queue<Runnable> callers = new ArrayDeque<>();

	/** The number of tasks that were passed to the loop and have not begun. */
	private int admitted;

	Throttle(Executor loop) {
		this.loop = loop;
	}

	void executeRelease(Runnable task) {
		execute(task, this.releases);
	}

	void executeForCaller(Runnable task) {
		execute(task, this.callers);
	}

	private void execute(Runnable task, Queue<Runnable> waiting) {
		synchronized (this) {
			if (this.admitted == MAX_ADMITTED) {
				waiting.add(task);
				return;
			}
			this.admitted++;
		}
		admit(task);
	}

	private void admit(Runnable task) {
		try {
			this.loop.execute(() -> admitNextAndRun(task));
		}
		catch (RuntimeException | Error ex) {
			// frees the place inline, since a method call could overflow the stack again
			synchronized (this) {
				this.admitted--;
			}
			throw ex;
		}
	}

	private void admitNextAndRun(Runnable task) {
		Runnable next = takeNextOrFreePlace();
		if (next != null) {
			admit(next);
		}
		task.run();
	}

	private synchronized @Nullable Runnable takeNextOrFreePlace() {
		Runnable next = (this.releases.isEmpty() ? this.callers : this.releases).poll();
		if (next == null) {
			// a task whose submission has failed may still run, without a place
			this.admitted = Math.max(0, this.admitted - 1);
		}
		return next;
	}

}
