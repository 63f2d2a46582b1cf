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

import io.github.redlock.quorum.Simulation.Setting;
import io.github.redlock.quorum.round.QuorumSettings;

/**
 * The workload of a schedule: which keys its processes lock, how many at a time, for how
 * long, and how often.
 */
final class Habits {

	static final List<String> KEYS = List.of("a", "b");

	static final List<Duration> LEASES = List.of(Duration.ofMillis(150), Duration.ofMillis(600), Duration.ofSeconds(5));

	private static final Duration LONG_WAIT = Duration.ofSeconds(5);

	/** Enough that some must yield to other processes. */
	private static final int CROWD = 10;

	private static final int FEW_PROCESSES = 3;

	private static final int MANY_PROCESSES = 12;

	/** They arrive at once, and are far more than the masters can serve in a lease. */
	private static final int LOAD = 500;

	/** A slow process needs seconds for so many callers, and sheds some of them. */
	private static final int LARGEST_BURST = 3000;

	private static final long MILLIS = SimulatedWorld.MILLIS;

	/** A round trip over this distance takes longer than two usual node timeouts. */
	private static final long REMOTE = 25 * MILLIS;

	private static final Duration CALM_AT_LEAST = Duration.ofMillis(200);

	private static final long[] CALM_HOLDS = { 2 * MILLIS, 20 * MILLIS, 200 * MILLIS };

	private final Setting setting;

	private final SimulatedWorld world;

	/** A short lease ends a batch after a few hand-overs, a long one when they yield. */
	private final Duration crowdLease;

	private final long calmHold;

	private final boolean calmWithAtLeast;

	private int processes;

	private boolean anyRemote;

	private int uniqueKeys;

	private boolean reversed;

	Habits(Setting setting, SimulatedWorld world, long seed) {
		this.setting = setting;
		this.world = world;
		this.crowdLease = LEASES.get((seed % 2 == 0) ? 1 : 2);
		this.calmHold = CALM_HOLDS[(int) (seed % CALM_HOLDS.length)];
		this.calmWithAtLeast = (seed % 2 == 0);
	}

	/**
	 * Choose the number of processes: many only if they hold locks so briefly that all of
	 * them can acquire one in time.
	 * @return the number
	 */
	int chooseProcesses() {
		this.processes = (this.setting == Setting.DISTANT) ? MANY_PROCESSES
				: 2 + this.world.random.nextInt(maxProcesses() - 1);
		return this.processes;
	}

	private int maxProcesses() {
		return switch (this.setting) {
			case CALM -> (this.calmHold == CALM_HOLDS[0] && !this.calmWithAtLeast) ? MANY_PROCESSES : FEW_PROCESSES;
			case DISTANT -> MANY_PROCESSES;
			case FAST_MASTERS -> FEW_PROCESSES + 2;
			case MIXED -> this.world.chance(0.25) ? MANY_PROCESSES : FEW_PROCESSES + 2;
			case LOADED -> 2;
			default -> FEW_PROCESSES;
		};
	}

	/**
	 * Return the maximum time until a free lock is acquired if nothing fails.
	 * @return nanoseconds
	 */
	long longestGap() {
		return ((this.processes > FEW_PROCESSES || this.anyRemote) ? 1000 : 200) * MILLIS;
	}

	/**
	 * Return the number of concurrent workers per process.
	 * @return the number
	 */
	int workers() {
		int few = this.world.random.nextInt(2);
		return switch (this.setting) {
			case CALM, MIXED -> 1 + few;
			case DISTANT -> 1 + 2 * few;
			case CROWDED -> CROWD * (2 + few);
			case CHANGING_LEASES -> 3 + few;
			case LOADED -> LOAD;
			default -> 2 + few;
		};
	}

	List<String> keys() {
		return switch (this.setting) {
			case FAST_MASTERS, CROWDED, CHANGING_LEASES, CALM, DISTANT -> KEYS.subList(0, 1);
			case LOADED -> uniqueKey();
			case MIXED -> this.world.chance(0.3) ? allKeys() : anyKey();
			default -> this.world.chance(0.1) ? allKeys() : anyKey();
		};
	}

	// like transfers between two accounts, in both directions
	private List<String> allKeys() {
		this.reversed = !this.reversed;
		return this.reversed ? KEYS.reversed() : KEYS;
	}

	List<String> keysInBurst() {
		return this.world.chance(0.2) ? keys() : uniqueKey();
	}

	private List<String> uniqueKey() {
		return List.of("unique-" + this.uniqueKeys++);
	}

	int burstSize() {
		return this.world.random.nextInt(LARGEST_BURST);
	}

	/**
	 * Choose how slow the event loop of a process is.
	 * @return the factor by which its turns are slowed, or zero if they take no time
	 */
	int slowdown() {
		return (this.setting == Setting.BACKLOGS) ? 1 + this.world.random.nextInt(8) : 0;
	}

	List<String> anyKey() {
		return List.of(KEYS.get(this.world.random.nextInt(KEYS.size())));
	}

	/**
	 * Return the options of an acquisition. In a crowd, all use the same options, so that
	 * they can hand the lock over.
	 * @return the options
	 */
	LockOptions options() {
		return switch (this.setting) {
			case CROWDED -> new LockOptions(this.crowdLease, LONG_WAIT);
			case CHANGING_LEASES -> new LockOptions(this.crowdLease, LONG_WAIT).withRenew(this.world.chance(0.5));
			case LOADED -> new LockOptions(LEASES.get(1), LONG_WAIT);
			case DISTANT -> new LockOptions(LEASES.get(2), LONG_WAIT);
			case CALM -> new LockOptions(LEASES.get(2), LONG_WAIT, true, calmAtLeast(), null, null);
			case MIXED -> new LockOptions(LEASES.get(1), this.world.chance(0.2) ? Duration.ZERO : LONG_WAIT);
			default -> anyOptions();
		};
	}

	private Duration calmAtLeast() {
		return (this.calmWithAtLeast && this.world.chance(0.5)) ? CALM_AT_LEAST : Duration.ZERO;
	}

	private LockOptions anyOptions() {
		Duration lease = LEASES.get(this.world.random.nextInt(LEASES.size()));
		Duration waitFor = Duration.ofMillis(this.world.random.nextInt(3) * 700L);
		boolean renew = this.world.chance(0.5);
		Duration atLeast = this.world.chance(0.05) ? lease.multipliedBy(3).dividedBy(this.world.chance(0.5) ? 6 : 2)
				: Duration.ZERO;
		Duration maxHold = this.world.chance(0.1) ? lease.multipliedBy(3).dividedBy(2) : null;
		return new LockOptions(lease, waitFor, renew, atLeast, maxHold, null);
	}

	/**
	 * Return the duration of the work.
	 * @param lease the lease
	 * @return nanoseconds
	 */
	long work(Duration lease) {
		return switch (this.setting) {
			case CALM -> this.world.between(this.calmHold / 2, this.calmHold);
			case DISTANT -> this.world.between(0, 2 * MILLIS);
			case CROWDED -> this.world.between(0, 20 * MILLIS);
			case CHANGING_LEASES -> this.world.between(0, this.world.chance(0.05) ? 1000 * MILLIS : 10 * MILLIS);
			case MIXED -> this.world.between(0, this.world.chance(0.2) ? 200 * MILLIS : 5 * MILLIS);
			case LOADED -> this.world.between(0, this.world.chance(0.02) ? 3 * lease.toNanos() : MILLIS);
			default -> this.world.between(0, this.world.chance(0.2) ? 2 * lease.toNanos() : 20 * MILLIS);
		};
	}

	/**
	 * Return the pause before the next work.
	 * @return nanoseconds
	 */
	long rest() {
		return switch (this.setting) {
			case CROWDED, CHANGING_LEASES, CALM, DISTANT, MIXED, LOADED -> this.world.between(0, MILLIS);
			default -> this.world.between(0, 50 * MILLIS);
		};
	}

	/**
	 * Return the distance of a process from the masters.
	 * @return the latency of each message, in nanoseconds
	 */
	long distance() {
		if (this.setting == Setting.CALM && this.world.chance(0.1)) {
			this.anyRemote = true;
			return REMOTE;
		}
		boolean far = this.setting == Setting.DISTANT || (this.setting == Setting.CALM && this.world.chance(0.5));
		return far ? this.world.between(0, 5 * MILLIS) : 0;
	}

	/**
	 * Return the settings of a process.
	 * @param distance its distance from the masters
	 * @return the usual ones, with the node timeout for the distance
	 */
	static QuorumSettings settings(long distance) {
		QuorumSettings usual = Simulation.SETTINGS;
		return new QuorumSettings(nodeTimeout(distance), usual.retryMinDelay(), usual.retryMaxDelay(),
				usual.maxLease());
	}

	static Duration nodeTimeout(long distance) {
		return (distance < REMOTE) ? Simulation.SETTINGS.nodeTimeout() : Duration.ofNanos(4 * REMOTE);
	}

	/**
	 * Decide whether a holder changes its lease, or does so once more.
	 * @return whether to change it
	 */
	boolean changeLease() {
		return this.setting == Setting.CHANGING_LEASES && this.world.chance(0.3);
	}

	/**
	 * Decide whether to cancel an acquisition soon after the request.
	 * @return whether to cancel
	 */
	boolean cancel() {
		return (this.setting.hasFaults() || this.setting == Setting.MIXED) && this.world.chance(0.1);
	}

}
