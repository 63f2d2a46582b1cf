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

package io.github.redlock.interceptor.transaction;

import java.time.Duration;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

import io.github.redlock.Lease;
import io.github.redlock.RedLockClient;
import io.github.redlock.RedLocked;
import io.github.redlock.autoconfigure.RedLockAutoConfiguration;
import io.github.redlock.test.EmbeddedRedLock;
import io.github.redlock.test.RedisMasters;
import io.r2dbc.spi.ConnectionFactories;
import io.r2dbc.spi.ConnectionFactory;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

import org.springframework.aop.Advisor;
import org.springframework.aop.framework.Advised;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.annotation.Configuration;
import org.springframework.r2dbc.connection.R2dbcTransactionManager;
import org.springframework.r2dbc.core.DatabaseClient;
import org.springframework.transaction.annotation.EnableTransactionManagement;
import org.springframework.transaction.annotation.Propagation;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.reactive.GenericReactiveTransaction;
import org.springframework.transaction.reactive.TransactionSynchronization;
import org.springframework.transaction.reactive.TransactionSynchronizationManager;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests for transactions in the reactive chain of a locked method. Spring completes a
 * commit even if the caller has cancelled, so the lock must outlast the caller.
 */
@EmbeddedRedLock
class ReactiveChainTests {

	/** Much shorter than the lease, after which the lock would be free in any case. */
	private static final Duration SOON = Duration.ofSeconds(8);

	private final ConnectionFactory connections = ConnectionFactories
		.get("r2dbc:h2:mem:///" + UUID.randomUUID() + "?options=DB_CLOSE_DELAY=-1");

	private final SlowCommits transactions = new SlowCommits(this.connections);

	private final ApplicationContextRunner contexts;

	ReactiveChainTests(RedisMasters masters) {
		DatabaseClient database = DatabaseClient.create(this.connections);
		database.sql("create table counter (n int); insert into counter values (0)").then().block();
		this.contexts = new ApplicationContextRunner()
			.withConfiguration(AutoConfigurations.of(RedLockAutoConfiguration.class))
			.withUserConfiguration(Transactions.class)
			.withBean(SlowCommits.class, () -> this.transactions)
			.withBean(Counter.class, () -> new Counter(database))
			.withPropertyValues("redlock.nodes=" + masters.nodes());
	}

	static Stream<Named<Function<Counter, CompletableFuture<?>>>> callers() {
		return Stream.of(Named.of("Mono", (counter) -> counter.increment().toFuture()),
				Named.of("Flux", (counter) -> counter.incrementAsFlux().then().toFuture()),
				Named.of("nested on another thread",
						(counter) -> counter.locked(() -> counter.increment().subscribeOn(Schedulers.parallel()))
							.toFuture()),
				Named.of("nested with another key",
						(counter) -> counter.locked(counter::incrementUnderAnotherKey).toFuture()),
				Named.of("later in the chain",
						(counter) -> counter
							.locked(() -> counter.incrementWithoutLock().subscribeOn(Schedulers.parallel()))
							.toFuture()),
				Named.of("Flux later in the chain",
						(counter) -> counter.locked(
								() -> counter.incrementAsFluxWithoutLock().subscribeOn(Schedulers.parallel()).then())
							.toFuture()),
				Named.of("inside another transaction",
						(counter) -> counter.inTransaction(counter.incrementInNewTransaction()).toFuture()),
				Named.of("future", (counter) -> counter.lockedFuture(counter::incrementWithoutLock)));
	}

	@ParameterizedTest
	@MethodSource("callers")
	void nextHolderSeesTheCommitOfACancelledCaller(Function<Counter, CompletableFuture<?>> caller) {
		run((counter) -> {
			CompletableFuture<?> first = caller.apply(counter);
			assertThat(this.transactions.commitBegun).succeedsWithin(SOON);
			first.cancel(true);
			assertNextHolderSeesTheCommit(counter);
		});
	}

	@Test
	void nextHolderSeesTheCommitAfterATimeoutUnderTheLock() {
		run((counter) -> {
			CompletableFuture<?> first = counter
				.locked(() -> counter.incrementWithoutLock().timeout(Mono.fromFuture(this.transactions.commitBegun)))
				.toFuture();
			assertThat(this.transactions.commitBegun).succeedsWithin(SOON);
			assertNextHolderSeesTheCommit(counter);
			assertThat(first).failsWithin(SOON);
		});
	}

	@Test
	void transactionOfAParentContextIsRolledBackIfTheLockIsLost() {
		this.transactions.mayCommit.complete(true);
		new ApplicationContextRunner().withUserConfiguration(Transactions.class)
			.withBean(SlowCommits.class, () -> this.transactions)
			.withBean("unlocked", Counter.class, () -> new Counter(DatabaseClient.create(this.connections)))
			.run((parent) -> this.contexts.withParent(parent).run((child) -> {
				Counter unlocked = parent.getBean(Counter.class);
				Mono<Void> late = Mono.delay(Duration.ofSeconds(1)).then(unlocked.incrementWithoutLock());
				assertThat(child.getBean(Counter.class).lockedBriefly(late).toFuture()).failsWithin(SOON)
					.withThrowableThat()
					.withMessageContaining("is rolled back");
				assertThat(unlocked.read().block()).isZero();
			}));
	}

	@Test
	void transactionLaterInTheChainIsRolledBackIfTheLockIsLost() {
		this.transactions.mayCommit.complete(true);
		run((counter) -> {
			Mono<Void> late = counter
				.lockedBriefly(Mono.delay(Duration.ofMillis(600)).then(counter.incrementWithoutLock()));
			assertThat(late.toFuture()).failsWithin(SOON).withThrowableThat().withMessageContaining("is rolled back");
			assertThat(counter.read().block()).isZero();
		});
	}

	@Test
	void transactionAfterTheLockedMethodIsNotGuarded() {
		this.transactions.mayCommit.complete(true);
		run((counter) -> {
			counter.locked(Mono::empty).then(counter.incrementWithoutLock()).block(SOON);
			assertThat(counter.read().block()).isOne();
		});
	}

	@Test
	void transactionForAnElementIsNotGuardedByTheLockOfItsSource() {
		this.transactions.mayCommit.complete(true);
		run((counter) -> {
			CompletableFuture<Boolean> released = new CompletableFuture<>();
			counter.elementWithoutTransaction()
				.doOnComplete(() -> released.complete(true))
				.flatMap((element) -> counter
					.inTransaction(Mono.fromFuture(released).then(counter.incrementWithoutLock())))
				.blockLast(SOON);
			assertThat(counter.read().block()).isOne();
		});
	}

	@Test
	void transactionOfAFallbackOutlivesTheLockOfABlockingCaller() {
		this.transactions.mayCommit.complete(true);
		this.contexts.run((context) -> {
			Counter counter = context.getBean(Counter.class);
			RedLockClient redLock = context.getBean(RedLockClient.class);
			CompletableFuture<Boolean> begun = new CompletableFuture<>();
			CompletableFuture<Boolean> released = new CompletableFuture<>();
			Mono<Void> fallback = counter.inTransaction(Mono.fromRunnable(() -> begun.complete(true))
				.then(Mono.fromFuture(released))
				.then(counter.incrementWithoutLock()));
			try (Lease busy = redLock.lock("busy").acquire()) {
				CompletableFuture<Void> result = redLock.lock("caller").call(() -> {
					CompletableFuture<Void> started = counter.busy(fallback).toFuture();
					assertThat(begun).succeedsWithin(SOON);
					return started;
				});
				released.complete(true);
				assertThat(result).succeedsWithin(SOON);
			}
			assertThat(counter.read().block()).isOne();
		});
	}

	@Test
	void subscriberThatAJoinedTransactionTriggersIsNotGuarded() {
		this.transactions.mayCommit.complete(true);
		run((counter) -> {
			CompletableFuture<Boolean> triggered = new CompletableFuture<>();
			CompletableFuture<Boolean> released = new CompletableFuture<>();
			CompletableFuture<Void> worker = Mono.fromFuture(triggered)
				.then(counter.inTransaction(Mono.fromFuture(released).then(counter.incrementWithoutLock())))
				.toFuture();
			Mono<Void> joined = counter.inTransaction(Mono.fromRunnable(() -> triggered.complete(true)));
			counter.locked(() -> counter.inTransaction(joined.subscribeOn(Schedulers.parallel()))).block(SOON);
			released.complete(true);
			assertThat(worker).succeedsWithin(SOON);
		});
	}

	@Test
	void beansInACircularReferenceAreGuarded() {
		this.transactions.mayCommit.complete(true);
		this.contexts.withAllowCircularReferences(true).withBean(SelfReferring.class).run((context) -> {
			Counter counter = context.getBean(Counter.class);
			Mono<Void> late = Mono.delay(Duration.ofMillis(600))
				.then(context.getBean(SelfReferring.class).transaction());
			assertThat(counter.lockedBriefly(late).toFuture()).failsWithin(SOON)
				.withThrowableThat()
				.withMessageContaining("is rolled back");
		});
	}

	@Test
	void proxyIsAdvisedOnlyOnce() {
		this.contexts.run((context) -> {
			Advised proxy = (Advised) context.getBean(Counter.class);
			Advisor[] advisors = proxy.getAdvisors();
			context.getBean(ReactiveTransactionPostProcessor.class).postProcessAfterInitialization(proxy, "alias");
			assertThat(proxy.getAdvisors()).containsExactly(advisors);
		});
	}

	@Test
	void synchronizationThatFailsAfterTheCommitDoesNotKeepTheLock() {
		this.transactions.mayCommit.complete(true);
		this.contexts.run((context) -> {
			assertThat(context.getBean(Counter.class).failAfterCommit().toFuture()).failsWithin(SOON)
				.withThrowableThat()
				.withCauseInstanceOf(IllegalStateException.class);
			assertThat(this.transactions.commitBegun).isCompleted();
			assertThat(context.getBean(RedLockClient.class).inspect("counter")).isEmpty();
		});
	}

	private void assertNextHolderSeesTheCommit(Counter counter) {
		CompletableFuture<Integer> next = counter.locked(counter::read).toFuture();
		assertThat(next).failsWithin(Duration.ofMillis(300));
		this.transactions.mayCommit.complete(true);
		assertThat(next).succeedsWithin(SOON).isEqualTo(1);
	}

	private void run(Consumer<Counter> test) {
		this.contexts.run((context) -> test.accept(context.getBean(Counter.class)));
	}

	@Configuration(proxyBeanMethods = false)
	@EnableTransactionManagement
	static class Transactions {

	}

	@SuppressWarnings("serial")
	static class SlowCommits extends R2dbcTransactionManager {

		final CompletableFuture<Boolean> commitBegun = new CompletableFuture<>();

		final CompletableFuture<Boolean> mayCommit = new CompletableFuture<>();

		SlowCommits(ConnectionFactory connections) {
			super(connections);
		}

		@Override
		protected Mono<Void> doCommit(TransactionSynchronizationManager synchronizations,
				GenericReactiveTransaction status) {
			this.commitBegun.complete(true);
			return Mono.fromFuture(this.mayCommit, true)
				.then(Mono.defer(() -> super.doCommit(synchronizations, status)));
		}

	}

	static class SelfReferring {

		@Autowired
		void setSelf(SelfReferring self) {
		}

		@Transactional
		Mono<Void> transaction() {
			return Mono.empty();
		}

	}

	static class Counter {

		private final DatabaseClient database;

		Counter(DatabaseClient database) {
			this.database = database;
		}

		@RedLocked(name = "counter", lease = "30s", waitFor = "1m")
		<T> Mono<T> locked(Supplier<Mono<T>> work) {
			return work.get();
		}

		@RedLocked(name = "counter", lease = "30s")
		CompletableFuture<Void> lockedFuture(Supplier<Mono<Void>> work) {
			return work.get().toFuture();
		}

		@RedLocked(name = "counter", lease = "30s")
		@Transactional
		Mono<Void> increment() {
			return incrementWithoutLock();
		}

		@RedLocked(name = "counter", lease = "30s")
		@Transactional
		Flux<Void> incrementAsFlux() {
			return incrementWithoutLock().flux();
		}

		@RedLocked(name = "other", lease = "30s")
		@Transactional
		Mono<Void> incrementUnderAnotherKey() {
			return incrementWithoutLock();
		}

		@RedLocked(name = "counter")
		@Transactional(propagation = Propagation.SUPPORTS)
		Flux<Integer> elementWithoutTransaction() {
			return Flux.just(1);
		}

		@RedLocked(name = "busy", waitFor = "0s", fallback = "instead")
		Mono<Void> busy(Mono<Void> fallback) {
			return Mono.error(new AssertionError("the lock is busy"));
		}

		Mono<Void> instead(Mono<Void> fallback) {
			return fallback;
		}

		@RedLocked(name = "brief", maxHold = "500ms")
		Mono<Void> lockedBriefly(Mono<Void> work) {
			return work;
		}

		@RedLocked(name = "counter", lease = "30s")
		@Transactional(propagation = Propagation.REQUIRES_NEW)
		Mono<Void> incrementInNewTransaction() {
			return incrementWithoutLock();
		}

		@Transactional
		Mono<Void> inTransaction(Mono<Void> work) {
			return work;
		}

		@Transactional
		Flux<Void> incrementAsFluxWithoutLock() {
			return incrementWithoutLock().flux();
		}

		@Transactional
		Mono<Void> incrementWithoutLock() {
			return this.database.sql("update counter set n = n + 1").then();
		}

		@RedLocked(name = "counter", lease = "30s")
		@Transactional
		Mono<Void> failAfterCommit() {
			return TransactionSynchronizationManager.forCurrentTransaction()
				.doOnNext((transaction) -> transaction.registerSynchronization(new TransactionSynchronization() {

					@Override
					public Mono<Void> afterCommit() {
						return Mono.error(new IllegalStateException("after the commit"));
					}

				}))
				.then();
		}

		Mono<Integer> read() {
			return this.database.sql("select n from counter").mapValue(Integer.class).one();
		}

	}

}
