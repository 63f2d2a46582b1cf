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
import io.github.redlock.LockBusyException;
import io.github.redlock.QuorumUnavailableException;
import io.github.redlock.QuorumUnavailableException.Reason;
import org.assertj.core.api.ThrowableAssertAlternative;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests for what a caller reports if its process is too busy to begin its next round.
 */
class LimiterTimeoutTests {

	private static final LockOptions BRIEFLY = new LockOptions(PausedWorld.LEASE, Duration.ofSeconds(1));

	private static final LockOptions PATIENT = BRIEFLY.withWaitFor(Duration.ofMinutes(1));

	private static final List<String> KEY = List.of("a");

	private static final String NOT_ASKED = "The masters could not be asked";

	private final PausedWorld world = new PausedWorld();

	@Test
	void reportsTheOverloadIfNoRoundHasBegun() {
		QuorumLocks locks = this.world.process();
		this.world.exhaustLimiter(locks);
		assertThatFailure(locks.acquireAsync(KEY, BRIEFLY)).isInstanceOf(QuorumUnavailableException.class)
			.withMessageStartingWith(NOT_ASKED)
			.hasFieldOrPropertyWithValue("reason", Reason.OVERLOADED);
		assertThat(this.world.requests()).isZero();
	}

	@Test
	void reportsTheHolderThatTheLastRoundHasFound() {
		this.world.process().acquireAsync(KEY, PATIENT).join();
		assertThatFailure(acquireJustBeforeOverload()).isInstanceOf(LockBusyException.class)
			.withMessageContaining("is held elsewhere");
	}

	@Test
	void doesNotReportAFreeLockAsBusyBecauseOfACrashedProcess() {
		Lease holder = this.world.process().acquireAsync(KEY, PATIENT).join();
		this.world.queueCrashedProcess("a");
		this.world.run(Duration.ofMillis(1));
		holder.closeAsync();
		assertThatFailure(acquireJustBeforeOverload()).isInstanceOf(QuorumUnavailableException.class)
			.withMessageStartingWith(NOT_ASKED)
			.hasFieldOrPropertyWithValue("reason", Reason.OVERLOADED);
	}

	@Test
	void reportsALockAsBusyThatIsReservedForAProcessWithSeveralKeys() {
		this.world.process().acquireAsync(List.of("b"), PATIENT).join();
		this.world.process().acquireAsync(List.of("a", "b"), PATIENT);
		this.world.run(Duration.ofMillis(10));
		assertThatFailure(acquireJustBeforeOverload()).isInstanceOf(LockBusyException.class)
			.withMessageContaining("reserved");
	}

	@Test
	void reportsTheOutageThatTheLastRoundHasFound() {
		this.world.slowDownMaster(Duration.ofMinutes(1));
		assertThatFailure(acquireJustBeforeOverload()).isInstanceOf(QuorumUnavailableException.class)
			.withMessageStartingWith("No quorum")
			.hasFieldOrPropertyWithValue("reason", Reason.NO_QUORUM);
	}

	private CompletableFuture<Lease> acquireJustBeforeOverload() {
		QuorumLocks locks = this.world.process();
		CompletableFuture<Lease> caller = locks.acquireAsync(KEY, BRIEFLY);
		this.world.exhaustLimiter(locks);
		return caller;
	}

	private ThrowableAssertAlternative<?> assertThatFailure(CompletableFuture<Lease> caller) {
		this.world.run(Duration.ofMillis(1200));
		return assertThat(caller).failsWithin(Duration.ZERO).withThrowableThat().havingCause();
	}

}
