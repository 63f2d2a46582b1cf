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
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

import io.github.redlock.RedLocked;
import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;
import org.jspecify.annotations.Nullable;

import org.springframework.aop.Advisor;
import org.springframework.aop.framework.Advised;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.aop.support.AopUtils;
import org.springframework.beans.factory.FactoryBean;
import org.springframework.beans.factory.config.SmartInstantiationAwareBeanPostProcessor;
import org.springframework.beans.factory.support.MergedBeanDefinitionPostProcessor;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.context.annotation.Bean;
import org.springframework.core.PriorityOrdered;
import org.springframework.core.annotation.MergedAnnotations;
import org.springframework.core.annotation.MergedAnnotations.SearchStrategy;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;
import org.springframework.util.function.SingletonSupplier;

/**
 * Resolves every {@link RedLocked @RedLocked} method when its bean is created, so that a
 * mistake fails the startup and not a later call. Rejects methods that would run without
 * their lock. Overridden methods are not checked.
 * <p>
 * Spring first registers this post-processor before those that create proxies, so that it
 * sees beans that are created too early for them. Later, Spring moves it behind them, so
 * that it sees all other beans in their final form.
 */
abstract class LockedMethodsChecker
		implements MergedBeanDefinitionPostProcessor, SmartInstantiationAwareBeanPostProcessor, PriorityOrdered {

	static final String ON_CLASS = " If the annotation is on the class, move it to the methods that need a lock.";

	private static final Log logger = LogFactory.getLog(LockedMethodsChecker.class);

	private static final String RETRYABLE = "org.springframework.resilience.annotation.Retryable";

	private final SingletonSupplier<LockedMethods> methods;

	private final TransactionDetector transactions;

	/** Beans of other scopes than singleton are checked again and again. */
	private final Set<Method> checkedForRetries = ConcurrentHashMap.newKeySet();

	private final Map<Class<?>, List<Method>> locked = new ConcurrentHashMap<>();

	/**
	 * Create a checker.
	 * @param methods supplies the cache of resolved methods on first use
	 * @param transactions recognizes the advisors of transactions
	 */
	LockedMethodsChecker(SingletonSupplier<LockedMethods> methods, TransactionDetector transactions) {
		this.methods = methods;
		this.transactions = transactions;
	}

	@Override
	public int getOrder() {
		return LOWEST_PRECEDENCE;
	}

	@Override
	public void postProcessMergedBeanDefinition(RootBeanDefinition definition, Class<?> type, String beanName) {
		Method factoryMethod = definition.getResolvedFactoryMethod();
		if (factoryMethod != null && lockedMethods(factoryMethod.getDeclaringClass()).contains(factoryMethod)) {
			throw factoryMethod(factoryMethod, factoryMethod.getDeclaringClass());
		}
	}

	@Override
	public @Nullable Object postProcessBeforeInitialization(Object bean, String beanName) {
		Class<?> type = targetClass(bean);
		lockedMethods(type).forEach((method) -> check(method, type));
		return bean;
	}

	private LockedMethods methods() {
		return this.methods.obtain();
	}

	static Class<?> targetClass(Object bean) {
		return ClassUtils.getUserClass(AopUtils.getTargetClass(bean));
	}

	/**
	 * Check the declaration of a method.
	 * @param method the method
	 * @param type the class of the bean
	 * @throws InvalidRedLockedException if the method cannot work as declared
	 */
	void check(Method method, Class<?> type) {
		if (isFactoryMethod(method, type)) {
			throw factoryMethod(method, type);
		}
		LockedMethod resolved = methods().get(method, type);
		Duration atLeast = resolved.atLeast();
		if (atLeast != null && !atLeast.isZero() && this.checkedForRetries.add(method) && isRetried(method, type)) {
			logger.warn("The method " + resolved
					+ " keeps its lock after a failure (atLeast), so @Retryable finds it busy, and the failure is lost: put @Retryable on a method of another bean that this one calls");
		}
	}

	/**
	 * Check that the transaction of an asynchronous method begins under its lock. For
	 * other methods, {@code redlock.transaction.on-active} applies.
	 * @param method the method
	 * @param type the class of the bean
	 * @param bean the bean as others receive it
	 * @throws InvalidRedLockedException if a proxy begins the transaction first
	 */
	void checkTransactionOrder(Method method, Class<?> type, Object bean) {
		if (!(methods().get(method, type).execution() instanceof BlockingExecution)
				&& isTransactionOutside(method, type, bean)) {
			throw refused(method, type,
					"asynchronous, and its transaction begins before its lock: it would run outside the transaction, or commit after the release",
					"Move @Transactional to a method of another bean that this one calls. Or weave transactions as well if the locks are woven, and otherwise set 'redlock.aspect.order' below the order of transactions.");
		}
	}

	private boolean isTransactionOutside(Method method, Class<?> type, Object bean) {
		for (Object layer = bean; layer instanceof Advised proxy; layer = AopProxyUtils.getSingletonTarget(layer)) {
			for (Advisor advisor : proxy.getAdvisors()) {
				if (advisor instanceof RedLockedAdvisor) {
					return false;
				}
				if (!isNotInherited(method) && this.transactions.requiresTransaction(advisor, method, type)) {
					return true;
				}
			}
		}
		return false;
	}

	private static boolean isRetried(Method method, Class<?> type) {
		return !CompletionStage.class.isAssignableFrom(method.getReturnType()) && Stream.of(method, type)
			.anyMatch((element) -> MergedAnnotations.from(element, SearchStrategy.TYPE_HIERARCHY).isPresent(RETRYABLE));
	}

	private static boolean isFactoryMethod(Method method, Class<?> type) {
		return MergedAnnotations.from(method, SearchStrategy.TYPE_HIERARCHY).isPresent(Bean.class) || (method.getName()
			.equals("getObject")
				&& ClassUtils.getInterfaceMethodIfPossible(method, type).getDeclaringClass() == FactoryBean.class);
	}

	/**
	 * Return the locked methods of a class.
	 * @param type the class of a bean
	 * @return the most specific methods
	 */
	List<Method> lockedMethods(Class<?> type) {
		List<Method> known = this.locked.get(type);
		if (known == null) {
			known = LockedMethods.isCandidate(type) ? findLockedMethods(type) : List.of();
			this.locked.put(type, known);
		}
		return known;
	}

	private static List<Method> findLockedMethods(Class<?> type) {
		List<Method> found = new ArrayList<>();
		ReflectionUtils.doWithMethods(type, found::add, (method) -> !method.isSynthetic() && !method.isBridge());
		for (Class<?> implemented : ClassUtils.getAllInterfacesForClass(type)) {
			ReflectionUtils.doWithLocalMethods(implemented, (method) -> {
				if (!method.isSynthetic() && isNotInherited(method)) {
					found.add(method);
				}
			});
		}
		found.removeIf((method) -> !AopUtils.getMostSpecificMethod(method, type).equals(method)
				|| !LockedMethods.isLocked(method, type));
		return List.copyOf(found);
	}

	private static boolean isNotInherited(Method method) {
		return Modifier.isPrivate(method.getModifiers()) || Modifier.isStatic(method.getModifiers());
	}

	private static InvalidRedLockedException factoryMethod(Method method, Class<?> type) {
		return refused(method, type,
				"a method that creates a bean: the lock would be released before the bean does its work",
				"Put the annotation on the method of the bean that does the work, or run the work with RedLockClient."
						+ ON_CLASS);
	}

	static InvalidRedLockedException calledByContainer(Method method, Class<?> type, String action) {
		return refused(method, type,
				"called by the container on the target, not on its proxy: it would run without its lock", action);
	}

	static InvalidRedLockedException unguarded(Method method, Class<?> type, String action) {
		return refused(method, type, "impossible to intercept: it would run without its lock", action);
	}

	private static InvalidRedLockedException refused(Method method, Class<?> type, String reason, String action) {
		return new InvalidRedLockedException(LockedMethod.describe(method, type), "declaration",
				method.toGenericString(), reason, action, null);
	}

}
