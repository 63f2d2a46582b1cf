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

import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.stream.Stream;

import org.jspecify.annotations.Nullable;

import org.springframework.beans.factory.Aware;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.InitializingBean;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.beans.factory.support.AbstractBeanDefinition;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.context.SmartLifecycle;
import org.springframework.core.annotation.MergedAnnotations;
import org.springframework.util.ClassUtils;

/**
 * Determines which methods of a bean the container calls on the target instead of its
 * proxy: those that inject, initialize or destroy it.
 */
final class ContainerCallbacks {

	private static final List<String> INJECTION_ANNOTATIONS = List.of(Autowired.class.getName(), Value.class.getName(),
			"jakarta.inject.Inject", "javax.inject.Inject", "jakarta.annotation.Resource", "javax.annotation.Resource",
			"jakarta.ejb.EJB", "jakarta.persistence.PersistenceContext", "jakarta.persistence.PersistenceUnit");

	private ContainerCallbacks() {
	}

	/**
	 * Return whether the container calls a method as a declared callback.
	 * @param method the method
	 * @param type the class of the bean
	 * @param definition the definition of the bean, after the annotation post-processors
	 * have completed it
	 * @return whether the method is a callback
	 */
	static boolean isCallback(Method method, Class<?> type, RootBeanDefinition definition) {
		Class<?> declaring = ClassUtils.getInterfaceMethodIfPossible(method, type).getDeclaringClass();
		return declaring == InitializingBean.class || declaring == DisposableBean.class
				|| (method.getParameterCount() == 0 && isLifecycleMethod(method, definition));
	}

	/**
	 * Return whether the container may call a method to inject what the bean needs.
	 * @param method the method
	 * @param type the class of the bean
	 * @param definition the definition of the bean
	 * @return whether it is an injection point or one of an {@link Aware} interface
	 */
	static boolean mayBeInjection(Method method, Class<?> type, RootBeanDefinition definition) {
		Class<?> declaring = ClassUtils.getInterfaceMethodIfPossible(method, type).getDeclaringClass();
		return (declaring.isInterface() && Aware.class.isAssignableFrom(declaring))
				|| definition.isExternallyManagedConfigMember(method);
	}

	/**
	 * Return whether a method exists only to inject what the bean needs. A business
	 * interface may extend an {@link Aware} interface, so its methods do not count. No
	 * bean definition is needed, since Spring also injects into other objects.
	 * @param method the method
	 * @param type the class of the bean
	 * @return whether it is an injection point, or a setter of one of Spring's own
	 * {@link Aware} interfaces
	 */
	static boolean isOnlyForInjection(Method method, Class<?> type) {
		Class<?> declaring = ClassUtils.getInterfaceMethodIfPossible(method, type).getDeclaringClass();
		boolean setter = method.getName().matches("set\\p{Lu}.*") && method.getParameterCount() == 1;
		boolean ofSpring = declaring.isInterface() && declaring.getName().startsWith("org.springframework.");
		return (setter && ofSpring && List.of(declaring.getInterfaces()).contains(Aware.class))
				|| INJECTION_ANNOTATIONS.stream().anyMatch(MergedAnnotations.from(method)::isPresent);
	}

	private static boolean isLifecycleMethod(Method method, RootBeanDefinition definition) {
		// private methods are registered by their qualified names
		Set<String> names = Set.of(method.getName(), ClassUtils.getQualifiedMethodName(method));
		return Stream
			.of(definition.getExternallyManagedInitMethods().stream(),
					definition.getExternallyManagedDestroyMethods().stream(), stream(definition.getInitMethodNames()),
					stream(definition.getDestroyMethodNames()))
			.flatMap((each) -> each)
			.anyMatch(names::contains);
	}

	private static Stream<String> stream(String @Nullable [] names) {
		return (names != null) ? Stream.of(names) : Stream.empty();
	}

	// the container calls stop(Runnable), which calls stop() on the target
	private static boolean isStoppedByDefaultMethod(Method method, Class<?> type) {
		return SmartLifecycle.class.isAssignableFrom(type) && method.getName().equals("stop")
				&& method.getParameterCount() == 0
				&& ClassUtils.getMethod(type, "stop", Runnable.class).getDeclaringClass() == SmartLifecycle.class;
	}

	/**
	 * Return whether the container calls a method on shutdown only because it is named
	 * {@code close} or {@code shutdown}.
	 * @param method the method
	 * @param type the class of the bean
	 * @param definition the definition of the bean
	 * @return whether it is the inferred destroy method
	 */
	static boolean isInferredDestroyMethod(Method method, Class<?> type, RootBeanDefinition definition) {
		if (isStoppedByDefaultMethod(method, type)) {
			return true;
		}
		if (definition.isPrototype() || DisposableBean.class.isAssignableFrom(type)
				|| !Modifier.isPublic(method.getModifiers()) || method.getParameterCount() != 0) {
			return false;
		}
		String declared = definition.getDestroyMethodName();
		boolean closeable = AutoCloseable.class.isAssignableFrom(type) || ExecutorService.class.isAssignableFrom(type);
		boolean inferred = AbstractBeanDefinition.INFER_METHOD.equals(declared) || (declared == null && closeable);
		return inferred && (method.getName().equals("close")
				|| (method.getName().equals("shutdown") && !ClassUtils.hasMethod(type, "close")));
	}

}
