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
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.IntStream;

import io.github.redlock.Lease;
import io.github.redlock.LockBusyException;
import io.github.redlock.QuorumUnavailableException.Reason;
import io.github.redlock.quorum.master.MasterStatus;
import io.github.redlock.quorum.master.MasterStatus.Condition;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests for a process that is paused at any line: every waiter finishes, nothing is left
 * behind, and no two callers hold a lock. The system property {@code pauses.interval}
 * sets the interval between the tested lines.
 */
class PauseTests {

	private static final List<Duration> PAUSES = List.of(Duration.ofMillis(3), Duration.ofMillis(60),
			Duration.ofMillis(1500), Duration.ofMinutes(1));

	/** Testing each reading of the clock takes a while, so a short run skips some. */
	private static final int INTERVAL = Integer.getInteger("pauses.interval", 29);

	@Test
	@Tag("scalable")
	@Tag("slow")
	void everyWaiterFinishesAndNothingIsLeftBehind() {
		List<String> wrong = new ArrayList<>();
		long runs = 0;
		for (Duration pause : PAUSES) {
			for (int seed = 0; seed < 2; seed++) {
				long reads = 1;
				for (long read = 1; read <= reads; read += INTERVAL) {
					Crowd crowd = new Crowd(seed);
					crowd.world.pauseAt(read, pause);
					crowd.work();
					reads = Math.min(crowd.world.reads(), 1000);
					String when = "seed %d, %s at reading %d: ".formatted(seed, pause, read);
					crowd.wrong().forEach((what) -> wrong.add(when + what));
					runs++;
				}
			}
		}
		assertThat(runs).isGreaterThan(2000 / INTERVAL);
		assertThat(wrong).isEmpty();
	}

	@Test
	void releasesALockThatIsGrantedTooLate() {
		Set<String> failures = new HashSet<>();
		for (long read = 1; read <= 100; read++) {
			PausedWorld world = new PausedWorld();
			QuorumLocks locks = world.process();
			world.pauseAt(read, PausedWorld.LEASE);
			CompletableFuture<Lease> acquired = acquireOnce(locks);
			world.run(Duration.ofMillis(100));
			if (acquired.isCompletedExceptionally()) {
				failures.add(acquired.handle((lease, failure) -> failure.getMessage()).join());
				assertThat(world.holder("a")).isNull();
			}
			else {
				assertThat(acquired).isCompleted();
			}
		}
		assertThat(failures).anyMatch((failure) -> failure.contains("granted too late"));
	}

	@Test
	void pauseWithinTheLeaseFailsNoCall() {
		assertThat(failuresAfterAPause(Duration.ofSeconds(2), PauseTests::acquireOnce)).isEmpty();
	}

	@ParameterizedTest
	@CsvSource({ "PT0S, PT0.1S", "PT0S, PT3S", "PT2S, PT1.999S", "PT2S, PT3S" })
	void pauseDuringABurstIsNotReportedAsAnOverload(Duration waitTime, Duration pause) {
		for (long read = 1; read <= 5000; read += 5 * INTERVAL) {
			PausedWorld world = new PausedWorld();
			QuorumLocks locks = world.process();
			world.slowDownMaster(Duration.ofNanos(100_000));
			world.pauseAt(read, pause);
			List<CompletableFuture<Lease>> burst = burst(locks, waitTime);
			assertThat(world.waitingRounds(locks)).isPositive();
			world.run(pause.plusSeconds(1));
			assertThat(burst).as("pause at reading %d", read).allSatisfy((call) -> assertThat(call).isCompleted());
		}
	}

	@Test
	void pauseDuringABurstIsNotReportedAsAnOverloadBehindAnotherCaller() {
		PausedWorld world = new PausedWorld();
		QuorumLocks locks = world.process();
		world.slowDownMaster(Duration.ofNanos(100_000));
		burst(locks, Duration.ZERO);
		List<CompletableFuture<Lease>> behind = burst(locks, Duration.ZERO);
		world.pause(Duration.ofSeconds(1));
		world.run(Duration.ofSeconds(1));
		assertThat(behind).extracting(CompletableFuture::exceptionNow).hasOnlyElementsOfType(LockBusyException.class);
	}

	@ParameterizedTest
	@ValueSource(strings = { "PT10S", "PT10M" })
	void pauseBeyondTheLeaseIsNotReportedAsAMissingQuorum(Duration pause) {
		List<Throwable> failures = failuresAfterAPause(pause, PauseTests::acquireOnce);
		failures.addAll(failuresAfterAPause(pause, PauseTests::acquireBehindAnother));
		assertThat(failures).filteredOn((failure) -> !(failure instanceof LockBusyException))
			.isNotEmpty()
			.allSatisfy((failure) -> assertThat(failure).hasFieldOrPropertyWithValue("reason", Reason.LEASE_ENDED));
	}

	@Test
	void pauseFailsNoInspection() {
		assertThat(failuresAfterAPause(Duration.ofMinutes(1), (locks) -> locks.inspect("a"))).isEmpty();
	}

	@Test
	void pauseFailsNoInspectionThatWaitsBehindOthers() {
		PausedWorld world = new PausedWorld();
		QuorumLocks locks = world.process();
		world.slowDownMaster(Duration.ofNanos(100_000));
		var inspections = IntStream.range(0, 200).mapToObj((key) -> locks.inspect("key" + key)).toList();
		world.pause(Duration.ofMinutes(1));
		world.run(Duration.ofSeconds(1));
		assertThat(inspections).allSatisfy((inspection) -> assertThat(inspection).isCompleted());
	}

	@Test
	void pauseMakesNoMasterLookUnhealthy() {
		assertThat(failuresAfterAPause(Duration.ofMinutes(1), (locks) -> locks.checkMasters()
			.thenAccept(
					(statuses) -> assertThat(statuses).extracting(MasterStatus::condition).containsOnly(Condition.UP))))
			.isEmpty();
	}

	private static List<CompletableFuture<Lease>> burst(QuorumLocks locks, Duration waitTime) {
		LockOptions options = new LockOptions(PausedWorld.LEASE, waitTime);
		return IntStream.range(0, 200).mapToObj((key) -> locks.acquireAsync(List.of("key" + key), options)).toList();
	}

	private static CompletableFuture<Lease> acquireOnce(QuorumLocks locks) {
		return locks.acquireAsync(List.of("a"), new LockOptions(PausedWorld.LEASE, Duration.ZERO));
	}

	private static CompletableFuture<Lease> acquireBehindAnother(QuorumLocks locks) {
		locks.acquireAsync(List.of("a"), new LockOptions(PausedWorld.LEASE, Duration.ofHours(1)))
			.thenAccept(Lease::closeAsync);
		return acquireOnce(locks);
	}

	/**
	 * Make a call on three healthy masters, with a pause at each reading in turn.
	 */
	private static List<Throwable> failuresAfterAPause(Duration pause,
			Function<QuorumLocks, CompletableFuture<?>> call) {
		List<Throwable> failures = new ArrayList<>();
		for (long read = 1; read <= 100; read++) {
			PausedWorld world = new PausedWorld();
			world.addFastMasters();
			QuorumLocks locks = world.process();
			world.pauseAt(read, pause);
			CompletableFuture<?> result = call.apply(locks);
			world.run(Duration.ofSeconds(1));
			assertThat(result).isDone();
			if (result.isCompletedExceptionally()) {
				failures.add(result.exceptionNow());
			}
		}
		return failures;
	}

	@Test
	void copiesOfARunningProcessDoNotHoldTheSameLock() {
		PausedWorld world = new PausedWorld();
		List<QuorumLocks> copies = List.of(world.process(1), world.process(1));
		world.run(Duration.ofSeconds(2));
		List<CompletableFuture<Lease>> acquired = copies.stream().map((copy) -> {
			CompletableFuture<Lease> lease = acquireOnce(copy);
			world.run(Duration.ofMillis(100));
			return lease;
		}).toList();
		assertThat(acquired.get(0)).isCompleted();
		assertThat(acquired.get(1)).isCompletedExceptionally();
	}

	/**
	 * Many callers in two processes that contend for one or two keys.
	 */
	private static final class Crowd {

		private final PausedWorld world = new PausedWorld();

		private final Random random;

		private final List<CompletableFuture<Lease>> acquisitions = new ArrayList<>();

		private final List<Lease> held = new ArrayList<>();

		private final List<String> wrong = new ArrayList<>();

		private Crowd(int seed) {
			this.random = new Random(seed);
		}

		void work() {
			List<QuorumLocks> processes = List.of(this.world.process(), this.world.process());
			for (int i = 0; i < 40; i++) {
				QuorumLocks locks = processes.get((this.random.nextInt(4) == 0) ? 1 : 0);
				List<String> keys = (this.random.nextInt(5) == 0) ? List.of("a", "b") : List.of("a");
				LockOptions options = options();
				Duration work = millis(20);
				Duration waitTime = millis((this.random.nextInt(6) == 0) ? 200 : 100_000);
				this.world.schedule(() -> acquire(locks, keys, options, work, waitTime), millis(200));
			}
			this.world.run(Duration.ofMinutes(3));
		}

		private Duration millis(int bound) {
			return Duration.ofMillis(this.random.nextInt(bound));
		}

		private LockOptions options() {
			Duration atLeast = (this.random.nextInt(5) == 0) ? millis(150) : Duration.ZERO;
			Duration maxHold = (this.random.nextInt(8) == 0) ? Duration.ofSeconds(2) : null;
			return new LockOptions(PausedWorld.LEASE, millis(1200), this.random.nextBoolean(), atLeast, maxHold, null);
		}

		private void acquire(QuorumLocks locks, List<String> keys, LockOptions options, Duration work,
				Duration waitTime) {
			CompletableFuture<Lease> future = locks.acquireAsync(keys, options);
			this.acquisitions.add(future);
			this.world.schedule(() -> future.cancel(false), waitTime);
			future.thenAccept((lease) -> {
				this.held.add(lease);
				if (this.held.stream().filter(Lease::isValid).count() > 1) {
					this.wrong.add("two valid leases: " + this.held);
				}
				this.world.schedule(() -> {
					this.held.remove(lease);
					lease.close();
				}, work);
			});
		}

		List<String> wrong() {
			long waiting = this.acquisitions.stream().filter((future) -> !future.isDone()).count();
			if (waiting > 0) {
				this.wrong.add(waiting + " still wait");
			}
			if (!this.world.leftovers().isEmpty()) {
				this.wrong.add("left: " + this.world.leftovers());
			}
			return this.wrong;
		}

	}

}
