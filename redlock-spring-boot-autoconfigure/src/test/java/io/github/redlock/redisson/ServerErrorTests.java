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

package io.github.redlock.redisson;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.redisson.client.RedisException;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests for {@link ServerError}, with replies that were recorded from other servers than
 * the one that the tests start by default.
 */
class ServerErrorTests {

	@ParameterizedTest(name = "{0}")
	@CsvSource(delimiter = '|', textBlock = """
			Redis 8.8  | ERR Unknown Redis command called from script script: 2267970a, on @user_script:1.
			Valkey 8.1 | ERR Unknown command called from script script: 2267970a, on @user_script:1.
			Valkey 9.1 | ERR Unknown command called from script script: on @user_script:1.
			""")
	void recognizesAMissingCommandAndOmitsItsPositionInTheScript(String server, String reply) {
		assertThat(ServerError.text(new RedisException(reply))).as(server)
			.endsWith("called from script")
			.matches(ServerError::isMissingCommand);
		assertThat(ServerError.toException(reply)).hasMessageContaining("check 'rename-command'");
	}

}
