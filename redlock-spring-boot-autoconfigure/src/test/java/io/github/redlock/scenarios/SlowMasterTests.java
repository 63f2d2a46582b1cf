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

package io.github.redlock.scenarios;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import io.github.redlock.Lease;
import io.github.redlock.autoconfigure.MasterProbe;
import io.github.redlock.test.EmbeddedRedLock;
import io.github.redlock.test.RedisMaster;
import io.github.redlock.test.RedisMasters;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * Tests for masters that answer later than the others.
 */
@EmbeddedRedLock
class SlowMasterTests {

	private static final int TURNS = 100;

	private static final int WARM_UPS = 30;

	private static final int MEASUREMENTS = 36;

	private final RedisMasters masters;

	SlowMasterTests(RedisMasters masters) {
		this.masters = masters;
	}

	@Test
	@Tag("long")
	void oneSlowMasterHardlyDelaysContendingInstances() {
		List<Wire> wires = IntStream.range(0, this.masters.size())
			.mapToObj((i) -> new Wire(this.masters.get(i)))
			.toList();
		String nodes = wires.stream().map(Wire::address).collect(Collectors.joining(","));
		try (Instance one = Instance.start(nodes, "redlock.node-timeout=100ms");
				Instance other = Instance.start(nodes, "redlock.node-timeout=100ms")) {
			// in cold code, the time of the processes hides that of the slow master
			IntStream.range(0, WARM_UPS).forEach((i) -> turns(one, other));
			Duration usual = Duration.ZERO;
			Duration slow = Duration.ZERO;
			for (int i = 0; i < MEASUREMENTS; i++) {
				Wire wire = wires.get(i % wires.size());
				usual = usual.plus(turns(one, other));
				wire.delayAnswers(Duration.ofMillis(80));
				slow = slow.plus(turns(one, other));
				wire.delayAnswers(Duration.ZERO);
			}
			System.out.printf("contended turns: %d ms, with a slow master %d ms%n", usual.toMillis(), slow.toMillis());
			assertThat(slow).isLessThan(usual.multipliedBy(3).dividedBy(2));
		}
		finally {
			wires.forEach(Wire::close);
		}
	}

	@Test
	void renewsTheLeaseEvenIfMostMastersAnswerLate() {
		try (Wire first = new Wire(this.masters.get(0)); Wire second = new Wire(this.masters.get(1))) {
			String nodes = first.address() + "," + second.address() + "," + this.masters.get(2).address();
			try (Instance instance = Instance.start(nodes, "redlock.node-timeout=100ms");
					Lease lease = instance.lock("kept").lease(Duration.ofSeconds(2)).acquire()) {
				first.delayAnswers(Duration.ofMillis(150));
				second.delayAnswers(Duration.ofMillis(150));
				await().during(Duration.ofSeconds(4)).atMost(Duration.ofSeconds(8)).until(lease::isValid);
			}
		}
	}

	@ParameterizedTest
	@ValueSource(booleans = { false, true })
	void newMastersGrantLocksEvenIfOneMissesEveryTimeout(boolean full) {
		try (RedisMasters blank = RedisMasters.start(3); Wire wire = new Wire(blank.get(2))) {
			blank.forEach(RedisMaster::wipe);
			wire.delayAnswers(Duration.ofMillis(80));
			MasterProbe.of(blank.get(2)).command("CONFIG", "SET", "maxmemory", full ? "1" : "0");
			String nodes = blank.get(0).address() + "," + blank.get(1).address() + "," + wire.address();
			try (Instance instance = Instance.start(nodes, "redlock.node-timeout=50ms")) {
				assertThat(instance.lock("a").waitFor(Duration.ofSeconds(3)).call(() -> true)).isTrue();
			}
		}
	}

	private static Duration turns(Instance... instances) {
		long start = System.nanoTime();
		Stream.of(instances)
			.map((instance) -> CompletableFuture.runAsync(() -> IntStream.range(0, TURNS).forEach((i) -> {
				try (Lease lease = instance.lock("contended").waitFor(Duration.ofMinutes(1)).acquire()) {
					assertThat(lease.isValid()).isTrue();
				}
			})))
			.toList()
			.forEach(CompletableFuture::join);
		return Duration.ofNanos(System.nanoTime() - start);
	}

}
