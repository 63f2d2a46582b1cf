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

package io.github.redlock.scenarios;

import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

import io.github.redlock.Lease;
import io.github.redlock.test.RedisMasters;
import jdk.management.VirtualThreadSchedulerMXBean;
import org.awaitility.core.ConditionTimeoutException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests for applications that run on virtual threads.
 */
@Tag("slow")
class VirtualThreadTests extends TwoInstances {

	private static final int CALLERS = 10_000;

	private static final Duration LEASE = Duration.ofSeconds(2);

	private static final Duration WORK = Duration.ofMillis(1);

	private static final Duration MINUTE = Duration.ofMinutes(1);

	private final VirtualThreadSchedulerMXBean scheduler = ManagementFactory
		.getPlatformMXBean(VirtualThreadSchedulerMXBean.class);

	private final int parallelism = this.scheduler.getParallelism();

	private ExecutorService threads;

	private volatile boolean busy;

	VirtualThreadTests(RedisMasters masters) {
		super(masters);
	}

	@BeforeEach
	void startThreads() {
		this.busy = true;
		this.threads = Executors.newVirtualThreadPerTaskExecutor();
	}

	@AfterEach
	void stopThreads() {
		this.busy = false;
		this.threads.close();
		this.scheduler.setParallelism(this.parallelism);
	}

	@Test
	void tenThousandWaitersNeedFewPlatformThreadsAndTakeTurns() throws Exception {
		ThreadMXBean platform = ManagementFactory.getThreadMXBean();
		int before = platform.getThreadCount();
		platform.resetPeakThreadCount();
		// guarded by the lock under test
		List<Long> tokens = new ArrayList<>();
		CountDownLatch started = new CountDownLatch(CALLERS);
		List<Future<?>> calls = new ArrayList<>();
		try (Lease _ = this.one.lock(this.key).acquire()) {
			for (int i = 0; i < CALLERS; i++) {
				Instance instance = (i % 2 == 0) ? this.one : this.other;
				calls.add(this.threads.submit(() -> {
					started.countDown();
					try (Lease lease = instance.lock(this.key).waitFor(MINUTE).acquire()) {
						Thread.yield();
						tokens.add(lease.token());
					}
				}));
			}
			assertThat(started.await(20, TimeUnit.SECONDS)).as("no waiter keeps its carrier").isTrue();
		}
		for (Future<?> call : calls) {
			call.get();
		}
		assertThat(tokens).hasSize(CALLERS).isSorted().doesNotHaveDuplicates();
		assertThat(platform.getPeakThreadCount() - before).isLessThan(this.parallelism + 100);
	}

	@Test
	void renewsALeaseAndReportsItsLossWhileAllCarriersAreBusy() throws Exception {
		CompletableFuture<Void> lost = new CompletableFuture<>();
		try (Lease lease = this.threads.submit(() -> this.one.lock(this.key).lease(LEASE).acquire()).get()) {
			lease.onLost(() -> lost.complete(null));
			occupyAllCarriers();
			assertStaysValid(lease);
			this.other.breakLock(this.key);
			assertThat(lost).succeedsWithin(LEASE.multipliedBy(2));
		}
	}

	@Test
	void burstOfCallersThatWaitForCarriersCostsNoLease() {
		// with more carriers than processors, callers are often preempted in the library
		this.scheduler.setParallelism(4 * this.parallelism);
		try (Lease lease = this.one.lock(this.key).lease(LEASE).acquire()) {
			for (int i = 0; i < 5 * CALLERS; i++) {
				String name = this.key + i;
				this.threads.execute(() -> {
					long end = System.nanoTime() + WORK.toNanos();
					spinWhile(() -> this.busy && System.nanoTime() - end < 0);
					if (this.busy) {
						this.one.lock(name).waitFor(MINUTE).acquire().close();
					}
				});
			}
			assertStaysValid(lease);
		}
	}

	@Test
	void threadsThatLoseTheirCarriersWhileTheyCheckALeaseBlockNobody() {
		assertBlocksNobody(1_000_000, Lease::isValid);
	}

	@Test
	void threadsThatLoseTheirCarriersWhileTheyRequestALockBlockNobody() {
		assertBlocksNobody(50_000, (lease) -> this.one.lock(this.key).acquireAsync().cancel(false));
	}

	// once the calls are used up, a thread that has parked never gets a carrier again
	private void assertBlocksNobody(int calls, Consumer<Lease> call) {
		this.scheduler.setParallelism(4 * this.parallelism);
		try (Lease lease = this.one.lock(this.key).lease(LEASE).acquire()) {
			AtomicInteger left = new AtomicInteger(calls);
			Runnable repeat = () -> {
				while (left.decrementAndGet() >= 0) {
					call.accept(lease);
				}
			};
			for (int i = 0; i < CALLERS; i++) {
				this.threads.execute(() -> {
					repeat.run();
					spinWhile(() -> this.busy);
				});
			}
			Thread platform = Thread.ofPlatform().start(repeat);
			assertHolds(() -> soon().atMost(Duration.ofSeconds(20)).until(() -> !platform.isAlive()));
			assertStaysValid(lease);
		}
	}

	private void occupyAllCarriers() {
		AtomicInteger running = new AtomicInteger();
		for (int i = 0; i < this.parallelism; i++) {
			this.threads.execute(() -> {
				running.incrementAndGet();
				spinWhile(() -> this.busy);
			});
		}
		soon().until(() -> running.get() == this.parallelism);
	}

	private void assertStaysValid(Lease lease) {
		assertHolds(() -> soon().during(LEASE.multipliedBy(2)).atMost(LEASE.multipliedBy(4)).until(lease::isValid));
	}

	private void assertHolds(Runnable assertion) {
		try {
			assertion.run();
		}
		catch (ConditionTimeoutException ex) {
			// otherwise, closing the lease could block as well
			this.busy = false;
			throw ex;
		}
	}

	private static void spinWhile(BooleanSupplier condition) {
		while (condition.getAsBoolean()) {
			Thread.onSpinWait();
		}
	}

}
