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
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

import io.github.redlock.Lease;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests that the order of waiting processes does not depend on their wall clocks (L4).
 */
class ClientClockTests {

	private static final Duration FAST = Duration.ofNanos(10_000);

	private static final Duration WORK = Duration.ofMillis(10);

	private static final Duration HOUR = Duration.ofHours(1);

	private static final LockOptions PATIENT = new LockOptions(Duration.ofSeconds(10), Duration.ofMinutes(1));

	private final PausedWorld world = new PausedWorld();

	private final Fleet fleet = new Fleet(this.world, FAST, FAST, FAST);

	private final List<QuorumLocks> holders = new ArrayList<>();

	@ParameterizedTest
	@ValueSource(longs = { -3600, -1, 1, 3600 })
	void processesAreServedInTheOrderOfTheirArrival(long secondsAhead) {
		List<QuorumLocks> processes = new ArrayList<>(this.fleet.start(4));
		processes.add(2, this.fleet.startWithClockAhead(Duration.ofSeconds(secondsAhead)));
		Collections.rotate(processes, -1);
		for (QuorumLocks process : processes) {
			lockOnce(process);
			this.world.run(Duration.ofMillis(1));
		}
		this.world.run(Duration.ofSeconds(1));
		assertThat(this.holders).isEqualTo(processes);
	}

	@Test
	void processesHaveEqualShares() {
		List<QuorumLocks> processes = Stream.of(HOUR.negated(), Duration.ZERO, HOUR)
			.map(this.fleet::startWithClockAhead)
			.toList();
		processes.forEach(this::lockRepeatedly);
		this.world.run(Duration.ofSeconds(10));
		List<Integer> shares = processes.stream().map((each) -> Collections.frequency(this.holders, each)).toList();
		assertThat(Collections.min(shares)).isGreaterThan(250).isGreaterThanOrEqualTo(Collections.max(shares) - 1);
	}

	private void lockRepeatedly(QuorumLocks process) {
		lockOnce(process).thenRun(() -> lockRepeatedly(process));
	}

	private CompletableFuture<Void> lockOnce(QuorumLocks process) {
		return process.acquireAsync(List.of("a"), PATIENT).thenCompose((lease) -> work(process, lease));
	}

	private CompletableFuture<Void> work(QuorumLocks process, Lease lease) {
		this.holders.add(process);
		CompletableFuture<Void> worked = new CompletableFuture<>();
		this.world.schedule(() -> worked.complete(null), WORK);
		return worked.thenCompose((ended) -> lease.closeAsync());
	}

}
