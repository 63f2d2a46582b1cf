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

package io.github.redlock.integration;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.Lock;
import java.util.stream.IntStream;

import io.github.redlock.Lease;
import io.github.redlock.LeaseLostException;
import io.github.redlock.LockBusyException;
import io.github.redlock.QuorumUnavailableException;
import io.github.redlock.QuorumUnavailableException.Reason;
import io.github.redlock.RedLockClient;
import io.github.redlock.RedLockClient.LockSpec;
import io.github.redlock.RedLockListener;
import io.github.redlock.RedLocked;
import io.github.redlock.RedLocked.WhenLost;
import io.github.redlock.autoconfigure.MasterProbe;
import io.github.redlock.autoconfigure.RedLockAutoConfiguration;
import io.github.redlock.quorum.QuorumLocks;
import io.github.redlock.scenarios.Wire;
import io.github.redlock.test.EmbeddedRedLock;
import io.github.redlock.test.RedisMaster;
import io.github.redlock.test.RedisMasters;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.dao.CannotAcquireLockException;
import org.springframework.integration.support.locks.DistributedLock;
import org.springframework.scheduling.concurrent.ThreadPoolTaskScheduler;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.awaitility.Awaitility.await;

/**
 * Tests that {@link RedLockRegistry} does what Spring Integration documents for its
 * {@code RedisLockRegistry}.
 */
@EmbeddedRedLock
class RedLockRegistryTests {

	private static final AtomicInteger count = new AtomicInteger();

	private final RedisMasters masters;

	/** Unique for each test. */
	private final String registryKey = "orders-" + count.incrementAndGet();

	private final AtomicInteger busy = new AtomicInteger();

	/** How many of the next leases end before they reach their callers. */
	private final AtomicInteger leasesToLose = new AtomicInteger();

	private final ConfigurableApplicationContext context;

	private final RedLockRegistry registry;

	private final RedLockRegistry other;

	RedLockRegistryTests(RedisMasters masters) {
		this.masters = masters;
		this.context = start("1s");
		this.registry = new RedLockRegistry(client(), this.registryKey);
		this.other = new RedLockRegistry(client(), this.registryKey);
	}

	private ConfigurableApplicationContext start(String waitFor) {
		return start(this.masters.nodes(), waitFor);
	}

	private ConfigurableApplicationContext start(String nodes, String waitFor) {
		RedLockListener listener = new RedLockListener() {

			@Override
			public void acquired(Lease lease) {
				if (RedLockRegistryTests.this.leasesToLose.getAndDecrement() > 0) {
					await().until(lease::isLost);
				}
			}

			@Override
			public void busy(LockBusyException failure) {
				RedLockRegistryTests.this.busy.incrementAndGet();
			}

		};
		return new SpringApplicationBuilder(Application.class).web(WebApplicationType.NONE)
			.properties("redlock.nodes=" + nodes, "redlock.wait-for=" + waitFor, "redlock.node-timeout=1s",
					"redlock.connect-timeout=10s")
			.initializers((context) -> context.getBeanFactory().registerSingleton("listener", listener))
			.run();
	}

	private RedLockClient client() {
		return this.context.getBean(RedLockClient.class);
	}

	@AfterEach
	void close() {
		this.masters.heal();
		this.context.close();
	}

	@Test
	void isReentrantWithinTheRegistryOnly() throws Exception {
		Lock lock = this.registry.obtain("7");
		lock.lock();
		assertThat(this.registry.obtain("7").tryLock()).isTrue();
		assertThat(this.other.obtain("7").tryLock()).isFalse();
		assertThat(CompletableFuture.supplyAsync(lock::tryLock).get()).isFalse();
		lock.unlock();
		assertThat(this.other.obtain("7").tryLock()).isFalse();
		lock.unlock();
		assertThat(this.other.obtain("7").tryLock(5, TimeUnit.SECONDS)).isTrue();
		this.other.obtain("7").unlock();
	}

	@Test
	void timeThatIsTooShortIsRejectedUnderItsOwnName() {
		assertThatIllegalArgumentException()
			.isThrownBy(() -> new RedLockRegistry(client(), "orders", Duration.ofMillis(-1)))
			.withMessageStartingWith("'expireAfter' of PT-0.001S is shorter than the minimum of 3 ms");
		assertThatIllegalArgumentException().isThrownBy(() -> this.registry.obtain("7").lock(Duration.ofMillis(2)))
			.withMessageStartingWith("'ttl' of PT0.002S is shorter than the minimum of 3 ms");
		assertThat(this.registry.specify("7", Duration.ofMillis(3))).isNotNull();
	}

	@Test
	void rejectedDurationDoesNotAffectTheHeldLock() {
		RegistryLock lock = this.registry.obtain("7");
		lock.lock();
		assertThatIllegalArgumentException().isThrownBy(() -> this.registry.renewLock("7", Duration.ofMillis(1)));
		assertThatIllegalArgumentException().isThrownBy(() -> lock.lock(Duration.ZERO));
		this.registry.renewLock("7");
		assertThat(lock.tryLock()).isTrue();
		lock.unlock();
		lock.unlock();
		assertThatIllegalStateException().isThrownBy(lock::unlock).withMessageContaining("does not hold");
	}

	@Test
	void onlyTheHolderCanUnlockButAnyThreadCanRenew() {
		Lock lock = this.registry.obtain("7");
		assertThatIllegalStateException().isThrownBy(lock::unlock).withMessageContaining("does not hold");
		assertThatIllegalStateException().isThrownBy(() -> this.registry.renewLock("7"));
		lock.lock();
		assertThat(CompletableFuture.runAsync(() -> this.registry.renewLock("7")))
			.succeedsWithin(Duration.ofSeconds(5));
		assertThatExceptionOfType(Exception.class).isThrownBy(() -> CompletableFuture.runAsync(lock::unlock).get())
			.withCauseInstanceOf(IllegalStateException.class);
		lock.unlock();
	}

	@Test
	void rejectsARenewalSchedulerWhileALockIsHeld() {
		Lock lock = this.other.obtain("7");
		lock.lock();
		assertThatIllegalStateException()
			.isThrownBy(() -> this.other.setRenewalTaskScheduler(new ThreadPoolTaskScheduler()))
			.withMessageContaining("before the first lock");
		lock.unlock();
	}

	@Test
	void doesNotExpireWithARenewalScheduler() throws Exception {
		Duration ttl = Duration.ofMillis(200);
		RedLockRegistry renewing = new RedLockRegistry(client(), this.registryKey, ttl);
		renewing.setRenewalTaskScheduler(new ThreadPoolTaskScheduler());
		RegistryLock lock = renewing.obtain("7");
		lock.lock();
		lock.lock(ttl);
		assertThat(lock.tryLock(Duration.ZERO, ttl)).isTrue();
		renewing.renewLock("7");
		renewing.renewLock("7", ttl);
		assertThat(this.other.obtain("7").tryLock(3 * ttl.toMillis(), TimeUnit.MILLISECONDS)).isFalse();
		lock.unlock();
		lock.unlock();
		lock.unlock();
	}

	@Test
	@Tag("slow")
	void expiresUnlessItIsRenewed() throws Exception {
		RedLockRegistry expiring = new RedLockRegistry(client(), this.registryKey, Duration.ofSeconds(3));
		Lock lock = expiring.obtain("7");
		lock.lock();
		for (int i = 0; i < 3; i++) {
			Thread.sleep(1600);
			expiring.renewLock("7");
		}
		assertThat(this.other.obtain("7").tryLock()).isFalse();
		expiring.renewLock("7", Duration.ofSeconds(8));
		assertThat(this.other.obtain("7").tryLock(4500, TimeUnit.MILLISECONDS)).isFalse();
		awaitInterrupt();
		assertThat(this.other.obtain("7").tryLock(5, TimeUnit.SECONDS)).isTrue();
		assertThatIllegalStateException().isThrownBy(lock::unlock).withMessageContaining("was lost");
		assertThat(Thread.interrupted()).isFalse();
		this.other.obtain("7").unlock();
	}

	@Test
	void renewalWithoutATimeRepeatsTheLastOne() throws Exception {
		((DistributedLock) this.registry.obtain("7")).lock(Duration.ofSeconds(20));
		assertRenewedForTwentySeconds();
		this.registry.obtain("7").unlock();
		this.registry.obtain("7").lock();
		this.registry.renewLock("7", Duration.ofSeconds(20));
		assertRenewedForTwentySeconds();
		this.registry.obtain("7").unlock();
	}

	private void assertRenewedForTwentySeconds() {
		String key = "lock:" + this.registryKey + ":7";
		this.masters.forEach((master) -> MasterProbe.of(master).command("PEXPIRE", key, "10000"));
		this.registry.renewLock("7");
		await().untilAsserted(() -> assertThat(this.masters)
			.allSatisfy((master) -> assertThat(MasterProbe.of(master).ttl(key)).isBetween(12_000L, 21_000L)));
	}

	@Test
	void acceptsAWaitTimeOfAnyLength() throws Exception {
		assertThat(this.registry.obtain("7").tryLock(Long.MAX_VALUE, TimeUnit.DAYS)).isTrue();
		this.registry.obtain("7").unlock();
	}

	@Test
	void keepsItsPlaceInTheQueueWithoutAWaitTime() throws Exception {
		Lock held = this.registry.obtain("7");
		held.lock();
		try (ConfigurableApplicationContext impatient = start("0s")) {
			Lock next = new RedLockRegistry(impatient.getBean(RedLockClient.class), this.registryKey).obtain("7");
			CompletableFuture<Void> waiting = CompletableFuture.runAsync(() -> {
				next.lock();
				next.unlock();
			});
			await().during(Duration.ofMillis(300)).until(() -> this.busy.get() == 1);
			assertThat(waiting).isNotDone();
			held.unlock();
			waiting.get(5, TimeUnit.SECONDS);
			assertThat(this.busy).hasValue(1);
		}
	}

	@Test
	void keepsItsPlaceInTheQueueWhileItChecksTheQuorum() {
		Lease holder = lockSpec().acquire();
		Future<?> first = waitWithoutLimit();
		CompletableFuture<Lease> second = lockSpec().waitFor(Duration.ofMinutes(1)).acquireAsync();
		awaitQuorumChecks();
		holder.close();
		assertThat(first).succeedsWithin(Duration.ofSeconds(5));
		assertThat(second).isNotDone();
	}

	@Test
	void reportsAQuorumThatIsLostWhileItWaits() {
		holdOnTheMasters();
		Future<?> waiter = waitWithoutLimit();
		this.masters.forEach(RedisMaster::hang);
		assertThat(waiter).failsWithin(Duration.ofSeconds(20))
			.withThrowableThat()
			.withCauseInstanceOf(CannotAcquireLockException.class)
			.withRootCauseInstanceOf(QuorumUnavailableException.class);
		awaitNoWaiters();
	}

	@Test
	@Tag("slow")
	void keepsWaitingIfTheProcessIsTooBusyToAskTheMasters() {
		try (Wire wire = new Wire(this.masters.get(0));
				ConfigurableApplicationContext distant = start(wire.address(), "0s")) {
			RedLockRegistry registry = new RedLockRegistry(distant.getBean(RedLockClient.class), this.registryKey, null,
					Duration.ofMillis(20));
			// most callers then wait in the limiter until their attempts time out
			wire.delayAnswers(Duration.ofMillis(200));
			CompletableFuture<?>[] callers = IntStream.range(0, 2000)
				.mapToObj((i) -> registry.obtain("key-" + i))
				.map((lock) -> CompletableFuture.runAsync(() -> {
					lock.lock();
					lock.unlock();
				}, Thread::startVirtualThread))
				.toArray(CompletableFuture[]::new);
			assertThat(CompletableFuture.allOf(callers)).succeedsWithin(Duration.ofMinutes(1));
		}
	}

	@Test
	@Tag("slow")
	void keepsWaitingIfALeaseEndsBeforeItIsReturned() {
		this.leasesToLose.set(2);
		RegistryLock lock = this.registry.obtain("7");
		lock.lock(Duration.ofSeconds(2));
		this.registry.renewLock("7", Duration.ofSeconds(20));
		assertThat(this.leasesToLose).hasValueLessThan(0);
		assertThat(this.other.obtain("7").tryLock()).isFalse();
		lock.unlock();
	}

	@Test
	@Tag("slow")
	void stopsWaitingIfOneLeaseAfterAnotherEndsBeforeItIsReturned() {
		this.leasesToLose.set(4);
		assertThatExceptionOfType(CannotAcquireLockException.class)
			.isThrownBy(() -> this.registry.obtain("7").lock(Duration.ofSeconds(1)))
			.havingRootCause()
			.hasFieldOrPropertyWithValue("reason", Reason.LEASE_ENDED);
		assertThat(this.leasesToLose).hasValue(1);
		assertThat(this.registry.holds()).isEmpty();
	}

	@Test
	@Tag("slow")
	void stopsWaitingIfTheMastersAreSlowerThanTheLease() {
		try (Wire wire = new Wire(this.masters.get(0))) {
			// from the start, so that the window is large and no request expires unsent
			wire.delayAnswers(Duration.ofMillis(300));
			try (ConfigurableApplicationContext distant = start(wire.address(), "0s")) {
				RegistryLock lock = new RedLockRegistry(distant.getBean(RedLockClient.class), this.registryKey, null,
						Duration.ofMillis(500))
					.obtain("7");
				assertThat(
						CompletableFuture.runAsync(() -> lock.lock(Duration.ofMillis(250)), Thread::startVirtualThread))
					.failsWithin(Duration.ofSeconds(20))
					.withThrowableThat()
					.withCauseInstanceOf(CannotAcquireLockException.class)
					.havingRootCause()
					.hasFieldOrPropertyWithValue("reason", Reason.LEASE_ENDED);
			}
		}
	}

	@Test
	@Tag("slow")
	void singleAttemptFailsIfItsLeaseEndsBeforeItIsReturned() {
		this.leasesToLose.set(1);
		assertThatExceptionOfType(CannotAcquireLockException.class)
			.isThrownBy(() -> this.registry.obtain("7").tryLock(Duration.ZERO, Duration.ofSeconds(2)))
			.havingRootCause()
			.withMessageContaining("ended before it could be returned")
			.hasFieldOrPropertyWithValue("reason", Reason.LEASE_ENDED);
		assertThat(this.registry.holds()).isEmpty();
	}

	@Test
	void leavesTheQueueIfItIsInterrupted() {
		holdOnTheMasters();
		waitWithoutLimit().cancel(true);
		awaitNoWaiters();
	}

	@Test
	void interruptedThreadCannotReenterInterruptibly() {
		Lock lock = this.registry.obtain("7");
		lock.lock();
		Thread.currentThread().interrupt();
		assertThatExceptionOfType(InterruptedException.class).isThrownBy(lock::lockInterruptibly);
		Thread.currentThread().interrupt();
		assertThatExceptionOfType(InterruptedException.class).isThrownBy(() -> lock.tryLock(1, TimeUnit.SECONDS));
		lock.unlock();
		assertThat(this.registry.holds()).isEmpty();
	}

	@Test
	void singleAttemptOfAnInterruptedThreadAcquiresAFreeLock() {
		Lock lock = this.registry.obtain("7");
		Thread.currentThread().interrupt();
		boolean acquired = lock.tryLock();
		assertThat(Thread.interrupted()).isTrue();
		assertThat(acquired).isTrue();
		lock.unlock();
	}

	@Test
	void stopsWaitingAtTheShutdown() {
		holdOnTheMasters();
		Future<?> waiter = waitWithoutLimit();
		this.context.close();
		assertThat(waiter).failsWithin(Duration.ofSeconds(5))
			.withThrowableThat()
			.withCauseInstanceOf(CannotAcquireLockException.class);
	}

	private LockSpec lockSpec() {
		return client().lock(this.registryKey + ":7");
	}

	private void holdOnTheMasters() {
		lockSpec().atLeast(Duration.ofSeconds(30)).acquire().close();
	}

	private Future<?> waitWithoutLimit() {
		Lock lock = new RedLockRegistry(client(), this.registryKey, null, Duration.ofMillis(20)).obtain("7");
		FutureTask<Lock> waiter = new FutureTask<>(() -> {
			lock.lockInterruptibly();
			return lock;
		});
		new Thread(waiter).start();
		awaitQuorumChecks();
		return waiter;
	}

	private void awaitQuorumChecks() {
		int before = this.busy.get();
		await().until(() -> this.busy.get() > before + 2);
	}

	private void awaitNoWaiters() {
		await().until(() -> this.context.getBean(QuorumLocks.class).waiting().isEmpty());
	}

	@Test
	void isADistributedLock() throws Exception {
		DistributedLock lock = (DistributedLock) this.registry.obtain("7");
		lock.lock(Duration.ofMillis(500));
		Lock next = this.other.obtain("7");
		CompletableFuture<Void> others = CompletableFuture.runAsync(() -> {
			next.lock();
			next.unlock();
		});
		awaitInterrupt();
		others.get(5, TimeUnit.SECONDS);
		assertThat(lock.tryLock()).isFalse();
		assertThat(lock.tryLock(Duration.ofSeconds(1), Duration.ofSeconds(10))).isTrue();
		lock.unlock();
	}

	@Test
	void doesNotReenterALostLock() {
		Lock lock = lostLock();
		awaitInterrupt();
		assertThatExceptionOfType(CannotAcquireLockException.class).isThrownBy(lock::lock)
			.withMessageContaining("was lost");
		assertThatIllegalStateException().isThrownBy(lock::unlock).withMessageContaining("was lost");
		lock.lock();
		lock.unlock();
	}

	@Test
	void removesTheLockOfATerminatedThreadOnceItIsLost() throws Exception {
		Thread holder = new Thread(this.registry.obtain("7")::lock);
		holder.start();
		holder.join();
		this.registry.expireUnusedOlderThan(0);
		this.registry.renewLock("7");
		this.context.getBean(QuorumLocks.class).breakLock(this.registryKey + ":7").join();
		this.registry.expireUnusedOlderThan(0);
		assertThat(this.registry.holds()).isEmpty();
	}

	@Test
	void removingUnusedLocksDoesNotHideALossFromALiveThread() {
		Lock lock = lostLock();
		awaitInterrupt();
		this.registry.expireUnusedOlderThan(0);
		assertThatIllegalStateException().isThrownBy(lock::unlock).withMessageContaining("was lost");
	}

	@Test
	void nestedAttemptsDoNotHideTheLossFromTheHolder() {
		Lock lock = lostLock();
		assertThat(lock.tryLock()).isFalse();
		assertThatExceptionOfType(CannotAcquireLockException.class).isThrownBy(lock::lock);
		assertThatExceptionOfType(InterruptedException.class).isThrownBy(() -> lock.tryLock(1, TimeUnit.SECONDS))
			.withMessageContaining("was lost");
		assertThatIllegalStateException().isThrownBy(lock::unlock).withMessageContaining("was lost");
	}

	@Test
	void threadThatHasClearedItsInterruptCanTryAgainWithoutUnlocking() throws Exception {
		Lock lock = lostLock();
		awaitInterrupt();
		assertThat(lock.tryLock(5, TimeUnit.SECONDS)).isFalse();
		assertThat(lock.tryLock(5, TimeUnit.SECONDS)).isTrue();
		lock.unlock();
	}

	@ParameterizedTest
	@CsvSource({ "true, true", "true, false", "false, true", "false, false" })
	void threadStaysInterruptedUntilItHasUnlockedAllLostLocks(boolean sameRegistry, boolean innerEndsFirst) {
		Lock first = this.registry.obtain("first");
		Lock second = (sameRegistry ? this.registry : this.other).obtain("second");
		(innerEndsFirst ? List.of(second, first) : List.of(first, second)).forEach(Lock::lock);
		lose(first, "first");
		lose(second, "second");
		assertThatIllegalStateException().isThrownBy(first::unlock).withMessageContaining("was lost");
		assertThat(Thread.currentThread().isInterrupted()).isTrue();
		assertThatIllegalStateException().isThrownBy(second::unlock).withMessageContaining("was lost");
		assertThat(Thread.currentThread().isInterrupted()).isFalse();
	}

	@Test
	void threadStaysInterruptedAfterAnAnnotatedMethodHasLostItsLockToo() {
		Lock lock = this.registry.obtain("7");
		lock.lock();
		Job job = this.context.getBean(Job.class);
		assertThatExceptionOfType(LeaseLostException.class).isThrownBy(() -> job.run(() -> {
			this.context.getBean(QuorumLocks.class).breakLock("job").join();
			awaitInterrupt();
			lose(lock, "7");
		}));
		assertThat(Thread.currentThread().isInterrupted()).isTrue();
		assertThatIllegalStateException().isThrownBy(lock::unlock).withMessageContaining("was lost");
		assertThat(Thread.currentThread().isInterrupted()).isFalse();
	}

	private void lose(Lock lock, String key) {
		this.context.getBean(QuorumLocks.class).breakLock(this.registryKey + ":" + key).join();
		// interrupts the thread, even if the notification of the loss is still on its way
		assertThatExceptionOfType(CannotAcquireLockException.class).isThrownBy(lock::lock);
	}

	@Test
	void reportsTheLossEvenIfAnotherThreadHoldsTheLock() throws Exception {
		Lock lock = lostLock();
		awaitInterrupt();
		CompletableFuture.runAsync(lock::lock).get(5, TimeUnit.SECONDS);
		assertThatIllegalStateException().isThrownBy(lock::unlock).withMessageContaining("was lost");
		assertThat(Thread.currentThread().isInterrupted()).isFalse();
		assertThat(lock.tryLock()).isFalse();
	}

	@Test
	void renewalForAShorterTimeShortensTheLease() throws Exception {
		Lock lock = this.registry.obtain("7");
		lock.lock();
		long start = System.nanoTime();
		this.registry.renewLock("7", Duration.ofMillis(500));
		CompletableFuture<Boolean> others = CompletableFuture.supplyAsync(() -> tryLock(this.other.obtain("7")));
		awaitInterrupt();
		assertThat(others.get()).isTrue();
		assertThat(Duration.ofNanos(System.nanoTime() - start)).isGreaterThan(Duration.ofMillis(400));
	}

	private static boolean tryLock(Lock lock) {
		try {
			return lock.tryLock(10, TimeUnit.SECONDS);
		}
		catch (InterruptedException ex) {
			return false;
		}
	}

	@Test
	void cannotBeAcquiredWithoutAQuorum() {
		this.masters.forEach(RedisMaster::hang);
		assertThatExceptionOfType(CannotAcquireLockException.class).isThrownBy(this.registry.obtain("7")::lock);
		assertThatExceptionOfType(CannotAcquireLockException.class).isThrownBy(this.registry.obtain("7")::tryLock);
	}

	private Lock lostLock() {
		Lock lock = this.registry.obtain("7");
		lock.lock();
		this.context.getBean(QuorumLocks.class).breakLock(this.registryKey + ":7").join();
		return lock;
	}

	private static void awaitInterrupt() {
		assertThatExceptionOfType(InterruptedException.class).isThrownBy(() -> Thread.sleep(10_000));
	}

	@Configuration(proxyBeanMethods = false)
	@ImportAutoConfiguration(RedLockAutoConfiguration.class)
	@Import(Job.class)
	static class Application {

	}

	static class Job {

		@RedLocked(name = "job", whenLost = WhenLost.INTERRUPT)
		void run(Runnable work) {
			work.run();
		}

	}

}
