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

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.CompletableFuture;

import io.github.redlock.Lease;
import io.github.redlock.QuorumUnavailableException;
import io.github.redlock.RedLockClient;
import io.github.redlock.quorum.QuorumLocks;
import io.github.redlock.quorum.master.MasterStatus.Condition;
import io.github.redlock.test.RedisMaster;
import io.github.redlock.test.RedisMasters;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Configuration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

/**
 * Tests for a quorum of two masters and a Sentinel group.
 */
@Tag("slow")
class SentinelGroupTests {

	private static final Duration LONG = Duration.ofSeconds(30);

	private static final String NOWHERE = "redis://127.0.0.1:1";

	private final RedisMasters masters = RedisMasters.start(2);

	private final RedisGroup group = new RedisGroup(2);

	SentinelGroupTests() throws IOException {
	}

	@BeforeEach
	void install() {
		try (ConfigurableApplicationContext context = start(Duration.ZERO)) {
			await().ignoreExceptions().until(() -> {
				try (Lease lease = context.getBean(RedLockClient.class).lock("installed").acquire()) {
					await().atMost(Duration.ofMillis(200)).until(() -> isHeldByGroup("installed"));
					return true;
				}
			});
		}
	}

	@AfterEach
	void stop() {
		this.group.close();
		this.masters.close();
	}

	@Test
	void usesTwoConnectionsToThePrimaryAndNoneToReplicas() {
		try (ConfigurableApplicationContext context = start(Duration.ofSeconds(1))) {
			RedLockClient redLock = context.getBean(RedLockClient.class);
			this.masters.get(1).kill();
			try (Lease lease = redLock.lock("served").acquire()) {
				assertThat(lease.isValid()).isTrue();
				assertThat(isHeldByGroup("served")).isTrue();
				await().untilAsserted(() -> assertThat(connections(this.group.server(0))).isEqualTo(2));
				assertThat(connections(this.group.server(1))).isZero();
				assertThat(connections(this.group.server(2))).isZero();
			}
			await().until(() -> !isHeldByGroup("served"));
		}
	}

	@Test
	void repairsThePrimaryOnlyWhileAReplicaFollows() {
		try (ConfigurableApplicationContext context = start(Duration.ZERO)) {
			RedLockClient redLock = context.getBean(RedLockClient.class);
			MasterProbe primary = MasterProbe.of(this.group.server(0));
			try (Lease lease = redLock.lock("kept").lease(Duration.ofSeconds(2)).acquire()) {
				await().until(() -> isHeldByGroup("kept"));
				primary.command("DEL", "lock:kept");
				await().until(() -> isHeldByGroup("kept"));
				this.group.server(1).kill();
				this.group.server(2).kill();
				primary.command("DEL", "lock:kept");
				await().during(Duration.ofSeconds(2)).until(() -> !isHeldByGroup("kept"));
				assertThat(lease.isValid()).isTrue();
			}
		}
	}

	@Test
	void groupVotesAgainAfterTheQuarantineOfAFailover() {
		Duration quarantine = Duration.ofSeconds(6);
		try (ConfigurableApplicationContext first = start(quarantine);
				ConfigurableApplicationContext second = start(quarantine)) {
			RedLockClient redLock = first.getBean(RedLockClient.class);
			RedLockClient other = second.getBean(RedLockClient.class);
			RedisMaster former = this.group.primary();
			try (Lease lease = redLock.lock("held").lease(Duration.ofSeconds(5)).acquire()) {
				former.kill();
				await().atMost(LONG).ignoreExceptionsInstanceOf(QuorumUnavailableException.class).until(() -> {
					redLock.lock("served").run(() -> {
					});
					assertThat(other.lock("held").waitFor(Duration.ZERO).tryAcquire()).isEmpty();
					assertThat(lease.isValid()).isTrue();
					return this.group.primary() != former && isGroupRecovering(second);
				});
				// only now, since the lease cannot be renewed while this master hangs
				this.masters.get(1).hang();
				await().atMost(LONG)
					.untilAsserted(() -> assertThatExceptionOfType(QuorumUnavailableException.class)
						.isThrownBy(() -> other.lock("served").waitFor(Duration.ZERO).acquire())
						.withMessageContaining("recovering for another"));
				this.masters.get(1).resume();
				await().atMost(LONG)
					.ignoreExceptionsInstanceOf(QuorumUnavailableException.class)
					.until(() -> other.lock("held").waitFor(Duration.ZERO).tryAcquire().isEmpty());
				assertThat(lease.isValid()).isTrue();
			}
			this.masters.get(1).hang();
			Lease lease = other.lock("voted").waitFor(LONG).acquire();
			assertThat(Instant.now()).isAfterOrEqualTo(MasterProbe.of(this.group.primary()).endOfQuarantine());
			assertThat(isHeldByGroup("voted")).isTrue();
			lease.close();
		}
	}

	@Test
	@Tag("long")
	void promotedReplicaNotifiesAProcessThatSubscribedBefore() {
		try (ConfigurableApplicationContext first = start(Duration.ZERO);
				ConfigurableApplicationContext second = start(Duration.ZERO);
				Lease lease = first.getBean(RedLockClient.class).lock("held").acquire()) {
			second.getBean(RedLockClient.class).lock("held").waitFor(LONG.multipliedBy(3)).acquireAsync();
			await().until(() -> MasterProbe.of(this.group.primary()).subscribedProcesses() == 2);
			this.group.failOver();
			await().atMost(LONG).until(() -> MasterProbe.of(this.group.primary()).subscribedProcesses() == 2);
		}
	}

	@Test
	@Tag("long")
	void excludesOthersIfThePromotedReplicaLacksTheLock() {
		Duration length = Duration.ofSeconds(15);
		try (ConfigurableApplicationContext first = start(length, this.masters.get(0).address(), NOWHERE);
				ConfigurableApplicationContext second = start(length)) {
			Lease lease = acquireWithoutRenewal(first, length);
			this.group.forgetOnReplicas("lock:held");
			this.group.server(0).kill();
			assertSecondHolderComesAfter(lease, second);
		}
	}

	@Test
	@Tag("long")
	void excludesOthersIfAFormerPrimaryIsPromotedAgain() {
		Duration length = Duration.ofSeconds(15);
		try (ConfigurableApplicationContext first = start(length, this.masters.get(0).address(), NOWHERE);
				ConfigurableApplicationContext second = start(length)) {
			Lease lease = acquireWithoutRenewal(first, length);
			this.group.forgetOnReplicas("lock:held");
			this.group.promote(this.group.server(1));
			this.group.forgetOnReplicas("lock:held");
			this.group.promote(this.group.server(0));
			assertThat(lease.isValid()).isTrue();
			assertSecondHolderComesAfter(lease, second);
		}
	}

	@Test
	void replacedPrimaryDoesNotVoteWhileItIsUnawareOfTheFailover() {
		try (ConfigurableApplicationContext first = start(Duration.ofSeconds(3), this.masters.get(0).address(), NOWHERE,
				"redlock.node-timeout=1s")) {
			RedLockClient redLock = first.getBean(RedLockClient.class);
			try (Lease lease = redLock.lock("held").lease(Duration.ofSeconds(2)).acquire()) {
				this.group.moveSentinels();
				this.group.promote(this.group.server(1), this.group.server(0));
				try (ConfigurableApplicationContext second = start(Duration.ofSeconds(3), NOWHERE,
						this.masters.get(1).address())) {
					assertSecondHolderComesAfter(lease, second);
				}
				assertThatExceptionOfType(QuorumUnavailableException.class)
					.isThrownBy(() -> redLock.lock("refused").waitFor(Duration.ZERO).acquire())
					.withMessageContaining("no replica seems to follow");
			}
		}
	}

	// acknowledgements that its replicas sent before the failover are read when it
	// resumes
	@Test
	@Tag("long")
	void replacedPrimaryDoesNotVoteWhenItResumes() throws Exception {
		Duration quarantine = Duration.ofSeconds(4);
		RedisMaster former = this.group.server(0);
		// the timeouts and the lease outlast the hang, as if this process were paused too
		try (ConfigurableApplicationContext first = start(quarantine, this.masters.get(0).address(), NOWHERE,
				"redlock.connect-timeout=60s", "redlock.node-timeout=15s", "redlock.lease=60s")) {
			RedLockClient redLock = first.getBean(RedLockClient.class);
			redLock.lock("served").waitFor(LONG).run(() -> {
			});
			this.group.moveSentinels();
			former.hang();
			// waits in the socket; a later request might not be sent to a silent master
			CompletableFuture<Lease> asked = redLock.lock("held").waitFor(Duration.ZERO).acquireAsync();
			// replicas send an acknowledgement every second
			Thread.sleep(1500);
			this.group.promote(this.group.server(1), former);
			try (ConfigurableApplicationContext second = start(quarantine, NOWHERE, this.masters.get(1).address(),
					"redlock.node-timeout=1s");
					Lease other = second.getBean(RedLockClient.class).lock("held").waitFor(LONG).acquire()) {
				former.resume();
				// the round may time out while the primary waits for a replica
				assertThatThrownBy(asked::get)
					.hasMessageMatching("(?s).*group@\\S+ (a primary that no replica seems to follow|no answer).*");
				assertThat(other.isValid()).isTrue();
				await().atMost(LONG).until(() -> MasterProbe.of(former).command("EXISTS", "lock:held").equals(":0"));
			}
		}
	}

	@Test
	@Tag("long")
	void promotedEmptyReplicaStartsItsQuarantineOnceItHasAReplica() throws Exception {
		Duration length = Duration.ofSeconds(5);
		RedisMaster promoted = this.group.server(1);
		try (ConfigurableApplicationContext first = start(length, this.masters.get(0).address(), NOWHERE)) {
			first.getBean(RedLockClient.class).lock("served").waitFor(LONG).run(() -> {
			});
			this.group.moveSentinels();
			MasterProbe.of(promoted).command("REPLICAOF", "NO", "ONE");
			MasterProbe.of(promoted).command("FLUSHALL");
			this.group.watch(promoted);
			try (ConfigurableApplicationContext second = start(length, NOWHERE, this.masters.get(1).address())) {
				RedLockClient redLock = second.getBean(RedLockClient.class);
				await().during(length.plusSeconds(1))
					.atMost(LONG)
					.untilAsserted(() -> assertThatExceptionOfType(QuorumUnavailableException.class)
						.isThrownBy(() -> redLock.lock("refused").waitFor(Duration.ZERO).acquire()));
				Lease lease = acquireWithoutRenewal(first, length);
				MasterProbe.of(this.group.server(2))
					.command("REPLICAOF", "127.0.0.1", Integer.toString(promoted.port()));
				assertSecondHolderComesAfter(lease, second);
			}
		}
	}

	@Test
	void startsWithoutSentinelsAndVotesOnceTheyAreAvailable() {
		this.group.stopSentinels();
		try (ConfigurableApplicationContext context = start(Duration.ofSeconds(1))) {
			RedLockClient redLock = context.getBean(RedLockClient.class);
			redLock.lock("served").run(() -> {
			});
			this.group.watch(this.group.server(0));
			this.masters.get(1).kill();
			redLock.lock("voted").waitFor(LONG).run(() -> assertThat(isHeldByGroup("voted")).isTrue());
		}
	}

	@Test
	void authenticatesToSentinelsWithAndWithoutAPrimaryPassword() {
		this.group.protectSentinels("s3cr3t");
		MasterProbe.of(this.group.server(0)).command("ACL", "SETUSER", "app", "on", ">pass", "~*", "&*", "+@all");
		String first = this.masters.get(0).address();
		String password = "redlock.nodes[2].sentinel.password=s3cr3t";
		for (String[] more : new String[][] { { password },
				{ password, "redlock.nodes[2].username=app", "redlock.nodes[2].password=pass" } }) {
			try (ConfigurableApplicationContext context = start(Duration.ZERO, first, NOWHERE, more)) {
				context.getBean(RedLockClient.class).lock("protected").run(() -> {
				});
			}
		}
		try (ConfigurableApplicationContext context = start(Duration.ZERO, first, NOWHERE)) {
			await().until(() -> assertThatExceptionOfType(QuorumUnavailableException.class)
				.isThrownBy(() -> context.getBean(RedLockClient.class).lock("refused").waitFor(Duration.ZERO).acquire())
				.actual()
				.getMessage(), (message) -> message.contains("requires a password"));
		}
	}

	private static Lease acquireWithoutRenewal(ConfigurableApplicationContext context, Duration length) {
		return context.getBean(RedLockClient.class).lock("held").lease(length).renew(false).waitFor(LONG).acquire();
	}

	private static void assertSecondHolderComesAfter(Lease lease, ConfigurableApplicationContext context) {
		try (Lease second = context.getBean(RedLockClient.class).lock("held").waitFor(LONG).acquire()) {
			assertThat(lease.isValid()).isFalse();
			assertThat(second.isValid()).isTrue();
			assertThat(second.token()).isGreaterThan(lease.token());
		}
	}

	private static boolean isGroupRecovering(ConfigurableApplicationContext context) {
		return context.getBean(QuorumLocks.class).checkMasters().join().get(2).condition() == Condition.RECOVERING;
	}

	private boolean isHeldByGroup(String key) {
		return MasterProbe.of(this.group.primary()).command("EXISTS", "lock:" + key).equals(":1");
	}

	private static long connections(RedisMaster server) {
		return MasterProbe.of(server)
			.command("CLIENT", "LIST")
			.lines()
			.filter((c) -> c.contains("name=redlock"))
			.count();
	}

	private ConfigurableApplicationContext start(Duration quarantine) {
		return start(quarantine, this.masters.get(0).address(), this.masters.get(1).address());
	}

	private ConfigurableApplicationContext start(Duration quarantine, String first, String second, String... more) {
		return new SpringApplicationBuilder(Application.class).web(WebApplicationType.NONE)
			.properties("redlock.nodes[0]=" + first, "redlock.nodes[1]=" + second,
					"redlock.nodes[2].sentinel.master=" + RedisGroup.NAME,
					"redlock.nodes[2].sentinel.nodes=" + this.group.sentinelNodes(),
					"redlock.recovery.quarantine=" + quarantine.toMillis() + "ms", "spring.main.banner-mode=off",
					"logging.level.org.redisson=off")
			.properties(more)
			.run();
	}

	@Configuration(proxyBeanMethods = false)
	@ImportAutoConfiguration(RedLockAutoConfiguration.class)
	static class Application {

	}

}
