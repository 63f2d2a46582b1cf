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
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.stream.Stream;

import io.github.redlock.Lease;
import io.github.redlock.LockBusyException;
import io.github.redlock.RedLocked;
import io.github.redlock.RedLocked.WhenBusy;
import io.github.redlock.rlock.RedissonRedLocks;
import io.github.redlock.test.EmbeddedRedLock;
import io.github.redlock.test.RedisMasters;
import jdk.jfr.Recording;
import jdk.jfr.consumer.RecordingFile;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import reactor.core.publisher.Mono;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests for the cost of an asynchronous call that does not get its lock. Under overload,
 * thousands fail at once, and their stack traces prolong the garbage collections.
 */
@EmbeddedRedLock
class RefusalOverheadTests {

	private static final String KEY = "job";

	private static final int CALLS = 100;

	private static final String EXCEPTION_CREATED = "jdk.JavaExceptionThrow";

	@ParameterizedTest
	@MethodSource("calls")
	void reportsTheRefusalWithoutWrappingIt(Function<LockedApplication, CompletionStage<?>> call, RedisMasters masters,
			@TempDir Path directory) throws IOException {
		Path events = directory.resolve("exceptions.jfr");
		try (LockedApplication application = new LockedApplication(masters, Jobs.class);
				Lease held = application.redLock().lock(KEY).acquire();
				Recording recording = new Recording()) {
			recording.enable(EXCEPTION_CREATED);
			recording.start();
			for (int i = 0; i < CALLS; i++) {
				call.apply(application).handle((result, failure) -> null).toCompletableFuture().join();
			}
			recording.dump(events);
		}
		assertThat(count(LockBusyException.class, events)).isGreaterThanOrEqualTo(CALLS);
		// the recording also covers all other threads
		assertThat(count(CompletionException.class, events)).isLessThan(CALLS / 2);
	}

	static Stream<Named<Function<LockedApplication, CompletionStage<?>>>> calls() {
		return Stream.of(Named.of("acquireAsync", (application) -> application.redLock().lock(KEY).acquireAsync()),
				Named.of("future", (application) -> application.bean(Jobs.class).future()),
				Named.of("skipped future", (application) -> application.bean(Jobs.class).skippedFuture()),
				Named.of("Mono", (application) -> application.bean(Jobs.class).mono().toFuture()),
				Named.of("RLock", (application) -> application.bean(RedissonRedLocks.class).get(KEY).tryLockAsync()));
	}

	private static long count(Class<? extends Throwable> type, Path events) throws IOException {
		return RecordingFile.readAllEvents(events)
			.stream()
			.filter((event) -> event.getEventType().getName().equals(EXCEPTION_CREATED))
			.filter((event) -> event.getClass("thrownClass").getName().equals(type.getName()))
			.count();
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
