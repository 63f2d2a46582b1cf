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
import java.util.UUID;
import java.util.stream.IntStream;

import io.github.redlock.Lease;
import io.github.redlock.LockBusyException;
import io.github.redlock.autoconfigure.MasterProbe;
import io.github.redlock.quorum.master.LockRequest;
import io.github.redlock.test.EmbeddedRedLock;
import io.github.redlock.test.RedisMasters;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

/**
 * Tests for callers that encounter what a crashed instance has left on the masters: its
 * place in a queue, or its lock on a minority.
 */
@EmbeddedRedLock
class CrashedInstanceTests {

	private final String key = UUID.randomUUID().toString();

	private final String held = this.key + ":held";

	private final RedisMasters masters;

	CrashedInstanceTests(RedisMasters masters) {
		this.masters = masters;
	}

	@ParameterizedTest
	@CsvSource({ "200ms, 1", "200ms, 6", "200ms, 30", "3s, 1" })
	@Tag("long")
	void singleAttemptOutlastsTheReservationsOfCrashedWaiters(String nodeTimeout, int waiters) {
		try (Instance instance = Instance.start(this.masters.nodes(), "redlock.node-timeout=" + nodeTimeout)) {
			IntStream.rangeClosed(1, waiters).forEach(this::queueCrashedProcess);
			assertThat(instance.lock(this.key).waitFor(Duration.ZERO).call(() -> true)).isTrue();
		}
	}

	@ParameterizedTest
	@CsvSource({ "0, 0", "10, 0", "0, 1", "0, 6" })
	@Tag("long")
	void slowMasterDecidesAgainstAnOrphanedLock(int waitSeconds, int waiters) {
		orphanLock();
		try (Wire slow = new Wire(this.masters.get(2));
				Instance instance = Instance.start(nodesWith(slow), "redlock.node-timeout=2s")) {
			IntStream.rangeClosed(1, waiters).forEach(this::queueCrashedProcess);
			slow.delayAnswers(Duration.ofMillis(700));
			assertThat(instance.lock(this.key).waitFor(Duration.ofSeconds(waitSeconds)).call(() -> true)).isTrue();
		}
	}

	@Test
	void orphanedLockOnOneOfSeveralKeysIsNotReportedAsTheHolder() {
		assertThat(attemptOrphanedAndHeldKey(Duration.ofMillis(100), this.held, this.key).getHolder())
			.isEqualTo("holder");
	}

	@Test
	void inspectionDoesNotGuessBetweenAnOrphanedLockAndTheHolder() {
		orphanLock();
		try (Wire third = new Wire(this.masters.get(2));
				Instance instance = Instance.start(nodesWith(third), "redlock.node-timeout=1s");
				Instance holder = Instance.start(this.masters.nodes(), "redlock.instance-name=holder");
				Lease lease = holder.lock(this.key).acquire()) {
			assertThat(instance.client().inspect(this.key).orElseThrow().instance()).isEqualTo("holder");
			third.delayAnswers(Duration.ofSeconds(3));
			assertThat(instance.client().inspect(this.key).orElseThrow().instance()).isNull();
		}
	}

	@Test
	void singleAttemptEndsOnceAMajorityNamesTheHolderOfTheLastKey() {
		assertThat(attemptOrphanedAndHeldKey(Duration.ofSeconds(3), this.key, this.held))
			.hasMessageContaining("is held by holder")
			.hasMessageEndingWith(" and 1 round");
	}

	private LockBusyException attemptOrphanedAndHeldKey(Duration delayOfThirdMaster, String... keys) {
		orphanLock();
		try (Wire third = new Wire(this.masters.get(2));
				Instance instance = Instance.start(nodesWith(third), "redlock.node-timeout=1s");
				Instance holder = Instance.start(this.masters.nodes(), "redlock.instance-name=holder");
				Lease lease = holder.lock(this.held).acquire()) {
			holder.awaitMasters();
			third.delayAnswers(delayOfThirdMaster);
			return assertThatExceptionOfType(LockBusyException.class)
				.isThrownBy(() -> instance.lock(keys).waitFor(Duration.ZERO).acquire())
				.actual();
		}
	}

	private void queueCrashedProcess(int ticket) {
		String process = LockRequest.processName(ticket, Duration.ofMillis(100));
		String deadline = Long.toString((System.currentTimeMillis() + 10_000) * 1000);
		this.masters.forEach((master) -> {
			MasterProbe.of(master).command("ZADD", "redlock:queue:" + stored(), Integer.toString(ticket), process);
			MasterProbe.of(master).command("ZADD", "redlock:deadline:" + stored(), deadline, process);
		});
	}

	private void orphanLock() {
		MasterProbe first = MasterProbe.of(this.masters.get(0));
		first.command("HSET", stored(), "f".repeat(32), "600000 crashed");
		first.command("PEXPIRE", stored(), "600000");
	}

	private String stored() {
		return TwoInstances.stored(this.key);
	}

	private String nodesWith(Wire third) {
		return String.join(",", this.masters.get(0).address(), this.masters.get(1).address(), third.address());
	}

}
