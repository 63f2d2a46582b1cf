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
 * monotonic clock stood still, and all wall clocks seem to have made the same step. Each
 * poll of the masters therefore leads to three steps:
 * <ol>
 * <li>The shift that most clocks have in common is taken for the suspension, which is
 * usually zero.
 * <li>The leases of this process age by as much of it as its own wall clock has missed.
 * <li>Masters whose clocks show another shift are put into quarantine. Unless a majority
 * proves the suspension, this waits for all masters that may still reply.
 * </ol>
 */
final class ClockComparison {

	/** A shorter pause does not matter, since masters keep locks for longer. */
	private static final long ACCURACY_MICROS = 10_000;

	private final Quorum quorum;

	/** The time that this process has counted, mostly by its wall clock. */
	private final ObservedClock own = new ObservedClock();

	ClockComparison(Quorum quorum) {
		this.quorum = quorum;
		readOwn();
	}

	/**
	 * Begin a comparison, before the masters are asked. Otherwise, a suspension that
	 * ended before would seem to be in progress.
	 * @return when the masters are asked
	 */
	Moment begin() {
		return readOwn();
	}

	private Moment readOwn() {
		Moment now = this.quorum.clocks().now();
		this.own.replied(now.nanos(), now.nanos(), TimeUnit.NANOSECONDS.toMicros(now.steadyNanos()));
		return now;
	}

	/**
	 * Accept the clocks of the majority, and put the other masters into quarantine.
	 * @param replies the replies of all masters to the same question
	 * @param asked when they were asked
	 */
	void compare(Replies replies, Moment asked) {
		readOwn();
		List<Master> answered = replies.masters(AcquireReply::showsState);
		if (answered.size() < this.quorum.majority() || isSuspensionPossibleSince(asked)) {
			return;
		}
		List<ObservedClock> clocks = answered.stream().map((master) -> master.votingRight().clock()).toList();
		MicrosRange suspension = commonShift(clocks);
		ageLeases(suspension);
		if (isProven(suspension, clocks) || replies.count(ClockComparison::mayStillReply) == 0) {
			acceptOrQuarantine(answered, suspension);
		}
	}

	// some replies may then be from before it; MasterWatch polls again after each step
	private boolean isSuspensionPossibleSince(Moment asked) {
		return this.own.hasSteppedSince(asked.nanos()) || this.quorum.masters()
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

	/**
	 * Let the leases of this process expire earlier if its wall clock has missed a part
	 * of the suspension. The longest possible one is assumed. That is safe even if this
	 * process was not suspended, and the clocks of the masters were set instead. The own
	 * clock shows the added time as a shift, so that no suspension is counted twice.
	 */
	private void ageLeases(MicrosRange suspension) {
		long uncounted = suspension.max() - this.own.shift().max();
		if (uncounted > ACCURACY_MICROS) {
			this.quorum.clocks().advance(uncounted);
			readOwn();
		}
	}

	private void acceptOrQuarantine(List<Master> answered, MicrosRange suspension) {
		for (Master master : this.quorum.masters()) {
			ObservedClock clock = master.votingRight().clock();
			if (clock.isExplainedBy(suspension)) {
				clock.accept(suspension);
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
		this.own.accept();
	}

	private static boolean mayStillReply(AcquireReply reply) {
		return reply instanceof Unknown unknown && unknown.condition() == Condition.HUNG;
	}

	/**
	 * Return for how long the monotonic clock stood still: the shift that most clocks
	 * have in common, as in Marzullo's algorithm. A majority of the masters, and thus a
	 * correct one, must have moved at least that far. The wall clock of this process only
	 * breaks a tie, since it may be the clock of a faulty master.
	 * @param clocks the clocks of the masters that have answered
	 * @return the bounds of the time, usually zero
	 */
	private MicrosRange commonShift(List<ObservedClock> clocks) {
		List<MicrosRange> shifts = clocks.stream().map(ObservedClock::shift).toList();
		long common = Stream.concat(shifts.stream(), Stream.of(this.own.shift()))
			.map(MicrosRange::min)
			.filter((shift) -> isMajority(clocks, (clock) -> clock.shift().reaches(shift)))
			.reduce(0L, (best, next) -> (votes(shifts, next) > votes(shifts, best)) ? next : best);
		// slow replies do not disprove a step that all clocks have shown before
		return (common == 0 && clocks.stream().anyMatch((clock) -> clock.isExplainedBy(MicrosRange.ZERO)))
				? MicrosRange.ZERO
				: shifts.stream()
					.filter((shift) -> shift.contains(common))
					.reduce(MicrosRange::clampTo)
					.orElse(MicrosRange.ZERO);
	}

	private long votes(List<MicrosRange> masters, long shift) {
		long tieBreak = this.own.shift().contains(shift) ? 1 : 0;
		return 2 * masters.stream().filter((master) -> master.contains(shift)).count() + tieBreak;
	}

}
