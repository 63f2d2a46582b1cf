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
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.stream.IntStream;

import io.github.redlock.Lease;
import io.github.redlock.LockBusyException;
import io.github.redlock.quorum.master.LockRequest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests for processes that contend for a lock: how often they ask the master, and how
 * soon the next one has the lock.
 */
class ContentionTests {

	private static final Duration WORK = Duration.ofMillis(1);

	private static final int BATCHES = 40;

	private static final List<String> BOTH = List.of("a", "b");

	private static final LockOptions PATIENT = new LockOptions(PausedWorld.LEASE, Duration.ofMinutes(1));

	private static final LockOptions ONCE = PATIENT.withWaitFor(Duration.ZERO);

	private final PausedWorld world = new PausedWorld();

	private int done;

	@Test
	void processesAskOnceToEnterTheQueueAndOnceForEachBatch() {
		List<QuorumLocks> processes = IntStream.range(0, 4).mapToObj((i) -> this.world.process()).toList();
		int callers = BATCHES * LockRequest.BATCH_SIZE;
		for (int i = 0; i < callers; i++) {
			acquire(processes.get(i % processes.size()));
		}
		this.world.run(WORK.multipliedBy(callers).plusMillis(10));
		assertThat(this.done).isEqualTo(callers);
		assertThat(this.world.requests()).isBetween(BATCHES, 2 * BATCHES + 4 * processes.size());
	}

	@Test
	void waiterForSeveralKeysAndThoseBehindItAskOnceASecond() {
		this.world.addFastMasters();
		holdA();
		laterProcess().acquireAsync(BOTH, PATIENT);
		CompletableFuture<Lease> behind = laterProcess().acquireAsync(List.of("b"), PATIENT);
		this.world.run(Duration.ofMillis(500));
		int before = this.world.requests();
		this.world.run(Duration.ofSeconds(10));
		assertThat(behind).isNotDone();
		assertThat(this.world.requests() - before).isEqualTo(2 * 3 * 10);
	}

	@Test
	void singleAttemptBehindAWaiterForSeveralKeysFailsSoon() {
		holdA();
		laterProcess().acquireAsync(BOTH, PATIENT);
		QuorumLocks impatient = laterProcess();
		int requests = this.world.requests();
		CompletableFuture<Lease> once = impatient.acquireAsync(List.of("b"), ONCE);
		this.world.run(Duration.ofMillis(150));
		assertThat(once).failsWithin(Duration.ZERO)
			.withThrowableOfType(ExecutionException.class)
			.withCauseInstanceOf(LockBusyException.class)
			.withMessageContainingAll("2 rounds", "needs further keys");
		this.world.run(Duration.ofMillis(350));
		assertThat(this.world.requests()).as("the waiter is not woken").isEqualTo(requests + 2);
	}

	@Test
	void firstWaiterOfAProcessAsksOnceBeforeTheRelease() {
		Lease holder = holdA();
		QuorumLocks process = laterProcess();
		int requests = this.world.requests();
		CompletableFuture<Lease> waiter = process.acquireAsync(List.of("a"), PATIENT);
		this.world.run(Duration.ofMillis(100));
		assertThat(this.world.requests()).isEqualTo(requests + 1);
		holder.close();
		this.world.run(Duration.ofMillis(1));
		assertThat(waiter).isCompleted();
	}

	@Test
	void singleAttemptOutlastsACrashedProcessAndThenOneThatGivesUpOnSeveralKeys() {
		holdA();
		Lease holder = laterProcess().acquireAsync(List.of("b"), PATIENT).join();
		this.world.queueCrashedProcess("b");
		holder.close();
		laterProcess().acquireAsync(BOTH, PATIENT.withWaitFor(Duration.ofMillis(200)));
		CompletableFuture<Lease> once = laterProcess().acquireAsync(List.of("b"), ONCE);
		this.world.run(Duration.ofMillis(201));
		assertThat(once).succeedsWithin(Duration.ZERO);
	}

	@Test
	void singleAttemptAcquiresAFreeKeyAfterTheExtraRoundOfTheCallerAhead() {
		QuorumLocks process = processThatLearnsLateWhoHoldsA();
		process.acquireAsync(BOTH, ONCE);
		CompletableFuture<Lease> behind = process.acquireAsync(List.of("b"), ONCE);
		this.world.run(Duration.ofMillis(10));
		assertThat(behind).isNotDone();
		this.world.run(Duration.ofMillis(50));
		assertThat(behind).succeedsWithin(Duration.ZERO);
	}

	@ParameterizedTest
	@CsvSource({ "0, 0", "0, 10", "5000, 0", "5000, 10" })
	void singleAttemptBehindAnotherCallerReportsAHolderThatASlowMasterConfirms(int waitAhead, int millisLater) {
		QuorumLocks process = processThatLearnsLateWhoHoldsA();
		process.acquireAsync(List.of("a"), PATIENT.withWaitFor(Duration.ofMillis(waitAhead)));
		this.world.run(Duration.ofMillis(millisLater));
		CompletableFuture<Lease> behind = process.acquireAsync(List.of("a"), ONCE);
		this.world.run(Duration.ofMillis(90));
		assertReportsTheHolder(behind);
	}

	@Test
	void singleAttemptDoesNotAwaitThatHolderIfThisProcessHoldsItsOtherKey() {
		QuorumLocks process = processThatLearnsLateWhoHoldsA();
		assertThat(process.acquireAsync(List.of("b"), PATIENT)).isCompleted();
		process.acquireAsync(List.of("a"), PATIENT);
		this.world.run(Duration.ofMillis(10));
		assertThat(process.acquireAsync(BOTH, ONCE)).failsWithin(Duration.ZERO)
			.withThrowableThat()
			.withMessageContaining("is held by another caller in this instance");
	}

	@Test
	void singleAttemptsReportTheHolderDuringAllRoundsOfTheCallerAhead() {
		QuorumLocks process = processThatLearnsLateWhoHoldsA();
		process.acquireAsync(List.of("a"), PATIENT);
		List<CompletableFuture<Lease>> attempts = new ArrayList<>();
		for (int i = 0; i < 500; i++) {
			attempts.add(process.acquireAsync(List.of("a"), ONCE));
			this.world.run(Duration.ofMillis(5));
		}
		this.world.run(Duration.ofMillis(15));
		attempts.forEach(ContentionTests::assertReportsTheHolder);
	}

	@Test
	void singleAttemptAcquiresAFreeKeyAfterTwoCallersHaveGivenUpOnAnother() {
		holdA();
		QuorumLocks process = laterProcess();
		delayMaster(Duration.ofMillis(15));
		process.acquireAsync(List.of("a"), ONCE);
		CompletableFuture<Lease> both = process.acquireAsync(BOTH, PATIENT.withWaitFor(Duration.ofMillis(18)));
		this.world.run(Duration.ofMillis(20));
		CompletableFuture<Lease> behind = process.acquireAsync(List.of("b"), ONCE);
		this.world.run(Duration.ofMillis(100));
		assertReportsTheHolder(both);
		assertThat(behind).succeedsWithin(Duration.ZERO);
	}

	@Test
	void singleAttemptOutlastsASplitVoteAfterManyRoundsBehindACrashedProcess() {
		this.world.addFastMasters();
		this.world.orphanLock("a");
		Lease holder = holdA();
		this.world.queueCrashedProcess("a", Duration.ofSeconds(1));
		holder.close();
		CompletableFuture<Lease> attempt = laterProcess().acquireAsync(List.of("a"), ONCE);
		this.world.run(Duration.ofMillis(650));
		this.world.lockAsForeignClient("a", Duration.ofMillis(100));
		this.world.run(Duration.ofMillis(400));
		assertThat(attempt).succeedsWithin(Duration.ZERO);
	}

	@Test
	void freeKeyIsBlockedNoLongerThanOneCallerWaitsForSeveralKeys() {
		holdA();
		QuorumLocks blocked = laterProcess();
		blocked.acquireAsync(BOTH, PATIENT.withWaitFor(Duration.ofSeconds(2)));
		blocked.acquireAsync(BOTH, PATIENT);
		CompletableFuture<Lease> behind = laterProcess().acquireAsync(List.of("b"), PATIENT);
		this.world.run(Duration.ofMillis(2001));
		assertThat(behind).isCompleted();
	}

	@Test
	void waiterForSeveralKeysIsNotOvertakenIfOneOfThemExpires() {
		holdA();
		laterProcess().acquireAsync(List.of("b"), PATIENT.withLease(Duration.ofMillis(100)).withRenew(false));
		laterProcess().acquireAsync(BOTH, PATIENT);
		CompletableFuture<Lease> behind = laterProcess().acquireAsync(List.of("b"), PATIENT);
		this.world.run(Duration.ofSeconds(3));
		assertThat(behind).isNotDone();
	}

	@ParameterizedTest
	@CsvSource({ "1, 200", "2, 350", "7, 600", "8, 1190", "33, 1190" })
	void lockIsIdleForALimitedTimeBehindCrashedProcesses(int crashed, int idleMillis) {
		Lease holder = holdA();
		IntStream.range(0, crashed).forEach((i) -> this.world.queueCrashedProcess("a", Duration.ofMillis(100)));
		CompletableFuture<Lease> alive = laterProcess().acquireAsync(List.of("a"), PATIENT);
		this.world.run(Duration.ofMillis(10));
		holder.close();
		this.world.run(Duration.ofMillis(idleMillis - 1));
		assertThat(alive).isNotDone();
		this.world.run(Duration.ofMillis(2));
		assertThat(alive).isCompleted();
	}

	@ParameterizedTest
	@ValueSource(ints = { 1, 5, 10, 20, 30, 40, 60, 80, 120, 200 })
	void waiterAcquiresALockThatIsReleasedJustInTimeAlthoughASlowMasterDecides(int millisLeft) {
		this.world.addFastMasters();
		this.world.orphanLock("a");
		Lease holder = holdA();
		delayMaster(Duration.ofMillis(22));
		Duration wait = Duration.ofMillis(6500);
		CompletableFuture<Lease> waiter = laterProcess().acquireAsync(List.of("a"), PATIENT.withWaitFor(wait));
		this.world.run(wait.minusMillis(millisLeft));
		holder.closeAsync();
		this.world.run(Duration.ofSeconds(1));
		assertThat(waiter).succeedsWithin(Duration.ZERO);
	}

	@ParameterizedTest
	@ValueSource(ints = { 0, 500, 6500 })
	void callerOutlastsCrashedProcessesWhateverItsWaitTime(int millis) {
		Lease holder = holdA();
		IntStream.range(0, 6).forEach((i) -> this.world.queueCrashedProcess("a"));
		Duration wait = Duration.ofMillis(millis);
		this.world.schedule(holder::close, wait.minusMillis(10));
		CompletableFuture<Lease> alive = laterProcess().acquireAsync(List.of("a"), PATIENT.withWaitFor(wait));
		this.world.run(wait.plusMillis(300));
		assertThat(alive).succeedsWithin(Duration.ZERO);
	}

	@ParameterizedTest
	@CsvSource({ "5000, 8, 2", "0, 25, 2", "5000, 25, 2", "0, 30, 3", "5000, 30, 3", "0, 49, 3", "5000, 49, 3" })
	void laterRoundWaitsForASlowMasterIfAnOrphanedLockSplitsTheVote(int waitMillis, int latencyMillis, int rounds) {
		this.world.addFastMasters();
		this.world.orphanLock("a");
		delayMaster(Duration.ofMillis(latencyMillis));
		CompletableFuture<Lease> lease = laterProcess().acquireAsync(List.of("a"),
				PATIENT.withWaitFor(Duration.ofMillis(waitMillis)));
		this.world.run(Duration.ofMillis(rounds * latencyMillis + 1));
		assertThat(lease).succeedsWithin(Duration.ZERO);
	}

	@Test
	void waiterOutlastsAnOrphanedLockIfTheDecidingMasterAnswersTooLate() {
		this.world.addFastMasters();
		this.world.orphanLock("a");
		delayMaster(Duration.ofMillis(60));
		CompletableFuture<Lease> waiter = laterProcess().acquireAsync(List.of("a"),
				PATIENT.withWaitFor(Duration.ofMinutes(2)));
		this.world.run(Duration.ofSeconds(59));
		assertThat(waiter).isNotDone();
		this.world.run(Duration.ofMillis(1100));
		assertThat(waiter).succeedsWithin(Duration.ZERO);
	}

	@ParameterizedTest
	@CsvSource({ "1, 25", "2, 25", "5, 25", "2, 6", "2, 40", "2, 49" })
	void singleAttemptOutlastsAnOrphanedLockAndCrashedProcessesOnASlowMaster(int crashed, int latencyMillis) {
		this.world.addFastMasters();
		this.world.orphanLock("a");
		Lease holder = holdA();
		IntStream.range(0, crashed).forEach((i) -> this.world.queueCrashedProcess("a", Duration.ofMillis(100)));
		holder.close();
		delayMaster(Duration.ofMillis(latencyMillis));
		CompletableFuture<Lease> attempt = laterProcess().acquireAsync(List.of("a"), ONCE);
		this.world.run(Duration.ofMillis(500));
		assertThat(attempt).succeedsWithin(Duration.ZERO);
	}

	@Test
	void waiterAsksOnceASecondUntilOneOfTwoOrphanedLocksExpires() {
		this.world.addFastMasters();
		this.world.orphanLock("a");
		this.world.lockAsForeignClient("a", Duration.ofMillis(10_700));
		CompletableFuture<Lease> waiter = laterProcess().acquireAsync(List.of("a"), PATIENT);
		this.world.run(Duration.ofMillis(500));
		int before = this.world.requests();
		this.world.run(Duration.ofSeconds(10));
		assertThat(this.world.requests() - before).isEqualTo(3 * 10);
		this.world.run(Duration.ofMillis(200));
		assertThat(waiter).succeedsWithin(Duration.ZERO);
	}

	// the free master is reserved for the first one, but that cannot make a majority
	@ParameterizedTest
	@ValueSource(ints = { 2, 3, 8 })
	void waitersDoNotWakeEachOtherIfASlowMasterConfirmsTheHolder(int waiters) {
		processThatLearnsLateWhoHoldsA().acquireAsync(List.of("a"), PATIENT);
		IntStream.range(1, waiters).forEach((waiter) -> laterProcess().acquireAsync(List.of("a"), PATIENT));
		this.world.run(Duration.ofSeconds(1));
		int before = this.world.requests();
		this.world.run(Duration.ofSeconds(10));
		assertThat((this.world.requests() - before) / 3).as("rounds").isLessThanOrEqualTo(10 * (waiters + 2));
	}

	@Test
	void waiterPassesACrashedProcessOnceASlowMasterShowsThatItsGrantIsAnOrphan() {
		this.world.addFastMasters();
		Lease holder = holdA();
		this.world.queueCrashedProcessEverywhere("a", Duration.ofMillis(100));
		holder.close();
		this.world.orphanLock("a");
		QuorumLocks process = laterProcess();
		delayMaster(Duration.ofMillis(15));
		CompletableFuture<Lease> waiter = process.acquireAsync(List.of("a"), PATIENT);
		this.world.run(Duration.ofMillis(200));
		assertThat(waiter).isCompleted();
	}

	// only one master announces the release to it, so it waits for a node timeout
	@ParameterizedTest
	@ValueSource(ints = { 1, 2, 3, 5, 10 })
	void processThatCannotWinYetKeepsItsPlaceBehindCrashedProcesses(int crashed) {
		this.world.addFastMasters();
		this.world.orphanLock("a");
		Lease holder = holdA();
		IntStream.range(0, crashed).forEach((i) -> this.world.queueCrashedProcess("a"));
		this.world.run(Duration.ofMillis(1));
		QuorumLocks cutOff = this.world.cutOffProcess();
		CompletableFuture<Lease> first = cutOff.acquireAsync(List.of("a"), PATIENT.withWaitFor(Duration.ofMinutes(2)));
		CompletableFuture<Lease> later = laterProcess().acquireAsync(List.of("a"), PATIENT);
		this.world.run(Duration.ofMillis(10));
		holder.close();
		this.world.run(Duration.ofSeconds(59));
		assertThat(later).isNotDone();
		this.world.run(Duration.ofSeconds(1));
		assertThat(first).isCompleted();
	}

	@Test
	void singleAttemptOutlastsCrashedProcessesWithALongerNodeTimeout() {
		Lease holder = holdA();
		IntStream.range(0, 3).forEach((i) -> this.world.queueCrashedProcess("a", Duration.ofSeconds(2)));
		holder.close();
		CompletableFuture<Lease> attempt = laterProcess().acquireAsync(List.of("a"), ONCE);
		this.world.run(Duration.ofSeconds(4));
		assertThat(attempt).succeedsWithin(Duration.ZERO);
	}

	@Test
	void waiterGivesUpOnTimeIfTheHolderIsKnown() {
		holdA();
		Duration wait = Duration.ofMillis(6500);
		CompletableFuture<Lease> waiter = laterProcess().acquireAsync(List.of("a"), PATIENT.withWaitFor(wait));
		this.world.run(wait);
		assertThat(waiter).failsWithin(Duration.ZERO)
			.withThrowableOfType(ExecutionException.class)
			.withCauseInstanceOf(LockBusyException.class);
	}

	// a longer hold lets the request expire, a shorter one withdraws it
	@ParameterizedTest
	@ValueSource(ints = { 0, 700 })
	void placeThatAWinnerHasLeftOnASlowMasterCostsOneReservationIfAnotherMasterFails(int holdMillis) {
		this.world.addFastMasters();
		CompletableFuture<Lease> holder = this.world.process().acquireAsync(List.of("a"), PATIENT);
		QuorumLocks process = laterProcess();
		CompletableFuture<Lease> winner = process.acquireAsync(List.of("a"), PATIENT);
		this.world.run(Duration.ofMillis(100));
		this.world.slowDownMaster(Duration.ofMillis(1));
		IntStream.range(0, 2000).forEach((other) -> process.acquireAsync(List.of("other" + other), PATIENT));
		holder.join().closeAsync();
		this.world.run(Duration.ofMillis(1 + holdMillis));
		assertThat(this.world.waiting("a")).hasSize(1);
		winner.getNow(null).closeAsync();
		this.world.slowDownMaster(Duration.ZERO);
		this.world.run(Duration.ofMillis(200));
		this.world.crashFastMaster();
		CompletableFuture<Lease> next = laterProcess().acquireAsync(List.of("a"), ONCE);
		this.world.run(Duration.ofMillis(101));
		assertThat(next).isCompleted();
		assertThat(this.world.waiting("a")).isEmpty();
	}

	@Test
	void crashedProcessNoLongerCountsAsWaiting() {
		holdA();
		this.world.queueCrashedProcess("a");
		QuorumLocks alive = laterProcess();
		alive.acquireAsync(List.of("a"), PATIENT);
		laterProcess().acquireAsync(List.of("a"), PATIENT);
		this.world.run(Duration.ofSeconds(2));
		assertThat(alive.waiting()).map(LockWaiter::othersWaiting).containsExactly(2);
		this.world.run(Duration.ofSeconds(10));
		assertThat(alive.waiting()).map(LockWaiter::othersWaiting).containsExactly(1);
	}

	@Test
	void waitersFollowEachOtherPromptlyIfTheirLeasesExpire() {
		Lease holder = holdA();
		LockOptions expiring = PATIENT.withLease(Duration.ofMillis(100)).withRenew(false);
		List<CompletableFuture<Lease>> waiters = IntStream.range(0, 4)
			.mapToObj((i) -> laterProcess().acquireAsync(List.of("a"), expiring))
			.toList();
		this.world.run(Duration.ofMillis(10));
		holder.close();
		// a master keeps each lock for 50 ms longer than its lease
		this.world.run(Duration.ofMillis(3 * 150 + 10));
		assertThat(waiters).allSatisfy((waiter) -> assertThat(waiter).isCompleted());
	}

	private static void assertReportsTheHolder(CompletableFuture<Lease> attempt) {
		assertThat(attempt).failsWithin(Duration.ZERO)
			.withThrowableOfType(ExecutionException.class)
			.withMessageContainingAll("is held", "for another", "other instances waiting: 0");
	}

	private QuorumLocks processThatLearnsLateWhoHoldsA() {
		this.world.addFastMasters();
		this.world.lockOnBareMajority("a");
		QuorumLocks process = laterProcess();
		delayMaster(Duration.ofMillis(15));
		return process;
	}

	private void delayMaster(Duration latency) {
		this.world.slowDownMaster(Duration.ofNanos(1));
		this.world.delayMessages(latency, latency);
	}

	// so that its ticket is larger
	private QuorumLocks laterProcess() {
		this.world.run(Duration.ofMillis(1));
		return this.world.process();
	}

	private Lease holdA() {
		return laterProcess().acquireAsync(List.of("a"), PATIENT).join();
	}

	private void acquire(QuorumLocks locks) {
		locks.acquireAsync(List.of("a"), PATIENT).thenAccept((lease) -> this.world.schedule(() -> {
			lease.close();
			this.done++;
		}, WORK));
	}

}
