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

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

import io.github.redlock.quorum.round.QuorumSettings;

/**
 * Tracks by when a process must know for how long both of its clocks have stopped. Only
 * the masters can show that: a majority has to answer one checkup in time, with correct
 * clocks that the process knew before.
 */
final class FrozenClocks {

	static final long LONG_AGO = Long.MIN_VALUE / 2;

	private static final long NOT_YET = Long.MAX_VALUE / 2;

	/** A checkup waits for all masters, and for the messages ahead of it. */
	private static final long CHECKUP_TIME = 5 * Simulation.SETTINGS.nodeTimeout().toNanos();

	private final List<SimulatedNode> nodes;

	/** The masters that have replied, by the true time at which they were asked. */
	private final Map<Long, Set<SimulatedNode>> checkups = new HashMap<>();

	private List<SimulatedNode> knownBefore = List.of();

	/** The monotonic clock when both clocks last stopped. */
	private long frozenAt = Long.MIN_VALUE;

	/** The true time from which checkups count. */
	private long resumedAt;

	private long shownAt = LONG_AGO;

	FrozenClocks(List<SimulatedNode> nodes) {
		this.nodes = nodes;
	}

	/**
	 * Record a pause in which both clocks stop.
	 * @param monotonic the reading of the monotonic clock
	 * @param end the true time at which they continue
	 */
	void freeze(long monotonic, long end) {
		this.frozenAt = monotonic;
		this.knownBefore = this.nodes.stream().filter(SimulatedNode::hasReplied).toList();
		awaitCheckupAfter(end);
	}

	/**
	 * Record any other pause. It interrupts a checkup that is in progress.
	 * @param start the true time at which it begins
	 * @param end the true time at which it ends
	 */
	void pause(long start, long end) {
		if (start <= this.shownAt) {
			awaitCheckupAfter(end);
		}
	}

	private void awaitCheckupAfter(long time) {
		this.resumedAt = time;
		this.shownAt = NOT_YET;
		this.checkups.clear();
	}

	/**
	 * Record that a master with a correct clock has answered a checkup in time.
	 * @param node the connection to the master
	 * @param sent the true time of the checkup
	 * @param now the true time of the reply
	 */
	void replied(SimulatedNode node, long sent, long now) {
		if (this.shownAt == NOT_YET && sent >= this.resumedAt && this.knownBefore.contains(node)) {
			Set<SimulatedNode> replied = this.checkups.computeIfAbsent(sent, (absent) -> new HashSet<>());
			replied.add(node);
			if (replied.size() >= QuorumSettings.majorityOf(this.nodes.size())) {
				this.shownAt = now + CHECKUP_TIME;
			}
		}
	}

	/**
	 * Return until when the process may take a lease for younger than it is.
	 * @param lease a lease of the process
	 * @return the true time: long ago unless both clocks have stopped since the lease was
	 * granted or renewed, and far in the future while too few masters have replied
	 */
	long misjudgesUntil(HeldLease lease) {
		return (lease.grant().validSince().nanos() <= this.frozenAt) ? this.shownAt : LONG_AGO;
	}

}
