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

import java.util.concurrent.CompletableFuture;

import io.github.redlock.RedLocked;
import io.github.redlock.autoconfigure.RedLockAutoConfiguration;
import org.aspectj.lang.JoinPoint;
import org.junit.jupiter.api.Test;

import org.springframework.aop.framework.ProxyFactory;
import org.springframework.beans.factory.FactoryBean;
import org.springframework.beans.factory.config.AbstractFactoryBean;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.annotation.Configuration;
import org.springframework.transaction.annotation.EnableTransactionManagement;
import org.springframework.transaction.annotation.Transactional;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatException;

/**
 * Tests for mistakes in the setup of weaving. The classes here imitate what a weaver
 * leaves behind.
 */
class WovenMethodsCheckerTests {

	private final ApplicationContextRunner contexts = new ApplicationContextRunner()
		.withConfiguration(AutoConfigurations.of(RedLockAutoConfiguration.class))
		.withPropertyValues("redlock.mode=local", "redlock.aspect.mode=aspectj");

	@Test
	void refusesAClassThatWasBuiltWithOtherAspectsOnly() {
		this.contexts.withBean(WovenByAnother.class)
			.run((context) -> assertThat(context).getFailure()
				.rootCause()
				.hasMessageContaining("impossible to intercept"));
	}

	@Test
	void refusesTheProductOfAFactoryBean() {
		assertRefusesProduct(new WovenByAnother(), "Weave the class");
	}

	@Test
	void refusesARepositoryWhoseTargetDoesNotImplementIt() {
		ProxyFactory repository = new ProxyFactory(new Object());
		repository.addInterface(Orders.class);
		assertRefusesProduct(repository.getProxy(), "Remove the annotation from the interface");
	}

	private void assertRefusesProduct(Object product, String advice) {
		FactoryBean<Object> factory = new AbstractFactoryBean<>() {

			@Override
			public Class<?> getObjectType() {
				return product.getClass();
			}

			@Override
			protected Object createInstance() {
				return product;
			}

		};
		this.contexts.withBean("product", FactoryBean.class, () -> factory)
			.run((context) -> assertThatException().isThrownBy(() -> context.getBean("product"))
				.havingRootCause()
				.withMessageContaining("impossible to intercept")
				.isInstanceOfSatisfying(InvalidRedLockedException.class,
						(ex) -> assertThat(ex.getAction()).contains(advice)));
	}

	@Test
	void refusesAnAsynchronousMethodWithAProxiedTransaction() {
		this.contexts.withBean(Woven.class).run((context) -> assertThat(context).hasNotFailed());
		this.contexts.withUserConfiguration(ProxiedTransactions.class)
			.withBean(Woven.class)
			.run((context) -> assertThat(context).getFailure()
				.rootCause()
				.hasMessageContaining("its transaction begins before its lock"));
	}

	@Configuration(proxyBeanMethods = false)
	@EnableTransactionManagement
	static class ProxiedTransactions {

	}

	interface Orders {

		@RedLocked
		void pay();

	}

	static class WovenByAnother {

		@RedLocked
		void pay() {
		}

		static void pay_aroundBody0(WovenByAnother target, JoinPoint joinPoint) {
		}

	}

	static class Woven {

		@RedLocked
		@Transactional
		CompletableFuture<Void> pay() {
			return CompletableFuture.allOf();
		}

		static void pay_aroundBody1$advice(Woven target, JoinPoint joinPoint, RedLockedAspect aspect) {
		}

	}

}
