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
import java.util.LongSummaryStatistics;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;

import io.github.redlock.Lease;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests for split votes that a slow master could decide.
 */
@Tag("slow")
class SplitVoteTests {

	private static final int PROCESSES = 4;

	private static final int CALLERS = 50;

	private static final int KEYS = 50;

	private static final Duration SCRIPT = Duration.ofNanos(30_000);

	private static final Duration WORK = Duration.ofNanos(50_000);

	private static final Duration LONGEST_BREAK = Duration.ofMillis(2);

	private static final LockOptions PATIENT = new LockOptions(PausedWorld.LEASE, Duration.ofMinutes(1));

	@Test
	void backloggedMasterHardlyReducesTheThroughput() {
		LongSummaryStatistics healthy = new Workload().waits(Duration.ZERO);
		LongSummaryStatistics backlogged = new Workload().waits(Duration.ofMillis(45));
		System.out.printf("split votes: %d leases, longest wait %d ms; with a slow master %d, %d ms%n",
				healthy.getCount(), healthy.getMax(), backlogged.getCount(), backlogged.getMax());
		assertThat(backlogged.getCount()).isGreaterThan(healthy.getCount() * 9 / 10);
		assertThat(backlogged.getMax()).isLessThan(100);
	}

	// nothing announces the lock, and the request to the slow master is withdrawn unsent
	@Test
	void callerRetriesSoonIfTheDecidingMasterWasNeverAsked() {
		PausedWorld world = new PausedWorld();
		Fleet fleet = new Fleet(world, SCRIPT, SCRIPT, SCRIPT);
		QuorumLocks process = fleet.start(1).get(0);
		fleet.orphanGrant(0, List.of("a"));
		fleet.addLatency(2, Duration.ofMillis(10));
		for (String key : List.of("these", "fill", "its window")) {
			process.acquireAsync(List.of(key), PATIENT);
			world.run(Duration.ofMillis(1));
		}
		CompletableFuture<Lease> lease = process.acquireAsync(List.of("a"), PATIENT);
		world.run(Duration.ofMillis(100));
		assertThat(lease).isCompleted();
	}

	private static final class Workload {

		private final PausedWorld world = new PausedWorld();

		// with this seed, votes are split twice in a row
		private final Random random = new Random(8);

		private final LongSummaryStatistics waitMillis = new LongSummaryStatistics();

		LongSummaryStatistics waits(Duration latencyOfOneMaster) {
			Fleet fleet = new Fleet(this.world, SCRIPT, SCRIPT, SCRIPT);
			List<QuorumLocks> processes = fleet.start(PROCESSES);
			fleet.addLatency(0, latencyOfOneMaster);
			processes.forEach((process) -> IntStream.range(0, CALLERS).forEach((caller) -> callAfterABreak(process)));
			this.world.run(Duration.ofSeconds(2));
			return this.waitMillis;
		}

		private void callAfterABreak(QuorumLocks process) {
			this.world.schedule(() -> call(process), Duration.ofNanos(this.random.nextLong(LONGEST_BREAK.toNanos())));
		}

		private void call(QuorumLocks process) {
			long start = this.world.nanoTime();
			process.acquireAsync(List.of("key " + this.random.nextInt(KEYS)), PATIENT).thenAccept((lease) -> {
				this.waitMillis.accept(Duration.ofNanos(this.world.nanoTime() - start).toMillis());
				this.world.schedule(() -> lease.closeAsync().thenRun(() -> callAfterABreak(process)), WORK);
			});
		}

	}

}
