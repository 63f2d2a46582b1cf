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
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests for a process that pauses after each batch, so that clients that ignore the
 * queues can acquire the lock.
 */
class BatchPauseTests {

	private static final LockOptions PATIENT = new LockOptions(PausedWorld.LEASE, Duration.ofMinutes(1));

	private static final Duration PAUSE = Duration.ofMillis(50);

	private static final Duration MOMENT = Duration.ofMillis(1);

	private final PausedWorld world = new PausedWorld();

	private final QuorumLocks process = this.world.processWithBatchPause(PAUSE);

	/** The other callers have another lease, so its batch ends with it. */
	private final Lease first = acquire("a", PATIENT.withLease(PausedWorld.LEASE.minus(MOMENT))).join();

	@ParameterizedTest
	@ValueSource(strings = { "a", "a b" })
	void leavesTheLockFreeUntilThePauseEnds(String keysOfNext) {
		CompletableFuture<Lease> next = acquire(keysOfNext, PATIENT);
		this.first.closeAsync();
		this.world.run(PAUSE.minus(MOMENT));
		assertThat(this.world.holder("a")).isNull();
		this.world.run(MOMENT);
		assertThat(next).isCompleted();
	}

	@Test
	void acquiresTheLockEvenIfThePauseTakesItsWholeWaitTime() {
		CompletableFuture<Lease> successor = endBatch(PATIENT.withWaitFor(MOMENT));
		this.world.run(MOMENT);
		assertThat(successor).isCompleted();
	}

	@Test
	void passesTheLockOnWithinABatchWithoutAPause() {
		CompletableFuture<Lease> successor = endBatch(PATIENT);
		CompletableFuture<Lease> next = acquire("a", PATIENT);
		this.world.run(PAUSE);
		successor.getNow(null).closeAsync();
		assertThat(next).isCompleted();
	}

	@Test
	void doesNotDelayOtherProcesses() {
		endBatch(PATIENT);
		assertThat(this.world.process().acquireAsync(List.of("a"), PATIENT)).isCompleted();
	}

	@Test
	void cancelledCallerDoesNotAskAfterThePause() {
		int requests = this.world.requests();
		endBatch(PATIENT).cancel(false);
		this.world.run(PAUSE);
		assertThat(this.world.requests()).isEqualTo(requests);
	}

	// otherwise, no caller would ask while they cancel one after the other
	@Test
	void callerBehindACancelledOneDoesNotPauseAgain() {
		CompletableFuture<Lease> successor = endBatch(PATIENT);
		CompletableFuture<Lease> next = acquire("a", PATIENT);
		successor.cancel(false);
		assertThat(next).isCompleted();
	}

	@Test
	void callerThatFindsNoOtherInItsProcessDoesNotPause() {
		this.first.closeAsync();
		assertThat(acquire("a", PATIENT)).isCompleted();
	}

	private CompletableFuture<Lease> endBatch(LockOptions successor) {
		CompletableFuture<Lease> lease = acquire("a", successor);
		this.first.closeAsync();
		return lease;
	}

	private CompletableFuture<Lease> acquire(String keys, LockOptions options) {
		return this.process.acquireAsync(List.of(keys.split(" ")), options);
	}

}
