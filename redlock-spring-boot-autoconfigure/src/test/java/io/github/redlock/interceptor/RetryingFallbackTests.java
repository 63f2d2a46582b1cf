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

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

import io.github.redlock.Lease;
import io.github.redlock.RedLocked;
import io.github.redlock.test.EmbeddedRedLock;
import io.github.redlock.test.RedisMasters;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestInstance.Lifecycle;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.util.context.Context;
import reactor.util.context.ContextView;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * Tests for asynchronous fallbacks that retry by calling their locked method again.
 */
@EmbeddedRedLock
@TestInstance(Lifecycle.PER_CLASS)
class RetryingFallbackTests {

	private static final int MAX_DEPTH = 64;

	private static final Duration SOON = Duration.ofSeconds(10);

	private final LockedApplication application;

	private final Jobs jobs;

	private final Lease holder;

	RetryingFallbackTests(RedisMasters masters) {
		this.application = new LockedApplication(masters, Jobs.class);
		this.jobs = this.application.bean(Jobs.class);
		this.holder = this.application.redLock().lock("jobs").waitFor(SOON).acquire();
	}

	@AfterAll
	void close() {
		this.holder.close();
		this.application.close();
	}

	@ParameterizedTest
	@ValueSource(booleans = { false, true })
	void resultOfTheDeepestPermittedRetryReachesTheCaller(boolean reactive) {
		CompletableFuture<String> last = new CompletableFuture<>();
		CompletableFuture<String> result = retry(MAX_DEPTH, last, reactive);
		awaitListener(last);
		last.complete("done");
		assertThat(result).succeedsWithin(SOON).isEqualTo("done");
	}

	@ParameterizedTest
	@ValueSource(booleans = { false, true })
	void cancellationReachesTheDeepestPermittedRetry(boolean reactive) {
		CompletableFuture<String> last = new CompletableFuture<>();
		CompletableFuture<String> result = retry(MAX_DEPTH, last, reactive);
		awaitListener(last);
		result.cancel(true);
		await().until(last::isCancelled);
	}

	@ParameterizedTest
	@ValueSource(booleans = { false, true })
	void oneMoreRetryFails(boolean reactive) {
		assertThat(retry(MAX_DEPTH + 1, new CompletableFuture<>(), reactive)).failsWithin(SOON)
			.withThrowableThat()
			.withCauseInstanceOf(IllegalStateException.class)
			.withMessageContaining("is nested in 64");
	}

	@Test
	void reactiveFallbacksThatFollowEachOtherAreNotNested() {
		Flux<String> results = mono(1, CompletableFuture.completedFuture("done")).repeat(2 * MAX_DEPTH);
		assertThat(results.blockLast(SOON)).isEqualTo("done");
	}

	@Test
	void reactiveFallbacksThatHaveEndedAreNotNested() {
		CompletableFuture<String> last = new CompletableFuture<>();
		reschedule(2 * MAX_DEPTH, Context.empty(), last);
		assertThat(last).succeedsWithin(SOON).isEqualTo("done");
	}

	private void reschedule(int retries, ContextView context, CompletableFuture<String> last) {
		if (retries == 0) {
			last.complete("done");
			return;
		}
		Mono<String> fallback = Mono.deferContextual((inherited) -> {
			reschedule(retries - 1, inherited, last);
			return Mono.empty();
		});
		this.jobs.mono(() -> fallback).contextWrite(context).subscribe(null, last::completeExceptionally);
	}

	@Test
	void fallbacksOfFuturesThatFollowEachOtherAreNotNested() {
		CompletableFuture<String> done = CompletableFuture.completedFuture("done");
		CompletableFuture<String> result = done;
		for (int i = 0; i < 2 * MAX_DEPTH; i++) {
			result = result.thenCompose((previous) -> future(1, done));
		}
		assertThat(result).succeedsWithin(SOON).isEqualTo("done");
	}

	@Test
	void resultOfThousandsOfDelayedRetriesReachesTheCaller() {
		CompletableFuture<String> last = new CompletableFuture<>();
		CompletableFuture<String> result = delayed(5000, last);
		awaitListener(last);
		last.complete("done");
		assertThat(result).succeedsWithin(SOON).isEqualTo("done");
	}

	private static void awaitListener(CompletableFuture<?> future) {
		await().atMost(Duration.ofMinutes(3)).until(() -> future.getNumberOfDependents() > 0);
	}

	private CompletableFuture<String> retry(int retries, CompletableFuture<String> last, boolean reactive) {
		return reactive ? mono(retries, last).toFuture() : future(retries, last);
	}

	private CompletableFuture<String> delayed(int retries, CompletableFuture<String> last) {
		Executor later = CompletableFuture.delayedExecutor(100, TimeUnit.MICROSECONDS);
		return (retries == 0) ? last : this.jobs.future(() -> CompletableFuture.supplyAsync(() -> retries - 1, later)
			.thenComposeAsync((left) -> delayed(left, last)));
	}

	private CompletableFuture<String> future(int retries, CompletableFuture<String> last) {
		return (retries == 0) ? last : this.jobs.future(() -> future(retries - 1, last));
	}

	private Mono<String> mono(int retries, CompletableFuture<String> last) {
		return (retries == 0) ? Mono.fromFuture(last) : this.jobs.mono(() -> mono(retries - 1, last));
	}

	static class Jobs {

		@RedLocked(name = "jobs", waitFor = "0s", fallback = "retryFuture")
		CompletableFuture<String> future(Supplier<CompletableFuture<String>> retry) {
			return CompletableFuture.completedFuture("ran");
		}

		CompletableFuture<String> retryFuture(Supplier<CompletableFuture<String>> retry) {
			return retry.get();
		}

		@RedLocked(name = "jobs", waitFor = "0s", fallback = "retryMono")
		Mono<String> mono(Supplier<Mono<String>> retry) {
			return Mono.just("ran");
		}

		Mono<String> retryMono(Supplier<Mono<String>> retry) {
			return retry.get();
		}

	}

}
