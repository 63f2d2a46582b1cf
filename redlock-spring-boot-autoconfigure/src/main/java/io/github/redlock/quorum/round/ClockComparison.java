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

import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Stream;

import io.github.redlock.quorum.master.AcquireReply;
import io.github.redlock.quorum.master.AcquireReply.Unknown;
import io.github.redlock.quorum.master.Master;
import io.github.redlock.quorum.master.MasterStatus.Condition;
import io.github.redlock.quorum.master.MicrosRange;
import io.github.redlock.quorum.master.ObservedClock;
import io.github.redlock.quorum.time.Moment;

/**
 * Finds out whose clock was set. If the machine of this process was suspended, its
 * monotonic clock stood still, and all wall clocks seem to have made the same step. The
 * poll that first reveals a step is discarded, since a suspension may have interrupted
 * it. The others are assessed in three phases:
 * <ol>
 * <li>The shift that most clocks have in common is taken for the suspension, which is
 * usually zero.
 * <li>The leases of this process age by as much of it as its wall clock has missed. If it
 * remains unproven, they age by the longest possible one.
 * <li>Masters whose clocks show another shift are put into quarantine. Unless a majority
 * proves the suspension, this waits for all masters that may still reply.
 * </ol>
 */
final class ClockComparison {

	/**
	 * A shorter pause does not matter, since locks outlive their leases on the masters.
	 */
	private static final long ACCURACY_MICROS = 10_000;

	private final Quorum quorum;

	/**
	 * The time by which leases age: the monotonic clock, plus what the wall clock of this
	 * process has gained on it, plus what {@link #ageLeases} has added.
	 */
	private final ObservedClock local = new ObservedClock();

	ClockComparison(Quorum quorum) {
		this.quorum = quorum;
		readLocal();
	}

	/**
	 * Read the local clock before the masters are asked, so that an earlier suspension
	 * does not seem to have interrupted this poll.
	 * @return when the masters are asked
	 */
	Moment begin() {
		return readLocal();
	}

	private Moment readLocal() {
		Moment now = this.quorum.clocks().now();
		this.local.replied(now.nanos(), now.nanos(), TimeUnit.NANOSECONDS.toMicros(now.steadyNanos()));
		return now;
	}

	/**
	 * Accept the clocks of the majority, and put the other masters into quarantine.
	 * @param replies the replies of all masters to the same question
	 * @param asked when they were asked
	 */
	void compare(Replies replies, Moment asked) {
		readLocal();
		List<Master> answered = replies.masters(AcquireReply::showsState);
		if (answered.size() < this.quorum.majority() || isSuspensionPossibleSince(asked)) {
			return;
		}
		List<ObservedClock> clocks = answered.stream().map((master) -> master.votingRight().clock()).toList();
		MicrosRange suspension = estimateSuspension(clocks);
		if (isProven(suspension, clocks)) {
			ageLeases(suspension.max());
			acceptOrQuarantine(answered, suspension);
		}
		else if (replies.count(ClockComparison::mayStillReply) > 0) {
			ageLeases(suspension.max());
		}
		else {
			ageLeases(longestPossibleSuspension(clocks));
			acceptOrQuarantine(answered, suspension);
		}
	}

	// replies may then predate the suspension; MasterWatch polls again after each step
	private boolean isSuspensionPossibleSince(Moment asked) {
		return this.local.hasSteppedSince(asked.nanos()) || this.quorum.masters()
			.stream()
			.anyMatch((master) -> master.votingRight().clock().suggestsSuspensionSince(asked.nanos()));
	}

	// a slow reply is compatible with a short suspension, but no evidence of it
	private boolean isProven(MicrosRange suspension, List<ObservedClock> clocks) {
		return isMajority(clocks, (clock) -> clock.isExplainedBy(suspension)
				&& (suspension.equals(MicrosRange.ZERO) || !clock.shift().contains(0)));
	}

	private boolean isMajority(List<ObservedClock> clocks, Predicate<ObservedClock> condition) {
		return clocks.stream().filter(condition).count() >= this.quorum.majority();
	}

	// a majority of the clocks, and thus a correct one, has moved no further
	private long longestPossibleSuspension(List<ObservedClock> clocks) {
		return clocks.stream().map((clock) -> clock.shift().max()).sorted().toList().get(this.quorum.majority() - 1);
	}

	/**
	 * Let the leases of this process expire earlier if its wall clock has missed a part
	 * of the suspension. That is safe even if this process was not suspended, and the
	 * clocks of the masters were set instead. The local clock shows the added time as a
	 * shift, so that no suspension is counted twice.
	 */
	private void ageLeases(long suspensionMicros) {
		long uncounted = suspensionMicros - this.local.shift().max();
		if (uncounted > ACCURACY_MICROS) {
			this.quorum.clocks().advance(uncounted);
			readLocal();
		}
	}

	private void acceptOrQuarantine(List<Master> answered, MicrosRange suspension) {
		for (Master master : this.quorum.masters()) {
			ObservedClock clock = master.votingRight().clock();
			if (clock.isExplainedBy(suspension)) {
				clock.acceptAfter(suspension);
			}
			else if (answered.contains(master) && clock.isNew()) {
				clock.accept();
			}
			else if (answered.contains(master)) {
				master.votingRight().quarantineForClock(clock.stepBeyond(suspension));
			}
			else {
				clock.expect(suspension);
			}
		}
		this.local.accept();
	}

	private static boolean mayStillReply(AcquireReply reply) {
		return reply instanceof Unknown unknown && unknown.condition() == Condition.HUNG;
	}

	/**
	 * Return for how long the monotonic clock stood still.
	 * @param clocks the clocks of the masters that have answered
	 * @return the bounds of the time, usually zero
	 */
	private MicrosRange estimateSuspension(List<ObservedClock> clocks) {
		long common = mostCommonShift(clocks);
		// if all clocks have stepped before, their shifts include zero only because the
		// last replies were slow
		if (common == 0 && clocks.stream().anyMatch((clock) -> clock.isExplainedBy(MicrosRange.ZERO))) {
			return MicrosRange.ZERO;
		}
		return clocks.stream()
			.map(ObservedClock::shift)
			.filter((shift) -> shift.contains(common))
			.reduce(MicrosRange::clampTo)
			.orElse(MicrosRange.ZERO);
	}

	/**
	 * Return the shift that most clocks have in common, as in Marzullo's algorithm. The
	 * shifts of a majority, and thus of a correct clock, must reach at least that far.
	 * The local clock only breaks a tie, since a faulty master may share it.
	 */
	private long mostCommonShift(List<ObservedClock> clocks) {
		List<MicrosRange> shifts = clocks.stream().map(ObservedClock::shift).toList();
		return Stream.concat(shifts.stream(), Stream.of(this.local.shift()))
			.map(MicrosRange::min)
			.filter((shift) -> isMajority(clocks, (clock) -> clock.shift().reaches(shift)))
			.reduce(0L, (best, next) -> (votes(shifts, next) > votes(shifts, best)) ? next : best);
	}

	private long votes(List<MicrosRange> masters, long shift) {
		long tieBreak = this.local.shift().contains(shift) ? 1 : 0;
		return 2 * masters.stream().filter((master) -> master.contains(shift)).count() + tieBreak;
	}

}
