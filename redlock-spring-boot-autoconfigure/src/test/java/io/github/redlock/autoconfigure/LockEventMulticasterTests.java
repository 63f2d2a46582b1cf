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

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;

import io.github.redlock.Lease;
import io.github.redlock.RedLockEvent;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.aop.scope.ScopedProxyUtils;
import org.springframework.beans.factory.FactoryBean;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.beans.factory.config.BeanDefinitionHolder;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ApplicationEvent;
import org.springframework.context.ApplicationListener;
import org.springframework.context.PayloadApplicationEvent;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Lazy;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.core.ResolvableType;

import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.BDDMockito.given;
import static org.mockito.BDDMockito.then;
import static org.mockito.BDDMockito.willReturn;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.never;

/**
 * Tests for {@link LockEventMulticaster}.
 */
class LockEventMulticasterTests {

	private static final RedLockEvent.Busy BUSY = new RedLockEvent.Busy(List.of("a"), null, null, null);

	private static final RedLockEvent.Lost LOST = new RedLockEvent.Lost(mock(Lease.class));

	private final GenericApplicationContext context = new GenericApplicationContext();

	private final List<RedLockEvent> received = new ArrayList<>();

	private LockEventMulticaster multicaster;

	private Runnable afterFirstLookup = () -> {
	};

	private int lookups;

	@BeforeEach
	void start() {
		this.context.refresh();
		this.multicaster = new LockEventMulticaster(this.context) {

			@Override
			protected Collection<ApplicationListener<?>> getApplicationListeners(ApplicationEvent event,
					ResolvableType type) {
				Collection<ApplicationListener<?>> listeners = super.getApplicationListeners(event, type);
				if (++LockEventMulticasterTests.this.lookups == 1) {
					LockEventMulticasterTests.this.afterFirstLookup.run();
				}
				return listeners;
			}

		};
	}

	@AfterEach
	void close() {
		this.context.close();
	}

	@Test
	void typeWithoutListenersIsLookedUpOnce() {
		this.multicaster.publish(BUSY);
		this.multicaster.publish(BUSY);
		assertThat(this.lookups).isOne();
	}

	@Test
	void typeWithoutListenersDoesNotAffectOtherTypes() {
		addListener();
		this.multicaster.publish(new RedLockEvent.Acquired(mock(Lease.class)));
		this.multicaster.publish(BUSY);
		this.multicaster.publish(BUSY);
		assertThat(this.received).containsExactly(BUSY, BUSY);
	}

	@Test
	void listenerThatIsAddedAfterAnEventReceivesTheNextOne() {
		this.multicaster.publish(BUSY);
		addListener();
		this.multicaster.publish(BUSY);
		assertThat(this.received).containsExactly(BUSY);
	}

	@Test
	void listenerThatIsAddedDuringALookupReceivesTheNextEvent() {
		this.afterFirstLookup = this::addListener;
		this.multicaster.publish(BUSY);
		this.multicaster.publish(BUSY);
		assertThat(this.received).containsExactly(BUSY);
	}

	@ParameterizedTest
	@ValueSource(booleans = { false, true })
	void lambdaReceivesTheEventsThatItsBeanMethodDeclares(boolean inParent) {
		try (GenericApplicationContext parent = new AnnotationConfigApplicationContext(Lambdas.class);
				GenericApplicationContext child = new GenericApplicationContext(parent)) {
			child.refresh();
			List<String> calls = parent.getBean(Lambdas.class).calls;
			calls.clear();
			LockEventMulticaster events = new LockEventMulticaster(inParent ? child : parent);
			events.addApplicationListeners();
			events.publish(BUSY);
			assertThat(calls).containsExactlyInAnyOrder("busy", "anyLockEvent");
			calls.clear();
			events.publish(LOST);
			assertThat(calls).containsExactlyInAnyOrder("lost", "anyLockEvent");
		}
	}

	@Test
	void lazyListenerReceivesItsFirstEventWhileBeansAreDestroyed() {
		List<String> calls;
		try (GenericApplicationContext closing = new AnnotationConfigApplicationContext(Lambdas.class)) {
			calls = closing.getBean(Lambdas.class).calls;
			LockEventMulticaster events = new LockEventMulticaster(closing);
			events.addApplicationListeners();
			closing.getDefaultListableBeanFactory().registerDisposableBean("holder", () -> events.publish(LOST));
		}
		assertThat(calls).containsOnlyOnce("lost", "anyLockEvent");
	}

	@Test
	void listenerOfALazyFactoryReceivesItsFirstEventWhileBeansAreDestroyed() {
		this.context.registerBean(BusyListenerFactory.class, () -> new BusyListenerFactory(this.received),
				(definition) -> definition.setLazyInit(true));
		this.multicaster.addApplicationListeners();
		this.context.getDefaultListableBeanFactory()
			.registerDisposableBean("caller", () -> this.multicaster.publish(BUSY));
		this.context.close();
		assertThat(this.received).containsExactly(BUSY);
	}

	@Test
	void lazyListenerIsNotHiddenByABeanOfTheSameNameInAChildContext() {
		try (GenericApplicationContext parent = new AnnotationConfigApplicationContext(Lambdas.class);
				GenericApplicationContext child = new GenericApplicationContext(parent)) {
			child.registerBean("lost", BusyListener.class, () -> new BusyListener(this.received));
			child.refresh();
			LockEventMulticaster events = new LockEventMulticaster(child);
			events.addApplicationListeners();
			events.publish(LOST);
			assertThat(parent.getBean(Lambdas.class).calls).containsOnlyOnce("lost");
		}
	}

	@ParameterizedTest
	@MethodSource("lockEvents")
	void lazyListenerForAnyLockEventIsCreatedAtTheStart(Class<?> payload) {
		ResolvableType event = ResolvableType.forClassWithGenerics(PayloadApplicationEvent.class, payload);
		RootBeanDefinition definition = new RootBeanDefinition();
		definition.setTargetType(ResolvableType.forClassWithGenerics(ApplicationListener.class, event));
		definition.setInstanceSupplier(() -> mock(ApplicationListener.class));
		definition.setLazyInit(true);
		this.context.registerBeanDefinition("lazy", definition);
		this.multicaster.addApplicationListeners();
		assertThat(this.context.getBeanFactory().containsSingleton("lazy")).isTrue();
	}

	static Class<?>[] lockEvents() {
		return RedLockEvent.class.getPermittedSubclasses();
	}

	@Test
	void lazyListenerForOtherEventsIsNotCreated() {
		try (GenericApplicationContext lambdas = new AnnotationConfigApplicationContext(Lambdas.class)) {
			LockEventMulticaster events = new LockEventMulticaster(lambdas);
			events.addApplicationListeners();
			events.publish(LOST);
			assertThat(lambdas.getBeanFactory().containsSingleton("lazyForOtherPayload")).isFalse();
		}
	}

	@Test
	void factoryIsNotAskedForAListenerOfOtherEvents() throws Exception {
		FactoryBean<TextListener> factory = mock();
		given(factory.isSingleton()).willReturn(true);
		willReturn(TextListener.class).given(factory).getObjectType();
		this.context.getBeanFactory().registerSingleton("text", factory);
		this.multicaster.addApplicationListeners();
		then(factory).should(never()).getObject();
	}

	@Test
	void prototypeIsCreatedForEachEvent() {
		AtomicInteger created = new AtomicInteger();
		this.context.registerBean(BusyListener.class, () -> {
			created.incrementAndGet();
			return new BusyListener(this.received);
		}, (definition) -> definition.setScope(BeanDefinition.SCOPE_PROTOTYPE));
		this.multicaster.addApplicationListeners();
		this.multicaster.publish(BUSY);
		this.multicaster.publish(BUSY);
		assertThat(this.received).containsExactly(BUSY, BUSY);
		assertThat(created).hasValue(2);
	}

	@ParameterizedTest
	@CsvSource({ "false, false", "false, true", "true, false", "true, true" })
	void listenerBehindAScopedProxyReceivesEachEventOnce(boolean proxyTargetClass, boolean lazy) {
		registerScopedProxy(() -> new BusyListener(this.received), proxyTargetClass);
		this.context.getBeanDefinition("scoped").setLazyInit(lazy);
		this.context.getBeanFactory().preInstantiateSingletons();
		this.multicaster.addApplicationListeners();
		this.multicaster.publish(BUSY);
		this.multicaster.publish(LOST);
		assertThat(this.received).containsExactly(BUSY);
	}

	@Test
	void scopedProxyWithoutATargetDoesNotAffectOtherListeners() {
		registerScopedProxy(() -> {
			throw new IllegalStateException("No request is bound to this thread");
		}, true);
		addListener();
		this.multicaster.publish(BUSY);
		assertThat(this.received).containsExactly(BUSY);
	}

	@Test
	@ExtendWith(OutputCaptureExtension.class)
	void failingListenerIsLoggedAndDoesNotAffectTheNextOne(CapturedOutput output) {
		List<RedLockEvent> immutable = List.of();
		this.context.addApplicationListener(new BusyListener(immutable));
		addListener();
		this.multicaster.publish(BUSY);
		assertThat(this.received).containsExactly(BUSY);
		assertThat(output).contains("An application listener failed", "UnsupportedOperationException");
	}

	private void registerScopedProxy(Supplier<BusyListener> instances, boolean proxyTargetClass) {
		BeanDefinition target = new RootBeanDefinition(BusyListener.class, BeanDefinition.SCOPE_PROTOTYPE, instances);
		BeanDefinitionHolder proxy = ScopedProxyUtils.createScopedProxy(new BeanDefinitionHolder(target, "scoped"),
				this.context, proxyTargetClass);
		this.context.registerBeanDefinition(proxy.getBeanName(), proxy.getBeanDefinition());
	}

	private void addListener() {
		this.context.addApplicationListener(new BusyListener(this.received));
		this.multicaster.addApplicationListeners();
	}

	static class Lambdas {

		private final List<String> calls = new ArrayList<>();

		@Bean
		ApplicationListener<PayloadApplicationEvent<RedLockEvent.Busy>> busy() {
			return (event) -> this.calls.add("busy");
		}

		@Bean
		@Lazy
		ApplicationListener<PayloadApplicationEvent<RedLockEvent.Lost>> lost() {
			return ApplicationListener.forPayload((event) -> this.calls.add("lost"));
		}

		@Bean
		ApplicationListener<PayloadApplicationEvent<? extends RedLockEvent>> anyLockEvent() {
			return (event) -> this.calls.add("anyLockEvent");
		}

		@Bean
		ApplicationListener<PayloadApplicationEvent<String>> otherPayload() {
			return ApplicationListener.forPayload((event) -> this.calls.add("otherPayload"));
		}

		@Bean
		@Lazy
		ApplicationListener<PayloadApplicationEvent<String>> lazyForOtherPayload() {
			return (event) -> this.calls.add("lazyForOtherPayload");
		}

		@Bean
		ApplicationListener<PayloadApplicationEvent<?>> anyPayload() {
			return (event) -> this.calls.add("anyPayload");
		}

		@Bean
		ApplicationListener<?> anyEvent() {
			return (event) -> this.calls.add("anyEvent");
		}

	}

	interface TextListener extends ApplicationListener<PayloadApplicationEvent<String>> {

	}

	private record BusyListenerFactory(List<RedLockEvent> received) implements FactoryBean<BusyListener> {

		@Override
		public BusyListener getObject() {
			return new BusyListener(this.received);
		}

		@Override
		public Class<?> getObjectType() {
			return BusyListener.class;
		}

	}

	static class BusyListener implements ApplicationListener<PayloadApplicationEvent<RedLockEvent.Busy>> {

		private final List<RedLockEvent> received;

		BusyListener(List<RedLockEvent> received) {
			this.received = received;
		}

		@Override
		public void onApplicationEvent(PayloadApplicationEvent<RedLockEvent.Busy> event) {
			this.received.add(event.getPayload());
		}

	}

}
