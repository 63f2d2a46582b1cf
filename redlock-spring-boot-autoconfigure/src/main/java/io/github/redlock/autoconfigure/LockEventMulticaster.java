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

import java.util.Collection;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

import io.github.redlock.RedLockEvent;
import org.jspecify.annotations.Nullable;

import org.springframework.beans.factory.BeanFactoryUtils;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ApplicationListener;
import org.springframework.context.PayloadApplicationEvent;
import org.springframework.context.event.SimpleApplicationEventMulticaster;
import org.springframework.context.support.AbstractApplicationContext;
import org.springframework.core.ResolvableType;

/**
 * Delivers an event to the application listeners that declare its type, on the publishing
 * thread. Catch-all listeners are excluded.
 */
class LockEventMulticaster extends SimpleApplicationEventMulticaster {

	private static final ResolvableType OTHER_EVENT = ResolvableType.forClassWithGenerics(PayloadApplicationEvent.class,
			OtherEvent.class);

	private final ApplicationContext context;

	private final Set<TypedBean> typedBeans = ConcurrentHashMap.newKeySet();

	/**
	 * {@link #addApplicationListeners()} replaces it. If it were cleared, a lookup in
	 * progress could hide the new listeners.
	 */
	private volatile Set<Class<?>> typesWithoutListeners = ConcurrentHashMap.newKeySet();

	LockEventMulticaster(ApplicationContext context) {
		this.context = context;
		setBeanFactory(context.getAutowireCapableBeanFactory());
	}

	/**
	 * Add the listeners of the context and its ancestors.
	 */
	void addApplicationListeners() {
		for (ApplicationContext next = this.context; next != null; next = next.getParent()) {
			if (next instanceof AbstractApplicationContext publishing) {
				addTypedBeans(publishing.getBeanFactory());
				publishing.getApplicationListeners().forEach(this::addApplicationListener);
			}
		}
		for (String name : BeanFactoryUtils.beanNamesForTypeIncludingAncestors(this.context, ApplicationListener.class,
				true, false)) {
			addApplicationListenerBean(name);
		}
		this.typesWithoutListeners = ConcurrentHashMap.newKeySet();
	}

	private void addTypedBeans(ConfigurableListableBeanFactory beans) {
		for (String name : beans.getBeanNamesForType(ApplicationListener.class, false, false)) {
			if (beans.containsBeanDefinition(name)) {
				ResolvableType listenerType = beans.getMergedBeanDefinition(name).getResolvableType();
				ResolvableType eventType = listenerType.as(ApplicationListener.class).getGeneric();
				if (!eventType.isAssignableFrom(OTHER_EVENT)) {
					this.typedBeans.add(new TypedBean(beans, name, eventType));
				}
			}
		}
	}

	/**
	 * Deliver an event. Most applications have no listeners, so their locks do not pay
	 * for resolving the generic type of each event.
	 * @param payload the event
	 */
	void publish(RedLockEvent payload) {
		Set<Class<?>> skipped = this.typesWithoutListeners;
		if (skipped.contains(payload.getClass())) {
			return;
		}
		PayloadApplicationEvent<RedLockEvent> event = new PayloadApplicationEvent<>(this.context, payload);
		Collection<ApplicationListener<?>> listeners = getApplicationListeners(event, event.getResolvableType());
		if (listeners.isEmpty()) {
			skipped.add(payload.getClass());
		}
		listeners.forEach((listener) -> invokeListener(listener, event));
	}

	@Override
	protected boolean supportsEvent(ApplicationListener<?> listener, ResolvableType eventType,
			@Nullable Class<?> sourceType) {
		if (!super.supportsEvent(listener, eventType, sourceType)) {
			return false;
		}
		boolean looksLikeCatchAll = super.supportsEvent(listener, OTHER_EVENT, sourceType);
		return !looksLikeCatchAll || this.typedBeans.stream().anyMatch((bean) -> bean.matches(listener, eventType));
	}

	/**
	 * A singleton listener whose bean definition limits its events. A lambda declares
	 * their type only there.
	 *
	 * @param factory the factory that defines it
	 * @param name the name of the bean
	 * @param eventType the type of its events
	 */
	private record TypedBean(ConfigurableListableBeanFactory factory, String name, ResolvableType eventType) {

		boolean matches(ApplicationListener<?> listener, ResolvableType published) {
			return this.eventType.isAssignableFrom(published) && this.factory.getSingleton(this.name) == listener;
		}

	}

	/**
	 * An event type that only catch-all listeners support.
	 */
	private record OtherEvent() {

	}

}
