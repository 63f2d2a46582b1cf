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
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

import io.github.redlock.RedLockEvent;
import io.github.redlock.RedLockEvent.Acquired;
import io.github.redlock.RedLockEvent.Busy;
import io.github.redlock.RedLockEvent.Lost;
import io.github.redlock.RedLockEvent.Released;
import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;
import org.jspecify.annotations.Nullable;

import org.springframework.aop.scope.ScopedProxyUtils;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ApplicationListener;
import org.springframework.context.PayloadApplicationEvent;
import org.springframework.context.event.SimpleApplicationEventMulticaster;
import org.springframework.context.support.AbstractApplicationContext;
import org.springframework.core.ResolvableType;

/**
 * Delivers an event to the application listeners that declare its type, on the publishing
 * thread. Catch-all listeners are excluded. A listener that throws does not affect the
 * others.
 */
class LockEventMulticaster extends SimpleApplicationEventMulticaster {

	private static final ResolvableType OTHER_EVENT = ResolvableType.forClassWithGenerics(PayloadApplicationEvent.class,
			OtherEvent.class);

	// in a native image, getPermittedSubclasses() would need reflection metadata
	private static final List<ResolvableType> LOCK_EVENTS = Stream
		.of(Acquired.class, Busy.class, Released.class, Lost.class)
		.map((payload) -> ResolvableType.forClassWithGenerics(PayloadApplicationEvent.class, payload))
		.toList();

	private static final Log logger = LogFactory.getLog(LockEventMulticaster.class);

	private final ApplicationContext context;

	/** The event types in bean definitions. A lambda declares its type only there. */
	private final Map<ApplicationListener<?>, ResolvableType> declaredTypes = new ConcurrentHashMap<>();

	/**
	 * {@link #addApplicationListeners()} replaces it. If it were cleared, a lookup in
	 * progress could hide the new listeners.
	 */
	private volatile Set<Class<?>> typesWithoutListeners = ConcurrentHashMap.newKeySet();

	LockEventMulticaster(ApplicationContext context) {
		this.context = context;
		setBeanFactory(context.getAutowireCapableBeanFactory());
		setErrorHandler((failure) -> logger.warn("An application listener failed to handle a lock event", failure));
	}

	/**
	 * Add the listeners of the context and its ancestors.
	 */
	void addApplicationListeners() {
		for (ApplicationContext next = this.context; next != null; next = next.getParent()) {
			if (next instanceof AbstractApplicationContext publishing) {
				publishing.getApplicationListeners().forEach(this::addApplicationListener);
				addListenerBeans(publishing.getBeanFactory());
			}
		}
		this.typesWithoutListeners = ConcurrentHashMap.newKeySet();
	}

	// the context lists neither lazy singletons nor beans of other scopes
	private void addListenerBeans(ConfigurableListableBeanFactory beans) {
		for (String found : beans.getBeanNamesForType(ApplicationListener.class, true, false)) {
			// a scoped bean and its proxy are one listener, and a lazy proxy is not found
			String name = ScopedProxyUtils.isScopedTarget(found) ? ScopedProxyUtils.getOriginalBeanName(found) : found;
			if (beans.isSingleton(name)) {
				addSingleton(beans, name);
			}
			else {
				addApplicationListenerBean(name);
			}
		}
	}

	// creates a lazy one now, since that is no longer possible during a shutdown
	private void addSingleton(ConfigurableListableBeanFactory beans, String name) {
		ResolvableType declared = declaredEventType(beans, name);
		boolean unknown = declared.resolve() == null;
		boolean mayListen = unknown || LOCK_EVENTS.stream().anyMatch(declared::isAssignableFrom);
		if (mayListen && beans.getBean(name) instanceof ApplicationListener<?> listener) {
			this.declaredTypes.put(listener, declared);
			addApplicationListener(listener);
		}
	}

	private static ResolvableType declaredEventType(ConfigurableListableBeanFactory beans, String name) {
		ResolvableType listenerType = (beans.containsBeanDefinition(name) && !beans.isFactoryBean(name))
				? beans.getMergedBeanDefinition(name).getResolvableType()
				: ResolvableType.forClass(beans.getType(name));
		return listenerType.as(ApplicationListener.class).getGeneric();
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
		ResolvableType declared = this.declaredTypes.getOrDefault(listener, ResolvableType.NONE);
		boolean declaresEvent = declared.isAssignableFrom(eventType) && !declared.isAssignableFrom(OTHER_EVENT);
		return !looksLikeCatchAll || declaresEvent;
	}

	/**
	 * An event type that only catch-all listeners support.
	 */
	private record OtherEvent() {

	}

}
