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

import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

import io.github.redlock.Lease;
import io.github.redlock.RedLockClient;
import io.github.redlock.quorum.LockOptions;
import io.github.redlock.quorum.QuorumLocks;
import io.github.redlock.quorum.QuorumObserver;
import io.github.redlock.quorum.QuorumRedLockClient;
import io.github.redlock.quorum.master.Masters;
import io.github.redlock.quorum.round.QuorumSettings;
import io.github.redlock.quorum.time.Clocks;
import io.github.redlock.quorum.time.EventLoop;
import io.github.redlock.quorum.time.Timer;

/**
 * Loads the classes of the engine in the background, by passing a lock around in memory.
 * Otherwise, the first caller would load them while other processes wait for its lock. No
 * master, listener or metric notices it.
 *
 * @since 0.1.0
 */
public final class WarmUp {

	/** Long enough not to delay the start of the application. */
	private static final Duration DELAY = Duration.ofSeconds(5);

	private static final Duration LONG = Duration.ofMinutes(10);

	private static final QuorumSettings SETTINGS = new QuorumSettings(LONG.dividedBy(10), Duration.ofMillis(1), LONG,
			LONG);

	private static final String KEY = "warm-up";

	private WarmUp() {
	}

	/**
	 * Schedule the warm-up.
	 * @param masters provides the timer and the thread
	 * @return a handle to cancel it
	 */
	public static Timer.Cancellable schedule(Masters masters) {
		return masters.eventLoop().schedule(() -> masters.executor().execute(WarmUp::run), DELAY);
	}

	/**
	 * Pass a lock to a caller of the same process, and then to another process. The
	 * second caller of the first process has another lease, which ends the batch.
	 * @return whether both have received it
	 */
	static boolean run() {
		InMemoryNode node = new InMemoryNode(UUID.randomUUID() + ":", KEY);
		RedLockClient one = process(node);
		RedLockClient other = process(node);
		List<CompletableFuture<Void>> waiters = one.lock(KEY)
			.call(() -> Stream.of(one.lock(KEY), one.lock(KEY).lease(LONG.dividedBy(2)), other.lock(KEY))
				.map((lock) -> lock.acquireAsync().thenAccept(Lease::closeAsync))
				.toList());
		node.close();
		return waiters.stream().allMatch((waiter) -> waiter.isDone() && !waiter.isCompletedExceptionally());
	}

	// runs on the calling thread, and without a timer, so that nothing has to be closed
	private static RedLockClient process(InMemoryNode node) {
		EventLoop loop = new EventLoop(Runnable::run, (task, delay) -> Timer.Cancellable.NONE, () -> 0);
		QuorumLocks locks = new QuorumLocks(List.of(node), SETTINGS, Clocks.system(), loop, new Random(), Runnable::run,
				List.of(), QuorumObserver.NONE);
		return new QuorumRedLockClient(locks, new LockOptions(LONG, LONG));
	}

}
