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

import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

import io.github.redlock.ChildJvm;
import io.github.redlock.QuorumUnavailableException;
import io.github.redlock.RedLockClient;
import io.github.redlock.test.RedisMasters;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import org.springframework.beans.factory.DisposableBean;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.awaitility.Awaitility.await;

/**
 * Tests for the log of an application whose JVM is shutting down.
 */
@Tag("long")
class ShutdownLoggingTests {

	@Test
	void warningsOfTheEngineAreLoggedAfterSigterm(@TempDir Path directory) throws Exception {
		Path log = directory.resolve("log");
		try (RedisMasters masters = RedisMasters.start(1)) {
			Process process = ChildJvm.of(Application.class, "--redlock.nodes=" + masters.nodes())
				.redirectErrorStream(true)
				.redirectOutput(log.toFile())
				.start();
			try {
				await().atMost(Duration.ofMinutes(1))
					.untilAsserted(() -> assertThat(log).content().contains("At work"));
				masters.get(0).kill();
				process.destroy();
				assertThat(process.waitFor(1, TimeUnit.MINUTES)).isTrue();
			}
			finally {
				process.destroyForcibly();
			}
		}
		assertThat(log).content()
			.contains("No quorum for the lock on [last]", "An onLost action for the lock on [open] failed",
					"IllegalStateException: no clean-up");
	}

	@ImportAutoConfiguration(RedLockAutoConfiguration.class)
	public static class Application implements DisposableBean {

		private final RedLockClient client;

		Application(RedLockClient client) {
			this.client = client;
		}

		public static void main(String[] args) throws InterruptedException {
			RedLockClient client = new SpringApplicationBuilder(Application.class).web(WebApplicationType.NONE)
				.run(args)
				.getBean(RedLockClient.class);
			client.lock("open").waitFor(Duration.ofSeconds(30)).acquire().onLost(() -> {
				throw new IllegalStateException("no clean-up");
			});
			System.out.println("At work");
			Thread.currentThread().join();
		}

		@Override
		public void destroy() {
			assertThatExceptionOfType(QuorumUnavailableException.class)
				.isThrownBy(this.client.lock("last")::tryAcquire);
		}

	}

}
