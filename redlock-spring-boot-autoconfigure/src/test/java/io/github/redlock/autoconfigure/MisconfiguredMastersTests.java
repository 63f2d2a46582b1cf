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
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.regex.Pattern;

import com.sun.net.httpserver.HttpServer;
import io.github.redlock.Lease;
import io.github.redlock.QuorumUnavailableException;
import io.github.redlock.RedLockClient;
import io.github.redlock.test.RedisMaster;
import io.github.redlock.test.RedisMasters;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.boot.WebApplicationType;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.io.ClassPathResource;
import org.springframework.util.StringUtils;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatException;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.awaitility.Awaitility.await;

/**
 * Tests for the messages about addresses that cannot be masters.
 */
@ExtendWith(OutputCaptureExtension.class)
@Tag("slow")
class MisconfiguredMastersTests {

	@Test
	void startupFailsIfAServerIsListedTwice(CapturedOutput output) {
		try (RedisMasters masters = RedisMasters.start(2)) {
			String again = masters.get(0).address().replace("127.0.0.1", "localhost");
			assertFailure("redlock.nodes=" + masters.nodes() + "," + again);
			assertThat(output).contains("is the same server as ", "List every server once");
		}
	}

	@Test
	void serverListedTwiceHasOneVoteEvenAfterARestart(CapturedOutput output) {
		try (RedisMasters masters = RedisMasters.start(2)) {
			String again = masters.get(0).address().replace("127.0.0.1", "localhost");
			masters.get(0).kill();
			try (ConfigurableApplicationContext application = start("redlock.nodes=" + masters.nodes() + "," + again)) {
				masters.get(0).start();
				await().untilAsserted(() -> assertThat(output).contains("is the same server as "));
				masters.get(1).kill();
				masters.get(0).restart();
				assertNoQuorum(application, Duration.ofSeconds(7));
			}
		}
	}

	@Test
	void addressThatNowLeadsToAnotherMasterHasNoVote(CapturedOutput output) throws Exception {
		try (RedisMasters masters = RedisMasters.start(3); Cable cable = new Cable(masters.get(2))) {
			String nodes = masters.nodes().replace(masters.get(2).address(), cable.address());
			try (ConfigurableApplicationContext application = start("redlock.nodes=" + nodes)) {
				lock(application);
				cable.forwardTo(masters.get(0));
				masters.get(1).kill();
				masters.get(2).kill();
				assertNoQuorum(application, Duration.ofSeconds(3));
				assertThat(output).contains(cable.address() + " is the same server as " + masters.get(0).address());
			}
		}
	}

	@Test
	void subscribesAgainOnceTheAddressIsCorrected() throws Exception {
		try (RedisMasters masters = RedisMasters.start(3); Cable cable = new Cable(masters.get(2))) {
			String nodes = masters.nodes().replace(masters.get(2).address(), cable.address());
			try (ConfigurableApplicationContext application = start("redlock.nodes=" + nodes)) {
				lock(application);
				await().until(() -> hasSubscriber(masters.get(2)));
				cable.forwardTo(masters.get(0));
				await().until(() -> !hasSubscriber(masters.get(2)));
				await().pollDelay(Duration.ofSeconds(2)).until(() -> true);
				cable.forwardTo(masters.get(2));
				await().atMost(Duration.ofSeconds(20)).until(() -> hasSubscriber(masters.get(2)));
			}
		}
	}

	@Test
	void warnsOnceOfADeniedSubscriptionBeforeAnyCallerWaits(CapturedOutput output) {
		try (RedisMasters masters = RedisMasters.start(1)) {
			MasterProbe master = MasterProbe.of(masters.get(0));
			master.command("ACL", "SETUSER", "default", "-subscribe");
			try (ConfigurableApplicationContext application = start("redlock.nodes=" + masters.nodes())) {
				lock(application);
				await().until(() -> master.rejectedCalls("subscribe") >= 4);
				master.command("ACL", "SETUSER", "default", "+subscribe");
				await().until(() -> hasSubscriber(masters.get(0)));
				await().untilAsserted(
						() -> assertThat(output).containsOnlyOnce("does not notify this instance of free locks ("));
			}
		}
	}

	private static boolean hasSubscriber(RedisMaster master) {
		return MasterProbe.of(master).subscribedProcesses() == 1;
	}

	@Test
	void reportsAReplicaAndUsesItOnceItIsPromoted(CapturedOutput output) {
		try (RedisMasters masters = RedisMasters.start(2);
				RedisMasters replica = RedisMasters.start(1, "replicaof 127.0.0.1 " + masters.get(0).port());
				ConfigurableApplicationContext application = start(
						"redlock.nodes=" + masters.nodes() + "," + replica.nodes(),
						"redlock.recovery.quarantine=300ms")) {
			await().untilAsserted(() -> assertThat(output).contains("The Redis master " + replica.nodes()
					+ " is a replica, which cannot grant locks. List the primary"));
			lock(application);
			MasterProbe.of(replica.get(0)).command("REPLICAOF", "NO", "ONE");
			await().atMost(Duration.ofSeconds(20)).until(() -> {
				try (Lease lease = application.getBean(RedLockClient.class).lock("promoted").acquire()) {
					await().pollDelay(Duration.ofMillis(100)).until(() -> true);
					return MasterProbe.holders(replica, "lock:promoted") == 1;
				}
			});
		}
	}

	@Test
	void reportsAClusterNode(CapturedOutput output) {
		try (RedisMasters masters = RedisMasters.start(2);
				RedisMasters cluster = RedisMasters.start(1, "cluster-enabled yes")) {
			try (ConfigurableApplicationContext application = start(
					"redlock.nodes=" + masters.nodes() + "," + cluster.nodes())) {
				await().untilAsserted(() -> assertThat(output)
					.contains("The Redis master " + cluster.nodes() + " is a node of a Redis Cluster"));
				lock(application);
			}
		}
	}

	@Test
	void startupFailsIfTheDatabaseDoesNotExist(CapturedOutput output) {
		try (RedisMasters masters = RedisMasters.start(1)) {
			assertFailure("redlock.nodes[0].address=" + masters.nodes(), "redlock.nodes[0].database=99");
			assertThat(output).contains(masters.nodes() + " does not have the configured database (ERR DB index");
		}
	}

	@Test
	void startupFailsIfWrongPasswordsLeaveNoQuorum(CapturedOutput output) {
		try (RedisMasters masters = RedisMasters.start(3, "requirepass s3cr3t")) {
			assertFailure("redlock.nodes=" + masters.nodes());
			for (RedisMaster master : masters) {
				assertThat(output).contains(master.address() + " requires a password, but none is configured");
			}
			String[] properties = new String[masters.size() * 2];
			for (int i = 0; i < masters.size(); i++) {
				properties[2 * i] = "redlock.nodes[" + i + "].address=" + masters.get(i).address();
				properties[2 * i + 1] = "redlock.nodes[" + i + "].password=wr0ng";
			}
			assertFailure(properties);
			assertThat(output).contains(masters.get(0).address() + " rejects the user name and password (WRONGPASS")
				.contains("Correct 'username' and 'password'")
				.doesNotContain("wr0ng");
		}
	}

	@ParameterizedTest
	@ValueSource(strings = { "~* &* +@all -info", "~* resetchannels +@all", "~* resetchannels &redisson* +@all",
			"~redlock:* ~other:* &* +@all" })
	void reportsAMissingPermission(String permissions, CapturedOutput output) {
		try (RedisMasters masters = RedisMasters.start(1, "user default on nopass " + permissions)) {
			assertFailure("redlock.nodes=" + masters.nodes());
			assertThat(output).contains(masters.nodes() + " denies the user a permission that locks require (")
				.contains("docs/operations.md");
		}
	}

	@Test
	void namesTheChannelThatTheUserMayNotUse(CapturedOutput output) {
		try (RedisMasters masters = RedisMasters.start(1, "user default on nopass ~* resetchannels &redisson* +@all")) {
			assertFailure("redlock.nodes=" + masters.nodes());
			assertThat(output).contains("denies the user a permission", "on the channel {redlock}:");
		}
	}

	@Test
	void namesAllCommandsOfTheScriptThatTheUserMayNotExecute(CapturedOutput output) throws IOException {
		String script = new ClassPathResource("io/github/redlock/redisson/locks.lua")
			.getContentAsString(StandardCharsets.UTF_8);
		List<String> commands = Pattern.compile("call\\('(?!info|publish)(\\w+)'")
			.matcher(script)
			.results()
			.map((call) -> call.group(1))
			.distinct()
			.toList();
		try (RedisMasters masters = RedisMasters.start(1,
				"user default on nopass ~* &* +@all -" + String.join(" -", commands))) {
			assumeScriptsCanCheckCommands(masters);
			assertFailure("redlock.nodes=" + masters.nodes());
			assertThat(commands).contains("zrem", "hdel")
				.allSatisfy((command) -> assertThat(output)
					.containsPattern("denies the user a permission that locks require \\(.*\\+" + command + "\\b"));
		}
	}

	@Test
	void reportsADisabledCommandThatOnlyContendedLocksNeed(CapturedOutput output) {
		try (RedisMasters masters = RedisMasters.start(1, "rename-command ZREM \"\"")) {
			assumeScriptsCanCheckCommands(masters);
			assertFailure("redlock.nodes=" + masters.nodes());
			assertThat(output)
				.contains(masters.nodes() + " lacks a command that locks require (ERR unknown command 'zrem')");
		}
	}

	private static void assumeScriptsCanCheckCommands(RedisMasters masters) {
		Assumptions.assumeFalse(MasterProbe.of(masters.get(0)).command("INFO", "server").contains("redis_version:6."),
				"requires Redis 7; .ci/run repeats this test on newer servers");
	}

	@Test
	void reportsAServerThatIsNotRedisWithoutLoggingItsReplies(CapturedOutput output) throws Exception {
		HttpServer http = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
		http.start();
		try (RedisMasters masters = RedisMasters.start(2);
				ConfigurableApplicationContext application = start(
						"redlock.nodes=" + masters.nodes() + ",redis://127.0.0.1:" + http.getAddress().getPort())) {
			await().untilAsserted(() -> assertThat(output).contains("does not speak the protocol of Redis"));
			lock(application);
			assertThat(output).doesNotContain("HTTP/1.1").containsOnlyOnce("127.0.0.1:" + http.getAddress().getPort());
		}
		finally {
			http.stop(0);
		}
	}

	@ParameterizedTest
	@ValueSource(strings = { "EVAL", "EVALSHA", "INFO" })
	void reportsADisabledCommand(String command, CapturedOutput output) {
		try (RedisMasters masters = RedisMasters.start(1, "rename-command " + command + " \"\"")) {
			assertFailure("redlock.nodes=" + masters.nodes());
			assertThat(output).contains(masters.nodes() + " lacks a command that locks require (")
				.doesNotContain("with args beginning with");
		}
	}

	@ParameterizedTest
	@ValueSource(strings = { "cluster.nodes", "sentinel.nodes" })
	void reportsASingleServerThatIsListedAsAGroup(String property, CapturedOutput output) {
		try (RedisMasters masters = RedisMasters.start(1)) {
			assertFailure("redlock.nodes[0]." + property + "=" + masters.nodes(),
					property.startsWith("sentinel") ? "redlock.nodes[0].sentinel.master=main" : "a=b");
			assertThat(output).contains("lacks a command that locks require (", "write 'address' instead");
		}
	}

	@Test
	void trustsRestartsOnlyWithAnAppendOnlyFile(CapturedOutput output) {
		try (RedisMasters masters = RedisMasters.start(1)) {
			assertFailure("redlock.nodes=" + masters.nodes(), "redlock.recovery.trust-restarts=true");
			assertThat(output).contains(masters.nodes() + " has no append-only file", "Set 'appendonly yes'");
		}
	}

	@Test
	void explainsThatAPropertyBesideTheListIsIgnored(CapturedOutput output) {
		try (RedisMasters masters = RedisMasters.start(1, "requirepass s3cr3t")) {
			assertFailure("redlock.nodes=" + masters.nodes(), "redlock.nodes[0].password=s3cr3t");
			assertThat(output).contains("Write 'redlock.nodes[0].address=...' instead of 'redlock.nodes'");
		}
	}

	@Test
	void suggestsThatTheMasterMayNotSupportTls(CapturedOutput output) {
		try (RedisMasters masters = RedisMasters.start(1);
				ConfigurableApplicationContext application = start(
						"redlock.nodes=" + masters.nodes().replace("redis://", "rediss://"))) {
			await().untilAsserted(() -> assertThat(output).contains("or does not support TLS on this port)"));
		}
	}

	private static void assertFailure(String... properties) {
		String[] patient = StringUtils.addStringToArray(properties, "redlock.connect-timeout=30s");
		assertThatException().isThrownBy(() -> start(patient).close());
	}

	private static ConfigurableApplicationContext start(String... properties) {
		return new SpringApplicationBuilder(RedLockAutoConfiguration.class).web(WebApplicationType.NONE)
			.properties("redlock.recovery.quarantine=300ms")
			.properties(properties)
			.run();
	}

	private static void assertNoQuorum(ConfigurableApplicationContext application, Duration time) {
		RedLockClient redLock = application.getBean(RedLockClient.class);
		for (long end = System.nanoTime() + time.toNanos(); System.nanoTime() < end;) {
			assertThatExceptionOfType(QuorumUnavailableException.class)
				.isThrownBy(() -> redLock.lock("any").waitFor(Duration.ofMillis(20)).acquire());
		}
	}

	private static void lock(ConfigurableApplicationContext application) {
		RedLockClient redLock = application.getBean(RedLockClient.class);
		try (Lease lease = redLock.lock("any").waitFor(Duration.ofSeconds(5)).acquire()) {
			assertThat(lease.isValid()).isTrue();
		}
	}

}
