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

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests for what {@link MasterAddresses} shows of an invalid address.
 */
class MasterAddressesTests {

	@ParameterizedTest
	@ValueSource(strings = { "redis://:777", "redis://me:x777", "redis://me:777x", "redis://:777@777@a:1",
			"redis://:777=777@a:1", "redis://777@a:1", "redis://a:1?password=777@777", "redis://me@a:1?password=777",
			"redis://a?password=777", "a:1;password=777" })
	void masksThePassword(String address) {
		assertThat(MasterAddresses.withoutPassword(address)).contains("******").doesNotContain("7");
	}

	@ParameterizedTest
	@ValueSource(strings = { "${REDIS_URL}", " redis://a:1", "'redis://a:1'", "redis:/a:1", "redis://a:1/2",
			"redis://a:", "redis://2001:db8::1:6379", "redis://::1:6379", "redis://[::1]", "a:1" })
	void showsOtherMistakes(String address) {
		assertThat(MasterAddresses.withoutPassword(address)).isEqualTo(address);
	}

}
