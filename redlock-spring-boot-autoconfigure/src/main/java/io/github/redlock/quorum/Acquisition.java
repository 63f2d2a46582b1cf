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

package io.github.redlock.quorum;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

import io.github.redlock.RedLockException;
import io.github.redlock.quorum.master.AcquireReply;
import io.github.redlock.quorum.master.LockRequest;
import io.github.redlock.quorum.queue.CallerQueues;
import io.github.redlock.quorum.queue.RetrySchedule;
import io.github.redlock.quorum.round.Grant;
import io.github.redlock.quorum.round.Quorum;
import io.github.redlock.quorum.round.Round;
import io.github.redlock.quorum.round.RoundLimiter.WaitingRound;
import io.github.redlock.quorum.round.Verdict;
import io.github.redlock.quorum.time.Durations;
import io.github.redlock.quorum.time.Futures;
import io.github.redlock.quorum.time.Timer;
import org.jspecify.annotations.Nullable;

/**
 * One caller, from its request until it leaves the {@link CallerQueues}. Once it is the
 * first there, it runs round after round until one is won or it gives up. After the wait
 * time, it only continues briefly, if the lock may be free. When its
 * {@link RetrySchedule} finds a round due, {@code awaitLimiter} waits for the
 * {@code RoundLimiter}, {@code beginRound} asks the masters, and {@code roundDecided}
 * ends the acquisition or schedules the next round. Only the first caller asks, so a
 * process has one ticket for a key.
 */
final class Acquisition implements CallerQueues.Caller {

	private final AcquisitionContext context;

	private final Quorum quorum;

	private final List<String> keys;

	private final LockOptions options;

	private final Duration lease;

	private final long start;

	private final QuorumObserver.Acquiring observation;

	private final RetrySchedule retries;

	private final CompletableFuture<HeldLease> result = new CompletableFuture<>();

	/**
	 * Completes once this caller knows why it must wait, or stops waiting. A caller
	 * without time left is about to stop, so those behind it await that.
	 */
	private final CompletableFuture<@Nullable Void> explained = new CompletableFuture<>();

	/** The timeout of the wait behind other callers. */
	private Timer.Cancellable queueTimeout = Timer.Cancellable.NONE;

	/** The last round that was due, if it had to wait in the limiter. */
	private @Nullable WaitingRound waitingRound;

	/** Whether other callers of this process were ahead, so that a batch is likely. */
	private boolean queuedLocally;

	private @Nullable Round round;

	/** The largest fencing token that the masters have reported. */
	private long largestToken;

	/** The ticket for the queues of the masters, the same in all rounds, or zero. */
	private long ticket;

	/** What the callers behind this one report if they time out; none after a win. */
	private @Nullable Round lossToReport;

	/** Whether the caller no longer waits. A holder stays in the queues. */
	private boolean doneWaiting;

	private boolean succeeded;

	// runs on the thread of the caller
	Acquisition(AcquisitionContext context, List<String> keys, LockOptions options) {
		this.context = context;
		this.quorum = context.quorum();
		this.keys = keys;
		this.options = options;
		this.lease = options.leaseAfter(Duration.ZERO);
		this.start = this.quorum.clocks().nanoTime();
		this.retries = new RetrySchedule(this.quorum, context.announcements(), context.random(), keys,
				() -> orFail(this::awaitLimiter), this::overtakePolls);
		this.observation = context.observer().acquiring(keys, options);
		Futures.onCancel(this.result, (failure) -> this.quorum.loop().executeForCaller(() -> fail(failure)));
	}

	// any thread may cancel it
	CompletableFuture<HeldLease> result() {
		return this.result;
	}

	@Override
	public List<String> keys() {
		return this.keys;
	}

	@Nullable Round round() {
		return this.round;
	}

	@Nullable Round lossToReport() {
		return this.lossToReport;
	}

	void begin() {
		if (!this.doneWaiting) {
			orFail(this::enterQueues);
		}
	}

	// an unexpected failure must reach the caller, who would otherwise wait forever
	private void orFail(Runnable step) {
		try {
			step.run();
		}
		catch (RuntimeException | Error ex) {
			if (this.doneWaiting || this.succeeded) {
				throw ex;
			}
			fail(ex);
			if (this.round != null) {
				this.round.release();
			}
		}
	}

	private void enterQueues() {
		this.context.callers().enter(this);
		if (this.context.callers().isFirst(this)) {
			this.retries.begin();
		}
		else if (this.options.waitFor().isZero()) {
			prepareToGiveUp();
		}
		else {
			this.queuedLocally = true;
			this.queueTimeout = this.quorum.loop().scheduleForCaller(this::prepareToGiveUp, timeLeft());
		}
	}

	// the exception should name the holder, which the first caller may not know yet
	private void prepareToGiveUp() {
		this.queueTimeout = this.context.afterExplanationFor(this.keys, this::giveUpBehindOthers);
	}

	private void giveUpBehindOthers() {
		if (!this.doneWaiting && !this.context.callers().isFirst(this)) {
			this.context.lostRoundOn(this.keys)
				.ifPresentOrElse(this::giveUp, () -> fail(LockFailures.busyHere(this.keys, elapsed(), this.context)));
		}
	}

	/**
	 * Ask the masters soon, because a caller behind this one is about to give up.
	 * @return a future that completes once waiting would reveal nothing more
	 */
	CompletableFuture<?> requestExplanation() {
		this.retries.hurryFirstRound();
		return this.explained;
	}

	// the limiter orders by time: a poll counts from now, or old waiters starve new ones
	private void awaitLimiter() {
		boolean poll = this.round != null && this.retries.isPollAfter(this.round);
		long since = poll ? this.quorum.clocks().nanoTime() : this.start;
		this.waitingRound = this.quorum.limiter().begin(since, this::beginRound, patience(), this::limiterTimedOut);
	}

	private void overtakePolls() {
		if (this.waitingRound != null) {
			this.waitingRound.reorder(this.start);
		}
	}

	private void limiterTimedOut() {
		if (this.round != null && (this.round.isProbablyTaken() || !this.round.verdict().join().isContended())) {
			giveUp(this.round);
		}
		else {
			// a reservation or a split vote must not make a free lock look busy
			fail(LockFailures.notAsked(this.keys, elapsed(), this.quorum.limiter().waiting()));
		}
	}

	private CompletionStage<Verdict> beginRound() {
		orFail(() -> {
			this.retries.roundBegins();
			Round next = nextRound();
			next.begin().thenAccept((verdict) -> orFail(() -> roundDecided(next, verdict)));
		});
		return (this.round != null && !this.doneWaiting) ? this.round.verdict()
				: CompletableFuture.completedStage(Verdict.ABANDONED);
	}

	// each round has a new owner, and proposes a token above all that were reported
	private Round nextRound() {
		if (this.round != null) {
			this.largestToken = Math.max(this.largestToken, this.round.replies().max(AcquireReply::token));
		}
		int tokens = (this.queuedLocally || this.context.callers().successor(this) != null) ? Grant.MAX_BATCH_SIZE : 1;
		this.round = Round.above(this.largestToken, this.quorum, newRequest(tokens),
				this.retries.splitTimeout(patience()));
		return this.round;
	}

	private LockRequest newRequest(int tokens) {
		this.ticket = (this.ticket != 0) ? this.ticket : this.context.tickets().next();
		return new LockRequest(this.keys, this.context.newOwner(), this.lease, this.ticket, tokens);
	}

	private void roundDecided(Round decided, Verdict verdict) {
		this.context.tickets().observe(decided.replies().lastTicket());
		if (this.doneWaiting) {
			return;
		}
		this.lossToReport = (verdict != Verdict.WON) ? decided : null;
		Duration timeLeft = timeLeft();
		if (verdict == Verdict.WON) {
			this.quorum.acquisitionLogger().succeeded();
			this.quorum.renewalLogger().succeeded();
			succeed(Grant.first(decided));
		}
		else if (timeLeft.compareTo(Duration.ZERO) > 0) {
			decided.enoughReplies().thenRun(() -> this.explained.complete(null));
			this.retries.retry(decided, timeLeft);
		}
		else if (verdict == Verdict.SPLIT) {
			// the queues may resolve it before a slow master replies
			extraRoundOrGiveUp(decided);
		}
		else {
			decided.enoughReplies().thenRun(() -> orFail(() -> extraRoundOrGiveUp(decided)));
		}
	}

	private void extraRoundOrGiveUp(Round lost) {
		if (!this.doneWaiting && !this.retries.tryExtraRound(lost)) {
			giveUp(lost);
		}
	}

	private void giveUp(Round lost) {
		RedLockException failure = LockFailures.gaveUp(this.keys, lost, elapsed(), this.retries.rounds(), this.quorum);
		if (lost.verdict().join().isWithoutQuorum()) {
			this.quorum.acquisitionLogger().failed("acquisition", String.valueOf(failure.getMessage()));
		}
		fail(failure);
	}

	private void succeed(Grant grant) {
		HeldLease held = new HeldLease(this.context, grant, this.options, this);
		held.begin(this.observation.acquired(held, this.retries.rounds()));
		this.succeeded = true;
		if (!this.result.complete(held)) {
			held.discard();
		}
		stopWaiting();
	}

	/**
	 * End without the lock. If the next caller requests the same key, it inherits the
	 * place of this process in the queues of the masters.
	 */
	void fail(Throwable failure) {
		if (this.doneWaiting) {
			return;
		}
		try {
			stopWaiting();
			if (this.ticket != 0) {
				vacatePlace();
			}
		}
		finally {
			reportFailure(failure);
			leaveLocalQueues();
		}
	}

	private void vacatePlace() {
		Acquisition successor = this.context.callers().successor(this);
		// with several keys, one caller after the other could block the free ones forever
		if (successor == null || this.keys.size() > 1) {
			LockRequest request = newRequest(1);
			this.quorum.masters().forEach((master) -> master.leaveQueues(request));
		}
		else {
			successor.ticket = this.ticket;
		}
	}

	void reportFailure(Throwable failure) {
		this.observation.failed(failure, this.retries.rounds());
		this.result.completeExceptionally(failure);
	}

	private void stopWaiting() {
		this.doneWaiting = true;
		this.explained.complete(null);
		this.retries.end();
		this.queueTimeout.cancel();
		if (this.waitingRound != null) {
			this.waitingRound.cancel();
		}
		if (this.round != null) {
			this.round.abandonIfUndecided();
		}
	}

	/**
	 * Leave the queues of this process, and let the next callers ask the masters.
	 */
	void leaveLocalQueues() {
		for (Acquisition next : this.context.callers().leave(this)) {
			// others may time out before the first round of the next caller is decided
			if (this.lossToReport != null && this.lossToReport.lossAppliesTo(next.keys)) {
				next.lossToReport = this.lossToReport;
			}
			next.queueTimeout.cancel();
			next.orFail(next.retries::begin);
		}
	}

	/**
	 * Pass the lock on to the successor, or else release it, and leave the local queues.
	 * @param release releases the lock on the masters, and does not throw
	 * @return a future that completes once the lock is passed on or released
	 */
	CompletableFuture<Void> passOnOrRelease(Grant grant, Supplier<CompletableFuture<Void>> release) {
		Acquisition successor = this.context.callers().successor(this);
		if (successor != null) {
			// it has the same keys, so no other caller becomes the first
			this.context.callers().leave(this);
			return successor.continueBatchOrRejoin(grant, release);
		}
		CompletableFuture<Void> released = release.get();
		leaveLocalQueues();
		return released;
	}

	private CompletableFuture<Void> continueBatchOrRejoin(Grant previous, Supplier<CompletableFuture<Void>> release) {
		this.queueTimeout.cancel();
		orFail(() -> previous.next(this.lease, this.options.atLeast(), this.quorum.clocks().now())
			.ifPresent(this::succeed));
		if (this.succeeded) {
			return Futures.done();
		}
		CompletableFuture<Void> released = release.get();
		if (!this.doneWaiting) {
			// in the same task as the release, so that both can share a message
			orFail(() -> this.retries.beginAfter(released, newRequest(1), timeLeft()));
		}
		return released;
	}

	@Nullable LockWaiter waiter() {
		return this.doneWaiting ? null : LockWaiter.of(this.options.name(), this.keys, elapsed(), this.context);
	}

	private Duration timeLeft() {
		return this.options.waitFor().minus(elapsed());
	}

	// even a caller without time left allows each step one call timeout
	private Duration patience() {
		return Durations.max(timeLeft(), this.quorum.callTimeout());
	}

	private Duration elapsed() {
		return Duration.ofNanos(this.quorum.clocks().nanoTime() - this.start);
	}

}
