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

package io.github.redlock.shedlock;

import java.time.Duration;
import java.time.Instant;

import io.github.redlock.Lease;
import io.github.redlock.QuorumUnavailableException;
import io.github.redlock.QuorumUnavailableException.Reason;
import io.github.redlock.RedLockClient;
import io.github.redlock.RedLockListener;
import io.github.redlock.autoconfigure.RedLockAutoConfiguration;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.LockProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.awaitility.Awaitility.await;

/**
 * Tests for what a {@link RedLockLockProvider} reports when it gives up.
 */
@Tag("slow")
class FailureReasonTests {

	@Test
	void reportsTheReasonOfTheLastAttempt() {
		RedLockListener outlastsTheLease = new RedLockListener() {

			@Override
			public void acquired(Lease lease) {
				await().until(lease::isLost);
			}

		};
		new ApplicationContextRunner().withConfiguration(AutoConfigurations.of(RedLockAutoConfiguration.class))
			.withPropertyValues("redlock.mode=local")
			.withBean(RedLockListener.class, () -> outlastsTheLease)
			.run((context) -> {
				LockProvider provider = new RedLockLockProvider(context.getBean(RedLockClient.class));
				LockConfiguration job = new LockConfiguration(Instant.now(), "report", Duration.ofSeconds(2),
						Duration.ZERO);
				assertThatExceptionOfType(QuorumUnavailableException.class).isThrownBy(() -> provider.lock(job))
					.withMessageStartingWith("The job 'report' cannot run")
					.satisfies((ex) -> assertThat(ex.getReason()).isEqualTo(Reason.LEASE_ENDED));
			});
	}

}
