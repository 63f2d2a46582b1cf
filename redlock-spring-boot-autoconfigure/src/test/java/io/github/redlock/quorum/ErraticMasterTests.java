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

import io.github.redlock.Lease;
import io.github.redlock.quorum.time.Durations;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests for one of three masters that keeps answering, but never properly.
 */
@Tag("slow")
class ErraticMasterTests {

	private static final LockOptions ONCE = new LockOptions(PausedWorld.LEASE, Duration.ZERO);

	private static final Duration FAST = Duration.ofNanos(200_000);

	private final PausedWorld world = new PausedWorld();

	@BeforeEach
	void addOtherMasters() {
		this.world.addFastMasters();
	}

	@ParameterizedTest
	@ValueSource(ints = { 40, 80 })
	void masterThatCannotKeepUpHasALimitedBacklog(int millisPerRequest) {
		QuorumLocks locks = this.world.process();
		this.world.slowDownMaster(Duration.ofMillis(millisPerRequest));
		Duration atFirst = longestBacklogInFiveMinutes(locks);
		Duration later = longestBacklogInFiveMinutes(locks);
		assertThat(later).isLessThan(atFirst.plus(atFirst.dividedBy(2)));
		this.world.slowDownMaster(FAST);
		this.world.crashFastMaster();
		Duration catchingUp = this.world.backlog().abs().plusSeconds(1);
		CompletableFuture<Lease> free = locks.acquireAsync(List.of("free"), ONCE.withWaitFor(catchingUp));
		this.world.run(catchingUp);
		assertThat(free).isCompleted();
	}

	private Duration longestBacklogInFiveMinutes(QuorumLocks locks) {
		Duration longest = Duration.ZERO;
		for (int i = 0; i < 15_000; i++) {
			assertThat(locks.acquireAsync(List.of("key " + i), ONCE).thenAccept(Lease::closeAsync)).isCompleted();
			this.world.run(Duration.ofMillis(20));
			longest = Durations.max(longest, this.world.backlog());
		}
		return longest;
	}

	@Test
	void masterThatIsLateButKeepsUpCostsNoLease() {
		this.world.crashFastMaster();
		QuorumLocks locks = this.world.process();
		List<Lease> leases = new ArrayList<>();
		for (int i = 0; i < 1000; i++) {
			leases.add(locks.acquireAsync(List.of("key " + i), ONCE).join());
			this.world.run(Duration.ofMillis(2));
		}
		this.world.slowDownMaster(Duration.ofNanos(1000));
		for (int millis = 0; millis <= 2000; millis += 20) {
			this.world.delayMessages(Duration.ofMillis(millis), Duration.ofMillis(millis));
			this.world.run(Duration.ofMillis(100));
		}
		this.world.run(Duration.ofSeconds(20));
		assertThat(leases).filteredOn(Lease::isLost).isEmpty();
	}

	@Test
	void leaseThatOnlyLateConfirmationsKeepIsRetriedOftenOnlyIfRenewalsAreRejected() {
		this.world.crashFastMaster();
		Lease lease = this.world.process().acquireAsync(List.of("a"), ONCE).join();
		this.world.delayConfirmationOfRenewals(Duration.ofMillis(80));
		this.world.run(PausedWorld.LEASE.multipliedBy(2));
		int before = this.world.renewals();
		this.world.run(PausedWorld.LEASE);
		assertThat(lease.isValid()).isTrue();
		assertThat(this.world.renewals() - before).as("three to two masters").isEqualTo(6);
		this.world.loseRenewals(true);
		this.world.run(PausedWorld.LEASE.dividedBy(3));
		before = this.world.renewals();
		this.world.run(Duration.ofSeconds(1));
		assertThat(this.world.renewals() - before).as("to two masters, every 100 ms").isEqualTo(20);
	}

	@ParameterizedTest
	@ValueSource(ints = { 1, 80 })
	void masterThatRefusesAnAcquisitionReceivesTheLockWithoutARenewal(int latencyMillis) {
		QuorumLocks locks = this.world.process();
		this.world.queueCrashedProcess("a");
		this.world.slowDownMaster(Duration.ofMillis(latencyMillis));
		assertThat(locks.acquireAsync(List.of("a"), ONCE.withRenew(false))).isCompleted();
		this.world.forgetLock("a");
		this.world.run(Duration.ofSeconds(1));
		assertThat(this.world.holder("a")).isNotNull();
	}

	@Test
	void masterThatRefusesRenewalsLateReceivesTheLockAgain() {
		Lease lease = this.world.process().acquireAsync(List.of("a"), ONCE).join();
		this.world.delayConfirmationOfRenewals(Duration.ofMillis(80));
		this.world.forgetLock("a");
		this.world.run(PausedWorld.LEASE.dividedBy(2));
		assertThat(this.world.holder("a")).isNotNull();
		this.world.crashFastMaster();
		this.world.run(PausedWorld.LEASE.multipliedBy(2));
		assertThat(lease.isValid()).isTrue();
	}

	@ParameterizedTest
	@ValueSource(ints = { 1, 80 })
	void masterWhoseClockJumpsWithEveryReplyIsPutIntoQuarantine(int latencyMillis) {
		beginToJump(latencyMillis);
		this.world.run(Duration.ofSeconds(2));
		assertThat(this.world.quarantines()).isPositive();
	}

	@ParameterizedTest
	@ValueSource(ints = { 1, 80 })
	void masterWhoseClockJumpsWithEveryReplyCausesNoFloodOfCheckups(int latencyMillis) {
		beginToJump(latencyMillis);
		this.world.run(Duration.ofSeconds(2));
		int before = this.world.inspections();
		this.world.run(Duration.ofSeconds(10));
		assertThat(this.world.inspections() - before).isLessThan(100);
	}

	private void beginToJump(int latencyMillis) {
		this.world.process();
		this.world.slowDownMaster(FAST);
		this.world.delayMessages(Duration.ofMillis(latencyMillis), Duration.ofMillis(latencyMillis));
		this.world.run(Duration.ofSeconds(1));
		this.world.setMasterClockBeforeEachReply(Duration.ofSeconds(1));
	}

}
