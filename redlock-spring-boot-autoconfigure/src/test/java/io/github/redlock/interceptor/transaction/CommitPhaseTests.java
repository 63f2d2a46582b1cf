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
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;

import io.github.redlock.Lease;
import io.github.redlock.RedLockClient;
import io.github.redlock.RedLocked;
import io.github.redlock.autoconfigure.RedLockAutoConfiguration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.EnumSource.Mode;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Configuration;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.transaction.IllegalTransactionStateException;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.annotation.EnableTransactionManagement;
import org.springframework.transaction.event.TransactionPhase;
import org.springframework.transaction.event.TransactionalEventListener;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

/**
 * Tests for {@link RedLocked @RedLocked} methods that transaction callbacks invoke.
 */
class CommitPhaseTests {

	private final ApplicationContextRunner contexts = new ApplicationContextRunner()
		.withConfiguration(AutoConfigurations.of(RedLockAutoConfiguration.class))
		.withUserConfiguration(Database.class, Declarative.class)
		.withBean(Mails.class)
		.withBean(Subscriber.class)
		.withPropertyValues("redlock.mode=local", "redlock.transaction.on-active=fail");

	@ParameterizedTest
	@ValueSource(booleans = { true, false })
	void aCommittedTransactionIsNoLongerActive(boolean commitGuard) {
		this.contexts.withPropertyValues("redlock.transaction.commit-guard=" + commitGuard).run((context) -> {
			Mails mails = context.getBean(Mails.class);
			inTransaction(context, () -> {
				assertRefused(mails);
				afterCommit(mails::send);
			});
			assertThat(mails.sent()).isEqualTo(1);
		});
	}

	@Test
	void aTransactionIsActiveUntilItCommits() {
		this.contexts.run((context) -> {
			Mails mails = context.getBean(Mails.class);
			AtomicInteger refused = new AtomicInteger();
			inTransaction(context,
					() -> TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {

						@Override
						public void beforeCommit(boolean readOnly) {
							assertRefused(mails);
							refused.incrementAndGet();
						}

						@Override
						public void beforeCompletion() {
							assertRefused(mails);
							refused.incrementAndGet();
						}

					}));
			assertThat(refused).hasValue(2);
		});
	}

	@Test
	void aTransactionStartedAfterTheCommitIsActive() {
		this.contexts.run((context) -> {
			Mails mails = context.getBean(Mails.class);
			inTransaction(context, () -> afterCommit(() -> {
				inTransaction(context, () -> {
					assertRefused(mails);
					afterCommit(mails::send);
				});
				mails.send();
			}));
			assertThat(mails.sent()).isEqualTo(2);
		});
	}

	@ParameterizedTest
	@ValueSource(ints = { TransactionDefinition.PROPAGATION_REQUIRED, TransactionDefinition.PROPAGATION_REQUIRES_NEW,
			TransactionDefinition.PROPAGATION_NESTED })
	void anOuterTransactionStaysActiveAfterTheCommitOfAnInnerOne(int propagation) {
		this.contexts.run((context) -> inTransaction(context, () -> {
			inTransaction(context.getBean(PlatformTransactionManager.class), propagation, () -> {
			});
			assertRefused(context.getBean(Mails.class));
		}));
	}

	@Test
	void aTransactionStaysActiveAfterTheCommitOfAnotherManager() {
		this.contexts.run((context) -> inTransaction(context, () -> {
			JdbcTransactionManager other = new JdbcTransactionManager(new DriverManagerDataSource("jdbc:h2:mem:other"));
			new TransactionListenerRegistrar(CommitPhase::new).postProcessAfterInitialization(other, "other");
			inTransaction(other, TransactionDefinition.PROPAGATION_REQUIRED, () -> {
			});
			assertRefused(context.getBean(Mails.class));
		}));
	}

	@Test
	void noLockIsHeldForACommittedTransaction() {
		this.contexts.withPropertyValues("redlock.transaction.on-active=after-completion").run((context) -> {
			Mails mails = context.getBean(Mails.class);
			inTransaction(context, () -> afterCommit(() -> {
				mails.send();
				assertThat(isFree(context)).isTrue();
			}));
			inTransaction(context, () -> {
				mails.send();
				assertThat(isFree(context)).isFalse();
			});
			assertThat(isFree(context)).isTrue();
			assertThat(mails.sent()).isEqualTo(2);
		});
	}

	@ParameterizedTest
	@EnumSource(mode = Mode.EXCLUDE, names = "BEFORE_COMMIT")
	void aTransactionalEventListenerIsCalledAfterTheTransaction(TransactionPhase phase) {
		this.contexts.run((context) -> {
			context.getBean(TransactionTemplate.class).executeWithoutResult((status) -> {
				context.publishEvent(phase);
				if (phase == TransactionPhase.AFTER_ROLLBACK) {
					status.setRollbackOnly();
				}
			});
			assertThat(context.getBean(Mails.class).sent()).isPositive();
		});
	}

	private static boolean isFree(ApplicationContext context) {
		Optional<Lease> lease = context.getBean(RedLockClient.class).lock("mails").waitFor(Duration.ZERO).tryAcquire();
		lease.ifPresent(Lease::close);
		return lease.isPresent();
	}

	private static void assertRefused(Mails mails) {
		assertThatExceptionOfType(IllegalTransactionStateException.class).isThrownBy(mails::send);
	}

	private static void inTransaction(ApplicationContext context, Runnable task) {
		inTransaction(context.getBean(PlatformTransactionManager.class), TransactionDefinition.PROPAGATION_REQUIRES_NEW,
				task);
	}

	private static void inTransaction(PlatformTransactionManager manager, int propagation, Runnable task) {
		TransactionTemplate transaction = new TransactionTemplate(manager);
		transaction.setPropagationBehavior(propagation);
		transaction.executeWithoutResult((status) -> task.run());
	}

	private static void afterCommit(Runnable task) {
		TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {

			@Override
			public void afterCommit() {
				task.run();
			}

		});
	}

	static class Mails {

		private final AtomicInteger sent = new AtomicInteger();

		@RedLocked(name = "mails")
		void send() {
			this.sent.incrementAndGet();
		}

		int sent() {
			return this.sent.get();
		}

	}

	static class Subscriber {

		private final Mails mails;

		Subscriber(Mails mails) {
			this.mails = mails;
		}

		@TransactionalEventListener(condition = "#event.name() == 'AFTER_COMMIT'")
		void afterCommit(TransactionPhase event) {
			this.mails.send();
		}

		@TransactionalEventListener(phase = TransactionPhase.AFTER_ROLLBACK)
		void afterRollback(TransactionPhase event) {
			this.mails.send();
		}

		@TransactionalEventListener(phase = TransactionPhase.AFTER_COMPLETION,
				condition = "#event.name() == 'AFTER_COMPLETION'")
		void afterCompletion(TransactionPhase event) {
			this.mails.send();
		}

	}

	@Configuration(proxyBeanMethods = false)
	@EnableTransactionManagement
	static class Declarative {

	}

}
