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
import java.util.concurrent.CompletableFuture;
import java.util.function.IntFunction;
import java.util.stream.IntStream;

import io.github.redlock.Lease;
import io.github.redlock.LockBusyException;
import io.github.redlock.QuorumUnavailableException;
import org.assertj.core.api.InstanceOfAssertFactories;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests for callers whose wait time elapses while their own process is too busy to admit
 * them.
 */
@Tag("slow")
class LoadSheddingTests {

	private static final LockOptions BRIEFLY = new LockOptions(PausedWorld.LEASE, Duration.ofSeconds(1));

	private static final Duration LONG_PAUSE = Duration.ofMillis(3500);

	/** What the process spends on each lock that is granted. */
	private static final Duration COST = Duration.ofMillis(1);

	private final PausedWorld world = new PausedWorld();

	private final QuorumLocks locks = this.world.process();

	@Test
	void aBurstEndsLongBeforeAllItsCallersCouldBeServed() {
		long start = this.world.nanoTime();
		List<CompletableFuture<Lease>> callers = burst(20_000, LoadSheddingTests::ownKey, BRIEFLY, Duration.ZERO);
		assertThat(callers).allMatch(CompletableFuture::isDone);
		assertThat(Duration.ofNanos(this.world.nanoTime() - start)).isLessThan(Duration.ofSeconds(7));
		assertThat(callers.subList(0, 2500)).noneMatch(CompletableFuture::isCompletedExceptionally);
		assertThat(failures(callers)).isNotEmpty()
			.hasOnlyElementsOfType(QuorumUnavailableException.class)
			.first(InstanceOfAssertFactories.THROWABLE)
			.hasMessageMatching("The masters could not be asked .* a backlog of \\d{5} tasks");
	}

	@Test
	void callersThatRetryAtOnceAreServedEvenIfAllOfThemStayOverdue() {
		long end = this.world.nanoTime() + Duration.ofMinutes(1).toNanos();
		List<Long> grants = new ArrayList<>();
		this.world.whileLoopIsBusy(this.locks,
				() -> IntStream.range(0, 1000).forEach((caller) -> repeatUntil(end, ownKey(caller), grants)));
		long lastHalf = end - Duration.ofSeconds(30).toNanos();
		assertThat(grants.stream().filter((time) -> time > lastHalf && time < end).count()).isGreaterThan(300);
	}

	private void repeatUntil(long end, String key, List<Long> grants) {
		this.locks.acquireAsync(List.of(key), BRIEFLY).whenComplete((lease, failure) -> {
			this.world.pause(COST.multipliedBy((failure != null) ? 5 : 20));
			if (failure == null) {
				grants.add(this.world.nanoTime());
				lease.closeAsync();
			}
			if (this.world.nanoTime() < end) {
				repeatUntil(end, key, grants);
			}
		});
	}

	@Test
	void callersWithTimeLeftAreServed() {
		LockOptions patient = BRIEFLY.withWaitFor(Duration.ofMinutes(1));
		assertAllGranted(burst(5000, LoadSheddingTests::ownKey, patient, LONG_PAUSE));
	}

	@Test
	void aBriefPeakOfCallersWithoutAWaitTimeIsServed() {
		assertAllGranted(burst(1900, LoadSheddingTests::ownKey, BRIEFLY.withWaitFor(Duration.ZERO), Duration.ZERO));
	}

	@Test
	void aPauseAloneShedsNobody() {
		// an earlier backlog must not count
		burst(5000, LoadSheddingTests::ownKey, BRIEFLY, LONG_PAUSE);
		assertAllGranted(burst(500, LoadSheddingTests::ownKey, BRIEFLY, LONG_PAUSE));
	}

	@Test
	void callersBehindALocalHolderAreNotShedSinceTheyNeedNoRound() {
		this.locks.acquireAsync(List.of("a"), BRIEFLY).join();
		assertThat(failures(burst(5000, (i) -> "a", BRIEFLY, LONG_PAUSE))).hasSize(5000)
			.hasOnlyElementsOfType(LockBusyException.class);
	}

	@Test
	void aLongQueueForOneKeyIsShedWithoutExhaustingTheStack() {
		// with another lease, it cannot pass the lock on
		Lease holder = this.locks.acquireAsync(List.of("a"), BRIEFLY.withLease(Duration.ofSeconds(4))).join();
		List<CompletableFuture<Lease>> queued = new ArrayList<>();
		for (int i = 0; i < 10_000; i++) {
			CompletableFuture<Lease> caller = this.locks.acquireAsync(List.of("a"), BRIEFLY);
			caller.thenAccept(Lease::closeAsync);
			queued.add(caller);
		}
		this.world.whileLoopIsBusy(this.locks, () -> {
			holder.closeAsync();
			request(20_000, LoadSheddingTests::ownKey, BRIEFLY);
			this.world.pause(Duration.ofMinutes(10));
		});
		assertThat(queued).allMatch(CompletableFuture::isDone);
		assertThat(failures(queued)).hasSizeGreaterThan(5000).hasOnlyElementsOfType(QuorumUnavailableException.class);
		assertThat(this.locks.acquireAsync(List.of("a"), BRIEFLY)).isCompleted();
	}

	private List<CompletableFuture<Lease>> burst(int size, IntFunction<String> key, LockOptions options,
			Duration pause) {
		List<CompletableFuture<Lease>> callers = new ArrayList<>();
		this.world.whileLoopIsBusy(this.locks, () -> {
			callers.addAll(request(size, key, options));
			this.world.pause(pause);
		});
		return callers;
	}

	private List<CompletableFuture<Lease>> request(int size, IntFunction<String> key, LockOptions options) {
		List<CompletableFuture<Lease>> callers = new ArrayList<>();
		for (int i = 0; i < size; i++) {
			CompletableFuture<Lease> caller = this.locks.acquireAsync(List.of(key.apply(i)), options);
			callers.add(caller);
			caller.thenAccept((lease) -> {
				this.world.pause(COST);
				lease.closeAsync();
			});
		}
		return callers;
	}

	private static String ownKey(int caller) {
		return "key:" + caller;
	}

	private static List<Throwable> failures(List<CompletableFuture<Lease>> callers) {
		return callers.stream()
			.filter(CompletableFuture::isCompletedExceptionally)
			.map(CompletableFuture::exceptionNow)
			.toList();
	}

	private static void assertAllGranted(List<CompletableFuture<Lease>> callers) {
		assertThat(callers).allMatch((caller) -> caller.state() == CompletableFuture.State.SUCCESS);
	}

}
