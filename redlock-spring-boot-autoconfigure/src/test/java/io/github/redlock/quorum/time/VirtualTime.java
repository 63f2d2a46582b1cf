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

import java.time.Duration;
import java.util.Comparator;
import java.util.NavigableSet;
import java.util.TreeSet;

/**
 * Clocks and a timer that only a test advances. Tasks that are due at the same time run
 * in the order in which they were scheduled.
 */
public final class VirtualTime implements Clocks, Timer {

	private final NavigableSet<Task> tasks = new TreeSet<>(
			Comparator.comparingLong(Task::at).thenComparingLong(Task::number));

	private long scheduled;

	/** Later than zero microseconds, which stand for an unknown time. */
	private long nanos = 1_000;

	/**
	 * Let time pass, and run the tasks that become due.
	 * @param time the duration
	 */
	public void run(Duration time) {
		long end = this.nanos + time.toNanos();
		while (!this.tasks.isEmpty() && this.tasks.first().at <= end) {
			Task task = this.tasks.pollFirst();
			this.nanos = Math.max(this.nanos, task.at);
			task.code.run();
		}
		this.nanos = Math.max(this.nanos, end);
	}

	/**
	 * Let time pass without running any tasks, as in a paused process.
	 * @param time the duration
	 */
	public void pause(Duration time) {
		this.nanos += time.toNanos();
	}

	public int pendingTasks() {
		return this.tasks.size();
	}

	@Override
	public Cancellable schedule(Runnable code, Duration delay) {
		Task task = new Task(this.nanos + Math.max(0, delay.toNanos()), this.scheduled++, code);
		this.tasks.add(task);
		return () -> this.tasks.remove(task);
	}

	@Override
	public long nanoTime() {
		return this.nanos;
	}

	@Override
	public long wallMicros() {
		return this.nanos / 1_000;
	}

	private record Task(long at, long number, Runnable code) {

	}

}
