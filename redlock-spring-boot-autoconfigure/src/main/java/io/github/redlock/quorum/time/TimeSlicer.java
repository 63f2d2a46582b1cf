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
import java.util.function.LongSupplier;

/**
 * Runs the tasks of callers in time slices, without interrupting one. After each slice,
 * further ones wait until the {@link EventLoop} has run the tasks in its queue. Counting
 * tasks would not suffice: one for 1000 keys takes as long as hundreds of others.
 * Confined to the event loop.
 */
final class TimeSlicer {

	/** A renewal waits for several slices, which must fit into a node timeout. */
	static final long SLICE_NANOS = 2_000_000;

	private final Executor loop;

	private final LongSupplier nanoTime;

	private final Queue<Runnable> waiting = new ArrayDeque<>();

	private long usedNanos;

	private boolean nextSliceScheduled;

	TimeSlicer(Executor loop, LongSupplier nanoTime) {
		this.loop = loop;
		this.nanoTime = nanoTime;
	}

	/**
	 * Run a task now, or in a later slice if this one is used up. Tasks keep their order.
	 */
	void runOrDefer(Runnable task) {
		this.waiting.add(task);
		continueSlice();
	}

	private void beginSlice() {
		this.nextSliceScheduled = false;
		this.usedNanos = 0;
		continueSlice();
	}

	private void continueSlice() {
		try {
			while (!this.waiting.isEmpty() && this.usedNanos < SLICE_NANOS) {
				long start = this.nanoTime.getAsLong();
				this.waiting.remove().run();
				this.usedNanos += this.nanoTime.getAsLong() - start;
			}
		}
		finally {
			if (!this.waiting.isEmpty() && !this.nextSliceScheduled) {
				this.loop.execute(this::beginSlice);
				this.nextSliceScheduled = true;
			}
		}
	}

}
