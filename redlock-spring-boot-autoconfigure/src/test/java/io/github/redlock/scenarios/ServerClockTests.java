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
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;

import io.github.redlock.Lease;
import io.github.redlock.QuorumUnavailableException;
import io.github.redlock.autoconfigure.MasterProbe;
import io.github.redlock.test.RedisMaster;
import io.github.redlock.test.RedisMasters;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * Tests that setting the clock of a real server never causes a second grant, a smaller
 * token or a permanently locked key. The system property {@code clocks.races} sets the
 * number of races.
 */
@Tag("long")
class ServerClockTests {

	private static final int RACES = Integer.getInteger("clocks.races", 20);

	private static final Duration LEASE = Duration.ofSeconds(1);

	private static ServerClocks clocks;

	@BeforeAll
	static void compile() {
		clocks = new ServerClocks();
		Assumptions.assumeTrue(clocks.areSettable(), "there is no C compiler to make clocks that can be set");
	}

	@AfterAll
	static void delete() {
		if (clocks != null) {
			clocks.close();
		}
	}

	@ParameterizedTest
	@ValueSource(booleans = { false, true })
	void clockStepAfterAContendedGrantCausesNoSecondLease(boolean renew) throws Exception {
		int twice = 0;
		try (RedisMasters masters = start(3);
				Instance one = instance(masters, "redlock.max-lease=1s");
				Instance other = instance(masters, "redlock.max-lease=1s")) {
			one.lock("warm-up").acquire().close();
			Duration[] ahead = { Duration.ZERO, Duration.ZERO, Duration.ZERO };
			for (int race = 0; race < RACES; race++) {
				await().atMost(Duration.ofSeconds(5)).until(() -> allVote(masters));
				CompletableFuture<Lease> first = contend(one, "race-" + race, renew);
				CompletableFuture<Lease> second = contend(other, "race-" + race, renew);
				Lease winner = (Lease) CompletableFuture.anyOf(first, second).get(5, TimeUnit.SECONDS);
				int set = race % ahead.length;
				ahead[set] = ahead[set].plus(LEASE);
				clocks.set(masters.get(set), ahead[set]);
				CompletableFuture<Lease> late = (first.getNow(null) == winner) ? second : first;
				long end = System.nanoTime() + LEASE.toNanos() * 9 / 10;
				while (System.nanoTime() < end && !late.isDone()) {
					TimeUnit.MILLISECONDS.sleep(1);
				}
				twice += (late.isDone() && winner.isValid() && late.join().isValid()) ? 1 : 0;
				winner.close();
				late.get(10, TimeUnit.SECONDS).close();
			}
		}
		System.out.printf("clocks: %d races, renew = %s: %d times two valid leases%n", RACES, renew, twice);
		assertThat(twice).isZero();
	}

	private static CompletableFuture<Lease> contend(Instance instance, String key, boolean renew) {
		return instance.lock(key).lease(LEASE).waitFor(Duration.ofSeconds(10)).renew(renew).acquireAsync();
	}

	private static boolean allVote(RedisMasters masters) {
		for (RedisMaster master : masters) {
			String member = MasterProbe.of(master).command("GET", "redlock:member");
			if (member.isEmpty()) {
				return false;
			}
		}
		return true;
	}

	/**
	 * Restart a master that has the lock and whose clock is behind, while another master
	 * lacks the lock. Both could then grant it, unless the first one is in quarantine.
	 */
	@ParameterizedTest
	@CsvSource({ "false, false", "false, true", "true, false", "true, true" })
	void correctingAClockAfterARestartDoesNotShortenTheQuarantine(boolean keepsData, boolean atOnce) {
		try (RedisMasters masters = clocks.start(() -> RedisMasters.start(3, "appendonly yes", "appendfsync no"));
				Instance one = instance(masters);
				Instance other = instance(masters)) {
			other.lock("warm-up").acquire().close();
			Lease lease = one.lock("key").lease(Duration.ofSeconds(30)).renew(false).acquire();
			one.awaitMasters();
			MasterProbe.of(masters.get(1)).command("DEL", "lock:key");
			MasterProbe.of(masters.get(2)).command("DEL", "lock:key");
			clocks.set(masters.get(1), Duration.ofSeconds(-70));
			if (keepsData) {
				masters.get(1).restart();
			}
			else {
				masters.get(1).wipe();
			}
			if (!atOnce) {
				// by then, both have received a reply of the master
				await().pollDelay(Duration.ofSeconds(1))
					.until(() -> !MasterProbe.of(masters.get(1)).command("GET", "redlock:recovery").isEmpty());
			}
			clocks.set(masters.get(1), Duration.ZERO);
			assertNobodyElseGetsIt(other, lease, Duration.ofSeconds(4));
		}
	}

	@Test
	void correctingAClockDoesNotEndTheQuarantine() {
		try (RedisMasters masters = start(3); Instance instance = instance(masters)) {
			token(instance);
			clocks.set(masters.get(0), Duration.ofSeconds(-70));
			await().until(() -> !allVote(masters));
			clocks.set(masters.get(0), Duration.ZERO);
			await().pollInterval(Duration.ofMillis(5))
				.during(Duration.ofSeconds(4))
				.atMost(Duration.ofSeconds(5))
				.until(() -> {
					token(instance);
					return !allVote(masters);
				});
		}
	}

	/**
	 * Set the clock of the master that misses every timeout, or of another one.
	 */
	@ParameterizedTest
	@ValueSource(ints = { 1, 2 })
	void clockStepLeadsToOneQuarantineEvenIfAMasterMissesEveryTimeout(int set) {
		try (RedisMasters masters = start(3); Wire slow = new Wire(masters.get(1))) {
			String nodes = masters.get(0).address() + "," + slow.address() + "," + masters.get(2).address();
			try (Instance instance = Instance.start(nodes, "redlock.node-timeout=50ms", "redlock.max-lease=1s")) {
				token(instance);
				slow.delayAnswers(Duration.ofMillis(80));
				clocks.set(masters.get(set), Duration.ofSeconds(40));
				await().atMost(Duration.ofSeconds(5)).until(() -> !allVote(masters));
				await().atMost(Duration.ofSeconds(5)).until(() -> {
					attempt(instance).ifPresent(Lease::close);
					return allVote(masters);
				});
			}
		}
	}

	@Test
	void masterWhoseClockKeepsJumpingIsExcludedWithoutAFloodOfCheckups() {
		ScheduledExecutorService jumps = Executors.newSingleThreadScheduledExecutor();
		try (RedisMasters masters = start(3);
				Instance one = instance(masters, "redlock.max-lease=1s");
				Instance other = instance(masters, "redlock.max-lease=1s")) {
			List<Long> tokens = new ArrayList<>(List.of(token(one), token(other)));
			jumps.scheduleAtFixedRate(() -> clocks.set(masters.get(0), randomOffset()), 0, 200, TimeUnit.MICROSECONDS);
			await().atMost(Duration.ofSeconds(2)).until(() -> !allVote(masters));
			MasterProbe healthy = MasterProbe.of(masters.get(1));
			long polls = healthy.calls("time");
			await().during(Duration.ofSeconds(3)).until(() -> !allVote(masters) && healthy.calls("time") - polls < 100);
			for (int i = 0; i < 100; i++) {
				tokens.add(token(one));
				tokens.add(token(other));
			}
			assertThat(tokens).isSorted().doesNotHaveDuplicates();
			jumps.shutdown();
			await().until(jumps::isTerminated);
			clocks.set(masters.get(0), Duration.ZERO);
			await().atMost(Duration.ofSeconds(5)).until(() -> allVote(masters));
		}
		finally {
			jumps.shutdown();
		}
	}

	private static Duration randomOffset() {
		return Duration.ofMillis(ThreadLocalRandom.current().nextInt(-60_000, 60_000));
	}

	@Test
	void serverThatLostItsDataDoesNotVoteWhileAProcessKnowsIt() {
		try (RedisMasters masters = start(1); Instance one = instance(masters)) {
			Lease lease = one.lock("key").lease(Duration.ofSeconds(30)).renew(false).acquire();
			masters.get(0).wipe();
			try (Instance other = instance(masters)) {
				assertNobodyElseGetsIt(other, lease, Duration.ofSeconds(4));
			}
		}
	}

	private static void assertNobodyElseGetsIt(Instance other, Lease lease, Duration time) {
		long end = System.nanoTime() + time.toNanos();
		while (System.nanoTime() < end) {
			assertThat(attempt(other)).isEmpty();
			assertThat(lease.isValid()).isTrue();
		}
	}

	private static Optional<Lease> attempt(Instance instance) {
		try {
			return instance.lock("key").waitFor(Duration.ofMillis(50)).tryAcquire();
		}
		catch (QuorumUnavailableException ex) {
			return Optional.empty();
		}
	}

	@Test
	void clockThatIsBrieflyAYearAheadDoesNotRaiseTheTokens() {
		try (RedisMasters masters = start(3); Instance instance = instance(masters, "redlock.max-lease=1s")) {
			long before = token(instance);
			clocks.set(masters.get(0), Duration.ofDays(365));
			long during = token(instance);
			await().until(() -> !MasterProbe.of(masters.get(0)).command("GET", "redlock:recovery").isEmpty());
			long quarantined = token(instance);
			clocks.set(masters.get(0), Duration.ZERO);
			long after = token(instance);
			assertThat(after).isLessThan(TimeUnit.MILLISECONDS.toMicros(System.currentTimeMillis() + 1000));
			for (RedisMaster master : masters) {
				MasterProbe.of(master).command("DEL", "redlock:token:lock:key");
			}
			assertThat(new long[] { before, during, quarantined, after, token(instance) }).isSorted()
				.doesNotHaveDuplicates();
		}
	}

	private static long token(Instance instance) {
		try (Lease lease = instance.lock("key").lease(LEASE).acquire()) {
			return lease.token();
		}
	}

	@Test
	void masterVotesAgainAfterItsQuarantineIfItsClockIsSetBack() {
		try (RedisMasters masters = start(3); Instance instance = instance(masters, "redlock.max-lease=1s")) {
			token(instance);
			clocks.set(masters.get(0), Duration.ofHours(-1));
			await().until(() -> !allVote(masters));
			await().atMost(Duration.ofSeconds(4)).until(() -> {
				token(instance);
				return allVote(masters);
			});
		}
	}

	@Test
	void settingClocksBackDoesNotKeepAKeyLocked() {
		try (RedisMasters masters = start(3); Instance other = instance(masters)) {
			try (Instance one = instance(masters)) {
				one.lock("key").lease(Duration.ofSeconds(2)).acquire();
			}
			clocks.set(masters.get(0), Duration.ofMinutes(-10));
			clocks.set(masters.get(1), Duration.ofMinutes(-10));
			other.lock("key").waitFor(Duration.ofSeconds(6)).acquire().close();
		}
	}

	private static RedisMasters start(int count) {
		return clocks.start(() -> RedisMasters.start(count));
	}

	private static Instance instance(RedisMasters masters, String... properties) {
		return Instance.start(masters.nodes(), properties);
	}

}
