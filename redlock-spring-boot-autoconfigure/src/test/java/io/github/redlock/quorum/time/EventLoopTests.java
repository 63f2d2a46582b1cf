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

package io.github.redlock.quorum.time;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

/**
 * Tests for {@link EventLoop}.
 */
class EventLoopTests {

	private final Queue<Runnable> thread = new ArrayDeque<>();

	private final Queue<Runnable> timeouts = new ArrayDeque<>();

	private final EventLoop loop = new EventLoop(this.thread::add, (task, delay) -> {
		this.timeouts.add(task);
		return Timer.Cancellable.NONE;
	}, () -> this.nanos);

	private final List<String> ran = new ArrayList<>();

	private int count;

	private long nanos;

	@Test
	void noTaskRunsInsideAnother() {
		this.loop.execute(() -> {
			this.loop.execute(() -> this.ran.add("inner"));
			this.ran.add("outer");
		});
		runThread();
		assertThat(this.ran).containsExactly("outer", "inner");
	}

	@Test
	void tasksOfManyThreadsRunOneAtATime() throws Exception {
		ExecutorService threads = Executors.newCachedThreadPool();
		try {
			EventLoop shared = new EventLoop(threads, this.loop, System::nanoTime);
			IntStream.range(0, 200_000).parallel().forEach((i) -> {
				Executor submit = (i % 2 == 0) ? shared : shared::executeForCaller;
				submit.execute(() -> this.count++);
			});
			assertThat(
					CompletableFuture.supplyAsync(() -> this.count, shared::executeForCaller).get(30, TimeUnit.SECONDS))
				.isEqualTo(200_000);
		}
		finally {
			threads.shutdown();
		}
	}

	@Test
	void aBurstOfCallersDoesNotDelayOtherTasks() {
		for (int i = 0; i < 100_000; i++) {
			this.loop.executeForCaller(() -> this.ran.add("caller"));
		}
		this.thread.remove().run();
		this.loop.execute(() -> this.ran.add("renewal"));
		runThread();
		assertThat(this.ran).hasSize(100_001);
		assertThat(this.ran.indexOf("renewal")).isLessThan(1000);
	}

	@Test
	void callersThatTimeOutTogetherDoNotDelayOtherTasks() {
		for (int i = 0; i < 100_000; i++) {
			this.loop.scheduleForCaller(() -> this.ran.add("timeout"), Duration.ZERO);
		}
		this.loop.schedule(() -> this.ran.add("renewal"), Duration.ZERO);
		this.timeouts.forEach(Runnable::run);
		runThread();
		assertThat(this.ran).hasSize(100_001);
		assertThat(this.ran.indexOf("renewal")).isLessThan(1000);
	}

	@Test
	void aBurstOfReleasesRunsBeforeCallersButDoesNotDelayOtherTasks() {
		IntStream.range(0, 1000).forEach((i) -> this.loop.executeForCaller(() -> this.ran.add("caller")));
		for (int i = 0; i < 100_000; i++) {
			this.loop.submitRelease(() -> CompletableFuture.completedStage(this.ran.add("release")));
		}
		this.loop.execute(() -> this.ran.add("renewal"));
		runThread();
		assertThat(this.ran).hasSize(101_001).last().isEqualTo("caller");
		assertThat(this.ran.indexOf("renewal")).isLessThan(1000);
	}

	@Test
	void releasesThatHavePiledUpRunBeforeTheFirstOneIsSent() {
		this.loop.executeForCaller(() -> this.ran.add("caller"));
		this.loop.executeRelease(() -> this.loop.execute(() -> this.ran.add("send")));
		IntStream.range(0, 50).forEach((i) -> this.loop.executeRelease(() -> this.ran.add("release")));
		runThread();
		assertThat(this.ran).hasSize(52).endsWith("send");
	}

	@Test
	void aBatchOfReleasesDoesNotOvertakeEarlierTasks() {
		this.loop.executeRelease(() -> this.ran.add("first"));
		this.loop.execute(() -> this.ran.add("loss"));
		this.loop.executeRelease(() -> this.ran.add("second"));
		runThread();
		assertThat(this.ran).containsExactly("first", "loss", "second");
	}

	@Test
	void aBatchOfReleasesContinuesAfterAnError() {
		IntStream.range(0, 10).forEach((i) -> this.loop.executeRelease(() -> {
			throw new StackOverflowError("expected");
		}));
		this.loop.executeRelease(() -> this.ran.add("next"));
		runThread();
		assertThat(this.ran).containsExactly("next");
	}

	@Test
	void aReleaseWaitsForOnlyOneCallerOfABurst() {
		IntStream.range(0, 1000).forEach((i) -> this.loop.executeForCaller(() -> this.ran.add("caller")));
		this.loop.submitRelease(() -> CompletableFuture.completedStage(this.ran.add("release")));
		runThread();
		assertThat(this.ran.indexOf("release")).isEqualTo(1);
	}

	@Test
	void aReleaseThatArrivesWhileACallerIsServedRunsNext() {
		this.loop.executeForCaller(() -> this.loop.executeRelease(() -> this.ran.add("release")));
		IntStream.range(0, 1000).forEach((i) -> this.loop.executeForCaller(() -> this.ran.add("caller")));
		runThread();
		assertThat(this.ran).hasSize(1001).startsWith("release");
	}

	@ParameterizedTest
	@ValueSource(strings = { "call", "timeout", "release" })
	void slowTasksOfCallersDoNotDelayOtherTasks(String kind) {
		List<String> names = IntStream.range(0, 500).mapToObj((i) -> kind + i).toList();
		for (String name : names) {
			switch (kind) {
				case "call" -> this.loop.executeForCaller(slow(name));
				case "timeout" -> this.loop.scheduleForCaller(slow(name), Duration.ZERO);
				default -> this.loop.submitRelease(() -> CompletableFuture.runAsync(slow(name), Runnable::run));
			}
		}
		this.timeouts.forEach(Runnable::run);
		while (this.ran.isEmpty()) {
			this.thread.remove().run();
		}
		this.thread.add(() -> this.loop.execute(() -> this.ran.add("reply")));
		runThread();
		assertThat(this.ran.indexOf("reply")).isBetween(1, 10);
		assertThat(this.ran).filteredOn(names::contains).isEqualTo(names);
	}

	@Test
	void aDeferredCallerDoesNotOvertakeEarlierTasks() {
		IntStream.range(0, 10).forEach((i) -> this.loop.executeForCaller(slow("slow")));
		this.loop.execute(() -> {
			this.loop.execute(() -> this.ran.add("loss"));
			this.loop.executeForCaller(() -> this.ran.add("caller"));
		});
		runThread();
		assertThat(this.ran).hasSize(12).containsSubsequence("loss", "caller");
	}

	@Test
	void deferredCallersContinueAfterAnError() {
		IntStream.range(0, 10).forEach((i) -> this.loop.executeForCaller(() -> {
			throw new StackOverflowError("expected");
		}));
		this.loop.executeForCaller(() -> this.ran.add("next"));
		runThread();
		assertThat(this.ran).containsExactly("next");
	}

	@Test
	void aReleaseDoesNotOvertakeASingleCallerThatCouldInheritItsLock() {
		this.loop.execute(() -> this.ran.add("reply"));
		this.loop.executeForCaller(() -> this.ran.add("caller"));
		this.loop.executeRelease(() -> this.ran.add("release"));
		runThread();
		assertThat(this.ran).containsExactly("reply", "caller", "release");
	}

	@Test
	void endlessTasksLeaveTheThreadTimeForOtherWork() {
		this.loop.execute(this::repeat);
		this.thread.remove().run();
		assertThat(this.count).isBetween(1, 1000);
		assertThat(this.thread).hasSize(1);
	}

	@ParameterizedTest
	@ValueSource(booleans = { false, true })
	void aTimeoutDoesNotOvertakeRepliesThatHaveArrived(boolean ofCaller) {
		Timer timer = ofCaller ? this.loop::scheduleForCaller : this.loop;
		timer.schedule(() -> this.ran.add("timeout"), Duration.ZERO);
		this.loop.execute(() -> {
			this.timeouts.remove().run();
			this.thread.add(() -> this.loop.execute(() -> this.ran.add("reply")));
		});
		runThread();
		assertThat(this.ran).containsExactly("reply", "timeout");
	}

	@Test
	void aCancelledTaskDoesNotRunEvenIfItWasDue() {
		Timer.Cancellable timeout = this.loop.schedule(() -> this.ran.add("timeout"), Duration.ZERO);
		this.timeouts.remove().run();
		this.loop.execute(timeout::cancel);
		runThread();
		assertThat(this.ran).isEmpty();
	}

	@Test
	void continuesAfterAnError() {
		this.loop.execute(() -> {
			throw new StackOverflowError("expected");
		});
		this.loop.execute(() -> this.ran.add("next"));
		runThread();
		assertThat(this.ran).containsExactly("next");
	}

	@Test
	void continuesAfterItsThreadWasNotAvailable() {
		EventLoop refused = new EventLoop((task) -> {
			if (this.count++ == 0) {
				throw new RejectedExecutionException();
			}
			task.run();
		}, this.loop, () -> this.nanos);
		assertThatExceptionOfType(RejectedExecutionException.class)
			.isThrownBy(() -> refused.execute(() -> this.ran.add("first")));
		refused.execute(() -> this.ran.add("second"));
		assertThat(this.ran).containsExactly("first", "second");
	}

	@Test
	void acceptsCallersAfterItsThreadWasOftenNotAvailable() {
		EventLoop refused = new EventLoop((task) -> {
			if (this.count++ < 10) {
				throw new RejectedExecutionException();
			}
			task.run();
		}, this.loop, () -> this.nanos);
		for (int i = 0; i < 10; i++) {
			assertThatExceptionOfType(RejectedExecutionException.class)
				.isThrownBy(() -> refused.executeForCaller(() -> this.ran.add("refused")));
		}
		refused.executeForCaller(() -> this.ran.add("accepted"));
		assertThat(this.ran).endsWith("accepted");
	}

	// inlining can hide the depths that matter; -Dtest.jvm=-Xint tries all of them
	@Test
	void acceptsCallersAfterOthersHaveOverflowedTheirStacks() {
		// initializes the classes, which an overflow would make unusable
		IntStream.range(0, 10).forEach((i) -> this.loop.executeForCaller(() -> this.count++));
		runThread();
		Runnable task = () -> this.count++;
		for (int i = 0; i < 10; i++) {
			submitAtTheEndOfTheStack(task);
			runThread();
		}
		this.loop.executeForCaller(() -> this.ran.add("accepted"));
		runThread();
		assertThat(this.ran).containsExactly("accepted");
	}

	// tries at each depth, from the deepest one, until the stack suffices
	private void submitAtTheEndOfTheStack(Runnable task) {
		try {
			submitAtTheEndOfTheStack(task);
		}
		catch (StackOverflowError ex) {
			this.loop.executeForCaller(task);
		}
	}

	private Runnable slow(String name) {
		return () -> {
			this.nanos += TimeUnit.MILLISECONDS.toNanos(1);
			this.ran.add(name);
		};
	}

	private void repeat() {
		this.count++;
		this.loop.execute(this::repeat);
	}

	private void runThread() {
		while (!this.thread.isEmpty()) {
			this.thread.remove().run();
		}
	}

}
