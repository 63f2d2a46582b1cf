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
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.stream.IntStream;

import ch.qos.logback.classic.Level;
import io.github.redlock.Lease;
import io.github.redlock.LogRecorder;
import io.github.redlock.QuorumUnavailableException;
import io.github.redlock.quorum.time.Clocks;
import io.github.redlock.quorum.time.EventLoop;
import io.github.redlock.quorum.time.Timer;
import io.github.redlock.support.Futures;
import org.assertj.core.api.SoftAssertions;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

/**
 * Tests that an error within the event loop, such as a lack of memory, is reported, and
 * blocks neither a caller nor its key. A scenario is repeated with the error at each use
 * of a clock or of the timer.
 */
@Tag("slow")
class UnexpectedErrorTests {

	private static final Duration FAST = Duration.ofNanos(10_000);

	private static final Duration OUTAGE = Duration.ofMillis(80);

	private static final List<String> KEYS = List.of("a");

	private static final LockOptions OPTIONS = new LockOptions(Duration.ofSeconds(1), Duration.ofSeconds(3));

	@AutoClose
	private final LogRecorder muted = LogRecorder.muting("io.github.redlock.quorum");

	@ParameterizedTest
	@EnumSource
	void errorIsReportedAndBlocksNobody(Source source) {
		SoftAssertions softly = new SoftAssertions();
		for (Outage outage : Outage.values()) {
			int uses = new Scenario(source, 0).run(outage).uses;
			assertThat(uses).isGreaterThan(10);
			IntStream.rangeClosed(1, uses).forEach((use) -> new Scenario(source, use).run(outage).verify(softly));
		}
		softly.assertAll();
	}

	@Test
	void callThatWasRejectedDoesNotAcquireTheLockLater() {
		Scenario scenario = new Scenario(Source.WALL_CLOCK, 0);
		scenario.rejectsNextTurn = true;
		assertThatExceptionOfType(RejectedExecutionException.class)
			.isThrownBy(() -> scenario.locks.acquireAsync(KEYS, OPTIONS));
		scenario.world.run(Duration.ofSeconds(1));
		assertThat(scenario.locks.held()).isEmpty();
		assertThat(scenario.locks.waiting()).isEmpty();
	}

	@Test
	void callerDoesNotBlameTheMastersForAnErrorInItsRound() {
		List<Throwable> failures = failuresOfFirstUses(10, Source.WALL_CLOCK, Scenario::failureOfSingleAttempt);
		assertThat(failures).noneMatch(QuorumUnavailableException.class::isInstance)
			.anySatisfy((failure) -> assertThat(failure).hasMessageContaining("an unexpected error"));
	}

	@ParameterizedTest
	@EnumSource(names = { "WALL_CLOCK", "MONOTONIC_CLOCK" })
	void callerAsksItselfIfAnErrorFailsTheOneAheadOfIt(Source source) {
		List<Throwable> failures = failuresOfFirstUses(20, source, Scenario::failureBehindFailedSuccessor);
		assertThat(failures).isNotEmpty()
			.allSatisfy((failure) -> assertThat(failure).hasMessageContaining("is held elsewhere"));
	}

	@Test
	void errorAfterAScheduledRenewalIsLogged() {
		PausedWorld world = new PausedWorld();
		EventLoop loop = new EventLoop(Runnable::run, world::schedule, () -> 0);
		QuorumLocks locks = new Fleet(world, FAST).start("faulty", world, loop,
				(keys, options) -> new FailingAfterRenewal());
		List<String> causes = causesLoggedDuring(() -> {
			locks.acquireAsync(KEYS, OPTIONS);
			world.run(OPTIONS.lease().dividedBy(2));
		});
		assertThat(causes).containsExactly("expected");
	}

	@ParameterizedTest
	@ValueSource(booleans = { false, true })
	void errorWhileAFailureIsObservedBlocksNobody(boolean cancelled) {
		PausedWorld world = new PausedWorld();
		Fleet fleet = new Fleet(world, FAST);
		QuorumLocks locks = fleet.startObservedBy((keys, options) -> new FailingAfterFailure());
		CompletableFuture<Lease> holder = fleet.start(1).get(0).acquireAsync(KEYS, OPTIONS);
		world.run(Duration.ofMillis(10));
		CompletableFuture<Lease> first = locks.acquireAsync(KEYS, OPTIONS.withWaitFor(Duration.ofMillis(20)));
		CompletableFuture<Lease> successor = locks.acquireAsync(KEYS, OPTIONS);
		world.run(Duration.ofMillis(10));
		List<String> causes = causesLoggedDuring(() -> {
			if (cancelled) {
				first.cancel(false);
			}
			world.run(Duration.ofMillis(50));
		});
		holder.join().closeAsync();
		world.run(Duration.ofMillis(10));
		assertThat(first).isCompletedExceptionally();
		assertThat(successor).isCompleted();
		assertThat(causes).containsExactly("expected");
	}

	@Test
	void lossIsReportedOnceIfTheExecutorQueuesItsCallbackAndThenFails() {
		PausedWorld world = new PausedWorld();
		AtomicBoolean starved = new AtomicBoolean();
		QuorumLocks locks = new Fleet(world, FAST).startWithCallbacksOn((callback) -> {
			world.schedule(callback, Duration.ZERO);
			if (starved.get()) {
				throw new OutOfMemoryError("unable to create native thread");
			}
		});
		CompletableFuture<Lease> lease = locks.acquireAsync(KEYS, OPTIONS.withRenew(false));
		world.run(Duration.ofMillis(10));
		AtomicInteger reports = new AtomicInteger();
		lease.join().onLost(reports::incrementAndGet);
		starved.set(true);
		world.run(OPTIONS.lease().multipliedBy(2));
		assertThat(reports).hasValue(1);
	}

	private static List<String> causesLoggedDuring(Runnable action) {
		List<String> causes = new ArrayList<>();
		try (LogRecorder recorder = LogRecorder.of(EventLoop.class, Level.WARN,
				(entry) -> causes.add(entry.getThrowableProxy().getMessage()))) {
			action.run();
		}
		return causes;
	}

	private static List<Throwable> failuresOfFirstUses(int uses, Source source,
			Function<Scenario, @Nullable Throwable> attempt) {
		return IntStream.rangeClosed(1, uses)
			.mapToObj((use) -> attempt.apply(new Scenario(source, use)))
			.filter(Objects::nonNull)
			.toList();
	}

	enum Source {

		WALL_CLOCK, MONOTONIC_CLOCK, SCHEDULING, CANCELLATION

	}

	enum Outage {

		STALL, LOST_REQUESTS

	}

	private static final class FailingAfterRenewal implements QuorumObserver.Acquiring, QuorumObserver.Holding {

		@Override
		public QuorumObserver.Holding acquired(Lease lease, int rounds) {
			return this;
		}

		@Override
		public void renewed(boolean succeeded) {
			throw new InternalError("expected");
		}

	}

	private static final class FailingAfterFailure implements QuorumObserver.Acquiring {

		@Override
		public void failed(Throwable failure, int rounds) {
			throw new InternalError("expected");
		}

	}

	/**
	 * Callers wait for another process during an outage of the masters. Then they pass
	 * the lock on, renew it, ask for it again, defer its release, retain it, and release
	 * it.
	 */
	private static final class Scenario implements Clocks, Timer {

		private final PausedWorld world = new PausedWorld();

		private final Fleet fleet = new Fleet(this.world, FAST, FAST, FAST);

		private final QuorumLocks locks = this.fleet.start("faulty", this, new EventLoop(this::runTurn, this, () -> 0),
				QuorumObserver.NONE);

		private final QuorumLocks other = this.fleet.start(1).get(0);

		private final Source source;

		private final int failingUse;

		private final Error error = new InternalError("expected");

		private final List<CompletableFuture<Void>> releases = new ArrayList<>();

		private List<CompletableFuture<Lease>> callers = List.of();

		private CompletableFuture<Lease> impatient = new CompletableFuture<>();

		private int uses;

		private boolean armed;

		private boolean inLoop;

		private boolean rejectsNextTurn;

		private boolean reported;

		/**
		 * Start the processes.
		 * @param source what throws the error
		 * @param failingUse the number of the use that throws it, or zero for none
		 */
		Scenario(Source source, int failingUse) {
			this.source = source;
			this.failingUse = failingUse;
		}

		Scenario run(Outage outage) {
			this.other.acquireAsync(KEYS, OPTIONS.withRenew(false));
			this.world.run(Duration.ofMillis(10));
			if (outage == Outage.STALL) {
				this.fleet.stallMasters(OUTAGE);
			}
			else {
				this.fleet.dropAllRequests(true);
				this.world.schedule(() -> this.fleet.dropAllRequests(false), OUTAGE);
			}
			try (LogRecorder recorder = LogRecorder.of(EventLoop.class, Level.WARN, (entry) -> this.reported = true)) {
				this.armed = true;
				this.callers = List.of(holdFor(1), holdFor(1), holdFor(700), holdFor(1), deferReleaseFor(5),
						holdFor(1, OPTIONS.withAtLeast(Duration.ofMillis(20))));
				this.impatient = this.locks.acquireAsync(KEYS, OPTIONS.withWaitFor(Duration.ofMillis(20)));
				this.impatient.whenComplete((lease, failure) -> record(failure));
				this.world.run(Duration.ofSeconds(2));
				this.armed = false;
			}
			this.world.run(OPTIONS.waitFor());
			return this;
		}

		@Nullable Throwable failureOfSingleAttempt() {
			this.world.run(Duration.ofMillis(10));
			this.armed = true;
			CompletableFuture<Lease> attempt = this.locks.acquireAsync(KEYS, OPTIONS.withWaitFor(Duration.ZERO));
			this.world.run(Duration.ofMillis(10));
			assertThat(attempt).isDone();
			return attempt.handle((lease, failure) -> failure).join();
		}

		/**
		 * Ask once behind a successor that has found the lock reserved after a batch.
		 * @return the failure of that attempt, or {@code null} if the error has spared
		 * the successor
		 */
		@Nullable Throwable failureBehindFailedSuccessor() {
			holdFor(10);
			this.world.run(Duration.ofMillis(5));
			// another lease ends the batch
			CompletableFuture<Lease> successor = this.locks.acquireAsync(KEYS,
					OPTIONS.withLease(OPTIONS.lease().plusMillis(1)));
			this.other.acquireAsync(KEYS, OPTIONS);
			this.world.run(Duration.ofMillis(15));
			Throwable failure = failureOfSingleAttempt();
			return successor.isCompletedExceptionally() ? failure : null;
		}

		private CompletableFuture<Lease> deferReleaseFor(int millis) {
			return holdFor(1).thenApply((lease) -> {
				CompletableFuture<Boolean> work = new CompletableFuture<>();
				lease.deferRelease(work);
				this.world.schedule(() -> work.complete(true), Duration.ofMillis(millis));
				return lease;
			});
		}

		private CompletableFuture<Lease> holdFor(int millis) {
			return holdFor(millis, OPTIONS);
		}

		private CompletableFuture<Lease> holdFor(int millis, LockOptions options) {
			return this.locks.acquireAsync(KEYS, options).whenComplete((lease, failure) -> {
				record(failure);
				if (lease != null) {
					this.world.schedule(() -> this.releases.add(lease.closeAsync()), Duration.ofMillis(millis));
				}
			});
		}

		private void record(@Nullable Throwable failure) {
			this.reported |= failure != null && Futures.unwrap(failure) == this.error;
		}

		void verify(SoftAssertions softly) {
			String place = List.of(this.error.getStackTrace()).subList(2, 9).toString();
			softly.assertThat(this.reported).as("reported: %s", place).isTrue();
			softly.assertThat(this.callers).as("callers: %s", place).allMatch(CompletableFuture::isDone);
			softly.assertThat(this.impatient).as("impatient caller: %s", place).isCompletedExceptionally();
			softly.assertThat(this.releases)
				.as("releases: %s", place)
				.noneMatch(CompletableFuture::isCompletedExceptionally);
			softly.assertThat(this.locks.held()).as("held: %s", place).isEmpty();
			CompletableFuture<Lease> later = this.locks.acquireAsync(KEYS, OPTIONS);
			this.world.run(Duration.ofSeconds(1));
			softly.assertThat(later).as("later caller: %s", place).isCompleted();
		}

		private void use(Source used) {
			if (this.armed && this.inLoop && used == this.source && ++this.uses == this.failingUse) {
				this.error.fillInStackTrace();
				throw this.error;
			}
		}

		private void runTurn(Runnable turn) {
			if (this.rejectsNextTurn) {
				this.rejectsNextTurn = false;
				throw new RejectedExecutionException();
			}
			boolean nested = this.inLoop;
			this.inLoop = true;
			turn.run();
			this.inLoop = nested;
		}

		@Override
		public long nanoTime() {
			use(Source.MONOTONIC_CLOCK);
			return this.world.nanoTime();
		}

		@Override
		public long wallMicros() {
			use(Source.WALL_CLOCK);
			return this.world.wallMicros();
		}

		@Override
		public Cancellable schedule(Runnable task, Duration delay) {
			use(Source.SCHEDULING);
			Cancellable scheduled = this.world.schedule(task, delay);
			return () -> {
				use(Source.CANCELLATION);
				scheduled.cancel();
			};
		}

	}

}
