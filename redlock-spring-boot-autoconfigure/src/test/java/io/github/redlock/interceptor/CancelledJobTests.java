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

package io.github.redlock.interceptor;

import java.time.Duration;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;

import io.github.redlock.Lease;
import io.github.redlock.RedLockClient;
import io.github.redlock.RedLockListener;
import io.github.redlock.RedLocked;
import io.github.redlock.autoconfigure.RedLockAutoConfiguration;
import org.junit.jupiter.api.Test;
import reactor.core.Disposable;
import reactor.core.publisher.Mono;

import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.aop.AopAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * Tests for reactive methods with {@code atLeast} that are cancelled just as they acquire
 * their lock.
 */
class CancelledJobTests {

	private static final int JOBS = 2000;

	private static final int LONGEST_DELAY_NANOS = 20_000;

	private final ApplicationContextRunner runner = new ApplicationContextRunner()
		.withConfiguration(AutoConfigurations.of(AopAutoConfiguration.class, RedLockAutoConfiguration.class))
		.withUserConfiguration(Jobs.class, Acquisitions.class)
		.withPropertyValues("redlock.mode=local", "redlock.node-timeout=1s");

	@Test
	void keepsTheLocksOfExactlyThoseThatHaveStarted() {
		this.runner.run((context) -> {
			Jobs jobs = context.getBean(Jobs.class);
			AtomicInteger acquired = context.getBean(Acquisitions.class).count;
			Set<Integer> started = ConcurrentHashMap.newKeySet();
			Random random = new Random(1);
			for (int i = 0; i < JOBS; i++) {
				int earlier = i;
				Disposable job = jobs.run(i, started).subscribe();
				spin(TimeUnit.SECONDS.toNanos(10), () -> acquired.get() > earlier);
				spin(random.nextInt(LONGEST_DELAY_NANOS), () -> false);
				job.dispose();
			}
			RedLockClient redLock = context.getBean(RedLockClient.class);
			await().atMost(Duration.ofSeconds(10))
				.untilAsserted(() -> assertThat(IntStream.range(0, JOBS)
					.filter((i) -> redLock.inspect("cancelled-jobs:" + i).isPresent() != started.contains(i)))
					.as("jobs that are locked without having started, or vice versa")
					.isEmpty());
		});
	}

	// a thread that sleeps would miss the few microseconds before the method starts
	private static void spin(long longestNanos, BooleanSupplier until) {
		long start = System.nanoTime();
		while (!until.getAsBoolean() && System.nanoTime() - start < longestNanos) {
			Thread.yield();
		}
	}

	static class Jobs {

		@RedLocked(name = "cancelled-jobs", key = "#id", atLeast = "5m")
		Mono<Integer> run(int id, Set<Integer> started) {
			started.add(id);
			return Mono.never();
		}

	}

	static class Acquisitions implements RedLockListener {

		private final AtomicInteger count = new AtomicInteger();

		@Override
		public void acquired(Lease lease) {
			this.count.incrementAndGet();
		}

	}

}
