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
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

import io.github.redlock.quorum.master.AcquireReply;
import io.github.redlock.quorum.master.AcquireReply.Granted;
import io.github.redlock.quorum.master.AcquireReply.Unknown;
import io.github.redlock.quorum.master.LockRequest;
import io.github.redlock.quorum.master.Master;
import io.github.redlock.quorum.time.Durations;
import io.github.redlock.quorum.time.EventLoop;
import io.github.redlock.quorum.time.Moment;
import io.github.redlock.quorum.time.Timer;
import org.jspecify.annotations.Nullable;

/**
 * The lock of one owner on all masters. It is requested from all of them at the same
 * time, in one round of Redlock. The round is won as soon as a majority has granted the
 * lock and confirmed its fencing token. The lock then has fencing tokens to issue, is
 * restored on masters that lack it, and is finally released.
 * <p>
 * Once a majority has voted, the round does not wait long for slow masters. Until then,
 * it waits even for those that have timed out. A retry would only queue up behind its own
 * request, and the retries of many processes would keep the masters overloaded.
 *
 * @see <a href="https://redis.io/docs/latest/develop/use/patterns/distributed-locks/">The
 * Redlock algorithm</a>
 */
public final class Round {

	/** A late majority leaves two thirds of the lease, as when a renewal is due. */
	private static final int LATE_TIMEOUT_DIVISOR = 3;

	private final Quorum quorum;

	private final LockRequest request;

	private final Moment start;

	private final long proposal;

	private final Duration splitTimeout;

	private final Duration lateTimeout;

	private final Replies replies;

	private final CompletableFuture<Verdict> verdict = new CompletableFuture<>();

	private final CompletableFuture<LostRound> overdue = new CompletableFuture<>();

	private final CompletableFuture<@Nullable Void> allReplies = new CompletableFuture<>();

	/** By the index of the master. */
	private final List<Claim> claims = new ArrayList<>();

	private Consumer<Master> onLateRefusal = (master) -> {
	};

	/** Whether further replies can change the verdict. */
	private boolean voting = true;

	/** The last fencing token that the masters have allocated, once they have granted. */
	private long lastToken;

	private boolean renewed;

	/** The maximum lease, or a longer one that any master was asked for. */
	private Duration longestLease;

	/**
	 * Create a round.
	 * @param start when the lease begins, read before the proposal was chosen
	 * @param proposal the fencing token to store, or zero if the time is unknown
	 * @param splitTimeout how long to wait for the other masters once a majority has
	 * answered and the vote is split
	 * @param lateTimeout how long from the start to wait for masters that have timed out
	 */
	Round(Quorum quorum, LockRequest request, Moment start, long proposal, Duration splitTimeout,
			Duration lateTimeout) {
		this.quorum = quorum;
		this.request = request;
		this.start = start;
		this.proposal = proposal;
		this.splitTimeout = splitTimeout;
		this.lateTimeout = lateTimeout;
		this.replies = new Replies(quorum);
		this.longestLease = Durations.max(request.lease(), quorum.settings().maxLease());
		quorum.masters().forEach((master) -> this.claims.add(new Claim(this, master)));
	}

	/**
	 * Create a round whose lease begins now.
	 * @param timeLeft how long the caller can wait for late replies
	 */
	public static Round create(Quorum quorum, LockRequest request, Duration splitTimeout, Duration timeLeft) {
		Moment now = quorum.clocks().now();
		// if the time is unknown, the round chooses its token after the replies
		long proposal = quorum.agreedTime();
		Duration longest = Durations.divide(quorum.settings().validityOf(request.lease()), LATE_TIMEOUT_DIVISOR);
		return new Round(quorum, request, now, proposal, splitTimeout, Durations.min(timeLeft, longest));
	}

	/**
	 * Request the lock from all masters.
	 * @return a future of the verdict, which never fails; unless the round is won, the
	 * release of the granted locks has begun by then
	 */
	public CompletableFuture<Verdict> begin() {
		this.claims.forEach((claim) -> claim.acquire(this.proposal));
		return this.verdict;
	}

	/**
	 * Record a reply. A late answer or a repair replaces it.
	 */
	void replied(Master master, AcquireReply reply) {
		AcquireReply earlier = this.replies.of(master);
		this.replies.set(master, reply);
		if (this.voting) {
			assess();
		}
		else if (reply.isRefusal() && (earlier == null || earlier instanceof Unknown)) {
			this.onLateRefusal.accept(master);
		}
		if (this.replies.missing() == 0) {
			this.allReplies.complete(null);
		}
	}

	// if a step throws, no other one might run, and the caller would wait forever
	void runOrAbandon(Runnable step) {
		try {
			step.run();
		}
		catch (RuntimeException | Error ex) {
			abandonIfUndecided();
			EventLoop.logFailure(ex);
		}
	}

	private void assess() {
		if (this.replies.hasMajorityGranted()) {
			this.voting = false;
			chooseToken();
		}
		else if (!this.replies.hasMajorityVoted()) {
			awaitQuorum();
		}
		else if (this.replies.mayStillBeWon()) {
			whileVotingAfter(this.splitTimeout, () -> decide(Verdict.SPLIT));
		}
		else {
			decide(this.replies.lossReason());
		}
	}

	// waits even if the round is lost; otherwise a missing quorum could look like a
	// holder
	private void awaitQuorum() {
		// a missing reply needs no timer: it arrives, or its request times out
		boolean onTime = !this.overdue.isDone() && this.replies.canReachQuorumWith(this.replies.missing());
		if (!onTime) {
			awaitLateRepliesOrLose();
		}
	}

	private void awaitLateRepliesOrLose() {
		int expected = (int) this.claims.stream().filter(Claim::expectsReply).count();
		Duration left = this.replies.canReachQuorumWith(expected) ? this.lateTimeout.minus(age()) : Duration.ZERO;
		if (left.isPositive()) {
			// no callback reports that a request is lost, so this checks regularly
			whileVotingAfter(Durations.min(left, this.quorum.nodeTimeout()), this::assess);
			this.overdue.complete(lostBecause(Verdict.NO_QUORUM));
			askResumedMasters();
		}
		else {
			decide(this.replies.lossReason());
		}
	}

	// skipped masters may have to replace those that have timed out
	private void askResumedMasters() {
		for (Claim claim : this.claims) {
			if (this.voting) {
				claim.acquireIfResumed(this.proposal);
			}
		}
	}

	private void whileVotingAfter(Duration delay, Runnable task) {
		Timer.Cancellable timeout = this.quorum.loop().schedule(() -> {
			if (this.voting) {
				runOrAbandon(task);
			}
		}, delay);
		this.verdict.thenRun(timeout::cancel);
	}

	/**
	 * Choose the largest token that was granted. Stored tokens expire, so it must also be
	 * at least the time on which the masters agree. A recent proposal is that time.
	 */
	private void chooseToken() {
		long largest = this.replies.max((reply) -> (reply instanceof Granted) ? reply.token() : 0);
		if (this.proposal != 0 && age().compareTo(Durations.divide(this.quorum.settings().maxLease(), 2)) < 0) {
			ensureMajorityStores(largest);
			return;
		}
		long time = this.quorum.agreedTime();
		if (time != 0) {
			ensureMajorityStores(Math.max(largest, time));
		}
		else {
			// the time is also unknown after a long pause of this process
			decideUnlessTooLate(Verdict.CLOCKS_DIFFER);
		}
	}

	private void ensureMajorityStores(long token) {
		this.lastToken = token;
		int stored = this.replies.count((reply) -> reply instanceof Granted && reply.token() == token);
		if (stored >= this.quorum.majority()) {
			confirmed(true);
		}
		else {
			new QuorumCall(this.quorum, (master, answer) -> claim(master).confirm(token, answer)).decided()
				.thenAccept((call) -> runOrAbandon(() -> confirmed(call.isAgreed())));
		}
	}

	private void confirmed(boolean agreed) {
		decideUnlessTooLate(agreed ? Verdict.WON : Verdict.UNCONFIRMED);
	}

	private void decideUnlessTooLate(Verdict decision) {
		decide((validity().compareTo(age()) > 0) ? decision : Verdict.TOO_LATE);
	}

	private void decide(Verdict decision) {
		this.voting = false;
		try {
			if (!this.verdict.isDone() && decision != Verdict.WON) {
				release(decision.keepsPlaceInQueues());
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
	 * End this round because an operator removes its lock, unless it has a verdict. It
	 * counts as a split vote, so the process stays queued.
	 */
	public void revokeIfUndecided() {
		decide(Verdict.SPLIT);
	}

	/**
	 * Release the lock on all masters that may hold it, and leave their queues.
	 * @return a future of whether a majority confirmed, which never fails
	 */
	public CompletableFuture<Boolean> release() {
		return release(false).decided().thenApply(QuorumCall::isAgreed);
	}

	private QuorumCall release(boolean stayQueued) {
		return new QuorumCall(this.quorum, (master, answer) -> claim(master).release(stayQueued, answer));
	}

	/**
	 * Set the only handler of refusals. Once all masters have answered or timed out, it
	 * receives those so far, and then those that arrive later.
	 */
	public void handleRefusals(Consumer<Master> handler) {
		this.allReplies.thenRun(() -> {
			this.onLateRefusal = handler;
			this.replies.masters(AcquireReply::isRefusal).forEach(handler);
		}).exceptionally(EventLoop::logFailure);
	}

	/**
	 * Restore the lock on a master that lacks it, or join the attempt in progress.
	 * @param lease for how long the master keeps the lock from now on
	 * @return a future of the reply, which never fails
	 */
	public CompletableFuture<AcquireReply> repair(Master master, Duration lease) {
		this.longestLease = Durations.max(this.longestLease, lease);
		return claim(master).repair(lease, this.lastToken);
	}

	/**
	 * Record that the masters are asked to extend the lock, whether or not they confirm.
	 */
	public void markRenewed(Duration lease) {
		this.renewed = true;
		this.longestLease = Durations.max(this.longestLease, lease);
	}

	Duration longestLease() {
		return this.longestLease;
	}

	boolean isRenewed() {
		return this.renewed;
	}

	private Claim claim(Master master) {
		return this.claims.get(master.index());
	}

	/**
	 * Return a future that completes if this round begins to wait for late replies.
	 * Callers that time out behind it meanwhile report a missing quorum.
	 */
	public CompletableFuture<LostRound> overdue() {
		return this.overdue;
	}

	/**
	 * Return why this round was lost, or {@code null} if it is won or undecided.
	 */
	public @Nullable LostRound lost() {
		Verdict decision = this.verdict.getNow(null);
		return (decision != null && decision != Verdict.WON) ? lostBecause(decision) : null;
	}

	private LostRound lostBecause(Verdict reason) {
		return new LostRound(reason, this.request, this.start.nanos(), this.replies, this.allReplies);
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

	Duration validity() {
		return this.quorum.settings().validityOf(this.request.lease());
	}

	private Duration age() {
		return this.start.until(this.quorum.clocks().now());
	}

}
