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
import java.util.function.Supplier;

import io.github.redlock.RedLockClient;
import org.aopalliance.intercept.MethodInterceptor;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;

import org.springframework.aop.ProxyMethodInvocation;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.aop.interceptor.ExposeInvocationInterceptor;
import org.springframework.aop.support.AopUtils;

/**
 * Runs {@link io.github.redlock.RedLocked @RedLocked} methods under their lock, either as
 * the advice of proxies or on behalf of the {@link RedLockedAspect}.
 *
 * @since 0.1.0
 */
public class RedLockedInterceptor implements MethodInterceptor {

	private final Lazy<RedLockClient> client;

	private final Lazy<LockedMethods> methods;

	private final Lazy<LockedMethodExecutor> executor;

	/**
	 * Create an interceptor.
	 * @param client supplies the client on first use
	 * @param methods supplies the descriptions of the annotated methods on first use
	 * @param executor supplies, on first use, the executor of methods whose work is
	 * complete when they return
	 */
	public RedLockedInterceptor(Supplier<RedLockClient> client, Supplier<LockedMethods> methods,
			Supplier<LockedMethodExecutor> executor) {
		this.client = new Lazy<>(client);
		this.methods = new Lazy<>(methods);
		this.executor = new Lazy<>(executor);
	}

	@Override
	public @Nullable Object invoke(MethodInvocation invocation) throws Throwable {
		return invoke(invocation.getMethod(), new ProxyInvocation((ProxyMethodInvocation) invocation));
	}

	/**
	 * Run a method under its lock.
	 * @param method the method, annotated itself or by its type
	 * @param invocation the call
	 * @return the result for the caller
	 * @throws Throwable the failure for the caller
	 */
	@Nullable Object invoke(Method method, Invocation invocation) throws Throwable {
		Class<?> beanClass = beanClass(method, invocation.target());
		if (invocation.isWoven() && this.methods.get().isExempt(method, beanClass)) {
			return invocation.proceed();
		}
		LockedMethod locked = this.methods.get().get(method, beanClass, invocation.isWoven());
		return locked.execution().run(new LockedCall(locked, invocation, this.client.get(), this.executor.get()));
	}

	static Class<?> beanClass(Method method, @Nullable Object target) {
		if (target == null) {
			return method.getDeclaringClass();
		}
		Class<?> innermost = AopUtils.getTargetClass(target);
		return standsFor(innermost, target, method) ? innermost : target.getClass();
	}

	/**
	 * Return whether a method can be resolved in the class that is inside a proxy. A
	 * Spring Data repository is a proxy whose own target does not implement its
	 * interface.
	 */
	private static boolean standsFor(Class<?> inner, Object proxy, Method method) {
		Class<?> type = LockedMethods.userType(proxy.getClass(), method);
		return (type.isInterface() ? type : method.getDeclaringClass()).isAssignableFrom(inner);
	}

	/**
	 * Caches a supplied value on first use. It uses no lock, since that could block an
	 * event loop. The supplier may therefore be called more than once, and must always
	 * return the same value.
	 */
	private static final class Lazy<T> {

		private final Supplier<T> supplier;

		private volatile @Nullable T value;

		private Lazy(Supplier<T> supplier) {
			this.supplier = supplier;
		}

		private T get() {
			T cached = this.value;
			if (cached == null) {
				cached = this.supplier.get();
				this.value = cached;
			}
			return cached;
		}

	}

	/**
	 * A call of a proxy.
	 *
	 * @param original the original invocation, never proceeded with
	 * @param target the bean
	 */
	private record ProxyInvocation(ProxyMethodInvocation original, @Nullable Object target) implements Invocation {

		private ProxyInvocation(ProxyMethodInvocation original) {
			this(original, innermostTarget(original));
		}

		// another auto-proxy creator may have wrapped the bean as well
		private static @Nullable Object innermostTarget(ProxyMethodInvocation original) {
			Object target = original.getThis();
			Object wrapped = (target != null) ? AopProxyUtils.getSingletonTarget(target) : null;
			while (target != null && wrapped != null && standsFor(wrapped.getClass(), target, original.getMethod())) {
				target = wrapped;
				wrapped = AopProxyUtils.getSingletonTarget(target);
			}
			return target;
		}

		@Override
		public @Nullable Object[] arguments() {
			return this.original.getArguments();
		}

		@Override
		public @Nullable Object proceed() throws Throwable {
			// as the outermost interceptor does, since this may be another thread
			return ExposeInvocationInterceptor.INSTANCE.invoke(this.original.invocableClone());
		}

	}

}
