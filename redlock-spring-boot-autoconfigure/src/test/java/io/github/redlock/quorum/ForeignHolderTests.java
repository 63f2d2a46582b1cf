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

import io.github.redlock.Lease;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests for a process that has recently waited for a client that ignores the queues, and
 * therefore pauses for one node timeout after each batch.
 */
class ForeignHolderTests {

	private static final LockOptions PATIENT = new LockOptions(PausedWorld.LEASE, Duration.ofMinutes(1));

	private static final Duration PAUSE = Duration.ofMillis(50);

	private static final Duration MOMENT = Duration.ofMillis(1);

	private final PausedWorld world = new PausedWorld();

	private final QuorumLocks process = this.world.process();

	private Lease first;

	@BeforeEach
	void waitForAForeignHolder() {
		this.world.lockAsForeignClient("a", Duration.ofMillis(500));
		CompletableFuture<Lease> lease = acquire(this.process, PATIENT);
		this.world.run(Duration.ofSeconds(1));
		this.first = lease.getNow(null);
	}

	@Test
	void isNotOvertakenByOtherProcessesWhileItPauses() {
		assertIsNext(endBatch(PATIENT));
	}

	@Test
	void acquiresTheLockEvenIfThePauseTakesItsWholeWaitTime() {
		assertIsNext(endBatch(PATIENT.withWaitFor(PAUSE.dividedBy(2))));
	}

	@Test
	void leavesTheLockToTheForeignClientWhileItPauses() {
		CompletableFuture<Lease> successor = endBatch(PATIENT);
		this.world.run(PAUSE.minus(MOMENT));
		this.world.lockAsForeignClient("a", Duration.ofSeconds(1));
		this.world.run(PAUSE);
		assertThat(successor).isNotDone();
	}

	@Test
	void leavesTheQueueIfItIsCancelledWhileItPauses() {
		endBatch(PATIENT).cancel(false);
		assertThat(this.world.waiting("a")).isEmpty();
	}

	// otherwise, callers that cancel one after the other would block the free lock
	@Test
	void callerThatInheritsThePlaceDoesNotPauseAgain() {
		CompletableFuture<Lease> successor = endBatch(PATIENT);
		CompletableFuture<Lease> next = acquire(this.process, PATIENT);
		successor.cancel(false);
		assertThat(next).isCompleted();
	}

	@Test
	void callerThatFindsNoOtherInItsProcessDoesNotPause() {
		this.first.closeAsync();
		assertThat(acquire(this.process, PATIENT)).isCompleted();
	}

	private CompletableFuture<Lease> endBatch(LockOptions successor) {
		CompletableFuture<Lease> lease = acquire(this.process, successor);
		this.first.closeAsync();
		return lease;
	}

	private void assertIsNext(CompletableFuture<Lease> pausing) {
		this.world.run(MOMENT);
		CompletableFuture<Lease> later = acquire(this.world.process(), PATIENT);
		assertThat(pausing).isNotDone();
		this.world.run(PAUSE);
		assertThat(pausing).isCompleted();
		assertThat(later).isNotDone();
	}

	private static CompletableFuture<Lease> acquire(QuorumLocks process, LockOptions options) {
		return process.acquireAsync(List.of("a"), options);
	}

}
