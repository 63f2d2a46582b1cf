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
import java.util.Arrays;
import java.util.Set;

import io.github.redlock.LeaseScope;
import org.aopalliance.intercept.MethodInterceptor;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import org.reactivestreams.Publisher;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.util.context.ContextView;

import org.springframework.aop.Advisor;
import org.springframework.aop.Pointcut;
import org.springframework.aop.PointcutAdvisor;
import org.springframework.aop.framework.Advised;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.aop.support.AopUtils;
import org.springframework.aop.support.ComposablePointcut;
import org.springframework.aop.support.DefaultPointcutAdvisor;
import org.springframework.aop.support.StaticMethodMatcher;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.BeanFactoryAware;
import org.springframework.beans.factory.HierarchicalBeanFactory;
import org.springframework.beans.factory.config.ConfigurableBeanFactory;
import org.springframework.beans.factory.config.SmartInstantiationAwareBeanPostProcessor;
import org.springframework.core.KotlinDetector;
import org.springframework.core.ReactiveAdapter;
import org.springframework.core.ReactiveAdapterRegistry;
import org.springframework.transaction.interceptor.TransactionInterceptor;

/**
 * Lets the {@link CommitGuard} see the leases under which a reactive
 * {@code @Transactional} method is subscribed to, on whatever thread. They are in the
 * Reactor context, which Spring does not pass to the listeners of a transaction. So an
 * interceptor directly before that of the transaction reads them. It is also added to the
 * singletons that parent contexts have created so far.
 *
 * @since 0.1.0
 */
public final class ReactiveTransactionPostProcessor
		implements SmartInstantiationAwareBeanPostProcessor, BeanFactoryAware {

	private static final String FLOW = "kotlinx.coroutines.flow.Flow";

	@Override
	public void setBeanFactory(BeanFactory beanFactory) {
		adviseAncestorsOf(beanFactory);
	}

	private static void adviseAncestorsOf(BeanFactory beanFactory) {
		if (beanFactory instanceof HierarchicalBeanFactory child
				&& child.getParentBeanFactory() instanceof ConfigurableBeanFactory parent) {
			for (String name : parent.getSingletonNames()) {
				if (!parent.isCurrentlyInCreation(name)) {
					advise(parent.getSingleton(name));
				}
			}
			adviseAncestorsOf(parent);
		}
	}

	// unordered, and therefore called after the proxies have been created
	@Override
	public Object postProcessAfterInitialization(Object bean, String beanName) {
		advise(bean);
		return bean;
	}

	// in a circular reference, the proxy is created here instead
	@Override
	public Object getEarlyBeanReference(Object bean, String beanName) {
		return postProcessAfterInitialization(bean, beanName);
	}

	private static void advise(@Nullable Object bean) {
		for (Object each = bean; each instanceof Advised proxy; each = AopProxyUtils.getSingletonTarget(each)) {
			if (!proxy.isFrozen() && !isAdvised(proxy)) {
				addRelay(proxy);
			}
		}
	}

	// a factory method may return the same proxy again and again
	private static boolean isAdvised(Advised proxy) {
		return Arrays.stream(proxy.getAdvisors()).map(Advisor::getAdvice).anyMatch(ScopeRelay.class::isInstance);
	}

	private static void addRelay(Advised proxy) {
		for (Advisor advisor : proxy.getAdvisors()) {
			if (advisor instanceof PointcutAdvisor transactional
					&& advisor.getAdvice() instanceof TransactionInterceptor) {
				Pointcut both = new ComposablePointcut(new MethodsWithContext())
					.intersection(transactional.getPointcut());
				if (AopUtils.canApply(both, AopUtils.getTargetClass(proxy))) {
					proxy.addAdvisor(proxy.indexOf(advisor), new DefaultPointcutAdvisor(both, new ScopeRelay()));
				}
			}
		}
	}

	/**
	 * Matches the methods whose subscribers have a Reactor context.
	 */
	private static final class MethodsWithContext extends StaticMethodMatcher {

		private static final Set<String> TYPES = Set.of(Mono.class.getName(), Flux.class.getName(),
				Publisher.class.getName(), FLOW);

		@Override
		public boolean matches(Method method, Class<?> targetClass) {
			return TYPES.contains(method.getReturnType().getName()) || KotlinDetector.isSuspendingFunction(method);
		}

	}

	/**
	 * Passes the leases of each subscriber to the guard. Suspending functions return
	 * publishers here.
	 */
	private static final class ScopeRelay implements MethodInterceptor {

		@Override
		public @Nullable Object invoke(MethodInvocation invocation) throws Throwable {
			Object result = invocation.proceed();
			if (result instanceof Mono<?> mono) {
				return Mono.deferContextual((context) -> Mono.fromDirect(guarded(mono, context)));
			}
			if (result instanceof Flux<?> flux) {
				return guarded(flux);
			}
			Class<?> type = invocation.getMethod().getReturnType();
			ReactiveAdapter flow = type.getName().equals(FLOW)
					? ReactiveAdapterRegistry.getSharedInstance().getAdapter(type) : null;
			return (flow != null && result != null) ? flow.fromPublisher(guarded(flow.toPublisher(result))) : result;
		}

		private static <T> Flux<T> guarded(Publisher<T> transaction) {
			return Flux.deferContextual((context) -> guarded(transaction, context));
		}

		private static <T> Publisher<T> guarded(Publisher<T> transaction, ContextView context) {
			LeaseScope scope = context.getOrDefault(LeaseScope.class, null);
			if (scope == null) {
				// a method under a lock may have triggered this subscriber
				CommitGuard.forgetScope();
				return transaction;
			}
			// a method that begins no transaction may emit to operators outside the lock
			Flux<T> signals = Flux.from(transaction).doOnEach((signal) -> CommitGuard.forgetScope());
			return (subscriber) -> CommitGuard.beginUnder(scope, () -> signals.subscribe(subscriber));
		}

	}

}
