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

package io.github.redlock.quorum;

import java.time.Duration;

import io.github.redlock.Lease;
import io.github.redlock.RedLockClient;
import io.github.redlock.rlock.RedissonRedLocks;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.redisson.api.RFuture;
import org.redisson.api.RLock;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests for attempts of one thread on an {@link RLock}, which share the first lease.
 */
class SharedAttemptTests {

	private final PausedWorld world = new PausedWorld();

	@ParameterizedTest
	@ValueSource(ints = { 1, 2, 3, 4, 5, 6 })
	void allEndEvenIfTheLeaseExpiresWhileOneIsCancelled(int read) {
		QuorumLocks locks = this.world.process();
		RedLockClient client = new QuorumRedLockClient(locks, new LockOptions(PausedWorld.LEASE, Duration.ZERO));
		Lease held = client.lock("a").acquire();
		RLock lock = new RedissonRedLocks(client, locks).get("a");
		RFuture<Void> first = lock.lockAsync();
		RFuture<Void> cancelled = lock.lockAsync();
		RFuture<Void> last = lock.lockAsync();
		first.thenRun(() -> {
			cancelled.cancel(false);
			this.world.pauseAt(read, PausedWorld.LEASE);
		});
		held.closeAsync();
		this.world.run(Duration.ofMinutes(1));
		assertThat(last.toCompletableFuture()).isCompleted();
	}

}
