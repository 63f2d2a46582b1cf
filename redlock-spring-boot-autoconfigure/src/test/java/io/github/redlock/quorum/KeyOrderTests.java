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
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests that the order of the keys does not matter to the callers of a process, such as
 * transfers between two accounts in both directions.
 */
class KeyOrderTests {

	private static final Duration MOMENT = Duration.ofMillis(1);

	private static final LockOptions PATIENT = new LockOptions(PausedWorld.LEASE, Duration.ofMinutes(1));

	private final PausedWorld world = new PausedWorld();

	private final QuorumLocks process = this.world.process();

	@Test
	void passesTheLockOnToACallerThatListsTheKeysInAnotherOrder() {
		Lease holder = acquire(this.process, "a,b", PATIENT).join();
		CompletableFuture<Lease> next = acquire(this.process, "b,a", PATIENT);
		int requests = this.world.requests();
		release(holder);
		assertThat(next).isCompleted();
		assertThat(this.world.requests()).isEqualTo(requests);
		assertThat(next.join().keys()).containsExactly("b", "a");
		assertThat(next.join().token()).isGreaterThan(holder.token());
		release(next.join());
		assertThat(this.world.leftovers()).isEmpty();
	}

	@Test
	void cancelledCallerPassesOnTheLockThatItsRoundWins() {
		this.world.slowDownMaster(MOMENT.multipliedBy(10));
		int requests = this.world.requests();
		CompletableFuture<Lease> first = acquire(this.process, "a,b", PATIENT);
		CompletableFuture<Lease> next = acquire(this.process, "b,a", PATIENT);
		assertThat(first.cancel(false)).isTrue();
		this.world.run(MOMENT.multipliedBy(50));
		assertThat(next).isCompletedWithValueMatching(Lease::isValid);
		assertThat(this.world.requests()).isEqualTo(requests + 1);
	}

	@ParameterizedTest
	@CsvSource(delimiter = ' ', value = { "a,b a", "a,b b,c", "a,b c,b,a", "a,a a,b" })
	void doesNotPassTheLockOnToACallerWithOtherKeys(String held, String keys) {
		Lease holder = acquire(this.process, held, PATIENT).join();
		String owner = this.world.holder("a");
		CompletableFuture<Lease> next = acquire(this.process, keys, PATIENT);
		release(holder);
		assertThat(next).isCompleted();
		assertThat(keys.split(",")).extracting(this.world::holder).doesNotContainNull().doesNotContain(owner);
	}

	@ParameterizedTest
	@ValueSource(strings = { "a,b", "b,a" })
	void processKeepsItsPlaceIfTheFirstCallerGivesUp(String keysOfNext) {
		Lease elsewhere = acquire(this.world.process(), "b", PATIENT).join();
		// both callers queue behind this one, so they arrive before the ticket is taken
		Lease here = acquire(this.process, "a", PATIENT).join();
		CompletableFuture<Lease> first = acquire(this.process, "a,b", PATIENT.withWaitFor(Duration.ofMillis(50)));
		CompletableFuture<Lease> next = acquire(this.process, keysOfNext, PATIENT);
		release(here);
		CompletableFuture<Lease> laterProcess = acquire(this.world.process(), "a,b", PATIENT);
		this.world.run(Duration.ofMillis(100));
		assertThat(first).isCompletedExceptionally();
		release(elsewhere);
		assertThat(laterProcess).isNotDone();
		assertThat(next).isCompleted();
	}

	private CompletableFuture<Lease> acquire(QuorumLocks process, String keys, LockOptions options) {
		CompletableFuture<Lease> lease = process.acquireAsync(List.of(keys.split(",")), options);
		this.world.run(MOMENT);
		return lease;
	}

	private void release(Lease lease) {
		lease.closeAsync();
		this.world.run(MOMENT);
	}

}
