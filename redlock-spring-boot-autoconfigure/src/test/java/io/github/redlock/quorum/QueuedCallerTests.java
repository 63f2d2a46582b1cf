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

import java.lang.ref.WeakReference;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import io.github.redlock.Lease;
import io.github.redlock.LockBusyException;
import io.github.redlock.QuorumUnavailableException;
import org.assertj.core.api.ThrowableAssertAlternative;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.RepetitionInfo;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * Tests for a caller whose wait time elapses behind other callers of its process.
 */
class QueuedCallerTests {

	private static final LockOptions PATIENT = new LockOptions(PausedWorld.LEASE, Duration.ofMinutes(1));

	private static final LockOptions ONCE = PATIENT.withWaitFor(Duration.ZERO);

	private static final Duration ROUND_TRIP = Duration.ofMillis(1);

	private static final Duration CALL_TIMEOUT = Duration.ofMillis(100);

	private final PausedWorld world = new PausedWorld();

	private final QuorumLocks process = this.world.process();

	@BeforeEach
	void delayReplies() {
		this.world.slowDownMaster(ROUND_TRIP);
	}

	@ParameterizedTest
	@ValueSource(strings = { "a", "a b" })
	void reportsTheHolderThatTheFirstRoundFinds(String keys) {
		acquireElsewhere("a");
		acquire("a", PATIENT);
		assertThatFailure(acquire(keys, ONCE)).withMessageContaining("is held elsewhere");
	}

	@Test
	void reportsAKnownHolderWithoutAwaitingTheLastRoundOfTheCallerAhead() {
		acquireElsewhere("a");
		this.world.slowDownMaster(Duration.ofMillis(20));
		// longer than the interval of the polls
		Duration wait = Duration.ofMillis(1300);
		CompletableFuture<Lease> ahead = acquire("a", PATIENT.withWaitFor(wait));
		this.world.run(Duration.ofMillis(1));
		CompletableFuture<Lease> behind = acquire("a", PATIENT.withWaitFor(wait));
		this.world.run(wait);
		assertThat(ahead).isNotDone();
		assertThat(behind).isDone();
		assertThatFailure(behind).withMessageContaining("is held elsewhere");
	}

	@ParameterizedTest
	@CsvSource({ "a, a", "b, b", "c, c", "b, b d", "c, a c" })
	void reportsTheHolderOfAKeyThatItSharesWithTheCallerAhead(String held, String keys) {
		acquireElsewhere(held);
		acquire("a b c", PATIENT);
		assertThatFailure(acquire(keys, ONCE)).withMessageStartingWith("The lock on [" + held + "]")
			.withMessageContaining("is held elsewhere");
	}

	@ParameterizedTest
	@ValueSource(strings = { "a", "a b" })
	void reportsThatTheFirstRoundFindsNoQuorum(String keys) {
		this.world.slowDownMaster(Duration.ofMinutes(1));
		acquire("a c", PATIENT);
		assertThatFailure(acquire(keys, ONCE)).isInstanceOf(QuorumUnavailableException.class);
	}

	@ParameterizedTest
	@ValueSource(strings = { "a", "a b" })
	void acquiresFreeKeysIfTheCallerAheadFailsOnAnother(String keys) {
		acquireElsewhere("c");
		acquire("a c", ONCE);
		CompletableFuture<Lease> behind = acquire(keys, ONCE);
		this.world.run(CALL_TIMEOUT);
		assertThat(behind).isCompleted();
	}

	@ParameterizedTest
	@ValueSource(ints = { 1, 2, 1000 })
	void blocksNoFreeKeyWhileItAwaitsTheReason(int callers) {
		acquireElsewhere("a");
		acquire("a", PATIENT);
		IntStream.range(0, callers).forEach((caller) -> acquire("a b", ONCE));
		CompletableFuture<Lease> free = acquire("b", ONCE);
		this.world.run(ROUND_TRIP.multipliedBy(5));
		assertThat(free).isCompleted();
	}

	@ParameterizedTest
	@ValueSource(strings = { "a, c, a b, c b", "b held, b held, b held" })
	void acquiresAFreeKeyAfterSeveralCallersAheadHaveFailed(String callers) {
		acquireElsewhere("held");
		List.of(callers.split(", ")).forEach((keys) -> acquire(keys, ONCE));
		CompletableFuture<Lease> free = acquire("b", ONCE);
		this.world.run(ROUND_TRIP.multipliedBy(20));
		assertThat(free).isCompleted();
	}

	@Test
	void givesUpOnceAnyCallerAheadHasFoundAHolder() {
		acquireElsewhere("b");
		this.world.loseNextAcquisition();
		acquire("a", PATIENT);
		acquire("b", PATIENT);
		acquire("a b c", ONCE);
		CompletableFuture<Lease> free = acquire("c", ONCE);
		this.world.run(ROUND_TRIP.multipliedBy(5));
		assertThat(free).isCompleted();
	}

	@Test
	void doesNotReportAShortBurstAsAnOverload() {
		acquireElsewhere("a c");
		acquire("a c", ONCE);
		acquire("a", ONCE);
		CompletableFuture<Lease> last = acquire("a", ONCE);
		IntStream.range(0, 50).forEach((other) -> acquire("other:" + other, PATIENT));
		assertThatFailure(last).withMessageContaining("is held elsewhere");
	}

	@Test
	void doesNotReportAnOverloadBecauseOfACallerThatHasLeftTheLimiter() {
		acquireElsewhere("c");
		IntStream.range(0, 30).forEach((other) -> acquire("other:" + other, PATIENT));
		CompletableFuture<Lease> cancelled = acquire("a", PATIENT);
		acquire("a c", PATIENT);
		CompletableFuture<Lease> last = acquire("a", ONCE);
		cancelled.cancel(false);
		assertThatFailure(last).isInstanceOf(LockBusyException.class);
	}

	@Test
	void waitsOnlyOneCallTimeoutHoweverManyCallersAskBeforeIt() {
		List<String> held = IntStream.range(0, 1000).mapToObj((other) -> "held:" + other).toList();
		acquireElsewhere(String.join(" ", held));
		held.forEach((key) -> acquire("a " + key, ONCE));
		assertThatFailure(acquire("a b", ONCE)).isInstanceOf(LockBusyException.class);
	}

	@Test
	void failsAtOnceIfTheCallerAheadIsQueuedBehindAHolder() {
		acquire("a", PATIENT);
		this.world.run(ROUND_TRIP);
		acquire("a b", PATIENT);
		assertThat(acquire("b", ONCE)).isCompletedExceptionally();
	}

	@ParameterizedTest
	@CsvSource({ "60000, 60000", "60000, 0", "0, 60000", "60000, 70" })
	void reportsAnOutageThroughAChainOfQueuedCallers(int firstWait, int secondWait) {
		this.world.slowDownMaster(Duration.ofMinutes(1));
		assertThatFailure(acquireBehindChain(firstWait, secondWait)).isInstanceOf(QuorumUnavailableException.class)
			.withMessageStartingWith("No quorum");
	}

	@ParameterizedTest
	@CsvSource({ "60000, 60000", "60000, 0", "0, 60000", "60000, 70" })
	void reportsAnOverloadThroughAChainOfQueuedCallers(int firstWait, int secondWait) {
		this.world.exhaustLimiter(this.process);
		assertThatFailure(acquireBehindChain(firstWait, secondWait)).isInstanceOf(QuorumUnavailableException.class)
			.withMessageStartingWith("The masters could not be asked");
	}

	@RepeatedTest(50)
	void reportsAnOutageHoweverTheKeysOverlap(RepetitionInfo repetition) {
		this.world.slowDownMaster(Duration.ofMinutes(1));
		assertThatRandomCallersFindTheMastersUnavailable(repetition.getCurrentRepetition());
	}

	@RepeatedTest(50)
	void reportsAnOverloadHoweverTheKeysOverlap(RepetitionInfo repetition) {
		this.world.exhaustLimiter(this.process);
		assertThatRandomCallersFindTheMastersUnavailable(repetition.getCurrentRepetition());
	}

	@ParameterizedTest
	@ValueSource(strings = { "a b", "b a" })
	void prefersAKnownHolderToAReservation(String keys) {
		acquireElsewhere("b");
		acquireElsewhere("c");
		acquireElsewhere("a c");
		acquire("a", PATIENT);
		acquire("b", PATIENT);
		this.world.run(CALL_TIMEOUT);
		assertThatFailure(acquire(keys, ONCE)).withMessageContaining("is held elsewhere");
	}

	@ParameterizedTest
	@ValueSource(strings = { "a", "a b" })
	void reportsTheOverloadIfTheCallerAheadCannotAsk(String keys) {
		this.world.exhaustLimiter(this.process);
		acquire("a", PATIENT);
		assertThatFailure(acquire(keys, ONCE)).isInstanceOf(QuorumUnavailableException.class)
			.withMessageStartingWith("The masters could not be asked");
	}

	@Test
	void leavesNothingInMemoryWhileTheCallerAheadStillCannotAsk() {
		this.world.exhaustLimiter(this.process);
		CompletableFuture<Lease> first = acquire("a", PATIENT);
		WeakReference<Throwable> failure = new WeakReference<>(assertThatFailure(acquire("a", ONCE)).actual());
		await().until(() -> {
			System.gc();
			return failure.get() == null;
		});
		assertThat(first).isNotDone();
	}

	@Test
	void reportsALocalHolderDespiteTheOverload() {
		acquire("b", PATIENT);
		this.world.run(ROUND_TRIP);
		this.world.exhaustLimiter(this.process);
		acquire("a", PATIENT);
		assertThatFailure(acquire("a b", ONCE)).isInstanceOf(LockBusyException.class)
			.withMessageContaining("another caller in this instance");
	}

	@Test
	void doesNotReportAFormerHolderWhileTheCallerAheadWaitsForAnotherKey() {
		Lease former = acquireElsewhere("a").join();
		acquireElsewhere("b");
		this.world.slowDownMaster(Duration.ofMillis(5));
		acquire("a", ONCE);
		acquire("a b", PATIENT);
		this.world.run(ROUND_TRIP);
		former.closeAsync();
		this.world.run(ROUND_TRIP);
		assertThat(this.world.holder("a")).isNull();
		assertThatFailure(acquire("a", ONCE)).withMessageContaining("requested by other callers");
	}

	@Test
	void doesNotReportAHolderThatAFormerCallerFoundBeforeItArrived() {
		Lease held = acquireElsewhere("a").join();
		acquireElsewhere("b");
		CompletableFuture<Lease> former = acquire("a", PATIENT);
		acquire("a b", PATIENT.withWaitFor(ROUND_TRIP.multipliedBy(6)));
		this.world.run(ROUND_TRIP.multipliedBy(5));
		held.closeAsync();
		former.cancel(false);
		CompletableFuture<Lease> late = acquire("a", ONCE);
		this.world.run(CALL_TIMEOUT);
		assertThat(late).isCompleted();
	}

	@ParameterizedTest
	@ValueSource(ints = { 1, 2 })
	void acquiresAKeyThatWasReleasedBeforeItArrivedButAfterTheRoundAhead(int callersBetween) {
		Lease held = acquireElsewhere("a").join();
		acquireElsewhere("b");
		CompletableFuture<Lease> former = acquire("a", ONCE);
		IntStream.range(0, callersBetween).forEach((caller) -> acquire("a b", ONCE));
		this.world.run(ROUND_TRIP.dividedBy(2));
		held.closeAsync();
		CompletableFuture<Lease> late = acquire("a", ONCE);
		this.world.run(CALL_TIMEOUT);
		assertThatFailure(former).withMessageContaining("is held elsewhere");
		assertThat(late).isCompleted();
	}

	@RepeatedTest(200)
	void attemptFailsOnlyIfSomebodyHoldsOneOfItsKeysDuringOrAfterTheCall(RepetitionInfo repetition) {
		SplittableRandom random = new SplittableRandom(repetition.getCurrentRepetition());
		List<Lease> others = new ArrayList<>(
				Stream.of("0", "1", "2").map((key) -> acquireElsewhere(key).join()).toList());
		List<List<String>> requestedWhileFree = new ArrayList<>();
		List<CompletableFuture<Lease>> attempts = new ArrayList<>();
		for (int caller = 0; caller < 10; caller++) {
			if (others.size() > 1 && random.nextInt(3) == 0) {
				others.remove(random.nextInt(others.size())).closeAsync();
			}
			List<String> keys = random.ints(2, 0, 4).distinct().mapToObj(String::valueOf).toList();
			attempts.add(this.process.acquireAsync(keys, ONCE));
			if (others.stream().allMatch((lease) -> Collections.disjoint(lease.keys(), keys))) {
				requestedWhileFree.add(keys);
			}
			this.world.run(Duration.ofNanos(random.nextLong(1, ROUND_TRIP.toNanos())));
		}
		this.world.run(CALL_TIMEOUT.multipliedBy(2));
		List<String> acquired = this.process.held().stream().flatMap((lock) -> lock.keys().stream()).toList();
		assertThat(attempts).allMatch(CompletableFuture::isDone);
		requestedWhileFree.forEach((keys) -> assertThat(acquired).containsAnyElementsOf(keys));
	}

	@Test
	void attemptsThatArriveDuringARoundShareTheNextOne() {
		acquireElsewhere("a");
		int before = this.world.requests();
		acquire("a", ONCE);
		this.world.run(ROUND_TRIP.dividedBy(2));
		List<CompletableFuture<Lease>> attempts = Stream.generate(() -> acquire("a", ONCE)).limit(1000).toList();
		this.world.run(ROUND_TRIP.multipliedBy(3));
		assertThat(attempts).allMatch(CompletableFuture::isCompletedExceptionally);
		assertThat(this.world.requests() - before).isLessThan(10);
	}

	@Test
	void reportsALocalHolderDespiteAnOutage() {
		acquire("b", PATIENT);
		this.world.run(ROUND_TRIP);
		this.world.slowDownMaster(Duration.ofMinutes(1));
		acquire("a", PATIENT);
		this.world.run(CALL_TIMEOUT);
		assertThatFailure(acquire("a b", ONCE)).withMessageContaining("another caller in this instance");
	}

	@ParameterizedTest
	@CsvSource({ "32, No quorum", "33, requested by other callers" })
	void looksPastALimitedNumberOfQueuedCallers(int queued, String message) {
		this.world.slowDownMaster(Duration.ofMinutes(1));
		acquire("0", PATIENT);
		IntStream.range(0, queued).forEach((key) -> acquire(key + " " + (key + 1), PATIENT));
		assertThatFailure(acquire(String.valueOf(queued), ONCE)).withMessageContaining(message);
	}

	private void assertThatRandomCallersFindTheMastersUnavailable(long seed) {
		SplittableRandom random = new SplittableRandom(seed);
		List<CompletableFuture<Lease>> callers = new ArrayList<>();
		for (int caller = 0; caller < 8; caller++) {
			List<String> keys = random.ints(3, 0, 10).distinct().mapToObj((key) -> "key:" + key).toList();
			Duration wait = Duration.ofMillis(random.nextBoolean() ? 0 : random.nextInt(200));
			callers.add(this.process.acquireAsync(keys, PATIENT.withWaitFor(wait)));
			this.world.run(Duration.ofMillis(random.nextInt(10)));
		}
		this.world.run(CALL_TIMEOUT.multipliedBy(4));
		callers.forEach((caller) -> assertThatFailure(caller).isInstanceOf(QuorumUnavailableException.class));
	}

	private CompletableFuture<Lease> acquire(String keys, LockOptions options) {
		return this.process.acquireAsync(List.of(keys.split(" ")), options);
	}

	private CompletableFuture<Lease> acquireBehindChain(int firstWait, int secondWait) {
		acquire("a", PATIENT.withWaitFor(Duration.ofMillis(firstWait)));
		acquire("a b", PATIENT.withWaitFor(Duration.ofMillis(secondWait)));
		acquire("b c", PATIENT);
		return acquire("c", ONCE);
	}

	private CompletableFuture<Lease> acquireElsewhere(String keys) {
		CompletableFuture<Lease> lease = this.world.process().acquireAsync(List.of(keys.split(" ")), PATIENT);
		this.world.run(ROUND_TRIP.multipliedBy(5));
		return lease;
	}

	private ThrowableAssertAlternative<?> assertThatFailure(CompletableFuture<Lease> caller) {
		this.world.run(CALL_TIMEOUT);
		assertThat(caller).isDone();
		return assertThat(caller).failsWithin(Duration.ZERO).withThrowableThat().havingCause();
	}

}
