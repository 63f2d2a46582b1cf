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

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * Tests for {@link CallbackPool}.
 */
class CallbackPoolTests {

	private static final int CALLBACKS = 200;

	/** For each thread of the pool, the thread that has started it. */
	private final List<Thread> starters = new CopyOnWriteArrayList<>();

	private final Thread caller = Thread.currentThread();

	private final AtomicInteger failedStarts = new AtomicInteger();

	private volatile boolean workersCanStart = true;

	private final CallbackPool pool = new CallbackPool((task) -> {
		if (!this.workersCanStart && Thread.currentThread() != this.caller) {
			this.failedStarts.incrementAndGet();
			throw new OutOfMemoryError("unable to create native thread");
		}
		this.starters.add(Thread.currentThread());
		return new Thread(task);
	});

	@AfterEach
	void close() {
		this.pool.close();
	}

	@Test
	void callbacksMayWaitForEachOtherButTheCallerDoesNotStartTheirThreads() throws Exception {
		CountDownLatch begun = new CountDownLatch(CALLBACKS);
		CompletableFuture<Boolean> finish = new CompletableFuture<>();
		for (int i = 0; i < CALLBACKS; i++) {
			this.pool.execute(() -> {
				begun.countDown();
				finish.join();
			});
		}
		finish.complete(begun.await(30, TimeUnit.SECONDS));
		assertThat(finish).isCompletedWithValue(true);
		// only the helper, a second time if this thread was paused for long
		assertThat(this.starters).filteredOn(Thread.currentThread()::equals).hasSizeBetween(1, 2);
	}

	@Test
	void aCallbackWaitsUntilAWorkerCanBeStarted() throws Exception {
		this.workersCanStart = false;
		CompletableFuture<String> outer = CompletableFuture
			.supplyAsync(() -> CompletableFuture.supplyAsync(() -> "inner", this.pool).join(), this.pool);
		await().until(() -> this.failedStarts.get() > 1);
		this.workersCanStart = true;
		assertThat(outer.get(30, TimeUnit.SECONDS)).isEqualTo("inner");
	}

	@Test
	void theHelperRunsACallbackIfNoWorkerCanBeStartedForLong() throws Exception {
		this.workersCanStart = false;
		assertThat(CompletableFuture.supplyAsync(Thread::currentThread, this.pool).get(30, TimeUnit.SECONDS))
			.isNotSameAs(this.caller);
	}

	@Test
	void anUrgentCallbackWaitsNeitherForOthersNorForAWorker() throws Exception {
		this.workersCanStart = false;
		CompletableFuture<Void> ordinary = CompletableFuture.runAsync(Thread::onSpinWait, this.pool);
		CompletableFuture.runAsync(Thread::onSpinWait, this.pool::executeUrgent).get(30, TimeUnit.SECONDS);
		assertThat(ordinary).isNotDone();
	}

	@Test
	void closingLosesNoCallbackEvenOnAnInterruptedThread() {
		AtomicInteger ran = new AtomicInteger();
		for (int i = 0; i < CALLBACKS; i++) {
			this.pool.execute(ran::incrementAndGet);
		}
		Thread.currentThread().interrupt();
		this.pool.close();
		assertThat(Thread.interrupted()).isTrue();
		await().until(() -> ran.get() == CALLBACKS);
	}

	@Test
	void runsCallbacksOnTheCallingThreadOnceClosed() {
		this.pool.close();
		assertThat(CompletableFuture.supplyAsync(Thread::currentThread, this.pool))
			.isCompletedWithValue(Thread.currentThread());
	}

}
