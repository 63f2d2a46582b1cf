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
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

import io.github.redlock.quorum.master.AcquireReply;
import io.github.redlock.quorum.master.AcquireReply.ClockSet;
import io.github.redlock.quorum.master.AcquireReply.Granted;
import io.github.redlock.quorum.master.AcquireReply.NotAsked;
import io.github.redlock.quorum.master.AcquireReply.Unknown;
import io.github.redlock.quorum.master.AcquireReply.Unreplicated;
import io.github.redlock.quorum.master.Answer;
import io.github.redlock.quorum.master.LockNode;
import io.github.redlock.quorum.master.Master;
import io.github.redlock.quorum.master.MasterStatus.Condition;
import io.github.redlock.quorum.master.PendingRequest;
import org.jspecify.annotations.Nullable;

/**
 * The lock of one {@link Round} on one master. It tracks the requests that may acquire
 * the lock there, so that a release leaves nothing behind, however late they arrive.
 */
final class Claim {

	private final Round round;

	private final Master master;

	/** The first request, until it has a final reply. */
	private @Nullable PendingRequest firstRequest;

	/** The requests for the lock that the master may still execute. */
	private int unanswered;

	/** Whether the master was suspended, and thus not asked. */
	private boolean skipped;

	private @Nullable CompletableFuture<AcquireReply> lastRepair;

	/** Whether the master did not hold the lock when it was released. */
	private boolean absentAtRelease;

	Claim(Round round, Master master) {
		this.round = round;
		this.master = master;
	}

	void acquire(long proposal) {
		this.skipped = this.master.isSuspended();
		this.unanswered++;
		this.firstRequest = this.master.acquire(this.round.request(), proposal, (reply) -> {
			if (!reply.isTimeout()) {
				this.firstRequest = null;
			}
			this.round.runOrAbandon(() -> answered(reply));
		});
	}

	boolean expectsReply() {
		return reply() == null || (this.firstRequest != null && this.firstRequest.expectsLateAnswer());
	}

	/**
	 * Request the lock from a master that was skipped, if it is no longer suspended.
	 */
	void acquireIfResumed(long proposal) {
		if (this.skipped && !this.master.isSuspended()) {
			// a release would skip a master whose reply says that it was not asked
			this.round.replies().set(this.master, null);
			acquire(proposal);
		}
	}

	CompletableFuture<AcquireReply> repair(Duration lease, long token) {
		if (this.lastRepair != null && !this.lastRepair.isDone()) {
			return this.lastRepair;
		}
		CompletableFuture<AcquireReply> repair = new CompletableFuture<>();
		this.lastRepair = repair;
		this.unanswered++;
		this.master.repair(this.round.request().withLease(lease), token, (reply) -> {
			answered(reply);
			repair.complete(reply);
		});
		return repair;
	}

	// runs again if an answer arrives after its timeout
	private void answered(AcquireReply reply) {
		AcquireReply earlier = reply();
		boolean outcomeKnown = !(reply instanceof Unknown unknown) || unknown.condition() == Condition.FAILING;
		if (outcomeKnown) {
			this.unanswered--;
		}
		if (reply instanceof Granted && this.absentAtRelease) {
			releaseLater();
		}
		if (earlier == null || reply.showsState() || (outcomeKnown && earlier instanceof Unknown)) {
			this.round.replied(this.master, reply);
		}
	}

	/**
	 * Write a fencing token back, unless the master has not granted the lock.
	 */
	void confirm(long token, Consumer<Answer> answer) {
		if (reply() == null || reply() instanceof Granted) {
			this.master.confirm(this.round.request(), token, answer);
		}
		else {
			answer.accept(Answer.NO);
		}
	}

	/**
	 * Release the lock, unless that would change nothing on the master.
	 * @param stayQueued whether this process keeps its place in the queues
	 * @param answer receives {@code YES} if the master is rid of the lock, or the
	 * acquisition was withdrawn just now; {@code NONE} if the master needs no release or
	 * has not answered
	 */
	void release(boolean stayQueued, Consumer<Answer> answer) {
		boolean withdrawn = this.firstRequest != null && this.firstRequest.withdraw();
		if ((withdrawn || reply() instanceof NotAsked) && this.lastRepair == null) {
			answer.accept(withdrawn ? Answer.YES : Answer.NONE);
		}
		else if (needsRelease(stayQueued)) {
			// after a repair, a lock does not show which of the requests has arrived
			int mayStillArrive = (this.unanswered > 0 && this.lastRepair != null) ? LockNode.ALWAYS_TOMBSTONE
					: this.unanswered;
			this.master.release(this.round.request(), mayStillArrive, stayQueued, (held) -> {
				released(held);
				answer.accept((held != Answer.NONE) ? Answer.YES : Answer.NONE);
			});
		}
		else {
			answer.accept(Answer.NONE);
		}
	}

	private boolean needsRelease(boolean stayQueued) {
		AcquireReply reply = reply();
		if (reply == null || !reply.isRefusal() || this.lastRepair != null) {
			return true;
		}
		// no request piles up for a suspended master: the place in its queue expires
		return !stayQueued && !this.master.isSuspended();
	}

	private void released(Answer held) {
		if (held != Answer.NONE) {
			this.absentAtRelease = (held == Answer.NO);
		}
		else if (mayHoldLock()) {
			releaseLater();
		}
	}

	private boolean mayHoldLock() {
		return this.unanswered > 0 || this.lastRepair != null || reply() instanceof Granted
				|| reply() instanceof Unreplicated || reply() instanceof ClockSet;
	}

	private void releaseLater() {
		this.master.releaseLater(this.round.request().withLease(this.round.longestLease()));
	}

	private @Nullable AcquireReply reply() {
		return this.round.replies().of(this.master);
	}

}
