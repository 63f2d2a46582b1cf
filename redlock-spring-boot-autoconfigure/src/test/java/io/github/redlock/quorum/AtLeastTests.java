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
import java.util.List;
import java.util.concurrent.CompletableFuture;

import io.github.redlock.Lease;
import io.github.redlock.LeaseLostException;
import io.github.redlock.LockBusyException;
import io.github.redlock.QuorumUnavailableException;
import io.github.redlock.RedLockException;
import io.github.redlock.RedLockListener;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

/**
 * Tests that a lock is held for its minimum time however its work ended, but not if there
 * was no work.
 */
class AtLeastTests {

	private static final Duration AT_LEAST = Duration.ofSeconds(4);

	private static final Duration SOON = Duration.ofMillis(100);

	private static final LockOptions OPTIONS = new LockOptions(PausedWorld.LEASE, Duration.ofSeconds(10));

	private final PausedWorld world = new PausedWorld();

	private final QuorumLocks locks = this.world.process();

	private final QuorumRedLockClient client = new QuorumRedLockClient(this.locks, OPTIONS);

	@Test
	void holdsTheLockEvenIfTheTaskOutlivesTheShutdown() {
		CompletableFuture<String> task = new CompletableFuture<>();
		CompletableFuture<String> call = this.client.lock("a").atLeast(AT_LEAST).callAsync((lease) -> task);
		this.locks.close();
		task.complete("done");
		this.world.run(SOON);
		assertThat(call).isCompletedExceptionally();
		assertThat(this.world.holder("a")).isNotNull();
		this.world.run(PausedWorld.LEASE);
		assertThat(this.world.holder("a")).isNull();
	}

	@Test
	void anotherCallerOfTheProcessLearnsTheMinimumTimeIfItExceedsTheLease() {
		Duration duration = PausedWorld.LEASE.multipliedBy(100);
		this.client.lock("short").acquire();
		this.client.lock("a").atLeast(duration).acquire();
		assertThatExceptionOfType(LockBusyException.class)
			.isThrownBy(() -> this.client.lock("short", "a").waitFor(Duration.ZERO).acquire())
			.satisfies((busy) -> assertThat(busy.getRemaining()).isEqualTo(duration));
	}

	@Test
	void holdsTheLockLongerThanAnyLeaseEvenIfTheProcessEnds() {
		Duration duration = PausedWorld.LEASE.multipliedBy(100);
		this.client.lock("a").atLeast(duration).acquire().close();
		this.world.run(PausedWorld.LEASE);
		this.locks.close();
		this.world.run(duration.minus(PausedWorld.LEASE.multipliedBy(2)));
		assertThat(this.world.holder("a")).isNotNull();
		this.world.run(PausedWorld.LEASE.multipliedBy(2));
		assertThat(this.world.holder("a")).isNull();
	}

	@Test
	void closedLeaseCannotExtendItsLock() {
		Lease lease = this.client.lock("a").lease(SOON.multipliedBy(3)).atLeast(SOON.multipliedBy(3)).acquire();
		lease.close();
		assertThatExceptionOfType(LeaseLostException.class).isThrownBy(() -> lease.renew(PausedWorld.LEASE));
		this.world.run(SOON.multipliedBy(2));
		this.locks.close();
		this.world.run(SOON.multipliedBy(10));
		assertThat(this.world.holder("a")).isNull();
	}

	@Test
	void retriesTheRenewalOfAClosedLeaseSlowlyInALongOutage() {
		this.client.lock("a").atLeast(Duration.ofDays(1)).acquire().close();
		this.world.loseRenewals(true);
		this.world.run(PausedWorld.LEASE.multipliedBy(2));
		int before = this.world.renewals();
		this.world.run(PausedWorld.LEASE.multipliedBy(10));
		assertThat(this.world.renewals() - before).as("twelve in each maximum lease").isBetween(30, 121);
	}

	@Test
	void retriesSoonWhileTheMastersMayNotKnowTheNewMinimum() {
		Lease lease = this.client.lock("a").lease(SOON.multipliedBy(3)).renew(false).acquire();
		this.world.loseRenewals(true);
		assertThatExceptionOfType(QuorumUnavailableException.class)
			.isThrownBy(() -> lease.holdBetween(AT_LEAST, AT_LEAST.multipliedBy(2)));
		lease.close();
		this.world.run(SOON);
		this.world.loseRenewals(false);
		this.world.run(AT_LEAST.dividedBy(2));
		assertThat(this.world.holder("a")).isNotNull();
	}

	@Test
	void holdsTheLockForANewMinimumEvenIfTheProcessEnds() {
		Duration atLeast = PausedWorld.LEASE.multipliedBy(50);
		Lease lease = this.client.lock("a").acquire();
		lease.holdBetween(atLeast, atLeast.multipliedBy(2));
		lease.close();
		this.locks.close();
		this.world.run(atLeast.minus(PausedWorld.LEASE));
		assertThat(this.world.holder("a")).isNotNull();
		this.world.run(PausedWorld.LEASE.multipliedBy(2));
		assertThat(this.world.holder("a")).isNull();
	}

	@Test
	void holdsAShortLeaseForANewMinimumThatTheMastersHaveMissed() {
		Lease lease = this.client.lock("a").lease(Duration.ofSeconds(1)).renew(false).acquire();
		this.world.loseRenewals(true);
		assertThatExceptionOfType(QuorumUnavailableException.class)
			.isThrownBy(() -> lease.holdBetween(AT_LEAST, AT_LEAST.multipliedBy(2)));
		this.world.loseRenewals(false);
		lease.close();
		this.world.run(AT_LEAST.minus(SOON));
		assertThat(this.world.holder("a")).isNotNull();
	}

	@ParameterizedTest
	@ValueSource(ints = { 1, 2, 3, 4, 5, 6 })
	void newMinimumCanEqualTheMaximumWhileTimePasses(int read) {
		Lease lease = this.client.lock("a").acquire();
		this.world.pauseAt(read, Duration.ofMillis(1));
		lease.holdBetween(AT_LEAST, AT_LEAST);
		assertThat(lease.isValid()).isTrue();
	}

	@Test
	void newMaximumAppliesToARenewalInProgress() {
		Lease lease = this.client.lock("a").acquire();
		this.world.delayConfirmationOfRenewals(Duration.ofMillis(20));
		this.world.run(PausedWorld.LEASE.dividedBy(3));
		assertThatExceptionOfType(QuorumUnavailableException.class)
			.isThrownBy(() -> lease.holdBetween(Duration.ZERO, SOON));
		this.world.run(Duration.ofMillis(40));
		assertThat(lease.remaining()).isPositive().isLessThan(SOON);
	}

	@ParameterizedTest
	@ValueSource(booleans = { true, false })
	void newMinimumAppliesIfTheLeaseIsClosedBeforeItsRenewalBegins(boolean renew) {
		Lease lease = this.client.lock("a").lease(Duration.ofSeconds(1)).renew(renew).acquire();
		CompletableFuture<Lease> next = this.client.lock("a").acquireAsync();
		closeWithQueuedRenewal(lease, () -> lease.holdBetween(AT_LEAST, AT_LEAST.multipliedBy(2)));
		this.world.run(AT_LEAST.minus(SOON));
		assertThat(next).isNotDone();
		this.world.run(SOON.multipliedBy(2));
		assertThat(next).isCompleted();
	}

	@Test
	void removedMinimumFreesTheLockIfTheLeaseIsClosedBeforeItsRenewalBegins() {
		Lease lease = this.client.lock("a").atLeast(AT_LEAST).acquire();
		closeWithQueuedRenewal(lease, () -> lease.holdBetween(Duration.ZERO, AT_LEAST));
		this.world.run(SOON);
		assertThat(this.world.holder("a")).isNull();
	}

	// the interrupt ends the wait for the renewal, which stays queued in the event loop
	private void closeWithQueuedRenewal(Lease lease, ThrowingCallable renewal) {
		this.world.whileLoopIsBusy(this.locks, () -> {
			Thread.currentThread().interrupt();
			try {
				assertThatExceptionOfType(RedLockException.class).isThrownBy(renewal)
					.withMessageContaining("Interrupted");
			}
			finally {
				Thread.interrupted();
			}
			lease.closeAsync();
		});
	}

	@Test
	void raisedMaximumAppliesEvenIfItIsNotConfirmed() {
		Lease lease = this.client.lock("a").acquire();
		lease.holdBetween(Duration.ZERO, SOON);
		this.world.loseRenewals(true);
		assertThatExceptionOfType(QuorumUnavailableException.class)
			.isThrownBy(() -> lease.holdBetween(Duration.ZERO, Duration.ofHours(1)));
		this.world.run(SOON.multipliedBy(2));
		assertThat(lease.isValid()).isTrue();
	}

	@Test
	void raisedMaximumDoesNotReviveALease() {
		Lease lease = this.client.lock("a").acquire();
		lease.holdBetween(Duration.ZERO, SOON);
		this.world.setWallClockForward(SOON);
		assertThatExceptionOfType(LeaseLostException.class)
			.isThrownBy(() -> lease.holdBetween(Duration.ZERO, Duration.ofHours(1)));
		assertThat(lease.isValid()).isFalse();
	}

	@Test
	void maximumMayBeUnlimited() {
		Lease lease = this.client.lock("a").maxHold(SOON.multipliedBy(2)).acquire();
		this.world.run(SOON);
		lease.holdBetween(Duration.ZERO, ChronoUnit.FOREVER.getDuration());
		this.world.run(PausedWorld.LEASE.multipliedBy(2));
		assertThat(lease.isValid()).isTrue();
	}

	@Test
	void limitOfAYearExcludesTheTimeAlreadyHeld() {
		Lease lease = this.client.lock("a").acquire();
		Duration year = LockOptions.MAX_AT_LEAST;
		this.world.run(SOON);
		lease.holdBetween(year, year.multipliedBy(2));
		assertThatExceptionOfType(IllegalArgumentException.class)
			.isThrownBy(() -> lease.holdBetween(year.plus(SOON), year.multipliedBy(2)))
			.withMessageContaining("longer than a year");
	}

	@Test
	void restoresTheLockOnAMasterThatHasMissedItWhileAnotherOneIsDown() {
		this.world.addFastMasters();
		this.world.crashFastMaster();
		this.world.process().acquire(List.of("a"), OPTIONS.withAtLeast(Duration.ofHours(1))).close();
		this.world.crashOtherFastMasterInstead();
		this.world.run(PausedWorld.LEASE);
		assertThat(this.world.holderOnFastMaster("a")).isNotNull().isEqualTo(this.world.holder("a"));
	}

	@Test
	void releasesTheLockIfANewMaximumElapsesBeforeItIsConfirmed() {
		Lease lease = this.client.lock("a").acquire();
		this.world.delayConfirmationOfRenewals(Duration.ofMillis(20));
		assertThatExceptionOfType(QuorumUnavailableException.class)
			.isThrownBy(() -> lease.holdBetween(Duration.ZERO, SOON));
		this.world.pauseAt(1, SOON);
		this.world.run(SOON.multipliedBy(2));
		assertThat(lease.isLost()).isTrue();
		assertThat(this.world.holder("a")).isNull();
	}

	@Test
	void doesNotRestoreALockThatAnOperatorHasBroken() {
		this.client.lock("a").atLeast(PausedWorld.LEASE.multipliedBy(100)).acquire().close();
		this.locks.breakLock("a");
		this.world.run(PausedWorld.LEASE.multipliedBy(60));
		assertThat(this.world.holder("a")).isNull();
	}

	@Test
	void validityNeverExceedsTheMaximumLease() {
		Lease lease = this.client.lock("a").renew(false).atLeast(PausedWorld.LEASE.multipliedBy(1000)).acquire();
		assertThat(lease.remaining()).isLessThanOrEqualTo(this.locks.settings().maxLease());
	}

	@Test
	void leavesALockThatIsLostBeforeItsMaximumToExpire() {
		Lease lease = this.client.lock("a").maxHold(PausedWorld.LEASE.multipliedBy(100)).acquire();
		this.world.run(PausedWorld.LEASE.multipliedBy(2));
		lease.renew();
		this.world.pauseAt(1, PausedWorld.LEASE.minusMillis(10));
		this.world.nanoTime();
		this.world.run(Duration.ofMillis(1));
		assertThat(lease.isLost()).isTrue();
		assertThat(this.world.holder("a")).isNotNull();
	}

	@Test
	void holdsTheLockEvenIfTheWallClockIsSetForward() {
		Lease lease = this.client.lock("a").atLeast(AT_LEAST).acquire();
		this.world.setWallClockForward(AT_LEAST.plusMillis(1));
		assertThat(lease.isValid()).isTrue();
		lease.close();
		this.world.run(SOON);
		assertThat(this.world.holder("a")).isNotNull();
	}

	@Test
	void releasesTheLockIfTheCallerCancelsWhileListenersAreNotified() {
		Lease before = this.client.lock("a").acquire();
		CompletableFuture<Lease> next = this.client.lock("a").atLeast(AT_LEAST).acquireAsync();
		whenAcquired("a", () -> next.cancel(false));
		before.close();
		this.world.run(SOON);
		assertThat(next).isCancelled();
		assertThat(this.locks.held()).isEmpty();
		assertThat(this.world.holder("a")).isNull();
	}

	@Test
	void releasesTheLockIfTheTaskDoesNotStart() {
		whenAcquired("a", () -> this.locks.breakLock("outer"));
		assertThatExceptionOfType(LeaseLostException.class).isThrownBy(() -> this.client.lock("outer").run(() -> {
			this.client.lock("outer", "a").atLeast(AT_LEAST).run(() -> {
				throw new IllegalStateException("not to be begun");
			});
		}));
		this.world.run(SOON);
		assertThat(this.locks.held()).isEmpty();
		assertThat(this.world.holder("a")).isNull();
	}

	private void whenAcquired(String key, Runnable action) {
		this.world.addListener(new RedLockListener() {

			@Override
			public void acquired(Lease lease) {
				if (lease.keys().equals(List.of(key))) {
					action.run();
				}
			}

		});
	}

}
