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

import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import io.github.redlock.Lease;
import io.github.redlock.LockBusyException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests for storms of requests that acquire no lock.
 */
@Tag("slow")
class StormTests {

	private static final LockOptions ONCE = new LockOptions(PausedWorld.LEASE, Duration.ZERO);

	private static final Duration TIME_PER_REQUEST = Duration.ofNanos(200_000);

	private static final int HELD_KEYS = 8000;

	private final PausedWorld world = new PausedWorld();

	private int leases;

	private int inspections;

	private int failedInspections;

	@Test
	void unsuccessfulAttemptsDoNotKeepTheSlowestMasterFromVoting() {
		this.world.addFastMasters();
		QuorumLocks holder = this.world.process();
		QuorumLocks locks = this.world.process();
		List<List<String>> keys = IntStream.range(0, 20).mapToObj((i) -> List.of("held:" + i)).toList();
		keys.forEach((key) -> holder.acquireAsync(key, ONCE).join());
		this.world.slowDownMaster(TIME_PER_REQUEST);
		for (int millis = 0; millis < 1500; millis++) {
			keys.forEach((key) -> locks.acquireAsync(key, ONCE));
			this.world.run(Duration.ofMillis(1));
		}
		this.world.crashFastMaster();
		CompletableFuture<Lease> free = locks.acquireAsync(List.of("free"), ONCE.withWaitFor(Duration.ofSeconds(1)));
		this.world.run(Duration.ofSeconds(1));
		assertThat(free).isCompleted();
	}

	@Test
	void leasesOfABurstThatTheSlowestMasterHasMissedSurviveTheCrashOfAnother() {
		this.world.addFastMasters();
		QuorumLocks locks = this.world.process();
		this.world.slowDownMaster(TIME_PER_REQUEST);
		List<CompletableFuture<Lease>> burst = IntStream.range(0, 5000)
			.mapToObj((i) -> locks.acquireAsync(List.of("held:" + i), ONCE.withWaitFor(Duration.ofSeconds(1))))
			.toList();
		// before the first renewal
		this.world.run(PausedWorld.LEASE.dividedBy(4));
		this.world.crashFastMaster();
		this.world.run(PausedWorld.LEASE.multipliedBy(2));
		assertThat(burst.stream().map(CompletableFuture::join).filter(Lease::isLost).count()).isZero();
	}

	@ParameterizedTest
	@CsvSource({ "200, 100", "500, 200", "2000, 500", "2000, 1500", "2000, 3000", "4000, 3000" })
	void locksThatTheSlowestMasterHasMissedDoNotDelayItsRenewals(int microsPerRequest, int microsPerLock) {
		this.world.addFastMasters();
		QuorumLocks locks = this.world.process();
		Lease renewed = locks.acquireAsync(List.of("renewed"), ONCE.withLease(Duration.ofSeconds(1))).join();
		this.world.slowDownMaster(Duration.of(microsPerRequest, ChronoUnit.MICROS));
		for (int i = 0; i < 3_000_000 / microsPerLock; i++) {
			locks.acquireAsync(List.of("held:" + i), ONCE)
				.thenAccept((lease) -> this.world.schedule(lease::closeAsync, Duration.ofSeconds(1)));
			this.world.run(Duration.of(microsPerLock, ChronoUnit.MICROS));
		}
		this.world.crashFastMaster();
		this.world.run(Duration.ofSeconds(2));
		assertThat(renewed.isValid()).isTrue();
	}

	@Test
	void inspectionsDelayNeitherRenewalsNorAcquisitionsNorReleases() {
		QuorumLocks locks = this.world.process();
		Lease renewed = locks.acquireAsync(List.of("renewed"), ONCE.withLease(Duration.ofSeconds(1))).join();
		this.world.slowDownMaster(TIME_PER_REQUEST);
		IntStream.range(0, 10_000).forEach((i) -> inspectRepeatedly(locks));
		this.world.run(Duration.ofSeconds(3));
		CompletableFuture<Void> released = locks.acquireAsync(List.of("free"), ONCE).thenCompose(Lease::closeAsync);
		this.world.run(Duration.ofMillis(50));
		assertThat(released).isCompleted();
		assertThat(this.world.holder("free")).isNull();
		assertThat(renewed.isValid()).isTrue();
		assertThat(this.inspections).isGreaterThan(12_000);
		assertThat(this.failedInspections).isZero();
	}

	@Test
	void manualRenewalsDoNotKeepTheSlowestMasterFromVoting() {
		this.world.addFastMasters();
		QuorumLocks locks = this.world.process();
		List<Lease> leases = IntStream.range(0, 20)
			.mapToObj((i) -> locks.acquireAsync(List.of("held:" + i), ONCE).join())
			.toList();
		this.world.slowDownMaster(TIME_PER_REQUEST);
		for (int millis = 0; millis < 1500; millis++) {
			leases.forEach(Lease::renew);
			this.world.run(Duration.ofMillis(1));
		}
		this.world.crashFastMaster();
		CompletableFuture<Lease> free = locks.acquireAsync(List.of("free"), ONCE);
		this.world.run(Duration.ofMillis(100));
		assertThat(free).isCompleted();
	}

	@Test
	void oldWaitersDoNotStarveNewCallers() {
		QuorumLocks locks = this.world.process();
		waitForHeldKeys(locks, Duration.ofMinutes(1));
		this.world.run(Duration.ofSeconds(5));
		CompletableFuture<Lease> free = locks.acquireAsync(List.of("free"), ONCE.withWaitFor(Duration.ofMinutes(1)));
		this.world.run(Duration.ofSeconds(2));
		assertThat(free).isCompleted();
	}

	@Test
	void waitersBehindShortLeasesDoNotStarveNewCallers() {
		QuorumLocks holder = this.world.process();
		List<List<String>> keys = IntStream.range(0, 600).mapToObj((i) -> List.of("held:" + i)).toList();
		List<Lease> held = keys.stream()
			.map((key) -> holder.acquireAsync(key, ONCE.withLease(Duration.ofMillis(900))).join())
			.toList();
		List<QuorumLocks> waiting = Stream.generate(this.world::process).limit(10).toList();
		this.world.slowDownMaster(TIME_PER_REQUEST);
		LockOptions patient = ONCE.withWaitFor(Duration.ofMinutes(1));
		waiting.forEach((locks) -> keys.forEach((key) -> locks.acquireAsync(key, patient)));
		this.world.run(Duration.ofSeconds(5));
		CompletableFuture<Lease> free = waiting.get(0).acquireAsync(List.of("free"), patient);
		this.world.run(Duration.ofSeconds(3));
		assertThat(held).allMatch(Lease::isValid);
		assertThat(free).isCompleted();
	}

	@Test
	void waiterClaimsAnnouncedLockEvenIfItsPollIsBehindThousandsOfOthers() {
		QuorumLocks holder = this.world.process();
		QuorumLocks locks = this.world.process();
		List<Lease> held = IntStream.range(0, 20)
			.mapToObj((i) -> holder.acquireAsync(List.of("wanted:" + i), ONCE).join())
			.toList();
		List<CompletableFuture<Lease>> waiters = held.stream()
			.map((lease) -> locks.acquireAsync(lease.keys(), ONCE.withWaitFor(Duration.ofMinutes(1))))
			.toList();
		waitForHeldKeys(locks, Duration.ofMinutes(1));
		this.world.run(Duration.ofSeconds(3));
		// together, the releases meet all phases of the polls
		for (int i = 0; i < held.size(); i++) {
			held.get(i).closeAsync();
			this.world.run(Duration.ofMillis(150));
			assertThat(waiters.get(i)).as("waiter %d", i).isCompleted();
		}
	}

	@Test
	void waiterBehindACrashedProcessRetriesBeforeThousandsOfLaterCallers() {
		Lease holder = this.world.process().acquireAsync(List.of("a"), ONCE).join();
		this.world.queueCrashedProcess("a");
		holder.close();
		this.world.run(Duration.ofMillis(1));
		QuorumLocks locks = this.world.process();
		LockOptions patient = ONCE.withWaitFor(Duration.ofMinutes(1));
		CompletableFuture<Lease> waiter = locks.acquireAsync(List.of("a"), patient);
		this.world.run(Duration.ofMillis(5));
		this.world.slowDownMaster(TIME_PER_REQUEST);
		IntStream.range(0, 4000).forEach((i) -> locks.acquireAsync(List.of("key:" + i), patient));
		this.world.run(Duration.ofMillis(200));
		assertThat(waiter).isCompleted();
	}

	@Test
	void callersForOneKeyKeepTheirRankAmongThousandsOfOthers() {
		QuorumLocks locks = this.world.process();
		this.world.slowDownMaster(TIME_PER_REQUEST);
		IntStream.range(0, 2000).forEach((i) -> lockRepeatedly(locks, "key:" + i));
		List<CompletableFuture<Lease>> callers = new ArrayList<>();
		for (int i = 0; i < 50; i++) {
			CompletableFuture<Lease> caller = locks.acquireAsync(List.of("hot"),
					ONCE.withWaitFor(Duration.ofSeconds(2)));
			caller.thenAccept((lease) -> this.world.schedule(lease::closeAsync, Duration.ofMillis(20)));
			callers.add(caller);
			this.world.run(Duration.ofMillis(40));
		}
		this.world.run(Duration.ofSeconds(2));
		assertThat(callers).allSatisfy((caller) -> assertThat(caller).isCompleted());
	}

	@Test
	void waiterClaimsExpiredLockAfterOneCycleOfThousandsOfPolls() {
		QuorumLocks locks = this.world.process();
		waitForHeldKeys(locks, Duration.ofMinutes(1));
		this.world.run(Duration.ofSeconds(5));
		CompletableFuture<Lease> expiring = this.world.process()
			.acquireAsync(List.of("wanted"), ONCE.withLease(Duration.ofMillis(1200)).withRenew(false));
		this.world.run(Duration.ofMillis(100));
		assertThat(expiring).isCompleted();
		CompletableFuture<Lease> waiter = locks.acquireAsync(List.of("wanted"),
				ONCE.withWaitFor(Duration.ofMinutes(1)));
		this.world.run(Duration.ofMillis(1400).plus(TIME_PER_REQUEST.multipliedBy(HELD_KEYS)));
		assertThat(waiter).isCompleted();
	}

	@ParameterizedTest
	@CsvSource({ "30, 30", "10, 45", "1, 45" })
	void distantMasterKeepsUpDespiteJitter(int shortestMillis, int longestMillis) {
		QuorumLocks locks = this.world.process();
		this.world.slowDownMaster(Duration.ofNanos(5_000));
		this.world.delayMessages(Duration.ofMillis(shortestMillis), Duration.ofMillis(longestMillis));
		assertThatKeepsUp(lockEachMillisecond(locks, 5000));
	}

	@Test
	void distantMasterKeepsUpSoonAfterAStall() {
		Duration latency = Duration.ofMillis(30);
		this.world.slowDownMaster(Duration.ofNanos(5_000));
		this.world.delayMessages(latency, latency);
		QuorumLocks locks = this.world.process();
		lockEachMillisecond(locks, 2000);
		this.world.delayMessages(Duration.ofMillis(300), Duration.ofMillis(300));
		lockEachMillisecond(locks, 3);
		this.world.delayMessages(latency, latency);
		assertThatKeepsUp(lockEachMillisecond(locks, 2000));
	}

	private List<CompletableFuture<Void>> lockEachMillisecond(QuorumLocks locks, int count) {
		List<CompletableFuture<Void>> calls = new ArrayList<>();
		for (int i = 0; i < count; i++) {
			calls.add(
					locks.acquireAsync(List.of("key:" + this.world.nanoTime()), ONCE.withWaitFor(Duration.ofSeconds(1)))
						.thenAccept(Lease::closeAsync));
			this.world.run(Duration.ofMillis(1));
		}
		return calls;
	}

	private void assertThatKeepsUp(List<CompletableFuture<Void>> calls) {
		this.world.run(Duration.ofMillis(100));
		assertThat(calls.stream().filter((call) -> !call.isDone() || call.isCompletedExceptionally()).count()).isZero();
	}

	@Test
	void processesThatShareASlowMasterKeepItsBacklogShort() {
		List<QuorumLocks> processes = Stream.generate(this.world::process).limit(60).toList();
		this.world.slowDownMaster(TIME_PER_REQUEST);
		IntStream.range(0, 3000).forEach((i) -> lockRepeatedly(processes.get(i % processes.size()), "key:" + i));
		this.world.run(Duration.ofSeconds(3));
		int before = this.leases;
		for (int i = 0; i < 50; i++) {
			this.world.run(Duration.ofMillis(100));
			assertThat(this.world.backlog()).isLessThan(Duration.ofMillis(150));
		}
		assertThat(this.leases - before).isGreaterThan(2500);
	}

	@Test
	void waitersThatGiveUpTogetherLearnThatTheirLocksAreBusy() {
		List<CompletableFuture<Lease>> waiters = waitForHeldKeys(this.world.process(), Duration.ofSeconds(5));
		this.world.run(Duration.ofSeconds(6));
		assertThat(waiters).map((waiter) -> waiter.handle((lease, failure) -> failure).getNow(null))
			.filteredOn((failure) -> !(failure instanceof LockBusyException))
			.isEmpty();
	}

	@Test
	void waitersThatLeaveTogetherDoNotDelayNewCallers() {
		QuorumLocks locks = this.world.process();
		List<CompletableFuture<Lease>> waiters = waitForHeldKeys(locks, Duration.ofMinutes(1));
		this.world.run(Duration.ofSeconds(3));
		waiters.forEach((waiter) -> waiter.cancel(false));
		CompletableFuture<Lease> free = locks.acquireAsync(List.of("free"), ONCE);
		this.world.run(Duration.ofMillis(100));
		assertThat(free).isCompleted();
	}

	private List<CompletableFuture<Lease>> waitForHeldKeys(QuorumLocks locks, Duration waitFor) {
		QuorumLocks holder = this.world.process();
		List<List<String>> keys = IntStream.range(0, HELD_KEYS).mapToObj((i) -> List.of("held:" + i)).toList();
		keys.forEach((key) -> holder.acquireAsync(key, ONCE.withAtLeast(Duration.ofMinutes(1)).withRenew(false)));
		this.world.slowDownMaster(TIME_PER_REQUEST);
		return keys.stream().map((key) -> locks.acquireAsync(key, ONCE.withWaitFor(waitFor))).toList();
	}

	private void lockRepeatedly(QuorumLocks locks, String key) {
		locks.acquireAsync(List.of(key), ONCE.withWaitFor(Duration.ofMinutes(1)))
			.thenCompose(Lease::closeAsync)
			.thenRun(() -> {
				this.leases++;
				lockRepeatedly(locks, key);
			});
	}

	private void inspectRepeatedly(QuorumLocks locks) {
		locks.inspect("any").whenComplete((holder, failure) -> {
			this.inspections++;
			this.failedInspections += (failure != null) ? 1 : 0;
			inspectRepeatedly(locks);
		});
	}

}
