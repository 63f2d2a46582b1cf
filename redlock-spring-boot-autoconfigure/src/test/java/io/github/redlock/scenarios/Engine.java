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

package io.github.redlock.scenarios;

import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.function.LongSupplier;
import java.util.stream.StreamSupport;

import io.github.redlock.RedLockListener;
import io.github.redlock.quorum.LockOptions;
import io.github.redlock.quorum.QuorumLocks;
import io.github.redlock.quorum.QuorumObserver;
import io.github.redlock.quorum.QuorumRedLockClient;
import io.github.redlock.quorum.round.QuorumSettings;
import io.github.redlock.quorum.time.Clocks;
import io.github.redlock.redisson.MasterAddress;
import io.github.redlock.redisson.RedissonMasters;
import io.github.redlock.redisson.RedissonSettings;
import io.github.redlock.test.RedisMasters;

/**
 * A client on real masters with adjustable clocks. They run as usual; a test can make
 * them jump to simulate a pause of the process or a change of the wall clock.
 */
final class Engine implements Clocks, AutoCloseable {

	private final RedissonMasters masters;

	private final QuorumLocks locks;

	/** Locked for writing while this machine is suspended. */
	private final ReadWriteLock running = new ReentrantReadWriteLock(true);

	private volatile long nanosAhead;

	private volatile long wallMicrosAhead;

	/**
	 * Connect.
	 * @param masters the masters
	 * @param listeners the listeners
	 */
	Engine(RedisMasters masters, RedLockListener... listeners) {
		List<MasterAddress> addresses = StreamSupport.stream(masters.spliterator(), false)
			.map((master) -> new MasterAddress(master.address(), master.address(), null, null, 0))
			.toList();
		this.masters = new RedissonMasters(addresses, new RedissonSettings("lock:", Duration.ofSeconds(1),
				Duration.ofHours(1), Duration.ofMillis(300), Duration.ofMillis(100), false, "test"));
		QuorumSettings settings = new QuorumSettings(Duration.ofMillis(200), Duration.ofMillis(20),
				Duration.ofMillis(500), Duration.ofMinutes(1));
		this.locks = new QuorumLocks(this.masters.nodes(), settings, this, this.masters.eventLoop(), new Random(),
				this.masters.executor(), List.of(listeners), QuorumObserver.NONE);
	}

	QuorumRedLockClient client() {
		return new QuorumRedLockClient(this.locks, new LockOptions(Duration.ofSeconds(10), Duration.ofSeconds(5)));
	}

	/**
	 * Simulate a pause of this process.
	 * @param pause the duration
	 */
	void pause(Duration pause) {
		this.nanosAhead += pause.toNanos();
		this.wallMicrosAhead += pause.toNanos() / 1000;
	}

	/**
	 * Suspend this machine: its threads stop when they read a clock, and its monotonic
	 * clock stops.
	 * @param pause the duration
	 * @throws InterruptedException if the thread is interrupted
	 */
	void suspend(Duration pause) throws InterruptedException {
		this.running.writeLock().lock();
		try {
			Thread.sleep(pause.toMillis());
			this.nanosAhead -= pause.toNanos();
		}
		finally {
			this.running.writeLock().unlock();
		}
	}

	/**
	 * Pause this virtual machine as a hypervisor does: its threads and all its clocks
	 * stop.
	 * @param pause the duration
	 * @throws InterruptedException if the thread is interrupted
	 */
	void pauseMachine(Duration pause) throws InterruptedException {
		this.running.writeLock().lock();
		try {
			suspend(pause);
			setWallClockForward(pause.negated());
		}
		finally {
			this.running.writeLock().unlock();
		}
	}

	void setWallClockForward(Duration leap) {
		this.wallMicrosAhead += leap.toNanos() / 1000;
	}

	@Override
	public long nanoTime() {
		return whileRunning(() -> Clocks.system().nanoTime() + this.nanosAhead);
	}

	@Override
	public long wallMicros() {
		return whileRunning(() -> Clocks.system().wallMicros() + this.wallMicrosAhead);
	}

	private long whileRunning(LongSupplier clock) {
		this.running.readLock().lock();
		try {
			return clock.getAsLong();
		}
		finally {
			this.running.readLock().unlock();
		}
	}

	@Override
	public void close() {
		this.locks.close();
		this.masters.close();
	}

}
