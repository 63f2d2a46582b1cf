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

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

import io.github.redlock.quorum.master.LockRequest;
import io.github.redlock.quorum.round.QuorumSettings;

/**
 * Counts for L4 how often a waiting process is overtaken by the same other one. It does
 * so from two sides. The callers know when a process begins to wait, even if it does not
 * ask the masters. The masters know whether it still waits after a caller has given up.
 */
final class Overtakings {

	/** A process whose machine was suspended first compares the clocks of the masters. */
	private static final long RECOVERY_TIME = 1000 * SimulatedWorld.MILLIS;

	private final SimulatedWorld world;

	/** The callers that wait for locks or hold them, in the order of their arrival. */
	private final List<Caller> callers = new ArrayList<>();

	/** By key and by name, the processes that masters have queued. */
	private final Map<String, Map<String, Queued>> queued = new HashMap<>();

	Overtakings(SimulatedWorld world) {
		this.world = world;
	}

	/**
	 * Record that a caller requests a lock.
	 * @param caller the caller
	 */
	void arrived(Caller caller) {
		this.callers.removeIf((other) -> other.leavesAt < this.world.now());
		this.callers.stream()
			.filter((other) -> other.client == caller.client && !Collections.disjoint(other.keys, caller.keys))
			.forEach(caller.ahead::add);
		this.callers.add(caller);
	}

	/**
	 * Record that a master has queued a process.
	 * @param client the process
	 * @param request its request
	 * @param master the master
	 */
	void queued(SimulatedClient client, LockRequest request, SimulatedMaster master) {
		for (String key : request.keys()) {
			queue(key).computeIfAbsent(request.process(), (absent) -> new Queued(client)).masters.add(master);
		}
	}

	/**
	 * Record that a process has notified a master that it no longer waits.
	 * @param request its last request
	 * @param master the master
	 */
	void left(LockRequest request, SimulatedMaster master) {
		for (String key : request.keys()) {
			Queued waiting = queue(key).get(request.process());
			if (waiting != null) {
				waiting.masters.remove(master);
				waiting.turnsOfOthers.clear();
			}
		}
	}

	/**
	 * Record that a process has won a round.
	 * @param winner the process
	 * @param request its request
	 * @return how often it has now overtaken another process on one key, at most
	 */
	int won(SimulatedClient winner, LockRequest request) {
		int most = 0;
		for (String key : request.keys()) {
			Turn turn = new Turn(winner, key);
			queue(key).remove(request.process());
			for (Queued other : queue(key).values()) {
				most = Math.max(most, other.waits() ? other.turnsOfOthers.merge(turn, 1, Integer::sum) : 0);
			}
			for (Caller other : this.callers) {
				boolean overtaken = other.client != winner && other.keys.contains(key) && other.waits(this.world.now());
				most = Math.max(most, overtaken ? other.turnsOfOthers.merge(turn, 1, Integer::sum) : 0);
			}
		}
		return most;
	}

	private Map<String, Queued> queue(String key) {
		return this.queued.computeIfAbsent(key, (absent) -> new HashMap<>());
	}

	/**
	 * One request for a lock, until it fails or the lock is passed on or released.
	 */
	static final class Caller {

		private final SimulatedClient client;

		private final List<String> keys;

		private final long arrivedAt;

		/** The callers of its process that it had to wait for. */
		private final List<Caller> ahead = new ArrayList<>();

		private final Map<Turn, Integer> turnsOfOthers = new HashMap<>();

		private boolean doneWaiting;

		private long leavesAt = Long.MAX_VALUE;

		Caller(SimulatedClient client, List<String> keys, long arrivedAt) {
			this.client = client;
			this.keys = keys;
			this.arrivedAt = arrivedAt;
		}

		/**
		 * Record that it has acquired the lock, or given up.
		 */
		void stopsWaiting() {
			this.doneWaiting = true;
			this.ahead.clear();
		}

		/**
		 * Record when it makes way for the next caller in its process.
		 * @param time the true time, which is in the future for a lock with a minimum
		 * time
		 */
		void leavesAt(long time) {
			this.leavesAt = time;
		}

		// no master knows of it before a message can arrive, which may first have to wait
		// for the answer to an earlier one
		private boolean waits(long now) {
			long firstSince = this.ahead.stream()
				.mapToLong((other) -> other.leavesAt)
				.reduce(this.arrivedAt, Math::max);
			long oneWay = this.client.distance() + SimulatedNode.MAX_JITTER;
			return !this.doneWaiting && firstSince < now - 3 * oneWay
					&& !this.client.hasPausedSince(firstSince - RECOVERY_TIME);
		}

	}

	/**
	 * A process in the queues of the masters for one key.
	 */
	private static final class Queued {

		private final SimulatedClient client;

		private final Set<SimulatedMaster> masters = new HashSet<>();

		private final Map<Turn, Integer> turnsOfOthers = new HashMap<>();

		private Queued(SimulatedClient client) {
			this.client = client;
		}

		// a process that has ever paused is checked only through its callers
		private boolean waits() {
			return this.masters.size() >= QuorumSettings.majorityOf(this.client.masters().size())
					&& !this.client.hasPaused();
		}

	}

	private record Turn(SimulatedClient winner, String key) {

	}

}
