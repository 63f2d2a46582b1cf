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

package io.github.redlock.interceptor;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import io.github.redlock.Lease;
import io.github.redlock.LockBusyException;
import io.github.redlock.RedLockClient.LockSpec;
import io.github.redlock.RedLocked;
import io.github.redlock.RedLocked.WhenBusy;
import io.github.redlock.rlock.RedissonRedLocks;
import io.github.redlock.test.EmbeddedRedLock;
import io.github.redlock.test.RedisMasters;
import jdk.jfr.Recording;
import jdk.jfr.consumer.RecordingFile;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestInstance.Lifecycle;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import reactor.core.publisher.Mono;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.entry;

/**
 * Tests for the cost of an asynchronous call that does not get its lock. Under overload,
 * thousands fail at once, and their stack traces prolong the garbage collections.
 */
@Tag("long")
@EmbeddedRedLock
@TestInstance(Lifecycle.PER_CLASS)
class RefusalOverheadTests {

	private static final String KEY = "job";

	private static final int CALLS = 300;

	private static final String EXCEPTION_CREATED = "jdk.JavaExceptionThrow";

	private final LockedApplication holder;

	private final LockedApplication application;

	private final Lease held;

	RefusalOverheadTests(RedisMasters masters) {
		this.holder = new LockedApplication(masters);
		this.application = new LockedApplication(masters, Jobs.class);
		this.held = this.holder.redLock().lock(KEY).acquire();
	}

	@AfterAll
	void close() {
		this.application.close();
		this.held.close();
		this.holder.close();
	}

	@ParameterizedTest
	@MethodSource("calls")
	void refusalCreatesOneException(Function<LockedApplication, CompletionStage<?>> call, @TempDir Path directory)
			throws IOException {
		Runnable refused = () -> call.apply(this.application)
			.handle((result, failure) -> null)
			.toCompletableFuture()
			.join();
		assertThat(exceptionsPerCall(refused, directory)).containsOnly(entry(LockBusyException.class.getName(), 1L));
	}

	@Test
	void cancellationCreatesOneException(@TempDir Path directory) throws IOException {
		LockSpec lock = this.application.redLock().lock(KEY).waitFor(Duration.ofMinutes(1));
		Runnable cancelled = () -> lock.callAsync(CompletableFuture::completedFuture).cancel(false);
		assertThat(exceptionsPerCall(cancelled, directory))
			.containsOnly(entry(CancellationException.class.getName(), 1L));
	}

	static Stream<Named<Function<LockedApplication, CompletionStage<?>>>> calls() {
		return Stream.of(Named.of("acquireAsync", (application) -> application.redLock().lock(KEY).acquireAsync()),
				Named.of("future", (application) -> application.bean(Jobs.class).future()),
				Named.of("skipped future", (application) -> application.bean(Jobs.class).skippedFuture()),
				Named.of("Mono", (application) -> application.bean(Jobs.class).mono().toFuture()),
				Named.of("RLock", (application) -> application.bean(RedissonRedLocks.class).get(KEY).tryLockAsync()));
	}

	// rounded, since the recording also covers all other threads
	private static Map<String, Long> exceptionsPerCall(Runnable call, Path directory) throws IOException {
		Path events = directory.resolve("exceptions.jfr");
		try (Recording recording = new Recording()) {
			recording.enable(EXCEPTION_CREATED);
			recording.start();
			IntStream.range(0, CALLS).forEach((i) -> call.run());
			recording.dump(events);
		}
		Map<String, Long> byType = RecordingFile.readAllEvents(events)
			.stream()
			.filter((event) -> event.getEventType().getName().equals(EXCEPTION_CREATED))
			.collect(Collectors.groupingBy((event) -> event.getClass("thrownClass").getName(), Collectors.counting()));
		// marks a withdrawn request, and has no stack trace
		byType.keySet().removeIf((type) -> type.endsWith("NotSentException"));
		byType.replaceAll((type, count) -> Math.round((double) count / CALLS));
		byType.values().removeIf((count) -> count == 0);
		return byType;
	}

	static class Jobs {

		@RedLocked(name = KEY)
		CompletableFuture<String> future() {
			return CompletableFuture.completedFuture("done");
		}

		@RedLocked(name = KEY, whenBusy = WhenBusy.SKIP)
		CompletableFuture<Void> skippedFuture() {
			return CompletableFuture.allOf();
		}

		@RedLocked(name = KEY)
		Mono<String> mono() {
			return Mono.just("done");
		}

	}

}
