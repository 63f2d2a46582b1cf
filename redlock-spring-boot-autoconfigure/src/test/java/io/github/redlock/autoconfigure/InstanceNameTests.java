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

import java.nio.charset.StandardCharsets;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.boot.system.ApplicationPid;
import org.springframework.mock.env.MockEnvironment;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

/**
 * Tests for {@link InstanceName}.
 */
class InstanceNameTests {

	private final MockEnvironment environment = new MockEnvironment();

	@Test
	void consistsOfApplicationHostAndProcess() {
		this.environment.setProperty("spring.application.name", "orders");
		assertThat(InstanceName.of(null, this.environment, false)).matches("orders@[^@:]+:" + new ApplicationPid());
	}

	@Test
	void shortensALongApplicationNameSoThatMastersKeepHostAndProcess() {
		this.environment.setProperty("spring.application.name", "🔒".repeat(100));
		String name = InstanceName.of(null, this.environment, false);
		assertThat(name).matches("(🔒)+@[^@:]+:" + new ApplicationPid());
		assertThat(name.getBytes(StandardCharsets.UTF_8)).hasSizeBetween(197, 200);
	}

	@Test
	void doesNotRequireAnApplicationName() {
		assertThat(InstanceName.of(null, this.environment, false)).matches("[^@:]+:" + new ApplicationPid());
	}

	@Test
	void canBeConfigured() {
		assertThat(InstanceName.of("node 7", this.environment, false)).isEqualTo("node 7");
	}

	@ParameterizedTest
	@ValueSource(strings = { "", "  ", "4711", "a\nWARN forged" })
	void rejectsUnreadableNames(String name) {
		assertThatExceptionOfType(InvalidRedLockPropertyException.class)
			.isThrownBy(() -> InstanceName.of(name, this.environment, false))
			.withMessageContaining("redlock.instance-name")
			.withMessageNotContaining("\n");
	}

	@Test
	void rejectsNamesThatMastersWouldTruncate() {
		String name = "é".repeat(100);
		assertThat(InstanceName.of(name, this.environment, false)).isEqualTo(name);
		assertThatExceptionOfType(InvalidRedLockPropertyException.class)
			.isThrownBy(() -> InstanceName.of(name + "e", this.environment, false))
			.withMessageContaining("longer than 200 bytes");
	}

}
