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

import java.util.Comparator;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Stream;

import io.github.redlock.quorum.master.AcquireReply;
import io.github.redlock.quorum.master.Master;
import io.github.redlock.quorum.master.MicrosRange;
import io.github.redlock.quorum.master.ObservedClock;
import io.github.redlock.quorum.time.Moment;

/**
 * Finds out whose clock was set. If the machine of this process was suspended, its
 * monotonic clock stood still, and all wall clocks seem to have made the same step. Each
 * checkup that a majority has answered raises two questions:
 * <ol>
 * <li>How long was the suspension? It is the shift that most clocks have in common,
 * usually zero. Leases age by its upper bound at once, which is safe even if those clocks
 * were set instead.
 * <li>Which masters show another shift? They are put into quarantine. A wrong verdict
 * costs a vote, so this waits for a checkup that no suspension has interrupted. Unless a
 * majority proves the suspension, it also waits for all masters that may still reply. If
 * the doubt remains, leases age by the longest possible suspension.
 * </ol>
 */
final class ClockComparison {

	private final Quorum quorum;

	/** The wall clock of this process, without its steps back. */
	private final ObservedClock local = new ObservedClock();

	/** By how much leases have aged since the clocks were last accepted, in us. */
	private long aged;

	ClockComparison(Quorum quorum) {
		this.quorum = quorum;
		readLocal();
	}

	/**
	 * Read the local clock before the masters are asked, so that an earlier suspension
	 * does not seem to have interrupted this checkup.
	 * @return when the masters are asked
	 */
	Moment begin() {
		return readLocal();
	}

	private Moment readLocal() {
		Moment now = this.quorum.clocks().now();
		this.local.replied(now.nanos(), now.nanos(), TimeUnit.NANOSECONDS.toMicros(now.nanos() + now.wallGain()));
		return now;
	}

	/**
	 * Count a suspension, and put the masters into quarantine whose steps it does not
	 * explain.
	 * @param replies the replies of all masters to the same question
	 * @param asked when they were asked
	 */
	void compare(Replies replies, Moment asked) {
		readLocal();
		List<Master> answered = replies.masters(AcquireReply::showsState);
		if (answered.size() < this.quorum.majority()) {
			return;
		}
		List<ObservedClock> clocks = answered.stream().map((master) -> master.votingRight().clock()).toList();
		MicrosRange suspension = estimateSuspension(clocks);
		ageLeases(suspension.max());
		if (isSuspensionPossibleSince(asked)) {
			return;
		}
		if (isProven(suspension, clocks)) {
			acceptOrQuarantine(answered, suspension);
		}
		else if (replies.count(AcquireReply::isTimeout) == 0) {
			ageLeases(longestPossibleSuspension(clocks));
			acceptOrQuarantine(answered, suspension);
		}
	}

	// If a clock has stepped during this checkup, some replies may predate the
	// suspension. MasterWatch runs another checkup after each step.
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
		return count(clocks, condition) >= this.quorum.majority();
	}

	private static long count(List<ObservedClock> clocks, Predicate<ObservedClock> condition) {
		return clocks.stream().filter(condition).count();
	}

	// a majority of the clocks, and thus a correct one, has moved no further
	private long longestPossibleSuspension(List<ObservedClock> clocks) {
		return clocks.stream().map((clock) -> clock.shift().max()).sorted().toList().get(this.quorum.majority() - 1);
	}

	// each checkup shows the suspension again until the clocks are accepted
	private void ageLeases(long suspensionMicros) {
		if (suspensionMicros > this.aged) {
			this.quorum.clocks().addMasterGain(suspensionMicros - this.aged);
			this.aged = suspensionMicros;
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
		this.aged = 0;
	}

	/**
	 * Return for how long the monotonic clock stood still.
	 * @param clocks the clocks of the masters that have answered
	 * @return the bounds of the time, usually zero
	 */
	private MicrosRange estimateSuspension(List<ObservedClock> clocks) {
		long common = mostCommonShift(clocks);
		// zero needs a clock without a step: slow replies alone make a shift include zero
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
	 * Return the shift that most clocks have in common, as in Marzullo's algorithm: where
	 * most ranges overlap, one of them begins. The local clock only breaks a tie, since a
	 * faulty master may share it. Zero wins any further tie.
	 */
	private long mostCommonShift(List<ObservedClock> clocks) {
		Comparator<Long> byAgreement = Comparator
			.comparing((Long shift) -> count(clocks, (clock) -> clock.shift().contains(shift)))
			.thenComparing(this.local.shift()::contains);
		return Stream.concat(clocks.stream(), Stream.of(this.local))
			.map((clock) -> clock.shift().min())
			// a majority, and thus a correct clock, must have moved at least that far
			.filter((shift) -> isMajority(clocks, (clock) -> clock.shift().reaches(shift)))
			.reduce(0L, (best, next) -> (byAgreement.compare(next, best) > 0) ? next : best);
	}

}
