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

package io.github.redlock.test.context;

import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;

import io.github.redlock.autoconfigure.RedLockConnectionDetails;
import io.github.redlock.quorum.QuorumLocks;
import io.github.redlock.quorum.master.MasterStatus;
import io.github.redlock.test.EmbeddedRedLock;
import io.github.redlock.test.RedisMasters;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;

import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.autoconfigure.service.connection.ConnectionDetails;
import org.springframework.boot.test.context.SpringBootContextLoader;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.test.context.ContextConfiguration;
import org.springframework.test.context.ContextCustomizer;
import org.springframework.test.context.ContextHierarchy;
import org.springframework.test.context.MergedContextConfiguration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

/**
 * Tests that a test with {@link EmbeddedRedLock} locks on the embedded masters only.
 */
class EmbeddedConnectionDetailsTests {

	@Test
	void refusesAParentContextWithMastersOfItsOwn() {
		new ApplicationContextRunner().withUserConfiguration(Production.class)
			.withPropertyValues("redlock.mode=local")
			.run((parent) -> {
				ContextCustomizer customizer = new EmbeddedConnectionDetailsFactory()
					.createContextCustomizer(WithAParentContext.class, List.of());
				MergedContextConfiguration configuration = new MergedContextConfiguration(WithAParentContext.class,
						null, null, null, new SpringBootContextLoader());
				assertThatIllegalStateException()
					.isThrownBy(() -> Objects.requireNonNull(customizer)
						.customizeContext(new GenericApplicationContext(parent), configuration))
					.withMessageContaining("annotate the class that declares the parent");
			});
	}

	private static void assertUsesOnly(RedisMasters masters, QuorumLocks locks) {
		assertThat(locks.checkMasters().join().stream().map(MasterStatus::name).collect(Collectors.joining(",")))
			.isEqualTo(masters.nodes());
	}

	@Nested
	@SpringBootTest(classes = Production.class)
	@EmbeddedRedLock
	class WithConnectionDetailsOfTheApplication {

		@Test
		void locksOnTheEmbeddedMasters(RedisMasters masters, @Autowired QuorumLocks locks) {
			assertUsesOnly(masters, locks);
		}

	}

	@Nested
	@SpringBootTest
	@ContextHierarchy({ @ContextConfiguration(classes = Production.class),
			@ContextConfiguration(classes = Child.class) })
	@EmbeddedRedLock
	class WithAParentContext {

		@Test
		void bothContextsShareTheMasters(RedisMasters masters, @Autowired QuorumLocks locks,
				@Autowired ApplicationContext context) {
			assertUsesOnly(masters, locks);
			assertThat(context.getParent()).isNotNull();
			assertThat(context.getParent().getBean(RedisMasters.class)).isSameAs(masters);
		}

	}

	@Configuration(proxyBeanMethods = false)
	@EnableAutoConfiguration
	static class Production {

		@Bean
		RedLockConnectionDetails production() {
			return () -> List.of(() -> "redis://127.0.0.1:1");
		}

		@Bean
		ConnectionDetails undeclared() {
			return (RedLockConnectionDetails) () -> List.of(() -> "redis://127.0.0.1:2");
		}

	}

	@Configuration(proxyBeanMethods = false)
	static class Child {

	}

}
