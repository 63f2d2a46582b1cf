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
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;

import io.github.redlock.Lease;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests for a process whose callers leave faster than the masters reply, as they do with
 * a timeout under overload. Its first caller is then always about to leave.
 */
class CancellationStormTests {

	private static final List<String> KEY = List.of("a");

	private static final LockOptions PATIENT = new LockOptions(Duration.ofSeconds(10), Duration.ofMinutes(1));

	private static final Duration ARRIVAL_INTERVAL = Duration.ofMillis(1);

	private static final Duration TIMEOUT = Duration.ofMillis(500);

	private static final Duration WORK = Duration.ofMillis(5);

	private static final Duration SCRIPT = Duration.ofNanos(20_000);

	private final PausedWorld time = new PausedWorld();

	private final Fleet fleet = new Fleet(this.time, SCRIPT, SCRIPT, SCRIPT);

	private final QuorumLocks overloaded = this.fleet.start(1).get(0);

	private final QuorumLocks other = this.fleet.start(1).get(0);

	private final AtomicInteger served = new AtomicInteger();

	@ParameterizedTest
	@ValueSource(ints = { 2, 10 })
	void anotherProcessGetsItsTurn(int latencyMillis) {
		this.fleet.raiseLatencyTo(Duration.ofMillis(latencyMillis));
		arriveRegularly(() -> acquireUntilCancelled(KEY));
		assertThatOtherProcessIsServed();
	}

	// the replies arrive after the node timeout, so only a patient caller can win
	@ParameterizedTest
	@ValueSource(ints = { 0, 500 })
	void anotherProcessGetsItsTurnIfCallersGiveUpWithoutAQuorum(int waitMillis) {
		this.fleet.raiseLatencyTo(Duration.ofMillis(30));
		arriveRegularly(() -> this.overloaded.acquireAsync(KEY, PATIENT.withWaitFor(Duration.ofMillis(waitMillis))));
		assertThatOtherProcessIsServed();
	}

	@ParameterizedTest
	@ValueSource(strings = { "a", "a b" })
	void ownCallersAreStillServed(String keys) {
		this.fleet.raiseLatencyTo(Duration.ofMillis(2));
		arriveRegularly(() -> acquireUntilCancelled(List.of(keys.split(" "))));
		this.time.run(Duration.ofSeconds(2));
		this.served.set(0);
		this.time.run(Duration.ofSeconds(1));
		// the lock could serve 200
		assertThat(this.served).hasValueGreaterThan(150);
	}

	@Test
	void orphanedGrantBesideASlowMasterBlocksNobody() {
		this.fleet.raiseLatencyTo(Duration.ofMillis(2));
		this.fleet.orphanGrant(0, KEY);
		this.fleet.addLatency(1, Duration.ofMillis(8));
		arriveRegularly(() -> acquireUntilCancelled(KEY));
		assertThatOtherProcessIsServed();
		assertThat(this.served).hasValueGreaterThan(300);
	}

	@Test
	void callersForSeveralKeysAreServedBesideProcessesThatKeepThemBusy() {
		this.fleet.raiseLatencyTo(Duration.ofMillis(2));
		holdAgainAndAgain(this.other);
		holdAgainAndAgain(this.fleet.start(1).get(0));
		arriveRegularly(() -> this.overloaded.acquireAsync(List.of("a", "b"), PATIENT.withWaitFor(TIMEOUT)));
		this.time.run(Duration.ofSeconds(2));
		this.served.set(0);
		this.time.run(Duration.ofSeconds(1));
		assertThat(this.served).hasValueGreaterThan(50);
	}

	@Test
	void lockIsReleasedIfTheSuccessorIsCancelledDuringTheSameRound() {
		this.fleet.raiseLatencyTo(Duration.ofMillis(2));
		CompletableFuture<Lease> first = this.overloaded.acquireAsync(KEY, PATIENT);
		CompletableFuture<Lease> successor = this.overloaded.acquireAsync(KEY, PATIENT);
		first.cancel(false);
		successor.cancel(false);
		this.time.run(Duration.ofMillis(10));
		assertThat(this.overloaded.waiting()).isEmpty();
		assertThat(this.overloaded.held()).isEmpty();
		CompletableFuture<Lease> next = this.other.acquireAsync(KEY, PATIENT);
		this.time.run(Duration.ofMillis(5));
		assertThat(next).isCompleted();
	}

	@Test
	void singleAttemptBehindACancelledCallerAcquiresALockThatWasReleased() {
		this.fleet.raiseLatencyTo(Duration.ofMillis(2));
		CompletableFuture<Lease> holder = this.other.acquireAsync(KEY, PATIENT);
		this.time.run(Duration.ofMillis(10));
		CompletableFuture<Lease> first = this.overloaded.acquireAsync(KEY, PATIENT);
		CompletableFuture<Lease> successor = this.overloaded.acquireAsync(KEY, PATIENT);
		this.time.run(Duration.ofMillis(10));
		holder.join().closeAsync();
		// the announcements have begun the next round
		this.time.run(Duration.ofMillis(5));
		assertThat(first.cancel(false)).isTrue();
		successor.cancel(false);
		CompletableFuture<Lease> attempt = this.overloaded.acquireAsync(KEY, PATIENT.withWaitFor(Duration.ZERO));
		this.time.run(Duration.ofMillis(10));
		assertThat(attempt).isCompleted();
	}

	@Test
	void cancelledCallerIsNotListedAsWaitingWhileItsRoundFinishes() {
		this.fleet.raiseLatencyTo(Duration.ofMillis(2));
		CompletableFuture<Lease> first = this.overloaded.acquireAsync(KEY, PATIENT);
		this.overloaded.acquireAsync(KEY, PATIENT);
		first.cancel(false);
		assertThat(this.overloaded.waiting()).hasSize(1);
	}

	@ParameterizedTest
	@ValueSource(booleans = { false, true })
	void cancellationIsObservedOnceAndAtOnceHoweverTheRoundEnds(boolean held) {
		Outcomes outcomes = new Outcomes();
		QuorumLocks observed = this.fleet
			.startObservedBy((keys, options) -> (options == PATIENT) ? QuorumObserver.Acquiring.NONE : outcomes);
		if (held) {
			this.other.acquireAsync(KEY, PATIENT);
		}
		this.time.run(Duration.ofMillis(10));
		this.fleet.raiseLatencyTo(Duration.ofMillis(2));
		CompletableFuture<Lease> first = observed.acquireAsync(KEY, PATIENT.withWaitFor(Duration.ZERO));
		observed.acquireAsync(KEY, PATIENT);
		first.cancel(false);
		assertThat(outcomes.all).singleElement().isInstanceOf(CancellationException.class);
		this.time.run(Duration.ofMillis(10));
		assertThat(outcomes.all).hasSize(1);
	}

	@Test
	void successorInheritsThePlaceInTheQueuesIfTheRoundIsLost() {
		this.fleet.raiseLatencyTo(Duration.ofMillis(2));
		QuorumLocks later = this.fleet.start(1).get(0);
		CompletableFuture<Lease> holder = this.other.acquireAsync(KEY, PATIENT);
		this.time.run(Duration.ofMillis(10));
		CompletableFuture<Lease> first = this.overloaded.acquireAsync(KEY, PATIENT);
		CompletableFuture<Lease> successor = this.overloaded.acquireAsync(KEY, PATIENT);
		first.cancel(false);
		this.time.run(Duration.ofMillis(1));
		CompletableFuture<Lease> behind = later.acquireAsync(KEY, PATIENT);
		this.time.run(Duration.ofMillis(20));
		holder.join().closeAsync();
		this.time.run(Duration.ofMillis(20));
		assertThat(successor).isCompleted();
		assertThat(behind).isNotDone();
	}

	private void assertThatOtherProcessIsServed() {
		this.time.run(Duration.ofSeconds(2));
		for (int i = 0; i < 10; i++) {
			CompletableFuture<Lease> lease = this.other.acquireAsync(KEY, PATIENT);
			lease.thenAccept(Lease::closeAsync);
			this.time.run(Duration.ofMillis(300));
			assertThat(lease).isCompleted();
		}
	}

	private void holdAgainAndAgain(QuorumLocks process) {
		process.acquireAsync(KEY, PATIENT).thenAccept((lease) -> this.time.schedule(() -> {
			holdAgainAndAgain(process);
			lease.closeAsync();
		}, Duration.ofMillis(50)));
	}

	private CompletableFuture<Lease> acquireUntilCancelled(List<String> keys) {
		CompletableFuture<Lease> caller = this.overloaded.acquireAsync(keys, PATIENT);
		this.time.schedule(() -> caller.cancel(false), TIMEOUT);
		return caller;
	}

	private void arriveRegularly(Supplier<CompletableFuture<Lease>> caller) {
		caller.get().thenAccept((lease) -> {
			this.served.incrementAndGet();
			this.time.schedule(lease::closeAsync, WORK);
		});
		this.time.schedule(() -> arriveRegularly(caller), ARRIVAL_INTERVAL);
	}

	private static final class Outcomes implements QuorumObserver.Acquiring {

		private final List<Object> all = new ArrayList<>();

		@Override
		public QuorumObserver.Holding acquired(Lease lease, int rounds) {
			this.all.add(lease);
			return QuorumObserver.Holding.NONE;
		}

		@Override
		public void failed(Throwable failure, int rounds) {
			this.all.add(failure);
		}

	}

}
