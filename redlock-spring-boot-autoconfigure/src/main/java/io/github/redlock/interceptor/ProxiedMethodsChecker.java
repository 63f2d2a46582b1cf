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
import java.lang.reflect.Proxy;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

import io.github.redlock.RedLocked;
import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;
import org.jspecify.annotations.Nullable;

import org.springframework.aop.framework.Advised;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.aop.framework.autoproxy.AbstractAutoProxyCreator;
import org.springframework.aop.scope.ScopedObject;
import org.springframework.aop.support.AopUtils;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.beans.factory.support.DefaultListableBeanFactory;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.core.annotation.MergedAnnotations;
import org.springframework.core.annotation.MergedAnnotations.SearchStrategy;
import org.springframework.util.ClassUtils;
import org.springframework.util.function.SingletonSupplier;

/**
 * Checks that every call of a {@link RedLocked @RedLocked} method passes through a proxy,
 * if proxies apply the locks. The bean must have a proxy that intercepts the method, and
 * the container must not call the method on the target.
 *
 * @since 0.1.0
 */
public class ProxiedMethodsChecker extends LockedMethodsChecker implements SmartInitializingSingleton {

	private static final Log logger = LogFactory.getLog(ProxiedMethodsChecker.class);

	private static final String CALLBACK = "Acquire the lock inside the method with RedLockClient, or move the work to another method, such as one with @EventListener(ApplicationReadyEvent.class)."
			+ ON_CLASS;

	private static final String OVERRIDABLE = "Make sure that the class is not final (in Kotlin: open), and that the method is not private, static or final. If a class in another package extends its class, make the method public or protected. Or weave the class with AspectJ, and set the property 'redlock.aspect.mode' to 'aspectj'.";

	private final DefaultListableBeanFactory beanFactory;

	/** The beans that are being initialized, by name. */
	private final Map<String, Object> targets = new ConcurrentHashMap<>();

	/**
	 * What was exposed early for beans in circular references, usually proxies, by name.
	 */
	private final Map<String, Object> earlyReferences = new ConcurrentHashMap<>();

	/**
	 * Create a checker.
	 * @param methods supplies the cache of resolved methods on first use
	 * @param transactions recognizes the advisors of transactions
	 * @param beanFactory provides the other post-processors
	 */
	public ProxiedMethodsChecker(SingletonSupplier<LockedMethods> methods, TransactionDetector transactions,
			DefaultListableBeanFactory beanFactory) {
		super(methods, transactions);
		this.beanFactory = beanFactory;
	}

	@Override
	public void postProcessMergedBeanDefinition(RootBeanDefinition definition, Class<?> type, String beanName) {
		super.postProcessMergedBeanDefinition(definition, type, beanName);
		Class<?> userClass = ClassUtils.getUserClass(type);
		for (Method method : lockedMethods(userClass)) {
			boolean injection = LockedMethods.isAnnotated(method, userClass)
					&& ContainerCallbacks.mayBeInjection(method, userClass, definition);
			if (injection || ContainerCallbacks.isCallback(method, userClass, definition)) {
				throw calledByContainer(method, userClass, CALLBACK);
			}
			if (ContainerCallbacks.isInferredDestroyMethod(method, userClass, definition)) {
				if (LockedMethods.isAnnotated(method, userClass)) {
					throw calledByContainer(method, userClass, CALLBACK);
				}
				logger.warn("The container calls " + LockedMethod.describe(method, userClass)
						+ " without its lock at shutdown: put @RedLocked on the methods that need a lock, not on the class");
			}
		}
	}

	@Override
	public @Nullable Object postProcessBeforeInitialization(Object bean, String beanName) {
		super.postProcessBeforeInitialization(bean, beanName);
		Class<?> type = targetClass(bean);
		List<Method> methods = lockedMethods(type);
		if (!methods.isEmpty()) {
			if (isFinal(type) && proxyCreators().anyMatch((creator) -> isSubclassed(type, creator))) {
				throw unguarded(methods.getFirst(), type, OVERRIDABLE);
			}
			this.targets.put(beanName, bean);
		}
		return bean;
	}

	private static boolean isFinal(Class<?> type) {
		return Modifier.isFinal(type.getModifiers()) && !Proxy.isProxyClass(type) && !ClassUtils.isLambdaClass(type);
	}

	private static boolean isSubclassed(Class<?> type, AbstractAutoProxyCreator creator) {
		return creator.isProxyTargetClass() || ClassUtils.getAllInterfacesForClass(type).length == 0;
	}

	private Stream<AbstractAutoProxyCreator> proxyCreators() {
		return this.beanFactory.getBeanPostProcessors()
			.stream()
			.filter(AbstractAutoProxyCreator.class::isInstance)
			.map(AbstractAutoProxyCreator.class::cast);
	}

	@Override
	public Object getEarlyBeanReference(Object bean, String beanName) {
		this.earlyReferences.put(beanName, bean);
		return bean;
	}

	@Override
	public @Nullable Object postProcessAfterInitialization(Object bean, String beanName) {
		Object target = this.targets.remove(beanName);
		Object earlyReference = this.earlyReferences.remove(beanName);
		Object exposed = (earlyReference != null) ? earlyReference : bean;
		if (exposed instanceof ScopedObject) {
			// its targets are beans of their own
			return bean;
		}
		Class<?> type = targetClass(exposed);
		List<Method> methods = lockedMethods(type);
		if (!methods.isEmpty() && (exposed == target || exposed instanceof Advised) && !isProxiedLater()) {
			for (Method method : methods) {
				check(method, type);
				checkIntercepted(method, type, exposed, target, beanName);
				checkTransactionOrder(method, type, exposed);
				if (exposed != bean && isCalledByPostProcessor(method)) {
					throw calledByContainer(method, type,
							"Remove the circular reference of the bean '" + beanName + "'.");
				}
			}
		}
		return bean;
	}

	// for a bean in a circular reference, post-processors receive the target
	private static boolean isCalledByPostProcessor(Method method) {
		MergedAnnotations annotations = MergedAnnotations.from(method, SearchStrategy.TYPE_HIERARCHY);
		return annotations.isPresent("org.springframework.scheduling.annotation.Scheduled")
				|| annotations.isPresent("org.springframework.messaging.handler.annotation.MessageMapping");
	}

	private boolean isProxiedLater() {
		List<BeanPostProcessor> processors = this.beanFactory.getBeanPostProcessors();
		return proxyCreators().anyMatch((creator) -> processors.indexOf(creator) > processors.indexOf(this));
	}

	private static void checkIntercepted(Method method, Class<?> type, Object bean, @Nullable Object target,
			String beanName) {
		Object layer = bean;
		while (layer instanceof Advised proxy) {
			if (!isIntercepted(method, type, layer.getClass())) {
				throw unguarded(method, type, Proxy.isProxyClass(layer.getClass())
						? "Declare the method in an interface of the bean, or set the property 'spring.aop.proxy-target-class' to 'true'."
						: OVERRIDABLE);
			}
			if (!proxy.getTargetSource().isStatic()
					|| Arrays.stream(proxy.getAdvisors()).anyMatch(RedLockedAdvisor.class::isInstance)) {
				return;
			}
			layer = AopProxyUtils.getSingletonTarget(layer);
		}
		// any other object may be a decorator of the proxy
		if (layer == target) {
			throw new InvalidRedLockedException(LockedMethod.describe(method, type), "bean", beanName,
					"without a proxy: the method would run without its lock",
					"Nothing that Spring needs to create proxies may depend on this bean: inject it into a BeanPostProcessor through an ObjectProvider, and make the @Bean method of the post-processor static. An Advice, Advisor or Pointcut has no proxy, so move the method to another bean.",
					null);
		}
	}

	private static boolean isIntercepted(Method method, Class<?> type, Class<?> proxyClass) {
		if (Proxy.isProxyClass(proxyClass)) {
			// only the bean itself can call the other methods of an annotated class
			return !LockedMethods.isAnnotated(method, type) || Arrays.stream(proxyClass.getInterfaces())
				.flatMap((implemented) -> Arrays.stream(implemented.getMethods()))
				.anyMatch((declared) -> AopUtils.getMostSpecificMethod(declared, type).equals(method));
		}
		int modifiers = method.getModifiers();
		return !Modifier.isPrivate(modifiers) && !Modifier.isStatic(modifiers) && !Modifier.isFinal(modifiers)
				&& (Modifier.isPublic(modifiers) || Modifier.isProtected(modifiers)
						|| isInSamePackage(method.getDeclaringClass(), proxyClass));
	}

	private static boolean isInSamePackage(Class<?> type, Class<?> other) {
		return type.getPackageName().equals(other.getPackageName()) && type.getClassLoader() == other.getClassLoader();
	}

	@Override
	public void afterSingletonsInstantiated() {
		for (String beanName : this.beanFactory.getSingletonNames()) {
			Object bean = this.beanFactory.containsBeanDefinition(beanName) ? null
					: this.beanFactory.getSingleton(beanName);
			if (bean != null && !(bean instanceof Advised) && !lockedMethods(targetClass(bean)).isEmpty()) {
				logger.warn("The bean '" + beanName
						+ "' has no proxy, since it was registered as an object: its @RedLocked methods run without their locks");
			}
		}
	}

}
