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

import java.time.Duration;

import io.github.redlock.RedLockClient;
import io.github.redlock.redisson.RedissonConfigCustomizer;
import io.github.redlock.test.EmbeddedRedLock;
import io.github.redlock.test.RedisMasters;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * Tests for an application that has lost its connections to all masters, which are
 * healthy.
 */
@EmbeddedRedLock(masters = 5)
@Tag("slow")
class LostConnectionsTests {

	private final RedisMasters masters;

	private final ApplicationContextRunner application;

	LostConnectionsTests(RedisMasters masters) {
		this.masters = masters;
		this.application = new ApplicationContextRunner()
			.withConfiguration(AutoConfigurations.of(RedLockAutoConfiguration.class))
			.withPropertyValues("redlock.nodes=" + masters.nodes(), "redlock.node-timeout=500ms");
	}

	@Test
	void firstRequestSucceeds() {
		this.application.run((context) -> {
			RedLockClient redLock = context.getBean(RedLockClient.class);
			redLock.lock("before").run(() -> {
			});
			loseConnections();
			await().pollDelay(Duration.ofSeconds(1)).until(() -> true);
			redLock.lock("after")
				.waitFor(Duration.ZERO)
				.run(() -> await()
					.untilAsserted(() -> assertThat(MasterProbe.holders(this.masters, "lock:after")).isEqualTo(5)));
		});
	}

	@Test
	void firstRequestSucceedsAfterRedissonHasClosedIdleConnections() {
		Duration idle = Duration.ofSeconds(1);
		this.application
			.withBean(RedissonConfigCustomizer.class,
					() -> (master, config) -> config.useSingleServer().setIdleConnectionTimeout((int) idle.toMillis()))
			.run((context) -> {
				RedLockClient redLock = context.getBean(RedLockClient.class);
				loseConnections();
				// a request before they are back makes Redisson create others
				await().pollDelay(Duration.ZERO)
					.ignoreExceptions()
					.until(() -> redLock.lock("again").waitFor(Duration.ZERO).call(() -> true));
				await().until(() -> MasterProbe.connections(this.masters) >= 2 * this.masters.size());
				await().pollDelay(idle.multipliedBy(5).dividedBy(2)).until(() -> true);
				redLock.lock("after").waitFor(Duration.ZERO).run(() -> {
				});
			});
	}

	@Test
	void secondConnectionIsReadyBeforeAnyCallerHasToWait() {
		long before = MasterProbe.connections(this.masters);
		this.application.run((context) -> await().atMost(Duration.ofSeconds(20))
			.until(() -> MasterProbe.connections(this.masters) - before == 2 * this.masters.size()));
	}

	private void loseConnections() {
		this.masters.forEach((master) -> MasterProbe.of(master).command("CLIENT", "KILL", "TYPE", "normal"));
	}

}
