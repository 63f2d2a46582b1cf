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

package io.github.redlock.autoconfigure.metrics;

import java.time.Duration;
import java.util.function.Consumer;

import io.github.redlock.QuorumUnavailableException;
import io.github.redlock.RedLockClient;
import io.github.redlock.scenarios.Wire;
import io.github.redlock.test.RedisMaster;

import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationContext;

import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

/**
 * Runs an application whose master takes longer to grant a lock than its lease lasts.
 */
final class LateGrant {

	private LateGrant() {
	}

	/**
	 * Let one acquisition of an application fail, and then pass it to an action.
	 */
	static void run(ApplicationContextRunner runner, RedisMaster master, Consumer<ApplicationContext> action) {
		try (Wire wire = new Wire(master)) {
			runner.withPropertyValues("redlock.nodes=" + wire.address(), "redlock.node-timeout=2s").run((context) -> {
				RedLockClient redLock = context.getBean(RedLockClient.class);
				redLock.lock("warm-up").waitFor(Duration.ofSeconds(30)).acquire().close();
				wire.delayAnswers(Duration.ofMillis(600));
				assertThatExceptionOfType(QuorumUnavailableException.class)
					.isThrownBy(() -> redLock.lock("late").maxHold(Duration.ofMillis(500)).tryAcquire())
					.withMessageContaining("granted too late");
				action.accept(context);
			});
		}
	}

}
