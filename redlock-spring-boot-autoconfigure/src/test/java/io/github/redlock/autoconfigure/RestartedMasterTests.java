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
import java.time.temporal.ChronoField;
import java.time.temporal.ChronoUnit;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

import io.github.redlock.RedLockClient;
import io.github.redlock.test.RedisMaster;
import io.github.redlock.test.RedisMasters;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * Tests for the quarantine of a master that was restarted with or without its data.
 */
@Tag("slow")
class RestartedMasterTests {

	private static final Duration QUARANTINE = Duration.ofSeconds(3);

	@Test
	void grantsNoLockDuringTheQuarantineAfterARestart() {
		assertGrantsNothingForAWholeQuarantineAfter(RedisMaster::start);
	}

	@Test
	void grantsNoLockDuringTheQuarantineAfterDataLoss() {
		assertGrantsNothingForAWholeQuarantineAfter(RedisMaster::wipe);
	}

	@Test
	void startsItsQuarantineEvenIfTheApplicationEndsAtOnce() {
		try (RedisMasters masters = RedisMasters.start(3)) {
			ApplicationContextRunner application = new ApplicationContextRunner()
				.withConfiguration(AutoConfigurations.of(RedLockAutoConfiguration.class))
				.withPropertyValues("redlock.nodes=" + masters.nodes(), "redlock.node-timeout=2s",
						"redlock.connect-timeout=20s");
			application.run((context) -> context.getBean(RedLockClient.class).lock("before").run(() -> {
			}));
			masters.get(0).wipe();
			application.run((context) -> {
				masters.get(0).hang();
				context.getBean(RedLockClient.class).lock("after").run(() -> {
				});
				CompletableFuture.delayedExecutor(200, TimeUnit.MILLISECONDS).execute(masters.get(0)::resume);
			});
			assertThat(MasterProbe.of(masters.get(0)).command("EXISTS", "redlock:recovery")).isEqualTo(":1");
		}
	}

	@Test
	void votesAtOnceIfItWasRestartedLongBeforeTheApplication() {
		try (RedisMasters masters = RedisMasters.start(3, "appendonly yes", "appendfsync always")) {
			ApplicationContextRunner application = new ApplicationContextRunner()
				.withConfiguration(AutoConfigurations.of(RedLockAutoConfiguration.class))
				.withPropertyValues("redlock.nodes=" + masters.nodes(), "redlock.recovery.quarantine=1s",
						"redlock.node-timeout=2s", "redlock.connect-timeout=20s");
			application.run((context) -> context.getBean(RedLockClient.class).lock("before").run(() -> {
			}));
			masters.forEach(RedisMaster::restart);
			await().until(() -> MasterProbe.of(masters.get(2)).uptime().compareTo(Duration.ofSeconds(2)) >= 0);
			application
				.run((context) -> context.getBean(RedLockClient.class).lock("after").waitFor(Duration.ZERO).run(() -> {
				}));
		}
	}

	@Test
	void votesAtOnceIfRestartsAreTrustedButNotAfterDataLoss() {
		try (RedisMasters masters = RedisMasters.start(3, "appendonly yes", "appendfsync always")) {
			new ApplicationContextRunner().withConfiguration(AutoConfigurations.of(RedLockAutoConfiguration.class))
				.withPropertyValues("redlock.nodes=" + masters.nodes(), "redlock.recovery.trust-restarts=true",
						"redlock.wait-for=20s", "redlock.connect-timeout=5s")
				.run((context) -> {
					RedLockClient redLock = context.getBean(RedLockClient.class);
					assertThat(redLock.lock("before").call(() -> true)).isTrue();
					masters.get(0).restart();
					masters.get(1).kill();
					assertThat(redLock.lock("after").call(() -> true)).isTrue();
					masters.get(0).wipe();
					masters.get(1).start();
					await().atMost(Duration.ofMinutes(1)).until(() -> {
						redLock.lock("wiped").run(() -> {
						});
						return !MasterProbe.of(masters.get(0)).command("GET", "redlock:recovery").isEmpty();
					});
					assertThat(MasterProbe.of(masters.get(0)).command("GET", "redlock:member")).isEmpty();
				});
		}
	}

	@Test
	void completesAnEarlierQuarantineEvenIfRestartsAreTrusted() {
		try (RedisMasters masters = RedisMasters.start(3, "appendonly yes")) {
			new ApplicationContextRunner().withConfiguration(AutoConfigurations.of(RedLockAutoConfiguration.class))
				.withPropertyValues("redlock.nodes=" + masters.nodes(), "redlock.recovery.trust-restarts=true",
						"redlock.connect-timeout=20s")
				.run((context) -> {
					RedLockClient redLock = context.getBean(RedLockClient.class);
					awaitGrant(masters.get(0), "before", redLock);
					Instant end = Instant.now().plus(QUARANTINE);
					MasterProbe master = MasterProbe.of(masters.get(0));
					master.command("SET", "redlock:recovery",
							"former " + ChronoUnit.MICROS.between(Instant.EPOCH, end));
					master.command("SET", "redlock:member", "before");
					awaitGrant(masters.get(0), "after", redLock);
					assertThat(Instant.now()).isAfterOrEqualTo(end);
				});
		}
	}

	@Test
	void votesEvenIfItsReplicationIdHasChangedWithoutARestart() {
		try (RedisMasters masters = RedisMasters.start(1)) {
			new ApplicationContextRunner().withConfiguration(AutoConfigurations.of(RedLockAutoConfiguration.class))
				.withPropertyValues("redlock.nodes=" + masters.nodes(), "redlock.node-timeout=1s")
				.run((context) -> {
					RedLockClient redLock = context.getBean(RedLockClient.class);
					MasterProbe master = MasterProbe.of(masters.get(0));
					redLock.lock("before").run(() -> {
					});
					String before = master.command("GET", "redlock:replication");
					// Redis 7 disables DEBUG CHANGE-REPL-ID
					master.command("REPLICAOF", "127.0.0.1", "1");
					master.command("REPLICAOF", "NO", "ONE");
					redLock.lock("after").waitFor(Duration.ZERO).run(() -> {
					});
					assertThat(master.command("GET", "redlock:replication")).isNotEmpty().isNotEqualTo(before);
				});
		}
	}

	// regardless of the uptime of that server and of trusted restarts
	@Test
	void grantsNoLockDuringTheQuarantineAfterAFailover() throws Exception {
		try (RedisMasters masters = RedisMasters.start(3, "appendonly yes");
				RedisMasters replica = RedisMasters.start(1, "appendonly yes",
						"replicaof 127.0.0.1 " + masters.get(2).port());
				Cable cable = new Cable(masters.get(2))) {
			MasterProbe promoted = MasterProbe.of(replica.get(0));
			String nodes = masters.nodes().replace(masters.get(2).address(), cable.address());
			new ApplicationContextRunner().withConfiguration(AutoConfigurations.of(RedLockAutoConfiguration.class))
				.withPropertyValues("redlock.nodes=" + nodes, "redlock.recovery.quarantine=" + QUARANTINE,
						"redlock.recovery.trust-restarts=true")
				.run((context) -> {
					RedLockClient redLock = context.getBean(RedLockClient.class);
					awaitGrant(replica.get(0), "before", redLock);
					await().until(() -> promoted.uptime().compareTo(QUARANTINE) > 0);
					masters.get(2).kill();
					promoted.command("REPLICAOF", "NO", "ONE");
					Instant before = Instant.now();
					cable.forwardTo(replica.get(0));
					awaitGrant(replica.get(0), "after", redLock);
					assertThat(Instant.now()).isAfterOrEqualTo(before.plus(QUARANTINE));
				});
		}
	}

	private static void assertGrantsNothingForAWholeQuarantineAfter(Consumer<RedisMaster> start) {
		try (RedisMasters masters = RedisMasters.start(3, "appendonly yes")) {
			new ApplicationContextRunner().withConfiguration(AutoConfigurations.of(RedLockAutoConfiguration.class))
				.withPropertyValues("redlock.nodes=" + masters.nodes(), "redlock.recovery.quarantine=" + QUARANTINE,
						"redlock.wait-for=20s")
				.run((context) -> {
					RedLockClient redLock = context.getBean(RedLockClient.class);
					RedisMaster master = masters.get(0);
					awaitGrant(master, "before", redLock);
					master.kill();
					// the server counts its uptime in whole seconds of the wall clock
					awaitMillisOfSecond(700, 800);
					Instant before = Instant.now();
					start.accept(master);
					awaitMillisOfSecond(0, 200);
					awaitGrant(master, "after", redLock);
					assertThat(Instant.now()).isAfterOrEqualTo(before.plus(QUARANTINE));
				});
		}
	}

	// a token outlives its lock
	private static void awaitGrant(RedisMaster master, String key, RedLockClient redLock) {
		await().atMost(Duration.ofMinutes(1)).until(() -> {
			redLock.lock(key).run(() -> {
			});
			return MasterProbe.of(master).command("EXISTS", "redlock:token:lock:" + key).equals(":1");
		});
	}

	private static void awaitMillisOfSecond(int least, int bound) {
		await().pollDelay(Duration.ZERO).pollInterval(Duration.ofMillis(10)).until(() -> {
			int millis = Instant.now().get(ChronoField.MILLI_OF_SECOND);
			return millis >= least && millis < bound;
		});
	}

}
