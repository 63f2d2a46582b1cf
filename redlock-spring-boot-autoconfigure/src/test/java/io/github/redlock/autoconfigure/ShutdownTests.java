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

package io.github.redlock.autoconfigure;

import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import io.github.redlock.Lease;
import io.github.redlock.LeaseLostException;
import io.github.redlock.RedLockClient;
import io.github.redlock.RedLockClient.LockSpec;
import io.github.redlock.RedLockException;
import io.github.redlock.test.EmbeddedRedLock;
import io.github.redlock.test.RedisMasters;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.redisson.api.RLock;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.awaitility.Awaitility.await;

/**
 * Tests for locks when the application is closed.
 */
@EmbeddedRedLock
class ShutdownTests {

	private static final Executor THREADS = (task) -> new Thread(task).start();

	private static final List<String> PATIENT = List.of("redlock.node-timeout=1s");

	/** To end so many callers or leases takes far longer than the node timeout. */
	private static final int MANY = 20_000;

	private final RedisMasters masters;

	ShutdownTests(RedisMasters masters) {
		this.masters = masters;
	}

	@BeforeEach
	void start() {
		try (TestApplication application = new TestApplication(this.masters.nodes())) {
			application.redLock().lock("warm-up").acquire().close();
		}
	}

	@AfterEach
	void heal() {
		this.masters.heal();
	}

	@Test
	void endsPendingAcquisitions() throws Exception {
		TestApplication application = new TestApplication(this.masters.nodes());
		try (TestApplication other = new TestApplication(this.masters.nodes());
				Lease held = other.redLock().lock("held").acquire()) {
			RedLockClient redLock = application.redLock();
			CompletableFuture<Lease> asking = CompletableFuture
				.supplyAsync(() -> redLock.lock("held").waitFor(Duration.ofMinutes(1)).acquire(), THREADS);
			CompletableFuture<Lease> queueing = CompletableFuture
				.supplyAsync(() -> redLock.lock("held").waitFor(Duration.ofMinutes(1)).acquire(), THREADS);
			CompletableFuture<Lease> asynchronous = redLock.lock("held").waitFor(Duration.ofMinutes(1)).acquireAsync();
			await().during(Duration.ofMillis(100))
				.until(() -> !asking.isDone() && !queueing.isDone() && !asynchronous.isDone());
			application.close();
			assertEnded(asking);
			assertEnded(queueing);
			assertEnded(asynchronous);
			assertThat(held.isValid()).isTrue();
		}
		await().untilAsserted(() -> assertThat(holders("held")).isZero());
	}

	@Test
	void leavesAllQueuesEvenIfTheThreadIsInterrupted() {
		String[] keys = IntStream.range(0, 200).mapToObj((i) -> "held:" + i).toArray(String[]::new);
		try (TestApplication application = new TestApplication(this.masters.nodes(), PATIENT);
				TestApplication other = new TestApplication(this.masters.nodes(), PATIENT);
				Lease held = other.redLock().lock(keys).acquire()) {
			for (String key : keys) {
				application.redLock().lock(key).waitFor(Duration.ofMinutes(1)).acquireAsync();
			}
			await().untilAsserted(() -> assertThat(waiting(other, keys)).isEqualTo(keys.length));
			Thread.currentThread().interrupt();
			application.locks().close();
			assertThat(Thread.interrupted()).isTrue();
			assertThat(waiting(other, keys)).isZero();
			assertThat(held.isValid()).isTrue();
		}
	}

	@Test
	void leavesTheQueueHoweverManyCallersWait() {
		TestApplication application = new TestApplication(this.masters.nodes());
		try (TestApplication other = new TestApplication(this.masters.nodes(), PATIENT);
				Lease held = other.redLock().lock("crowded").acquire()) {
			LockSpec lock = application.redLock().lock("crowded").waitFor(Duration.ofMinutes(1));
			List<CompletableFuture<Lease>> callers = Stream.generate(lock::acquireAsync).limit(MANY).toList();
			await().until(() -> application.locks().waiting().size() == MANY && waiting(other, "crowded") == 1);
			application.close();
			assertThat(waiting(other, "crowded")).isZero();
			callers.forEach(ShutdownTests::assertEnded);
			assertThat(held.isValid()).isTrue();
		}
	}

	@Test
	@Tag("slow")
	void releasesHoweverManyLeasesWereJustClosed() {
		TestApplication application = new TestApplication(this.masters.nodes());
		// on a busy machine, renewals would leave no time for the last acquisitions
		List<CompletableFuture<Lease>> leases = IntStream.range(0, MANY)
			.mapToObj((i) -> application.redLock().lock("many:" + i).lease(Duration.ofMinutes(1)).renew(false))
			.map((lock) -> lock.waitFor(Duration.ofMinutes(1)).acquireAsync())
			.toList();
		leases.stream().map(CompletableFuture::join).toList().forEach(Lease::closeAsync);
		application.close();
		assertThat(holders("many:" + (MANY - 1))).isLessThan(2);
	}

	private static int waiting(TestApplication application, String... keys) {
		return Stream.of(keys).mapToInt((key) -> application.redLock().inspect(key).orElseThrow().waiting()).sum();
	}

	@Test
	void doesNotKeepAProcessRunningWhoseMainMethodHasReturned() {
		try (TestApplication application = new TestApplication(this.masters.nodes())) {
			application.redLock().lock("held").acquire().close();
			assertThat(TestApplication.threads()).isNotEmpty().allMatch(Thread::isDaemon);
		}
	}

	@Test
	void rejectsNewAcquisitions() {
		TestApplication application = new TestApplication(this.masters.nodes());
		RedLockClient redLock = application.redLock();
		application.close();
		assertThatExceptionOfType(RedLockException.class).isThrownBy(() -> redLock.lock("late").acquire())
			.withMessageContaining("shutting down");
		assertEnded(redLock.lock("late").acquireAsync());
	}

	@ParameterizedTest
	@ValueSource(booleans = { false, true })
	void leavesHeldLocksToExpire(boolean hung) throws Exception {
		TestApplication application = new TestApplication(this.masters.nodes());
		RedLockClient redLock = application.redLock();
		Duration lease = Duration.ofSeconds(3);
		Lease open = redLock.lock("open:1", "open:2").lease(lease).acquire();
		RLock lock = application.redissonLocks().get("open:3");
		lock.lock(lease.toMillis(), TimeUnit.MILLISECONDS);
		CompletableFuture<Lease> running = new CompletableFuture<>();
		CountDownLatch lost = new CountDownLatch(1);
		CompletableFuture<Void> task = CompletableFuture.runAsync(() -> redLock.lock("open:4").lease(lease).run(() -> {
			Lease.current().onLost(lost::countDown);
			running.complete(Lease.current());
			await().pollInSameThread().until(() -> lost.getCount() == 0);
		}), THREADS);
		Lease guarding = running.get(5, TimeUnit.SECONDS);
		await().until(() -> openLocks() == 4 * 3);
		if (hung) {
			this.masters.get(0).hang();
			this.masters.get(1).hang();
		}
		long begin = System.nanoTime();
		application.close();
		Duration time = Duration.ofNanos(System.nanoTime() - begin);
		System.out.printf("closed in %d ms, %s%n", time.toMillis(), hung ? "a majority hung" : "all masters healthy");
		assertThat(time).isLessThan(lease);
		assertThat(List.of(open, guarding)).noneMatch(Lease::isValid);
		assertThat(lock.isHeldByCurrentThread()).isFalse();
		assertThat(lost.await(5, TimeUnit.SECONDS)).isTrue();
		assertThatExceptionOfType(ExecutionException.class).isThrownBy(() -> task.get(5, TimeUnit.SECONDS))
			.withCauseInstanceOf(LeaseLostException.class);
		this.masters.heal();
		if (!hung) {
			assertThat(openLocks()).isEqualTo(4 * 3);
		}
		await().atMost(Duration.ofSeconds(5)).until(() -> openLocks() == 0);
	}

	@Test
	void releasesTheLockOfATaskThatEndsSoon() throws Exception {
		TestApplication application = new TestApplication(this.masters.nodes(), PATIENT);
		CountDownLatch started = new CountDownLatch(1);
		Thread task = new Thread(() -> application.redLock().lock("ending").run(() -> {
			started.countDown();
			LockSupport.parkNanos(TimeUnit.MINUTES.toNanos(1));
			// cleans up
			LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(20));
		}));
		task.start();
		started.await();
		LockSupport.unpark(task);
		application.close();
		assertThat(holders("ending")).isZero();
		task.join();
	}

	private long openLocks() {
		return holders("open:1") + holders("open:2") + holders("open:3") + holders("open:4");
	}

	@ParameterizedTest
	@ValueSource(booleans = { false, true })
	void leavesNoThreadAndNoConnection(boolean hung) {
		awaitNoConnection();
		Set<Thread> before = TestApplication.threads();
		TestApplication application = new TestApplication(this.masters.nodes());
		RedLockClient redLock = application.redLock();
		Lease held = redLock.lock("held").lease(Duration.ofSeconds(1)).acquire();
		CompletableFuture<Lease> waiting = redLock.lock("held").waitFor(Duration.ofMinutes(1)).acquireAsync();
		assertThat(MasterProbe.connections(this.masters)).isPositive();
		if (hung) {
			this.masters.get(0).hang();
			this.masters.get(1).hang();
		}
		// it may be granted before the shutdown, and then expires
		CompletableFuture<Lease> asking = redLock.lock("asked").lease(Duration.ofSeconds(1)).acquireAsync();
		application.close();
		assertThat(held.isValid()).isFalse();
		assertEnded(waiting);
		assertThat(asking).isDone();
		await().untilAsserted(() -> {
			Set<Thread> after = TestApplication.threads();
			after.removeAll(before);
			assertThat(after).isEmpty();
		});
		this.masters.heal();
		awaitNoConnection();
		await().until(() -> holders("held") + holders("asked") == 0);
	}

	private void awaitNoConnection() {
		await().untilAsserted(() -> assertThat(MasterProbe.connections(this.masters)).isZero());
	}

	private static void assertEnded(CompletableFuture<Lease> acquisition) {
		assertThatExceptionOfType(ExecutionException.class).isThrownBy(() -> acquisition.get(1, TimeUnit.SECONDS))
			.withCauseInstanceOf(RedLockException.class)
			.withMessageContaining("shutting down");
	}

	private long holders(String key) {
		return MasterProbe.holders(this.masters, "lock:" + key);
	}

}
