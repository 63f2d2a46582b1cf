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
import java.util.ArrayDeque;
import java.util.Deque;

import org.aspectj.lang.ProceedingJoinPoint;
import org.aspectj.lang.annotation.Around;
import org.aspectj.lang.annotation.Aspect;
import org.aspectj.lang.annotation.DeclarePrecedence;
import org.aspectj.lang.reflect.MethodSignature;
import org.jspecify.annotations.Nullable;

/**
 * Locks {@link io.github.redlock.RedLocked @RedLocked} methods without a proxy, for
 * classes that AspectJ weaves. This includes private methods and calls within the same
 * object. AspectJ matches annotations and meta-annotations on methods and types, but not
 * inherited ones.
 * <p>
 * Woven methods are locked as soon as an application with
 * {@code redlock.aspect.mode=aspectj} has started. After it has shut down, they throw an
 * exception. Without such an application, they run as if they were not woven.
 *
 * @since 0.1.0
 */
@Aspect
@DeclarePrecedence("org.springframework.scheduling.aspectj..*, org.springframework.security..*,"
		+ " io.github.redlock.interceptor.RedLockedAspect, *")
public final class RedLockedAspect {

	// guarded by the class
	private static final Deque<RedLockedInterceptor> bound = new ArrayDeque<>();

	/**
	 * The interceptor of the most recently started application in this JVM that is still
	 * running.
	 */
	private static volatile @Nullable RedLockedInterceptor current;

	private static volatile boolean everBound;

	static synchronized void bind(RedLockedInterceptor interceptor) {
		bound.push(interceptor);
		current = interceptor;
		everBound = true;
	}

	static synchronized void unbind(RedLockedInterceptor interceptor) {
		bound.remove(interceptor);
		current = bound.peek();
	}

	/**
	 * Run a woven method under its lock.
	 * @param joinPoint the call
	 * @return the result for the caller
	 * @throws Throwable the failure for the caller
	 */
	@Around("execution(@io.github.redlock.RedLocked * *(..))"
			+ " || execution(@(@io.github.redlock.RedLocked *) * *(..))" + " || (execution(!private !static * *(..))"
			+ " && (within(@io.github.redlock.RedLocked *) || within(@(@io.github.redlock.RedLocked *) *))"
			+ " && !execution(boolean equals(Object)) && !execution(int hashCode()) && !execution(String toString()))")
	public @Nullable Object underLock(ProceedingJoinPoint joinPoint) throws Throwable {
		return invoke(joinPoint);
	}

	// a single member, since AspectJ generates an accessor for each one that an advice
	// uses, in varying order
	private static @Nullable Object invoke(ProceedingJoinPoint joinPoint) throws Throwable {
		RedLockedInterceptor interceptor = current;
		Method method = ((MethodSignature) joinPoint.getSignature()).getMethod();
		if (interceptor != null) {
			return interceptor.invoke(method, new WovenInvocation(joinPoint));
		}
		if (everBound
				&& LockedMethods.isLocked(method, RedLockedInterceptor.beanClass(method, joinPoint.getTarget()))) {
			throw new IllegalStateException(
					"The lock of " + method + " cannot be acquired: its application has been closed");
		}
		return joinPoint.proceed();
	}

	/**
	 * A call of a woven method.
	 *
	 * @param joinPoint the call
	 */
	private record WovenInvocation(ProceedingJoinPoint joinPoint) implements Invocation {

		@Override
		public boolean isWoven() {
			return true;
		}

		@Override
		public @Nullable Object target() {
			return this.joinPoint.getTarget();
		}

		@Override
		public @Nullable Object[] arguments() {
			return this.joinPoint.getArgs();
		}

		@Override
		public @Nullable Object proceed() throws Throwable {
			return this.joinPoint.proceed();
		}

	}

}
