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
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests for more processes than the masters can answer within one node timeout. Their
 * retries must not keep the masters overloaded.
 */
@Tag("slow")
class RetryStormTests {

	private static final Duration SLOW = Duration.ofMillis(1);

	private static final Duration FAST = Duration.ofNanos(10_000);

	private static final LockOptions PATIENT = new LockOptions(Duration.ofSeconds(3), Duration.ofMinutes(1));

	private static final List<String> KEYS = List.of("a");

	private final PausedWorld world = new PausedWorld();

	@ParameterizedTest
	@CsvSource({ "75, 2", "150, 3", "200, 5" })
	void burstOfProcessesIsServedAndCostsNoLease(int processes, int seconds) {
		Fleet fleet = new Fleet(this.world, SLOW, SLOW, SLOW);
		CompletableFuture<Lease> held = fleet.start(1).get(0).acquireAsync(List.of("held"), PATIENT);
		assertServedWithin(Duration.ofSeconds(seconds), lockOnce(fleet.start(processes)));
		assertThat(held).isCompletedWithValueMatching(Lease::isValid);
	}

	@Test
	void burstIsServedIfASlowMasterReplacesOneThatHasFailed() {
		Fleet fleet = new Fleet(this.world, FAST, FAST, SLOW);
		List<QuorumLocks> processes = fleet.start(150);
		fleet.dropRequests(0, true);
		assertServedWithin(Duration.ofSeconds(5), lockOnce(processes));
	}

	@Test
	void burstIsServedIfASlowMasterReplacesOneInQuarantine() {
		Fleet fleet = new Fleet(this.world, FAST, FAST, SLOW);
		fleet.quarantine(0);
		assertServedWithin(Duration.ofSeconds(5), lockOnce(fleet.start(150)));
	}

	@ParameterizedTest
	@CsvSource({ "150, 1, 10", "300, 300, 1" })
	void burstIsServedEvenIfCallersThatGiveUpTryAgainAtOnce(int processes, int keys, int seconds) {
		Fleet fleet = new Fleet(this.world, SLOW, SLOW, SLOW);
		Lease held = acquire(fleet.start(1).get(0));
		List<CompletableFuture<Lease>> callers = new ArrayList<>();
		for (QuorumLocks locks : fleet.start(processes)) {
			callers.add(releaseAfterWork(tryUntilAcquired(locks, List.of("key:" + callers.size() % keys))));
		}
		assertServedWithin(Duration.ofSeconds(seconds), callers);
		assertThat(held.isValid()).isTrue();
	}

	private static CompletableFuture<Lease> tryUntilAcquired(QuorumLocks locks, List<String> keys) {
		return locks.acquireAsync(keys, PATIENT.withWaitFor(Duration.ofSeconds(1)))
			.exceptionallyCompose((failure) -> tryUntilAcquired(locks, keys));
	}

	@Test
	void renewalsThatTimeOutInABurstDoNotKeepTheMasterOverloaded() {
		List<QuorumLocks> processes = new Fleet(this.world, SLOW).start(150);
		List<CompletableFuture<Lease>> held = new ArrayList<>();
		for (int i = 0; i < 5 * processes.size(); i++) {
			held.add(
					processes.get(i / 5).acquireAsync(List.of("held:" + i), PATIENT.withLease(Duration.ofSeconds(10))));
			this.world.run(Duration.ofMillis(5));
		}
		assertServedWithin(Duration.ofSeconds(5), lockOnce(processes));
		assertThat(held).allSatisfy((lease) -> assertThat(lease).isCompletedWithValueMatching(Lease::isValid));
	}

	// without the stall, the renewals and polls take four fifths of the master's time
	@Test
	void renewalsDoNotKeepABusyMasterOverloadedAfterAStall() {
		Fleet fleet = new Fleet(this.world, Duration.ofNanos(450_000));
		List<QuorumLocks> processes = fleet.start(100);
		List<CompletableFuture<Lease>> held = new ArrayList<>();
		for (int i = 0; i < 800; i++) {
			held.add(processes.get(i % processes.size())
				.acquireAsync(List.of("held:" + i), PATIENT.withLease(Duration.ofMillis(1500))));
			this.world.run(Duration.ofNanos(2_500_000));
		}
		fleet.stallMasters(Duration.ofMillis(300));
		this.world.run(Duration.ofSeconds(5));
		assertThat(held).allSatisfy((lease) -> assertThat(lease).isCompletedWithValueMatching(Lease::isValid));
	}

	@Test
	void longLeaseIsRenewedInAShortGapBetweenTwoOutages() {
		Fleet fleet = new Fleet(this.world, FAST);
		CompletableFuture<Lease> lease = fleet.start(1)
			.get(0)
			.acquireAsync(KEYS, PATIENT.withLease(Duration.ofSeconds(30)));
		this.world.run(Duration.ofMillis(9900));
		fleet.dropRequests(0, true);
		this.world.run(Duration.ofMillis(200));
		fleet.dropRequests(0, false);
		this.world.run(Duration.ofMillis(1100));
		fleet.dropRequests(0, true);
		this.world.run(Duration.ofSeconds(25));
		assertThat(lease).isCompletedWithValueMatching(Lease::isValid);
	}

	@ParameterizedTest
	@CsvSource({ "2600, 1000", "1100, 700" })
	void leaseIsRenewedBetweenTwoOutagesThatFollowALateAnswer(int outageMillis, int gapMillis) {
		Fleet fleet = new Fleet(this.world, FAST);
		QuorumLocks locks = fleet.start(1).get(0);
		Lease lease = acquire(locks);
		fleet.stallMasters(Duration.ofMillis(100));
		locks.inspect("any");
		fleet.dropRequests(0, true);
		this.world.run(Duration.ofMillis(outageMillis));
		fleet.dropRequests(0, false);
		this.world.run(Duration.ofMillis(gapMillis));
		fleet.dropRequests(0, true);
		this.world.run(Duration.ofMillis(1500));
		assertThat(lease.isValid()).isTrue();
	}

	@Test
	void burstCostsNoLeaseEvenIfTheMastersCannotServeIt() {
		Fleet fleet = new Fleet(this.world, SLOW);
		Lease held = acquire(fleet.start(1).get(0));
		lockOnce(fleet.start(300));
		this.world.run(Duration.ofSeconds(15));
		assertThat(held.isValid()).isTrue();
	}

	@Test
	void releaseIsNotRepeatedWhileItWaitsOnTheMaster() {
		Fleet fleet = new Fleet(this.world, FAST);
		Lease lease = acquire(fleet.start(1).get(0));
		fleet.stallMasters(Duration.ofMillis(400));
		lease.closeAsync();
		this.world.run(Duration.ofSeconds(1));
		assertThat(fleet.requests("release")).isOne();
	}

	@Test
	void lostReleaseIsRepeatedOnceALaterRequestIsAnswered() {
		Fleet fleet = new Fleet(this.world, FAST);
		List<QuorumLocks> processes = fleet.start(2);
		Lease lease = acquire(processes.get(0));
		fleet.dropRequests(0, true);
		lease.closeAsync();
		fleet.dropRequests(0, false);
		assertServedWithin(Duration.ofMillis(750), lockOnce(processes.subList(1, 2)));
		assertThat(fleet.requests("release")).isEqualTo(3);
	}

	@Test
	void lateAnswerBeforeAnOutageDoesNotDelayTheRecovery() {
		Fleet fleet = new Fleet(this.world, FAST);
		List<QuorumLocks> processes = fleet.start(10);
		fleet.stallMasters(Duration.ofMillis(200));
		List<CompletableFuture<Lease>> callers = lockOnce(processes);
		this.world.run(Duration.ofMillis(100));
		fleet.dropRequests(0, true);
		this.world.run(Duration.ofSeconds(10));
		fleet.dropRequests(0, false);
		assertServedWithin(Duration.ofSeconds(1), callers);
	}

	private Lease acquire(QuorumLocks locks) {
		CompletableFuture<Lease> lease = locks.acquireAsync(KEYS, PATIENT);
		assertServedWithin(Duration.ofMillis(10), List.of(lease));
		return lease.join();
	}

	private List<CompletableFuture<Lease>> lockOnce(List<QuorumLocks> processes) {
		return processes.stream().map((locks) -> releaseAfterWork(locks.acquireAsync(KEYS, PATIENT))).toList();
	}

	private CompletableFuture<Lease> releaseAfterWork(CompletableFuture<Lease> caller) {
		caller.thenAccept((lease) -> this.world.schedule(lease::closeAsync, Duration.ofMillis(10)));
		return caller;
	}

	private void assertServedWithin(Duration time, List<CompletableFuture<Lease>> callers) {
		this.world.run(time);
		assertThat(callers.stream().filter((caller) -> caller.isDone() && !caller.isCompletedExceptionally()).count())
			.isEqualTo(callers.size());
	}

}
