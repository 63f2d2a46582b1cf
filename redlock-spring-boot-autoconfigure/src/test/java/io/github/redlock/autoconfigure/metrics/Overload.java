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

package io.github.redlock.autoconfigure.metrics;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.function.ObjLongConsumer;
import java.util.stream.IntStream;

import io.github.redlock.Lease;
import io.github.redlock.RedLockClient;
import io.github.redlock.scenarios.Wire;
import io.github.redlock.test.RedisMaster;

import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationContext;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * Runs an application with more callers than it can serve. Its master is slow, but grants
 * locks.
 */
final class Overload {

	private Overload() {
	}

	/**
	 * Overload an application, and then pass it to an action.
	 * @param action also receives the number of callers that got no round
	 */
	static void run(ApplicationContextRunner runner, RedisMaster master, ObjLongConsumer<ApplicationContext> action) {
		try (Wire wire = new Wire(master)) {
			runner.withPropertyValues("redlock.nodes=" + wire.address(), "redlock.node-timeout=500ms")
				.run((context) -> {
					RedLockClient redLock = context.getBean(RedLockClient.class);
					redLock.lock("warm-up").waitFor(Duration.ofSeconds(30)).acquire().close();
					wire.delayAnswers(Duration.ofMillis(200));
					long refused = burst(redLock);
					assertThat(refused).isPositive();
					action.accept(context, refused);
				});
		}
	}

	private static long burst(RedLockClient redLock) {
		List<CompletableFuture<Void>> calls = IntStream.range(0, 3000)
			.mapToObj((i) -> redLock.lock("burst-" + i).waitFor(Duration.ZERO).acquireAsync())
			.map((call) -> call.thenAccept(Lease::closeAsync))
			.toList();
		await().atMost(Duration.ofMinutes(1)).until(() -> calls.stream().allMatch(CompletableFuture::isDone));
		assertThat(calls).anyMatch((call) -> call.state() == Future.State.SUCCESS);
		return calls.stream()
			.filter(CompletableFuture::isCompletedExceptionally)
			.filter((call) -> call.exceptionNow().getMessage().startsWith("The masters could not be asked"))
			.count();
	}

}
