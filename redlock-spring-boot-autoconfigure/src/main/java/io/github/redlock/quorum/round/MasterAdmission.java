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

package io.github.redlock.quorum.round;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;

import io.github.redlock.quorum.master.AcquireReply;
import io.github.redlock.quorum.master.AcquireReply.NewMaster;
import io.github.redlock.quorum.master.AcquireReply.NotAsked;
import io.github.redlock.quorum.master.AcquireReply.Unknown;
import io.github.redlock.quorum.master.Answer;
import io.github.redlock.quorum.master.Master;
import io.github.redlock.quorum.master.MasterStatus.Condition;
import io.github.redlock.quorum.master.VotingRight;
import io.github.redlock.quorum.time.Durations;

/**
 * Decides whether masters without data belong to a new installation or have lost their
 * leases. A master cannot know this itself, so the replies of all masters to the same
 * checkup by {@link MasterWatch} decide:
 * <ul>
 * <li>This process has seen data on any master. The leases of the new ones may be lost,
 * so they may vote only after all of them have expired.
 * <li>A majority has had no data for a second, and all others are unreachable or have
 * been silent for a second. This is a new installation, and all new masters may vote,
 * except those whose clocks are erratic.
 * <li>Another master answers without showing its state, for instance because it rejects
 * the login. It may know of leases, so the new masters may vote only once they have been
 * empty for longer than the longest lease. One that is merely slow delays the decision
 * until it answers or counts as silent.
 * </ul>
 */
final class MasterAdmission {

	/**
	 * How long a master must be new before it is admitted or put into quarantine. In that
	 * time, a process that has known its data can begin a quarantine, and another process
	 * may be admitting it.
	 */
	static final Duration SETTLING = Duration.ofSeconds(1);

	private final Quorum quorum;

	private final Replies replies;

	/**
	 * Assess a checkup.
	 * @param replies the replies of all masters
	 */
	MasterAdmission(Quorum quorum, Replies replies) {
		this.quorum = quorum;
		this.replies = replies;
	}

	/**
	 * Return whether these are the masters of a new installation, and will probably vote
	 * in a moment. That is unlikely while one hides its state.
	 */
	boolean isImminent() {
		return !hasSeenData() && candidates().size() >= this.quorum.majority() && !isAnyStateHidden();
	}

	/**
	 * Admit the masters of a new installation, or put new masters into quarantine.
	 * @param age how long ago the masters were asked
	 * @param settling how long the masters of an installation must have been new
	 */
	void settle(Duration age, Duration settling) {
		if (hasSeenData()) {
			// another process may be admitting all masters at this moment
			Duration delay = areAllOthersDead() ? Duration.ZERO : SETTLING;
			newMasters()
				.forEach((right, reply) -> right.quarantineAfter(right.hasHadData() ? Duration.ZERO : delay, reply));
			return;
		}
		Map<VotingRight, NewMaster> candidates = candidates();
		if (candidates.size() < this.quorum.majority()) {
			return;
		}
		if (areAllOthersDead()) {
			admit(candidates, Durations.max(settling, age));
		}
		else if (isAnyStateHidden() && candidates.values().stream().allMatch(this::hasOutlastedAllLeases)) {
			// lets them vote soon, since it counts from when they were first found empty
			candidates.forEach((right, reply) -> right.quarantineAfter(Duration.ZERO, reply));
		}
	}

	private boolean hasSeenData() {
		return this.quorum.masters().stream().anyMatch((master) -> master.votingRight().hasHadData());
	}

	private boolean areAllOthersDead() {
		return this.replies.count((reply) -> reply instanceof NewMaster || isDead(reply)) == this.quorum.size();
	}

	// unreachable or silent, or empty like the new masters but unable to record it
	private static boolean isDead(AcquireReply reply) {
		return (reply instanceof Unknown unknown && !unknown.mayHaveData())
				|| (reply instanceof NotAsked notAsked && notAsked.silence().compareTo(SETTLING) >= 0);
	}

	// a master that hangs hides nothing: it answers late, or soon counts as dead
	private boolean isAnyStateHidden() {
		return this.replies.count((reply) -> reply instanceof Unknown unknown && unknown.mayHaveData()
				&& unknown.condition() == Condition.FAILING) > 0;
	}

	private boolean hasOutlastedAllLeases(NewMaster reply) {
		return reply.age().compareTo(this.quorum.settings().maxLease()) > 0;
	}

	private Map<VotingRight, NewMaster> newMasters() {
		Map<VotingRight, NewMaster> newMasters = new LinkedHashMap<>();
		for (Master master : this.quorum.masters()) {
			if (this.replies.of(master) instanceof NewMaster reply) {
				newMasters.put(master.votingRight(), reply);
			}
		}
		return newMasters;
	}

	private Map<VotingRight, NewMaster> candidates() {
		Map<VotingRight, NewMaster> candidates = newMasters();
		// each step of its clock resets its age, so such a master would block the others
		candidates.keySet().removeIf((right) -> right.clock().isErratic());
		return candidates;
	}

	// Each master must have been empty since before this checkup. Otherwise, it may have
	// lost its data after another one was admitted.
	private void admit(Map<VotingRight, NewMaster> candidates, Duration minAge) {
		boolean settled = candidates.entrySet()
			.stream()
			.allMatch((each) -> QuorumSettings.withoutDrift(each.getValue().age()).compareTo(minAge) >= 0
					&& !each.getKey().clock().hasStepped());
		if (settled) {
			candidates.forEach((right, reply) -> admit(right, reply, this.quorum.nodeTimeout()));
		}
	}

	// retries before the next checkup: the master grants nothing until it is admitted
	private void admit(VotingRight right, NewMaster reply, Duration pause) {
		right.admit(reply, (admitted) -> {
			if (admitted == Answer.NONE && pause.compareTo(SETTLING) < 0) {
				this.quorum.loop().schedule(() -> admit(right, reply, pause.multipliedBy(2)), pause);
			}
		});
	}

}
