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
import java.util.List;
import java.util.concurrent.CompletableFuture;

import io.github.redlock.Lease;
import io.github.redlock.rlock.RedissonRedLocks;
import org.junit.jupiter.api.Test;
import org.redisson.api.RFuture;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests for callers that wait much longer than any lease, in virtual time.
 */
class LongWaitTests {

	private static final LockOptions PATIENT = new LockOptions(PausedWorld.LEASE, Duration.ofDays(1));

	private final PausedWorld world = new PausedWorld();

	@Test
	@SuppressWarnings("deprecation")
	void redissonRedLockKeepsItsPlaceForAnHour() {
		Lease holder = this.world.process().acquireAsync(List.of("a"), PATIENT).join();
		QuorumLocks locks = this.world.process();
		RFuture<Void> first = new RedissonRedLocks(new QuorumRedLockClient(locks, PATIENT), locks).get("a").lockAsync();
		this.world.run(Duration.ofSeconds(1));
		CompletableFuture<Lease> second = this.world.process().acquireAsync(List.of("a"), PATIENT);
		this.world.run(Duration.ofHours(1));
		holder.closeAsync();
		this.world.run(Duration.ofSeconds(1));
		assertThat(first.toCompletableFuture()).isCompleted();
		assertThat(second).isNotDone();
	}

}
