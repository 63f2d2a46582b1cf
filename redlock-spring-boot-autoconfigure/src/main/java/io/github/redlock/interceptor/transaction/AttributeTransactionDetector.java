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

package io.github.redlock.interceptor.transaction;

import java.lang.reflect.Method;
import java.util.Set;

import io.github.redlock.interceptor.TransactionDetector;

import org.springframework.aop.Advisor;
import org.springframework.aop.PointcutAdvisor;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.interceptor.TransactionAttribute;
import org.springframework.transaction.interceptor.TransactionAttributeSource;
import org.springframework.transaction.interceptor.TransactionInterceptor;

/**
 * Asks Spring's {@link TransactionInterceptor} for the transaction attribute of a method.
 *
 * @since 0.1.0
 */
public final class AttributeTransactionDetector implements TransactionDetector {

	private static final Set<Integer> WITHOUT_TRANSACTION = Set.of(TransactionDefinition.PROPAGATION_SUPPORTS,
			TransactionDefinition.PROPAGATION_NOT_SUPPORTED, TransactionDefinition.PROPAGATION_NEVER);

	@Override
	public boolean requiresTransaction(Advisor advisor, Method method, Class<?> targetClass) {
		if (!(advisor.getAdvice() instanceof TransactionInterceptor interceptor)
				|| !applies(advisor, method, targetClass)) {
			return false;
		}
		TransactionAttributeSource source = interceptor.getTransactionAttributeSource();
		TransactionAttribute attribute = (source != null) ? source.getTransactionAttribute(method, targetClass) : null;
		return attribute != null && !WITHOUT_TRANSACTION.contains(attribute.getPropagationBehavior());
	}

	private static boolean applies(Advisor advisor, Method method, Class<?> targetClass) {
		return !(advisor instanceof PointcutAdvisor selective)
				|| selective.getPointcut().getMethodMatcher().matches(method, targetClass);
	}

}
