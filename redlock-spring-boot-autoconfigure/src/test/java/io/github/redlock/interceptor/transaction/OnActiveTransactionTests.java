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
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.stream.IntStream;

import io.github.redlock.Lease;
import io.github.redlock.LeaseLostException;
import io.github.redlock.LeaseScope;
import io.github.redlock.LockBusyException;
import io.github.redlock.RedLockClient;
import io.github.redlock.RedLockClient.LockSpec;
import io.github.redlock.RedLockException;
import io.github.redlock.RedLockListener;
import io.github.redlock.RedLocked;
import io.github.redlock.RedLocked.WhenLost;
import io.github.redlock.autoconfigure.MasterProbe;
import io.github.redlock.autoconfigure.RedLockAutoConfiguration;
import io.github.redlock.interceptor.transaction.Database.Rows;
import io.github.redlock.quorum.QuorumLocks;
import io.github.redlock.test.EmbeddedRedLock;
import io.github.redlock.test.RedisMasters;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;

import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.aop.AopAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Configuration;
import org.springframework.transaction.IllegalTransactionStateException;
import org.springframework.transaction.annotation.EnableTransactionManagement;
import org.springframework.transaction.annotation.Propagation;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatRuntimeException;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

/**
 * Tests for {@link RedLocked @RedLocked} methods that are called inside a transaction,
 * with real masters and a real database.
 */
@EmbeddedRedLock
@ExtendWith(OutputCaptureExtension.class)
class OnActiveTransactionTests {

	private static final String WARNING = "is called inside";

	private final RedisMasters masters;

	private final ApplicationContextRunner bare;

	private final ApplicationContextRunner contexts;

	OnActiveTransactionTests(RedisMasters masters) {
		this.masters = masters;
		this.bare = new ApplicationContextRunner()
			.withConfiguration(AutoConfigurations.of(AopAutoConfiguration.class, RedLockAutoConfiguration.class))
			.withUserConfiguration(Database.class)
			.withBean(Accounts.class)
			.withBean(Asked.class)
			.withPropertyValues("redlock.nodes=" + masters.nodes(), "redlock.wait-for=3s", "redlock.node-timeout=1s");
		this.contexts = this.bare.withUserConfiguration(Declarative.class);
	}

	@Test
	void warnsOnceForEachMethodByDefault(CapturedOutput output) {
		this.contexts.run((context) -> {
			Accounts accounts = context.getBean(Accounts.class);
			for (int i = 0; i < 2; i++) {
				inTransaction(context, () -> {
					accounts.write("a", "1");
					assertThat(isLocked("a")).isFalse();
					accounts.other("a");
				});
			}
			assertThat(rows(context)).hasSize(2);
			assertThat(output.toString().split(WARNING, -1)).hasSize(3);
			assertThat(output).contains("@RedLocked method " + Accounts.class.getName() + ".write is called")
				.contains("its lock is released before that transaction commits")
				.contains("inside the transaction 'booking'")
				.contains("redlock.transaction.on-active=after-completion");
		});
	}

	@Test
	void allowsARecursiveMethodWithTransactionsOfItsOwn() {
		this.contexts.withPropertyValues("redlock.transaction.on-active=fail").withBean(Tree.class).run((context) -> {
			context.getBean(Tree.class).write(2);
			assertThat(rows(context)).containsExactly("0", "1", "2");
		});
	}

	@ParameterizedTest
	@ValueSource(strings = { "future fallback", "reactive fallback", "subscriber" })
	void asynchronousCodeWithoutALockKeepsOneUntilItsTransactionCompletes(String place) {
		this.contexts.withPropertyValues("redlock.transaction.on-active=after-completion")
			.withBean(Jobs.class)
			.run((context) -> {
				Jobs jobs = context.getBean(Jobs.class);
				Runnable booking = () -> inTransaction(context, () -> {
					context.getBean(Accounts.class).write("a", "1");
					assertThat(isLocked("a")).isTrue();
				});
				try (Lease _ = context.getBean(RedLockClient.class).lock("busy").acquire()) {
					CompletableFuture<?> result = switch (place) {
						case "future fallback" -> jobs.future(booking);
						case "reactive fallback" -> jobs.mono(booking).toFuture();
						default ->
							jobs.emit(Flux.just("element")).doOnNext((element) -> booking.run()).then().toFuture();
					};
					assertThat(result).succeedsWithin(Duration.ofSeconds(20));
				}
				assertThat(rows(context)).containsExactly("1");
			});
	}

	@ParameterizedTest
	@ValueSource(strings = { "task", "task under another lock", "method", "task of a caller with another lock" })
	void lockOfATransactionDoesNotCoverASubscriberThatItTriggers(String work) {
		this.contexts.withPropertyValues("redlock.transaction.on-active=after-completion")
			.withBean(Jobs.class)
			.run((context) -> {
				RedLockClient client = context.getBean(RedLockClient.class);
				Accounts accounts = context.getBean(Accounts.class);
				Jobs jobs = context.getBean(Jobs.class);
				LockSpec account = client.lock("accounts:a").waitFor(Duration.ZERO);
				Sinks.Many<String> events = Sinks.many().multicast().directBestEffort();
				Mono<String> subscriber = jobs.emit(events.asFlux()).map((event) -> switch (work) {
					case "task under another lock" -> client.lock("another").call(() -> account.call(() -> event));
					case "method" -> String.valueOf(accounts.token("a"));
					default -> account.call(() -> event);
				}).next();
				CompletableFuture<String> result = work.contains("caller")
						? client.lock("another").callAsync((lease) -> subscriber.toFuture()) : subscriber.toFuture();
				await().until(() -> events.currentSubscriberCount() > 0);
				inTransaction(context, () -> {
					accounts.write("a", "1");
					await().pollInSameThread().until(() -> events.tryEmitNext("written").isSuccess());
				});
				assertThat(result).failsWithin(Duration.ofSeconds(20))
					.withThrowableThat()
					.withCauseInstanceOf(
							work.equals("method") ? IllegalTransactionStateException.class : LockBusyException.class)
					.withMessageContaining(
							work.equals("method") ? "holds it for another call chain" : "held by another caller");
				assertThat(rows(context)).containsExactly("1");
			});
	}

	@Test
	void lockOfATransactionCoversItsOwnSubscriber() {
		this.contexts.withPropertyValues("redlock.transaction.on-active=after-completion")
			.withBean(Jobs.class)
			.run((context) -> inTransaction(context, () -> {
				Accounts accounts = context.getBean(Accounts.class);
				Sinks.Many<String> events = Sinks.many().multicast().directBestEffort();
				long token = accounts.token("a");
				CompletableFuture<Long> result = context.getBean(Jobs.class)
					.emit(events.asFlux())
					.map(accounts::token)
					.next()
					.toFuture();
				await().pollInSameThread().until(() -> events.tryEmitNext("a").isSuccess());
				assertThat(result).succeedsWithin(Duration.ofSeconds(20)).isEqualTo(token);
			}));
	}

	@ParameterizedTest
	@ValueSource(booleans = { true, false })
	void subscriberKeepsALockForItsTransactionFromOneElementToTheNext(boolean outerLockIsKept) {
		this.contexts.withPropertyValues("redlock.transaction.on-active=after-completion").run((context) -> {
			Accounts accounts = context.getBean(Accounts.class);
			Runnable booking = () -> inTransaction(context, () -> {
				accounts.other("a");
				accounts.emit("a", Flux.just("1", "2")).doOnNext((text) -> accounts.write("b", text)).blockLast();
			});
			if (outerLockIsKept) {
				booking.run();
			}
			else {
				context.getBean(RedLockClient.class).lock("accounts:a").run(booking);
			}
			assertThat(rows(context)).containsExactly("1", "2");
		});
	}

	@Test
	void subscriberDoesNotAcquireAgainWhatItsTransactionHasLost() {
		this.contexts
			.withPropertyValues("redlock.transaction.on-active=after-completion",
					"redlock.transaction.commit-guard=false")
			.run((context) -> inTransaction(context, () -> {
				Accounts accounts = context.getBean(Accounts.class);
				accounts.other("a");
				Lease lease = accounts.shortly("b", "1");
				await().until(() -> !lease.isValid());
				Flux<Long> tokens = accounts.emit("a", Flux.just("b")).map(accounts::token);
				assertThatExceptionOfType(LeaseLostException.class).isThrownBy(tokens::blockLast);
			}));
	}

	@Test
	void doesNotWarnOutsideATransaction(CapturedOutput output) {
		this.contexts.run((context) -> {
			Accounts accounts = context.getBean(Accounts.class);
			accounts.write("a", "1");
			accounts.transactional("a", "2");
			assertThat(rows(context)).containsExactly("1", "2");
			assertThat(output).doesNotContain(WARNING);
		});
	}

	@Test
	void failsBeforeTheLockIsRequested() {
		with("fail", (context) -> {
			Accounts accounts = context.getBean(Accounts.class);
			inTransaction(context,
					() -> assertThatExceptionOfType(IllegalTransactionStateException.class)
						.isThrownBy(() -> accounts.write("a", "1"))
						.withMessageContaining("Accounts.write")
						.withMessageContaining(WARNING));
			assertThat(context.getBean(Asked.class).acquired).hasValue(0);
			assertThat(rows(context)).isEmpty();
			accounts.transactional("a", "2");
			assertThat(rows(context)).containsExactly("2");
		});
	}

	@Test
	void allowsTheCallWithoutAWarning(CapturedOutput output) {
		with("allow", (context) -> {
			inTransaction(context, () -> context.getBean(Accounts.class).write("a", "1"));
			assertThat(rows(context)).containsExactly("1");
			assertThat(output).doesNotContain(WARNING);
		});
	}

	@ParameterizedTest
	@ValueSource(strings = { "fail", "after-completion" })
	void acceptsAMethodWithItsOwnTransaction(String onActive) {
		with(onActive, (context) -> inTransaction(context, () -> {
			context.getBean(Accounts.class).separate("a", "1");
			assertThat(inOtherThread(() -> rows(context))).containsExactly("1");
			assertThat(isLocked("a")).isFalse();
		}));
	}

	@Test
	void failsIfTheTransactionOfTheMethodSurroundsItsLock() {
		this.bare.withPropertyValues("redlock.transaction.on-active=fail", "redlock.aspect.order=2147483647")
			.withUserConfiguration(EarlyTransactions.class)
			.run((context) -> assertThatExceptionOfType(IllegalTransactionStateException.class)
				.isThrownBy(() -> context.getBean(Accounts.class).separate("a", "1")));
	}

	@Test
	void acceptsACallAfterTheTransaction() {
		with("fail", (context) -> {
			inTransaction(context, () -> afterCompletion(() -> context.getBean(Accounts.class).other("a")));
			assertThat(context.getBean(Asked.class).acquired).hasValue(1);
		});
	}

	@Test
	void earlierListenerLocksTheKeyOfTheTransactionAndAnother() {
		with("after-completion", (context) -> {
			Accounts accounts = context.getBean(Accounts.class);
			inTransaction(context, () -> {
				afterCompletion(() -> {
					accounts.both("a", "b");
					accounts.separate("a", "listener");
				});
				accounts.token("a");
			});
			assertThat(rows(context)).containsExactly("listener");
		});
	}

	@Test
	void earlierListenerCompensatesForALostLock() {
		with("after-completion", (context) -> {
			assertThatExceptionOfType(LeaseLostException.class).isThrownBy(() -> inTransaction(context, () -> {
				afterCompletion(
						() -> inNewTransaction(context, () -> context.getBean(Rows.class).write("compensation")));
				Lease lease = context.getBean(Accounts.class).shortly("a", "lost");
				await().until(() -> !lease.isValid());
			}));
			assertThat(rows(context)).containsExactly("compensation");
		});
	}

	@Test
	void holdsTheLockUntilTheCommit() {
		with("after-completion", (context) -> {
			List<Boolean> locked = new ArrayList<>();
			inTransaction(context, () -> {
				context.getBean(Accounts.class).write("a", "1");
				assertThatExceptionOfType(IllegalStateException.class).isThrownBy(Lease::current);
				TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {

					@Override
					public void afterCommit() {
						locked.add(isLocked("a"));
					}

				});
			});
			assertThat(locked).containsExactly(true);
			assertThat(isLocked("a")).isFalse();
			assertThat(rows(context)).containsExactly("1");
			assertThat(LeaseScope.boundLeases()).isEmpty();
		});
	}

	@Test
	void requestsOnlyKeysThatAreNotHeldAroundTheTransaction() {
		with("after-completion", (context) -> {
			Accounts accounts = context.getBean(Accounts.class);
			context.getBean(RedLockClient.class).lock("accounts:a").run(() -> {
				inTransaction(context, () -> {
					accounts.both("a", "b");
					assertThat(isLocked("b")).isTrue();
					accounts.both("a", "b");
				});
				assertThat(isLocked("a")).isTrue();
				assertThat(isLocked("b")).isFalse();
			});
			assertThat(context.getBean(Asked.class).acquired).hasValue(2);
		});
	}

	@Test
	void reportsTheLossOfALeaseThatIsHeldAroundTheTransaction() {
		with("after-completion", (context) -> {
			Accounts accounts = context.getBean(Accounts.class);
			LockSpec around = context.getBean(RedLockClient.class)
				.lock("accounts:a")
				.lease(Duration.ofMillis(1500))
				.renew(false);
			assertThatExceptionOfType(LeaseLostException.class).isThrownBy(() -> around.run(() -> inTransaction(context,
					() -> assertThatExceptionOfType(LeaseLostException.class)
						.isThrownBy(() -> accounts.waitUntilLost("a", "b"))
						.satisfies((ex) -> assertThat(ex.getKeys()).containsExactly("accounts:a")))));
		});
	}

	@Test
	void reportsALossAtShutdownInsteadOfReleasingTheLock() {
		with("after-completion", (context) -> {
			assertThatExceptionOfType(LeaseLostException.class).isThrownBy(() -> inTransaction(context, () -> {
				context.getBean(Accounts.class).write("shut", "1");
				context.getBean(QuorumLocks.class).close();
				assertThat(isLocked("shut")).isTrue();
			}));
			assertThat(rows(context)).isEmpty();
		});
	}

	@Test
	void holdsTheLockOfAFailedMethodUntilTheRollback() {
		with("after-completion", (context) -> {
			assertThatRuntimeException().isThrownBy(() -> inTransaction(context, () -> {
				assertThatRuntimeException().isThrownBy(() -> context.getBean(Accounts.class).failing("a"))
					.withMessage("method");
				assertThat(isLocked("a")).isTrue();
				throw new IllegalStateException("transaction");
			})).withMessage("transaction");
			assertThat(isLocked("a")).isFalse();
		});
	}

	@Test
	void reentersWithoutAnotherRequest() {
		with("after-completion", (context) -> {
			Accounts accounts = context.getBean(Accounts.class);
			inTransaction(context, () -> {
				long token = accounts.token("a");
				accounts.write("a", "1");
				assertThat(accounts.token("a")).isEqualTo(token);
				accounts.token("b");
				accounts.both("a", "b");
				assertThat(accounts.later("a").join()).isEqualTo(token);
				assertThat(context.getBean(RedLockClient.class).lock("accounts:a").call(Lease::current).token())
					.isEqualTo(token);
			});
			assertThat(context.getBean(Asked.class).acquired).hasValue(2);
			assertThat(context.getBean(Asked.class).released).hasValue(2);
		});
	}

	@Test
	void reentersInsideAnAsynchronousTask() {
		with("after-completion", (context) -> context.getBean(RedLockClient.class).lock("around").callAsync((lease) -> {
			Accounts accounts = context.getBean(Accounts.class);
			inTransaction(context, () -> assertThat(accounts.token("a")).isEqualTo(accounts.token("a")));
			return CompletableFuture.completedFuture(null);
		}).join());
	}

	@Test
	void rejectsAMethodIfTheTransactionHoldsOnlySomeOfItsKeys() {
		with("after-completion", (context) -> inTransaction(context, () -> {
			Accounts accounts = context.getBean(Accounts.class);
			accounts.token("a");
			assertThatExceptionOfType(IllegalTransactionStateException.class).isThrownBy(() -> accounts.both("a", "b"))
				.withMessageContaining("[accounts:a]")
				.withMessageContaining("[accounts:a, accounts:b]")
				.withMessageContaining("lock all of the keys");
			assertThat(isLocked("b")).isFalse();
		}));
	}

	@Test
	void distinguishesASuspendedTransaction() {
		with("after-completion", (context) -> {
			Accounts accounts = context.getBean(Accounts.class);
			inTransaction(context, () -> {
				long token = accounts.token("a");
				inNewTransaction(context, () -> {
					assertThat(accounts.token("a")).isEqualTo(token);
					accounts.token("b");
				});
				assertThat(isLocked("a")).isTrue();
				assertThat(isLocked("b")).isFalse();
				outsideTransactions(context, () -> assertThat(accounts.token("a")).isEqualTo(token));
				assertThat(isLocked("a")).isTrue();
			});
			assertThat(isLocked("a")).isFalse();
			assertThat(context.getBean(Asked.class).acquired).hasValue(2);
		});
	}

	@Test
	void rollsBackATransactionWhoseLeaseIsLostBeforeTheCommit() {
		with("after-completion", (context) -> {
			assertThatExceptionOfType(LeaseLostException.class).isThrownBy(() -> inTransaction(context, () -> {
				Lease lease = context.getBean(Accounts.class).shortly("a", "lost");
				await().until(() -> !lease.isValid());
			})).withMessageContaining("is rolled back").withMessageContaining("[accounts:a]");
			assertThat(rows(context)).isEmpty();
			inTransaction(context, () -> context.getBean(Accounts.class).write("a", "1"));
			assertThat(rows(context)).containsExactly("1");
		});
	}

	@Test
	void rollsBackAnInnerTransactionThatReusesALostLease() {
		with("after-completion", (context) -> {
			assertThatExceptionOfType(LeaseLostException.class).isThrownBy(() -> inTransaction(context, () -> {
				Lease lease = context.getBean(Accounts.class).shortly("a", "around");
				assertThatExceptionOfType(LeaseLostException.class).isThrownBy(() -> inNewTransaction(context, () -> {
					context.getBean(Rows.class).write("inside");
					await().until(() -> !lease.isValid());
				}));
			}));
			assertThat(rows(context)).isEmpty();
		});
	}

	@Test
	void reportsALossDuringTheMethodAndDoesNotReenter() {
		with("after-completion", (context) -> {
			assertThatExceptionOfType(LeaseLostException.class).isThrownBy(() -> inTransaction(context, () -> {
				Accounts accounts = context.getBean(Accounts.class);
				assertThatExceptionOfType(LeaseLostException.class).isThrownBy(() -> accounts.losing("a"));
				assertThatExceptionOfType(LeaseLostException.class).isThrownBy(() -> accounts.write("a", "entered"));
			}));
			assertThat(rows(context)).isEmpty();
		});
	}

	@Test
	void failsAfterTheWaitTimeIfTheLockIsHeldElsewhere() {
		with("after-completion", (context) -> {
			try (Lease lease = context.getBean(RedLockClient.class).lock("accounts:a").acquire()) {
				assertThatExceptionOfType(LockBusyException.class)
					.isThrownBy(() -> inTransaction(context, () -> context.getBean(Accounts.class).write("a", "1")));
			}
			assertThat(rows(context)).isEmpty();
		});
	}

	@Test
	void interruptEndsTheWaitAndRollsTheTransactionBack() {
		List<String> accounts = IntStream.range(0, 12).mapToObj(String::valueOf).toList();
		with("after-completion", (context) -> {
			QuorumLocks locks = context.getBean(QuorumLocks.class);
			try (Lease lease = context.getBean(RedLockClient.class).lock("accounts:0").acquire()) {
				Throwable failure = catchThrowable(() -> inTransaction(context, () -> {
					context.getBean(Rows.class).write("1");
					Thread.currentThread().interrupt();
					context.getBean(Accounts.class).patiently(accounts);
				}));
				assertThat(Thread.interrupted()).isTrue();
				assertThat(failure).isInstanceOf(RedLockException.class)
					.hasCauseInstanceOf(InterruptedException.class)
					.hasMessageEndingWith("accounts:9] and 2 more");
				await().until(() -> locks.waiting().isEmpty());
			}
			assertThat(locks.held()).isEmpty();
			assertThat(rows(context)).isEmpty();
		});
	}

	private void with(String onActive, Check check) {
		this.contexts.withPropertyValues("redlock.transaction.on-active=" + onActive).run(check::check);
	}

	private boolean isLocked(String account) {
		return MasterProbe.holders(this.masters, "lock:accounts:" + account) > 1;
	}

	private static List<String> rows(ApplicationContext context) {
		return context.getBean(Rows.class).read();
	}

	private static <T> T inOtherThread(Supplier<T> task) {
		return CompletableFuture.supplyAsync(task).join();
	}

	private static void inTransaction(ApplicationContext context, Runnable task) {
		TransactionTemplate transaction = context.getBean(TransactionTemplate.class);
		transaction.setName("booking");
		transaction.executeWithoutResult((status) -> task.run());
	}

	// as a @TransactionalEventListener does
	private static void afterCompletion(Runnable listener) {
		TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {

			@Override
			public void afterCompletion(int status) {
				listener.run();
			}

		});
	}

	private static void inNewTransaction(ApplicationContext context, Runnable task) {
		TransactionTemplate inside = new TransactionTemplate(
				context.getBean(TransactionTemplate.class).getTransactionManager());
		inside.setPropagationBehavior(TransactionTemplate.PROPAGATION_REQUIRES_NEW);
		inside.executeWithoutResult((status) -> task.run());
	}

	private static void outsideTransactions(ApplicationContext context, Runnable task) {
		TransactionTemplate outside = new TransactionTemplate(
				context.getBean(TransactionTemplate.class).getTransactionManager());
		outside.setPropagationBehavior(TransactionTemplate.PROPAGATION_NOT_SUPPORTED);
		outside.executeWithoutResult((status) -> task.run());
	}

	private interface Check {

		void check(ApplicationContext context) throws Exception;

	}

	static class Asked implements RedLockListener {

		private final AtomicInteger acquired = new AtomicInteger();

		private final AtomicInteger released = new AtomicInteger();

		@Override
		public void acquired(Lease lease) {
			this.acquired.incrementAndGet();
		}

		@Override
		public void released(Lease lease) {
			this.released.incrementAndGet();
		}

	}

	static class Jobs {

		@RedLocked(name = "busy", waitFor = "0s", fallback = "runAsFuture")
		CompletableFuture<?> future(Runnable fallback) {
			return CompletableFuture.failedFuture(new AssertionError("the lock is busy"));
		}

		CompletableFuture<?> runAsFuture(Runnable fallback) {
			return CompletableFuture.runAsync(fallback, Runnable::run);
		}

		@RedLocked(name = "busy", waitFor = "0s", fallback = "runAsMono")
		Mono<String> mono(Runnable fallback) {
			return Mono.error(new AssertionError("the lock is busy"));
		}

		Mono<String> runAsMono(Runnable fallback) {
			fallback.run();
			return Mono.empty();
		}

		@RedLocked
		Flux<String> emit(Flux<String> elements) {
			return elements;
		}

	}

	static class Tree {

		private final Rows rows;

		private final ObjectProvider<Tree> self;

		Tree(Rows rows, ObjectProvider<Tree> self) {
			this.rows = rows;
			this.self = self;
		}

		@RedLocked(name = "tree", key = "#node")
		@Transactional(propagation = Propagation.REQUIRES_NEW)
		void write(int node) {
			if (node > 0) {
				this.self.getObject().write(node - 1);
			}
			this.rows.write(Integer.toString(node));
		}

	}

	static class Accounts {

		private final Rows rows;

		Accounts(Rows rows) {
			this.rows = rows;
		}

		@RedLocked(name = "accounts", key = "#account")
		void write(String account, String text) {
			assertThat(Lease.current().isValid()).isTrue();
			this.rows.write(text);
		}

		@RedLocked(name = "accounts", key = "#account")
		void other(String account) {
			assertThat(Lease.current().isValid()).isTrue();
		}

		@RedLocked(name = "accounts", key = "#account")
		@Transactional
		void transactional(String account, String text) {
			this.rows.write(text);
		}

		@RedLocked(name = "accounts", key = "#account")
		@Transactional(propagation = Propagation.REQUIRES_NEW)
		void separate(String account, String text) {
			this.rows.write(text);
		}

		@RedLocked(name = "accounts", key = "#account")
		Flux<String> emit(String account, Flux<String> elements) {
			return elements;
		}

		@RedLocked(name = "accounts", key = "#account")
		void failing(String account) {
			throw new IllegalStateException("method");
		}

		@RedLocked(name = "accounts", key = "#account")
		long token(String account) {
			return Lease.current().token();
		}

		@RedLocked(name = "accounts", key = "#account")
		CompletableFuture<Long> later(String account) {
			return CompletableFuture.completedFuture(Lease.current().token());
		}

		@RedLocked(name = "accounts", key = "#accounts", waitFor = "1m")
		void patiently(List<String> accounts) {
			accounts.forEach(this.rows::write);
		}

		@RedLocked(name = "accounts", key = { "#first", "#second" })
		void both(String first, String second) {
			assertThat(Lease.current().isValid()).isTrue();
		}

		@RedLocked(name = "accounts", key = { "#first", "#second" }, whenLost = WhenLost.INTERRUPT)
		void waitUntilLost(String first, String second) throws InterruptedException {
			new CountDownLatch(1).await();
		}

		@RedLocked(name = "accounts", key = "#account", lease = "1500ms", renew = false)
		Lease shortly(String account, String text) {
			this.rows.write(text);
			return Lease.current();
		}

		@RedLocked(name = "accounts", key = "#account", lease = "1500ms", renew = false)
		void losing(String account) {
			Lease lease = Lease.current();
			await().until(() -> !lease.isValid());
		}

	}

	@Configuration(proxyBeanMethods = false)
	@EnableTransactionManagement
	static class Declarative {

	}

	@Configuration(proxyBeanMethods = false)
	@EnableTransactionManagement(order = 500)
	static class EarlyTransactions {

	}

}
