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
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

import io.github.redlock.quorum.master.AcquireReply.Granted;
import io.github.redlock.quorum.master.LockRequest;
import io.github.redlock.quorum.round.Grant;
import io.github.redlock.quorum.round.LostRound;
import io.github.redlock.quorum.round.Quorum;
import io.github.redlock.quorum.round.Replies;
import io.github.redlock.quorum.round.Round;
import io.github.redlock.quorum.round.RoundLimiter.WaitingRound;
import io.github.redlock.quorum.round.Verdict;
import io.github.redlock.quorum.time.Durations;
import io.github.redlock.quorum.time.EventLoop;
import org.jspecify.annotations.Nullable;

/**
 * Competes with other processes for a lock, on behalf of the first caller in this one. It
 * runs round after round with the same ticket, until one is won or the caller gives up.
 * It shares its results with the callers behind that one, which do not ask the masters.
 * Confined to the event loop.
 *
 * <pre>{@code
 * begin --> RetrySchedule --> awaitLimiter --> beginRound --> roundDecided --> succeed
 *                ^                                               | lost
 *                +------------------ delay ---------------- RetryPolicy -----> giveUp
 * }</pre>
 */
public final class Contender {

	private final Caller caller;

	private final Quorum quorum;

	private final Tickets tickets;

	private final RetryPolicy policy;

	private final RetrySchedule schedule;

	/** The place in the queues of the masters; zero until it is taken or inherited. */
	private long ticket;

	/** When the ticket was taken, by the monotonic clock. */
	private long ticketNanos;

	/** The last round that was due, if it had to wait in the limiter. */
	private @Nullable WaitingRound waitingRound;

	private @Nullable Round round;

	private int rounds;

	private @Nullable LostRound sharedResult;

	/** Whether a round was requested to replace the shared result. */
	private boolean rechecking;

	private final Set<Runnable> progressListeners = new LinkedHashSet<>();

	/** Whether a release was announced, or may have been missed, since the last round. */
	private boolean mayBeFree;

	public Contender(Caller caller, Quorum quorum, Tickets tickets, Announcements announcements,
			RandomGenerator random) {
		this.caller = caller;
		this.quorum = quorum;
		this.tickets = tickets;
		this.policy = new RetryPolicy(quorum, random);
		this.schedule = new RetrySchedule(quorum, announcements, caller.keys(),
				() -> caller.runOrFail(this::awaitLimiter), this::lockMayBeFree);
	}

	/**
	 * Request the first round after a pause, or at the end of the wait time.
	 */
	public void begin(Duration pause) {
		this.schedule.begin(Durations.min(pause, this.caller.timeLeft()));
	}

	// the limiter orders by time: a poll counts from now, or old waiters starve new ones
	private void awaitLimiter() {
		LostRound lost = lastLostRound();
		boolean poll = lost != null && lost.lastsUntilRelease() && !this.mayBeFree;
		long since = poll ? this.quorum.clocks().nanoTime() : this.caller.startNanos();
		this.waitingRound = this.quorum.limiter()
			.begin(since, this::beginRound, stepTimeout(), () -> this.caller.runOrFail(this::limiterTimedOut));
	}

	// a round that is already in the limiter is no longer a poll
	private void lockMayBeFree() {
		this.mayBeFree = true;
		if (this.waitingRound != null) {
			this.waitingRound.reorder(this.caller.startNanos());
		}
	}

	// ignores mayBeFree, which a restored subscription sets while the lock is still held
	private void limiterTimedOut() {
		LostRound lost = lastLostRound();
		if (lost != null && (lost.lastsUntilRelease() || !lost.verdict().isContended())) {
			this.caller.giveUp(lost);
		}
		else {
			// a reservation or a split vote must not make a free lock look busy
			this.caller.giveUpOverloaded();
		}
	}

	/**
	 * Begin a round. If it becomes overdue, it frees its slot in the limiter, and the
	 * callers behind this one see no quorum.
	 * @return a future that frees the slot in the limiter
	 */
	private CompletionStage<Verdict> beginRound() {
		// the task that fails it may be waiting behind those of thousands of callers
		if (this.caller.isCancelled()) {
			return CompletableFuture.completedStage(Verdict.ABANDONED);
		}
		CompletableFuture<Verdict> slotFreed = new CompletableFuture<>();
		this.caller.runOrFail(() -> {
			this.rounds++;
			this.mayBeFree = false;
			this.schedule.roundBegins();
			Round next = newRound();
			this.round = next;
			next.overdue().thenAccept((lost) -> {
				slotFreed.complete(lost.verdict());
				share(lost);
			}).exceptionally(EventLoop::logFailure);
			next.begin().thenAccept((verdict) -> {
				// first, so that the next round can share a message with what follows
				slotFreed.complete(verdict);
				this.caller.runOrFail(() -> roundDecided(next));
			});
		});
		// if the step has thrown, the caller has failed
		return this.caller.isDoneWaiting() ? CompletableFuture.completedStage(Verdict.ABANDONED) : slotFreed;
	}

	private Round newRound() {
		// tokens count microseconds, so a range in every round could outrun the clock
		LockRequest request = newRequest(this.caller.expectsBatch() ? Grant.MAX_BATCH_SIZE : 1);
		return Round.create(this.quorum, request, this.policy.splitTimeout(stepTimeout()), this.caller.timeLeft());
	}

	private LockRequest newRequest(int tokens) {
		if (this.ticket == 0) {
			this.ticket = this.tickets.next();
			this.ticketNanos = this.quorum.clocks().nanoTime();
		}
		return this.caller.newRequest(this.ticket, tokens);
	}

	// even a caller without time left allows each step one call timeout
	private Duration stepTimeout() {
		return Durations.max(this.caller.timeLeft(), this.quorum.callTimeout());
	}

	private void roundDecided(Round decided) {
		this.tickets.observe(decided.replies().lastTicket());
		if (this.caller.isDoneWaiting()) {
			return;
		}
		LostRound lost = decided.lost();
		if (lost == null) {
			this.quorum.acquisitionLogger().succeeded();
			this.quorum.renewalLogger().succeeded();
			this.sharedResult = null;
			this.caller.succeed(Grant.first(decided, this.quorum.clocks().now()));
			return;
		}
		share(lost);
		Duration timeLeft = this.caller.timeLeft();
		if (lost.verdict() == Verdict.BUSY && timeLeft.compareTo(Duration.ZERO) <= 0) {
			// a missing reply may confirm the holder, which makes extra rounds pointless;
			// after a split vote, the next round waits longer for replies instead
			lost.holderResolved().thenRun(() -> this.caller.runOrFail(() -> retryOrGiveUp(lost, timeLeft)));
		}
		else {
			retryOrGiveUp(lost, timeLeft);
		}
	}

	private void retryOrGiveUp(LostRound lost, Duration timeLeft) {
		if (this.caller.isDoneWaiting()) {
			return;
		}
		Duration delay = this.policy.nextDelay(lost, timeLeft);
		if (delay == null) {
			this.caller.giveUp(lost);
		}
		else if (lost.verdict().isContended()) {
			awaitTurn(lost, delay);
		}
		else {
			this.schedule.backOff(delay);
		}
	}

	private void awaitTurn(LostRound lost, Duration longest) {
		Replies replies = lost.replies();
		// The estimate counts missing replies as free, so it awaits those that may name a
		// holder. If the next round has begun by then, it can only cause an early one.
		Runnable askWhenFree = () -> this.schedule.expectExpiry(replies.majorityFreeAfter());
		lost.holderResolved().thenRun(() -> this.caller.runOrFail(askWhenFree));
		this.schedule.awaitTurn(longest, replies.masters(Granted.class::isInstance), replies.hasForeignHolder());
	}

	private void share(LostRound lost) {
		this.sharedResult = lost;
		this.rechecking = false;
		lost.holderResolved().thenRun(this::notifyListeners).exceptionally(EventLoop::logFailure);
	}

	private void notifyListeners() {
		this.progressListeners.forEach(Runnable::run);
	}

	/**
	 * Return why a caller behind these contenders cannot acquire its keys.
	 * @return the latest lost or overdue round of one of them, preferably one that names
	 * the holder; {@code null} if none applies to the keys
	 */
	public static @Nullable LostRound sharedResultOf(Stream<Contender> contenders, List<String> keys) {
		Set<String> requested = new HashSet<>(keys);
		return contenders.map((contender) -> contender.sharedResult)
			.filter(Objects::nonNull)
			.filter((lost) -> lost.appliesTo(requested))
			.min(Comparator.comparing((lost) -> lost.confirmedHolder() == null))
			.orElse(null);
	}

	/**
	 * Return the latest lost or overdue round, unless the lock was acquired since.
	 */
	public @Nullable LostRound sharedResult() {
		return this.sharedResult;
	}

	/**
	 * Add a listener, unless it was added before. It runs when a result is resolved, and
	 * when this contender stops. It must only submit a task.
	 */
	public void addProgressListener(Runnable listener) {
		this.progressListeners.add(listener);
	}

	public void removeProgressListener(Runnable listener) {
		this.progressListeners.remove(listener);
	}

	/**
	 * If the shared result is a reservation, ask again. The first process has probably
	 * acquired the lock since, and masters announce no grants. The round begins in a
	 * later task, since a failure would change the local queues.
	 */
	public void recheckReservation() {
		LostRound lost = this.sharedResult;
		if (lost != null && lost.verdict() == Verdict.RESERVED && !lost.lastsUntilRelease() && !this.rechecking) {
			this.rechecking = true;
			Runnable askNow = () -> this.schedule.shortenWaitTo(Duration.ZERO);
			this.quorum.loop().execute(() -> this.caller.runOrFail(askNow));
		}
	}

	/**
	 * Return whether there is a shared result that is not about to change.
	 */
	public boolean isResultResolved() {
		return this.sharedResult != null && !this.rechecking && this.sharedResult.holderResolved().isDone();
	}

	public boolean isFirstRoundInLimiter() {
		return this.rounds == 0 && this.waitingRound != null && !this.caller.isDoneWaiting();
	}

	/**
	 * Cancel the next round, and abandon one that is undecided. The caller must be done
	 * waiting.
	 */
	public void stop() {
		this.schedule.end();
		if (this.waitingRound != null) {
			this.waitingRound.cancel();
		}
		if (this.round != null) {
			this.round.abandonIfUndecided();
		}
		notifyListeners();
	}

	/**
	 * Leave the queues of the masters, or pass the place in them on. If the last round
	 * has given it up, the old ticket would overtake the processes that are still queued.
	 * @param successor that of the next caller for the same keys, or {@code null}
	 */
	public void vacatePlace(@Nullable Contender successor) {
		if (this.ticket == 0) {
			return;
		}
		LostRound lost = lastLostRound();
		boolean hasPlace = lost == null || lost.verdict().keepsPlaceInQueues();
		if (hasPlace && successor != null && successor.mayInheritTicketTakenAt(this.ticketNanos)) {
			successor.ticket = this.ticket;
			successor.ticketNanos = this.ticketNanos;
			successor.policy.inheritSplitVotes(this.policy);
		}
		// after NO_QUORUM, the release of the round has left the queues
		else if (lost == null || lost.verdict() != Verdict.NO_QUORUM) {
			LockRequest request = newRequest(1);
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

	public @Nullable Round lastRound() {
		return this.round;
	}

	public int rounds() {
		return this.rounds;
	}

	/**
	 * Wants the lock. It stops its contender once it is done waiting.
	 */
	public interface Caller extends CallerQueues.Caller {

		/** Return when the wait began, by the monotonic clock. */
		long startNanos();

		/** Return the rest of the wait time, which is negative after its end. */
		Duration timeLeft();

		/** Return whether it has succeeded, given up or failed. */
		boolean isDoneWaiting();

		/** Return whether it was cancelled. It may still win the current round. */
		boolean isCancelled();

		/** Return whether the lock is likely to be passed on within this process. */
		boolean expectsBatch();

		/** Create a request with a new owner, for a number of fencing tokens. */
		LockRequest newRequest(long ticket, int tokens);

		/** Run a step, and fail if it throws, since no further step would follow. */
		void runOrFail(Runnable step);

		void succeed(Grant grant);

		void giveUp(LostRound lost);

		/** Give up because the limiter has not admitted a round in time. */
		void giveUpOverloaded();

	}

}
