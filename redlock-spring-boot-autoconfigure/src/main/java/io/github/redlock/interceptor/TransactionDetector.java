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

import org.springframework.aop.Advisor;

/**
 * Recognizes the advisors of transactions, which are an optional dependency.
 *
 * @since 0.1.0
 */
@FunctionalInterface
public interface TransactionDetector {

	/**
	 * For applications without transactions.
	 */
	TransactionDetector NONE = (advisor, method, targetClass) -> false;

	/**
	 * Return whether an advisor runs a method in a transaction.
	 * @param advisor an advisor of a proxy
	 * @param method the most specific method
	 * @param targetClass the class of the bean
	 * @return whether it begins or requires a transaction
	 */
	boolean requiresTransaction(Advisor advisor, Method method, Class<?> targetClass);

}
