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
import java.util.BitSet;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

import io.github.redlock.quorum.master.AcquireReply;
import io.github.redlock.quorum.master.AcquireReply.ClockSet;
import io.github.redlock.quorum.master.AcquireReply.Granted;
import io.github.redlock.quorum.master.AcquireReply.NotAsked;
import io.github.redlock.quorum.master.AcquireReply.Unknown;
import io.github.redlock.quorum.master.AcquireReply.Unreplicated;
import io.github.redlock.quorum.master.LockNode;
import io.github.redlock.quorum.master.LockRequest;
import io.github.redlock.quorum.master.Master;
import io.github.redlock.quorum.master.Master.Withdrawal;
import io.github.redlock.quorum.master.MasterStatus.Condition;
import io.github.redlock.quorum.time.Durations;
import io.github.redlock.quorum.time.Moment;
import io.github.redlock.quorum.time.Timer;
import org.jspecify.annotations.Nullable;

/**
 * The lock of one owner on all masters. It is requested from all of them at the same
 * time, in one round of Redlock. The round ends as soon as a majority has granted the
 * lock and confirmed its fencing token, or can no longer grant it. It does not wait long
 * for slow masters that could decide a split vote. If it is won, the lock has fencing
 * tokens to issue, is restored on masters that lack it, and is finally released.
 *
 * @see <a href="https://redis.io/docs/latest/develop/use/patterns/distributed-locks/">The
 * Redlock algorithm</a>
 */
public final class Round {

	private final Quorum quorum;

	private final LockRequest request;

	private final Moment start;

	private final long proposal;

	private final Duration splitTimeout;

	private final Replies replies;

	private final CompletableFuture<Verdict> verdict = new CompletableFuture<>();

	private final CompletableFuture<@Nullable Void> allReplies = new CompletableFuture<>();

	/** By master, withdraws the request for the lock, until it has a reply. */
	private final @Nullable Withdrawal[] requests;

	/** By master, the unanswered requests that may acquire the lock. */
	private final int[] unanswered;

	/** The last attempt to restore the lock, for the masters on which there was one. */
	private final Map<Master, CompletableFuture<AcquireReply>> repairs = new HashMap<>();

	/** The masters that did not hold the lock when it was released. */
	private final BitSet absentAtRelease = new BitSet();

	/** The last fencing token that the masters have reserved, once they have granted. */
	private long lastToken;

	/**
	 * Create a round.
	 * @param start when the lease begins, read before the proposal was chosen
	 * @param proposal the fencing token to store, or zero if the time is unknown
	 * @param splitTimeout how long to wait for the other masters once a majority has
	 * answered and the vote is split
	 */
	public Round(Quorum quorum, LockRequest request, Moment start, long proposal, Duration splitTimeout) {
		this.quorum = quorum;
		this.request = request;
		this.start = start;
		this.proposal = proposal;
		this.splitTimeout = splitTimeout;
		this.replies = new Replies(quorum);
		this.requests = new @Nullable Withdrawal[quorum.size()];
		this.unanswered = new int[quorum.size()];
	}

	/**
	 * Request the lock from all masters.
	 * @return a future of the verdict, which never fails; unless the round is won, the
	 * release of the granted locks has begun by then
	 */
	public CompletableFuture<Verdict> begin() {
		for (Master master : this.quorum.masters()) {
			this.unanswered[master.index()]++;
			this.requests[master.index()] = master.acquire(this.request, this.proposal, (reply) -> {
				this.requests[master.index()] = null;
				answered(master, reply);
			});
		}
		return this.verdict;
	}

	private void answered(Master master, AcquireReply reply) {
		AcquireReply earlier = this.replies.of(master);
		// without an answer, the master may still execute the request
		boolean outcomeKnown = !(reply instanceof Unknown unknown) || unknown.condition() == Condition.FAILING;
		if (outcomeKnown) {
			this.unanswered[master.index()]--;
		}
		if (earlier == null || reply.showsState() || (outcomeKnown && earlier instanceof Unknown)) {
			this.replies.set(master, reply);
		}
		if (reply instanceof Granted && this.absentAtRelease.get(master.index())) {
			releaseLater(master);
		}
		if (earlier == null && isVoting()) {
			assess();
		}
		if (this.replies.missing() == 0) {
			this.allReplies.complete(null);
		}
	}

	private boolean isVoting() {
		return !this.verdict.isDone() && this.lastToken == 0;
	}

	private void assess() {
		if (this.replies.isWon()) {
			agreeOnToken();
		}
		else if (this.replies.isLost()) {
			decide(this.replies.lossReason());
		}
		else if (this.replies.hasMajorityVoted()) {
			Timer.Cancellable timeout = this.quorum.loop().schedule(() -> {
				if (isVoting()) {
					decide(Verdict.SPLIT);
				}
			}, this.splitTimeout);
			this.verdict.thenRun(timeout::cancel);
		}
	}

	/**
	 * Agree on the last token with a majority: the largest one, which is written back
	 * unless a majority has stored it. Stored tokens expire, so it must also be at least
	 * the time on which the masters agree. A timely proposal is that time.
	 */
	private void agreeOnToken() {
		boolean timely = this.proposal != 0
				&& age().compareTo(Durations.divide(this.quorum.settings().maxLease(), 2)) < 0;
		long time = timely ? 0 : this.quorum.agreedTime();
		if (!timely && time == 0) {
			decide(Verdict.CLOCKS_DIFFER);
			return;
		}
		long token = Math.max(time,
				this.replies.max((reply) -> (reply instanceof Granted granted) ? granted.token() : 0));
		this.lastToken = token;
		int stored = this.replies.count((reply) -> reply instanceof Granted granted && granted.token() == token);
		if (stored >= this.quorum.majority()) {
			confirmed(true);
			return;
		}
		new QuorumCall(this.quorum, (master, answer) -> {
			AcquireReply reply = this.replies.of(master);
			if (reply == null || reply instanceof Granted) {
				master.confirm(this.request, token, answer);
			}
			else {
				answer.accept(false);
			}
		}).decided().thenAccept((call) -> confirmed(call.isAgreed()));
	}

	private void confirmed(boolean agreed) {
		boolean valid = this.quorum.settings().validityOf(this.request.lease()).compareTo(age()) > 0;
		Verdict inTime = agreed ? Verdict.WON : Verdict.UNCONFIRMED;
		decide(valid ? inTime : Verdict.TOO_LATE);
	}

	private void decide(Verdict decision) {
		try {
			if (!this.verdict.isDone() && decision != Verdict.WON) {
				// only a process that has lost to other callers keeps its place
				release(decision.isContended());
			}
		}
		finally {
			// even after an OutOfMemoryError, since a caller waits for the verdict
			this.verdict.complete(decision);
		}
	}

	/**
	 * End this round as lost, and release the granted locks, unless it has a verdict.
	 */
	public void abandonIfUndecided() {
		decide(Verdict.ABANDONED);
	}

	/**
	 * Release the lock on all masters that may hold it, and leave their queues.
	 * @return a future of whether a majority confirmed, which never fails
	 */
	public CompletableFuture<Boolean> release() {
		return release(false).decided().thenApply(QuorumCall::isAgreed);
	}

	private QuorumCall release(boolean stayQueued) {
		return new QuorumCall(this.quorum, (master, answer) -> {
			AcquireReply reply = this.replies.of(master);
			int index = master.index();
			boolean repaired = this.repairs.containsKey(master);
			Withdrawal waiting = this.requests[index];
			if (waiting != null && waiting.withdraw() && !repaired) {
				// no request of this owner has reached the master
				answer.accept(true);
				return;
			}
			boolean refused = reply != null && reply.isRefusal();
			boolean mayHold = !(reply instanceof NotAsked || refused) || repaired;
			// if a master does not answer, it removes this process from the queue itself
			boolean leavesQueue = refused && !stayQueued && !master.isSuspended();
			if (!mayHold && !leavesQueue) {
				answer.accept(null);
				return;
			}
			// after a repair, a lock does not show which of the requests has arrived
			int unanswered = (this.unanswered[index] > 0 && repaired) ? LockNode.ALWAYS_TOMBSTONE
					: this.unanswered[index];
			master.release(this.request, unanswered, stayQueued, (held) -> {
				released(master, held);
				answer.accept((held != null) ? Boolean.TRUE : null);
			});
		});
	}

	private void released(Master master, @Nullable Boolean held) {
		AcquireReply reply = this.replies.of(master);
		if (held != null) {
			this.absentAtRelease.set(master.index(), !held);
		}
		else if (this.unanswered[master.index()] > 0 || this.repairs.containsKey(master) || reply instanceof Granted
				|| reply instanceof Unreplicated || reply instanceof ClockSet) {
			releaseLater(master);
		}
	}

	private void releaseLater(Master master) {
		master.releaseLater(
				this.request.withLease(Durations.max(this.request.lease(), this.quorum.settings().maxLease())));
	}

	/**
	 * Restore the lock on a master that lacks it, or join the attempt in progress.
	 * @param lease for how long the master keeps the lock from now on
	 * @return a future of the reply, which never fails
	 */
	public CompletableFuture<AcquireReply> repair(Master master, Duration lease) {
		CompletableFuture<AcquireReply> last = this.repairs.get(master);
		if (last != null && !last.isDone()) {
			return last;
		}
		CompletableFuture<AcquireReply> result = new CompletableFuture<>();
		this.unanswered[master.index()]++;
		this.repairs.put(master, result);
		master.repair(this.request.withLease(lease), this.lastToken, (reply) -> {
			answered(master, reply);
			result.complete(reply);
		});
		return result;
	}

	/**
	 * Return a future that completes when every master has answered or timed out.
	 */
	public CompletableFuture<?> allReplies() {
		return this.allReplies;
	}

	/**
	 * Return the future that {@link #begin()} returns.
	 */
	public CompletableFuture<Verdict> verdict() {
		return this.verdict;
	}

	public Replies replies() {
		return this.replies;
	}

	public LockRequest request() {
		return this.request;
	}

	Moment start() {
		return this.start;
	}

	long lastToken() {
		return this.lastToken;
	}

	private Duration age() {
		return this.start.until(this.quorum.clocks().now());
	}

}
