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

import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;

import io.github.redlock.RedLocked;
import org.jspecify.annotations.Nullable;

import org.springframework.aop.support.AopUtils;
import org.springframework.beans.factory.config.ConfigurableBeanFactory;
import org.springframework.core.MethodClassKey;
import org.springframework.core.annotation.AnnotationUtils;
import org.springframework.core.annotation.MergedAnnotation;
import org.springframework.core.annotation.MergedAnnotations;
import org.springframework.core.annotation.MergedAnnotations.SearchStrategy;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/**
 * Finds {@link RedLocked @RedLocked} methods, and caches their resolved attributes.
 *
 * @since 0.1.0
 */
public class LockedMethods {

	private static final List<String> SPRING_PACKAGES = List.of("org.springframework.aop.",
			"org.springframework.beans.", "org.springframework.boot.", "org.springframework.context.",
			"org.springframework.core.", "org.springframework.http.", "org.springframework.web.");

	private final Map<MethodClassKey, LockedMethod> resolved = new ConcurrentHashMap<>();

	private final Map<MethodClassKey, Boolean> exempt = new ConcurrentHashMap<>();

	private final LockedMethodResolver resolver;

	/**
	 * Create an empty cache.
	 * @param beanFactory resolves placeholders in the attributes and beans in the keys
	 * @param durations validates the name and the value of each duration attribute, and
	 * throws an {@link IllegalArgumentException} for an invalid one
	 */
	public LockedMethods(ConfigurableBeanFactory beanFactory, BiConsumer<String, Duration> durations) {
		this.resolver = new LockedMethodResolver(beanFactory, durations);
	}

	/**
	 * Return whether a class may have locked methods: whether the annotation is present
	 * anywhere in the class or its supertypes. Most beans of an application are of
	 * Spring's own classes, which have none. Skipping these keeps the startup fast.
	 * @param type the class of the bean
	 * @return whether its methods have to be inspected
	 */
	static boolean isCandidate(Class<?> type) {
		try {
			return isDeclaredIn(type);
		}
		catch (RuntimeException | LinkageError ex) {
			// a referenced class is missing; the inspection shows whether that matters
			return true;
		}
	}

	private static boolean isDeclaredIn(Class<?> type) {
		if (isOfSpring(type.getName()) || !AnnotationUtils.isCandidateClass(type, RedLocked.class)) {
			return false;
		}
		if (isDeclaredOn(type)) {
			return true;
		}
		for (Method method : ReflectionUtils.getDeclaredMethods(type)) {
			if (isDeclaredOn(method)) {
				return true;
			}
		}
		for (Class<?> implemented : type.getInterfaces()) {
			if (isDeclaredIn(implemented)) {
				return true;
			}
		}
		Class<?> extended = type.getSuperclass();
		return extended != null && isDeclaredIn(extended);
	}

	private static boolean isOfSpring(String name) {
		return name.startsWith("org.springframework.") && SPRING_PACKAGES.stream().anyMatch(name::startsWith);
	}

	private static boolean isDeclaredOn(AnnotatedElement element) {
		return element.getDeclaredAnnotations().length > 0
				&& MergedAnnotations.from(element).isPresent(RedLocked.class);
	}

	/**
	 * Return whether a method of a class is locked.
	 * @param method the method
	 * @param beanClass the class of the bean
	 * @return whether the annotation applies to it
	 */
	static boolean isLocked(Method method, Class<?> beanClass) {
		return find(method, beanClass) != null;
	}

	/**
	 * Return whether the annotation is on a method itself or on one that it overrides,
	 * rather than on a type.
	 * @param method the method
	 * @param beanClass the class of the bean
	 * @return {@code false} if the method is locked only because of an annotated type
	 */
	static boolean isAnnotated(Method method, Class<?> beanClass) {
		MergedAnnotation<RedLocked> annotation = find(method, beanClass);
		return annotation != null && annotation.getSource() instanceof Method;
	}

	/**
	 * Return the description of a locked method that the class of the bean does not
	 * override, which is the same whether or not it is woven.
	 * @param method the most specific method
	 * @param beanClass the class of the bean
	 * @return the description
	 * @throws InvalidRedLockedException if the method cannot work as declared
	 */
	LockedMethod get(Method method, Class<?> beanClass) {
		return get(method, beanClass, false);
	}

	/**
	 * Return the description of a locked method that is called. For a proxy, an
	 * overridden method stands for its override. A woven one was called with
	 * {@code super}, so its own annotation applies.
	 * @param method the method
	 * @param beanClass the class of the bean
	 * @param woven whether it is woven, which is the same for all calls in an application
	 * @return the description
	 * @throws InvalidRedLockedException if the method cannot work as declared
	 */
	LockedMethod get(Method method, Class<?> beanClass, boolean woven) {
		MethodClassKey key = new MethodClassKey(method, beanClass);
		LockedMethod known = this.resolved.get(key);
		return (known != null) ? known : this.resolved.computeIfAbsent(key,
				(absent) -> woven ? resolveWoven(method, beanClass) : resolve(method, beanClass));
	}

	private LockedMethod resolveWoven(Method method, Class<?> beanClass) {
		Class<?> targetClass = userType(beanClass, method);
		boolean overridden = !AopUtils.getMostSpecificMethod(method, targetClass).equals(method);
		MergedAnnotation<RedLocked> own = overridden ? find(method, method.getDeclaringClass()) : null;
		return (own != null) ? this.resolver.resolve(method, targetClass, own) : resolve(method, beanClass);
	}

	/**
	 * Return whether no annotation applies to a woven method.
	 * @param method the method
	 * @param beanClass the class of the bean
	 * @return whether it runs without a lock
	 */
	boolean isExempt(Method method, Class<?> beanClass) {
		return this.exempt.computeIfAbsent(new MethodClassKey(method, ClassUtils.getUserClass(beanClass)),
				(key) -> !isLocked(method, beanClass));
	}

	/**
	 * Return the type that stands for the class of a bean. The class of a JDK proxy has
	 * another name in each run.
	 * @param type the class of the bean
	 * @param method one of its methods
	 * @return the class, or the interface of a JDK proxy that extends all others with the
	 * method
	 */
	static Class<?> userType(Class<?> type, Method method) {
		if (!Proxy.isProxyClass(type)) {
			return type;
		}
		List<Class<?>> interfaces = Arrays.stream(type.getInterfaces())
			.<Class<?>>filter((each) -> ClassUtils.hasMethod(each, method))
			.toList();
		return interfaces.stream()
			.filter((each) -> interfaces.stream().allMatch((other) -> other.isAssignableFrom(each)))
			.findFirst()
			.orElse(type);
	}

	private LockedMethod resolve(Method method, Class<?> beanClass) {
		MergedAnnotation<RedLocked> annotation = find(method, beanClass);
		if (annotation == null) {
			throw new IllegalStateException("No @RedLocked on " + method);
		}
		Class<?> targetClass = userType(beanClass, method);
		return this.resolver.resolve(AopUtils.getMostSpecificMethod(method, targetClass), targetClass, annotation);
	}

	/**
	 * Find the closest annotation of a method: on the method itself or one that it
	 * overrides or implements, then on its class or a superclass, then on its interfaces.
	 * @param method the method
	 * @param beanClass the class of the bean
	 * @return the annotation, or {@code null} if there is none
	 */
	private static @Nullable MergedAnnotation<RedLocked> find(Method method, Class<?> beanClass) {
		Class<?> targetClass = userType(beanClass, method);
		Method specific = AopUtils.getMostSpecificMethod(method, targetClass);
		MergedAnnotation<RedLocked> found = on(SearchStrategy.SUPERCLASS, specific);
		if (found != null) {
			return found;
		}
		List<MergedAnnotation<RedLocked>> onInterfaces = onInterfaces(specific, targetClass);
		if (!onInterfaces.isEmpty() && onInterfaces.getFirst().getSource() instanceof Method) {
			return onInterfaces.getFirst();
		}
		if (!isCoveredByType(specific)) {
			return null;
		}
		found = on(SearchStrategy.SUPERCLASS, specific.getDeclaringClass());
		if (found == null && !onInterfaces.isEmpty()) {
			found = onInterfaces.getFirst();
		}
		if (found == null || isFallback(specific, targetClass, found.getString("fallback"))) {
			return null;
		}
		// otherwise, a busy lock would fail or skip the injection
		return ContainerCallbacks.isOnlyForInjection(specific, targetClass) ? null : found;
	}

	/**
	 * Return the annotations of interfaces that apply to a method: those on the methods
	 * that it implements, or if there are none, those on the interfaces themselves. An
	 * interface overrides those that it extends.
	 * @param specific the most specific method
	 * @param targetClass the class of the bean
	 * @return the annotations; if there are several, they conflict unless they are equal
	 */
	static List<MergedAnnotation<RedLocked>> onInterfaces(Method specific, Class<?> targetClass) {
		Map<Class<?>, MergedAnnotation<RedLocked>> onMethods = new LinkedHashMap<>();
		Map<Class<?>, MergedAnnotation<RedLocked>> onTypes = new LinkedHashMap<>();
		for (Class<?> type : interfaces(targetClass)) {
			for (Method declared : type.getMethods()) {
				if (declared.getName().equals(specific.getName()) && !declared.isSynthetic()
						&& AopUtils.getMostSpecificMethod(declared, targetClass).equals(specific)) {
					add(onMethods, declared.getDeclaringClass(), on(SearchStrategy.DIRECT, declared));
					add(onTypes, type, on(SearchStrategy.DIRECT, type));
				}
			}
		}
		Map<Class<?>, MergedAnnotation<RedLocked>> found = onMethods.isEmpty() ? onTypes : onMethods;
		return found.keySet()
			.stream()
			.filter((type) -> found.keySet().stream().noneMatch((each) -> each != type && type.isAssignableFrom(each)))
			.map(found::get)
			.toList();
	}

	private static void add(Map<Class<?>, MergedAnnotation<RedLocked>> found, Class<?> type,
			@Nullable MergedAnnotation<RedLocked> annotation) {
		if (annotation != null) {
			found.put(type, annotation);
		}
	}

	private static Set<Class<?>> interfaces(Class<?> type) {
		Set<Class<?>> interfaces = new LinkedHashSet<>(type.isInterface() ? List.of(type) : List.of());
		for (Class<?> each : type.getInterfaces()) {
			interfaces.addAll(interfaces(each));
		}
		if (type.getSuperclass() != null) {
			interfaces.addAll(interfaces(type.getSuperclass()));
		}
		return interfaces;
	}

	// an annotation on a type does not lock the fallback that it names, except for an
	// overload for which there is another fallback
	private static boolean isFallback(Method method, Class<?> targetClass, String name) {
		return method.getName().equals(name) && !Fallback.exists(method, targetClass, name);
	}

	private static @Nullable MergedAnnotation<RedLocked> on(SearchStrategy strategy, AnnotatedElement element) {
		MergedAnnotation<RedLocked> annotation = MergedAnnotations.from(element, strategy).get(RedLocked.class);
		return annotation.isPresent() ? annotation : null;
	}

	private static boolean isCoveredByType(Method method) {
		return !Modifier.isPrivate(method.getModifiers()) && !Modifier.isStatic(method.getModifiers())
				&& ClassUtils.isUserLevelMethod(method) && !ReflectionUtils.isObjectMethod(method);
	}

}
