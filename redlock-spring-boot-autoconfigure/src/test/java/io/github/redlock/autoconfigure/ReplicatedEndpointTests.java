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
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

import io.github.redlock.Lease;
import io.github.redlock.QuorumUnavailableException;
import io.github.redlock.RedLockClient;
import io.github.redlock.scenarios.ServerClocks;
import io.github.redlock.test.RedisMaster;
import io.github.redlock.test.RedisMasters;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import org.springframework.boot.WebApplicationType;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.awaitility.Awaitility.await;

/**
 * Tests for a primary with replicas behind one address, as in many managed services.
 */
@Tag("slow")
class ReplicatedEndpointTests {

	private static final Duration LONG = Duration.ofSeconds(30);

	private static final Duration QUARANTINE = Duration.ofSeconds(3);

	private final RedisMasters servers = RedisMasters.start(3, "repl-diskless-sync yes", "repl-diskless-sync-delay 0");

	private final Cable endpoint = new Cable(this.servers.get(0));

	private final List<ConfigurableApplicationContext> instances = new ArrayList<>();

	ReplicatedEndpointTests() throws IOException {
		follow(this.servers.get(0), this.servers.get(1), this.servers.get(2));
	}

	@AfterEach
	void stop() throws IOException {
		this.instances.forEach(ConfigurableApplicationContext::close);
		this.endpoint.close();
		this.servers.close();
	}

	private static void follow(RedisMaster primary, RedisMaster... replicas) {
		MasterProbe.of(primary).command("REPLICAOF", "NO", "ONE");
		Stream.of(replicas)
			.forEach((replica) -> MasterProbe.of(replica)
				.command("REPLICAOF", "127.0.0.1", Integer.toString(primary.port())));
		await().atMost(LONG)
			.until(() -> MasterProbe.of(primary).command("INFO", "replication").contains("state=online"));
	}

	private RedLockClient instance() {
		return instance(this.endpoint);
	}

	private RedLockClient instance(Cable address, String... properties) {
		ConfigurableApplicationContext instance = new SpringApplicationBuilder(ClusterTests.Application.class)
			.web(WebApplicationType.NONE)
			.properties("redlock.nodes[0].address=" + address.address(), "redlock.nodes[0].replicated=true",
					"redlock.recovery.quarantine=" + QUARANTINE, "redlock.lease=2s", "redlock.node-timeout=500ms")
			.properties(properties)
			.run();
		this.instances.add(instance);
		return instance.getBean(RedLockClient.class);
	}

	@Test
	void crashOfThePrimaryStartsAQuarantineAndPreservesExclusion() throws IOException {
		RedLockClient one = instance();
		RedLockClient other = instance();
		Lease lease = one.lock("held").waitFor(LONG).acquire();
		ClusterTests.assertBusy(other, "held");
		long start = System.nanoTime();
		this.servers.get(0).kill();
		follow(this.servers.get(1), this.servers.get(2));
		this.endpoint.forwardTo(this.servers.get(1));
		assertNextHolderComesAfter(lease, other, start, "crash");
	}

	@Test
	void detectsAPlannedFailoverOnOpenConnections() {
		RedLockClient one = instance();
		RedLockClient other = instance();
		Lease lease = one.lock("held").waitFor(LONG).acquire();
		long start = System.nanoTime();
		this.endpoint.forwardNewConnectionsTo(this.servers.get(1));
		follow(this.servers.get(1), this.servers.get(0), this.servers.get(2));
		assertNextHolderComesAfter(lease, other, start, "planned failover");
	}

	@Test
	void isNotPutIntoQuarantineAgainBecauseTheNewPrimaryHasAnotherClock() throws IOException {
		String[] options = { "repl-diskless-sync yes", "repl-diskless-sync-delay 0" };
		try (ServerClocks clocks = new ServerClocks();
				RedisMasters group = clocks.start(() -> RedisMasters.start(2, options));
				Cable address = new Cable(group.get(0))) {
			Assumptions.assumeTrue(clocks.areSettable(), "there is no C compiler to make clocks that can be set");
			follow(group.get(0), group.get(1));
			clocks.set(group.get(1), Duration.ofSeconds(5));
			RedLockClient client = instance(address, "redlock.nodes[1].address=" + this.servers.get(0).address(),
					"redlock.nodes[2].address=" + this.servers.get(1).address());
			MasterProbe.of(this.servers.get(1)).command("REPLICAOF", "NO", "ONE");
			client.lock("before").waitFor(LONG).run(() -> {
			});
			address.forwardNewConnectionsTo(group.get(1));
			follow(group.get(1), group.get(0));
			MasterProbe primary = MasterProbe.of(group.get(1));
			// at first, it may have the replicated record of the former primary
			String run = primary.command("INFO", "replication").replaceAll("(?s).*master_replid:(\\w+).*", "$1");
			await().atMost(LONG).until(() -> primary.command("GET", "redlock:recovery").startsWith(run));
			await().during(Duration.ofSeconds(2))
				.until(() -> primary.command("GET", "redlock:recovery").matches("(?s).*\\w{40} \\d+ 0 \\d+.*"));
		}
	}

	@Test
	void voteCountsOnlyOnceAReplicaHasAcknowledgedIt() {
		RedLockClient client = instance();
		client.lock("before").waitFor(LONG).acquire().close();
		// the primary still lists them as online, with a lag of less than 10 s
		this.servers.get(1).hang();
		this.servers.get(2).hang();
		assertThatExceptionOfType(QuorumUnavailableException.class).isThrownBy(client.lock("unreplicated")::tryAcquire);
		this.servers.get(1).resume();
		client.lock("after").waitFor(LONG).acquire().close();
	}

	@Test
	void uptimeDoesNotShortenTheQuarantine() {
		MasterProbe primary = MasterProbe.of(this.servers.get(0));
		await().until(() -> primary.uptime().compareTo(QUARANTINE.plusSeconds(1)) > 0);
		primary.command("SET", "redlock:member", "another");
		long start = System.nanoTime();
		instance().lock("first").waitFor(LONG).run(() -> {
		});
		assertThat(Duration.ofNanos(System.nanoTime() - start)).isGreaterThan(QUARANTINE);
	}

	private static void assertNextHolderComesAfter(Lease lease, RedLockClient other, long start, String what) {
		Lease next = other.lock("held").waitFor(LONG).acquire();
		assertThat(lease.isValid()).isFalse();
		Duration time = Duration.ofNanos(System.nanoTime() - start);
		assertThat(time).isGreaterThan(QUARANTINE);
		System.out.printf("Without locks after a %s of a replicated endpoint: %d ms, 3000 of them in quarantine%n",
				what, time.toMillis());
		next.close();
	}

}
