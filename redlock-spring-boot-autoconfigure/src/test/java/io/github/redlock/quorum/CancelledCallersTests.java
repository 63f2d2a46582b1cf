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
import java.util.concurrent.TimeoutException;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import io.github.redlock.Lease;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests that a cancelled caller begins no round and keeps no lock, even before the event
 * loop has processed its cancellation.
 */
class CancelledCallersTests {

	private static final LockOptions PATIENT = new LockOptions(PausedWorld.LEASE, Duration.ofMinutes(1));

	private static final LockOptions RETAINED = PATIENT.withAtLeast(Duration.ofSeconds(1));

	private final PausedWorld world = new PausedWorld();

	private final QuorumLocks process = this.world.process();

	@Test
	void beginNoRoundOnArrival() {
		this.world.whileLoopIsBusy(this.process, () -> cancel(acquireEach(1000)));
		assertThat(this.world.requests()).isZero();
		assertThat(this.world.leftovers()).isEmpty();
	}

	@Test
	void beginNoRoundWhenTheLimiterAdmitsThem() {
		this.world.slowDownMaster(Duration.ofMillis(1));
		List<CompletableFuture<Lease>> callers = acquireEach(100);
		int admitted = callers.size() - this.world.waitingRounds(this.process);
		callers.get(0).thenAccept((first) -> {
			delayCancellations();
			cancel(callers);
			first.closeAsync();
		});
		this.world.run(Duration.ofMillis(300));
		assertThat(admitted).isLessThan(callers.size());
		assertThat(this.world.requests()).isBetween(1, admitted);
		assertThat(this.world.leftovers()).isEmpty();
	}

	@Test
	void beginNoRoundWhenTheLockIsAnnounced() {
		Lease holder = this.world.process().acquireAsync(List.of("a"), PATIENT).join();
		CompletableFuture<Lease> cancelled = this.process.acquireAsync(List.of("a"), PATIENT);
		this.world.run(Duration.ofMillis(1));
		CompletableFuture<Lease> next = this.world.process().acquireAsync(List.of("a"), PATIENT);
		int before = this.world.requests();
		this.world.whileLoopIsBusy(this.process, () -> {
			holder.closeAsync();
			deliverAnnouncements();
			delayCancellations();
			cancelled.cancel(false);
		});
		deliverAnnouncements();
		assertThat(next).isCompleted();
		assertThat(this.world.requests() - before).isOne();
		assertThat(this.world.waiting("a")).isEmpty();
	}

	@Test
	void passTheLockOnWithinABatchDespiteAtLeast() {
		Lease holder = this.process.acquireAsync(List.of("a"), PATIENT).join();
		CompletableFuture<Lease> cancelled = this.process.acquireAsync(List.of("a"), RETAINED);
		CompletableFuture<Lease> next = this.process.acquireAsync(List.of("a"), PATIENT);
		int before = this.world.requests();
		this.world.whileLoopIsBusy(this.process, () -> {
			holder.closeAsync();
			cancelled.cancel(false);
		});
		assertThat(next).isCompleted();
		assertThat(next.join().token()).isGreaterThan(holder.token());
		assertThat(this.world.requests()).isEqualTo(before);
	}

	@Test
	void receiveNoLockThatIsReleasedAfterTheirCancellation() {
		Lease holder = this.process.acquireAsync(List.of("a"), PATIENT).join();
		List<CompletableFuture<Lease>> callers = Stream.generate(() -> this.process.acquireAsync(List.of("a"), PATIENT))
			.limit(10)
			.toList();
		assertFreeAfter(() -> {
			cancel(callers);
			holder.closeAsync();
		});
	}

	@Test
	void receiveNoLockIfTheyAreCancelledBeforeTheyArrive() {
		Lease holder = this.process.acquireAsync(List.of("a"), PATIENT).join();
		assertFreeAfter(() -> {
			this.process.acquireAsync(List.of("a"), PATIENT).cancel(false);
			holder.closeAsync();
		});
	}

	private void assertFreeAfter(Runnable calls) {
		List<CompletableFuture<Lease>> attempt = new ArrayList<>();
		this.world.whileLoopIsBusy(this.process, () -> {
			calls.run();
			attempt.add(this.process.acquireAsync(List.of("a"), PATIENT.withWaitFor(Duration.ZERO)));
		});
		assertThat(attempt.get(0)).isCompletedWithValueMatching(Lease::isValid);
	}

	@Test
	void keepNoLockWhileACallbackOfTheirTimeoutIsRunning() {
		Lease holder = this.process.acquireAsync(List.of("a"), PATIENT).join();
		CompletableFuture<Lease> timedOut = this.process.acquireAsync(List.of("a"), RETAINED);
		CompletableFuture<Lease> next = this.process.acquireAsync(List.of("a"), PATIENT);
		// registered last, so it runs before the callback that cancels the acquisition
		CompletableFuture<Boolean> servedMeanwhile = timedOut.handle((lease, failure) -> {
			holder.closeAsync();
			return next.isDone();
		});
		timedOut.completeExceptionally(new TimeoutException());
		assertThat(servedMeanwhile).isCompletedWithValue(true);
		assertThat(next).isCompleted();
	}

	private void deliverAnnouncements() {
		this.world.run(Duration.ofMillis(1));
	}

	// fills the throttle, so that other tasks overtake the cancellation
	private void delayCancellations() {
		IntStream.range(0, 1000).forEach((i) -> this.world.loop(this.process).executeRelease(() -> {
		}));
	}

	private List<CompletableFuture<Lease>> acquireEach(int keys) {
		return IntStream.range(0, keys)
			.mapToObj((i) -> this.process.acquireAsync(List.of("key:" + i), PATIENT))
			.toList();
	}

	private static void cancel(List<CompletableFuture<Lease>> callers) {
		callers.forEach((caller) -> caller.cancel(false));
	}

}
