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
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;

import io.github.redlock.Lease;
import io.github.redlock.LeaseLostException;
import io.github.redlock.LeaseScope;
import io.github.redlock.LockBusyException;
import io.github.redlock.RedLockClient;
import io.github.redlock.RedLocked;
import io.github.redlock.test.EmbeddedRedLock;
import io.github.redlock.test.RedisMasters;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestInstance.Lifecycle;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import reactor.core.publisher.Mono;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.awaitility.Awaitility.await;

/**
 * Tests for locked methods that call or exclude each other.
 */
@EmbeddedRedLock
@TestInstance(Lifecycle.PER_CLASS)
class NestingTests {

	private static final int MAX_DEPTH = 64;

	private static final Executor THREADS = (task) -> new Thread(task).start();

	private final LockedApplication application;

	private final LockedApplication other;

	private final Accounts accounts;

	private final RedLockClient redLock;

	NestingTests(RedisMasters masters) {
		this.application = new LockedApplication(masters, Accounts.class);
		this.other = new LockedApplication(masters, Accounts.class);
		this.accounts = this.application.bean(Accounts.class);
		this.redLock = this.application.redLock();
	}

	@AfterAll
	void close() {
		this.application.close();
		this.other.close();
	}

	@Test
	void reusesALockThatItsCallChainHolds() throws Exception {
		this.accounts.in("a", () -> {
			Lease outer = Lease.current();
			this.application.awaitMasters();
			long commands = this.application.lockCommands();
			assertThat(this.accounts.in("a", Lease::current)).isSameAs(outer);
			assertThat(this.accounts.stage("a", Lease::current).get(5, TimeUnit.SECONDS)).isSameAs(outer);
			this.redLock.lock("accounts:a").run(() -> assertThat(Lease.current()).isSameAs(outer));
			assertThat(this.application.lockCommands()).isEqualTo(commands);
			assertThat(outer.isValid()).isTrue();
			assertThat(this.application.isLocked("accounts:a")).isTrue();
			return outer;
		});
		assertThat(this.application.isLocked("accounts:a")).isFalse();
	}

	@Test
	void requestsOnlyKeysThatItsCallChainDoesNotHold() throws Exception {
		this.accounts.in("a", () -> {
			Lease outer = Lease.current();
			Lease inner = this.accounts.move("b", "a", Lease::current);
			assertThat(inner.keys()).containsExactly("accounts:b");
			assertThat(inner.isValid()).isFalse();
			assertThat(outer.isValid()).isTrue();
			assertThat(this.application.isLocked("accounts:b")).isFalse();
			return outer;
		});
	}

	@Test
	void reusesTheOuterLeaseOfAKeyAcrossOtherLocks() throws Exception {
		this.accounts.in("a", () -> {
			Lease outer = Lease.current();
			return this.accounts.in("b", () -> {
				assertThat(this.accounts.in("a", Lease::current)).isSameAs(outer);
				assertThat(this.accounts.move("a", "b", Lease::current)).isSameAs(outer);
				return outer;
			});
		});
	}

	@Test
	void findsItsCallChainInTheReactorContext() {
		Mono<Lease> nested = this.accounts.mono("a", (outer) -> this.accounts.mono("b", (between) -> {
			this.application.awaitMasters();
			long commands = this.application.lockCommands();
			return this.accounts.mono("a", (inner) -> {
				assertThat(inner).isSameAs(outer);
				assertThat(this.application.lockCommands()).isEqualTo(commands);
				return Mono.just(inner).delayElement(Duration.ofMillis(10));
			});
		}));
		Lease lease = nested.block(Duration.ofSeconds(5));
		assertThat(lease).isNotNull();
		assertThat(lease.keys()).containsExactly("accounts:a");
		await().until(() -> this.application.locks() == 0);
	}

	@Test
	void tasksThatStartEachOtherDoNotKeepFormerLeases() throws Exception {
		CompletableFuture<Integer> open = new CompletableFuture<>();
		startAnother(50, open);
		assertThat(open.get(20, TimeUnit.SECONDS)).isLessThan(25);
	}

	private void startAnother(int remaining, CompletableFuture<Integer> open) {
		this.redLock.lock("chain:" + remaining).callAsync((lease) -> {
			if (remaining > 0) {
				startAnother(remaining - 1, open);
			}
			else {
				open.complete(LeaseScope.openLeases().size());
			}
			return CompletableFuture.completedFuture(null);
		}).exceptionally((failure) -> {
			open.completeExceptionally(failure);
			return null;
		});
	}

	@ParameterizedTest
	@ValueSource(booleans = { false, true })
	void endlessReactiveRecursionFailsAndReleasesItsLocks(boolean sameKey) {
		assertThat(nestMonos(Integer.MAX_VALUE, sameKey, Mono.never()).toFuture()).failsWithin(Duration.ofSeconds(20))
			.withThrowableThat()
			.withCauseInstanceOf(IllegalStateException.class)
			.withMessageContaining("is nested in 64 asynchronous locked calls");
		await().until(() -> this.application.locks() == 0);
	}

	@ParameterizedTest
	@ValueSource(booleans = { false, true })
	void endlessRecursionOfFuturesFailsAndReleasesItsLocks(boolean sameKey) {
		assertThat(nestFutures(0, sameKey)).failsWithin(Duration.ofSeconds(20))
			.withThrowableThat()
			.withCauseInstanceOf(IllegalStateException.class)
			.withMessageContaining("is nested in 64 asynchronous locked calls");
		await().until(() -> this.application.locks() == 0);
	}

	@ParameterizedTest
	@CsvSource({ "false, false", "false, true", "true, false", "true, true" })
	void deepestPermittedRecursionEndsAndReleasesItsLocks(boolean sameKey, boolean cancelled) {
		CompletableFuture<Lease> innermost = new CompletableFuture<>();
		CompletableFuture<Lease> outermost = nestMonos(MAX_DEPTH, sameKey, Mono.fromFuture(innermost)).toFuture();
		await().until(() -> innermost.getNumberOfDependents() > 0);
		if (cancelled) {
			outermost.cancel(true);
			await().until(innermost::isCancelled);
		}
		else {
			innermost.complete(null);
			assertThat(outermost).succeedsWithin(Duration.ofSeconds(20));
		}
		await().until(() -> this.application.locks() == 0);
	}

	@Test
	void nestedTasksCountEvenIfTheirLeasesHaveEnded() {
		assertThat(nestWithoutLeases(2 * MAX_DEPTH)).failsWithin(Duration.ofSeconds(20))
			.withThrowableThat()
			.withMessageContaining("is nested in 64 asynchronous locked calls");
	}

	private CompletableFuture<Integer> nestWithoutLeases(int levels) {
		return (levels == 0) ? CompletableFuture.completedFuture(0) : this.redLock.lock("a").callAsync((lease) -> {
			lease.close();
			return nestWithoutLeases(levels - 1);
		});
	}

	@Test
	void repeatedReactiveCallsAreNotNested() {
		Mono<Lease> poll = this.accounts.mono("a", (lease) -> Mono.just(lease).delayElement(Duration.ofMillis(1)));
		Mono<Lease> polls = this.accounts.mono("a", (outer) -> poll.repeat(2 * MAX_DEPTH).last());
		assertThat(polls.toFuture()).succeedsWithin(Duration.ofSeconds(20));
	}

	@Test
	void tasksThatFollowEachOtherUnderOneLockAreNotNested() {
		CompletableFuture<Integer> open = this.redLock.lock("a").callAsync((outer) -> runInSequence(4 * MAX_DEPTH));
		assertThat(open).succeedsWithin(Duration.ofSeconds(20)).matches((leases) -> leases < MAX_DEPTH);
	}

	// each task ends within its scope, as on an executor that propagates the context
	private CompletableFuture<Integer> runInSequence(int tasks) {
		CompletableFuture<Integer> work = new CompletableFuture<>();
		AtomicReference<LeaseScope> scope = new AtomicReference<>();
		CompletableFuture<Integer> rest = this.redLock.lock("a").callAsync((lease) -> {
			scope.set(LeaseScope.current());
			return work;
		}).thenCompose((open) -> (tasks == 1) ? CompletableFuture.completedFuture(open) : runInSequence(tasks - 1));
		THREADS.execute(() -> {
			try (LeaseScope _ = LeaseScope.resume(scope.get())) {
				work.complete(LeaseScope.openLeases().size());
			}
		});
		return rest;
	}

	private Mono<Lease> nestMonos(int levels, boolean sameKey, Mono<Lease> innermost) {
		return (levels == 0) ? innermost
				: this.accounts.mono(sameKey ? "a" : "level:" + levels, (lease) -> Mono.delay(Duration.ofMillis(1))
					.flatMap((tick) -> nestMonos(levels - 1, sameKey, innermost)));
	}

	private CompletableFuture<Lease> nestFutures(int level, boolean sameKey) {
		return this.redLock.lock(sameKey ? "a" : "level:" + level)
			.callAsync((lease) -> nestFutures(level + 1, sameKey));
	}

	@Test
	void acquireDoesNotReuseALockOfItsCallChain() throws Exception {
		this.accounts.in("a", () -> {
			assertThatExceptionOfType(LockBusyException.class)
				.isThrownBy(() -> this.redLock.lock("accounts:a").acquire());
			return Lease.current();
		});
	}

	@Test
	void requestsTheLockAgainIfTheOuterLeaseHasEnded() throws Exception {
		assertThatExceptionOfType(LeaseLostException.class).isThrownBy(() -> this.accounts.in("a", () -> {
			Lease outer = Lease.current();
			outer.close();
			Lease inner = this.accounts.in("a", Lease::current);
			assertThat(inner).isNotSameAs(outer);
			assertThat(inner.token()).isGreaterThan(outer.token());
			return inner;
		}));
	}

	@Test
	void ignoresALeaseOfAnotherClient() throws Exception {
		this.accounts.in("a", () -> {
			assertThatExceptionOfType(LockBusyException.class)
				.isThrownBy(() -> this.other.bean(Accounts.class).in("a", Lease::current));
			return Lease.current();
		});
	}

	@Test
	void reportsALossToTheInnerCallerToo() {
		assertThatExceptionOfType(LeaseLostException.class).isThrownBy(() -> this.accounts.in("a", () -> {
			Lease outer = Lease.current();
			assertThatExceptionOfType(LeaseLostException.class).isThrownBy(() -> this.accounts.in("a", () -> {
				this.application.forget("accounts:a");
				await().pollInSameThread().until(() -> !outer.isValid());
				return outer;
			})).satisfies((ex) -> assertThat(ex.getSuppressed()).isEmpty());
			return outer;
		}));
	}

	@Test
	void excludesAnotherMethodWithTheSameName() throws Exception {
		CompletableFuture<Void> entered = new CompletableFuture<>();
		CompletableFuture<Void> go = new CompletableFuture<>();
		CompletableFuture<Lease> holder = CompletableFuture.supplyAsync(() -> {
			try {
				return this.accounts.in("a", () -> {
					entered.complete(null);
					go.get(10, TimeUnit.SECONDS);
					return Lease.current();
				});
			}
			catch (Exception ex) {
				throw new IllegalStateException(ex);
			}
		}, THREADS);
		entered.get(10, TimeUnit.SECONDS);
		assertThatExceptionOfType(LockBusyException.class).isThrownBy(() -> this.accounts.close("a"));
		assertThat(this.accounts.close("b")).isEqualTo("closed");
		go.complete(null);
		holder.get(10, TimeUnit.SECONDS);
		assertThat(this.accounts.close("a")).isEqualTo("closed");
	}

	@Test
	void transfersInOppositeDirectionsWithoutADeadlock() throws Exception {
		AtomicInteger inside = new AtomicInteger();
		List<CompletableFuture<Void>> moves = new ArrayList<>();
		for (int thread = 0; thread < 6; thread++) {
			boolean forth = thread % 2 == 0;
			Accounts here = (thread % 3 == 0) ? this.other.bean(Accounts.class) : this.accounts;
			moves.add(CompletableFuture.runAsync(() -> {
				for (int i = 0; i < 15; i++) {
					here.transfer(forth ? "x" : "y", forth ? "y" : "x", () -> {
						assertThat(inside.incrementAndGet()).isOne();
						inside.decrementAndGet();
					});
				}
			}, THREADS));
		}
		CompletableFuture.allOf(moves.toArray(CompletableFuture[]::new)).get(30, TimeUnit.SECONDS);
	}

	interface Work {

		Mono<Lease> under(Lease lease);

	}

	static class Accounts {

		@RedLocked(name = "accounts", key = "#id", lease = "5s")
		Lease in(String id, Callable<Lease> work) throws Exception {
			return work.call();
		}

		@RedLocked(name = "accounts", key = "#id", lease = "2s")
		CompletableFuture<Lease> stage(String id, Callable<Lease> work) throws Exception {
			return CompletableFuture.completedFuture(work.call());
		}

		@RedLocked(name = "accounts", key = { "#from", "#to" })
		@Nullable Lease move(String from, String to, Callable<Lease> work) throws Exception {
			return work.call();
		}

		@RedLocked(name = "accounts", key = { "#from", "#to" }, waitFor = "20s")
		void transfer(String from, String to, Runnable work) {
			work.run();
		}

		@RedLocked(name = "accounts", key = "#id")
		Mono<Lease> mono(String id, Work work) {
			return Mono.deferContextual((context) -> work.under(context.get(Lease.class)));
		}

		@RedLocked(name = "accounts", key = "#id")
		String close(String id) {
			return "closed";
		}

	}

}
