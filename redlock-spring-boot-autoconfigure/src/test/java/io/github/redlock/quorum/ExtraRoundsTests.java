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
import java.util.concurrent.ExecutionException;

import io.github.redlock.Lease;
import io.github.redlock.LockBusyException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests for the pauses of a caller without a wait time that finds a lock reserved.
 */
class ExtraRoundsTests {

	private static final List<String> KEYS = List.of("a");

	private static final LockOptions PATIENT = new LockOptions(PausedWorld.LEASE, Duration.ofMinutes(1));

	private static final LockOptions ONCE = PATIENT.withWaitFor(Duration.ZERO);

	private final PausedWorld world = new PausedWorld();

	@ParameterizedTest
	@CsvSource({ "10, false", "10, true", "90, false", "90, true" })
	void singleAttemptDoesNotWaitForTheWinnerToFinish(int workMillis, boolean masterCrashes) {
		this.world.addFastMasters();
		if (masterCrashes) {
			this.world.crashFastMaster();
		}
		Lease holder = acquireElsewhere(PATIENT).join();
		CompletableFuture<Lease> winner = acquireElsewhere(PATIENT);
		winner.thenAccept((lease) -> this.world.schedule(lease::close, Duration.ofMillis(workMillis)));
		this.world.run(Duration.ofMillis(1));
		holder.close();
		CompletableFuture<Lease> attempt = acquireElsewhere(ONCE);
		assertThat(attempt).isNotDone();
		this.world.run(Duration.ofSeconds(1));
		assertThat(winner).isCompleted();
		assertThat(attempt).failsWithin(Duration.ZERO)
			.withThrowableOfType(ExecutionException.class)
			.withCauseInstanceOf(LockBusyException.class);
	}

	@Test
	void singleAttemptBacksOffDuringTheReservationOfACrashedProcess() {
		Lease holder = acquireElsewhere(PATIENT).join();
		this.world.queueCrashedProcess("a", Duration.ofMillis(100));
		this.world.run(Duration.ofMillis(1));
		holder.close();
		int before = this.world.requests();
		CompletableFuture<Lease> attempt = acquireElsewhere(ONCE);
		this.world.run(Duration.ofMillis(101));
		assertThat(attempt).isCompleted();
		assertThat(this.world.requests() - before).isLessThanOrEqualTo(7);
	}

	private CompletableFuture<Lease> acquireElsewhere(LockOptions options) {
		return this.world.process().acquireAsync(KEYS, options);
	}

}
