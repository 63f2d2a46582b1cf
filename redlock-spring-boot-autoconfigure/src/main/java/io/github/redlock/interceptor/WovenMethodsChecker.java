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

import java.io.IOException;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

import io.github.redlock.RedLocked;

import org.springframework.aop.scope.ScopedObject;
import org.springframework.core.KotlinDetector;
import org.springframework.core.annotation.MergedAnnotation;
import org.springframework.core.annotation.MergedAnnotations;
import org.springframework.core.io.ClassPathResource;
import org.springframework.util.ClassUtils;
import org.springframework.util.function.SingletonSupplier;

/**
 * Checks the {@link RedLocked @RedLocked} methods of all beans if AspectJ applies the
 * locks.
 *
 * @since 0.1.0
 */
public class WovenMethodsChecker extends LockedMethodsChecker {

	private static final String ASPECT = "io/github/redlock/interceptor/RedLockedAspect";

	private final Map<Method, Boolean> woven = new ConcurrentHashMap<>();

	/**
	 * Create a checker.
	 * @param methods supplies the cache of resolved methods on first use
	 * @param transactions recognizes the advisors of transactions
	 */
	public WovenMethodsChecker(SingletonSupplier<LockedMethods> methods, TransactionDetector transactions) {
		super(methods, transactions);
	}

	// in a circular reference, only this method sees the proxy
	@Override
	public Object getEarlyBeanReference(Object bean, String beanName) {
		return postProcessAfterInitialization(bean, beanName);
	}

	@Override
	public Object postProcessAfterInitialization(Object bean, String beanName) {
		if (bean instanceof ScopedObject) {
			// its targets are beans of their own
			return bean;
		}
		Class<?> type = targetClass(bean);
		// again, since the product of a FactoryBean is not initialized
		checkMethodsOf(type, bean);
		for (Class<?> implemented : bean.getClass().getInterfaces()) {
			// the target of a Spring Data repository does not implement its interface
			if (!implemented.isAssignableFrom(type)) {
				checkMethodsOf(implemented, bean);
			}
		}
		return bean;
	}

	private void checkMethodsOf(Class<?> type, Object bean) {
		for (Method method : lockedMethods(type)) {
			check(method, type);
			checkTransactionOrder(method, type, bean);
		}
	}

	@Override
	void check(Method method, Class<?> type) {
		super.check(method, type);
		if (KotlinDetector.isSuspendingFunction(method)) {
			throw unguarded(method, type, "AspectJ cannot lock suspending functions. Return a Mono or a Flow instead.");
		}
		if (Modifier.isAbstract(method.getModifiers())) {
			throw unguarded(method, type,
					"AspectJ cannot lock abstract methods. Remove the annotation from the interface, and put it on the implementation or on a caller.");
		}
		if (!this.woven.computeIfAbsent(method, WovenMethodsChecker::isWoven)) {
			throw unguarded(method, type,
					"Weave the class with AspectJ, and put the annotation on this method itself or on its class; or remove the property 'redlock.aspect.mode'.");
		}
	}

	// another aspect may have woven the method, so this one must match it as well
	private static boolean isWoven(Method method) {
		Class<?> type = method.getDeclaringClass();
		List<String> bodies = Arrays.stream(type.getDeclaredMethods())
			.filter((each) -> isBodyOf(method, each))
			.map(Method::getName)
			.toList();
		return (matchesPointcut(method) || matchesPointcut(type)) && !bodies.isEmpty()
				&& !isBuiltWithoutTheAspect(type, bodies);
	}

	// the pointcut matches one level of meta-annotations
	private static boolean matchesPointcut(AnnotatedElement element) {
		MergedAnnotation<RedLocked> annotation = MergedAnnotations.from(element).get(RedLocked.class);
		return annotation.isPresent() && annotation.getDistance() <= 1;
	}

	/**
	 * Return whether a method was woven only during the build, and only with other
	 * aspects: the class file has all of its bodies, but does not name this aspect.
	 */
	private static boolean isBuiltWithoutTheAspect(Class<?> type, List<String> bodies) {
		try {
			String content = new ClassPathResource(ClassUtils.getClassFileName(type), type)
				.getContentAsString(StandardCharsets.ISO_8859_1);
			return bodies.stream().allMatch(content::contains) && !content.contains(ASPECT);
		}
		catch (IOException ex) {
			// a native image has no class files
			return false;
		}
	}

	/**
	 * Return whether the weaver has moved the body of a method to another one. Its name
	 * begins with that of the method, and it receives the target, the same arguments and
	 * the join point.
	 */
	private static boolean isBodyOf(Method method, Method candidate) {
		int first = Modifier.isStatic(method.getModifiers()) ? 0 : 1;
		int last = first + method.getParameterCount();
		Class<?>[] types = candidate.getParameterTypes();
		return candidate.getName().startsWith(method.getName() + "_aroundBody") && types.length > last
				&& Arrays.equals(types, first, last, method.getParameterTypes(), 0, method.getParameterCount())
				&& types[last].getName().equals("org.aspectj.lang.JoinPoint");
	}

}
