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

package io.github.redlock.quorum.queue;

import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.random.RandomGenerator;

import io.github.redlock.quorum.master.AcquireReply.Granted;
import io.github.redlock.quorum.master.LockRequest;
import io.github.redlock.quorum.round.Grant;
import io.github.redlock.quorum.round.LostRound;
import io.github.redlock.quorum.round.Quorum;
import io.github.redlock.quorum.round.Replies;
import io.github.redlock.quorum.round.Round;
import io.github.redlock.quorum.round.RoundLimiter.Permit;
import io.github.redlock.quorum.round.Verdict;
import io.github.redlock.quorum.time.Durations;
import io.github.redlock.quorum.time.EventLoop;
import io.github.redlock.quorum.time.Timer;
import io.github.redlock.support.Futures;
import org.jspecify.annotations.Nullable;

/**
 * Competes with other processes for a lock, on behalf of the first caller in this one. It
 * runs round after round with the same ticket, until one is won or the caller gives up.
 * Confined to the event loop.
 *
 * <pre>{@code
 * begin --> requestPermit --> beginRound --> roundDecided --> won: succeed
 *              ^    ^                             | lost
 *              |    +-- awaitTurn <-- refused -- RetryPolicy --> no more rounds: giveUp
 *              +------- back-off <--- masters fail --+
 * }</pre>
 *
 * Rounds continue during the wait time, and then for as long as {@link ExtraRounds}
 * allows. The caller also gives up if no permit is granted in time, or if it is shed.
 */
public final class Contender {

	private final Caller caller;

	private final Quorum quorum;

	private final Tickets tickets;

	private final Announcements announcements;

	private final RetryPolicy policy;

	private final SharedResult sharedResult = new SharedResult(this::askAgainSoon);

	/** The place in the queues of the masters; zero until it is taken or inherited. */
	private long ticket;

	/** When the ticket was taken, by the monotonic clock. */
	private long ticketNanos;

	/** Ends a back-off, or the wait for a permit. */
	private Timer.Cancellable timer = Timer.Cancellable.NONE;

	private Timer.@Nullable Cancellable foreignReleases;

	/** Belongs to the last round, or to the next one while that waits in the limiter. */
	private @Nullable Permit permit;

	private @Nullable Round round;

	/** Completes once the verdict of the last round has been acted upon. */
	private CompletableFuture<?> roundHandled = Futures.done();

	/** Belongs to the last round. */
	private @Nullable RetryTrigger trigger;

	private int rounds;

	public Contender(Caller caller, Quorum quorum, Tickets tickets, Announcements announcements,
			RandomGenerator random) {
		this.caller = caller;
		this.quorum = quorum;
		this.tickets = tickets;
		this.announcements = announcements;
		this.policy = new RetryPolicy(quorum, random);
	}

	public void begin() {
		requestPermit();
	}

	/**
	 * Wait in the limiter, where rounds rank by the arrival of their callers. A
	 * <i>poll</i>, which follows a refusal although no release was announced, ranks as a
	 * new arrival. Otherwise, old waiters would starve new callers.
	 */
	private void requestPermit() {
		LostRound lost = lastLostRound();
		boolean behindHolder = lost != null && lost.lastsUntilRelease();
		long arrival = this.caller.startNanos();
		Permit permit = this.quorum.limiter().request(behindHolder ? this.quorum.clocks().nanoTime() : arrival);
		this.permit = permit;
		if (!permit.granted().isDone()) {
			if (behindHolder) {
				// after an announcement, even an earlier one, this is not a poll
				lastTrigger().mayBeFree().thenRun(() -> permit.reorder(arrival));
			}
			this.timer = this.quorum.loop()
				.scheduleForCallerInTwoSteps(step(this::permitTimedOut), timeLeftOrCallTimeout(),
						this.quorum.nodeTimeout());
		}
		permit.granted().thenRun(step(() -> beginRound(permit)));
	}

	private void permitTimedOut() {
		LostRound lost = lastLostRound();
		if (lost != null && (lost.lastsUntilRelease() || !lost.verdict().isContended())) {
			this.caller.giveUp(lost);
		}
		else {
			// a reservation or a split vote leaves open who would have won
			this.caller.giveUpOverloaded();
		}
	}

	private void beginRound(Permit permit) {
		this.timer.cancel();
		// the task that handles a cancellation may wait behind thousands of others
		if (this.caller.isCancelled()) {
			permit.release(Verdict.ABANDONED);
			return;
		}
		if (this.rounds == 0 && this.quorum.limiter().sheds(this.caller.timeLeft())) {
			// in a later task, since a long queue of callers would exhaust the stack
			this.quorum.loop().execute(step(this.caller::giveUpOverloaded));
			return;
		}
		this.rounds++;
		replaceTrigger();
		Round next = newRound();
		this.round = next;
		next.overdue().thenAccept((lost) -> roundOverdue(permit, lost)).exceptionally(EventLoop::logFailure);
		this.roundHandled = next.begin()
			.thenAccept((verdict) -> this.caller.runOrFail(() -> roundDecided(permit, next, verdict)));
	}

	private void replaceTrigger() {
		RetryTrigger former = this.trigger;
		this.trigger = new RetryTrigger(this.quorum);
		if (former != null) {
			former.cancelTimers();
		}
		else {
			this.announcements.register(this.caller.keys(), this);
		}
	}

	private Round newRound() {
		return Round.create(this.quorum, newRequest(), this.policy.splitTimeout(timeLeftOrCallTimeout()),
				this.caller.timeLeft());
	}

	private LockRequest newRequest() {
		if (this.ticket == 0) {
			this.ticket = this.tickets.next();
			this.ticketNanos = this.quorum.clocks().nanoTime();
		}
		return this.caller.newRequest(this.ticket);
	}

	// even a caller without time left must be able to get a permit, and replies
	private Duration timeLeftOrCallTimeout() {
		return Durations.max(this.caller.timeLeft(), this.quorum.callTimeout());
	}

	// the callers behind learn that there is no quorum; only this one keeps waiting
	private void roundOverdue(Permit permit, LostRound lost) {
		permit.release(lost.verdict());
		this.sharedResult.set(lost);
	}

	private void roundDecided(Permit permit, Round decided, Verdict verdict) {
		// first, so that another round can share a message with what follows
		permit.release(verdict);
		this.tickets.observe(decided.replies().lastTicket());
		if (this.caller.isDoneWaiting()) {
			return;
		}
		LostRound lost = decided.lost();
		if (lost == null) {
			this.quorum.acquisitionLogger().succeeded();
			// after an outage, there may be no lease left whose renewal could succeed
			this.quorum.renewalLogger().succeeded();
			this.sharedResult.clear();
			this.caller.succeed(Grant.first(decided, this.quorum.clocks().now()));
			return;
		}
		this.sharedResult.set(lost);
		Duration timeLeft = this.caller.timeLeft();
		if (lost.verdict() == Verdict.BUSY && !timeLeft.isPositive()) {
			// a missing reply may confirm the holder, which makes extra rounds pointless;
			// after a split vote, the next round waits longer for replies instead
			lost.holderSettled().thenRun(step(() -> retryOrGiveUp(lost, timeLeft)));
		}
		else {
			retryOrGiveUp(lost, timeLeft);
		}
	}

	private void retryOrGiveUp(LostRound lost, Duration timeLeft) {
		Duration delay = this.policy.nextDelay(lost, timeLeft);
		if (delay == null) {
			this.caller.giveUp(lost);
		}
		else if (lost.verdict().isContended()) {
			awaitTurn(lost, delay);
		}
		else {
			// ignores announcements, which the release of the lost round itself can cause
			this.timer = this.quorum.loop().scheduleForCaller(step(this::requestPermit), delay);
		}
	}

	private void awaitTurn(LostRound lost, Duration longest) {
		Replies replies = lost.replies();
		if (replies.hasForeignHolder() && this.foreignReleases == null) {
			this.foreignReleases = this.announcements.subscribeToReleases(this.caller.keys(),
					(master) -> lastTrigger().markReady(master));
		}
		// a late reply must not reach the trigger of the next round
		RetryTrigger trigger = lastTrigger();
		replies.masters(Granted.class::isInstance).forEach(trigger::markReady);
		trigger.fireWithin(longest);
		// the estimate counts missing replies as free, so it awaits those that may matter
		lost.holderSettled().thenRun(step(() -> trigger.fireAtExpiry(replies.majorityFreeAfter())));
		trigger.fired().thenRun(step(this::requestPermit));
	}

	// in a later task, since a failure would change the local queues
	private void askAgainSoon() {
		this.quorum.loop().execute(() -> lastTrigger().fire());
	}

	/**
	 * Wrap a step that runs later. It is skipped if the caller has left by then.
	 */
	private Runnable step(Runnable step) {
		return () -> {
			if (!this.caller.isDoneWaiting()) {
				this.caller.runOrFail(step);
			}
		};
	}

	/**
	 * Run an action when the round in progress has ended, or at once if there is none. It
	 * is skipped if the caller has acquired the lock or given up by then.
	 */
	public void afterCurrentRound(Runnable action) {
		this.roundHandled.thenRun(step(action));
	}

	public SharedResult sharedResult() {
		return this.sharedResult;
	}

	// includes a caller that has its permit, but is about to be shed
	public boolean isFirstRoundInLimiter() {
		return this.rounds == 0 && this.permit != null && !this.permit.isReleased();
	}

	/**
	 * Cancel the next round, and abandon one that is undecided. The caller must be done
	 * waiting.
	 */
	public void stop() {
		// these two first, so that an error below leaves neither a lock nor a permit
		if (this.round != null) {
			this.round.abandonIfUndecided();
		}
		if (this.permit != null) {
			this.permit.release(Verdict.ABANDONED);
		}
		this.timer.cancel();
		if (this.trigger != null) {
			this.trigger.cancelTimers();
			this.announcements.unregister(this.caller.keys(), this);
		}
		if (this.foreignReleases != null) {
			this.foreignReleases.cancel();
		}
		this.sharedResult.notifyListeners();
	}

	/**
	 * Leave the queues of the masters, or pass the place in them on. If the last round
	 * has left the queues, the ticket is not passed on: it would overtake the waiting
	 * processes.
	 * @param successor the contender of the next caller for the same keys, or
	 * {@code null}
	 */
	public void vacatePlace(@Nullable Contender successor) {
		if (this.ticket == 0) {
			return;
		}
		LostRound lost = lastLostRound();
		Verdict loss = (lost != null) ? lost.verdict() : null;
		// an inherited ticket has its place even before the first round
		boolean hasPlace = loss == null || loss.keepsPlaceInQueues();
		if (hasPlace && successor != null && successor.mayInheritTicketTakenAt(this.ticketNanos)) {
			successor.ticket = this.ticket;
			successor.ticketNanos = this.ticketNanos;
			successor.policy.inheritSplitVotes(this.policy);
		}
		// an abandoned round may have withdrawn its requests, instead of releasing them
		else if (hasPlace || loss == Verdict.ABANDONED) {
			LockRequest request = newRequest();
			this.quorum.masters().forEach((master) -> master.leaveQueues(request));
		}
	}

	// with several keys, a chain of later callers could block the free ones forever
	private boolean mayInheritTicketTakenAt(long nanos) {
		return this.caller.keys().size() == 1 || this.caller.startNanos() - nanos < 0;
	}

	private @Nullable LostRound lastLostRound() {
		return (this.round != null) ? this.round.lost() : null;
	}

	RetryTrigger lastTrigger() {
		return Objects.requireNonNull(this.trigger);
	}

	public @Nullable Round lastRound() {
		return this.round;
	}

	public int rounds() {
		return this.rounds;
	}

	/**
	 * The caller for which a contender acts. It stops its contender once it is done
	 * waiting.
	 */
	public interface Caller {

		List<String> keys();

		/** Return when the wait began, by the monotonic clock. */
		long startNanos();

		/** Return the rest of the wait time, which is negative after its end. */
		Duration timeLeft();

		/** Return whether it has succeeded, given up or failed. */
		boolean isDoneWaiting();

		/** Return whether it was cancelled. It may still win the current round. */
		boolean isCancelled();

		/** Create a request with a new owner. */
		LockRequest newRequest(long ticket);

		/** Run a step, and fail if it throws, since no further step would follow. */
		void runOrFail(Runnable step);

		void succeed(Grant grant);

		void giveUp(LostRound lost);

		/**
		 * Give up because the limiter has shed it, or has not admitted a round in time.
		 */
		void giveUpOverloaded();

	}

}
