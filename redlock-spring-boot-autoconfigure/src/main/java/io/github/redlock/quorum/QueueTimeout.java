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
import java.util.function.Predicate;
import java.util.stream.Stream;

import io.github.redlock.quorum.queue.Contender;
import io.github.redlock.quorum.round.LostRound;
import io.github.redlock.quorum.time.Timer;
import org.jspecify.annotations.Nullable;

/**
 * Fails a caller whose wait time elapses behind other callers of this process. It has not
 * asked the masters, so it reports what the callers that block it have found: a holder,
 * an outage or an overload.
 * <p>
 * These may still be asking, or may be about to give up. The caller therefore stays
 * queued for a grace period of up to one call timeout. If it becomes the first meanwhile,
 * it asks the masters itself. Confined to the event loop.
 */
final class QueueTimeout {

	private final Acquisition caller;

	private final AcquisitionContext context;

	/** Ends the wait time, and then the grace period. */
	private Timer.Cancellable timer = Timer.Cancellable.NONE;

	/** Until this is set, the caller has at least one blocker. */
	private boolean stopped;

	QueueTimeout(Acquisition caller, AcquisitionContext context) {
		this.caller = caller;
		this.context = context;
	}

	void expireAfter(Duration delay) {
		schedule(this::expire, delay);
	}

	void expire() {
		seekReason(List.of());
		if (!this.stopped) {
			List<Contender> asking = askingBlockers();
			schedule(() -> endGracePeriod(asking), this.context.quorum().callTimeout());
		}
	}

	/**
	 * Stop, since the caller has become the first or is done waiting.
	 */
	void stop() {
		this.stopped = true;
		this.timer.cancel();
		// its task refers to earlier callers, which would stay in memory as a chain
		this.timer = Timer.Cancellable.NONE;
	}

	private void schedule(Runnable step, Duration delay) {
		this.timer = this.context.quorum().loop().scheduleForCaller(() -> this.caller.runOrFail(step), delay);
	}

	/**
	 * Give up if the reason is known. Otherwise, have the blockers ask the masters, and
	 * check again.
	 * @param former the blockers at the last check, which may have failed since
	 */
	private void seekReason(List<Contender> former) {
		if (this.stopped) {
			return;
		}
		if (this.context.remainingOfLeaseOn(this.caller.keys()) != null) {
			this.caller.giveUpBehindOthers();
			return;
		}
		// a queued caller without time left soon leaves, which may unblock this one
		List<Contender> blockers = blockersLookingPast(Acquisition::hasTimeLeft);
		LostRound lost = resultOf(blockers, former);
		if (lost == null) {
			blockers.forEach(Contender::beginFirstRoundEarly);
		}
		CompletableFuture<?> reasonKnown = (lost != null) ? lost.holderResolved() : anyAttemptEnded(blockers);
		if (reasonKnown.isDone()) {
			giveUp(blockers, lost);
		}
		else {
			// in a later task, so that a blocker that gives up has left the queues
			reasonKnown.thenRunAsync(() -> this.caller.runOrFail(() -> seekReason(blockers)),
					this.context.quorum().loop()::executeForCaller);
		}
	}

	// one suffices: if it is still ahead afterwards, it holds its keys or keeps waiting
	private static CompletableFuture<?> anyAttemptEnded(List<Contender> blockers) {
		return CompletableFuture
			.anyOf(blockers.stream().map(Contender::firstAttemptEnded).toArray(CompletableFuture[]::new));
	}

	// the current blockers may have begun to ask too recently to have noticed an outage
	private void endGracePeriod(List<Contender> askingAtItsStart) {
		List<Contender> asking = askingBlockers();
		giveUp(asking, resultOf(asking, askingAtItsStart));
	}

	private @Nullable LostRound resultOf(List<Contender> current, List<Contender> former) {
		return Contender.sharedResultOf(Stream.concat(current.stream(), former.stream()), this.caller.keys());
	}

	/**
	 * Return the ends of the chains ahead, which ask the masters or hold their locks.
	 */
	private List<Contender> askingBlockers() {
		return blockersLookingPast((queued) -> true);
	}

	private List<Contender> blockersLookingPast(Predicate<Acquisition> queued) {
		return this.context.callers().blockers(this.caller, queued).stream().map(Acquisition::contender).toList();
	}

	private void giveUp(List<Contender> blockers, @Nullable LostRound lost) {
		if (lost != null) {
			this.caller.giveUp(lost);
		}
		else if (blockers.stream().allMatch(Contender::isFirstRoundInLimiter)) {
			this.caller.giveUpOverloaded();
		}
		else {
			this.caller.giveUpBehindOthers();
		}
	}

}
