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
 * Tests for {@link Lease#deferRelease}.
 */
class DeferredReleaseTests {

	private static final Duration MOMENT = Duration.ofMillis(10);

	private static final LockOptions OPTIONS = new LockOptions(PausedWorld.LEASE, Duration.ofMinutes(1));

	private final PausedWorld world = new PausedWorld();

	private final QuorumLocks process = this.world.process();

	private final CompletableFuture<Void> work = new CompletableFuture<>();

	@ParameterizedTest
	@ValueSource(booleans = { true, false })
	void nextCallerWaitsUntilAllWorkHasEnded(boolean sameProcess) {
		Lease lease = acquire(this.process).join();
		CompletableFuture<Lease> next = acquire(sameProcess ? this.process : this.world.process());
		CompletableFuture<Void> failing = new CompletableFuture<>();
		lease.deferRelease(this.work);
		lease.deferRelease(failing);
		CompletableFuture<Void> closed = lease.closeAsync();
		assertThat(lease.isValid()).isFalse();
		failing.completeExceptionally(new IllegalStateException("rolled back"));
		this.world.run(Duration.ofSeconds(3));
		assertThat(next).isNotDone();
		assertThat(closed).isNotDone();
		this.work.complete(null);
		this.world.run(MOMENT);
		assertThat(closed).isCompleted();
		assertThat(next).isCompleted();
		next.join().closeAsync();
		this.world.run(Duration.ofMillis(500));
		assertThat(this.world.leftovers()).isEmpty();
	}

	@Test
	void lockIsNotPassedOnWithinABatchBeforeTheWorkHasEnded() {
		Lease first = acquire(this.process).join();
		CompletableFuture<Lease> second = acquire(this.process);
		first.deferRelease(this.work);
		first.closeAsync();
		this.world.run(MOMENT);
		assertThat(second).isNotDone();
		int requests = this.world.requests();
		this.work.complete(null);
		assertThat(second).isCompleted();
		assertThat(this.world.requests()).isEqualTo(requests);
	}

	@Test
	void workThatNeverEndsKeepsTheLockOnlyForTheRemainingTime() {
		Lease lease = acquire(this.process).join();
		CompletableFuture<Lease> next = acquire(this.process);
		lease.deferRelease(this.work);
		this.world.run(PausedWorld.LEASE.multipliedBy(2));
		Duration remaining = lease.remaining();
		lease.closeAsync();
		this.world.run(remaining.minus(MOMENT));
		assertThat(next).isNotDone();
		this.world.run(MOMENT.multipliedBy(2));
		assertThat(next).isCompleted();
		assertThat(this.work).isNotDone();
	}

	@Test
	void callersInTheSameProcessLearnThatItStillHoldsTheLock() {
		Lease lease = acquire(this.process).join();
		lease.deferRelease(this.work);
		Duration remaining = lease.remaining().minusSeconds(3);
		lease.closeAsync();
		acquire(this.process);
		this.world.run(Duration.ofSeconds(3));
		assertThat(this.process.waiting()).singleElement().returns(remaining, LockWaiter::remaining);
		assertThat(this.process.acquireAsync(List.of("a"), OPTIONS.withWaitFor(Duration.ZERO)))
			.failsWithin(Duration.ZERO)
			.withThrowableThat()
			.withMessageContainingAll("held by another caller in this instance",
					"another " + remaining.toMillis() + " ms");
	}

	@Test
	void workThatHasEndedDoesNotDelayTheRelease() {
		Lease lease = acquire(this.process).join();
		lease.deferRelease(this.work);
		this.work.complete(null);
		assertThat(lease.closeAsync()).isCompleted();
		assertThat(this.world.holder("a")).isNull();
	}

	@Test
	void hasNoEffectOnAClosedLeaseWhoseReleaseHasYetToBegin() {
		Lease lease = acquire(this.process).join();
		this.world.whileLoopIsBusy(this.process, () -> {
			lease.closeAsync();
			lease.deferRelease(this.work);
		});
		assertThat(this.world.holder("a")).isNull();
	}

	@Test
	void timeOfTheWorkCountsTowardsTheMinimumHoldTime() {
		Duration atLeast = Duration.ofSeconds(3);
		Lease lease = this.process.acquireAsync(List.of("a"), OPTIONS.withAtLeast(atLeast)).join();
		lease.deferRelease(this.work);
		lease.closeAsync();
		this.world.run(atLeast.dividedBy(2));
		this.work.complete(null);
		this.world.run(atLeast.dividedBy(2).minus(MOMENT));
		assertThat(this.world.holder("a")).isNotNull();
		this.world.run(MOMENT.multipliedBy(2));
		assertThat(this.world.holder("a")).isNull();
	}

	@Test
	void workDoesNotKeepTheLockBeyondAShortenedMaximum() {
		Lease lease = acquire(this.process).join();
		lease.holdBetween(Duration.ZERO, Duration.ofSeconds(1));
		lease.deferRelease(this.work);
		lease.closeAsync();
		this.world.run(Duration.ofSeconds(1).plus(MOMENT));
		assertThat(this.world.holder("a")).isNull();
	}

	@Test
	void closingALostLeaseDoesNotWaitButItsRemainingLocksDo() {
		Lease lease = acquire(this.process).join();
		lease.deferRelease(this.work);
		((HeldLease) lease).lose();
		assertThat(lease.closeAsync()).isCompleted();
		assertThat(this.world.holder("a")).isNotNull();
		this.work.complete(null);
		assertThat(this.world.holder("a")).isNull();
	}

	private static CompletableFuture<Lease> acquire(QuorumLocks process) {
		return process.acquireAsync(List.of("a"), OPTIONS);
	}

}
