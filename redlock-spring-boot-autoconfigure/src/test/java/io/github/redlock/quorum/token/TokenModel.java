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

package io.github.redlock.quorum.token;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;

import io.github.redlock.quorum.token.TokenState.Phase;
import io.github.redlock.quorum.token.TokenStep.Kind;

/**
 * The model of the fencing token protocol with three masters and two clients: all
 * possible transitions of a state. A message may reach its master at any later moment or
 * never, in any order. An answer is used at any later moment or never. The model
 * therefore omits pending answers, refusals, lost messages and tombstones: they only
 * remove or delay transitions that are searched anyway. In particular, an acquire may
 * always be granted after its own release.
 * <p>
 * Assumptions, unless clocks are useless:
 * <ul>
 * <li>A round has timed out, and can no longer succeed, before a master drops a lock that
 * it granted to the round (S1): the validity starts before the requests, and excludes the
 * drift. A majority renews a lease. A master that missed the renewal may drop its lock
 * while both others keep theirs.
 * <li>Owners are unique, and each master receives one request per owner.
 * <li>A master in quarantine grants nothing until the lease whose lock it has forgotten
 * has expired, or both others have renewed it (S8). By then, its clock, which is the
 * floor, has passed the forgotten number. The search uses the smallest such floor.
 * </ul>
 * The limit of a master for proposals only bounds the numbers. There is no assumption
 * about the clocks of the clients: each round may propose any number.
 * <p>
 * The promise: of two leases, the later one has the larger token. Their order is
 * well-defined, since a common master granted the lock to both rounds. It did so for the
 * second round only after the first lock was gone, that is, after the first lease had
 * expired. The search also checks that at most one lease is held at a time. If clocks are
 * useless, locks can disappear at any moment and leases can overlap. Tokens must then be
 * unique, and a round whose first grant follows another lease must have the larger token.
 */
final class TokenModel {

	private final TokenRule rule;

	private final TokenScope scope;

	TokenModel(TokenRule rule, TokenScope scope) {
		this.rule = rule;
		this.scope = scope;
	}

	int rounds() {
		return this.scope.rounds();
	}

	/**
	 * Return the initial states of a search, with everything that earlier, abandoned
	 * rounds may have left behind.
	 * @return the states, without those that differ only in the names of the masters
	 */
	List<TokenState> initialStates() {
		List<TokenState> initialStates = new ArrayList<>();
		int[] left = new int[TokenState.MASTERS];
		for (left[0] = 0; left[0] <= this.scope.leftovers(); left[0]++) {
			for (left[1] = 0; left[1] <= left[0]; left[1]++) {
				for (left[2] = 0; left[2] <= left[1]; left[2]++) {
					TokenState state = new TokenState(rounds());
					for (int master = 0; master < TokenState.MASTERS; master++) {
						state.put(master, new ModelMaster(left[master], 0, ModelMaster.NOBODY, true));
					}
					initialStates.add(state);
				}
			}
		}
		return initialStates;
	}

	/**
	 * Visit all possible next steps; none if no further lease can be acquired.
	 * @param state the state
	 * @param visitor receives each step with the state after it
	 */
	void forEachNext(TokenState state, Consumer<TokenStep> visitor) {
		if (!canWin(state)) {
			return;
		}
		for (int round = 0; round < rounds(); round++) {
			for (int master = 0; master < TokenState.MASTERS; master++) {
				acquire(state, round, master, visitor);
				confirm(state, round, master, visitor);
				if (this.scope.renewal()) {
					repair(state, round, master, visitor);
				}
			}
			decide(state, round, visitor);
			end(state, round, visitor);
		}
		for (int master = 0; master < TokenState.MASTERS; master++) {
			runOut(state, master, visitor);
			if (this.scope.dataLoss()) {
				loseData(state, master, visitor);
			}
		}
	}

	private boolean canWin(TokenState state) {
		for (int round = 0; round < rounds(); round++) {
			if (state.phase(round).compareTo(Phase.HELD) < 0) {
				return true;
			}
		}
		return false;
	}

	private boolean canBegin(TokenState state, int round) {
		return round == 0 || round == this.scope.firstRounds() || state.phase(round - 1) == Phase.ENDED;
	}

	private static int owner(int round) {
		return round + 1;
	}

	private void acquire(TokenState state, int round, int master, Consumer<TokenStep> visitor) {
		if (state.isAsked(round, master) || !state.master(master).grants(owner(round))) {
			return;
		}
		if (state.phase(round) != Phase.IDLE) {
			granted(state, round, master, state.proposal(round), visitor);
		}
		else if (canBegin(state, round)) {
			for (int proposal = 1; proposal <= this.scope.proposals(); proposal++) {
				granted(state, round, master, proposal, visitor);
			}
		}
	}

	private void granted(TokenState state, int round, int master, int proposal, Consumer<TokenStep> visitor) {
		TokenState next = state.copy();
		if (state.phase(round) == Phase.IDLE) {
			next.phase(round, Phase.ASKING);
			next.proposal(round, proposal);
			if (!this.scope.clocksKept()) {
				next.wonBefore(round, state.largestWon());
			}
		}
		ModelMaster granting = state.master(master)
			.granted(owner(round), proposal, this.rule.countsBy(this.scope.tokens()));
		next.put(master, granting);
		next.grant(round, master, granting.stored());
		visit(visitor, Kind.ACQUIRE, round, 1 << master, proposal, next);
	}

	private void decide(TokenState state, int round, Consumer<TokenStep> visitor) {
		if (state.phase(round) == Phase.CONFIRMING) {
			int acknowledged = 0;
			for (int master = 0; master < TokenState.MASTERS; master++) {
				acknowledged += state.isAcknowledged(round, master) ? 1 : 0;
			}
			if (acknowledged >= TokenState.MAJORITY) {
				TokenState next = state.copy();
				win(next, round, state.token(round));
				visit(visitor, Kind.WIN, round, 0, state.token(round), next);
			}
		}
		else if (state.phase(round) == Phase.ASKING) {
			for (int answers = 0; answers < 1 << TokenState.MASTERS; answers++) {
				int[] numbers = numbers(state, round, answers);
				if (numbers.length >= TokenState.MAJORITY) {
					decide(state, round, answers, numbers, visitor);
				}
			}
		}
	}

	private static int[] numbers(TokenState state, int round, int answers) {
		int[] numbers = new int[TokenState.MASTERS];
		int count = 0;
		for (int master = 0; master < TokenState.MASTERS; master++) {
			if ((answers & 1 << master) != 0) {
				int number = state.granted(round, master);
				if (number == 0) {
					return new int[0];
				}
				numbers[count++] = number;
			}
		}
		int[] sorted = Arrays.copyOf(numbers, count);
		Arrays.sort(sorted);
		return sorted;
	}

	private void decide(TokenState state, int round, int answers, int[] numbers, Consumer<TokenStep> visitor) {
		TokenState next = state.copy();
		int token = this.rule.token(numbers);
		if (this.rule.writesBack() && !isStoredByMajority(token, numbers)) {
			next.phase(round, Phase.CONFIRMING);
			next.token(round, token);
			next.writeBack(round, true);
			visit(visitor, Kind.WRITE_BACK, round, answers, token, next);
		}
		else {
			win(next, round, token);
			visit(visitor, Kind.WIN, round, answers, token, next);
		}
	}

	private static boolean isStoredByMajority(int token, int[] numbers) {
		return Arrays.stream(numbers).filter((number) -> number == token).count() >= TokenState.MAJORITY;
	}

	private void win(TokenState next, int round, int token) {
		int first = token - this.scope.tokens() + 1;
		if (this.scope.clocksKept()) {
			boolean alone = true;
			for (int other = 0; other < rounds(); other++) {
				alone &= other == round || !isHeld(next, other);
			}
			boolean follows = next.largestWon() == 0 || first > next.largestWon();
			if (!alone || !follows) {
				next.broken();
			}
		}
		else {
			for (int given = first; given <= token; given++) {
				if (next.isWon(given) || given <= next.wonBefore(round)) {
					next.broken();
				}
				next.won(given);
			}
		}
		next.phase(round, Phase.HELD);
		next.token(round, token);
		next.largestWon(Math.max(next.largestWon(), token));
	}

	private static boolean isHeld(TokenState state, int round) {
		return state.phase(round) == Phase.HELD;
	}

	private void confirm(TokenState state, int round, int master, Consumer<TokenStep> visitor) {
		int token = state.token(round);
		if (state.isWrittenBack(round) && !state.isAcknowledged(round, master)
				&& state.master(master).acknowledges(owner(round), token, this.rule)) {
			TokenState next = state.copy();
			next.put(master, state.master(master).confirmed(token));
			next.acknowledge(round, master);
			visit(visitor, Kind.CONFIRM, round, 1 << master, token, next);
		}
	}

	private void repair(TokenState state, int round, int master, Consumer<TokenStep> visitor) {
		if (state.isRepairUnderWay(round, master)) {
			if (state.master(master).acceptsRepair(owner(round), this.rule)) {
				TokenState next = state.copy();
				next.put(master, state.master(master).repaired(owner(round), state.token(round)));
				next.repairUnderWay(round, master, false);
				visit(visitor, Kind.REPAIR, round, 1 << master, state.token(round), next);
			}
		}
		else if (isHeld(state, round) && state.holder(master) != owner(round)) {
			TokenState next = state.copy();
			next.repairUnderWay(round, master, true);
			visit(visitor, Kind.SEND_REPAIR, round, 1 << master, 0, next);
		}
	}

	private static boolean isHeldByTheOthers(TokenState state, int round, int master) {
		for (int other = 0; other < TokenState.MASTERS; other++) {
			if (other != master && state.holder(other) != owner(round)) {
				return false;
			}
		}
		return true;
	}

	private void end(TokenState state, int round, Consumer<TokenStep> visitor) {
		Phase phase = state.phase(round);
		if (phase != Phase.IDLE && phase != Phase.ENDED) {
			TokenState next = state.copy();
			next.phase(round, Phase.ENDED);
			visit(visitor, Kind.END, round, 0, 0, next);
		}
	}

	private void runOut(TokenState state, int master, Consumer<TokenStep> visitor) {
		int holder = state.holder(master);
		if (holder == ModelMaster.NOBODY || (this.scope.clocksKept() && !isOverOrExtended(state, holder - 1, master))) {
			return;
		}
		TokenState next = state.copy();
		next.put(master, state.master(master).free());
		visit(visitor, Kind.GONE, holder - 1, 1 << master, 0, next);
	}

	private boolean isOverOrExtended(TokenState state, int round, int master) {
		return state.phase(round) == Phase.ENDED
				|| (this.scope.renewal() && isHeld(state, round) && isHeldByTheOthers(state, round, master));
	}

	private void loseData(TokenState state, int master, Consumer<TokenStep> visitor) {
		if (!state.isDataLost()) {
			TokenState next = state.copy();
			next.put(master, state.master(master).wiped(this.rule));
			next.forget(master, state.holder(master));
			next.dataLost();
			visit(visitor, Kind.LOSE_DATA, 0, 1 << master, 0, next);
		}
		else if (!state.master(master).voting()) {
			int forgotten = state.forgotten(master);
			if (forgotten == ModelMaster.NOBODY || !this.rule.hasQuarantine()
					|| isOverOrExtended(state, forgotten - 1, master)) {
				TokenState next = state.copy();
				next.put(master, state.master(master).readmitted());
				visit(visitor, Kind.VOTE_AGAIN, 0, 1 << master, 0, next);
			}
		}
	}

	private void visit(Consumer<TokenStep> visitor, Kind kind, int round, int masters, int number, TokenState next) {
		for (int other = 0; other < rounds(); other++) {
			tidy(next, other);
		}
		visitor.accept(new TokenStep(kind, round, masters, number, next));
	}

	/**
	 * Drop all values that no longer matter.
	 */
	private void tidy(TokenState state, int round) {
		Phase phase = state.phase(round);
		if (phase.compareTo(Phase.CONFIRMING) < 0) {
			return;
		}
		state.forgetNumbers(round);
		if (phase.compareTo(Phase.HELD) < 0) {
			return;
		}
		boolean allAsked = true;
		boolean allWritten = true;
		boolean repairing = false;
		for (int master = 0; master < TokenState.MASTERS; master++) {
			allAsked &= state.isAsked(round, master);
			repairing |= state.isRepairUnderWay(round, master);
			boolean hopeless = this.rule.checksTheHolder() && state.isAsked(round, master)
					&& state.holder(master) != owner(round) && !state.isRepairUnderWay(round, master)
					&& phase == Phase.ENDED;
			if (state.isWrittenBack(round) && hopeless) {
				state.acknowledge(round, master);
			}
			allWritten &= !state.isWrittenBack(round) || state.isAcknowledged(round, master);
		}
		if (phase == Phase.ENDED) {
			if (allAsked) {
				state.proposal(round, 0);
			}
			if (allWritten && !repairing) {
				state.token(round, 0);
				state.writeBack(round, false);
			}
			state.wonBefore(round, 0);
		}
	}

}
