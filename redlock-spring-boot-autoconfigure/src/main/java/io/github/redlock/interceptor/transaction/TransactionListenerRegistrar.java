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

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.function.Function;

import org.jspecify.annotations.Nullable;

import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.aop.support.AopUtils;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.BeanFactoryAware;
import org.springframework.beans.factory.BeanFactoryUtils;
import org.springframework.beans.factory.HierarchicalBeanFactory;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.core.Ordered;
import org.springframework.core.PriorityOrdered;
import org.springframework.transaction.ConfigurableTransactionManager;
import org.springframework.transaction.TransactionExecutionListener;
import org.springframework.transaction.TransactionManager;

/**
 * Registers a listener with every transaction manager bean, after its existing listeners.
 * This includes those of parent contexts, once all singletons exist.
 *
 * @since 0.1.0
 */
public final class TransactionListenerRegistrar
		implements BeanPostProcessor, PriorityOrdered, BeanFactoryAware, SmartInitializingSingleton {

	private final Function<TransactionManager, TransactionExecutionListener> factory;

	private @Nullable BeanFactory parent;

	/**
	 * Create a registrar.
	 * @param factory creates the listener of a transaction manager, which is not
	 * registered if the manager already has one of the same class
	 */
	public TransactionListenerRegistrar(Function<TransactionManager, TransactionExecutionListener> factory) {
		this.factory = factory;
	}

	@Override
	public int getOrder() {
		return Ordered.HIGHEST_PRECEDENCE;
	}

	@Override
	public Object postProcessAfterInitialization(Object bean, String beanName) {
		// a class-based proxy does not delegate final methods to its target
		register(AopUtils.isAopProxy(bean) ? AopProxyUtils.getSingletonTarget(bean) : bean);
		return bean;
	}

	@Override
	public void setBeanFactory(BeanFactory beanFactory) {
		this.parent = (beanFactory instanceof HierarchicalBeanFactory child) ? child.getParentBeanFactory() : null;
	}

	@Override
	public void afterSingletonsInstantiated() {
		if (this.parent instanceof ListableBeanFactory ancestors) {
			BeanFactoryUtils
				.beansOfTypeIncludingAncestors(ancestors, ConfigurableTransactionManager.class, false, false)
				.forEach((name, transactionManager) -> postProcessAfterInitialization(transactionManager, name));
		}
	}

	private void register(@Nullable Object bean) {
		if (bean instanceof ConfigurableTransactionManager transactionManager) {
			Collection<TransactionExecutionListener> present = transactionManager.getTransactionExecutionListeners();
			TransactionExecutionListener listener = this.factory.apply(transactionManager);
			if (present.stream().noneMatch(listener.getClass()::isInstance)) {
				List<TransactionExecutionListener> listeners = new ArrayList<>(present);
				listeners.add(listener);
				transactionManager.setTransactionExecutionListeners(listeners);
			}
		}
	}

}
