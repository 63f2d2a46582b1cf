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
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;

import io.github.redlock.Lease;
import io.github.redlock.LockBusyException;
import io.github.redlock.QuorumUnavailableException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests for a round that has no majority without the masters that have timed out.
 */
class LateRepliesTests {

	private static final Duration FAST = Duration.ofNanos(10_000);

	private static final Duration LEASE = Duration.ofSeconds(30);

	private static final LockOptions PATIENT = new LockOptions(LEASE, Duration.ofMinutes(1));

	private final PausedWorld world = new PausedWorld();

	private final Fleet fleet = new Fleet(this.world, FAST, FAST, FAST);

	private final QuorumLocks locks = this.fleet.start(1).get(0);

	@ParameterizedTest
	@ValueSource(ints = { 60, 300, 900 })
	void callerAcquiresTheLockInOneRoundAsSoonAsAStallEnds(int millis) {
		this.fleet.stallMasters(Duration.ofMillis(millis));
		CompletableFuture<Lease> caller = acquire(PATIENT);
		this.world.run(Duration.ofMillis(millis + 1));
		assertThat(caller).isCompleted();
		assertThat(caller.join().remaining()).isLessThan(LEASE.minusMillis(300 + millis));
		assertThat(this.fleet.requests("acquire")).isEqualTo(3);
		assertThat(this.fleet.requests("release")).isZero();
	}

	@Test
	void overdueRoundAsksAMasterThatHasResumed() {
		failOneMasterJustBeforeAnotherResumes();
		CompletableFuture<Lease> caller = acquire(PATIENT);
		this.world.run(Duration.ofMillis(10));
		assertThat(caller).as("the other master is still suspended").isNotDone();
		assertAcquiresWithin(Duration.ofMillis(50), caller);
		assertThat(this.fleet.requests("release")).isZero();
	}

	@Test
	void resumedMasterThatFailsAgainDoesNotProlongTheWaitTime() {
		failOneMasterJustBeforeAnotherResumes();
		CompletableFuture<Lease> caller = acquire(PATIENT.withWaitFor(Duration.ofMillis(55)));
		this.world.run(Duration.ofMillis(30));
		this.fleet.dropRequests(2, true);
		this.world.run(Duration.ofMillis(26));
		assertFindsNoQuorum(caller);
		assertThat(caller).failsWithin(Duration.ZERO).withThrowableThat().withMessageContaining("no answer yet");
	}

	private void failOneMasterJustBeforeAnotherResumes() {
		this.fleet.dropRequests(2, true);
		this.world.run(Duration.ofSeconds(3));
		this.fleet.dropRequests(2, false);
		// it resumes with the next ping, 20 ms later
		this.world.run(Duration.ofMillis(180));
		this.fleet.dropRequests(1, true);
	}

	@Test
	void roundIsRepeatedIfLessThanTwoThirdsOfTheLeaseWouldBeLeft() {
		this.fleet.stallMasters(Duration.ofMillis(400));
		CompletableFuture<Duration> remaining = acquire(PATIENT.withLease(Duration.ofMillis(900)))
			.thenApply(Lease::remaining);
		this.world.run(Duration.ofSeconds(1));
		assertThat(remaining).isCompletedWithValueMatching((left) -> left.toMillis() > 600);
	}

	@ParameterizedTest
	@CsvSource({ "0, 51", "20, 51", "300, 301" })
	void callerDoesNotExceedItsWaitTimeForLateReplies(int waitMillis, int failsWithinMillis) {
		this.fleet.stallMasters(Duration.ofMillis(900));
		CompletableFuture<Lease> caller = acquire(PATIENT.withWaitFor(Duration.ofMillis(waitMillis)));
		this.world.run(Duration.ofMillis(failsWithinMillis));
		assertFindsNoQuorum(caller);
		this.world.run(Duration.ofMillis(900));
		assertThat(this.fleet.requests("release")).as("one for each master").isEqualTo(3);
		assertAcquiresWithin(Duration.ofMillis(1), acquire(PATIENT));
	}

	@ParameterizedTest
	@ValueSource(ints = { 0, 200 })
	void callerBehindReportsTheMissingQuorumRatherThanABusyLock(int millisLater) {
		this.fleet.stallMasters(Duration.ofMillis(900));
		CompletableFuture<Lease> first = acquire(PATIENT);
		this.world.run(Duration.ofMillis(millisLater));
		CompletableFuture<Lease> behind = acquire(PATIENT.withWaitFor(Duration.ZERO));
		this.world.run(Duration.ofMillis(51));
		assertFindsNoQuorum(behind);
		assertAcquiresWithin(Duration.ofMillis(1500), first);
	}

	@Test
	void callerBehindReportsTheMissingQuorumAfterTheFirstOneIsCancelled() {
		this.fleet.stallMasters(Duration.ofMillis(900));
		CompletableFuture<Lease> first = acquire(PATIENT);
		CompletableFuture<Lease> second = acquire(PATIENT);
		this.world.run(Duration.ofMillis(60));
		first.cancel(false);
		CompletableFuture<Lease> behind = acquire(PATIENT.withWaitFor(Duration.ZERO));
		this.world.run(Duration.ofMillis(101));
		assertFindsNoQuorum(behind);
		assertAcquiresWithin(Duration.ofMillis(1500), second);
	}

	@Test
	void callerBehindReportsALateGrantRatherThanABusyLock() {
		LockOptions tooShort = PATIENT.withLease(Duration.ofMillis(10));
		this.fleet.raiseLatencyTo(Duration.ofMillis(20));
		acquire(tooShort);
		this.world.run(Duration.ofMillis(200));
		assertThat(acquire(tooShort.withWaitFor(Duration.ZERO))).failsWithin(Duration.ZERO)
			.withThrowableThat()
			.withCauseInstanceOf(QuorumUnavailableException.class)
			.withMessageContainingAll("was granted too late", "0 rounds");
	}

	@Test
	void lateGrantIsNotReportedForAnotherKey() {
		this.fleet.raiseLatencyTo(Duration.ofMillis(20));
		CompletableFuture<Lease> first = acquire(PATIENT.withLease(Duration.ofMillis(10)));
		this.locks.acquireAsync(List.of("a", "b"), PATIENT);
		this.world.run(Duration.ofMillis(200));
		first.cancel(false);
		CompletableFuture<Lease> behind = this.locks.acquireAsync(List.of("b"), PATIENT.withWaitFor(Duration.ZERO));
		this.world.run(Duration.ofMillis(200));
		assertThat(behind).failsWithin(Duration.ZERO).withThrowableThat().withCauseInstanceOf(LockBusyException.class);
	}

	@Test
	void callerForSeveralKeysReportsTheMissingQuorumToo() {
		this.fleet.stallMasters(Duration.ofMillis(900));
		acquire(PATIENT);
		this.locks.acquireAsync(List.of("a", "b"), PATIENT);
		CompletableFuture<Lease> behind = this.locks.acquireAsync(List.of("a", "b"),
				PATIENT.withWaitFor(Duration.ofMillis(300)));
		this.world.run(Duration.ofMillis(301));
		assertFindsNoQuorum(behind);
	}

	@Test
	void callerBehindDoesNotReportTheHolderOfAnEarlierRound() {
		this.fleet.start(1).get(0).acquireAsync(List.of("a"), PATIENT);
		this.world.run(Duration.ofMillis(10));
		acquire(PATIENT);
		this.world.run(Duration.ofMillis(900));
		this.fleet.stallMasters(Duration.ofMillis(900));
		this.world.run(Duration.ofMillis(500));
		assertFindsNoQuorum(acquire(PATIENT.withWaitFor(Duration.ZERO)));
	}

	@Test
	void overdueRoundsDoNotKeepOthersFromBeginning() {
		this.fleet.dropAllRequests(true);
		IntStream.range(0, 16).forEach((i) -> this.locks.acquireAsync(List.of("key:" + i), PATIENT));
		this.fleet.dropAllRequests(false);
		assertAcquiresWithin(Duration.ofMillis(55), acquire(PATIENT));
	}

	@Test
	void waitForLateRepliesDoesNotShortenTheMinimumHoldTime() {
		QuorumLocks other = this.fleet.start(1).get(0);
		this.fleet.stallMasters(Duration.ofMillis(900));
		acquire(PATIENT.withAtLeast(Duration.ofMillis(800))).thenAccept(Lease::closeAsync);
		CompletableFuture<Lease> next = other.acquireAsync(List.of("a"), PATIENT);
		this.world.run(Duration.ofMillis(1700));
		assertThat(next).isNotDone();
		assertAcquiresWithin(Duration.ofMillis(5), next);
	}

	@Test
	void lostRequestIsRepeatedOnceALaterOneIsAnswered() {
		this.fleet.quarantine(0);
		this.fleet.dropRequests(1, true);
		CompletableFuture<Lease> caller = acquire(PATIENT);
		this.fleet.dropRequests(1, false);
		assertAcquiresWithin(Duration.ofMillis(600), caller);
	}

	@Test
	void largeRequestDelaysNoOtherOnceItsLateAnswerHasArrived() {
		this.world.run(Duration.ofMillis(10));
		this.fleet.stallMasters(Duration.ofMillis(55));
		List<String> keys = IntStream.range(0, 1000).mapToObj((i) -> "key:" + i).toList();
		assertAcquiresWithin(Duration.ofMillis(60), this.locks.acquireAsync(keys, PATIENT));
		assertAcquiresWithin(Duration.ofMillis(1), acquire(PATIENT));
	}

	@Test
	void requestIsNotLostBecauseOneThatWasSentAlongWithItIsAnswered() {
		this.world.run(Duration.ofMillis(10));
		answerAnotherRequestLongBeforeTheNextOne();
		assertAcquiresWithin(Duration.ofMillis(801), acquire(PATIENT));
		assertThat(this.fleet.requests("acquire")).as("one for each master").isEqualTo(3);
	}

	@Test
	void renewalIsNotLostBecauseARequestThatWasSentAlongWithItIsAnswered() {
		Duration interval = LEASE.dividedBy(3);
		this.world.run(Duration.ofMillis(10));
		this.world.schedule(this::answerAnotherRequestLongBeforeTheNextOne, interval);
		CompletableFuture<Lease> holder = acquire(PATIENT);
		assertAcquiresWithin(interval.plusSeconds(1), holder);
		assertThat(holder.join().remaining()).isGreaterThan(LEASE.minusSeconds(2));
		assertThat(this.fleet.requests("extend")).as("one for each master").isEqualTo(3);
	}

	@Test
	void releaseIsNotLostBecauseARequestThatWasSentAlongWithItIsAnswered() {
		CompletableFuture<Lease> holder = acquire(PATIENT);
		assertAcquiresWithin(Duration.ofMillis(10), holder);
		answerAnotherRequestLongBeforeTheNextOne();
		holder.join().closeAsync();
		this.world.run(Duration.ofSeconds(2));
		assertThat(this.fleet.requests("release")).as("one for each master").isEqualTo(3);
	}

	@Test
	void lostRequestIsRepeatedEvenIfOthersAreAlwaysOverdue() {
		keepRequestsOverdue();
		this.fleet.dropAllRequests(true);
		CompletableFuture<Lease> caller = acquire(PATIENT);
		this.fleet.dropAllRequests(false);
		assertThat(this.fleet.requests("acquire")).as("one for each master").isEqualTo(3);
		assertAcquiresWithin(Duration.ofMillis(600), caller);
	}

	@Test
	void lostRenewalIsRepeatedEvenIfOtherRequestsAreAlwaysOverdue() {
		Duration interval = LEASE.dividedBy(3);
		keepRequestsOverdue();
		CompletableFuture<Lease> holder = acquire(PATIENT);
		assertAcquiresWithin(interval.minusMillis(1), holder);
		this.fleet.dropAllRequests(true);
		this.world.run(Duration.ofMillis(2));
		this.fleet.dropAllRequests(false);
		assertThat(this.fleet.requests("extend")).as("one for each master").isEqualTo(3);
		this.world.run(Duration.ofMillis(800));
		assertThat(holder.join().remaining()).isGreaterThan(LEASE.minusSeconds(1));
	}

	@Test
	void masterThatStaysSilentDelaysTheCallerByASecondIfAnotherOneRecovers() {
		this.fleet.dropRequests(0, true);
		this.world.run(Duration.ofSeconds(5));
		this.fleet.dropRequests(1, true);
		CompletableFuture<Lease> caller = acquire(PATIENT);
		this.fleet.dropRequests(0, false);
		assertAcquiresWithin(Duration.ofMillis(1150), caller);
	}

	@Test
	void roundDoesNotWaitForALateMasterOnceAMajorityHasVoted() {
		this.fleet.start(1)
			.get(0)
			.acquireAsync(List.of("a"), PATIENT.withLease(Duration.ofMillis(100)).withRenew(false));
		this.world.run(Duration.ofMillis(1));
		this.fleet.dropRequests(0, true);
		assertAcquiresWithin(Duration.ofMillis(160), acquire(PATIENT));
	}

	private void answerAnotherRequestLongBeforeTheNextOne() {
		this.fleet.stallMasters(Duration.ofMillis(100));
		this.locks.inspect("other");
		this.fleet.stallMasters(Duration.ofMillis(700));
	}

	private void keepRequestsOverdue() {
		this.fleet.raiseLatencyTo(Duration.ofMillis(70));
		inspectRegularly();
		this.world.run(Duration.ofMillis(2200));
	}

	private void inspectRegularly() {
		this.locks.inspect("other");
		this.world.schedule(this::inspectRegularly, Duration.ofMillis(60));
	}

	private CompletableFuture<Lease> acquire(LockOptions options) {
		return this.locks.acquireAsync(List.of("a"), options);
	}

	private void assertAcquiresWithin(Duration time, CompletableFuture<Lease> caller) {
		this.world.run(time);
		assertThat(caller).isCompleted();
	}

	private static void assertFindsNoQuorum(CompletableFuture<Lease> caller) {
		assertThat(caller).failsWithin(Duration.ZERO)
			.withThrowableThat()
			.withCauseInstanceOf(QuorumUnavailableException.class);
	}

}
