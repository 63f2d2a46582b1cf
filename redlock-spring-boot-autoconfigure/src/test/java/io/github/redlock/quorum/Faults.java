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

import java.util.Comparator;
import java.util.List;

/**
 * Injects faults into the masters and processes of a schedule. At most a minority of the
 * masters fails at a time, including those that do not vote again yet, except in outages.
 * At most a minority loses data, even in outages.
 */
final class Faults {

	private final SimulatedWorld world;

	private final List<SimulatedMaster> masters;

	private final List<SimulatedClient> clients;

	private final int maxFaultyMasters;

	private final long pace;

	private final boolean outages;

	private boolean ended;

	/**
	 * Create faults.
	 * @param world the time and the random numbers
	 * @param masters all masters
	 * @param maxFaultyMasters the maximum number of masters that fail at the same time
	 * @param clients all processes
	 * @param pace the time between faults, in nanoseconds
	 * @param outages whether more masters may fail without losing data
	 */
	Faults(SimulatedWorld world, List<SimulatedMaster> masters, int maxFaultyMasters, List<SimulatedClient> clients,
			long pace, boolean outages) {
		this.world = world;
		this.masters = masters;
		this.maxFaultyMasters = maxFaultyMasters;
		this.clients = clients;
		this.pace = pace;
		this.outages = outages;
	}

	void begin() {
		rotate();
		this.world.after(this.world.between(0, 5 * this.pace), this::pause);
	}

	/**
	 * Let masters fail and recover, a minority at a time.
	 */
	void rotate() {
		this.world.after(this.world.between(0, 5 * this.pace), this::failOrRecover);
	}

	/**
	 * Let a minority of the masters fail, become slow, or be cut off from some processes.
	 */
	void degrade() {
		for (SimulatedMaster master : this.masters.subList(0, this.maxFaultyMasters)) {
			this.world.after(this.world.between(0, 20 * this.pace), () -> degrade(master));
		}
	}

	private void degrade(SimulatedMaster master) {
		switch (this.world.random.nextInt(4)) {
			case 0 -> master.setLatency(this.world.between(0, Simulation.SETTINGS.nodeTimeout().toNanos()));
			case 1 -> this.clients.stream()
				.filter((client) -> this.world.chance(0.5))
				.forEach((client) -> client.cutOffFrom(master));
			default -> fail(master);
		}
	}

	/**
	 * Let the clock of one master keep jumping until the end of the schedule. That of a
	 * new master does so from the start.
	 */
	void makeClockErratic() {
		SimulatedMaster master = any(this.masters);
		if (voting().isEmpty() || (mayLoseVoter() && canSetClock(master))) {
			master.makeClockErratic(this.world.chance(0.5) ? 1 : 0.3);
		}
		else if (!this.ended) {
			this.world.after(this.world.between(0, this.pace), this::makeClockErratic);
		}
	}

	/**
	 * Let some processes pause and have their clocks set. They may also crash, all at
	 * once, as if they shared a machine.
	 * @param victims the processes
	 */
	void disturbOnly(List<SimulatedClient> victims) {
		this.world.after(this.world.between(0, 10 * this.pace), () -> {
			if (this.ended) {
				return;
			}
			List<SimulatedClient> awake = victims.stream().filter((client) -> !client.isPaused()).toList();
			if (this.world.chance(0.05)) {
				awake.forEach(SimulatedClient::crash);
			}
			else if (!awake.isEmpty()) {
				any(awake).disturb();
			}
			disturbOnly(victims);
		});
	}

	/**
	 * Stop injecting faults, and repair the masters.
	 */
	void end() {
		this.ended = true;
		this.clients.forEach(SimulatedClient::cancelPendingPause);
		this.masters.stream().filter(SimulatedMaster::isFaulty).forEach(SimulatedMaster::recover);
	}

	/**
	 * Let a minority of the masters fail permanently, preferably those that do not vote
	 * again yet. One whose clock is erratic belongs to that minority in any case. All
	 * others are then required and reachable.
	 */
	void failMinority() {
		this.clients.forEach(SimulatedClient::makeNetworkReliable);
		this.masters.stream()
			.sorted(Comparator.comparing(SimulatedMaster::isClockErratic)
				.reversed()
				.thenComparing(SimulatedMaster::votes))
			.limit(this.maxFaultyMasters)
			.forEach(this::fail);
	}

	private boolean mayLoseVoter() {
		return voting().size() > this.masters.size() - this.maxFaultyMasters;
	}

	private boolean mayInjectFault() {
		return this.outages || mayLoseVoter();
	}

	private List<SimulatedMaster> voting() {
		return this.masters.stream().filter(SimulatedMaster::votes).toList();
	}

	private void failOrRecover() {
		if (this.ended) {
			return;
		}
		List<SimulatedMaster> faulty = this.masters.stream()
			.filter((master) -> master.isFaulty() || master.isClockWrong())
			.toList();
		List<SimulatedMaster> others = this.masters.stream().filter((master) -> !master.isFaulty()).toList();
		if (!faulty.isEmpty() && (!mayInjectFault() || this.world.chance(0.5))) {
			recover(any(faulty));
		}
		else if (mayLoseVoter()) {
			fail(any(voting()));
		}
		else if (this.outages && !others.isEmpty()) {
			silence(any(others));
		}
		this.world.after(this.world.between(0, 4 * this.pace), this::failOrRecover);
	}

	private void recover(SimulatedMaster master) {
		if (master.isFaulty()) {
			master.recover();
		}
		else if (!master.isClockStepUndetected() && canSetClock(master)) {
			master.correctClock();
		}
	}

	private void fail(SimulatedMaster master) {
		switch (this.world.random.nextInt(6)) {
			case 0 -> master.crash(false);
			case 1 -> master.forget();
			case 2 -> setClock(master);
			default -> silence(master);
		}
	}

	// only a process that has received a reply of the master can detect it
	private boolean canSetClock(SimulatedMaster master) {
		return this.clients.stream().allMatch((client) -> client.wouldDetectStep(master));
	}

	/**
	 * Set the clock of a master by some milliseconds or by years.
	 */
	private void setClock(SimulatedMaster master) {
		if (canSetClock(master)) {
			double millis = Math.pow(10, this.world.random.nextDouble() * 11);
			master.setClock((long) (millis * (this.world.chance(0.7) ? 1000 : -1000)));
		}
	}

	private void silence(SimulatedMaster master) {
		switch (this.world.random.nextInt(3)) {
			case 0 -> master.hang();
			case 1 -> master.crash(true);
			default -> master.refuse();
		}
	}

	private void pause() {
		if (this.ended) {
			return;
		}
		SimulatedClient client = any(this.clients);
		if (!client.isPaused()) {
			client.disturb();
		}
		this.world.after(this.world.between(0, 3 * this.pace), this::pause);
	}

	private <T> T any(List<T> all) {
		return all.get(this.world.random.nextInt(all.size()));
	}

}
