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

package io.github.redlock.memory;

import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

import io.github.redlock.quorum.master.LockNode;
import io.github.redlock.quorum.master.Masters;
import io.github.redlock.quorum.time.CallbackExecutor;
import io.github.redlock.quorum.time.CallbackPool;
import io.github.redlock.quorum.time.DaemonThreadFactory;
import io.github.redlock.quorum.time.EventLoop;
import io.github.redlock.quorum.time.Timer;
import io.github.redlock.support.Futures;
import io.github.redlock.support.Loggers;

/**
 * Keeps locks in the memory of this JVM instead of on Redis masters, for tests only:
 * other JVMs do not see them. All instances share one master, so that several application
 * contexts exclude each other as they would with Redis.
 *
 * @since 0.1.0
 */
public final class InMemoryMasters implements Masters {

	private static final Logger logger = Loggers.of(InMemoryMasters.class);

	private final ScheduledThreadPoolExecutor timer;

	private final CallbackPool callbacks = new CallbackPool(new DaemonThreadFactory("redlock-callback"));

	private final EventLoop eventLoop = new EventLoop(this::runOnTimer, this::schedule, System::nanoTime);

	private final InMemoryNode node;

	/**
	 * Create an instance, and log a warning that its locks are limited to this JVM.
	 * @param keyPrefix the prefix of all keys
	 * @param instanceName the name that others see as the holder of its locks
	 */
	public InMemoryMasters(String keyPrefix, String instanceName) {
		this.timer = new ScheduledThreadPoolExecutor(1, new DaemonThreadFactory("redlock-timer"));
		this.timer.setRemoveOnCancelPolicy(true);
		this.timer.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
		this.node = new InMemoryNode(keyPrefix, instanceName);
		logger.log(Level.WARNING, "Locks are kept in the memory of this JVM (redlock.mode=local) "
				+ "and do not exclude other processes. Use this mode for tests only");
	}

	@Override
	public List<LockNode> nodes() {
		return List.of(this.node);
	}

	@Override
	public EventLoop eventLoop() {
		return this.eventLoop;
	}

	// after the shutdown on the calling thread, because a caller may wait for the task
	private void runOnTimer(Runnable task) {
		try {
			this.timer.execute(task);
		}
		catch (RejectedExecutionException ex) {
			task.run();
		}
	}

	private Timer.Cancellable schedule(Runnable task, Duration delay) {
		try {
			Future<?> scheduled = this.timer.schedule(task, TimeUnit.NANOSECONDS.convert(delay), TimeUnit.NANOSECONDS);
			return () -> scheduled.cancel(false);
		}
		catch (RejectedExecutionException ex) {
			return Timer.Cancellable.NONE;
		}
	}

	@Override
	public CallbackExecutor executor() {
		return this.callbacks;
	}

	@Override
	public void close() {
		this.node.close();
		this.timer.shutdown();
		// an interrupt would drop the last tasks of the event loop
		boolean interrupted = Thread.interrupted();
		Futures.awaitEnd(this.timer);
		if (interrupted) {
			Thread.currentThread().interrupt();
		}
		this.callbacks.close();
	}

}
