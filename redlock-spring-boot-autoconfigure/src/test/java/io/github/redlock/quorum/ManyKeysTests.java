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
import java.time.temporal.ChronoUnit;
import java.util.AbstractList;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;

import io.github.redlock.Lease;
import io.github.redlock.LockBusyException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

/**
 * Tests that callers with many keys delay renewals neither on the event loop nor on the
 * masters.
 */
class ManyKeysTests {

	private static final int KEYS = 1000;

	/** Quadratic work would read each key 500 times. */
	private static final int MAX_READS_PER_KEY = 100;

	private static final LockOptions PATIENT = new LockOptions(PausedWorld.LEASE, Duration.ofMinutes(1));

	private final PausedWorld world = new PausedWorld();

	private final QuorumLocks process = this.world.process();

	private final CountingKeys keys = new CountingKeys();

	@ParameterizedTest
	@ValueSource(booleans = { true, false })
	void succeedsAHolderInLinearTime(boolean sameLease) {
		LockOptions options = sameLease ? PATIENT : PATIENT.withLease(Duration.ofSeconds(1));
		Lease holder = this.process.acquireAsync(new CountingKeys(), options).join();
		CompletableFuture<Lease> next = this.process.acquireAsync(this.keys, PATIENT);
		holder.closeAsync();
		assertThat(next).isCompleted();
		assertThat(this.keys.reads / KEYS).isBetween(1, MAX_READS_PER_KEY);
	}

	@Test
	void givesUpBehindAWaitingCallerInLinearTime() {
		waitForAnotherProcess();
		assertThat(this.process.acquireAsync(this.keys, PATIENT.withWaitFor(Duration.ZERO))).isCompletedExceptionally();
		assertThat(this.keys.reads / KEYS).isBetween(1, MAX_READS_PER_KEY);
	}

	@Test
	void succeedsACancelledCallerInLinearTime() {
		CompletableFuture<Lease> first = waitForAnotherProcess();
		this.process.acquireAsync(this.keys, PATIENT);
		first.cancel(false);
		assertThat(this.keys.reads / KEYS).isBetween(1, MAX_READS_PER_KEY);
	}

	@Test
	void waitsForOneHolderOfEachKeyInLinearTime() {
		List<Lease> holders = new CountingKeys().stream()
			.map((key) -> this.process.acquireAsync(List.of(key), PATIENT).join())
			.toList();
		CompletableFuture<Lease> next = this.process.acquireAsync(this.keys, PATIENT);
		holders.forEach(Lease::closeAsync);
		assertThat(next).isCompleted();
		assertThat(this.keys.reads / KEYS).isBetween(1, MAX_READS_PER_KEY);
	}

	@Test
	void callersThatGiveUpDoNotReadAllKeysOfAQueuedCallerAhead() {
		this.process.acquireAsync(List.of("key:" + (KEYS - 1)), PATIENT).join();
		this.process.acquireAsync(this.keys, PATIENT);
		for (int caller = 0; caller < KEYS; caller++) {
			assertThat(this.process.acquireAsync(List.of("key:0"), PATIENT.withWaitFor(Duration.ZERO)))
				.isCompletedExceptionally();
		}
		assertThat(this.keys.reads / KEYS).isBetween(1, MAX_READS_PER_KEY);
	}

	@Test
	void callersThatAreCancelledTogetherBeginNoRound() {
		List<CompletableFuture<Lease>> cancelled = new ArrayList<>(List.of(waitForAnotherProcess()));
		IntStream.range(0, 300).forEach((i) -> cancelled.add(this.process.acquireAsync(this.keys, PATIENT)));
		CompletableFuture<Lease> last = this.process.acquireAsync(List.of("key:1"), PATIENT);
		int before = this.world.requests();
		this.world.whileLoopIsBusy(this.process, () -> cancelled.forEach((caller) -> caller.cancel(false)));
		assertThat(last).isCompleted();
		assertThat(this.world.requests() - before).isOne();
		assertThat(this.world.waiting("key:0")).isEmpty();
	}

	@Test
	void aFailedAcquisitionListsTenKeysInItsMessage() {
		waitForAnotherProcess();
		assertThatExceptionOfType(LockBusyException.class)
			.isThrownBy(() -> this.process.acquire(this.keys, PATIENT.withWaitFor(Duration.ZERO)))
			.withMessageStartingWith("The lock on [key:0], one of [key:0, key:1, ")
			.withMessageContaining(", key:9] and 990 more, is held ")
			.satisfies((busy) -> assertThat(busy.getKeys()).hasSize(KEYS));
	}

	@ParameterizedTest
	@CsvSource({ "1000, 70", "1000, 100", "1000, 200", "300, 300", "100, 800" })
	void requestsThatTakeLongerThanTheNodeTimeoutCostNoLease(int keys, long microsPerKey) {
		Lease renewed = this.process.acquireAsync(List.of("renewed"), PATIENT.withLease(Duration.ofSeconds(2))).join();
		this.world.slowDownMaster(Duration.ofNanos(1));
		this.world.slowDownEachKey(Duration.of(microsPerKey, ChronoUnit.MICROS));
		for (int caller = 0; caller < 30; caller++) {
			String prefix = caller + ":";
			this.process.acquireAsync(IntStream.range(0, keys).mapToObj((i) -> prefix + i).toList(), PATIENT)
				.thenAccept(Lease::closeAsync);
		}
		this.world.run(Duration.ofSeconds(10));
		assertThat(renewed.isValid()).isTrue();
	}

	@Test
	void aLostRequestDoesNotHoldBackLaterOnes() {
		this.world.loseNextAcquisition();
		CompletableFuture<Lease> later = askOnceAfterManyKeysHaveTimedOut();
		this.world.run(Duration.ofMillis(20));
		assertThat(later).isCompleted();
	}

	@Test
	void aMasterThatHangsDoesNotKeepLaterCallersWaiting() {
		this.world.slowDownMaster(Duration.ofMinutes(1));
		CompletableFuture<Lease> later = askOnceAfterManyKeysHaveTimedOut();
		this.world.run(Duration.ofMillis(150));
		assertThat(later).isCompletedExceptionally();
	}

	@Test
	void otherTasksRunWhileTheWaitingCallersAreListed() {
		waitForAnotherProcess();
		IntStream.range(0, 9).forEach((i) -> this.process.acquireAsync(this.keys, PATIENT));
		this.keys.reads = 0;
		AtomicInteger readsBeforeTask = new AtomicInteger();
		this.keys.nextRead = new CompletableFuture<>();
		this.keys.nextRead.thenRunAsync(() -> readsBeforeTask.set(this.keys.reads), this.world.loop(this.process));
		assertThat(this.process.waiting()).hasSize(10);
		assertThat(readsBeforeTask).hasValueBetween(1, this.keys.reads / 2);
	}

	private CompletableFuture<Lease> askOnceAfterManyKeysHaveTimedOut() {
		LockOptions once = PATIENT.withWaitFor(Duration.ZERO);
		CompletableFuture<Lease> many = this.process.acquireAsync(this.keys, once);
		this.world.run(Duration.ofMillis(70));
		assertThat(many).isCompletedExceptionally();
		return this.process.acquireAsync(List.of("other"), once);
	}

	private CompletableFuture<Lease> waitForAnotherProcess() {
		assertThat(this.world.process().acquireAsync(List.of("key:0"), PATIENT)).isCompleted();
		return this.process.acquireAsync(new CountingKeys(), PATIENT);
	}

	private static final class CountingKeys extends AbstractList<String> {

		private int reads;

		private CompletableFuture<Integer> nextRead = new CompletableFuture<>();

		@Override
		public String get(int index) {
			this.reads++;
			this.nextRead.complete(index);
			return "key:" + index;
		}

		@Override
		public int size() {
			return KEYS;
		}

	}

}
