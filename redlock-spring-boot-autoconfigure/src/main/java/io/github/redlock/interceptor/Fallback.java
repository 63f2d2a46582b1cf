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
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

import io.github.redlock.LockBusyException;
import io.github.redlock.QuorumUnavailableException;
import io.github.redlock.RedLockException;
import io.github.redlock.RedLocked;
import org.jspecify.annotations.Nullable;

import org.springframework.aop.support.AopUtils;
import org.springframework.core.GenericTypeResolver;
import org.springframework.core.KotlinDetector;
import org.springframework.core.ResolvableType;
import org.springframework.core.annotation.MergedAnnotations;
import org.springframework.core.annotation.MergedAnnotations.SearchStrategy;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/**
 * Calls another method of the bean when the lock of a method cannot be acquired.
 */
final class Fallback implements FailureHandler {

	private static final Set<Class<?>> FAILURES = Set.of(LockBusyException.class, QuorumUnavailableException.class,
			RedLockException.class);

	private final Method method;

	/** Index of the exception among the arguments, or -1 if there is none. */
	private final int position;

	private Fallback(Method method, int position) {
		this.method = method;
		this.position = position;
	}

	/**
	 * Find the fallback of a method.
	 * @param locked the method
	 * @param targetClass the class of the bean
	 * @param name the name of the fallback
	 * @return the fallback
	 * @throws IllegalArgumentException if not exactly one method matches, or if that
	 * method is {@link RedLocked @RedLocked} itself
	 */
	static Fallback find(Method locked, Class<?> targetClass, String name) {
		Set<Method> sameName = others(locked, targetClass, name);
		if (sameName.isEmpty()) {
			throw new IllegalArgumentException("not the name of another method of this class");
		}
		int position = exceptionPosition(locked);
		List<Fallback> candidates = sameName.stream()
			.filter((method) -> canReplace(locked, method, targetClass)
					&& hasMatchingReturnType(locked, method, targetClass))
			.map((method) -> new Fallback(method,
					(method.getParameterCount() > locked.getParameterCount()) ? position : -1))
			.toList();
		if (candidates.isEmpty()) {
			throw new IllegalArgumentException("not a method with a matching signature: there is only " + sameName);
		}
		if (candidates.size() > 1) {
			throw new IllegalArgumentException("ambiguous: the matching methods are "
					+ candidates.stream().map((candidate) -> candidate.method).toList());
		}
		Fallback found = candidates.getFirst();
		if (MergedAnnotations.from(found.method, SearchStrategy.TYPE_HIERARCHY).isPresent(RedLocked.class)) {
			throw new IllegalArgumentException("itself annotated with @RedLocked, but a fallback runs without a lock");
		}
		return found;
	}

	/**
	 * Return whether a method has a fallback. Return types are ignored.
	 * @param locked the method
	 * @param targetClass the class of the bean
	 * @param name the name of the fallback
	 * @return whether another method with that name has matching parameters
	 */
	static boolean exists(Method locked, Class<?> targetClass, String name) {
		return others(locked, targetClass, name).stream().anyMatch((method) -> canReplace(locked, method, targetClass));
	}

	// a set, since a default method can be inherited from several interfaces
	private static Set<Method> others(Method locked, Class<?> targetClass, String name) {
		Set<Method> others = new LinkedHashSet<>();
		ReflectionUtils.doWithMethods(targetClass, others::add,
				(method) -> method.getName().equals(name) && !method.equals(locked) && !method.isSynthetic()
						&& isVisible(method, locked, targetClass)
						&& AopUtils.getMostSpecificMethod(method, targetClass).equals(method));
		return others;
	}

	private static boolean isVisible(Method method, Method locked, Class<?> targetClass) {
		return !Modifier.isPrivate(method.getModifiers()) || method.getDeclaringClass() == targetClass
				|| method.getDeclaringClass() == locked.getDeclaringClass();
	}

	// the parameters are the same, except for an additional exception
	private static boolean canReplace(Method locked, Method method, Class<?> targetClass) {
		if (Modifier.isStatic(locked.getModifiers()) && !Modifier.isStatic(method.getModifiers())) {
			return false;
		}
		List<Class<?>> expected = parameterTypes(locked, targetClass);
		List<Class<?>> actual = parameterTypes(method, targetClass);
		if (actual.size() == expected.size() + 1 && FAILURES.contains(actual.get(exceptionPosition(locked)))) {
			actual.remove(exceptionPosition(locked));
		}
		return actual.equals(expected);
	}

	private static int exceptionPosition(Method locked) {
		return locked.getParameterCount() - (KotlinDetector.isSuspendingFunction(locked) ? 1 : 0);
	}

	// a subclass may declare the type of a parameter that is T in its superclass
	private static List<Class<?>> parameterTypes(Method method, Class<?> targetClass) {
		return IntStream.range(0, method.getParameterCount())
			.<Class<?>>mapToObj((i) -> ResolvableType.forMethodParameter(method, i, targetClass).toClass())
			.collect(Collectors.toCollection(ArrayList::new));
	}

	private static boolean hasMatchingReturnType(Method locked, Method method, Class<?> targetClass) {
		return locked.getReturnType() == void.class
				|| ClassUtils.isAssignable(GenericTypeResolver.resolveReturnType(locked, targetClass),
						GenericTypeResolver.resolveReturnType(method, targetClass));
	}

	@Override
	public boolean handles(Throwable failure) {
		boolean expected = this.position < 0 || this.method.getParameterTypes()[this.position].isInstance(failure);
		return expected && (failure instanceof LockBusyException || failure instanceof QuorumUnavailableException);
	}

	@Override
	public @Nullable Object handle(Invocation invocation, RedLockException failure) throws Exception {
		List<@Nullable Object> arguments = new ArrayList<>(Arrays.asList(invocation.arguments()));
		if (this.position >= 0) {
			arguments.add(this.position, failure);
		}
		try {
			return AopUtils.invokeJoinpointUsingReflection(invocation.target(), this.method, arguments.toArray());
		}
		catch (Throwable ex) {
			throw LockedCall.<RuntimeException>unchecked(ex);
		}
	}

}
