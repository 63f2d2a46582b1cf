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
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;

import io.github.redlock.Lease;
import io.github.redlock.LeaseLostException;
import io.github.redlock.RedLockException;
import io.github.redlock.RedLockListener;
import io.github.redlock.quorum.master.LockRequest;
import io.github.redlock.quorum.round.Quorum;
import io.github.redlock.quorum.round.QuorumSettings;
import io.github.redlock.quorum.round.RoundLimiter;
import io.github.redlock.quorum.time.Clocks;
import io.github.redlock.quorum.time.EventLoop;
import io.github.redlock.quorum.time.SteadyClocks;
import io.github.redlock.quorum.time.Timer;
import org.jspecify.annotations.Nullable;

/**
 * A process with its own clocks that acquires locks, works, and releases them. It can be
 * paused at any point.
 */
final class SimulatedClient implements Clocks, Timer {

	private static final long MILLIS = SimulatedWorld.MILLIS;

	/** A lock whose acquire arrived twice may remain until its lease expires. */
	private static final Duration LONGEST_OBSTACLE = Simulation.MAX_LEASE.plusSeconds(1);

	private final QuorumLocks locks;

	private final RoundLimiter limiter;

	private final SimulatedWorld world;

	private final Simulation simulation;

	private final Map<List<String>, Long> requestTimes = new HashMap<>();

	private final List<Runnable> whenResumed = new ArrayList<>();

	private final double rate;

	private final long distance;

	private final List<SimulatedMaster> masters;

	private final List<SimulatedNode> nodes;

	private final @Nullable PlantedBug bug;

	/** Whether its machine is suspended, rather than its wall clock set. */
	private final boolean sleeps;

	/** Whether its wall clock often stops, too, as in a paused virtual machine. */
	private final boolean freezes;

	private final FrozenClocks frozenClocks;

	/** Whether both clocks are stopped now. */
	private boolean frozen;

	private long frozenNanos;

	/** The part of that time by which NTP has set the wall clock forward since. */
	private long correctedNanos;

	private long wallOffsetMicros;

	private boolean paused;

	private final List<Pause> pauses = new ArrayList<>();

	private long pausedSince;

	private long pausedNanos;

	private long sleptNanos;

	/** The next reading of the clock at which to pause, or zero. */
	private int pauseAtReading;

	/**
	 * How far the running code is ahead of the others, since it was paused meanwhile.
	 */
	private long ahead;

	private boolean wallClockReadLast;

	private boolean runs;

	private int running;

	SimulatedClient(SimulatedWorld world, Simulation simulation, List<SimulatedMaster> masters, int number,
			@Nullable PlantedBug bug) {
		this.world = world;
		this.simulation = simulation;
		this.masters = masters;
		this.bug = bug;
		this.freezes = simulation.setting() == Simulation.Setting.PAUSED_MACHINES && world.chance(0.7);
		this.sleeps = world.chance(0.3) || bug == PlantedBug.MONOTONIC_CLOCK_ONLY || this.freezes;
		this.rate = 1 + world.between(-4_000_000, 4_000_000) / 1e9;
		this.wallOffsetMicros = world.between(-3_000_000, 3_000_000);
		this.distance = simulation.habits().distance();
		this.nodes = IntStream.range(0, masters.size())
			.mapToObj((i) -> new SimulatedNode(world, this, masters.get(i), "master-" + i,
					!simulation.setting().hasFaults(), bug))
			.toList();
		this.frozenClocks = new FrozenClocks(this.nodes);
		SimulatedThread thread = new SimulatedThread(this, simulation.habits().slowdown());
		// the limiter of another loop sees no backlog; first, since the nodes take
		// their agreed time from the last quorum that is created
		RoundLimiter blind = (bug == PlantedBug.NO_SHEDDING) ? quorumOn(thread).limiter() : null;
		Quorum right = quorumOn(thread);
		this.limiter = (blind != null) ? blind : right.limiter();
		SteadyClocks clocks = (bug == PlantedBug.NO_VALIDITY_CHECK) ? new SteadyClocks(new StoppedClocks(0, 0))
				: right.clocks();
		Quorum quorum = new Quorum(right.masters(), majority(bug), right.settings(), clocks, right.loop(), this.limiter,
				right.acquisitionLogger(), right.renewalLogger(), right.releaseLogger());
		this.locks = new QuorumLocks(quorum, "process-" + number, new Random(world.random.nextLong()), Runnable::run,
				List.of(listener()), QuorumObserver.NONE);
	}

	private Quorum quorumOn(SimulatedThread thread) {
		EventLoop loop = new EventLoop(thread, this, thread::chargeTask);
		return Quorum.of(this.nodes, Habits.settings(this.distance), this, loop, QuorumObserver.NONE);
	}

	private int majority(@Nullable PlantedBug bug) {
		int size = this.masters.size();
		if (bug == PlantedBug.QUORUM_OF_ALL) {
			return size;
		}
		return (bug == PlantedBug.QUORUM_OF_HALF) ? size / 2 : QuorumSettings.majorityOf(size);
	}

	private RedLockListener listener() {
		return new RedLockListener() {

			@Override
			public void released(Lease lease) {
				promises().ended((HeldLease) lease, Promises.End.RELEASED);
			}

			@Override
			public void lost(Lease lease) {
				if (SimulatedClient.this.bug != PlantedBug.LOSS_NOT_REPORTED) {
					promises().ended((HeldLease) lease, Promises.End.LOST);
				}
			}

		};
	}

	private Promises promises() {
		return this.simulation.promises();
	}

	List<SimulatedMaster> masters() {
		return this.masters;
	}

	/**
	 * Return the true time for the running code.
	 * @return nanoseconds
	 */
	long trueTime() {
		return this.world.now() + this.ahead;
	}

	/**
	 * Return whether this process would detect that the clock of a master was set.
	 * @param master the master
	 * @return whether it knows the clock, or does not use this master
	 */
	boolean wouldDetectStep(SimulatedMaster master) {
		int index = this.masters.indexOf(master);
		return index < 0 || this.nodes.get(index).hasReplied();
	}

	@Override
	public long nanoTime() {
		// only the wall clock shows a suspension, so one right after its reading could
		// follow the last check of a lease; it begins at the next reading instead
		boolean unnoticeable = this.sleeps && this.wallClockReadLast;
		this.wallClockReadLast = false;
		if (this.runs && this.pauseAtReading > 0 && !unnoticeable) {
			this.pauseAtReading--;
			if (this.pauseAtReading == 0) {
				this.ahead = randomPause();
				pause(this.ahead);
			}
		}
		return monotonic();
	}

	private long monotonic() {
		long sleeping = (this.sleeps && this.paused) ? trueTime() - this.pausedSince : 0;
		return (long) ((trueTime() - this.sleptNanos - sleeping) * this.rate);
	}

	@Override
	public long wallMicros() {
		this.wallClockReadLast = true;
		if (this.bug == PlantedBug.MONOTONIC_CLOCK_ONLY) {
			return 0;
		}
		long time = (this.frozen ? this.pausedSince : trueTime()) - this.frozenNanos + this.correctedNanos;
		return (long) (time / 1000 * this.rate) + 1_700_000_000_000_000L + this.wallOffsetMicros;
	}

	@Override
	public Cancellable schedule(Runnable task, Duration delay) {
		Task scheduled = new Task(task, monotonic() + Math.max(0, delay.toNanos()));
		scheduled.runAfter(delay.toNanos());
		return scheduled;
	}

	void after(long nanos, Runnable code) {
		this.world.at(trueTime() + Math.max(1, nanos), () -> run(code));
	}

	/**
	 * Run code of this process now, or when it resumes. Must not be called by code of
	 * this process.
	 * @param code the code
	 */
	void run(Runnable code) {
		if (this.paused) {
			this.whenResumed.add(code);
			return;
		}
		this.runs = true;
		code.run();
		this.runs = false;
		this.ahead = 0;
	}

	/**
	 * Set the wall clock, or pause this process, now or during its next work.
	 */
	void disturb() {
		if (!this.sleeps && this.world.chance(0.3)) {
			this.wallOffsetMicros = this.world.between(-5_000_000, 5_000_000);
		}
		else if (this.freezes && this.world.chance(0.3)) {
			this.correctedNanos = this.frozenNanos;
		}
		else if (this.world.chance(0.5)) {
			this.pauseAtReading = 1 + this.world.random.nextInt(20);
		}
		else {
			pause(randomPause());
		}
	}

	/**
	 * Stop for so long that the others cannot tell it from a crash.
	 */
	void crash() {
		cancelPendingPause();
		pause(Simulation.BUSY_TIME);
	}

	/**
	 * Cancel a pause that has not started.
	 */
	void cancelPendingPause() {
		this.pauseAtReading = 0;
	}

	/**
	 * Make the network of this process reliable from now on.
	 */
	void makeNetworkReliable() {
		this.nodes.forEach(SimulatedNode::makeReliable);
	}

	/**
	 * Lose all further messages between this process and a master.
	 * @param master the master
	 */
	void cutOffFrom(SimulatedMaster master) {
		this.nodes.get(this.masters.indexOf(master)).cut();
	}

	boolean isCutOffFrom(SimulatedMaster master) {
		return this.nodes.get(this.masters.indexOf(master)).isCut();
	}

	private long randomPause() {
		boolean beyondAllLeases = this.freezes && this.world.now() < Simulation.BUSY_TIME / 2 && this.world.chance(0.2);
		return this.world.between(0, beyondAllLeases ? LONGEST_OBSTACLE.toNanos() : 800 * MILLIS);
	}

	private void pause(long nanos) {
		this.paused = true;
		this.pausedSince = this.world.now();
		this.pausedNanos += nanos;
		if (this.sleeps) {
			promises().suspended();
		}
		this.frozen = this.freezes && this.world.chance(0.7);
		if (this.frozen) {
			this.frozenClocks.freeze(monotonic(), this.pausedSince + nanos);
		}
		else {
			this.frozenClocks.pause(this.pausedSince, this.pausedSince + nanos);
		}
		this.pauses.add(new Pause(this.pausedSince, this.pausedSince + nanos));
		this.world.after(nanos, () -> {
			this.paused = false;
			this.sleptNanos += this.sleeps ? nanos : 0;
			this.frozenNanos += this.frozen ? nanos : 0;
			this.frozen = false;
			List<Runnable> waiting = List.copyOf(this.whenResumed);
			this.whenResumed.clear();
			waiting.forEach((code) -> this.world.after(0, () -> run(code)));
		});
	}

	/**
	 * Return whether this process may take a lease for younger than it is.
	 * @param lease a lease of this process
	 * @return whether both clocks have stopped since the lease was granted or renewed,
	 * and the masters have yet to show for how long
	 */
	boolean mayMisjudge(HeldLease lease) {
		return trueTime() <= this.frozenClocks.misjudgesUntil(lease);
	}

	void requests(LockRequest request) {
		promises().requests(this, request);
	}

	/**
	 * Record that this process has abandoned an acquisition or a lease.
	 * @param owner the owner
	 */
	void abandons(String owner) {
		promises().abandons(this, owner);
	}

	/**
	 * Return the token that this process proposes. If only tokens provide protection, the
	 * clocks of the processes differ.
	 * @param proposal the time of the masters, or a larger number
	 * @return the proposal
	 */
	long proposal(long proposal) {
		return (this.simulation.setting() == Simulation.Setting.FAST_MASTERS) ? proposal + this.wallOffsetMicros
				: proposal;
	}

	long distance() {
		return this.distance;
	}

	/**
	 * Return how long this process has been running, excluding pauses.
	 * @param time the true time from which to count
	 * @return nanoseconds
	 */
	long awakeSince(long time) {
		long now = this.world.now();
		return now - time - this.pauses.stream().mapToLong((pause) -> pause.between(time, now)).sum();
	}

	/**
	 * Return by when this process must know how old a lease is, despite its pauses.
	 * @param lease a lease of this process
	 * @return the true time, far in the future while too few masters have replied
	 */
	long ageKnownAt(HeldLease lease) {
		long resumed = this.pauses.isEmpty() ? FrozenClocks.LONG_AGO : this.pauses.get(this.pauses.size() - 1).end;
		return Math.max(resumed, this.frozenClocks.misjudgesUntil(lease));
	}

	FrozenClocks frozenClocks() {
		return this.frozenClocks;
	}

	/**
	 * Return for how long both clocks have been stopped in total.
	 * @return nanoseconds
	 */
	long frozenNanos() {
		return this.frozenNanos;
	}

	boolean hasPaused() {
		return !this.pauses.isEmpty();
	}

	boolean hasPausedSince(long time) {
		return this.pauses.stream().anyMatch((pause) -> pause.end > time);
	}

	boolean isPaused() {
		return this.paused;
	}

	int waitingRounds() {
		return this.limiter.waiting();
	}

	boolean isIdle() {
		return this.running == 0;
	}

	/**
	 * Return when this process last requested a lock.
	 * @param keys the keys
	 * @return the true time
	 */
	long requestedSince(List<String> keys) {
		return this.requestTimes.getOrDefault(keys, trueTime());
	}

	/**
	 * Acquire a lock once or repeatedly.
	 */
	void work() {
		call(this.simulation.habits().keys(), this::next);
	}

	/**
	 * Let many callers request a lock each at the same time, at some point in the first
	 * half of the schedule.
	 */
	void scheduleBurst() {
		Habits habits = this.simulation.habits();
		after(this.world.between(0, Simulation.BUSY_TIME / 2), () -> {
			for (int i = habits.burstSize(); i > 0; i--) {
				call(habits.keysInBurst(), () -> this.running--);
			}
		});
	}

	private void call(List<String> keys, Runnable afterwards) {
		this.running++;
		Habits habits = this.simulation.habits();
		LockOptions options = habits.options();
		LockOptions actual = (this.bug == PlantedBug.LONG_WAIT) ? withLongerWait(options) : options;
		this.requestTimes.put(keys, trueTime());
		long begun = trueTime() - this.pausedNanos;
		Overtakings.Caller caller = promises().calls(this, keys);
		CompletableFuture<Lease> future = this.locks.acquireAsync(keys, actual);
		if (habits.cancel()) {
			after(this.world.between(0, 100 * MILLIS), () -> future.cancel(false));
		}
		future.whenComplete((lease, failure) -> {
			boolean ran = this.runs;
			this.runs = false;
			promises().waited(trueTime() - this.pausedNanos - begun, options.waitFor());
			caller.stopsWaiting();
			if (failure != null) {
				caller.leavesAt(trueTime());
				promises().failed(failure);
				afterwards.run();
			}
			else {
				promises().granted(this, (HeldLease) lease);
				long work = habits.work(options.lease());
				after(work, () -> {
					close(caller, (HeldLease) lease, options.atLeast());
					afterwards.run();
				});
				while (habits.changeLease()) {
					// sometimes after the lease was closed
					after(this.world.between(0, work + MILLIS), () -> change(lease));
				}
			}
			this.runs = ran;
		});
	}

	private void change(Lease lease) {
		Duration length = Habits.LEASES.get(this.world.random.nextInt(Habits.LEASES.size()));
		switch (this.world.random.nextInt(4)) {
			case 0 -> withoutAwaitingReplies(lease, () -> lease.renew(length));
			case 1 -> withoutAwaitingReplies(lease, () -> lease.holdBetween(Duration.ZERO, length.dividedBy(10)));
			case 2 -> withoutAwaitingReplies(lease, () -> lease.holdBetween(length.dividedBy(5), length));
			default -> {
				CompletableFuture<Void> work = new CompletableFuture<>();
				lease.deferRelease(work);
				after(this.world.between(0, 50 * MILLIS), () -> work.complete(null));
			}
		}
	}

	// the simulation has only one thread, which must not block
	private void withoutAwaitingReplies(Lease lease, Runnable renewal) {
		Thread.currentThread().interrupt();
		try {
			renewal.run();
		}
		catch (RedLockException ex) {
			promises().require(ex.getCause() == null, "a renewal has failed: " + ex.getCause());
			promises().require(!(ex instanceof LeaseLostException) || !lease.isValid(),
					"a renewal has reported the loss of a valid lease (S7)");
		}
		finally {
			Thread.interrupted();
		}
	}

	private static LockOptions withLongerWait(LockOptions options) {
		return new LockOptions(options.lease(), options.waitFor().plusSeconds(1), options.renew(), options.atLeast(),
				options.maxHold(), options.name());
	}

	private void close(Overtakings.Caller caller, HeldLease lease, Duration atLeast) {
		promises().closing(caller, lease, atLeast);
		boolean valid = lease.isValid();
		lease.beginClose();
		// the lease may have expired during a pause in between
		promises().closed(lease, (this.ahead == 0) ? valid : null);
	}

	/**
	 * Break a lock from time to time.
	 */
	void breakLocks() {
		this.running++;
		after(this.world.between(0, 600 * MILLIS), () -> {
			String key = this.simulation.habits().anyKey().get(0);
			this.locks.breakLock(key).whenComplete((broken, failure) -> {
				this.running--;
				promises().hasBroken(this, failure);
				if (this.simulation.isRunning()) {
					breakLocks();
				}
			});
		});
	}

	void breaks(List<String> owners) {
		promises().breaks(this, owners);
	}

	/**
	 * Acquire a lock, which must succeed since all masters are healthy.
	 */
	void proveProgress() {
		this.running++;
		LockOptions options = new LockOptions(Habits.LEASES.get(1), LONGEST_OBSTACLE);
		this.locks.acquireAsync(Habits.KEYS, options).whenComplete((held, failure) -> {
			this.running--;
			if (failure != null) {
				promises().noProgress(failure);
			}
			else {
				((HeldLease) held).beginClose();
			}
		});
	}

	private void next() {
		this.running--;
		if (this.simulation.isRunning()) {
			after(this.simulation.habits().rest(), this::work);
		}
	}

	private record StoppedClocks(long nanoTime, long wallMicros) implements Clocks {

	}

	private record Pause(long start, long end) {

		private long between(long from, long to) {
			return Math.max(0, Math.min(this.end, to) - Math.max(this.start, from));
		}

	}

	/**
	 * A task that is scheduled by the clock that does not count suspensions.
	 */
	private final class Task implements Runnable, Cancellable {

		private final Runnable code;

		private final long due;

		private boolean cancelled;

		private Task(Runnable code, long due) {
			this.code = code;
			this.due = due;
		}

		private void runAfter(long nanos) {
			after((long) Math.ceil(nanos / SimulatedClient.this.rate) + 1, this);
		}

		@Override
		public void run() {
			long left = this.due - monotonic();
			if (left > 0 && !this.cancelled) {
				runAfter(left);
			}
			else if (!this.cancelled) {
				this.code.run();
			}
		}

		@Override
		public void cancel() {
			this.cancelled = true;
		}

	}

}
