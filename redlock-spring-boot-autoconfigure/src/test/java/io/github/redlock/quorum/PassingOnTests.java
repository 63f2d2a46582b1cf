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
import io.github.redlock.RedLockException;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

/**
 * Tests that a lock is passed on within a batch only as the next caller has requested it.
 */
class PassingOnTests {

	private static final Duration MOMENT = Duration.ofMillis(10);

	private static final Duration LEASE = Duration.ofSeconds(1);

	private static final LockOptions OPTIONS = new LockOptions(LEASE, Duration.ofMinutes(1)).withRenew(false);

	private final PausedWorld world = new PausedWorld();

	private final QuorumLocks process = this.world.process();

	private Lease holder;

	private CompletableFuture<Lease> successor;

	private String owner;

	@BeforeEach
	void beginABatch() {
		this.holder = acquire().join();
		this.successor = acquire();
		this.owner = this.world.holder("a");
	}

	@Test
	void passesOnALockThatIsUnchanged() {
		this.holder.close();
		assertThat(this.successor).isCompleted();
		assertThat(this.world.holder("a")).isEqualTo(this.owner);
	}

	@Test
	void doesNotPassOnALockAfterATenthOfItsLease() {
		LockOptions brief = OPTIONS.withLease(MOMENT.multipliedBy(5));
		Lease first = this.process.acquireAsync(List.of("b"), brief).join();
		CompletableFuture<Lease> second = this.process.acquireAsync(List.of("b"), brief);
		Duration validity = first.remaining();
		this.world.run(MOMENT);
		first.close();
		assertThat(second.join().remaining()).isEqualTo(validity);
	}

	@Test
	void doesNotPassOnALockWhoseRenewalWasRefusedAfterItsLeaseWasClosed() {
		CompletableFuture<Void> work = new CompletableFuture<>();
		this.holder.deferRelease(work);
		this.world.forgetLock("a");
		beginRenewal(LEASE);
		this.holder.closeAsync();
		this.world.run(MOMENT);
		work.complete(null);
		assertHasALockOfItsOwn(this.successor);
	}

	@Test
	void doesNotPassOnALockWhoseRenewalIsAboutToBeRefused() {
		this.world.forgetLock("a");
		beginRenewal(LEASE);
		this.holder.closeAsync();
		assertHasALockOfItsOwn(this.successor);
	}

	@Test
	void doesNotPassOnALockThatTheMastersMayKeepForLonger() {
		beginRenewal(PausedWorld.LEASE);
		this.holder.closeAsync();
		assertHasALockOfItsOwn(this.successor);
		this.world.run(LEASE.multipliedBy(2));
		assertThat(this.world.holder("a")).isNull();
	}

	@Test
	void cancelledCallerDoesNotPassOnALockThatIsBeingBroken() {
		CompletableFuture<Lease> last = acquire();
		this.world.slowDownMaster(MOMENT);
		this.process.breakLock("a");
		this.world.slowDownMaster(Duration.ZERO);
		this.world.whileLoopIsBusy(this.process, () -> {
			this.holder.closeAsync();
			this.successor.cancel(false);
			// the master names the owner that is to be removed
			this.world.run(MOMENT);
		});
		assertHasALockOfItsOwn(last);
	}

	// the interrupt ends the wait for the reply
	private void beginRenewal(Duration lease) {
		this.world.delayConfirmationOfRenewals(MOMENT);
		Thread.currentThread().interrupt();
		try {
			assertThatExceptionOfType(RedLockException.class).isThrownBy(() -> this.holder.renew(lease));
		}
		finally {
			Thread.interrupted();
		}
	}

	private void assertHasALockOfItsOwn(CompletableFuture<Lease> caller) {
		this.world.run(MOMENT.multipliedBy(20));
		assertThat(caller).isCompletedWithValueMatching(Lease::isValid);
		assertThat(this.world.holder("a")).isNotNull().isNotEqualTo(this.owner);
	}

	private CompletableFuture<Lease> acquire() {
		return this.process.acquireAsync(List.of("a"), OPTIONS);
	}

}
