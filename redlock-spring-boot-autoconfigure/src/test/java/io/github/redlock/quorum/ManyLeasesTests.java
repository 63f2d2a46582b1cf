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

import io.github.redlock.Lease;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests for thousands of leases that are renewed or closed at once.
 */
@Tag("slow")
class ManyLeasesTests {

	private static final int LEASES = 20_000;

	private final PausedWorld world = new PausedWorld();

	private final QuorumLocks locks = this.world.process();

	@ParameterizedTest
	@CsvSource({ "2000, 0, 45", "8000, 40, 40" })
	void aBurstCostsNoLeaseIfTheLatencyVariesOrIsHigh(int leases, long shortestMillis, long longestMillis) {
		List<CompletableFuture<Lease>> many = request("many:", leases);
		this.world.slowDownMaster(Duration.ofNanos(10_000));
		this.world.delayMessages(Duration.ofMillis(shortestMillis), Duration.ofMillis(longestMillis));
		this.world.run(Duration.ofSeconds(5));
		List<CompletableFuture<Lease>> burst = request("burst:", LEASES);
		burst.forEach((lease) -> lease.thenAccept(Lease::closeAsync));
		this.world.run(Duration.ofSeconds(8));
		assertThat(many.stream().filter((lease) -> lease.isDone() && lease.join().isValid()).count()).isEqualTo(leases);
		assertThat(burst.stream().filter((lease) -> lease.isDone() && !lease.isCompletedExceptionally()).count())
			.isGreaterThan(500);
	}

	private List<CompletableFuture<Lease>> request(String prefix, int count) {
		LockOptions options = new LockOptions(PausedWorld.LEASE, Duration.ofMinutes(1));
		return IntStream.range(0, count)
			.mapToObj((i) -> this.locks.acquireAsync(List.of(prefix + i), options))
			.toList();
	}

	@Test
	void releasesThatTakeLongerThanALeaseDoNotDelayItsRenewal() {
		Lease renewed = acquire("renewed", Duration.ofSeconds(1));
		List<Lease> many = acquireManyAndSlowDown();
		List<CompletableFuture<Void>> releases = many.stream().map(Lease::closeAsync).toList();
		this.world.run(Duration.ofSeconds(3));
		assertThat(renewed.isValid()).isTrue();
		assertThat(releases).allMatch(CompletableFuture::isDone);
		assertThat(many).allMatch((lease) -> this.world.holder(lease.keys().get(0)) == null);
	}

	@ParameterizedTest
	@CsvSource({ "70, false", "70, true", "60000, false", "60000, true" })
	void closingTakesOneCallTimeoutEvenIfTheMasterIsSlowOrSuspended(long latencyMillis, boolean lost) {
		List<HeldLease> many = request("many:", 2000).stream().map((lease) -> (HeldLease) lease.join()).toList();
		this.world.slowDownMaster(Duration.ofNanos(1));
		this.world.delayMessages(Duration.ofMillis(latencyMillis), Duration.ofMillis(latencyMillis));
		request("late:", 1);
		this.world.run(Duration.ofSeconds(1));
		if (lost) {
			many.forEach(HeldLease::lose);
		}
		List<CompletableFuture<Void>> releases = many.stream().map(Lease::closeAsync).toList();
		this.world.run(Duration.ofMillis(100));
		assertThat(releases.stream().filter(CompletableFuture::isDone).count()).isEqualTo(many.size());
	}

	@Test
	void aLockThatWasJustClosedIsNotBusy() {
		acquireManyAndSlowDown().subList(0, 700).forEach(Lease::closeAsync);
		CompletableFuture<Lease> again = this.locks.acquireAsync(List.of("many:699"),
				new LockOptions(PausedWorld.LEASE, Duration.ZERO));
		this.world.run(Duration.ofSeconds(1));
		assertThat(again).isCompleted();
	}

	@Test
	void theShutdownSendsAllWaitingReleases() {
		List<Lease> many = acquireManyAndSlowDown();
		many.forEach(Lease::closeAsync);
		this.locks.close();
		assertThat(many).allMatch((lease) -> this.world.holder(lease.keys().get(0)) == null);
	}

	private List<Lease> acquireManyAndSlowDown() {
		List<Lease> many = IntStream.range(0, LEASES).mapToObj((i) -> acquire("many:" + i, PausedWorld.LEASE)).toList();
		this.world.slowDownMaster(Duration.ofSeconds(2).dividedBy(LEASES));
		return many;
	}

	private Lease acquire(String key, Duration lease) {
		return this.locks.acquireAsync(List.of(key), new LockOptions(lease, Duration.ZERO)).join();
	}

}
