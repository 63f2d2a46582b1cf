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

import io.github.redlock.quorum.master.AcquireReply;
import io.github.redlock.quorum.master.AcquireReply.Recovering;
import io.github.redlock.quorum.master.AcquireReply.Unreplicated;
import io.github.redlock.redisson.RedissonMasters;
import io.github.redlock.test.RedisMasters;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * Tests for the primary of a shard that finds the records of another one. They move with
 * the slot, which may return to that primary after it has lost locks.
 */
@Tag("slow")
class FormerPrimaryTests {

	private static final Duration QUARANTINE = Duration.ofMinutes(1);

	private static final Duration LONG = Duration.ofSeconds(30);

	private static final String MEMBER = "redlock:{redlock}:member";

	private static final String RECOVERY = "redlock:{redlock}:recovery";

	private final RedisMasters servers = RedisMasters.start(2, "cluster-enabled yes", "cluster-announce-ip 127.0.0.1",
			"repl-diskless-sync yes", "repl-diskless-sync-delay 0");

	private final MasterProbe primary = MasterProbe.of(this.servers.get(0));

	private final RedissonMasters masters;

	FormerPrimaryTests() {
		RedisCluster.assignSlots(this.servers.get(0), 0, 1);
		await().atMost(LONG).until(() -> this.primary.command("CLUSTER", "INFO").contains("cluster_state:ok"));
		this.masters = RedisCluster.connect(this.servers.get(0).address(), QUARANTINE);
	}

	@AfterEach
	void close() {
		this.masters.close();
		this.servers.close();
	}

	@ParameterizedTest
	@CsvSource({ MEMBER + ", former", RECOVERY + ", former 1 0" })
	void primaryWithoutAReplicaRemovesThem(String key, String record) {
		this.primary.command("SET", key, record);
		assertThat(inspect()).isInstanceOf(Unreplicated.class);
		assertThat(this.primary.command("GET", key)).doesNotContain("former");
		addReplica();
		assertWholeQuarantineIsLeft();
	}

	@Test
	void primaryWhoseMemoryIsFullRemovesThem() {
		this.primary.command("SET", MEMBER, "former");
		this.primary.command("CONFIG", "SET", "maxmemory", "1");
		inspect();
		assertThat(this.primary.command("EXISTS", MEMBER)).isEqualTo(":0");
		assertThat(this.primary.command("EXISTS", RECOVERY)).isEqualTo(":1");
	}

	@Test
	void earlierQuarantineDoesNotCountIfAnotherPrimaryHasVotedSince() {
		addReplica();
		this.primary.command("MSET", MEMBER, "former", RECOVERY, expiredQuarantine());
		assertWholeQuarantineIsLeft();
	}

	@Test
	void primaryThatRejectsWritesReportsAQuarantine() {
		addReplica();
		this.primary.command("SET", MEMBER, "former");
		this.primary.command("CONFIG", "SET", "min-replicas-to-write", "2");
		assertWholeQuarantineIsLeft();
		this.primary.command("CONFIG", "SET", "min-replicas-to-write", "0");
		assertWholeQuarantineIsLeft();
	}

	@Test
	void quarantineCountsOnlyOnce() {
		addReplica();
		this.primary.command("SET", RECOVERY, expiredQuarantine());
		assertThat(inspect()).isInstanceOf(AcquireReply.Granted.class);
		assertThat(inspect()).isInstanceOf(AcquireReply.Granted.class);
		// as in a migration that is cancelled after this key has moved
		this.primary.command("DEL", MEMBER);
		assertWholeQuarantineIsLeft();
	}

	private String expiredQuarantine() {
		return this.primary.command("INFO", "replication").replaceAll("(?s).*master_replid:(\\w+).*", "$1 1 0");
	}

	private void addReplica() {
		MasterProbe.of(this.servers.get(1))
			.command("CLUSTER", "MEET", "127.0.0.1", Integer.toString(this.servers.get(0).port()));
		RedisCluster.replicate(this.servers.get(1), this.servers.get(0));
		await().atMost(LONG).until(() -> this.primary.command("INFO", "replication").contains("state=online"));
	}

	private void assertWholeQuarantineIsLeft() {
		assertThat(inspect()).isInstanceOfSatisfying(Recovering.class,
				(reply) -> assertThat(reply.remaining()).isEqualTo(QUARANTINE));
	}

	private AcquireReply inspect() {
		return RedisCluster.firstReply(this.masters);
	}

}
