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

import io.github.redlock.quorum.master.AcquireReply.Granted;
import io.github.redlock.quorum.master.LockRequest;
import io.github.redlock.quorum.round.QuorumSettings;

/**
 * A client that locks the same keys, but knows nothing of the queues, and asks one master
 * after the other. Like {@code RedissonRedLock}, it may have another owner on each
 * master. Like an earlier version of this library, it may have the same.
 */
final class ForeignContender {

	private static final long MILLIS = SimulatedWorld.MILLIS;

	private static final Duration LEASE = Duration.ofSeconds(5);

	private final SimulatedWorld world;

	private final Simulation simulation;

	private final List<SimulatedMaster> masters;

	private final boolean sameOwner;

	private List<String> keys = List.of();

	private int attempts;

	ForeignContender(SimulatedWorld world, Simulation simulation, List<SimulatedMaster> masters) {
		this.world = world;
		this.simulation = simulation;
		this.masters = masters;
		this.sameOwner = world.chance(0.5);
	}

	void work() {
		if (this.simulation.isRunning()) {
			this.attempts++;
			this.keys = this.simulation.habits().anyKey();
			this.world.after(this.world.between(0, 300 * MILLIS), () -> acquire(0, 0));
		}
	}

	private void acquire(int index, int granted) {
		if (index == this.masters.size()) {
			boolean won = granted >= QuorumSettings.majorityOf(this.masters.size());
			this.world.after(won ? this.world.between(0, 50 * MILLIS) : 0, () -> release(0));
			return;
		}
		SimulatedMaster master = this.masters.get(index);
		boolean grants = !master.isFaulty() && master.acquire(request(index), 0) instanceof Granted;
		afterRoundTrip(() -> acquire(index + 1, granted + (grants ? 1 : 0)));
	}

	private void release(int index) {
		if (index == this.masters.size()) {
			work();
			return;
		}
		this.masters.get(index).releaseForeign(request(index));
		afterRoundTrip(() -> release(index + 1));
	}

	private LockRequest request(int index) {
		String owner = "foreign-" + (this.sameOwner ? 0 : index) + ":" + this.attempts;
		return new LockRequest(this.keys, owner, LEASE).withTokens(0);
	}

	private void afterRoundTrip(Runnable step) {
		this.world.after(this.world.between(0, 2 * MILLIS), step);
	}

}
