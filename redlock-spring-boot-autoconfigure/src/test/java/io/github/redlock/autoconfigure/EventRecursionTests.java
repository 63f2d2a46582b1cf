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

package io.github.redlock.autoconfigure;

import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;

import io.github.redlock.Lease;
import io.github.redlock.RedLockClient;
import io.github.redlock.RedLockEvent;
import io.github.redlock.RedLockListener;
import io.github.redlock.RedLocked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.aop.AopAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ApplicationEvent;
import org.springframework.context.ApplicationListener;
import org.springframework.context.PayloadApplicationEvent;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.event.EventListener;
import org.springframework.context.event.SimpleApplicationEventMulticaster;
import org.springframework.scheduling.annotation.Async;
import org.springframework.scheduling.annotation.EnableAsync;
import org.springframework.scheduling.concurrent.ThreadPoolTaskExecutor;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * Tests for event listeners that acquire locks and so cause further events.
 */
class EventRecursionTests {

	private final Journal journal = new Journal();

	private final ApplicationContextRunner contexts = new ApplicationContextRunner()
		.withConfiguration(AutoConfigurations.of(AopAutoConfiguration.class, RedLockAutoConfiguration.class))
		.withBean(Journal.class, () -> this.journal)
		.withPropertyValues("redlock.mode=local", "redlock.lease=1s", "redlock.wait-for=10s");

	@ParameterizedTest
	@ValueSource(
			classes = { LockedListener.class, CallingListener.class, PlainListener.class, AsynchronousListener.class })
	void listenerForAllEventsReceivesOnlyApplicationEvents(Class<?> listener) {
		this.contexts.withBean(listener).withUserConfiguration(Asynchronous.class).run((context) -> {
			context.publishEvent("order");
			await().until(() -> this.journal.handled.contains("order"));
			assertOnlyOrders(context);
		});
	}

	@ParameterizedTest
	@ValueSource(classes = { LockedListener.class, CallingListener.class, PlainListener.class })
	void asynchronousMulticasterPublishesOnlyApplicationEvents(Class<?> listener) {
		this.contexts.withBean(listener).withUserConfiguration(AsynchronousEvents.class).run((context) -> {
			context.publishEvent("order");
			await().until(() -> this.journal.handled.contains("order"));
			assertOnlyOrders(context);
		});
	}

	private void assertOnlyOrders(ApplicationContext context) {
		// waits for the handler of the last event
		context.getBean(RedLockClient.class).lock("audit").run(() -> {
		});
		assertThat(this.journal.handled).noneMatch(RedLockEvent.class::isInstance);
	}

	@ParameterizedTest
	@ValueSource(classes = { LockedLockListener.class, CallingLockListener.class })
	void locksOfALockEventListenerPublishNoEvents(Class<?> listener) {
		this.contexts.withBean(listener).withUserConfiguration(Asynchronous.class).run((context) -> {
			lockOrders(context);
			await().until(() -> this.journal.handled.size() >= 2);
			lockOrders(context);
			await().until(() -> this.journal.handled.size() >= 4);
			context.getBean(RedLockClient.class).lock("audit").acquireAsync().join().close();
			await().until(() -> this.journal.handled.size() >= 6);
			assertThat(this.journal.handled).extracting((event) -> ((RedLockEvent) event).keys().get(0))
				.containsExactly("orders", "orders", "orders", "orders", "audit", "audit");
		});
	}

	@Test
	void listenersDoNotTriggerEachOther() {
		this.contexts.withBean("one", LockingListener.class).withBean("two", LockingListener.class).run((context) -> {
			lockOrders(context);
			assertThat(context.getBean("one", LockingListener.class).calls).hasValue(2);
			assertThat(context.getBean("two", LockingListener.class).calls).hasValue(2);
		});
	}

	@Test
	void reportsALossEvenIfAListenerAcquiredTheLock() {
		this.contexts.withBean(LosingListener.class).run((context) -> {
			lockOrders(context);
			await().until(() -> context.getBean(LosingListener.class).lost.contains(List.of("short")));
		});
	}

	private static void lockOrders(ApplicationContext context) {
		context.getBean(RedLockClient.class).lock("orders").run(() -> {
		});
	}

	static class Journal {

		private final Queue<Object> handled = new ConcurrentLinkedQueue<>();

		void add(Object event) {
			this.handled.add((event instanceof PayloadApplicationEvent<?> payload) ? payload.getPayload() : event);
		}

	}

	static class LockedListener {

		private final Journal journal;

		LockedListener(Journal journal) {
			this.journal = journal;
		}

		@EventListener
		@RedLocked(name = "audit")
		void on(Object event) {
			this.journal.add(event);
		}

	}

	static class AsynchronousListener extends LockedListener {

		AsynchronousListener(Journal journal) {
			super(journal);
		}

		@Async
		@EventListener
		@RedLocked(name = "audit")
		@Override
		void on(Object event) {
			super.on(event);
		}

	}

	static class CallingListener {

		private final Journal journal;

		private final RedLockClient redLock;

		CallingListener(Journal journal, RedLockClient redLock) {
			this.journal = journal;
			this.redLock = redLock;
		}

		@EventListener
		void on(Object event) {
			this.redLock.lock("audit").run(() -> this.journal.add(event));
		}

	}

	static class PlainListener implements ApplicationListener<ApplicationEvent> {

		private final Journal journal;

		private final RedLockClient redLock;

		PlainListener(Journal journal, RedLockClient redLock) {
			this.journal = journal;
			this.redLock = redLock;
		}

		@Override
		public void onApplicationEvent(ApplicationEvent event) {
			this.redLock.lock("audit").run(() -> this.journal.add(event));
		}

	}

	static class LockedLockListener {

		private final Journal journal;

		LockedLockListener(Journal journal) {
			this.journal = journal;
		}

		@EventListener
		@RedLocked(name = "audit")
		void on(RedLockEvent event) {
			this.journal.add(event);
		}

	}

	static class CallingLockListener implements ApplicationListener<PayloadApplicationEvent<? extends RedLockEvent>> {

		private final Journal journal;

		private final RedLockClient redLock;

		CallingLockListener(Journal journal, RedLockClient redLock) {
			this.journal = journal;
			this.redLock = redLock;
		}

		@Override
		public void onApplicationEvent(PayloadApplicationEvent<? extends RedLockEvent> event) {
			this.journal.add(event);
			this.redLock.lock("statistics")
				.callAsync((lease) -> this.redLock.lock("more").acquireAsync().thenCompose(Lease::closeAsync));
		}

	}

	static class LockingListener implements RedLockListener {

		private final ObjectProvider<RedLockClient> redLock;

		private final AtomicInteger calls = new AtomicInteger();

		LockingListener(ObjectProvider<RedLockClient> redLock) {
			this.redLock = redLock;
		}

		@Override
		public void acquired(Lease lease) {
			released(lease);
		}

		@Override
		public void released(Lease lease) {
			this.calls.incrementAndGet();
			this.redLock.getObject().lock("statistics").run(() -> {
			});
		}

	}

	static class LosingListener implements RedLockListener {

		private final ObjectProvider<RedLockClient> redLock;

		private final Queue<List<String>> lost = new ConcurrentLinkedQueue<>();

		LosingListener(ObjectProvider<RedLockClient> redLock) {
			this.redLock = redLock;
		}

		@Override
		public void acquired(Lease lease) {
			this.redLock.getObject().lock("short").lease(Duration.ofSeconds(1)).renew(false).acquire();
		}

		@Override
		public void lost(Lease lease) {
			this.lost.add(lease.keys());
		}

	}

	@Configuration(proxyBeanMethods = false)
	@EnableAsync
	static class Asynchronous {

		@Bean
		ThreadPoolTaskExecutor taskExecutor() {
			return new ThreadPoolTaskExecutor();
		}

	}

	@Configuration(proxyBeanMethods = false)
	static class AsynchronousEvents {

		@Bean
		ExecutorService eventExecutor() {
			return Executors.newFixedThreadPool(4);
		}

		@Bean
		SimpleApplicationEventMulticaster applicationEventMulticaster(ExecutorService eventExecutor) {
			SimpleApplicationEventMulticaster multicaster = new SimpleApplicationEventMulticaster();
			multicaster.setTaskExecutor(eventExecutor);
			return multicaster;
		}

	}

}
