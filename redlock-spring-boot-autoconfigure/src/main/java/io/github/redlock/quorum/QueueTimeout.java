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
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

import io.github.redlock.quorum.queue.CallerQueues;
import io.github.redlock.quorum.queue.SharedResult;
import io.github.redlock.quorum.round.LostRound;
import io.github.redlock.quorum.round.Quorum;
import io.github.redlock.quorum.time.Timer;
import org.jspecify.annotations.Nullable;

/**
 * Fails a caller whose wait time elapses behind other callers of this process. It has not
 * asked the masters, so it reports the first of these that exists:
 * <ol>
 * <li>a lease that this process holds;
 * <li>a {@linkplain #hasConclusiveResult conclusive} result of a predecessor;
 * <li>any other result that is not {@linkplain #hasStaleResult stale};
 * <li>the overload that keeps a predecessor from asking;
 * <li>that other callers are ahead.
 * </ol>
 * The overload, and a result without a quorum, are reported as an unavailable quorum. A
 * refusal or a caller in this process makes the lock busy ({@link LockFailures}).
 * <p>
 * Without one of the first two, the caller stays queued while a predecessor is worth
 * waiting for. This <i>grace period</i> lasts at most one call timeout, unless the
 * process pauses. If the caller becomes the first meanwhile, it asks the masters itself.
 * Confined to the event loop.
 */
final class QueueTimeout {

	private final Acquisition caller;

	private final AcquisitionContext context;

	/**
	 * Includes former ones, since a predecessor that has given up may know the reason.
	 */
	private final Set<Acquisition> predecessors = new LinkedHashSet<>();

	private final Runnable progressListener = this::checkLater;

	/** Ends the wait time, and then the grace period. */
	private Timer.Cancellable timer = Timer.Cancellable.NONE;

	private boolean checkSubmitted;

	private boolean stopped;

	QueueTimeout(Acquisition caller, AcquisitionContext context) {
		this.caller = caller;
		this.context = context;
	}

	void begin(Duration timeLeft) {
		if (timeLeft.isPositive()) {
			this.timer = this.context.quorum().loop().scheduleForCaller(step(this::beginGracePeriod), timeLeft);
		}
		else {
			beginGracePeriod();
		}
	}

	private void beginGracePeriod() {
		check(true);
		if (!this.stopped) {
			Quorum quorum = this.context.quorum();
			this.timer = quorum.loop()
				.scheduleForCallerInTwoSteps(step(() -> check(false)), quorum.callTimeout(), quorum.nodeTimeout());
		}
	}

	/**
	 * Stop, since the caller has become the first or is done waiting.
	 */
	void stop() {
		this.stopped = true;
		this.timer.cancel();
		// references in either direction would keep finished callers in memory
		this.predecessors.forEach((predecessor) -> predecessor.sharedResult().removeListener(this.progressListener));
		this.predecessors.clear();
	}

	private Runnable step(Runnable step) {
		return () -> this.caller.runOrFail(step);
	}

	private void check(boolean mayKeepWaiting) {
		if (this.stopped) {
			return;
		}
		if (this.context.remainingOfLeaseOn(this.caller.keys()) != null) {
			// the exception names that lease
			this.caller.giveUpBehindOthers();
			return;
		}
		addPredecessorsAndRecheckReservations();
		LostRound conclusive = bestResult(this::hasConclusiveResult);
		if (conclusive != null) {
			this.caller.giveUp(conclusive);
			return;
		}
		List<Acquisition> pending = this.predecessors.stream().filter(QueueTimeout::isWorthWaitingFor).toList();
		if (mayKeepWaiting && !pending.isEmpty()) {
			pending.forEach((predecessor) -> predecessor.sharedResult().addListener(this.progressListener));
		}
		else {
			giveUpWithBestGuess();
		}
	}

	private void addPredecessorsAndRecheckReservations() {
		for (Acquisition predecessor : activePredecessors()) {
			// a lock that was reserved for another process probably has a holder by now;
			// asks once per predecessor, or each new reservation would cause a round
			if (this.predecessors.add(predecessor)) {
				predecessor.sharedResult().recheckReservation();
			}
		}
	}

	/**
	 * Return the callers ahead that can change the result: they ask the masters, or leave
	 * soon.
	 */
	private List<Acquisition> activePredecessors() {
		CallerQueues<Acquisition> callers = this.context.callers();
		return callers.ahead(this.caller)
			.stream()
			.filter((ahead) -> callers.isFirstForAllKeys(ahead) || ahead.isAboutToLeave())
			.toList();
	}

	/**
	 * Return whether a predecessor is worth waiting for: it is about to leave, or has yet
	 * to find out who holds the lock.
	 */
	private static boolean isWorthWaitingFor(Acquisition predecessor) {
		boolean resolved = predecessor.sharedResult().isResolved();
		return !predecessor.isDoneWaiting() && (predecessor.isAboutToLeave() || !resolved);
	}

	// in a later task, so that a predecessor that gives up has left the queues
	private void checkLater() {
		if (!this.checkSubmitted) {
			this.context.quorum().loop().executeForCaller(() -> {
				this.checkSubmitted = false;
				this.caller.runOrFail(() -> check(true));
			});
			this.checkSubmitted = true;
		}
	}

	private void giveUpWithBestGuess() {
		LostRound result = bestResult((predecessor) -> !hasStaleResult(predecessor));
		if (result != null) {
			this.caller.giveUp(result);
		}
		else if (this.predecessors.stream().anyMatch(Acquisition::isFirstRoundInLimiter)) {
			this.caller.giveUpOverloaded();
		}
		else {
			this.caller.giveUpBehindOthers();
		}
	}

	private @Nullable LostRound bestResult(Predicate<Acquisition> eligible) {
		Stream<SharedResult> results = this.predecessors.stream().filter(eligible).map(Acquisition::sharedResult);
		return SharedResult.bestOf(results, this.caller.keys());
	}

	/**
	 * Return whether a predecessor has a result from during this call, which further
	 * waiting cannot improve. Unless it names the holder, the next round may succeed.
	 */
	private boolean hasConclusiveResult(Acquisition predecessor) {
		LostRound result = predecessor.sharedResult().get();
		return result != null && !beganBeforeThisCall(result)
				&& (result.hasConfirmedHolder() || !isWorthWaitingFor(predecessor));
	}

	/**
	 * Return whether a predecessor was refused before this call, and has left since.
	 * Nobody would have noticed if the lock had been released.
	 */
	private boolean hasStaleResult(Acquisition predecessor) {
		LostRound result = predecessor.sharedResult().get();
		return result != null && result.verdict().isContended() && beganBeforeThisCall(result)
				&& predecessor.isDoneWaiting();
	}

	private boolean beganBeforeThisCall(LostRound round) {
		return round.startNanos() - this.caller.startNanos() < 0;
	}

}
