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

package io.github.redlock.quorum.master;

import java.time.Duration;
import java.util.function.Consumer;

import io.github.redlock.quorum.master.AcquireReply.ClockSet;
import io.github.redlock.quorum.master.AcquireReply.Granted;
import io.github.redlock.quorum.master.AcquireReply.NewMaster;
import io.github.redlock.quorum.master.AcquireReply.Recovering;
import io.github.redlock.quorum.master.AcquireReply.Unreplicated;
import io.github.redlock.quorum.time.Clocks;
import io.github.redlock.quorum.time.Timer;
import org.jspecify.annotations.Nullable;

/**
 * Tracks whether a master may vote. It may not while it could have lost leases: because
 * it has no data, or because its wall clock was set, so that they expired early.
 */
public final class VotingRight {

	private static final String IN_QUARANTINE = "does not vote yet, since it may have lost leases";

	private final Master master;

	private final LockNode node;

	private final Clocks clocks;

	private final Timer timer;

	private ObservedClock clock = new ObservedClock();

	/** The server whose clock is observed. */
	private String server = "";

	/** The latest reply that calls for the scheduled quarantine. */
	private @Nullable NewMaster scheduledQuarantine;

	private Runnable onClockStep = () -> {
	};

	private boolean hadData;

	VotingRight(Master master, LockNode node, Clocks clocks, Timer timer) {
		this.master = master;
		this.node = node;
		this.clocks = clocks;
		this.timer = timer;
	}

	public ObservedClock clock() {
		return this.clock;
	}

	/**
	 * Set the action for each step of the master's clock, unless that is erratic.
	 */
	public void setOnClockStep(Runnable action) {
		this.onClockStep = action;
	}

	/**
	 * Return whether the master has ever reported data to this process.
	 */
	public boolean hasHadData() {
		return this.hadData;
	}

	/**
	 * Learn from a reply, and check the clock of the master.
	 * @param sent when the request was sent, by the monotonic clock
	 * @param received when the reply arrived, by the monotonic clock
	 */
	void observe(TimedReply timed, long sent, long received) {
		if (!timed.server().equals(this.server)) {
			this.server = timed.server();
			this.clock = new ObservedClock();
		}
		this.clock.replied(sent, received, timed.time());
		AcquireReply reply = timed.reply();
		this.hadData |= !(reply instanceof NewMaster);
		// a quarantine that has ended shows 1 ms until a request contains the agreed time
		if (reply instanceof Recovering recovering && recovering.remaining().toMillis() > 1) {
			this.master.logOutage(IN_QUARANTINE, reply);
		}
		else if (reply instanceof Unreplicated) {
			this.master.logOutage("does not vote", reply);
		}
		if (this.clock.suggestsSuspensionSince(sent)) {
			this.onClockStep.run();
		}
	}

	/**
	 * Return the reply to count. A grant is discarded after a step of the clock.
	 */
	AcquireReply counted(AcquireReply reply) {
		return (reply instanceof Granted && this.clock.hasStepped()) ? new ClockSet(this.clock.step()) : reply;
	}

	/**
	 * Allow the new master to vote.
	 */
	public void admit(NewMaster reply, Consumer<Answer> callback) {
		this.master.sendUrgent(() -> this.node.admit(reply), callback);
	}

	/**
	 * Schedule the quarantine of the new master. It has no effect if the master votes by
	 * then.
	 */
	public void quarantineAfter(Duration delay, NewMaster reply) {
		if (this.scheduledQuarantine == null || delay.isZero()) {
			this.timer.schedule(() -> quarantineIfScheduled(Master.IGNORED), delay);
		}
		this.scheduledQuarantine = reply;
	}

	/**
	 * Begin a scheduled quarantine now. Otherwise, short-lived processes would all end
	 * before they begin it.
	 */
	public void quarantineIfScheduled(Consumer<Answer> callback) {
		NewMaster reply = this.scheduledQuarantine;
		this.scheduledQuarantine = null;
		if (reply != null) {
			this.master.sendUrgent(() -> this.node.quarantine(reply), callback);
		}
		else {
			callback.accept(Answer.NO);
		}
	}

	/**
	 * Begin a quarantine because the clock of the master was set. Until it has begun,
	 * this process ignores the votes of the master. From then on, the master itself
	 * replies {@link AcquireReply.Recovering} until the quarantine is over.
	 * @param step by how much the clock was set, negative if it was set back
	 */
	public void quarantineForClock(Duration step) {
		long asked = this.clocks.nanoTime();
		this.master.sendUrgent(() -> this.node.quarantine(step), (begun) -> {
			if (begun == Answer.YES && !this.clock.hasSteppedSince(asked)) {
				this.clock.accept();
				this.master.logOutage(IN_QUARANTINE, ClockSet.describe(step));
			}
		});
	}

}
