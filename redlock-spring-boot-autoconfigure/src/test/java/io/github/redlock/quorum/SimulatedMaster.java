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
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.ObjIntConsumer;
import java.util.function.Supplier;

import io.github.redlock.memory.LockTable;
import io.github.redlock.quorum.master.AcquireReply;
import io.github.redlock.quorum.master.AcquireReply.Busy;
import io.github.redlock.quorum.master.AcquireReply.Granted;
import io.github.redlock.quorum.master.AcquireReply.NewMaster;
import io.github.redlock.quorum.master.AcquireReply.Recovering;
import io.github.redlock.quorum.master.AcquireReply.Reserved;
import io.github.redlock.quorum.master.LockRequest;
import io.github.redlock.quorum.master.QueueState;
import io.github.redlock.quorum.round.QuorumSettings;
import org.jspecify.annotations.Nullable;

/**
 * A master that behaves like the scripts, with its own clock rate and with faults.
 */
final class SimulatedMaster {

	private static final long LEASE_DIVISOR = 200;

	/** In microseconds. */
	private static final long LARGEST_UNDETECTED_STEP = 20_000;

	private final SimulatedWorld world;

	private final Promises promises;

	private final double rate;

	private final long quarantineMicros;

	private final @Nullable PlantedBug bug;

	private final long leaseDivisor;

	private final Map<Object, List<Runnable>> whenResumed = new LinkedHashMap<>();

	/** The time until which each released owner must be refused. */
	private final Map<String, Long> released = new HashMap<>();

	/**
	 * Owners whose locks may remain, since a request arrived twice, after a clock step,
	 * or after the tombstone had expired.
	 */
	private final Set<String> excused = new HashSet<>();

	private boolean repeating;

	/** Whether the requesting process has known this master before. */
	private boolean known;

	/** The time on which the masters agree, as sent with the request, or zero. */
	private long agreedTime;

	/** The true time at which leases may have been forgotten. */
	private long forgotAt = Long.MIN_VALUE / 2;

	private long upSince;

	/** The subscribers to announcements, by their process. */
	private final Map<String, ObjIntConsumer<String>> subscribers = new HashMap<>();

	private final List<Consumer<String>> releaseSubscribers = new ArrayList<>();

	/** Whether the current command announces nothing to the queues. */
	private boolean silent;

	private LockTable table = new LockTable(this::micros, this::publish);

	private @Nullable Long member;

	private @Nullable Long recoveringRun;

	/** The end of the quarantine by the wall clock. */
	private long recoveryEnd;

	/** Its end by the time on which the masters agree, or zero if that is unknown. */
	private long agreedEnd;

	private @Nullable Long blankSince;

	private long run = 1;

	private long startedAt;

	private int epoch;

	/** The ticket with which a lock was last granted here. */
	private long lastServed;

	/** The sum of all clock steps. */
	private long setMicros;

	private boolean clockEverSet;

	/** Whether the clock was set, and no process has detected it yet. */
	private boolean clockStepUndetected;

	/** The probability that the clock is set before a command. */
	private double stepChance;

	/** The true time of the last command before which this master did not vote. */
	private long lastWithoutVote;

	private int inspections;

	private boolean down;

	private boolean hung;

	/** The duration of each command, in nanoseconds. */
	private long cost;

	private long busyUntil;

	private long latency;

	/** Whether all answers are errors. */
	private boolean refusing;

	SimulatedMaster(SimulatedWorld world, Promises promises, @Nullable PlantedBug bug, boolean fastClock) {
		this.world = world;
		this.promises = promises;
		this.rate = 1 + world.between(-4_000_000, 4_000_000) / 1e9;
		this.quarantineMicros = quarantineMicros(bug);
		this.bug = bug;
		this.leaseDivisor = fastClock ? LEASE_DIVISOR : 1;
	}

	private static long quarantineMicros(@Nullable PlantedBug bug) {
		Duration longest = Simulation.MAX_LEASE;
		long honest = longest.plus(longest.minus(QuorumSettings.withoutDrift(longest))).toMillis() * 1000;
		if (bug == PlantedBug.NO_QUARANTINE) {
			return 0;
		}
		return (bug == PlantedBug.SHORT_QUARANTINE) ? honest / 10 * 9 : honest;
	}

	/**
	 * Return the wall clock.
	 * @return microseconds since the epoch
	 */
	long micros() {
		return (long) (this.world.now() / 1000 * this.rate) + 1_700_000_000_000_000L + this.setMicros;
	}

	@Nullable String holder(String key) {
		return this.table.holder(key);
	}

	List<String> waiting(String key) {
		return this.table.waiting(key);
	}

	/**
	 * Return whether a lock may remain here until its lease expires.
	 * @param owner the owner of the lock
	 * @return whether it may remain although it was released
	 */
	boolean isExcused(String owner) {
		return this.excused.contains(owner);
	}

	/**
	 * Return since when this master has been executing commands.
	 * @return the true time, or the maximum value while it does not
	 */
	long upSince() {
		return isFaulty() ? Long.MAX_VALUE : this.upSince;
	}

	/**
	 * Set the duration of each command from now on.
	 * @param nanos the duration
	 */
	void setCommandTime(long nanos) {
		this.cost = nanos;
	}

	/**
	 * Delay each message to and from this master from now on.
	 * @param nanos the delay
	 */
	void setLatency(long nanos) {
		this.latency = nanos;
	}

	long latency() {
		return this.latency;
	}

	/**
	 * Vote from the beginning, as after an installation.
	 */
	void completeInstallation() {
		this.member = this.run;
	}

	boolean votes() {
		return !isFaulty() && isMember() && !this.clockStepUndetected && !isClockWrong() && this.stepChance == 0;
	}

	/**
	 * Return whether the clock is so wrong that this master counts as failed.
	 * @return whether two such clocks may differ by more than a quarter of the maximum
	 * lease
	 */
	boolean isClockWrong() {
		return Math.abs(this.setMicros) > Simulation.MAX_LEASE.toMillis() * 1000 / 8;
	}

	void correctClock() {
		setClock(-this.setMicros);
	}

	/**
	 * Return whether the clock was set, so that the votes of this master do not count
	 * until its quarantine begins.
	 * @return whether no process has detected it yet
	 */
	boolean isClockStepUndetected() {
		return this.clockStepUndetected;
	}

	boolean isMember() {
		return this.member != null && this.member == this.run;
	}

	/**
	 * Return for how long this master has been voting without a quarantine.
	 * @return nanoseconds, zero if it does not vote
	 */
	long memberFor() {
		return isMember() ? this.world.now() - this.lastWithoutVote : 0;
	}

	// faults

	boolean isFaulty() {
		return this.down || this.hung || this.refusing;
	}

	void hang() {
		this.hung = true;
	}

	/**
	 * Kill the process. Its data on disk may lack the last second.
	 * @param keepsData whether there is data on disk
	 */
	void crash(boolean keepsData) {
		this.down = true;
		recordDataLoss();
		this.epoch++;
		this.subscribers.clear();
		this.releaseSubscribers.clear();
		this.whenResumed.clear();
		if (!keepsData) {
			forget();
		}
	}

	boolean isDown() {
		return this.down;
	}

	/**
	 * Return the number of crashes. Connections from before the last one are closed.
	 * @return the number
	 */
	int epoch() {
		return this.epoch;
	}

	void forget() {
		recordDataLoss();
		this.table = new LockTable(this::micros, this::publish);
		this.member = null;
		this.recoveringRun = null;
		this.recoveryEnd = 0;
		this.blankSince = null;
	}

	private void recordDataLoss() {
		if (this.member != null) {
			this.forgotAt = this.world.now();
		}
	}

	void refuse() {
		this.refusing = true;
	}

	void setClock(long micros) {
		this.table.removeExpired();
		this.setMicros += micros;
		this.clockEverSet = true;
		this.clockStepUndetected = true;
		if (Math.abs(micros) < LARGEST_UNDETECTED_STEP) {
			long set = this.setMicros;
			this.world.after(Simulation.MAX_LEASE.toNanos(), () -> this.clockStepUndetected &= this.setMicros != set);
		}
	}

	/**
	 * Set the clock again and again from now on, by up to a minute in either direction.
	 * @param chance the probability that it is set before a command
	 */
	void makeClockErratic(double chance) {
		this.stepChance = chance;
	}

	boolean wasClockEverSet() {
		return this.clockEverSet;
	}

	boolean isClockErratic() {
		return this.stepChance > 0;
	}

	boolean isClockAlwaysSet() {
		return this.stepChance == 1;
	}

	private void stepIfErratic() {
		if (isClockErratic() && this.world.chance(this.stepChance)) {
			double micros = LARGEST_UNDETECTED_STEP * Math.pow(3000, this.world.random.nextDouble());
			setClock((long) (this.world.chance(0.5) ? micros : -micros));
		}
	}

	boolean isRefusing() {
		return this.refusing;
	}

	void recover() {
		if (this.down) {
			this.run++;
			this.startedAt = micros();
		}
		this.down = false;
		this.hung = false;
		this.refusing = false;
		this.upSince = this.world.now();
		List<List<Runnable>> connections = new ArrayList<>(this.whenResumed.values());
		this.whenResumed.clear();
		Collections.shuffle(connections, new Random(this.world.random.nextLong()));
		connections.forEach((commands) -> commands.forEach(Runnable::run));
	}

	/**
	 * Execute a command now, or when this master resumes.
	 * @param connection the connection, which alone preserves the order
	 * @param command the command
	 */
	void execute(Object connection, Runnable command) {
		this.lastWithoutVote = isMember() ? this.lastWithoutVote : this.world.now();
		stepIfErratic();
		if (this.hung) {
			this.whenResumed.computeIfAbsent(connection, (absent) -> new ArrayList<>()).add(command);
		}
		else if (this.cost > 0) {
			this.busyUntil = Math.max(this.busyUntil, this.world.now()) + this.cost;
			this.world.at(this.busyUntil, command);
		}
		else if (!this.down) {
			command.run();
		}
	}

	/**
	 * Execute a command a second time.
	 * @param command the command
	 */
	void repeat(Runnable command) {
		this.repeating = true;
		command.run();
		this.repeating = false;
	}

	/**
	 * Record a lock that this master has granted or extended.
	 * @param request the request
	 */
	private void agreed(LockRequest request) {
		if (this.clockStepUndetected) {
			this.excused.add(request.owner());
			return;
		}
		long now = this.world.now();
		this.promises.require(now - this.forgotAt >= Simulation.MAX_LEASE.toNanos(),
				"a master granted a lock that another owner may hold (S8)");
		Long refusedUntil = this.released.get(request.owner());
		if (refusedUntil != null && refusedUntil <= now) {
			this.excused.add(request.owner());
		}
		this.promises.require(refusedUntil == null || isExcused(request.owner()),
				"a master granted a lock after its release (S4)");
	}

	// scripts

	/**
	 * Set the process of the next request.
	 * @param known whether the process has known this master before
	 * @param time the time on which the masters agree, or zero if it is unknown
	 */
	void askedBy(boolean known, long time) {
		this.known = known;
		this.agreedTime = time;
	}

	AcquireReply acquire(LockRequest request, long proposal) {
		if (this.repeating) {
			this.excused.add(request.owner());
		}
		List<String> waiting = this.table.waiting(request.keys().get(0));
		AcquireReply reply = answer(request, proposal);
		this.promises.require(
				!(reply instanceof AcquireReply.AlreadyReleased)
						|| this.table.waiting(request.keys().get(0)).equals(waiting),
				"the queue contains a process that has given up (L4)");
		if (reply instanceof Granted && !request.lease().isZero()) {
			agreed(request);
		}
		else if (request.ticket() != 0 && (reply instanceof Busy || reply instanceof Reserved)) {
			this.promises.queued(request, this);
		}
		return reply;
	}

	private AcquireReply answer(LockRequest request, long proposal) {
		return watched(request, () -> {
			if (this.bug == PlantedBug.TOKEN_FORGOTTEN) {
				this.table.store(request.keys(), 0);
			}
			AcquireReply unadmitted = membership(micros());
			return (unadmitted != null) ? unadmitted : grant(shortened(request), proposal);
		});
	}

	private AcquireReply grant(LockRequest request, long proposal) {
		if (this.bug == PlantedBug.OVERTAKEN_NOT_QUEUED && request.ticket() < this.lastServed) {
			return new Reserved(Duration.ofMillis(1), QueueState.NONE);
		}
		// with fast clocks, more rounds should collide
		boolean ignored = (this.bug == PlantedBug.QUEUE_IGNORED || this.leaseDivisor > 1);
		AcquireReply reply = this.table.acquire(ignored ? request.withTicket(0) : request, proposal);
		if (reply instanceof Granted) {
			this.lastServed = request.ticket();
		}
		else if (this.bug == PlantedBug.FREE_KEY_NOT_RESERVED && reply instanceof Busy) {
			List<String> free = request.keys().stream().filter((key) -> holder(key) == null).toList();
			this.table.release(new LockRequest(free, request.owner(), request.lease(), request.ticket(), 0), 0, false);
		}
		else if (this.bug == PlantedBug.WAITS_OUTSIDE_THE_QUEUE && reply instanceof Reserved) {
			this.table.release(request, 0, false);
		}
		else if (this.bug == PlantedBug.LATE_ACQUIRE_QUEUED && reply instanceof AcquireReply.AlreadyReleased) {
			this.table.acquire(new LockRequest(request.keys(), request.process(), Duration.ZERO).withTicket(1), 0);
		}
		return reply;
	}

	int inspections() {
		return this.inspections;
	}

	AcquireReply inspect(String key) {
		this.inspections++;
		return acquire(new LockRequest(List.of(key), "", Duration.ZERO), 0);
	}

	private @Nullable AcquireReply membership(long now) {
		if (isMember()) {
			return null;
		}
		if (this.member == null && this.recoveringRun == null && this.bug != PlantedBug.NO_QUARANTINE) {
			if (this.blankSince == null || now < this.blankSince) {
				this.blankSince = now;
			}
			return new NewMaster(this.blankSince,
					Duration.of(now - this.blankSince, TimeUnit.MICROSECONDS.toChronoUnit()));
		}
		if (this.recoveringRun == null || this.recoveringRun != this.run) {
			this.recoveringRun = this.run;
			this.recoveryEnd = Math.max(this.recoveryEnd, (this.known ? now : this.startedAt) + this.quarantineMicros);
			this.agreedEnd = 0;
		}
		this.recoveryEnd = Math.min(this.recoveryEnd, now + this.quarantineMicros);
		long left = this.recoveryEnd - now;
		if (this.agreedTime != 0) {
			long end = Math.max(this.agreedEnd, this.agreedTime + left);
			this.agreedEnd = Math.min(end, Math.max(this.agreedTime, now) + this.quarantineMicros);
			left = Math.max(left, Math.min(this.agreedEnd - this.agreedTime, this.quarantineMicros));
		}
		else if (this.agreedEnd != 0) {
			left = Math.max(left, 1);
		}
		if (left > 0) {
			return new Recovering(Duration.of(left, TimeUnit.MICROSECONDS.toChronoUnit()), Duration.ZERO);
		}
		this.member = this.run;
		return null;
	}

	boolean confirm(LockRequest request, long token) {
		if (this.bug == PlantedBug.TOKEN_WITHOUT_WRITE_BACK) {
			return true;
		}
		boolean bounded = this.table.token(request.keys()) <= token;
		boolean wrongly = this.bug == PlantedBug.TOKEN_WITH_UNCONDITIONAL_WRITE_BACK
				|| (this.bug == PlantedBug.TOKEN_WITHOUT_HOLDER_CHECK && bounded)
				|| (this.bug == PlantedBug.TOKEN_WITHOUT_BOUND && this.table.owns(request));
		if (wrongly) {
			this.table.store(request.keys(), token);
		}
		return wrongly || this.table.confirm(request, token);
	}

	boolean extend(LockRequest request) {
		return watched(request, () -> this.table.extend(shortened(request)));
	}

	boolean release(LockRequest request, int unanswered, boolean waiting) {
		this.released.put(request.owner(), this.world.now() + QuorumSettings.withoutDrift(request.lease()).toNanos());
		if (this.bug == PlantedBug.RELEASE_WITHOUT_EFFECT) {
			return true;
		}
		return watched(request, () -> {
			boolean anyOwner = (this.bug == PlantedBug.RELEASE_WITHOUT_OWNER_CHECK) && request.keys()
				.stream()
				.filter((key) -> this.table.breakLock(key, Collections.singletonList(holder(key))))
				.count() > 0;
			int toRefuse = (this.bug != PlantedBug.NO_TOMBSTONE && !anyOwner) ? unanswered : 0;
			return releaseAndPublish(request, toRefuse, waiting) || anyOwner;
		});
	}

	boolean breakLock(String key, List<String> owners) {
		boolean anyOwner = (this.bug == PlantedBug.BREAK_WITHOUT_OWNER_CHECK);
		return this.table.breakLock(key, anyOwner ? Collections.singletonList(holder(key)) : owners);
	}

	/**
	 * Release the lock of a client that knows nothing of the queues.
	 * @param request the request
	 */
	void releaseForeign(LockRequest request) {
		this.silent = true;
		releaseAndPublish(request, 0, false);
		this.silent = false;
	}

	private boolean releaseAndPublish(LockRequest request, int unanswered, boolean waiting) {
		boolean held = this.table.release(request, unanswered, waiting);
		if (held) {
			this.releaseSubscribers.forEach((subscriber) -> request.keys().forEach(subscriber));
		}
		if (!waiting) {
			this.promises.left(request, this);
		}
		return held;
	}

	private void publish(String key, String process, int ahead) {
		ObjIntConsumer<String> subscriber = this.subscribers.get(process);
		if (subscriber != null && !this.silent) {
			subscriber.accept(key, ahead);
		}
	}

	private LockRequest shortened(LockRequest request) {
		return request.withLease(request.lease().dividedBy(this.leaseDivisor));
	}

	/**
	 * Make a change, and check that it removes no lock of another owner.
	 * @param <T> the type of the answer
	 * @param by the request
	 * @param change makes the change
	 * @return the answer
	 */
	private <T> T watched(LockRequest by, Supplier<T> change) {
		Map<String, String> before = new HashMap<>();
		for (String key : by.keys()) {
			String holder = this.table.holder(key);
			if (holder != null) {
				before.put(key, holder);
			}
		}
		T answer = change.get();
		before.forEach((key, holder) -> {
			if (!holder.equals(this.table.holder(key))) {
				this.promises.require(holder.equals(by.owner()), "the lock of another owner was removed (S5)");
			}
		});
		return answer;
	}

	boolean admit(NewMaster blank) {
		if (isMember()) {
			return true;
		}
		if (!isStill(blank)) {
			return false;
		}
		this.member = this.run;
		this.blankSince = null;
		return true;
	}

	boolean quarantine(NewMaster blank) {
		if (!isStill(blank)) {
			return false;
		}
		this.recoveringRun = this.run;
		this.recoveryEnd = blank.id() + this.quarantineMicros;
		this.agreedEnd = 0;
		this.blankSince = null;
		return true;
	}

	boolean quarantine(Duration step, long time) {
		if (!this.clockEverSet) {
			this.promises.falseAlarm();
		}
		if (isMember() && !this.clockStepUndetected) {
			this.promises.needlessQuarantine();
		}
		this.clockStepUndetected = false;
		if (this.bug == PlantedBug.CLOCK_STEP_NOT_SHARED) {
			return true;
		}
		if (this.member == null && this.recoveringRun == null) {
			this.blankSince = null;
			return true;
		}
		this.member = null;
		this.recoveringRun = this.run;
		this.recoveryEnd = micros() + this.quarantineMicros;
		this.agreedEnd = (time != 0) ? time + this.quarantineMicros : 0;
		return true;
	}

	boolean subscribe(String process, ObjIntConsumer<String> announced) {
		return this.subscribers.put(process, announced) == null;
	}

	List<Consumer<String>> releaseSubscribers() {
		return this.releaseSubscribers;
	}

	private boolean isStill(NewMaster blank) {
		return this.member == null && this.recoveringRun == null && this.blankSince != null
				&& this.blankSince == blank.id();
	}

}
