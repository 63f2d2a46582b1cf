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
import java.util.stream.Stream;

import io.github.redlock.Lease;
import io.github.redlock.LockBusyException;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests for a process that releases a lock while another one of its callers waits.
 */
class EndOfBatchTests {

	private static final List<String> KEYS = List.of("a");

	private static final LockOptions PATIENT = new LockOptions(PausedWorld.LEASE, Duration.ofMinutes(1));

	/** A lock is not passed on to a caller with another lease. */
	private static final LockOptions LAST_OF_BATCH = PATIENT.withLease(PausedWorld.LEASE.minusMillis(1));

	private static final LockOptions ONCE = PATIENT.withWaitFor(Duration.ZERO);

	private final PausedWorld world = new PausedWorld();

	private final QuorumLocks process = this.world.process();

	private CompletableFuture<Lease> holder;

	private CompletableFuture<Lease> successor;

	@BeforeEach
	void holdTheLockWithASuccessor() {
		CompletableFuture<Lease> other = acquireElsewhere();
		this.holder = this.process.acquireAsync(KEYS, LAST_OF_BATCH);
		release(other);
		this.successor = this.process.acquireAsync(KEYS, PATIENT);
	}

	@Test
	void entersTheQueueBehindTheNextProcessWithOneRound() {
		CompletableFuture<Lease> next = acquireElsewhere();
		int requests = this.world.requests();
		release(this.holder);
		assertThat(next).isCompleted();
		assertThat(this.world.waiting("a")).hasSize(1);
		assertThat(this.world.requests()).as("the rounds of both processes").isEqualTo(requests + 2);
	}

	@Test
	void doesNotAskAtTheEndOfAReservationIfTheQueueHasAdvanced() {
		List<CompletableFuture<Lease>> others = Stream.generate(this::acquireElsewhere).limit(2).toList();
		release(this.holder);
		this.world.run(Duration.ofMillis(50));
		release(others.get(0));
		int requests = this.world.requests();
		this.world.run(Duration.ofMillis(99));
		assertThat(this.world.requests()).isEqualTo(requests);
	}

	@Test
	void isAheadOfProcessesThatAskLater() {
		CompletableFuture<Lease> next = acquireElsewhere();
		release(this.holder);
		CompletableFuture<Lease> later = acquireElsewhere();
		release(next);
		assertThat(this.successor).isCompleted();
		assertThat(later).isNotDone();
	}

	@Test
	void missesNoAnnouncementThatOvertakesTheReplyToItsRelease() {
		CompletableFuture<Lease> next = acquireElsewhere();
		this.world.slowDownMaster(Duration.ofMillis(1));
		this.holder.join().closeAsync();
		this.world.slowDownMaster(Duration.ZERO);
		this.world.run(Duration.ofNanos(1));
		release(next);
		this.world.run(Duration.ofMillis(3));
		assertThat(this.successor).isCompleted();
	}

	@Test
	void soonLearnsWhoHoldsTheLock() {
		acquireElsewhere();
		release(this.holder);
		this.world.run(Duration.ofMillis(100));
		assertThat(this.process.waiting()).singleElement().extracting(LockWaiter::remaining).isNotNull();
	}

	@Test
	void callersThatGiveUpBeforeThatLearnItFromOneRound() {
		acquireElsewhere();
		release(this.holder);
		int requests = this.world.requests();
		this.world.slowDownMaster(Duration.ofMillis(1));
		List<CompletableFuture<Lease>> attempts = Stream.generate(this::askOnce).limit(10_000).toList();
		this.world.run(Duration.ofMillis(2));
		assertThat(attempts).allSatisfy((attempt) -> assertThat(failureOf(attempt).getRemaining()).isNotNull());
		assertThat(this.world.requests()).isEqualTo(requests + 1);
		assertThat(this.successor).isNotDone();
	}

	@Test
	void callerWhoseWaitTimeElapsesLearnsItToo() {
		acquireElsewhere();
		CompletableFuture<Lease> brief = this.process.acquireAsync(KEYS, PATIENT.withWaitFor(Duration.ofMillis(10)));
		release(this.holder);
		this.world.run(Duration.ofMillis(11));
		assertThat(failureOf(brief).getRemaining()).isNotNull();
	}

	@Test
	void callerThatGivesUpBehindACrashedProcessCausesOneRound() {
		this.world.queueCrashedProcess("a");
		this.world.run(Duration.ofMillis(1));
		release(this.holder);
		int requests = this.world.requests();
		this.world.slowDownMaster(Duration.ofMillis(1));
		CompletableFuture<Lease> attempt = askOnce();
		this.world.run(Duration.ofMillis(20));
		assertThat(failureOf(attempt)).hasMessageContaining("reserved for another process");
		assertThat(this.world.requests()).isEqualTo(requests + 1);
	}

	@Test
	void callerReportsTheReservationIfThisRoundCannotBegin() {
		acquireElsewhere();
		release(this.holder);
		this.world.exhaustLimiter(this.process);
		CompletableFuture<Lease> attempt = askOnce();
		this.world.run(Duration.ofMillis(100));
		assertThat(failureOf(attempt)).hasMessageContaining("reserved for another process");
	}

	@Test
	void callerThatAwaitsThisRoundAsksItselfIfTheSuccessorIsCancelled() {
		acquireElsewhere();
		release(this.holder);
		this.world.slowDownMaster(Duration.ofMillis(1));
		CompletableFuture<Lease> attempt = askOnce();
		this.successor.cancel(false);
		this.world.run(Duration.ofMillis(10));
		assertThat(failureOf(attempt).getRemaining()).isNotNull();
	}

	@Test
	void callerThatGivesUpBlocksNoOtherKey() {
		acquireElsewhere();
		release(this.holder);
		this.world.slowDownMaster(Duration.ofMillis(1));
		this.process.acquireAsync(List.of("a", "b"), ONCE);
		CompletableFuture<Lease> free = this.process.acquireAsync(List.of("b"), ONCE);
		this.world.run(Duration.ofMillis(10));
		assertThat(free).isCompleted();
	}

	@Test
	void acquiresTheLockAgainWithoutAwaitingTheReleaseIfNoOtherProcessWaits() {
		String former = this.world.holder("a");
		this.world.slowDownMaster(Duration.ofMillis(1));
		release(this.holder);
		assertThat(this.world.holder("a")).isNotNull().isNotEqualTo(former);
		this.world.run(Duration.ofMillis(2));
		assertThat(this.successor).isCompleted();
	}

	@Test
	void removesACrashedProcessThatIsAhead() {
		this.world.queueCrashedProcess("a");
		this.world.run(Duration.ofMillis(1));
		release(this.holder);
		assertThat(this.successor).isNotDone();
		this.world.run(Duration.ofMillis(51));
		assertThat(this.successor).isCompleted();
	}

	@Test
	void leavesTheQueueIfTheSuccessorIsCancelled() {
		CompletableFuture<Lease> next = acquireElsewhere();
		release(this.holder);
		this.successor.cancel(false);
		release(next);
		assertThat(acquireElsewhere()).isCompleted();
	}

	@Test
	void leavesNoBacklogForASlowMaster() {
		this.world.addFastMasters();
		QuorumLocks busy = this.world.process();
		this.world.slowDownMaster(Duration.ofNanos(1));
		this.world.delayMessages(Duration.ofMillis(70), Duration.ofMillis(70));
		List<String> keys = IntStream.range(0, 1000).mapToObj((i) -> "key:" + i).toList();
		for (String key : keys) {
			CompletableFuture<Lease> first = busy.acquireAsync(List.of(key), LAST_OF_BATCH);
			CompletableFuture<Lease> second = busy.acquireAsync(List.of(key), PATIENT);
			release(first);
			this.world.run(Duration.ofMillis(2));
			release(second);
		}
		this.world.run(Duration.ofSeconds(1));
		busy.acquireAsync(List.of("afterwards"), PATIENT);
		this.world.run(Duration.ofMillis(200));
		assertThat(this.world.holder("afterwards")).isNotNull();
	}

	private CompletableFuture<Lease> askOnce() {
		return this.process.acquireAsync(KEYS, ONCE);
	}

	private static LockBusyException failureOf(CompletableFuture<Lease> attempt) {
		assertThat(attempt).isCompletedExceptionally();
		return (LockBusyException) attempt.handle((lease, failure) -> failure).join();
	}

	// time passes, so that the tickets differ
	private CompletableFuture<Lease> acquireElsewhere() {
		this.world.run(Duration.ofMillis(1));
		CompletableFuture<Lease> lease = this.world.process().acquireAsync(KEYS, PATIENT);
		this.world.run(Duration.ofMillis(1));
		return lease;
	}

	private void release(CompletableFuture<Lease> lease) {
		assertThat(lease).isCompleted();
		lease.join().closeAsync();
		// delivers the announcements
		this.world.run(Duration.ofNanos(1));
	}

}
