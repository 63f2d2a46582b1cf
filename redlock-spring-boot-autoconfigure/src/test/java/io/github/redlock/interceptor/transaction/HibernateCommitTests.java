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
import java.util.Map;
import java.util.function.Consumer;

import javax.sql.DataSource;

import io.github.redlock.Lease;
import io.github.redlock.LeaseLostException;
import io.github.redlock.RedLocked;
import io.github.redlock.autoconfigure.RedLockAutoConfiguration;
import jakarta.persistence.Entity;
import jakarta.persistence.EntityManager;
import jakarta.persistence.EntityManagerFactory;
import jakarta.persistence.Id;
import jakarta.persistence.PostPersist;
import org.hibernate.FlushMode;
import org.hibernate.Session;
import org.hibernate.SessionFactory;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.core.NestedExceptionUtils;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.embedded.EmbeddedDatabase;
import org.springframework.jdbc.datasource.embedded.EmbeddedDatabaseBuilder;
import org.springframework.jdbc.datasource.embedded.EmbeddedDatabaseType;
import org.springframework.orm.jpa.JpaTransactionManager;
import org.springframework.orm.jpa.LocalContainerEntityManagerFactoryBean;
import org.springframework.orm.jpa.SharedEntityManagerCreator;
import org.springframework.orm.jpa.hibernate.HibernateTransactionManager;
import org.springframework.orm.jpa.persistenceunit.PersistenceManagedTypes;
import org.springframework.orm.jpa.vendor.HibernateJpaVendorAdapter;
import org.springframework.transaction.IllegalTransactionStateException;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatException;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.awaitility.Awaitility.await;

/**
 * Tests for transactions whose changes Hibernate writes during the commit.
 */
@ParameterizedClass
@ValueSource(classes = { HibernateCommitTests.Jpa.class, HibernateCommitTests.NativeHibernate.class })
class HibernateCommitTests {

	private static final Runnable NOTHING = () -> {
	};

	@Parameter
	Class<?> configuration;

	@Test
	void leaseThatIsLostDuringTheFlushRollsTheTransactionBack() {
		with("fail", (shop) -> {
			List<Integer> outcomes = new ArrayList<>();
			assertThatExceptionOfType(LeaseLostException.class)
				.isThrownBy(() -> shop.stock.locked((lease) -> shop.inTransaction(() -> {
					shop.sell(1, () -> lose(lease));
					afterCompletion(outcomes::add);
				})))
				.withMessageContaining("is rolled back");
			assertThat(shop.committed()).isEmpty();
			assertThat(outcomes).containsExactly(TransactionSynchronization.STATUS_ROLLED_BACK);
		});
	}

	@Test
	void leaseThatIsKeptForTheTransactionIsCheckedAfterTheFlush() {
		with("after-completion", (shop) -> {
			assertThatExceptionOfType(LeaseLostException.class)
				.isThrownBy(
						() -> shop.inTransaction(() -> shop.stock.locked((lease) -> shop.sell(1, () -> lose(lease)))))
				.withMessageContaining("is rolled back");
			assertThat(shop.committed()).isEmpty();
		});
	}

	@Test
	void leaseOfAnInnerTransactionDoesNotConcernTheOuterOne() {
		with("allow", (shop) -> {
			shop.inTransaction(() -> {
				shop.sell(1, NOTHING);
				shop.stock.locked((lease) -> shop.inTransaction(() -> shop.sell(2, NOTHING)));
			});
			assertThat(shop.committed()).containsExactly(1, 2);
		});
	}

	@Test
	void guardDoesNotFlushASessionThatIsFlushedManually() {
		with("fail", (shop) -> {
			shop.stock.locked((lease) -> shop.inTransaction(() -> {
				shop.entities.unwrap(Session.class).setHibernateFlushMode(FlushMode.MANUAL);
				shop.sell(1, NOTHING);
			}));
			assertThat(shop.committed()).isEmpty();
		});
	}

	@Test
	void transactionIsActiveDuringTheFlush() {
		with("fail", (shop) -> {
			assertThatException()
				.isThrownBy(() -> shop.inTransaction(() -> shop.sell(1, () -> shop.stock.locked(Lease::token))))
				.satisfies((ex) -> assertThat(NestedExceptionUtils.getMostSpecificCause(ex))
					.isInstanceOf(IllegalTransactionStateException.class));
			assertThat(shop.committed()).isEmpty();
		});
	}

	@Test
	void transactionIsNoLongerActiveAfterTheCommit() {
		with("fail", (shop) -> {
			List<Lease> leases = new ArrayList<>();
			shop.inTransaction(
					() -> TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {

						@Override
						public void afterCommit() {
							shop.stock.locked(leases::add);
						}

					}));
			assertThat(leases).hasSize(1);
		});
	}

	@Test
	void lockThatIsAcquiredDuringTheFlushIsHeldUntilTheCommit() {
		with("after-completion", (shop) -> {
			List<Lease> leases = new ArrayList<>();
			shop.inTransaction(() -> {
				shop.sell(1, () -> shop.stock.locked(leases::add));
				shop.sell(2, () -> assertThat(leases).singleElement().matches(Lease::isValid));
			});
			assertThat(shop.committed()).containsExactly(1, 2);
			assertThat(leases).noneMatch(Lease::isValid);
		});
	}

	private void with(String onActive, Consumer<Shop> test) {
		new ApplicationContextRunner().withConfiguration(AutoConfigurations.of(RedLockAutoConfiguration.class))
			.withUserConfiguration(this.configuration)
			.withBean(Stock.class)
			.withPropertyValues("redlock.mode=local", "redlock.transaction.on-active=" + onActive)
			.run((context) -> test.accept(new Shop(context)));
	}

	private static void lose(Lease lease) {
		try {
			lease.holdBetween(Duration.ZERO, Duration.ofMillis(50));
		}
		catch (LeaseLostException ex) {
			// the machine was slower than that
		}
		await().until(lease::isLost);
	}

	private static void afterCompletion(Consumer<Integer> action) {
		TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {

			@Override
			public void afterCompletion(int status) {
				action.accept(status);
			}

		});
	}

	private static final class Shop {

		private final Stock stock;

		private final EntityManager entities;

		private final TransactionTemplate transactions;

		private final JdbcTemplate jdbc;

		Shop(ApplicationContext context) {
			this.stock = context.getBean(Stock.class);
			this.entities = SharedEntityManagerCreator
				.createSharedEntityManager(context.getBean(EntityManagerFactory.class));
			this.transactions = new TransactionTemplate(context.getBean(PlatformTransactionManager.class));
			this.transactions.setPropagationBehavior(TransactionDefinition.PROPAGATION_REQUIRES_NEW);
			this.jdbc = new JdbcTemplate(context.getBean(DataSource.class));
		}

		void inTransaction(Runnable work) {
			this.transactions.executeWithoutResult((status) -> work.run());
		}

		void sell(int id, Runnable duringFlush) {
			Sale sale = new Sale();
			sale.id = id;
			sale.onInsert = duringFlush;
			this.entities.persist(sale);
		}

		List<Integer> committed() {
			return this.jdbc.queryForList("select id from Sale order by id", Integer.class);
		}

	}

	static class Stock {

		@RedLocked
		void locked(Consumer<Lease> work) {
			work.accept(Lease.current());
		}

	}

	@Entity(name = "Sale")
	static class Sale {

		@Id
		int id;

		transient Runnable onInsert = NOTHING;

		@PostPersist
		void inserted() {
			this.onInsert.run();
		}

	}

	@Configuration(proxyBeanMethods = false)
	static class Persistence {

		@Bean
		EmbeddedDatabase dataSource() {
			return new EmbeddedDatabaseBuilder().setType(EmbeddedDatabaseType.H2).generateUniqueName(true).build();
		}

		@Bean
		LocalContainerEntityManagerFactoryBean entityManagerFactory(DataSource dataSource) {
			LocalContainerEntityManagerFactoryBean factory = new LocalContainerEntityManagerFactoryBean();
			factory.setDataSource(dataSource);
			factory.setJpaVendorAdapter(new HibernateJpaVendorAdapter());
			factory.setManagedTypes(PersistenceManagedTypes.of(Sale.class.getName()));
			factory.setJpaPropertyMap(Map.of("hibernate.hbm2ddl.auto", "create-only"));
			return factory;
		}

	}

	@Configuration(proxyBeanMethods = false)
	@Import(Persistence.class)
	static class Jpa {

		@Bean
		JpaTransactionManager transactionManager(EntityManagerFactory factory) {
			return new JpaTransactionManager(factory);
		}

	}

	@Configuration(proxyBeanMethods = false)
	@Import(Persistence.class)
	static class NativeHibernate {

		@Bean
		HibernateTransactionManager transactionManager(SessionFactory factory) {
			return new HibernateTransactionManager(factory);
		}

	}

}
