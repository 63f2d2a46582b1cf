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

/**
 * The outcome of a {@link Round}.
 */
public enum Verdict {

	/** A majority granted the lock, and validity is left. */
	WON,

	/** Another owner holds the lock, or may hold it on a majority. */
	BUSY,

	/**
	 * A master reserves the lock for another process that has been waiting for longer.
	 */
	RESERVED,

	/**
	 * Nobody is known to have won: contenders have split the vote, the deciding masters
	 * are slow, or an operator is breaking the lock. The queues decide the next round.
	 */
	SPLIT,

	/** A majority granted the lock, but too late for any validity to be left. */
	TOO_LATE,

	/** A majority granted the lock, but did not confirm the fencing token. */
	UNCONFIRMED,

	/**
	 * A majority granted the lock, but no majority agrees on the time. A fencing token
	 * could be smaller than one that the masters have forgotten.
	 */
	CLOCKS_DIFFER,

	/**
	 * Masters are new, or their clocks were set. Whether they may vote is decided soon,
	 * so the caller should retry.
	 */
	MASTERS_UNSETTLED,

	/** Too few masters voted in time. */
	NO_QUORUM,

	/** The caller has left, or an unexpected error has occurred, before the decision. */
	ABANDONED;

	/**
	 * Return whether no majority has voted, or none agrees on the time.
	 */
	public boolean isWithoutQuorum() {
		return this == NO_QUORUM || this == MASTERS_UNSETTLED || this == CLOCKS_DIFFER;
	}

	/**
	 * Return whether masters have refused the lock because of other callers.
	 */
	public boolean isContended() {
		return this == BUSY || this == RESERVED || this == SPLIT;
	}

	/**
	 * Return whether the process stays in the queues of the masters. After most faults,
	 * it leaves them, since its back-off would delay the processes behind it. An
	 * unconfirmed token is an exception: it was this process's turn.
	 */
	public boolean keepsPlaceInQueues() {
		return isContended() || this == UNCONFIRMED;
	}

}
