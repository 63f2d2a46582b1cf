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

import java.util.function.Supplier;

import io.github.redlock.Lease;
import io.github.redlock.RedLocked;
import io.github.redlock.autoconfigure.RedLockAutoConfiguration;
import io.github.redlock.interceptor.elsewhere.Warehouse;
import jakarta.annotation.PostConstruct;
import jakarta.annotation.PreDestroy;
import org.aopalliance.aop.Advice;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.beans.factory.Aware;
import org.springframework.beans.factory.BeanNameAware;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.FactoryBean;
import org.springframework.beans.factory.InitializingBean;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.beans.factory.config.BeanDefinitionCustomizer;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.beans.factory.support.AbstractBeanDefinition;
import org.springframework.beans.factory.support.BeanDefinitionRegistry;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.aop.AopAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.SmartLifecycle;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Scope;
import org.springframework.context.annotation.ScopedProxyMode;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatException;

/**
 * Tests that methods are rejected whose calls would bypass the proxy, but not those that
 * are guarded in an unusual way.
 */
@ExtendWith(OutputCaptureExtension.class)
class UnguardedMethodsTests {

	private static volatile boolean runUnlocked;

	private final ApplicationContextRunner contexts = new ApplicationContextRunner()
		.withConfiguration(AutoConfigurations.of(AopAutoConfiguration.class, RedLockAutoConfiguration.class))
		.withPropertyValues("redlock.mode=local");

	@ParameterizedTest
	@ValueSource(classes = { InOtherPackage.class, FinalClass.class, RecordBean.class })
	void rejectsMethodsThatAProxyCannotOverride(Class<?> type) {
		assertRejected(this.contexts.withBean(type), "impossible to intercept", "public or protected");
	}

	@Test
	void rejectsAMethodThatNoInterfaceOfAJdkProxyDeclares() {
		assertRejected(this.contexts.withPropertyValues("spring.aop.proxy-target-class=false")
			.withBean(NotInInterface.class, NotInInterface::new), "impossible to intercept", "interface");
	}

	@Test
	void guardsAFinalClassAndMethodWithAJdkProxy() {
		this.contexts.withPropertyValues("spring.aop.proxy-target-class=false")
			.withBean(FinalWithInterface.class, FinalWithInterface::new)
			.run((context) -> assertThat(context.getBean(Work.class).work()).isTrue());
	}

	@Test
	void rejectsAFinalMethodOfAFactoryBeansObject() {
		this.contexts.withBean("product", FactoryOfFinalMethod.class)
			.run((context) -> assertThatException().isThrownBy(() -> context.getBean("product"))
				.havingRootCause()
				.isInstanceOf(InvalidRedLockedException.class)
				.withMessageContaining("impossible to intercept"));
	}

	@ParameterizedTest
	@ValueSource(strings = { BeanDefinition.SCOPE_SINGLETON, BeanDefinition.SCOPE_PROTOTYPE })
	void rejectsABeanCreatedLaterWithoutAProxy(String scope) {
		this.contexts.withBean("advice", LockedAdvice.class, LockedAdvice::new, (definition) -> {
			definition.setScope(scope);
			definition.setLazyInit(true);
		})
			.run((context) -> assertThatException().isThrownBy(() -> context.getBean("advice"))
				.havingRootCause()
				.withMessageContaining("bean 'advice' is without a proxy"));
	}

	@Test
	void rejectsAPrototypeCreatedBeforeTheProxies() {
		assertRejected(this.contexts
			.withBean(LockedWork.class, LockedWork::new,
					(definition) -> definition.setScope(BeanDefinition.SCOPE_PROTOTYPE))
			.withUserConfiguration(EarlyPrototype.class), "without a proxy", "ObjectProvider");
	}

	@ParameterizedTest
	@ValueSource(classes = { PostConstructed.class, PreDestroyed.class, Initializing.class, Disposable.class,
			NameAware.class, Injected.class, OnClass.class, PrivatePostConstructed.class, Stopped.class })
	void rejectsCallbacksThatTheContainerInvokesOnTheTarget(Class<?> type) {
		assertRejected(this.contexts.withBean(type), "called by the container on the target", "RedLockClient");
		assertThat(runUnlocked).isFalse();
	}

	@ParameterizedTest
	@ValueSource(strings = { "init", "destroy", "inferred" })
	void rejectsCallbacksNamedInTheBeanDefinition(String callback) {
		BeanDefinitionCustomizer customizer = (definition) -> {
			AbstractBeanDefinition bean = (AbstractBeanDefinition) definition;
			switch (callback) {
				case "init" -> bean.setInitMethodName("close");
				case "destroy" -> bean.setDestroyMethodName("close");
				default -> bean.setDestroyMethodName(AbstractBeanDefinition.INFER_METHOD);
			}
		};
		assertRejected(this.contexts.withBean(LockedClose.class, LockedClose::new, customizer),
				"called by the container on the target", "RedLockClient");
	}

	@Test
	void warnsAboutAnInferredDestroyMethodOfAnAnnotatedClass(CapturedOutput output) {
		this.contexts.withBean(LockedStore.class).run((context) -> {
			assertThat(context.getBean(LockedStore.class).sell()).isTrue();
			assertThat(output).containsOnlyOnce("LockedStore.close without its lock at shutdown");
		});
	}

	@Test
	void rejectsAScheduledMethodThatACircularReferenceLeavesUnproxied() {
		assertRejected(this.contexts.withAllowCircularReferences(true)
			.withUserConfiguration(Scheduling.class)
			.withBean(Job.class)
			.withBean(JobUser.class), "called by the container on the target", "circular reference");
	}

	@Test
	void guardsOtherBeansInACircularReference() {
		this.contexts.withAllowCircularReferences(true)
			.withBean(LockedPart.class)
			.withBean(PartUser.class)
			.run((context) -> assertThat(context.getBean(PartUser.class).part.work()).isTrue());
	}

	@ParameterizedTest
	@ValueSource(classes = { LockedFactoryMethod.class, StaticFactoryMethod.class, LockedConfiguration.class,
			LockedFactoryBean.class, LockedLiteFactoryMethod.class })
	void rejectsMethodsThatCreateBeans(Class<?> type) {
		assertRejected(this.contexts.withUserConfiguration(type), "a method that creates a bean", "does the work");
	}

	@Test
	void rejectsAFactoryMethodOfAClassThatIsNotABean() {
		assertRejected(this.contexts.withInitializer((context) -> {
			RootBeanDefinition definition = new RootBeanDefinition(StaticFactory.class);
			definition.setFactoryMethodName("create");
			((BeanDefinitionRegistry) context.getBeanFactory()).registerBeanDefinition("made", definition);
		}), "a method that creates a bean", "does the work");
	}

	@Test
	void guardsScopedProxiesAndDecoratedBeans() {
		this.contexts.withUserConfiguration(Unusual.class).run((context) -> {
			assertThat(context).hasNotFailed();
			assertThat(context.getBean("scoped", LockedWork.class).work()).isTrue();
			assertThat(context.getBean("port", Port.class).work()).isTrue();
			assertThat(context.getBean("decorated", Work.class).work()).isTrue();
		});
	}

	@Test
	void acceptsInjectionIntoAnAnnotatedClass() {
		this.contexts.withBean(InjectedOnClass.class)
			.run((context) -> assertThat(context.getBean(InjectedOnClass.class).work("a")).isTrue());
	}

	@Test
	void locksASetterOfTheApplicationsOwnAwareInterface() {
		this.contexts.withBean(Account.class)
			.run((context) -> assertThat(context.getBean(BalanceAware.class).setBalance(1)).isTrue());
	}

	@Test
	void childContextEvaluatesExpressionsWithItsOwnBeans() {
		this.contexts.run((parent) -> this.contexts.withParent(parent)
			.withBean("tenant", String.class, () -> "a")
			.withBean(OfTenant.class)
			.run((child) -> assertThat(child.getBean(OfTenant.class).work()).isTrue()));
	}

	@Test
	void warnsAboutAnObjectRegisteredAsABean(CapturedOutput output) {
		this.contexts
			.withInitializer((context) -> context.getBeanFactory().registerSingleton("registered", new LockedWork()))
			.run((context) -> assertThat(output)
				.containsOnlyOnce("The bean 'registered' has no proxy, since it was registered as an object"));
	}

	private static void assertRejected(ApplicationContextRunner contexts, String reason, String action) {
		runUnlocked = false;
		contexts.run((context) -> {
			assertThat(context).hasFailed();
			Throwable failure = context.getStartupFailure();
			while (failure.getCause() != null && !(failure instanceof InvalidRedLockedException)) {
				failure = failure.getCause();
			}
			assertThat(failure).isInstanceOf(InvalidRedLockedException.class).hasMessageContaining(reason);
			assertThat(((InvalidRedLockedException) failure).getAction()).contains(action).endsWith(".");
		});
	}

	private static boolean locked() {
		try {
			return Lease.current().isValid();
		}
		catch (IllegalStateException ex) {
			runUnlocked = true;
			return false;
		}
	}

	static class InOtherPackage extends Warehouse {

	}

	static final class FinalClass {

		@RedLocked
		void work() {
		}

	}

	record RecordBean() {

		@RedLocked
		void work() {
		}

	}

	interface Work {

		@RedLocked
		boolean work();

	}

	public static class NotInInterface implements Supplier<String> {

		@Override
		public String get() {
			return "";
		}

		@RedLocked
		public void work() {
		}

	}

	static final class FinalWithInterface implements Work {

		@Override
		public boolean work() {
			return locked();
		}

	}

	static class FactoryOfFinalMethod implements FactoryBean<FinalMethod> {

		@Override
		public FinalMethod getObject() {
			return new FinalMethod();
		}

		@Override
		public Class<?> getObjectType() {
			return FinalMethod.class;
		}

	}

	static class FinalMethod {

		@RedLocked
		final void work() {
		}

	}

	static class LockedAdvice implements Advice {

		@RedLocked
		void work() {
		}

	}

	static class LockedWork {

		@RedLocked
		boolean work() {
			return locked();
		}

	}

	@Configuration(proxyBeanMethods = false)
	static class EarlyPrototype {

		@Bean
		static StartUpCheckTests.OrderedProcessor processor(LockedWork early) {
			return new StartUpCheckTests.OrderedProcessor();
		}

	}

	static class PostConstructed {

		@PostConstruct
		@RedLocked
		void migrate() {
			locked();
		}

	}

	static class PrivatePostConstructed {

		@PostConstruct
		@RedLocked
		private void migrate() {
			locked();
		}

	}

	static class PreDestroyed {

		@PreDestroy
		@RedLocked
		void flush() {
			locked();
		}

	}

	static class Initializing implements InitializingBean {

		@Override
		@RedLocked
		public void afterPropertiesSet() {
			locked();
		}

	}

	static class Disposable implements DisposableBean {

		@Override
		@RedLocked
		public void destroy() {
			locked();
		}

	}

	static class NameAware implements BeanNameAware {

		@Override
		@RedLocked
		public void setBeanName(String name) {
			locked();
		}

	}

	static class Injected {

		@Autowired
		@RedLocked
		void use(ObjectProvider<String> texts) {
			locked();
		}

	}

	@RedLocked(key = "#order")
	static class InjectedOnClass implements BeanNameAware {

		@Autowired
		void use(ObjectProvider<String> texts) {
		}

		@Override
		public void setBeanName(String name) {
		}

		@Value("10")
		void setLimit(int limit) {
		}

		boolean work(String order) {
			return locked();
		}

	}

	interface BalanceAware extends Aware {

		boolean setBalance(long balance);

	}

	@RedLocked
	static class Account implements BalanceAware {

		@Override
		public boolean setBalance(long balance) {
			return locked();
		}

	}

	static class OfTenant {

		@RedLocked(key = "@tenant")
		boolean work() {
			return locked();
		}

	}

	static class Stopped implements SmartLifecycle {

		@Override
		public void start() {
		}

		@Override
		@RedLocked
		public void stop() {
			locked();
		}

		@Override
		public boolean isRunning() {
			return true;
		}

	}

	@RedLocked
	static class OnClass {

		void work() {
		}

		@PostConstruct
		void migrate() {
			locked();
		}

	}

	public static class LockedClose {

		@RedLocked
		public void close() {
		}

	}

	@RedLocked
	static class LockedStore implements AutoCloseable {

		boolean sell() {
			return locked();
		}

		@Override
		public void close() {
		}

	}

	@Configuration(proxyBeanMethods = false)
	@EnableScheduling
	static class Scheduling {

	}

	static class Job {

		@Autowired
		JobUser user;

		@Scheduled(fixedDelay = 3600_000)
		@RedLocked
		void work() {
			locked();
		}

	}

	static class JobUser {

		@Autowired
		Job job;

	}

	static class LockedPart {

		@Autowired
		PartUser user;

		@RedLocked
		boolean work() {
			return locked();
		}

	}

	static class PartUser {

		@Autowired
		LockedPart part;

	}

	@Configuration
	static class LockedFactoryMethod {

		@Bean
		@RedLocked
		Runnable job() {
			return () -> {
			};
		}

	}

	static class LockedLiteFactoryMethod {

		@Bean
		@RedLocked
		Object job() {
			return "";
		}

	}

	@Configuration
	static class StaticFactoryMethod {

		@Bean
		@RedLocked
		static Runnable job() {
			return () -> {
			};
		}

	}

	@Configuration
	@RedLocked
	static class LockedConfiguration {

		@Bean
		Supplier<String> job() {
			return () -> "";
		}

	}

	static class LockedFactoryBean implements FactoryBean<String> {

		@Override
		@RedLocked
		public String getObject() {
			return "";
		}

		@Override
		public Class<?> getObjectType() {
			return String.class;
		}

	}

	static class StaticFactory {

		@RedLocked
		static String create() {
			return "";
		}

	}

	@Configuration
	static class Unusual {

		@Bean
		@Scope(scopeName = BeanDefinition.SCOPE_PROTOTYPE, proxyMode = ScopedProxyMode.TARGET_CLASS)
		LockedWork scoped() {
			return new LockedWork();
		}

		@Bean
		@Scope(scopeName = BeanDefinition.SCOPE_PROTOTYPE, proxyMode = ScopedProxyMode.TARGET_CLASS)
		Port port() {
			return new PortWithFallback();
		}

		@Bean
		Work decorated() {
			return new Work() {

				@Override
				@RedLocked(name = "decorated")
				public boolean work() {
					return locked();
				}

			};
		}

		@Bean
		static BeanPostProcessor decorator() {
			return new BeanPostProcessor() {

				@Override
				public Object postProcessAfterInitialization(Object bean, String beanName) {
					return beanName.equals("decorated") ? new Decorator((Work) bean) : bean;
				}

			};
		}

	}

	public interface Port {

		@RedLocked(name = "port", fallback = "later")
		boolean work();

	}

	static class PortWithFallback implements Port {

		@Override
		public boolean work() {
			return locked();
		}

		boolean later() {
			return false;
		}

	}

	record Decorator(Work decorated) implements Work {

		@Override
		public boolean work() {
			return this.decorated.work();
		}

	}

}
