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
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

import io.github.redlock.quorum.round.QuorumSettings;
import org.jspecify.annotations.Nullable;

/**
 * One schedule of masters, processes and faults of a minority, all from one seed. The
 * promises are checked after every step.
 */
final class Simulation {

	static final Duration MAX_LEASE = Duration.ofSeconds(5);

	static final QuorumSettings SETTINGS = new QuorumSettings(Duration.ofMillis(20), Duration.ofMillis(5),
			Duration.ofMillis(100), MAX_LEASE);

	private static final long MILLIS = SimulatedWorld.MILLIS;

	static final long BUSY_TIME = 8_000 * MILLIS;

	private static final long MINUTE = 60_000 * MILLIS;

	/** The duration of a command on a loaded master. */
	private static final long COST = MILLIS;

	private final long seed;

	private final SimulatedWorld world;

	private final Setting setting;

	/** Whether a minority of the masters fails although the setting has no faults. */
	private final boolean degraded;

	private final Habits habits;

	private final Promises promises;

	private final Faults faults;

	private final List<SimulatedMaster> masters = new ArrayList<>();

	private final List<SimulatedClient> clients = new ArrayList<>();

	private boolean running = true;

	/**
	 * Create a schedule.
	 * @param seed the seed
	 * @param requested the setting
	 * @param bug the bug to plant, or {@code null}
	 */
	Simulation(long seed, Setting requested, @Nullable PlantedBug bug) {
		this.seed = seed;
		this.world = new SimulatedWorld(seed);
		this.degraded = (requested == Setting.DEGRADED);
		Setting setting = !this.degraded ? requested : this.world.chance(0.5) ? Setting.CALM : Setting.MIXED;
		this.setting = setting;
		boolean fastClock = (setting == Setting.FAST_MASTERS);
		this.habits = new Habits(setting, this.world, seed);
		this.promises = new Promises(setting, this.degraded, this.habits, this.world, this.masters);
		int size = this.world.chance(0.8) ? 3 : 5;
		int others = (setting == Setting.TWO_LISTS) ? 1 : 0;
		for (int i = 0; i < size + others; i++) {
			this.masters.add(new SimulatedMaster(this.world, this.promises, bug, fastClock));
		}
		if (setting == Setting.LOADED) {
			this.masters.forEach((master) -> master.setCommandTime(COST));
		}
		if (!setting.hasFaults() || (setting != Setting.NEW_MASTERS && this.world.chance(0.7))) {
			this.masters.forEach(SimulatedMaster::completeInstallation);
		}
		int processes = this.habits.chooseProcesses();
		for (int i = 0; i < processes; i++) {
			this.clients.add(process(size, bug));
		}
		if (setting == Setting.USUAL && this.world.chance(0.5)) {
			this.world.after(this.world.between(0, BUSY_TIME / 2), () -> startAnother(size, bug));
		}
		this.faults = new Faults(this.world, this.masters, size - QuorumSettings.majorityOf(size), this.clients,
				(setting == Setting.NEW_MASTERS) ? 10 * MILLIS : 100 * MILLIS, setting == Setting.OUTAGES);
	}

	private SimulatedClient process(int size, @Nullable PlantedBug bug) {
		int number = this.clients.size();
		return new SimulatedClient(this.world, this, list(number, size, bug), number, bug);
	}

	/**
	 * Start another process as soon as it does not have to detect a clock step of a
	 * master itself, which it could not.
	 */
	private void startAnother(int size, @Nullable PlantedBug bug) {
		if (!this.running) {
			return;
		}
		if (this.masters.stream().anyMatch(SimulatedMaster::isClockStepUndetected)) {
			this.world.after(10 * MILLIS, () -> startAnother(size, bug));
			return;
		}
		SimulatedClient client = process(size, bug);
		this.clients.add(client);
		client.work();
	}

	private List<SimulatedMaster> list(int process, int size, @Nullable PlantedBug bug) {
		if (process % 2 == 0) {
			return this.masters.subList(0, size);
		}
		boolean replaced = (bug == PlantedBug.MASTER_REPLACED);
		return this.masters.subList(replaced ? 1 : 0, this.masters.size());
	}

	/**
	 * Run the schedule.
	 * @return the numbers of leases and rounds
	 * @throws AssertionError if a promise is broken, or anything else fails
	 */
	Promises.Grants run() {
		try {
			return play();
		}
		catch (RuntimeException | AssertionError ex) {
			throw new AssertionError(
					"%s, seed %d, at %d ms: %s".formatted(this.degraded ? Setting.DEGRADED : this.setting, this.seed,
							this.world.now() / MILLIS, ex.getMessage()),
					ex);
		}
	}

	private Promises.Grants play() {
		for (SimulatedClient client : this.clients) {
			IntStream.range(0, this.habits.workers()).forEach((i) -> client.work());
		}
		if (this.setting.hasFaults()) {
			this.faults.begin();
		}
		if (this.degraded && this.world.chance(0.5)) {
			this.faults.rotate();
			this.promises.expectMissedAnnouncements();
		}
		else if (this.degraded) {
			this.faults.degrade();
		}
		if (this.setting == Setting.ERRATIC_CLOCK) {
			this.faults.makeClockErratic();
		}
		if (this.setting == Setting.BACKLOGS) {
			this.clients.forEach(SimulatedClient::scheduleBurst);
			// so many requests at once would break an unreliable connection all the time
			this.clients.stream()
				.filter((client) -> this.world.chance(0.7))
				.forEach(SimulatedClient::makeNetworkReliable);
		}
		if (this.setting == Setting.MIXED) {
			this.faults.disturbOnly(this.clients.subList(0, Math.max(1, this.clients.size() - 2)));
			new ForeignContender(this.world, this, this.masters).work();
		}
		if (this.setting == Setting.BROKEN_LOCKS
				|| (this.setting == Setting.CHANGING_LEASES && this.world.chance(0.5))) {
			this.clients.forEach(SimulatedClient::breakLocks);
		}
		long end = this.world.now() + busyTime();
		this.world.runUntil(end, this.promises::check);
		this.running = false;
		if (this.setting == Setting.LOADED) {
			this.promises.requireLeases(BUSY_TIME / (2 * COST) * 8 / 10);
		}
		if (this.setting == Setting.DISTANT) {
			this.promises.requireEqualShares();
		}
		this.faults.end();
		long settled = end + settlingTime();
		this.world.runUntil(settled, this.promises::check);
		if (!this.setting.hasFaults() && this.setting != Setting.LOADED && !this.degraded) {
			this.masters.forEach(this.promises::requireEmptyQueues);
		}
		if (this.setting == Setting.ERRATIC_CLOCK) {
			this.masters.forEach((master) -> this.promises.requireWatched(master, this.clients.size()));
		}
		if (this.setting.hasFaults() && this.setting != Setting.FAST_MASTERS && this.world.chance(0.5)) {
			this.faults.failMinority();
		}
		this.clients.forEach(SimulatedClient::proveProgress);
		this.world.runUntil(settled + BUSY_TIME, this.promises::check);
		this.promises.require(this.clients.stream().allMatch(SimulatedClient::isIdle),
				"an acquisition or a lease never ended (progress)");
		this.promises.check();
		return this.promises.grants();
	}

	private long busyTime() {
		return switch (this.setting) {
			case NEW_MASTERS -> BUSY_TIME / 8;
			case DISTANT -> MINUTE;
			default -> BUSY_TIME;
		};
	}

	// the last caller of a burst may begin two leases of work long after the busy time
	private long settlingTime() {
		return (this.setting == Setting.BACKLOGS) ? 3 * BUSY_TIME : BUSY_TIME;
	}

	Setting setting() {
		return this.setting;
	}

	Habits habits() {
		return this.habits;
	}

	Promises promises() {
		return this.promises;
	}

	boolean isRunning() {
		return this.running;
	}

	/**
	 * The kinds of schedules.
	 */
	enum Setting {

		/** The usual schedule. */
		USUAL,

		/**
		 * The clocks of the masters run far too fast, so that only tokens provide
		 * protection. They must still be unique, though they may never be confirmed.
		 */
		FAST_MASTERS,

		/** Faults begin as soon as the masters vote, and follow each other faster. */
		NEW_MASTERS,

		/** A majority is down at times, but only a minority loses data. */
		OUTAGES,

		/** The clock of one master is set before many of its commands, or before all. */
		ERRATIC_CLOCK,

		/** In many pauses, both clocks of the process stop. */
		PAUSED_MACHINES,

		/** Every other process lists one additional master. */
		TWO_LISTS,

		/** An operator breaks locks, whether or not their holders are working. */
		BROKEN_LOCKS,

		/**
		 * The event loops are slow, and each receives a burst of callers. Releases then
		 * run in batches, and overdue callers are shed.
		 */
		BACKLOGS,

		/** Many callers always contend for one key, and hold it briefly. */
		CROWDED,

		/**
		 * Holders in batches change their lease or their hold times, or defer their
		 * release. In half of the schedules, an operator also breaks locks.
		 */
		CHANGING_LEASES,

		/** Nothing fails, so that hardly any acquisition fails. */
		CALM,

		/** The same, while many processes at different distances contend for one key. */
		DISTANT,

		/**
		 * Callers request one key or both, ask once, or cancel. Some processes pause or
		 * crash, and another client ignores the queues. No master fails.
		 */
		MIXED,

		/**
		 * The callers of {@link #CALM} or {@link #MIXED}, while a minority of the masters
		 * fails. The network to the others is reliable.
		 */
		DEGRADED,

		/** Nothing fails, but far more locks are requested than the masters can grant. */
		LOADED;

		boolean hasFaults() {
			return this != CALM && this != DISTANT && this != MIXED && this != DEGRADED && this != LOADED;
		}

	}

}
