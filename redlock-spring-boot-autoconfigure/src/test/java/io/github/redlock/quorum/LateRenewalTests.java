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
import java.util.concurrent.CopyOnWriteArrayList;

import ch.qos.logback.classic.Level;
import io.github.redlock.Lease;
import io.github.redlock.LogRecorder;
import io.github.redlock.RedLockException;
import io.github.redlock.quorum.master.OutageLogger;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

/**
 * Tests for renewals that are slow or fail: the warning, and the loss of the lease.
 */
class LateRenewalTests {

	private final PausedWorld world = new PausedWorld();

	private final List<String> warnings = new CopyOnWriteArrayList<>();

	@AutoClose
	private final LogRecorder recorder = LogRecorder.of(OutageLogger.class, Level.WARN, (entry) -> {
		if (entry.getLevel() == Level.WARN && entry.getMessage().contains("[late] was not renewed in time")) {
			this.warnings.add(entry.getMessage());
		}
	});

	@ParameterizedTest
	@CsvSource({ "PT5S,", "PT1S,", "PT0.2S,", "PT5S, PT1H", "PT0.2S, PT1H", "PT5S, PT16S" })
	void warnsOnceBeforeTheLeaseIsLost(Duration length, @Nullable Duration maxHold) {
		Lease lease = acquire(length, maxHold);
		this.world.run(length.multipliedBy(2));
		assertThat(this.warnings).isEmpty();
		this.world.loseRenewals(true);
		while (lease.isValid() && this.warnings.isEmpty()) {
			this.world.run(Duration.ofMillis(1));
		}
		assertThat(lease.remaining()).isGreaterThan(length.dividedBy(4));
		this.world.run(length);
		assertThat(lease.isValid()).isFalse();
		assertThat(this.warnings).hasSize(1);
	}

	@ParameterizedTest
	@CsvSource({ "PT5S, PT3S", "PT5S, PT5S", "PT5S, PT12S", "PT0.2S, PT0.7S" })
	void doesNotWarnWhenTheLeaseReachesMaxHold(Duration length, Duration maxHold) {
		Lease lease = acquire(length, maxHold);
		this.world.run(maxHold);
		assertThat(lease.isValid()).isFalse();
		assertThat(this.warnings).isEmpty();
	}

	@Test
	void slowRenewalDoesNotPostponeTheNextOne() {
		Lease lease = acquire(PausedWorld.LEASE, null);
		runUntilARenewalIsInFlight();
		for (int pauses = 0; pauses < 2; pauses++) {
			this.world.pauseAt(1, PausedWorld.LEASE.dividedBy(2));
			assertThat(lease.isValid()).isTrue();
			this.world.run(Duration.ofMillis(100));
		}
		assertThat(lease.remaining()).isGreaterThan(PausedWorld.LEASE.dividedBy(2));
	}

	@Test
	void failedExtensionOfMaxHoldIsRetriedBeforeTheFormerOneEnds() {
		Lease lease = acquire(PausedWorld.LEASE, Duration.ofSeconds(2));
		this.world.run(Duration.ofMillis(1800));
		this.world.loseRenewals(true);
		assertThatExceptionOfType(RedLockException.class)
			.isThrownBy(() -> lease.holdBetween(Duration.ZERO, Duration.ofMinutes(1)));
		this.world.loseRenewals(false);
		this.world.run(PausedWorld.LEASE);
		assertThat(lease.isValid()).isTrue();
	}

	@Test
	void failedRenewalForALongerLeaseIsRetriedEvenIfAnEarlierOneSucceedsAfterIt() {
		Lease lease = acquire(Duration.ofMillis(300), null);
		runUntilARenewalIsInFlight();
		this.world.loseRenewals(true);
		assertThatExceptionOfType(RedLockException.class).isThrownBy(() -> lease.renew(PausedWorld.LEASE));
		this.world.loseRenewals(false);
		this.world.run(PausedWorld.LEASE);
		assertThat(lease.isValid()).isTrue();
	}

	@ParameterizedTest
	@ValueSource(ints = { 200, 230, 260, 290, 500, 1000 })
	void failedRenewalForALongerLeaseIsRetriedUntilTheFormerOneEnds(int millis) {
		Lease lease = acquire(Duration.ofMillis(millis), null);
		this.world.loseRenewals(true);
		assertThatExceptionOfType(RedLockException.class).isThrownBy(() -> lease.renew(PausedWorld.LEASE));
		this.world.run(lease.remaining().minusMillis(20));
		this.world.loseRenewals(false);
		this.world.run(PausedWorld.LEASE);
		assertThat(lease.isValid()).isTrue();
	}

	@Test
	void renewalsOnRequestDoNotMultiplyThePeriodicOnes() {
		Lease lease = acquire(PausedWorld.LEASE, null);
		for (int i = 0; i < 10; i++) {
			this.world.run(Duration.ofMillis(100));
			lease.renew();
		}
		this.world.run(PausedWorld.LEASE.plusMillis(100));
		assertThat(this.world.renewals()).isEqualTo(10 + 3);
	}

	@Test
	void stepOfTheWallClockBringsTheNextRenewalForward() {
		Lease lease = acquire(PausedWorld.LEASE, null);
		this.world.setWallClockForward(Duration.ofMillis(3500));
		this.world.run(PausedWorld.LEASE);
		assertThat(lease.isValid()).isTrue();
	}

	@Test
	void nextRenewalFindsTheLossEvenIfAMasterIsDown() {
		this.world.addFastMasters();
		Lease lease = acquire(PausedWorld.LEASE, null);
		this.world.crashFastMaster();
		this.world.process().breakLock("late");
		this.world.run(PausedWorld.LEASE.dividedBy(3));
		assertThat(lease.isLost()).isTrue();
	}

	@Test
	void leaseThatExpiresDuringAPauseIsNotRenewed() {
		Lease lease = acquire(Duration.ofMillis(600), null);
		this.world.pause(lease.remaining());
		assertThat(this.world.holder("late")).isNotNull();
		this.world.run(Duration.ofMillis(100));
		assertThat(lease.isLost()).isTrue();
		assertThat(this.world.holder("late")).isNull();
	}

	@Test
	void leaseThatExpiresDuringAPauseIsNotRestoredWhereItWasRefused() {
		this.world.addFastMasters();
		this.world.lockAsForeignClient("late", Duration.ofSeconds(1));
		Lease lease = acquire(PausedWorld.LEASE, null);
		this.world.pause(Duration.ofMinutes(1));
		this.world.run(Duration.ofMillis(100));
		assertThat(lease.isLost()).isTrue();
		assertThat(this.world.holder("late")).isNull();
	}

	@Test
	void leaseThatExpiresDuringAPauseIsNotRestoredAfterALateConfirmation() {
		this.world.addFastMasters();
		Lease lease = acquire(PausedWorld.LEASE, null);
		this.world.forgetLockOnFastMaster("late");
		runUntilARenewalIsInFlight();
		this.world.pause(Duration.ofMinutes(1));
		this.world.run(Duration.ofMillis(100));
		assertThat(lease.isLost()).isTrue();
		assertThat(this.world.holderOnFastMaster("late")).isNull();
	}

	private void runUntilARenewalIsInFlight() {
		this.world.delayConfirmationOfRenewals(Duration.ofMillis(10));
		while (this.world.renewals() == 0) {
			this.world.run(Duration.ofMillis(1));
		}
	}

	private Lease acquire(Duration length, @Nullable Duration maxHold) {
		LockOptions options = new LockOptions(length, Duration.ZERO).withMaxHold(maxHold);
		return this.world.process().acquireAsync(List.of("late"), options).join();
	}

}
