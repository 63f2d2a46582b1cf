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
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;

import io.github.redlock.Lease;
import io.github.redlock.QuorumUnavailableException;
import io.github.redlock.RedLockClient;
import io.github.redlock.quorum.master.AcquireReply;
import io.github.redlock.quorum.master.LockNode;
import io.github.redlock.quorum.master.LockRequest;
import io.github.redlock.quorum.time.Timer;
import io.github.redlock.redisson.RedissonMasters;
import io.github.redlock.test.RedisMaster;
import io.github.redlock.test.RedisMasters;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Configuration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.awaitility.Awaitility.await;

/**
 * Tests for a Redis Cluster as a master, configured by a single endpoint.
 */
@Tag("slow")
class ClusterTests {

	private static final Duration LONG = Duration.ofSeconds(30);

	private static final Duration QUARANTINE = Duration.ofSeconds(3);

	private static final RedisCluster cluster = new RedisCluster();

	private final List<ConfigurableApplicationContext> instances = new ArrayList<>();

	@AfterEach
	void closeInstances() {
		this.instances.forEach(ConfigurableApplicationContext::close);
	}

	@AfterAll
	static void stop() {
		cluster.close();
	}

	private RedLockClient instance(String... properties) {
		ConfigurableApplicationContext instance = new SpringApplicationBuilder(Application.class)
			.web(WebApplicationType.NONE)
			.properties("redlock.nodes[0].cluster.nodes=" + cluster.endpoint(),
					"redlock.recovery.quarantine=" + QUARANTINE, "redlock.lease=2s", "redlock.node-timeout=500ms")
			.properties(properties)
			.run();
		this.instances.add(instance);
		return instance.getBean(RedLockClient.class);
	}

	@Test
	void excludesOtherInstancesAndNotifiesThemOfTheRelease() throws Exception {
		RedLockClient one = instance();
		RedLockClient other = instance();
		Lease lease = one.lock("orders:7", "{stock}:3").waitFor(LONG).acquire();
		assertBusy(other, "{stock}:3");
		lease.close();
		List<Duration> handOvers = new ArrayList<>();
		for (int i = 0; i < 5; i++) {
			handOvers.add(handOver(one, other));
		}
		// a caller that is not notified asks again after a second
		assertThat(handOvers).anyMatch((time) -> time.compareTo(Duration.ofMillis(300)) < 0);
		assertThat(MasterProbe.of(cluster.owner()).command("EXISTS", "redlock:token:lock:{redlock}:orders:7"))
			.isEqualTo(":1");
	}

	// the client may still be connecting; only its first attempt with a quorum counts
	static void assertBusy(RedLockClient client, String key) {
		Optional<Lease> lease = awaitQuorum().until(client.lock(key)::tryAcquire, (decided) -> true);
		assertThat(lease).isEmpty();
	}

	private static ConditionFactory awaitQuorum() {
		return await().atMost(LONG).ignoreExceptionsInstanceOf(QuorumUnavailableException.class);
	}

	private static Duration handOver(RedLockClient one, RedLockClient other) throws Exception {
		Lease lease = one.lock("orders:7").waitFor(LONG).acquire();
		var next = other.lock("orders:7").waitFor(LONG).acquireAsync();
		awaitQuorum().untilAsserted(() -> assertThat(one.inspect("orders:7").orElseThrow().waiting()).isOne());
		long start = System.nanoTime();
		lease.close();
		next.get().close();
		return Duration.ofNanos(System.nanoTime() - start);
	}

	@Test
	void failoverStartsAQuarantineAndPreservesExclusion() throws Exception {
		RedLockClient one = instance();
		RedLockClient other = instance();
		handOver(one, other);
		Lease lease = one.lock("failover").waitFor(LONG).acquire();
		RedisMaster former = cluster.owner();
		long start = System.nanoTime();
		former.kill();
		await().atMost(LONG).until(() -> cluster.owner() != null);
		long promoted = System.nanoTime();
		// as a supervisor does: a primary votes only while a replica follows it
		former.start();
		Lease next = other.lock("failover").waitFor(LONG).acquire();
		assertThat(lease.isValid()).isFalse();
		Duration time = Duration.ofNanos(System.nanoTime() - start);
		assertThat(Duration.ofNanos(System.nanoTime() - promoted)).isGreaterThan(QUARANTINE);
		System.out.printf("Without locks after a failover of a cluster: %d ms, 3000 of them in quarantine%n",
				time.toMillis());
		next.close();
		await().atMost(LONG).until(() -> MasterProbe.of(cluster.owner()).subscribedProcesses() > 0);
		cluster.awaitReplicas();
	}

	@Test
	void findsThePromotedPrimaryIfTheOnlyConfiguredNodeIsDown() {
		RedisMaster former = cluster.owner();
		RedLockClient redLock = instance("redlock.nodes[0].cluster.nodes=127.0.0.1:" + former.port());
		redLock.lock("served").waitFor(LONG).run(() -> {
		});
		former.kill();
		await().atMost(LONG).until(() -> cluster.owner() != null);
		try {
			await().atMost(LONG)
				.untilAsserted(() -> assertThatExceptionOfType(QuorumUnavailableException.class)
					.isThrownBy(() -> redLock.lock("served").waitFor(Duration.ZERO).acquire())
					.withMessageContaining("no replica seems to follow"));
		}
		finally {
			former.start();
			cluster.awaitReplicas();
		}
	}

	@Test
	void slotMigrationStartsAQuarantineAndPreservesExclusion() {
		RedLockClient one = instance();
		RedLockClient other = instance();
		Lease lease = one.lock("moved").waitFor(LONG).acquire();
		long start = System.nanoTime();
		cluster.moveSlot();
		Lease next = other.lock("moved").waitFor(LONG).acquire();
		assertThat(lease.isValid()).isFalse();
		Duration time = Duration.ofNanos(System.nanoTime() - start);
		assertThat(time).isGreaterThan(QUARANTINE);
		System.out.printf("Without locks after a slot has moved: %d ms, 3000 of them in quarantine%n", time.toMillis());
		next.close();
	}

	@Test
	void cancelledMigrationStartsOneQuarantineAndPreservesExclusion() {
		RedLockClient one = instance();
		RedLockClient other = instance();
		awaitQuorum().until(() -> other.inspect("cancelled").isEmpty());
		Lease lease = one.lock("cancelled").waitFor(LONG).acquire();
		cluster.loseInCancelledMigration("lock:{redlock}:cancelled",
				() -> assertThatExceptionOfType(QuorumUnavailableException.class)
					.isThrownBy(() -> other.inspect("cancelled")));
		long cancelled = System.nanoTime();
		Lease next = other.lock("cancelled").waitFor(LONG).acquire();
		assertThat(lease.isValid()).isFalse();
		assertThat(Duration.ofNanos(System.nanoTime() - cancelled)).isBetween(QUARANTINE.minusMillis(500),
				QUARANTINE.multipliedBy(2));
		next.close();
	}

	// the other shard may have lost locks in a failover, although it has never voted
	@Test
	void slotThatReturnsToItsFormerShardStartsAQuarantine() {
		instance().lock("votes").waitFor(LONG).acquire().close();
		closeInstances();
		RedisMaster former = cluster.owner();
		try (RedissonMasters masters = connectWithoutPolling()) {
			cluster.moveSlot();
			assertThat(RedisCluster.firstReply(masters)).isInstanceOf(AcquireReply.Recovering.class);
			cluster.moveSlotTo(former);
			assertThat(RedisCluster.firstReply(masters)).isInstanceOf(AcquireReply.Recovering.class);
		}
	}

	@Test
	@Tag("long")
	void subscriptionsReceiveReleasesOfTheNewShardAndFollowTheCommandsThere() {
		try (RedissonMasters masters = connectWithoutPolling()) {
			LockNode master = masters.nodes().get(0);
			AtomicInteger notifications = new AtomicInteger();
			master.subscribeToReleases(List.of("a", "b", "c", "d", "e"), notifications::incrementAndGet);
			await().atMost(LONG).until(() -> notifications.get() == 1);
			MasterProbe former = MasterProbe.of(cluster.owner());
			cluster.moveSlot();
			await().atMost(LONG).until(() -> {
				MasterProbe.of(cluster.owner()).command("PUBLISH", "redisson_lock__channel:lock:{redlock}:a", "0");
				return notifications.get() > 1;
			});
			await().atMost(LONG).until(() -> {
				master.release(new LockRequest(List.of("a"), "owner", LONG, 0, 1), 0, false);
				return former.channels("redisson_lock__channel:*") == 0;
			});
			awaitSubscribedKeys(5);
		}
	}

	@Test
	@Tag("long")
	void subscriptionThatIsCancelledDuringAFailoverDoesNotReturn() {
		try (RedissonMasters masters = connectWithoutPolling()) {
			Timer.Cancellable subscription = masters.nodes().get(0).subscribeToReleases(List.of("a"), () -> {
			});
			awaitSubscribedKeys(1);
			String replication = MasterProbe.of(cluster.owner()).command("INFO", "replication");
			MasterProbe replica = MasterProbe
				.at(Integer.parseInt(replication.replaceAll("(?s).*slave0:[^,]*,port=(\\d+).*", "$1")));
			replica.command("ACL", "SETUSER", "default", "-subscribe");
			long rejected = replica.rejectedCalls("subscribe");
			replica.command("CLUSTER", "FAILOVER");
			await().atMost(LONG).until(() -> replica.rejectedCalls("subscribe") > rejected);
			subscription.cancel();
			masters.nodes().get(0).subscribeToReleases(List.of("b", "c"), () -> {
			});
			replica.command("ACL", "SETUSER", "default", "+subscribe");
			awaitSubscribedKeys(2);
			assertThat(replica.channels("redisson_lock__channel:*:a")).isZero();
			cluster.awaitReplicas();
		}
	}

	// the process counts grants again once the quarantine is confirmed
	@Test
	@Tag("long")
	void quarantineForAClockStepIsConfirmedAfterEarlierGrants() {
		RedLockClient redLock = instance();
		try (RedissonMasters masters = connectWithoutPolling()) {
			LockNode master = masters.nodes().get(0);
			// the second time, the server knows the script, and executes it at once
			for (int i = 0; i < 2; i++) {
				redLock.lock("votes").waitFor(LONG).acquire().close();
				LockRequest request = new LockRequest(List.of("stepped" + i), "owner", QUARANTINE, 0, 1);
				CompletableFuture<AcquireReply> beforeQuarantine = new CompletableFuture<>();
				master.sendTogether(() -> {
					master.acquire(request, 1).thenAccept((timed) -> beforeQuarantine.complete(timed.reply()));
					master.quarantine(Duration.ofSeconds(1)).thenRun(() -> beforeQuarantine.cancel(false));
				});
				assertThat(beforeQuarantine).succeedsWithin(LONG).isInstanceOf(AcquireReply.Granted.class);
				await().atMost(LONG)
					.until(() -> !MasterProbe.of(cluster.owner())
						.command("EXISTS", "redlock:{redlock}:member")
						.equals(":1"));
			}
			redLock.lock("votes").waitFor(LONG).acquire().close();
		}
	}

	// the polls of a client would notice changes of the cluster before Redisson does
	private static RedissonMasters connectWithoutPolling() {
		return RedisCluster.connect("redis://" + cluster.endpoint(), QUARANTINE);
	}

	private static void awaitSubscribedKeys(long expected) {
		await().atMost(LONG)
			.ignoreExceptions()
			.untilAsserted(() -> assertThat(MasterProbe.of(cluster.owner()).channels("redisson_lock__channel:*"))
				.isEqualTo(expected));
	}

	@Test
	void countsAsOneMasterOfAQuorum() {
		try (RedisMasters masters = RedisMasters.start(2)) {
			String[] nodes = { "redlock.nodes[1].address=" + masters.get(0).address(),
					"redlock.nodes[2].address=" + masters.get(1).address() };
			RedLockClient one = instance(nodes);
			RedLockClient other = instance(nodes);
			await().atMost(LONG).until(() -> {
				try (Lease lease = one.lock("votes").waitFor(LONG).acquire()) {
					return MasterProbe.of(cluster.owner()).command("EXISTS", "lock:{redlock}:votes").equals(":1");
				}
			});
			masters.get(0).kill();
			try (Lease lease = one.lock("mixed").waitFor(LONG).acquire()) {
				assertBusy(other, "mixed");
				assertThat(lease.isValid()).isTrue();
			}
		}
	}

	@Configuration(proxyBeanMethods = false)
	@ImportAutoConfiguration(RedLockAutoConfiguration.class)
	static class Application {

	}

}
