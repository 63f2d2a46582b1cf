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
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

import io.github.redlock.quorum.master.AcquireReply.Granted;
import io.github.redlock.quorum.master.AcquireReply.Recovering;
import io.github.redlock.quorum.master.LockRequest;
import io.github.redlock.quorum.master.Master;
import io.github.redlock.quorum.master.PendingRequest;
import io.github.redlock.quorum.round.Quorum;
import io.github.redlock.quorum.round.QuorumCall;
import io.github.redlock.quorum.round.Round;
import io.github.redlock.quorum.time.Durations;
import io.github.redlock.quorum.time.EventLoop;
import io.github.redlock.quorum.time.Moment;
import io.github.redlock.quorum.time.Timer;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the lock of a {@link HeldLease} on the masters. Confined to the event loop.
 * <p>
 * As the watchdog of Redisson does, it asks all masters to extend the lock every third of
 * the lease. The validity is extended once a majority confirms. A renewal never shortens
 * the lock on a master, so neither the order of the requests nor changes of the wall
 * clock matter. Masters that lack the lock receive it again. A failed renewal is retried
 * until the timer of the {@link HeldLease} finds that the lease has expired.
 * <p>
 * If the lease is closed before {@link LockOptions#atLeast()} has elapsed, the lock is
 * renewed for the rest of that time, even if the lease itself was not renewed. Each
 * request already covers that time, so these renewals only restore the lock on masters
 * that have lost it.
 */
final class LeaseRenewer {

	private static final int RENEWALS_PER_LEASE = 3;

	/** The minimum number of retries in one interval, unless replies are late. */
	private static final int MIN_RETRIES = 4;

	private final Quorum quorum;

	private final Round round;

	private final HeldLease lease;

	private Timer.Cancellable nextRenewal = Timer.Cancellable.NONE;

	/** The most recent renewal, until it is confirmed. Only it schedules the next. */
	private @Nullable Renewal lastRenewal;

	/** The requests of the last confirmed renewal, until all masters have answered. */
	private List<PendingRequest> lastConfirmed = List.of();

	/** Whether the lease is closed, and only {@code atLeast} keeps its lock. */
	private boolean retained;

	private boolean stopped;

	LeaseRenewer(Quorum quorum, Round round, HeldLease lease) {
		this.quorum = quorum;
		this.round = round;
		this.lease = lease;
	}

	void begin() {
		// otherwise, a lease on a bare majority would depend on each of its masters
		this.round.handleRefusals(this::repair);
		schedule(this::renew, restOfInterval(this.lease.grant().validSince()));
	}

	// like the validity, the interval starts with the request, however late the answer is
	private Duration restOfInterval(Moment asked) {
		return interval().minus(asked.until(this.quorum.clocks().now()));
	}

	private void schedule(Runnable renewal, Duration delay) {
		this.nextRenewal.cancel();
		if (!this.stopped && (this.lease.options().renew() || this.retained)) {
			this.nextRenewal = this.quorum.loop().schedule(renewal, delay);
		}
	}

	/**
	 * Ask all masters to extend the lease now, instead of at the scheduled time.
	 * @return a future of whether a majority confirmed; the validity is extended by then
	 */
	CompletableFuture<Boolean> renew() {
		Moment asked = this.quorum.clocks().now();
		schedule(() -> retry(asked), retryDelay());
		LockRequest request = this.round.request().withLease(leaseToRequest());
		Duration validity = this.quorum.settings().validityOf(request.lease());
		if (!mayRenewOrRepair() || !validity.isPositive()) {
			return CompletableFuture.completedFuture(false);
		}
		this.round.markRenewed(request.lease());
		Renewal renewal = extend(request);
		this.lastRenewal = renewal;
		QuorumCall call = renewal.call();
		// late answers count, too: the validity starts with the request
		call.agreed().thenRun(() -> {
			this.lease.extendValidity(asked, validity);
			call.handleRefusals(this::repair);
			if (renewal.equals(this.lastRenewal)) {
				this.lastRenewal = null;
				schedule(this::renew, restOfInterval(asked));
			}
		}).exceptionally(EventLoop::logFailure);
		return call.decided()
			.thenRun(() -> renewalDecided(call, request.lease()))
			.exceptionally(EventLoop::logFailure)
			.thenApply((decided) -> call.isAgreed());
	}

	// as in a round, a retry would only add to the load of masters that are late
	private void retry(Moment asked) {
		// waits for late replies up to one interval, and half of the remaining validity
		Duration longest = this.retained ? interval() : Durations.min(interval(), this.lease.remaining());
		Renewal last = this.lastRenewal;
		boolean recent = asked.until(this.quorum.clocks().now()).compareTo(longest) < 0;
		if (last != null && (!last.call().decided().isDone() || (recent && mayStillBeConfirmed(last)))) {
			schedule(() -> retry(asked), retryDelay());
		}
		else {
			renew();
		}
	}

	private boolean mayStillBeConfirmed(Renewal renewal) {
		long late = renewal.requests().stream().filter(PendingRequest::expectsLateAnswer).count();
		return renewal.call().yes() + late >= this.quorum.majority();
	}

	private Duration retryDelay() {
		Duration longest = Durations.divide(interval(), MIN_RETRIES);
		Duration left = this.lease.remainingEvenIfClosed();
		// the lease may end well before the interval does
		Duration soon = Durations.min(Durations.max(Durations.divide(left, 2), this.quorum.settings().retryMinDelay()),
				this.quorum.settings().retryMaxDelay());
		// a lock that outlasts its validity has a long atLeast, and needs no fast retry
		return left.isNegative() ? longest : Durations.min(soon, longest);
	}

	// each request for a retained lock covers the rest of atLeast, so that few suffice
	private Duration interval() {
		return Durations.divide(this.retained ? this.quorum.settings().maxLease() : this.lease.options().lease(),
				RENEWALS_PER_LEASE);
	}

	// later refusals never end the lease: their masters may have been repaired since
	private void renewalDecided(QuorumCall call, Duration requested) {
		this.lease.recordRenewal(call.isAgreed());
		if (call.isAgreed()) {
			this.quorum.renewalLogger().succeeded();
		}
		else if (call.isRefused()) {
			stop();
			this.lease.lose();
		}
		else if (call.yes() > 0) {
			call.handleRefusals((master) -> completeMajority(master, requested));
		}
	}

	/**
	 * After a renewal that lacked a majority, give the lock to a master that has missed
	 * its acquisition, so that the retry can succeed. One whose grant is known is left
	 * out, since an operator may have broken the lock there.
	 */
	private void completeMajority(Master master, Duration requested) {
		if (mayRenewOrRepair() && !(this.round.replies().of(master) instanceof Granted)) {
			this.round.repair(master, requested);
		}
	}

	// frequent renewals would pile up for the slowest master, which needs only the latest
	private Renewal extend(LockRequest request) {
		List<PendingRequest> requests = new ArrayList<>();
		QuorumCall call = new QuorumCall(this.quorum, (master, answer) -> requests.add(master.extend(request, answer)));
		call.agreed().thenRun(() -> {
			this.lastConfirmed.forEach(PendingRequest::withdraw);
			this.lastConfirmed = requests;
			call.allAnswered().thenRun(requests::clear);
		});
		return new Renewal(call, requests);
	}

	/**
	 * Return whether the lease has reached {@code maxHold}, less the margin for clock
	 * drift. Any thread may ask.
	 */
	boolean hasReachedMaxHold() {
		Duration maxHold = this.lease.options().maxHold();
		Duration maxLease = this.quorum.settings().maxLease();
		Duration margin = maxLease.minus(this.quorum.settings().validityOf(maxLease));
		return maxHold != null && maxHold.minus(this.lease.age()).compareTo(margin) <= 0;
	}

	// after a pause, requests may be due before the timer has found the lease expired
	private boolean mayRenewOrRepair() {
		return !this.stopped && !this.lease.isLost();
	}

	private Duration leaseToRequest() {
		return this.lease.options().leaseAfter(this.lease.heldByMonotonicClock());
	}

	/**
	 * If less than half of a renewed lease is left, log a warning, and stop waiting for
	 * the end of the interval: its timer misses suspensions and steps of the clock.
	 * @param left the remaining validity when the timer checked it
	 */
	void catchUpIfLate(Duration left) {
		LockOptions options = this.lease.options();
		if (!options.renew() || this.stopped || Durations.multiply(left, 2).compareTo(options.lease()) >= 0) {
			return;
		}
		// shortly before maxHold, a renewal would add next to nothing
		if (leaseToRequest().minus(left).compareTo(Durations.divide(options.lease(), 10)) > 0) {
			this.quorum.renewalLogger()
				.failed("renewal", "The lock on " + this.lease.keys() + " was not renewed in time: it expires in "
						+ left.toMillis() + " ms");
			if (this.lastRenewal == null) {
				renew();
			}
		}
	}

	private void repair(Master master) {
		repair(master, this.quorum.settings().retryMinDelay());
	}

	private void repair(Master master, Duration pause) {
		Duration requested = leaseToRequest();
		if (!mayRenewOrRepair() || !requested.isPositive()) {
			return;
		}
		this.round.repair(master, requested).thenAccept((reply) -> {
			// at the end of a quarantine, the next master may be restarted; in other
			// cases, a contender may briefly hold the lock on this master
			Duration delay = (reply instanceof Recovering quarantine) ? Durations.max(quarantine.remaining(), pause)
					: pause;
			// otherwise, a later renewal finds out what is missing
			boolean refused = reply.showsState() && !(reply instanceof Granted);
			if (refused && delay.compareTo(Durations.multiply(interval(), 2)) < 0) {
				this.quorum.loop().schedule(() -> repair(master, Durations.multiply(pause, 2)), delay);
			}
		}).exceptionally(EventLoop::logFailure);
	}

	/**
	 * Keep the lock of a closed lease until {@link #stop()}.
	 */
	void retain() {
		this.retained = true;
		if (!this.lease.options().renew()) {
			schedule(this::renew, Duration.ZERO);
		}
	}

	void stop() {
		this.stopped = true;
		this.nextRenewal.cancel();
	}

	private record Renewal(QuorumCall call, List<PendingRequest> requests) {
	}

}
