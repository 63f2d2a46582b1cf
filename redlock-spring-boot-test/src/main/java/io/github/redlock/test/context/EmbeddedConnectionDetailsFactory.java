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
import java.util.stream.StreamSupport;

import io.github.redlock.RedLockClient;
import io.github.redlock.autoconfigure.RedLockConnectionDetails;
import io.github.redlock.autoconfigure.RedLockConnectionDetails.Node;
import io.github.redlock.test.EmbeddedRedLock;
import io.github.redlock.test.RedisMasters;
import org.jspecify.annotations.Nullable;

import org.springframework.beans.factory.BeanFactoryUtils;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.support.BeanDefinitionRegistry;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.test.context.ContextConfigurationAttributes;
import org.springframework.test.context.ContextCustomizer;
import org.springframework.test.context.ContextCustomizerFactory;
import org.springframework.test.context.MergedContextConfiguration;
import org.springframework.test.context.TestContextAnnotationUtils;

/**
 * Replaces the {@link RedLockConnectionDetails} of the application in tests with
 * {@link EmbeddedRedLock}. Otherwise, such beans would take precedence over the embedded
 * masters, and the test could lock on those of production.
 */
class EmbeddedConnectionDetailsFactory implements ContextCustomizerFactory {

	private static final String BEAN_NAME = "embeddedRedLockConnectionDetails";

	@Override
	public @Nullable ContextCustomizer createContextCustomizer(Class<?> testClass,
			List<ContextConfigurationAttributes> configAttributes) {
		return TestContextAnnotationUtils.hasAnnotation(testClass, EmbeddedRedLock.class) ? new Customizer() : null;
	}

	private record Customizer() implements ContextCustomizer {

		@Override
		public void customizeContext(ConfigurableApplicationContext context, MergedContextConfiguration mergedConfig) {
			ApplicationContext parent = context.getParent();
			if (parent != null && !parent.containsBean(BEAN_NAME)
					&& BeanFactoryUtils.beanNamesForTypeIncludingAncestors(parent, RedLockClient.class).length > 0) {
				throw new IllegalStateException(
						"The parent context would lock on its own masters, not on those of @EmbeddedRedLock: annotate the class that declares the parent, too");
			}
			context.addBeanFactoryPostProcessor(Customizer::replaceConnectionDetails);
		}

		private static void replaceConnectionDetails(ConfigurableListableBeanFactory beanFactory) {
			BeanDefinitionRegistry registry = (BeanDefinitionRegistry) beanFactory;
			for (String name : beanFactory.getBeanNamesForType(RedLockConnectionDetails.class, true, false)) {
				registry.removeBeanDefinition(name);
			}
			RedisMasters masters = beanFactory.getBean("redisMasters", RedisMasters.class);
			List<Node> nodes = StreamSupport.stream(masters.spliterator(), false)
				.<Node>map((master) -> master::address)
				.toList();
			beanFactory.registerSingleton(BEAN_NAME, new EmbeddedDetails(nodes));
		}

	}

	private record EmbeddedDetails(List<Node> nodes) implements RedLockConnectionDetails {

		@Override
		public List<Node> getNodes() {
			return this.nodes;
		}

		// those of a parent context, and those whose type is not known before they exist
		@Override
		public boolean replacesOthers() {
			return true;
		}

	}

}
