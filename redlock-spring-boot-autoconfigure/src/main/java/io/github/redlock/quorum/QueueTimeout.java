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
import java.util.stream.Stream;

import io.github.redlock.quorum.queue.Contender;
import io.github.redlock.quorum.round.LostRound;
import io.github.redlock.quorum.time.Timer;
import org.jspecify.annotations.Nullable;

/**
 * Fails a caller whose wait time elapses behind other callers of this process. It has not
 * asked the masters, so it reports what its <i>blockers</i>, the callers ahead, have
 * found: a holder, an outage or an overload.
 * <p>
 * A blocker may still be asking, or may be about to leave. The caller therefore stays
 * queued until the reason is known or all blockers have {@linkplain Contender#isSettled()
 * settled}, for at most one call timeout. If it becomes the first meanwhile, it asks the
 * masters itself. Confined to the event loop.
 */
final class QueueTimeout {

	private final Acquisition caller;

	private final AcquisitionContext context;

	/** Includes former ones, since a blocker that has given up may know the reason. */
	private final Set<Contender> blockers = new LinkedHashSet<>();

	private final Runnable settleListener = this::checkLater;

	/** Ends the wait time, and then the wait for the blockers. */
	private Timer.Cancellable timer = Timer.Cancellable.NONE;

	private boolean checkSubmitted;

	private boolean stopped;

	QueueTimeout(Acquisition caller, AcquisitionContext context) {
		this.caller = caller;
		this.context = context;
	}

	void expireAfter(Duration delay) {
		schedule(this::expire, delay);
	}

	void expire() {
		giveUpOrAwaitBlockers();
		if (!this.stopped) {
			schedule(this::giveUpAtDeadline, this.context.quorum().callTimeout());
		}
	}

	/**
	 * Stop, since the caller has become the first or is done waiting.
	 */
	void stop() {
		this.stopped = true;
		this.timer.cancel();
		// references in either direction would keep finished callers in memory
		this.blockers.forEach((blocker) -> blocker.removeSettleListener(this.settleListener));
		this.blockers.clear();
	}

	private void schedule(Runnable step, Duration delay) {
		this.timer = this.context.quorum().loop().scheduleForCaller(() -> this.caller.runOrFail(step), delay);
	}

	private void giveUpOrAwaitBlockers() {
		this.checkSubmitted = false;
		if (this.stopped) {
			return;
		}
		addCurrentBlockers();
		List<Contender> unsettled = unsettledBlockers();
		// an unsettled blocker may still learn who holds the lock
		LostRound settledResult = resultOf(this.blockers.stream().filter(Contender::isSettled));
		if (isHeldHere() || settledResult != null || unsettled.isEmpty()) {
			giveUp();
			return;
		}
		for (Contender blocker : unsettled) {
			blocker.addSettleListener(this.settleListener);
			blocker.beginFirstRoundEarly();
		}
	}

	// in a later task, so that a blocker that gives up has left the queues
	private void checkLater() {
		if (!this.checkSubmitted) {
			this.context.quorum().loop().executeForCaller(() -> this.caller.runOrFail(this::giveUpOrAwaitBlockers));
			this.checkSubmitted = true;
		}
	}

	private void giveUpAtDeadline() {
		addCurrentBlockers();
		giveUp();
	}

	// only those that ask the masters or leave soon can change the result
	private void addCurrentBlockers() {
		for (Acquisition ahead : this.context.callers().ahead(this.caller)) {
			if (this.context.callers().isFirstForAllKeys(ahead) || !ahead.hasTimeLeft()) {
				this.blockers.add(ahead.contender());
			}
		}
	}

	private List<Contender> unsettledBlockers() {
		return this.blockers.stream().filter((blocker) -> !blocker.isSettled()).toList();
	}

	private void giveUp() {
		LostRound lost = resultOf(this.blockers.stream());
		if (isHeldHere()) {
			this.caller.giveUpBehindOthers();
		}
		else if (lost != null) {
			this.caller.giveUp(lost);
		}
		else if (unsettledBlockers().stream().anyMatch(Contender::isFirstRoundInLimiter)) {
			this.caller.giveUpOverloaded();
		}
		else {
			this.caller.giveUpBehindOthers();
		}
	}

	private boolean isHeldHere() {
		return this.context.remainingOfLeaseOn(this.caller.keys()) != null;
	}

	private @Nullable LostRound resultOf(Stream<Contender> contenders) {
		return Contender.sharedResultOf(contenders, this.caller.keys());
	}

}
