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
import java.time.Instant;

import io.github.redlock.QuorumUnavailableException;
import io.github.redlock.RedLockClient;
import io.github.redlock.test.RedisMaster;
import io.github.redlock.test.RedisMasters;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

/**
 * Tests for masters without data while another one is out of memory.
 */
@Tag("slow")
class InstallationTests {

	private static final Duration QUARANTINE = Duration.ofSeconds(3);

	private final RedisMasters masters = RedisMasters.start(3, "appendonly yes", "appendfsync always");

	private final RedisMaster full = this.masters.get(2);

	private final ApplicationContextRunner application = new ApplicationContextRunner()
		.withConfiguration(AutoConfigurations.of(RedLockAutoConfiguration.class))
		.withPropertyValues("redlock.nodes=" + this.masters.nodes(), "redlock.recovery.quarantine=" + QUARANTINE,
				"redlock.connect-timeout=10s");

	@AfterEach
	void stop() {
		this.masters.close();
	}

	@Test
	void grantsLocksAtOnceIfTheFullMasterIsNewToo() {
		this.masters.forEach(RedisMaster::wipe);
		fill();
		this.application.withPropertyValues("redlock.recovery.quarantine=2m")
			.run((context) -> assertThat(
					context.getBean(RedLockClient.class).lock("a").waitFor(Duration.ofSeconds(10)).call(() -> true))
				.isTrue());
	}

	@ParameterizedTest
	@ValueSource(booleans = { false, true })
	void waitsForTheQuarantineIfTheFullMasterKnowsOfLeases(boolean restarted) {
		this.application.run((context) -> context.getBean(RedLockClient.class).lock("a").run(() -> {
		}));
		if (restarted) {
			this.full.restart();
		}
		fill();
		Instant before = Instant.now();
		this.masters.get(0).wipe();
		this.masters.get(1).wipe();
		this.application.run((context) -> {
			RedLockClient redLock = context.getBean(RedLockClient.class);
			assertThatExceptionOfType(QuorumUnavailableException.class)
				.isThrownBy(() -> redLock.lock("b").waitFor(Duration.ofMillis(500)).call(() -> true));
			assertThat(redLock.lock("b").waitFor(Duration.ofSeconds(10)).call(() -> true)).isTrue();
			assertThat(Instant.now()).isAfterOrEqualTo(before.plus(QUARANTINE));
		});
	}

	private void fill() {
		MasterProbe.of(this.full).command("CONFIG", "SET", "maxmemory", "1");
	}

}
