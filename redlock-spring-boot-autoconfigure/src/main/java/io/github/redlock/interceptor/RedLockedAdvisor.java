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
import java.util.function.IntSupplier;

import org.springframework.aop.support.StaticMethodMatcherPointcutAdvisor;

/**
 * Applies the {@link RedLockedInterceptor} to every
 * {@link io.github.redlock.RedLocked @RedLocked} method.
 *
 * @since 0.1.0
 */
public final class RedLockedAdvisor extends StaticMethodMatcherPointcutAdvisor {

	private final transient IntSupplier order;

	/**
	 * Create an advisor.
	 * @param interceptor the advice
	 * @param order supplies the order among the advice of a method on first use
	 */
	public RedLockedAdvisor(RedLockedInterceptor interceptor, IntSupplier order) {
		super(interceptor);
		this.order = order;
		setClassFilter(LockedMethods::isCandidate);
	}

	@Override
	public int getOrder() {
		return this.order.getAsInt();
	}

	@Override
	public boolean matches(Method method, Class<?> targetClass) {
		return LockedMethods.isLocked(method, targetClass);
	}

}
