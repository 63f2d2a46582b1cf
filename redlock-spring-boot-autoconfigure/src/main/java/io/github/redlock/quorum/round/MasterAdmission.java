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

	private MasterAdmission() {
	}

	// unreachable or silent, or empty like the new masters but unable to record it
	private static boolean isDead(AcquireReply reply) {
		return (reply instanceof Unknown unknown && !unknown.mayHaveData())
				|| (reply instanceof NotAsked notAsked && notAsked.silence().compareTo(SETTLING) >= 0);
	}

	// unlike one that hangs, which answers late or soon counts as dead
	private static boolean hidesItsState(AcquireReply reply) {
		return reply instanceof Unknown unknown && unknown.mayHaveData() && unknown.condition() == Condition.FAILING;
	}

	private static Map<VotingRight, NewMaster> newMasters(Replies replies, Quorum quorum) {
		Map<VotingRight, NewMaster> newMasters = new LinkedHashMap<>();
		for (Master master : quorum.masters()) {
			if (replies.of(master) instanceof NewMaster reply) {
				newMasters.put(master.votingRight(), reply);
			}
		}
		return newMasters;
	}

	/**
	 * Admit the masters of a new installation, or put new masters into quarantine.
	 * @param replies the replies of all masters
	 * @param age how long ago the masters were asked
	 * @param settling how long the masters of an installation must have been new
	 * @return {@code false} if it is worth waiting, because the masters of a new
	 * installation will probably vote in a moment
	 */
	static boolean settle(Quorum quorum, Replies replies, Duration age, Duration settling) {
		Map<VotingRight, NewMaster> newMasters = newMasters(replies, quorum);
		boolean othersDead = newMasters.size() + replies.count(MasterAdmission::isDead) == quorum.size();
		if (quorum.masters().stream().anyMatch((master) -> master.votingRight().hasHadData())) {
			// another process may be admitting all masters at this moment
			Duration delay = othersDead ? Duration.ZERO : SETTLING;
			newMasters
				.forEach((right, reply) -> right.quarantineAfter(right.hasHadData() ? Duration.ZERO : delay, reply));
			return true;
		}
		// each step begins its time as a new master anew, so it would block the others
		newMasters.keySet().removeIf((right) -> right.clock().isErratic());
		if (newMasters.size() < quorum.majority()) {
			return true;
		}
		boolean anyHidden = replies.count(MasterAdmission::hidesItsState) > 0;
		if (othersDead) {
			admit(quorum, newMasters, Durations.max(settling, age));
		}
		else if (anyHidden && newMasters.values()
			.stream()
			.allMatch((reply) -> reply.age().compareTo(quorum.settings().maxLease()) > 0)) {
			// lets them vote soon, since it counts from when they were first found empty
			newMasters.forEach((right, reply) -> right.quarantineAfter(Duration.ZERO, reply));
		}
		// the start of an application does not wait for a master that hides its state
		return anyHidden;
	}

	// Each master must have been empty since before this checkup. Otherwise, it may have
	// lost its data after another one was admitted.
	private static void admit(Quorum quorum, Map<VotingRight, NewMaster> newMasters, Duration minAge) {
		boolean settled = newMasters.entrySet()
			.stream()
			.allMatch((each) -> QuorumSettings.withoutDrift(each.getValue().age()).compareTo(minAge) >= 0
					&& !each.getKey().clock().hasStepped());
		if (settled) {
			newMasters.forEach((right, reply) -> admit(quorum, right, reply, quorum.nodeTimeout()));
		}
	}

	// retries sooner than the next checkup would: the master grants nothing before
	private static void admit(Quorum quorum, VotingRight right, NewMaster reply, Duration pause) {
		right.admit(reply, (admitted) -> {
			if (admitted == Answer.NONE && pause.compareTo(SETTLING) < 0) {
				quorum.loop().schedule(() -> admit(quorum, right, reply, pause.multipliedBy(2)), pause);
			}
		});
	}

}
