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

import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.Executor;

/**
 * The thread of the event loop of a {@link SimulatedClient}. Usually, it runs each turn
 * at once. If it is slow, each turn delays the next one, so that tasks pile up.
 */
final class SimulatedThread implements Executor {

	private static final long NANOS_PER_TASK = 50_000;

	private final SimulatedClient client;

	private final int slowdown;

	private final Queue<Runnable> turns = new ArrayDeque<>();

	private long processorNanos;

	private boolean busy;

	/**
	 * Create a thread.
	 * @param client its process
	 * @param slowdown the factor by which turns are slowed, or zero to run them at once
	 */
	SimulatedThread(SimulatedClient client, int slowdown) {
		this.client = client;
		this.slowdown = slowdown;
	}

	/**
	 * Charge the processor time of a task. The loop uses this as its clock, which it
	 * reads after each task, since virtual time stands still during a turn.
	 * @return the processor time of all tasks so far, in nanoseconds
	 */
	long chargeTask() {
		this.processorNanos += NANOS_PER_TASK;
		return this.processorNanos;
	}

	@Override
	public void execute(Runnable turn) {
		if (this.slowdown == 0) {
			turn.run();
			return;
		}
		this.turns.add(turn);
		if (!this.busy) {
			this.busy = true;
			this.client.after(0, this::runNextTurn);
		}
	}

	private void runNextTurn() {
		this.busy = !this.turns.isEmpty();
		if (this.busy) {
			long before = this.processorNanos;
			this.turns.remove().run();
			this.client.after((this.processorNanos - before) * this.slowdown, this::runNextTurn);
		}
	}

}
