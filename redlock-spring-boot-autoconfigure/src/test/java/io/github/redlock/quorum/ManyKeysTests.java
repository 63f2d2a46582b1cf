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
import java.util.AbstractList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

import io.github.redlock.Lease;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests that the work for a waiting caller is linear in the number of its keys. It runs
 * on the event loop, where it delays renewals.
 */
class ManyKeysTests {

	private static final int KEYS = 1000;

	/** Quadratic work would read each key 500 times. */
	private static final int MAX_READS_PER_KEY = 100;

	private static final LockOptions PATIENT = new LockOptions(PausedWorld.LEASE, Duration.ofMinutes(1));

	private final PausedWorld world = new PausedWorld();

	private final QuorumLocks process = this.world.process();

	private final CountingKeys keys = new CountingKeys();

	@Test
	void succeedsAHolderInLinearTime() {
		Lease holder = this.process.acquireAsync(new CountingKeys(), PATIENT).join();
		CompletableFuture<Lease> next = this.process.acquireAsync(this.keys, PATIENT);
		holder.closeAsync();
		assertThat(next).isCompleted();
		assertThat(this.keys.reads / KEYS).isBetween(1, MAX_READS_PER_KEY);
	}

	@Test
	void givesUpBehindAWaitingCallerInLinearTime() {
		waitForAnotherProcess();
		assertThat(this.process.acquireAsync(this.keys, PATIENT.withWaitFor(Duration.ZERO))).isCompletedExceptionally();
		assertThat(this.keys.reads / KEYS).isBetween(1, MAX_READS_PER_KEY);
	}

	@Test
	void succeedsACancelledCallerInLinearTime() {
		CompletableFuture<Lease> first = waitForAnotherProcess();
		this.process.acquireAsync(this.keys, PATIENT);
		first.cancel(false);
		assertThat(this.keys.reads / KEYS).isBetween(1, MAX_READS_PER_KEY);
	}

	private CompletableFuture<Lease> waitForAnotherProcess() {
		assertThat(this.world.process().acquireAsync(List.of("key:0"), PATIENT)).isCompleted();
		return this.process.acquireAsync(new CountingKeys(), PATIENT);
	}

	private static final class CountingKeys extends AbstractList<String> {

		private int reads;

		@Override
		public String get(int index) {
			this.reads++;
			return "key:" + index;
		}

		@Override
		public int size() {
			return KEYS;
		}

	}

}
