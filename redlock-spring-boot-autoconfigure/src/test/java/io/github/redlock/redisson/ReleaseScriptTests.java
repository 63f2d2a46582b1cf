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

import java.time.Duration;
import java.util.List;

import io.github.redlock.autoconfigure.MasterProbe;
import io.github.redlock.quorum.master.AcquireReply;
import io.github.redlock.quorum.master.AcquireReply.AlreadyReleased;
import io.github.redlock.quorum.master.AcquireReply.Granted;
import io.github.redlock.quorum.master.LockNode;
import io.github.redlock.quorum.master.LockRequest;
import io.github.redlock.test.RedisMasters;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests for a release that fails halfway on a real master. Redis does not undo the writes
 * of a script, so their order matters.
 */
class ReleaseScriptTests {

	private static final Duration MINUTE = Duration.ofMinutes(1);

	private static final LockRequest REQUEST = new LockRequest(List.of("key"), "a".repeat(32), MINUTE);

	private final RedisMasters servers = RedisMasters.start(1);

	private final RedissonMasters masters = new RedissonMasters(
			List.of(new MasterAddress(this.servers.get(0).address(), this.servers.get(0).address(), null, null, 0)),
			new RedissonSettings("lock:", Duration.ofSeconds(5), MINUTE, MINUTE, MINUTE, false, "test"));

	private final LockNode node = this.masters.nodes().get(0);

	@AfterEach
	void close() {
		this.masters.close();
		this.servers.close();
	}

	@Test
	void lateRequestIsRefusedEvenIfTheReleaseCouldNotBeAnnounced() {
		assertThat(acquire()).isInstanceOf(Granted.class);
		MasterProbe.of(this.servers.get(0)).command("ACL", "SETUSER", "default", "-publish");
		assertThat(this.node.release(REQUEST, LockNode.ALWAYS_TOMBSTONE, false))
			.completesExceptionallyWithin(Duration.ofSeconds(10));
		assertThat(acquire()).isInstanceOf(AlreadyReleased.class);
	}

	private AcquireReply acquire() {
		return this.node.acquire(REQUEST, 1).toCompletableFuture().join().reply();
	}

}
