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
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests for one of three masters that keeps answering, but never properly.
 */
class ErraticMasterTests {

	private static final LockOptions ONCE = new LockOptions(PausedWorld.LEASE, Duration.ZERO);

	private static final Duration FAST = Duration.ofNanos(200_000);

	private final PausedWorld world = new PausedWorld();

	@BeforeEach
	void addOtherMasters() {
		this.world.addFastMasters();
	}

	@ParameterizedTest
	@ValueSource(ints = { 20, 40, 80 })
	void masterThatCannotKeepUpHasALimitedBacklog(int millisPerRequest) {
		QuorumLocks locks = this.world.process();
		this.world.slowDownMaster(Duration.ofMillis(millisPerRequest));
		for (int i = 0; i < 30_000; i++) {
			assertThat(locks.acquireAsync(List.of("key " + i), ONCE).thenAccept(Lease::closeAsync)).isCompleted();
			this.world.run(Duration.ofMillis(10));
			assertThat(this.world.backlog()).isLessThan(Duration.ofMinutes(1));
		}
		this.world.slowDownMaster(FAST);
		this.world.crashFastMaster();
		CompletableFuture<Lease> free = locks.acquireAsync(List.of("free"), ONCE.withWaitFor(Duration.ofMinutes(1)));
		this.world.run(Duration.ofMinutes(1));
		assertThat(free).isCompleted();
	}

	@Test
	void masterWhoseClockJumpsWithEveryReplyIsPutIntoQuarantine() {
		beginToJump();
		this.world.run(Duration.ofSeconds(1));
		assertThat(this.world.quarantines()).isPositive();
	}

	@Test
	void masterWhoseClockJumpsWithEveryReplyCausesNoFloodOfPolls() {
		beginToJump();
		this.world.run(Duration.ofSeconds(1));
		int before = this.world.inspections();
		this.world.run(Duration.ofSeconds(10));
		assertThat(this.world.inspections() - before).isLessThan(100);
	}

	private void beginToJump() {
		this.world.process();
		this.world.slowDownMaster(FAST);
		this.world.run(Duration.ofSeconds(1));
		this.world.setMasterClockBeforeEachReply(Duration.ofMillis(100));
	}

}
