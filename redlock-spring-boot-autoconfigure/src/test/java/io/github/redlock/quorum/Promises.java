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
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;

import io.github.redlock.LockBusyException;
import io.github.redlock.QuorumUnavailableException;
import io.github.redlock.quorum.Simulation.Setting;
import io.github.redlock.quorum.master.LockRequest;
import io.github.redlock.quorum.round.QuorumSettings;
import io.github.redlock.quorum.round.Round;
import io.github.redlock.quorum.time.Durations;
import io.github.redlock.support.Futures;
import org.jspecify.annotations.Nullable;

/**
 * Checks the promises after every step, with access to the state of all masters and
 * processes and to the true time.
 */
final class Promises {

	private static final long MILLIS = SimulatedWorld.MILLIS;

	/** A timer checks for losses every second. */
	private static final long NOTIFICATION_TIME = 1_010 * MILLIS;

	/** Five rounds and the pauses between them, each of two node timeouts at most. */
	private static final long LONGEST_OVERTIME = 9 * 2 * Simulation.SETTINGS.nodeTimeout().toNanos();

	/**
	 * A process that cannot keep up exceeds the wait time, but sheds callers to limit
	 * that. This is a measured limit with a margin, not a promise.
	 */
	private static final long LONGEST_OVERTIME_IN_A_BURST = 12_000 * MILLIS;

	/** The difference between clocks over the minimum time of a lock. */
	private static final long LARGEST_DRIFT = 2 * MILLIS;

	private static final int MAX_OVERTAKINGS = 2;

	/** As many as while the masters of a new installation wait for their admission. */
	private static final int MAX_CHECKUPS_PER_SECOND = 20;

	/** Longer than the slowest messages, and than the probes of a suspended master. */
	private static final long CLEAN_UP_TIME = 4_000 * MILLIS;

	private final Setting setting;

	private final boolean degraded;

	private final Habits habits;

	private final SimulatedWorld world;

	private final List<SimulatedMaster> masters;

	/** In an order that is the same in each run. */
	private final Map<HeldLease, Work> open = new LinkedHashMap<>();

	private final Map<HeldLease, End> ends = new HashMap<>();

	private final Map<String, NavigableSet<Long>> tokens = new HashMap<>();

	/**
	 * When the masters last received a request to grant or extend the lock of an owner.
	 */
	private final Map<String, Long> asked = new HashMap<>();

	/** The longest lease that was requested for an owner. */
	private final Map<String, Duration> longestLeases = new HashMap<>();

	private final Map<String, Abandoned> abandoned = new HashMap<>();

	private final Set<Round> rounds = new HashSet<>();

	/** The owners whose locks an operator breaks, and through which process. */
	private final Map<String, Set<SimulatedClient>> broken = new HashMap<>();

	/** How often the masters have granted a lock to each process. */
	private final Map<String, Integer> shares = new HashMap<>();

	private final Overtakings overtakings;

	/** By their name in the queues, while L4 is checked. */
	private final Map<String, SimulatedClient> processes = new HashMap<>();

	/** The next time to check for leftovers, which may remain for some seconds. */
	private long nextLeftoverCheck;

	private @Nullable String violation;

	private long freeSince;

	/** The distance of the last holder from the masters. */
	private long lastDistance;

	private int leases;

	private int refusals;

	private boolean falseAlarm;

	private boolean needlessQuarantine;

	private boolean suspended;

	/** For how much longer than usual a free lock may be idle, in nanoseconds. */
	private long idleAllowance;

	/**
	 * Start checking.
	 * @param setting the setting
	 * @param degraded whether a minority fails although the setting has no faults
	 * @param habits the workload
	 * @param world the true time
	 * @param masters all masters, some of which may be added later
	 */
	Promises(Setting setting, boolean degraded, Habits habits, SimulatedWorld world, List<SimulatedMaster> masters) {
		this.setting = setting;
		this.degraded = degraded;
		this.habits = habits;
		this.world = world;
		this.masters = masters;
		this.overtakings = new Overtakings(world);
		this.freeSince = world.now();
	}

	// a future could swallow an error thrown here
	void require(boolean kept, String broken) {
		if (!kept && this.violation == null) {
			this.violation = broken;
		}
	}

	void check() {
		if (this.open.size() > 1) {
			Habits.KEYS.forEach(this::checkExclusion);
		}
		this.open.forEach(this::checkLease);
		if (this.world.now() >= this.nextLeftoverCheck) {
			this.nextLeftoverCheck = this.world.now() + 10 * MILLIS;
			this.masters.forEach(this::checkLeftovers);
		}
		if (this.violation != null) {
			throw new AssertionError(this.violation);
		}
	}

	/**
	 * Record that masters fail one after another. A process may then lack the
	 * subscription on one that it needs, and ask only after a second.
	 */
	void expectMissedAnnouncements() {
		this.idleAllowance = 1000 * MILLIS;
	}

	/**
	 * Record that the monotonic clock of a process stands still.
	 */
	void suspended() {
		this.suspended = true;
	}

	/**
	 * Record that a master was put into quarantine for a clock that was never set. Only
	 * another clock that has stopped or jumped may cause that.
	 */
	void falseAlarm() {
		this.falseAlarm = true;
		require(this.suspended || this.masters.stream().anyMatch(SimulatedMaster::wasClockEverSet),
				"a master was put into quarantine although all clocks are right (L1)");
	}

	/**
	 * Record that a master that may vote was put into quarantine: by a false alarm, or by
	 * a process that was paused while the others dealt with a step of its clock.
	 */
	void needlessQuarantine() {
		this.needlessQuarantine = true;
	}

	Grants grants() {
		return new Grants(this.leases, this.rounds.size(), this.refusals, this.falseAlarm ? 1 : 0, this.world.trace());
	}

	private boolean hasFastMasters() {
		return this.setting == Setting.FAST_MASTERS;
	}

	private boolean isCalm() {
		return this.setting == Setting.CALM || this.setting == Setting.DISTANT;
	}

	private boolean checksOrder() {
		return isCalm() || this.setting == Setting.MIXED;
	}

	private boolean isLoaded() {
		return this.setting == Setting.LOADED;
	}

	/**
	 * Require that the masters have granted leases.
	 * @param least the minimum number of leases
	 */
	void requireLeases(long least) {
		require(this.leases >= least, "only " + this.leases + " leases, not " + least + " (L5)");
	}

	/**
	 * Require that all processes have acquired a lock equally often.
	 */
	void requireEqualShares() {
		int least = Collections.min(this.shares.values());
		int most = Collections.max(this.shares.values());
		require((most - least) * 10 < most, "the shares of the processes differ too much: " + this.shares + " (L4)");
	}

	/**
	 * Require that no process has stayed in a queue, where it would delay the next
	 * caller. One that pauses or crashes cannot leave.
	 * @param master a master that has never failed, some time after the last caller
	 */
	void requireEmptyQueues(SimulatedMaster master) {
		Habits.KEYS.stream()
			.flatMap((key) -> master.waiting(key).stream())
			.map(this.processes::get)
			.forEach((client) -> require(client.hasPaused() || !client.isIdle(),
					"a process without callers has stayed in a queue"));
	}

	/**
	 * Require that the processes have excluded a master whose clock jumps with every
	 * command, and that they do not check any master incessantly.
	 * @param master the master, long after the last fault
	 * @param processes the number of processes
	 */
	void requireWatched(SimulatedMaster master, int processes) {
		// a step can end the quarantine of a new master, until a process reports it
		require(!master.isClockAlwaysSet() || master.memberFor() < 1000 * MILLIS,
				"a master with an erratic clock still votes (S1)");
		long checkups = master.inspections() * 1000 * MILLIS / this.world.now() / processes;
		require(checkups <= MAX_CHECKUPS_PER_SECOND,
				"each process has checked a master " + checkups + " times a second (L5)");
	}

	private void checkExclusion(String key) {
		int valid = 0;
		for (Map.Entry<HeldLease, Work> entry : this.open.entrySet()) {
			HeldLease lease = entry.getKey();
			boolean counts = lease.keys().contains(key) && !mayOverlap(entry.getValue().client, lease);
			valid += (counts && lease.isValid()) ? 1 : 0;
		}
		if (valid > 1) {
			require(hasFastMasters(), valid + " valid leases on '" + key + "' (S1)");
		}
	}

	/**
	 * While a lease is valid, no majority can grant its keys to another owner. A loss is
	 * reported before this is possible, or soon after a pause of the process; and always
	 * soon, however the clocks were set meanwhile.
	 */
	private void checkLease(HeldLease lease, Work work) {
		long now = this.world.now();
		boolean valid = lease.isValid();
		if (valid) {
			work.lastValid = now;
		}
		else if (this.ends.get(lease) == End.LOST || now - work.client.ageKnownAt(lease) <= NOTIFICATION_TIME) {
			return;
		}
		if (!mayOverlap(work.client, lease) && !isKept(lease, work.client.masters())) {
			require(hasFastMasters(), "a majority can grant the lock of a "
					+ (valid ? "valid lease" : "lease whose loss was not reported") + " to another owner (S1, S7)");
		}
		require(now - work.lastValid <= NOTIFICATION_TIME, "a loss was not reported (S7)");
	}

	private boolean mayOverlap(SimulatedClient client, HeldLease lease) {
		return client.mayMisjudge(lease) || this.broken.containsKey(owner(lease));
	}

	private static String owner(HeldLease lease) {
		return lease.grant().round().request().owner();
	}

	private static boolean isKept(HeldLease lease, List<SimulatedMaster> masters) {
		LockRequest request = lease.grant().round().request();
		for (String key : request.keys()) {
			int free = 0;
			for (SimulatedMaster master : masters) {
				free += (master.isMember() && !master.isClockStepUndetected()
						&& !request.owner().equals(master.holder(key))) ? 1 : 0;
			}
			if (free >= QuorumSettings.majorityOf(masters.size())) {
				return false;
			}
		}
		return true;
	}

	/**
	 * Abandoned locks are soon removed from a master if both the master and the process
	 * are up and connected.
	 */
	private void checkLeftovers(SimulatedMaster master) {
		long soonAfter = this.world.now() - CLEAN_UP_TIME;
		if (master.upSince() >= soonAfter) {
			return;
		}
		for (String key : Habits.KEYS) {
			String holder = master.holder(key);
			Abandoned given = this.abandoned.get(holder);
			if (given != null && given.at < soonAfter && !master.isExcused(holder) && !given.by.isCutOffFrom(master)) {
				long time = given.by.awakeSince(Math.max(given.at, master.upSince()));
				require(time < CLEAN_UP_TIME, "a lock was left behind (S4)");
			}
		}
	}

	// notifications by the processes

	/**
	 * Record that a master has refused a request and queued its process.
	 * @param request the request
	 * @param master the master
	 */
	void queued(LockRequest request, SimulatedMaster master) {
		if (checksOrder()) {
			this.overtakings.queued(this.processes.get(request.process()), request, master);
		}
	}

	/**
	 * Record that a process has notified a master that it no longer waits.
	 * @param request its last request
	 * @param master the master
	 */
	void left(LockRequest request, SimulatedMaster master) {
		if (checksOrder()) {
			this.overtakings.left(request, master);
		}
	}

	/**
	 * Record that a caller requests a lock.
	 * @param client its process
	 * @param keys the keys
	 * @return the caller, which is ignored unless the setting checks the order
	 */
	Overtakings.Caller calls(SimulatedClient client, List<String> keys) {
		Overtakings.Caller caller = new Overtakings.Caller(client, keys, this.world.now());
		if (checksOrder()) {
			this.overtakings.arrived(caller);
		}
		return caller;
	}

	void requests(SimulatedClient client, LockRequest request) {
		this.asked.put(request.owner(), client.trueTime());
		this.longestLeases.merge(request.owner(), request.lease(), Durations::max);
		if (checksOrder()) {
			this.processes.put(request.process(), client);
		}
	}

	void abandons(SimulatedClient client, String owner) {
		this.abandoned.putIfAbsent(owner, new Abandoned(client, client.trueTime()));
	}

	void breaks(SimulatedClient client, List<String> owners) {
		owners.forEach((owner) -> this.broken.computeIfAbsent(owner, (absent) -> new HashSet<>()).add(client));
	}

	/**
	 * Require that a process no longer trusts the locks that it has broken itself.
	 * @param client a process that has just completed a break
	 * @param failure why it has failed, or {@code null}
	 */
	void hasBroken(SimulatedClient client, @Nullable Throwable failure) {
		require(failure == null || Futures.unwrap(failure) instanceof QuorumUnavailableException,
				"a break has failed: " + failure);
		this.open.forEach((lease, work) -> require(
				work.client != client || !lease.isValid()
						|| !this.broken.getOrDefault(owner(lease), Set.of()).contains(client),
				"a process trusts a lock that it has broken itself (S7)"));
	}

	void granted(SimulatedClient client, HeldLease lease) {
		this.leases++;
		LockRequest request = lease.grant().round().request();
		if (this.rounds.add(lease.grant().round()) && checksOrder()) {
			this.shares.merge(request.process(), 1, Integer::sum);
			require(this.overtakings.won(client, request) <= MAX_OVERTAKINGS,
					"a process was overtaken more than twice by the same one (L4)");
		}
		long age = client.trueTime() - this.asked.getOrDefault(request.owner(), Long.MIN_VALUE / 2);
		boolean misjudged = client.mayMisjudge(lease);
		require(lease.isValid() && (misjudged || age < request.lease().toNanos()),
				"a lease was returned without validity (S2)");
		Duration longest = request.lease().plus(Habits.nodeTimeout(client.distance()));
		require(this.longestLeases.getOrDefault(request.owner(), longest).compareTo(longest) <= 0,
				"a lock was passed on that the masters may keep for longer than its lease");
		for (String key : lease.keys()) {
			NavigableSet<Long> earlier = this.tokens.computeIfAbsent(key, (absent) -> new TreeSet<>());
			long greatest = earlier.isEmpty() ? 0 : earlier.last();
			require(hasFastMasters() || mayOverlap(client, lease) || lease.token() > greatest,
					"the token " + lease.token() + " on '" + key + "' follows " + greatest + " (S3)");
			require(earlier.add(lease.token()),
					"the token " + lease.token() + " on '" + key + "' was issued twice (S3)");
		}
		long free = this.world.now() - this.freeSince;
		require(!isCalm() || free <= this.habits.longestGap() + this.idleAllowance,
				"nobody had the lock for " + free / MILLIS + " ms");
		require(!isCalm() || free >= -LARGEST_DRIFT, "a lock was granted " + -free / MILLIS + " ms too early");
		if (this.setting == Setting.DISTANT) {
			checkHandOver(client, free);
		}
		this.open.put(lease, new Work(client, this.world.now()));
	}

	/**
	 * A hand-over takes two round trips: the release and its announcement, then the
	 * request and its reply.
	 */
	private void checkHandOver(SimulatedClient next, long idle) {
		long longest = this.lastDistance + 3 * next.distance() + 4 * SimulatedNode.MAX_JITTER;
		boolean isFirstLease = (this.lastDistance == 0);
		require(isFirstLease || idle <= longest,
				"a hand-over took " + idle / MILLIS + " ms, more than two round trips");
		this.lastDistance = next.distance();
	}

	void closing(Overtakings.Caller caller, HeldLease lease, Duration atLeast) {
		this.open.remove(lease);
		this.freeSince = this.world.now() + Math.max(0, atLeast.minus(lease.age()).toNanos());
		caller.leavesAt(this.freeSince);
	}

	/**
	 * Record that a lease was closed.
	 * @param lease the lease
	 * @param wasValid whether it was valid just before, or {@code null} if that may have
	 * changed since
	 */
	void closed(HeldLease lease, @Nullable Boolean wasValid) {
		End end = this.ends.get(lease);
		End expected = Boolean.TRUE.equals(wasValid) ? End.RELEASED : End.LOST;
		require((wasValid != null) ? end == expected : end != null, "a lease was " + end + " when it was closed (S7)");
	}

	void ended(HeldLease lease, End end) {
		require(!isLoaded() || end != End.LOST, "a lease was lost although nothing fails (L5)");
		require(this.ends.put(lease, end) == null, "the end of a lease was reported twice (S7)");
	}

	void waited(long nanos, Duration waitFor) {
		long overtime = (this.setting == Setting.BACKLOGS) ? LONGEST_OVERTIME_IN_A_BURST : LONGEST_OVERTIME;
		require(nanos <= waitFor.toNanos() + overtime,
				"waited for " + nanos / MILLIS + " ms, not " + waitFor.toMillis() + " (L3)");
		// beside a failed master, a needless quarantine can cost the quorum
		require(this.setting != Setting.MIXED || (this.degraded && this.needlessQuarantine) || waitFor.isZero()
				|| nanos < waitFor.toNanos() / 10 * 9, "a caller starved for " + nanos / MILLIS + " ms (L4)");
	}

	void failed(Throwable failure) {
		this.refusals++;
		require(!isLoaded(), "nobody served a caller in time, after " + this.leases + " leases: " + failure + " (L5)");
		require(!isCalm() || failure instanceof LockBusyException, "no lock although nothing fails: " + failure);
	}

	void noProgress(Throwable failure) {
		// the locks may be gone before the write-back arrives
		boolean excused = hasFastMasters() && String.valueOf(failure.getMessage()).contains("was not confirmed: ");
		require(excused, "no lock although a majority is healthy: " + failure + " (progress)");
	}

	/**
	 * The result of one or more schedules.
	 *
	 * @param leases the number of leases
	 * @param rounds the number of successful rounds; the other leases were handed over
	 * within a process
	 * @param refusals the number of failed or cancelled acquisitions
	 * @param falseAlarms the number of schedules in which a correct clock was blamed
	 * @param trace a hash of the times of all events
	 */
	record Grants(long leases, long rounds, long refusals, long falseAlarms, long trace) {

		static final Grants NONE = new Grants(0, 0, 0, 0, 0);

		Grants plus(Grants more) {
			return new Grants(this.leases + more.leases, this.rounds + more.rounds, this.refusals + more.refusals,
					this.falseAlarms + more.falseAlarms, this.trace + more.trace);
		}

	}

	/**
	 * How listeners were notified of the end of a lease.
	 */
	enum End {

		RELEASED, LOST

	}

	/**
	 * An abandoned acquisition or lease.
	 *
	 * @param by the process
	 * @param at the true time at which it was abandoned
	 */
	private record Abandoned(SimulatedClient by, long at) {

	}

	/**
	 * The work under a lease.
	 */
	private static final class Work {

		private final SimulatedClient client;

		private long lastValid;

		private Work(SimulatedClient client, long since) {
			this.client = client;
			this.lastValid = since;
		}

	}

}
