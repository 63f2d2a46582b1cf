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
import java.util.stream.IntStream;
import java.util.stream.Stream;

import io.github.redlock.quorum.master.AcquireReply;
import io.github.redlock.redisson.MasterAddress;
import io.github.redlock.redisson.MasterCredentials;
import io.github.redlock.redisson.RedissonMasters;
import io.github.redlock.redisson.RedissonSettings;
import io.github.redlock.redisson.Topology;
import io.github.redlock.test.RedisMaster;
import io.github.redlock.test.RedisMasters;
import org.jspecify.annotations.Nullable;

import static org.awaitility.Awaitility.await;

/**
 * A Redis Cluster with three shards and a replica of each.
 */
final class RedisCluster implements AutoCloseable {

	private static final int SHARDS = 3;

	private static final int SLOTS = 16_384;

	private static final Duration LONG = Duration.ofSeconds(30);

	private final RedisMasters nodes;

	/**
	 * Start a cluster.
	 * @param config additional lines for the configuration of each node
	 */
	RedisCluster(String... config) {
		this.nodes = RedisMasters
			.start(2 * SHARDS,
					Stream.concat(Stream.of("cluster-enabled yes", "cluster-node-timeout 1000",
							"repl-diskless-sync yes", "repl-diskless-sync-delay 0"), Stream.of(config))
						.toArray(String[]::new));
		for (int i = 0; i < 2 * SHARDS; i++) {
			probe(i).command("CLUSTER", "SET-CONFIG-EPOCH", Integer.toString(i + 1));
			probe(i).command("CLUSTER", "MEET", "127.0.0.1", Integer.toString(this.nodes.get(0).port()));
		}
		for (int i = 0; i < SHARDS; i++) {
			assignSlots(this.nodes.get(i), i, SHARDS);
		}
		for (int i = 0; i < SHARDS; i++) {
			replicate(this.nodes.get(SHARDS + i), this.nodes.get(i));
		}
		awaitReplicas();
	}

	static void assignSlots(RedisMaster primary, int shard, int shards) {
		Stream<String> slots = IntStream.range(SLOTS * shard / shards, SLOTS * (shard + 1) / shards)
			.mapToObj(Integer::toString);
		MasterProbe.of(primary).command(Stream.concat(Stream.of("CLUSTER", "ADDSLOTS"), slots).toArray(String[]::new));
	}

	static void replicate(RedisMaster replica, RedisMaster primary) {
		String id = id(primary);
		await().atMost(LONG).until(() -> MasterProbe.of(replica).command("CLUSTER", "REPLICATE", id).equals("+OK"));
	}

	/**
	 * Connect to a cluster without a client, whose polls would interfere with a test.
	 */
	static RedissonMasters connect(String address, Duration quarantine) {
		Duration timeout = Duration.ofSeconds(5);
		return new RedissonMasters(
				List.of(new MasterAddress("cluster", List.of(address), Topology.CLUSTER, null,
						() -> new MasterCredentials(null, null), 0, null)),
				new RedissonSettings("lock:", timeout, LONG, quarantine, timeout, false, "test"));
	}

	/**
	 * Inspect a lock until the cluster replies: the connection may lead to a former
	 * primary, or be closed since no replica follows.
	 */
	static AcquireReply firstReply(RedissonMasters masters) {
		return await().atMost(LONG)
			.ignoreExceptions()
			.until(() -> masters.nodes().get(0).inspect("key").toCompletableFuture().join().reply(), (reply) -> true);
	}

	void awaitReplicas() {
		await().atMost(LONG)
			.until(() -> running().stream()
				.allMatch((node) -> MasterProbe.of(node).command("CLUSTER", "INFO").contains("cluster_state:ok")));
		await().atMost(LONG)
			.until(() -> owner() != null
					&& MasterProbe.of(owner()).command("INFO", "replication").contains("state=online"));
	}

	private MasterProbe probe(int index) {
		return MasterProbe.of(this.nodes.get(index));
	}

	private static String id(RedisMaster node) {
		return MasterProbe.of(node).command("CLUSTER", "MYID");
	}

	private List<RedisMaster> running() {
		List<RedisMaster> running = new ArrayList<>();
		this.nodes.forEach((node) -> {
			if (node.isRunning()) {
				running.add(node);
			}
		});
		return running;
	}

	/**
	 * Return an address from which clients discover the whole cluster.
	 * @return the address of a node that does not store the locks
	 */
	String endpoint() {
		RedisMaster owner = owner();
		return running().stream()
			.filter((node) -> node != owner)
			.findFirst()
			.map((node) -> "127.0.0.1:" + node.port())
			.orElseThrow();
	}

	/**
	 * Return the primary of the shard that stores the locks.
	 * @return the node, or {@code null} during a failover
	 */
	@Nullable RedisMaster owner() {
		return running().stream()
			.filter((node) -> MasterProbe.of(node).command("EXISTS", "{redlock}").startsWith(":")
					&& MasterProbe.of(node).command("INFO", "replication").contains("role:master"))
			.findFirst()
			.orElse(null);
	}

	/**
	 * Move the slot of the locks to another shard.
	 */
	void moveSlot() {
		moveSlotTo(primaryOtherThan(owner()));
	}

	private RedisMaster primaryOtherThan(RedisMaster excluded) {
		return running().stream()
			.filter((node) -> node != excluded
					&& MasterProbe.of(node).command("INFO", "replication").contains("role:master"))
			.findFirst()
			.orElseThrow();
	}

	/**
	 * Move one key to another shard, where it is lost, and then cancel the migration.
	 * @param key the key
	 * @param beforeCancellation runs while the migration is in progress
	 */
	void loseInCancelledMigration(String key, Runnable beforeCancellation) {
		RedisMaster source = owner();
		RedisMaster target = primaryOtherThan(source);
		String slot = beginMigration(source, target);
		migrate(key, source, target);
		MasterProbe.of(target).command("FLUSHALL");
		try {
			beforeCancellation.run();
		}
		finally {
			Stream.of(source, target)
				.forEach((node) -> MasterProbe.of(node).command("CLUSTER", "SETSLOT", slot, "STABLE"));
		}
	}

	private static String beginMigration(RedisMaster source, RedisMaster target) {
		String slot = MasterProbe.of(source).command("CLUSTER", "KEYSLOT", "{redlock}").substring(1);
		MasterProbe.of(target).command("CLUSTER", "SETSLOT", slot, "IMPORTING", id(source));
		MasterProbe.of(source).command("CLUSTER", "SETSLOT", slot, "MIGRATING", id(target));
		return slot;
	}

	private static void migrate(String key, RedisMaster source, RedisMaster target) {
		MasterProbe.of(source)
			.command("MIGRATE", "127.0.0.1", Integer.toString(target.port()), key, "0", "1000", "REPLACE");
	}

	void moveSlotTo(RedisMaster target) {
		RedisMaster source = owner();
		String slot = beginMigration(source, target);
		// a random key of this server belongs to the slot, since nobody else uses the
		// cluster
		String key = MasterProbe.of(source).command("RANDOMKEY");
		while (!key.isEmpty() && !key.equals("$-1") && !key.equals("null")) {
			migrate(key, source, target);
			key = MasterProbe.of(source).command("RANDOMKEY");
		}
		for (RedisMaster node : running()) {
			MasterProbe.of(node).command("CLUSTER", "SETSLOT", slot, "NODE", id(target));
		}
		await().atMost(LONG).until(() -> owner() == target);
	}

	@Override
	public void close() {
		this.nodes.close();
	}

}
