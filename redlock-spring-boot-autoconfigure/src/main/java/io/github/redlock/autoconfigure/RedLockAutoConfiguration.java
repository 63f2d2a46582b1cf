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

package io.github.redlock.autoconfigure;

import java.util.List;

import io.github.redlock.RedLockClient;
import io.github.redlock.RedLockListener;
import io.github.redlock.interceptor.ArgumentValidationPostProcessor;
import io.github.redlock.interceptor.LockedMethodExecutor;
import io.github.redlock.interceptor.LockedMethods;
import io.github.redlock.interceptor.ProxiedMethodsChecker;
import io.github.redlock.interceptor.RedLockedAdvisor;
import io.github.redlock.interceptor.RedLockedAspectBinding;
import io.github.redlock.interceptor.RedLockedInterceptor;
import io.github.redlock.interceptor.TransactionDetector;
import io.github.redlock.interceptor.WovenMethodsChecker;
import io.github.redlock.interceptor.transaction.AttributeTransactionDetector;
import io.github.redlock.interceptor.transaction.CommitGuard;
import io.github.redlock.interceptor.transaction.CommitPhase;
import io.github.redlock.interceptor.transaction.ReactiveTransactionPostProcessor;
import io.github.redlock.interceptor.transaction.TransactionAwareMethodExecutor;
import io.github.redlock.interceptor.transaction.TransactionListenerRegistrar;
import io.github.redlock.memory.InMemoryMasters;
import io.github.redlock.memory.WarmUp;
import io.github.redlock.quorum.QuorumLocks;
import io.github.redlock.quorum.QuorumObserver;
import io.github.redlock.quorum.QuorumRedLockClient;
import io.github.redlock.quorum.master.Masters;
import io.github.redlock.quorum.time.Clocks;
import io.github.redlock.redisson.RedissonConfigCustomizer;
import io.github.redlock.redisson.RedissonMasters;
import io.github.redlock.rlock.RedissonRedLocks;

import org.springframework.aop.config.AopConfigUtils;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.beans.factory.config.ConfigurableBeanFactory;
import org.springframework.beans.factory.support.BeanDefinitionRegistry;
import org.springframework.beans.factory.support.DefaultListableBeanFactory;
import org.springframework.boot.LazyInitializationExcludeFilter;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.autoconfigure.aop.AopAutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.SearchStrategy;
import org.springframework.boot.autoconfigure.ssl.SslAutoConfiguration;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.ssl.SslBundles;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Conditional;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.context.annotation.ImportBeanDefinitionRegistrar;
import org.springframework.context.annotation.Role;
import org.springframework.core.env.Environment;
import org.springframework.core.type.AnnotationMetadata;
import org.springframework.transaction.TransactionExecutionListener;
import org.springframework.transaction.interceptor.BeanFactoryTransactionAttributeSourceAdvisor;
import org.springframework.transaction.interceptor.TransactionAttributeSource;
import org.springframework.util.ClassUtils;
import org.springframework.util.function.SingletonSupplier;

/**
 * {@link EnableAutoConfiguration Auto-configuration} for locks on a quorum of Redis
 * masters, or in the memory of this JVM for tests.
 *
 * @since 0.1.0
 */
@AutoConfiguration(before = AopAutoConfiguration.class, after = SslAutoConfiguration.class)
@Conditional(BoundPropertyCondition.OnEnabled.class)
@EnableConfigurationProperties(RedLockProperties.class)
public final class RedLockAutoConfiguration {

	@Configuration(proxyBeanMethods = false)
	static class ShutdownConfiguration {

		@Bean
		@Role(BeanDefinition.ROLE_INFRASTRUCTURE)
		static RedLockShutdown redLockShutdown() {
			return new RedLockShutdown();
		}

		// lazy beans could no longer be created during a shutdown
		@Bean
		@Role(BeanDefinition.ROLE_INFRASTRUCTURE)
		static LazyInitializationExcludeFilter redLockEagerInitialization() {
			return LazyInitializationExcludeFilter.forBeanTypes(RedLockClient.class, LockedMethods.class,
					LockedMethodExecutor.class);
		}

	}

	@Configuration(proxyBeanMethods = false)
	@ConditionalOnMissingBean(RedLockClient.class)
	static class ClientConfiguration {

		@Bean
		@ConditionalOnMissingBean(RedLockConnectionDetails.class)
		PropertiesRedLockConnectionDetails redLockConnectionDetails(RedLockProperties properties, DataRedis dataRedis) {
			return new PropertiesRedLockConnectionDetails(properties, dataRedis);
		}

		@Bean
		@ConditionalOnMissingBean(DataRedis.class)
		BoundDataRedis redLockBoundDataRedis(Environment environment, ObjectProvider<SslBundles> bundles) {
			return new BoundDataRedis(environment, bundles);
		}

		@Bean
		ValidatedProperties redLockValidatedProperties(RedLockProperties properties,
				ObjectProvider<RedLockConnectionDetails> connections, ObjectProvider<SslBundles> bundles,
				DataRedis dataRedis) {
			return new ValidatedProperties(properties, connections.orderedStream().toList(),
					new MasterBundles(bundles.getIfAvailable()), dataRedis);
		}

		// no condition on the mode: ahead-of-time processing would evaluate it during the
		// build
		@Bean(destroyMethod = "")
		Masters redLockMasters(ValidatedProperties properties, RedLockProperties configured, Environment environment,
				ObjectProvider<RedissonConfigCustomizer> customizers, RedLockShutdown shutdown) {
			boolean local = (configured.getMode() == RedLockProperties.Mode.LOCAL);
			String instanceName = InstanceName.of(configured.getInstanceName(), environment, local);
			if (local) {
				return shutdown.closeLast(new InMemoryMasters(properties.keyPrefix(), instanceName));
			}
			Masters masters = shutdown.closeLast(new RedissonMasters(properties.addresses(),
					properties.redissonSettings(instanceName), customizers.orderedStream().toList()));
			shutdown.closeLast(WarmUp.schedule(masters)::cancel);
			return masters;
		}

		@Bean
		RedLockListeners redLockListeners(ObjectProvider<RedLockListener> listeners) {
			return new RedLockListeners(listeners);
		}

		@Bean(destroyMethod = "")
		QuorumLocks redLockQuorum(ValidatedProperties properties, Masters masters, RedLockListeners listeners,
				ObjectProvider<QuorumObserver> observer, RedLockShutdown shutdown) {
			return shutdown.closeLast(new QuorumLocks(masters.nodes(), properties.quorumSettings(), Clocks.system(),
					masters.eventLoop(), new BufferedSecureRandom(), masters.executor(), listeners,
					observer.getIfAvailable(() -> QuorumObserver.NONE)));
		}

		@Bean
		EventPublishingListener redLockEventPublishingListener(ApplicationContext context) {
			return new EventPublishingListener(context);
		}

		@Bean
		@ConditionalOnClass(name = "org.slf4j.spi.LoggingEventBuilder")
		LoggingListener redLockLoggingListener() {
			return new LoggingListener();
		}

		@Bean
		QuorumRedLockClient redLockClient(ValidatedProperties properties, QuorumLocks locks,
				ObjectProvider<RedLockConnectionDetails> connections) {
			locks.awaitInstallation(connections.stream().anyMatch(RedLockConnectionDetails::hasNewMasters));
			return new QuorumRedLockClient(locks, properties.defaultOptions());
		}

		@Bean
		@ConditionalOnClass(name = "org.redisson.RedissonRedLock")
		@ConditionalOnMissingBean
		RedissonRedLocks redLockRedissonRedLocks(RedLockClient client, QuorumLocks locks) {
			return new RedissonRedLocks(client, locks);
		}

	}

	@Configuration(proxyBeanMethods = false)
	static class InterceptorConfiguration {

		@Bean
		@Role(BeanDefinition.ROLE_INFRASTRUCTURE)
		static DurationUnitCheck redLockDurationUnitCheck(Environment environment) {
			return new DurationUnitCheck(environment);
		}

		@Bean
		@ConditionalOnMissingBean(search = SearchStrategy.CURRENT)
		@Role(BeanDefinition.ROLE_INFRASTRUCTURE)
		static LockedMethods redLockedMethods(ConfigurableBeanFactory beanFactory, RedLockProperties properties) {
			return new LockedMethods(beanFactory,
					(attribute, value) -> ValidatedProperties.check(attribute, value, properties.getMaxLease()));
		}

		@Bean
		@ConditionalOnMissingBean(search = SearchStrategy.CURRENT)
		@Role(BeanDefinition.ROLE_INFRASTRUCTURE)
		static RedLockedInterceptor redLockedInterceptor(ObjectProvider<RedLockClient> client,
				ObjectProvider<LockedMethods> methods, ObjectProvider<LockedMethodExecutor> executor) {
			return new RedLockedInterceptor(client::getObject, methods::getObject,
					() -> executor.getIfAvailable(() -> LockedMethodExecutor.DIRECT));
		}

	}

	@Configuration(proxyBeanMethods = false)
	@Conditional(BoundPropertyCondition.OnProxies.class)
	@Import(AutoProxyRegistrar.class)
	static class ProxyConfiguration {

		@Bean
		@Role(BeanDefinition.ROLE_INFRASTRUCTURE)
		static ProxiedMethodsChecker redLockedMethodsChecker(ObjectProvider<LockedMethods> methods,
				ObjectProvider<TransactionDetector> transactions, DefaultListableBeanFactory beanFactory) {
			return new ProxiedMethodsChecker(SingletonSupplier.of(methods::getObject),
					transactions.getIfAvailable(() -> TransactionDetector.NONE), beanFactory);
		}

		@Bean
		@ConditionalOnMissingBean(search = SearchStrategy.CURRENT)
		@Role(BeanDefinition.ROLE_INFRASTRUCTURE)
		static RedLockedAdvisor redLockedAdvisor(RedLockedInterceptor interceptor,
				ObjectProvider<RedLockProperties> properties) {
			return new RedLockedAdvisor(interceptor, () -> properties.getObject().getAspect().getOrder());
		}

		@Bean
		@ConditionalOnClass(name = "jakarta.validation.executable.ExecutableValidator")
		static ArgumentValidationPostProcessor redLockedArgumentValidation() {
			return new ArgumentValidationPostProcessor();
		}

	}

	@Configuration(proxyBeanMethods = false)
	@Conditional(BoundPropertyCondition.OnWeaving.class)
	static class WeavingConfiguration {

		@Bean(destroyMethod = "")
		@Role(BeanDefinition.ROLE_INFRASTRUCTURE)
		static RedLockedAspectBinding redLockedAspectBinding(RedLockedInterceptor interceptor,
				RedLockShutdown shutdown) {
			if (!ClassUtils.isPresent("org.aspectj.lang.ProceedingJoinPoint",
					RedLockedAspectBinding.class.getClassLoader())) {
				throw new InvalidRedLockPropertyException("redlock.aspect.mode", "aspectj",
						"AspectJ is not on the class path", "Add 'org.aspectj:aspectjrt', or remove the property.");
			}
			return shutdown.closeLast(new RedLockedAspectBinding(interceptor));
		}

		// a bean post-processor, so that the aspect is bound before ordinary beans exist
		@Bean
		@Role(BeanDefinition.ROLE_INFRASTRUCTURE)
		static WovenMethodsChecker redLockedMethodsChecker(ObjectProvider<LockedMethods> methods,
				ObjectProvider<TransactionDetector> transactions, RedLockedAspectBinding binding) {
			return new WovenMethodsChecker(SingletonSupplier.of(methods::getObject),
					transactions.getIfAvailable(() -> TransactionDetector.NONE));
		}

	}

	@Configuration(proxyBeanMethods = false)
	@ConditionalOnClass(TransactionExecutionListener.class)
	static class TransactionConfiguration {

		@Bean
		@Conditional(BoundPropertyCondition.OnCommitGuard.class)
		static TransactionListenerRegistrar redLockCommitGuardRegistrar() {
			return new TransactionListenerRegistrar(CommitGuard::new);
		}

		@Bean
		@Conditional(BoundPropertyCondition.OnCommitGuard.class)
		@ConditionalOnClass(name = "reactor.core.publisher.Flux")
		static ReactiveTransactionPostProcessor redLockReactiveTransactions() {
			return new ReactiveTransactionPostProcessor();
		}

		@Bean
		@Role(BeanDefinition.ROLE_INFRASTRUCTURE)
		static TransactionDetector redLockTransactionDetector() {
			return new AttributeTransactionDetector();
		}

		@Bean
		static TransactionListenerRegistrar redLockCommitPhaseRegistrar() {
			return new TransactionListenerRegistrar(CommitPhase::new);
		}

		@Bean
		@ConditionalOnMissingBean(value = LockedMethodExecutor.class, search = SearchStrategy.CURRENT)
		TransactionAwareMethodExecutor redLockMethodExecutor(RedLockProperties properties,
				ObjectProvider<TransactionAttributeSource> attributes, ObjectProvider<RedLockedAdvisor> locks,
				ObjectProvider<BeanFactoryTransactionAttributeSourceAdvisor> transactions) {
			return new TransactionAwareMethodExecutor(properties.getTransaction().getOnActive(),
					() -> areOutside(locks, transactions) ? attributes.orderedStream().toList() : List.of());
		}

		// woven transactions are inside of all locks, and woven locks inside of all
		// proxies
		private static boolean areOutside(ObjectProvider<RedLockedAdvisor> locks,
				ObjectProvider<BeanFactoryTransactionAttributeSourceAdvisor> transactions) {
			return transactions.stream()
				.allMatch((transaction) -> locks.stream().anyMatch((lock) -> lock.getOrder() < transaction.getOrder()));
		}

	}

	/**
	 * Enables auto-proxying, in case no other configuration does.
	 */
	static class AutoProxyRegistrar implements ImportBeanDefinitionRegistrar {

		private final Environment environment;

		AutoProxyRegistrar(Environment environment) {
			this.environment = environment;
		}

		@Override
		public void registerBeanDefinitions(AnnotationMetadata importing, BeanDefinitionRegistry registry) {
			AopConfigUtils.registerAutoProxyCreatorIfNecessary(registry);
			if (this.environment.getProperty("spring.aop.proxy-target-class", Boolean.class, true)) {
				AopConfigUtils.forceAutoProxyCreatorToUseClassProxying(registry);
			}
		}

	}

}
