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

package io.github.redlock.redisson;

import java.io.IOException;
import java.nio.charset.StandardCharsets;

import io.github.redlock.autoconfigure.MasterProbe;
import io.github.redlock.test.RedisMasters;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;

import org.springframework.core.io.ClassPathResource;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests for the number of replicas that {@code identity.lua} reports. The output of
 * {@code INFO} is recorded from Redis 8.8 and Valkey 9.1, since older servers lack these
 * features.
 */
class IdentityScriptTests {

	/** Replaces the output of {@code INFO replication} with the argument. */
	private static final String WITH_RECORDED_INFO = """
			local real, recorded = redis, ARGV[1]
			local ARGV, redis = {}, {call = function(command, section)
			  return section == 'replication' and recorded or real.call(command, section)
			end}
			local function identity()
			%s
			end
			return identity()[4]
			""";

	private static final RedisMasters servers = RedisMasters.start(1);

	@AfterAll
	static void stop() {
		servers.close();
	}

	@Test
	void connectionsOfAnAtomicSlotMigrationAreNoReplicas() throws IOException {
		assertThat(replicas("""
				connected_slaves:3
				slave0:ip=127.0.0.1,port=21303,state=online,offset=2007543,lag=0,io-thread=0
				""")).isEqualTo("1");
	}

	@Test
	void replicaThatSynchronizesOverTwoConnectionsCountsOnce() throws IOException {
		assertThat(replicas("""
				connected_slaves:3
				slave0:ip=127.0.0.1,port=21337,state=online,offset=2086032,lag=0,type=replica
				slave1:ip=127.0.0.1,port=21336,state=wait_bgsave,offset=0,lag=0,type=rdb-channel
				slave2:ip=127.0.0.1,port=21336,state=bg_transfer,offset=0,lag=0,type=main-channel
				""")).isEqualTo("2");
	}

	private static String replicas(String info) throws IOException {
		String script = new ClassPathResource("identity.lua", LockScript.class)
			.getContentAsString(StandardCharsets.UTF_8);
		return MasterProbe.of(servers.get(0))
			.command("EVAL", WITH_RECORDED_INFO.formatted(script), "0", info.replace("\n", "\r\n"));
	}

}
