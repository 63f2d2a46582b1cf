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
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

import io.github.redlock.Lease;
import io.github.redlock.QuorumUnavailableException;
import io.github.redlock.RedLockClient;
import io.github.redlock.quorum.QuorumLocks;
import io.github.redlock.quorum.master.MasterStatus.Condition;
import io.github.redlock.test.RedisMaster;
import io.github.redlock.test.RedisMasters;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.boot.WebApplicationType;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * Tests for the access control rule in {@code docs/operations.md}.
 */
@Tag("slow")
class AccessControlTests {

	private static final Path DOCUMENT = Path.of("..", "docs", "operations.md");

	private static final String PASSWORD = "s3c@r%t";

	private static final Duration LONG = Duration.ofSeconds(20);

	@Test
	void documentedRuleGrantsExactlyTheRequiredPermissions() throws Exception {
		String rule = rule("redlock");
		// Redisson tries to write 'test1' or 'test2' on a new connection, but does not
		// need it
		try (RedisMasters masters = RedisMasters.start(3, rule.replace(" ~lock:*", " ~lock:* ~test1 ~test2"));
				ConfigurableApplicationContext one = run(masters);
				ConfigurableApplicationContext other = run(masters)) {
			RedLockClient redLock = one.getBean(RedLockClient.class);
			awaitAllMasters(one);
			awaitAllMasters(other);
			masters.forEach((master) -> MasterProbe.of(master).command("ACL", "LOG", "RESET"));
			Lease lease = redLock.lock("a", "b").lease(Duration.ofMillis(900)).acquire();
			CompletableFuture<Lease> waiting = other.getBean(RedLockClient.class)
				.lock("a", "b")
				.lease(Duration.ofSeconds(3))
				.waitFor(Duration.ofSeconds(10))
				.acquireAsync();
			MasterProbe.of(masters.get(0)).command("DEL", "lock:a");
			await().untilAsserted(() -> assertThat(MasterProbe.holders(masters, "lock:a")).isEqualTo(3));
			lease.close();
			waiting.get(5, TimeUnit.SECONDS);
			List<CompletableFuture<Void>> run = IntStream.range(0, 30)
				.mapToObj((i) -> redLock.lock("c{d}").acquireAsync().thenAccept(Lease::close))
				.toList();
			CompletableFuture.allOf(run.toArray(CompletableFuture[]::new)).get(10, TimeUnit.SECONDS);
			await().untilAsserted(() -> assertThat(MasterProbe.holders(masters, "lock:a")).isEqualTo(3));
			masters.forEach((master) -> MasterProbe.of(master).command("HSET", "lock:foreign", "redisson:1", "1"));
			assertThat(redLock.lock("foreign").waitFor(Duration.ofMillis(500)).tryAcquire()).isEmpty();
			assertThat(redLock.inspect("a")).isPresent();
			assertThat(one.getBean(QuorumLocks.class).breakLock("a").join().masters()).isEqualTo(3);
			masters.get(1).wipe();
			awaitAllMasters(one);
			for (RedisMaster master : masters) {
				assertThat(MasterProbe.of(master).denials()).isEqualTo("*0");
			}
			await().untilAsserted(() -> assertThat(
					Arrays.stream(rule.split(" ")).filter((word) -> word.startsWith("+")))
				.allSatisfy(
						(command) -> assertThat(calls(masters.get(0), command.substring(1))).as(command).isPositive()));
		}
	}

	@ParameterizedTest
	@ValueSource(strings = { "resetchannels &redisson*", "-publish", "-zscore" })
	void releaseRemovesAllKeysEvenIfTheQueuesCannotBeNotified(String revoked) throws IOException {
		try (RedisMasters masters = RedisMasters.start(1, rule("redlock"));
				ConfigurableApplicationContext application = run(masters)) {
			MasterProbe master = MasterProbe.of(masters.get(0));
			List<String> keys = List.of("a", "b", "c", "d");
			Lease lease = application.getBean(RedLockClient.class).lock(keys).waitFor(LONG).acquire();
			keys.forEach((key) -> master.command("ZADD", "redlock:queue:lock:" + key, "1", "abcdef010064"));
			revoke(master, revoked);
			lease.close();
			assertThat(keys).allMatch((key) -> MasterProbe.holders(masters, "lock:" + key) == 0);
		}
	}

	@ParameterizedTest
	@ValueSource(strings = { "resetchannels &redisson*", "-zrank" })
	void masterIsFailingWithoutARightThatHandOversNeed(String revoked) throws IOException {
		try (RedisMasters masters = RedisMasters.start(1, rule("redlock"));
				ConfigurableApplicationContext application = run(masters)) {
			awaitAllMasters(application);
			revoke(MasterProbe.of(masters.get(0)), revoked);
			await().untilAsserted(() -> assertThat(application.getBean(QuorumLocks.class).checkMasters().join())
				.allMatch((master) -> master.condition() == Condition.FAILING));
		}
	}

	private static void revoke(MasterProbe master, String change) {
		assertThat(master.command(("ACL SETUSER redlock " + change).split(" "))).endsWith("OK");
	}

	@Test
	void documentedRuleForClustersSuffices() throws IOException {
		try (RedisCluster cluster = new RedisCluster(ruleFor("a cluster"))) {
			handOver("redlock.nodes[0].cluster.nodes=" + cluster.endpoint());
		}
	}

	@Test
	void documentedRuleForSentinelGroupsAndReplicatedEndpointsSuffices() throws IOException {
		try (RedisGroup group = new RedisGroup(1)) {
			createUsers(group, 2);
			handOver(propertiesOf(group));
			assertThat(group.sentinels()).map(MasterProbe::denials).containsOnly("*0");
			handOver("redlock.nodes[0].address=" + group.server(0).address(), "redlock.nodes[0].replicated=true",
					"redlock.node-timeout=1s");
		}
	}

	@Test
	@Tag("long")
	void documentedRulesSufficeToFollowAFailover() throws IOException {
		try (RedisGroup group = new RedisGroup(2)) {
			createUsers(group, 3);
			try (ConfigurableApplicationContext application = run(propertiesOf(group))) {
				RedLockClient client = application.getBean(RedLockClient.class);
				client.lock("before").waitFor(LONG).acquire().close();
				group.primary().kill();
				client.lock("after").waitFor(Duration.ofMinutes(2)).acquire().close();
				assertThat(group.sentinels()).map(MasterProbe::denials).containsOnly("*0");
			}
		}
	}

	private static void createUsers(RedisGroup group, int servers) throws IOException {
		String[] forServers = ruleFor("`replicated: true`").replaceFirst("user", "ACL SETUSER").split(" ");
		String[] forSentinels = rule("discovery").replaceFirst("user", "ACL SETUSER").split(" ");
		for (int i = 0; i < servers; i++) {
			MasterProbe.of(group.server(i)).command(forServers);
		}
		group.sentinels().forEach((sentinel) -> sentinel.command(forSentinels));
	}

	private static String[] propertiesOf(RedisGroup group) {
		return new String[] { "redlock.nodes[0].sentinel.master=" + RedisGroup.NAME,
				"redlock.nodes[0].sentinel.username=discovery", "redlock.nodes[0].sentinel.password=" + PASSWORD,
				"redlock.nodes[0].sentinel.nodes=" + group.sentinelNodes(), "redlock.recovery.quarantine=300ms",
				"redlock.node-timeout=1s" };
	}

	private static void handOver(String... node) {
		try (ConfigurableApplicationContext one = run(node); ConfigurableApplicationContext other = run(node)) {
			Lease lease = one.getBean(RedLockClient.class).lock("a").waitFor(LONG).acquire();
			RedLockClient contender = other.getBean(RedLockClient.class);
			CompletableFuture<Lease> next = contender.lock("a").waitFor(LONG).acquireAsync();
			await().ignoreExceptionsInstanceOf(QuorumUnavailableException.class)
				.until(() -> contender.inspect("a").orElseThrow().waiting() == 1);
			lease.renew();
			lease.close();
			next.join().close();
		}
	}

	private static void awaitAllMasters(ConfigurableApplicationContext application) {
		await().atMost(LONG)
			.until(() -> application.getBean(QuorumLocks.class)
				.checkMasters()
				.join()
				.stream()
				.allMatch((master) -> master.condition() == Condition.UP));
	}

	private static String rule(String user) throws IOException {
		List<String> rules = Files.readAllLines(DOCUMENT)
			.stream()
			.filter((line) -> line.startsWith("user " + user + " on "))
			.toList();
		assertThat(rules).hasSize(1);
		return rules.get(0).replace(">PASSWORD", ">" + PASSWORD);
	}

	private static String ruleFor(String topology) throws IOException {
		return rule("redlock") + " "
				+ Files.readString(DOCUMENT).replaceAll("(?s).*" + topology + ": add `([^`]+)`.*", "$1");
	}

	// up to Redis 6.2, subcommands are counted with their command
	private static long calls(RedisMaster master, String command) {
		MasterProbe probe = MasterProbe.of(master);
		return Math.max(probe.calls(command), probe.calls(command.replaceFirst("\\|.*", "")));
	}

	private static ConfigurableApplicationContext run(String[] node) {
		return new SpringApplicationBuilder(RedLockAutoConfiguration.class).web(WebApplicationType.NONE)
			.properties("redlock.nodes[0].username=redlock", "redlock.nodes[0].password=" + PASSWORD)
			.properties(node)
			.run();
	}

	private static ConfigurableApplicationContext run(RedisMasters masters) {
		return new SpringApplicationBuilder(RedLockAutoConfiguration.class).web(WebApplicationType.NONE)
			.properties("redlock.nodes=" + masters.nodes().replace("redis://", "redis://redlock:s3c%40r%25t@"),
					"redlock.recovery.quarantine=300ms", "redlock.node-timeout=1s")
			.run();
	}

}
