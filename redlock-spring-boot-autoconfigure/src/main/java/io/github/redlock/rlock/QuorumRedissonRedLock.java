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

package io.github.redlock.rlock;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;

import io.github.redlock.Lease;
import io.github.redlock.RedLockClient;
import io.github.redlock.RedLockClient.LockSpec;
import io.github.redlock.RedLockException;
import io.github.redlock.quorum.QuorumLocks;
import io.github.redlock.rlock.ReentrantLeases.Holder;
import io.github.redlock.support.Futures;
import org.jspecify.annotations.Nullable;
import org.redisson.RedissonRedLock;
import org.redisson.api.ObjectListener;
import org.redisson.api.RFuture;
import org.redisson.api.RLock;
import org.redisson.misc.CompletableFutureWrapper;

/**
 * A {@link RedissonRedLock} whose operations use the quorum of this library. The
 * superclass has no locks of its own, so that its algorithm is never used.
 * <p>
 * As in Redisson, a lock belongs to a thread id, and {@link ReentrantLeases} counts its
 * holds. The synchronous methods wait for the same futures that the asynchronous ones
 * return. Methods that a quorum cannot support throw an
 * {@link UnsupportedOperationException}.
 */
@SuppressWarnings("deprecation")
final class QuorumRedissonRedLock extends RedissonRedLock {

	/** The length of one request when there is no time limit. */
	private static final Duration REQUEST_TIMEOUT = Duration.ofDays(365);

	private static final String FORCE_UNLOCK = "a second holder could start while the first one is still at work. "
			+ "Let the holder unlock, or end its process: the lock then expires within 'redlock.lease'";

	private static final String CONDITION = "it would have to be signalled across processes. "
			+ "Use a queue or a topic of your own Redis client";

	private static final String LISTENER = "a key event on one master says nothing about the lock. "
			+ "Declare a bean of type RedLockListener, or use RedLockClient and Lease.onLost";

	private static final String LEASE_TIME = "RedissonRedLock cannot change the lease time of a held lock. "
			+ "Use RedLockClient and Lease.holdBetween";

	/** The time to live of a free lock, as Redis returns it. */
	private static final long FREE = -2;

	/** The time to live of a lock that never expires, as Redis returns it. */
	private static final long NO_EXPIRY = -1;

	private final String name;

	private final RedLockClient client;

	private final QuorumLocks locks;

	private final ReentrantLeases leases;

	QuorumRedissonRedLock(String name, RedLockClient client, QuorumLocks locks, ReentrantLeases leases) {
		super((RLock) null);
		this.name = name;
		this.client = client;
		this.locks = locks;
		this.leases = leases;
	}

	@Override
	public String getName() {
		return this.name;
	}

	// acquire without a time limit

	@Override
	public void lock() {
		lock(-1, TimeUnit.MILLISECONDS);
	}

	@Override
	public void lock(long leaseTime, TimeUnit unit) {
		do {
			await(acquire(leaseTime, unit, currentThread()));
		}
		while (!isHeldByCurrentThread());
	}

	@Override
	public void lockInterruptibly() throws InterruptedException {
		lockInterruptibly(-1, TimeUnit.MILLISECONDS);
	}

	@Override
	public void lockInterruptibly(long leaseTime, TimeUnit unit) throws InterruptedException {
		throwIfInterrupted();
		do {
			awaitInterruptibly(acquire(leaseTime, unit, currentThread()));
		}
		while (!isHeldByCurrentThread());
	}

	@Override
	public RFuture<Void> lockAsync() {
		return lockAsync(currentThread());
	}

	@Override
	public RFuture<Void> lockAsync(long threadId) {
		return lockAsync(-1, TimeUnit.MILLISECONDS, threadId);
	}

	@Override
	public RFuture<Void> lockAsync(long leaseTime, TimeUnit unit) {
		return lockAsync(leaseTime, unit, currentThread());
	}

	@Override
	public RFuture<Void> lockAsync(long leaseTime, TimeUnit unit, long threadId) {
		return new CompletableFutureWrapper<>(acquire(leaseTime, unit, threadId));
	}

	private CompletableFuture<Void> acquire(long leaseTime, TimeUnit unit, long threadId) {
		return this.leases.acquire(holder(threadId), lockSpec(leaseTime, unit).waitFor(REQUEST_TIMEOUT));
	}

	// acquire within a time limit

	@Override
	public boolean tryLock() {
		return await(tryAcquire(-1, -1, TimeUnit.MILLISECONDS, currentThread())) && isHeldByCurrentThread();
	}

	@Override
	public boolean tryLock(long waitTime, TimeUnit unit) throws InterruptedException {
		return tryLock(waitTime, -1, unit);
	}

	@Override
	public boolean tryLock(long waitTime, long leaseTime, TimeUnit unit) throws InterruptedException {
		throwIfInterrupted();
		return awaitInterruptibly(tryAcquire(waitTime, leaseTime, unit, currentThread())) && isHeldByCurrentThread();
	}

	@Override
	public RFuture<Boolean> tryLockAsync() {
		return tryLockAsync(currentThread());
	}

	@Override
	public RFuture<Boolean> tryLockAsync(long threadId) {
		return tryLockAsync(-1, -1, TimeUnit.MILLISECONDS, threadId);
	}

	@Override
	public RFuture<Boolean> tryLockAsync(long waitTime, TimeUnit unit) {
		return tryLockAsync(waitTime, -1, unit);
	}

	@Override
	public RFuture<Boolean> tryLockAsync(long waitTime, long leaseTime, TimeUnit unit) {
		return tryLockAsync(waitTime, leaseTime, unit, currentThread());
	}

	@Override
	public RFuture<Boolean> tryLockAsync(long waitTime, long leaseTime, TimeUnit unit, long threadId) {
		return new CompletableFutureWrapper<>(tryAcquire(waitTime, leaseTime, unit, threadId));
	}

	private CompletableFuture<Boolean> tryAcquire(long waitTime, long leaseTime, TimeUnit unit, long threadId) {
		Duration waitFor = (waitTime > 0) ? duration(waitTime, unit) : Duration.ZERO;
		return this.leases.tryAcquire(holder(threadId), lockSpec(leaseTime, unit).waitFor(waitFor));
	}

	private LockSpec lockSpec(long leaseTime, TimeUnit unit) {
		LockSpec lock = this.client.lock(this.name);
		return (leaseTime > 0) ? lock.lease(duration(leaseTime, unit)).renew(false) : lock;
	}

	private static Duration duration(long time, @Nullable TimeUnit unit) {
		if (unit == null) {
			throw new IllegalArgumentException("'unit' must not be null for a time of " + time);
		}
		return Duration.ofNanos(unit.toNanos(time));
	}

	// release

	@Override
	public void unlock() {
		Lease last = this.leases.release(holder(currentThread()));
		if (last != null) {
			last.close();
		}
	}

	@Override
	public RFuture<Void> unlockAsync() {
		return unlockAsync(currentThread());
	}

	@Override
	public RFuture<Void> unlockAsync(long threadId) {
		try {
			Lease last = this.leases.release(holder(threadId));
			return new CompletableFutureWrapper<>((last != null) ? last.closeAsync() : Futures.done());
		}
		catch (IllegalMonitorStateException ex) {
			return new CompletableFutureWrapper<>(ex);
		}
	}

	// inspect

	@Override
	public boolean isHeldByCurrentThread() {
		return isHeldByThread(currentThread());
	}

	@Override
	public boolean isHeldByThread(long threadId) {
		return this.leases.lease(holder(threadId)) != null;
	}

	@Override
	public RFuture<Boolean> isHeldByThreadAsync(long threadId) {
		return new CompletableFutureWrapper<>(isHeldByThread(threadId));
	}

	@Override
	public int getHoldCount() {
		return this.leases.holdCount(holder(currentThread()));
	}

	@Override
	public RFuture<Integer> getHoldCountAsync() {
		return new CompletableFutureWrapper<>(getHoldCount());
	}

	@Override
	public boolean isLocked() {
		return await(timeToLive()) != FREE;
	}

	@Override
	public RFuture<Boolean> isLockedAsync() {
		return new CompletableFutureWrapper<>(timeToLive().thenApply((millis) -> millis != FREE));
	}

	@Override
	public long remainTimeToLive() {
		return await(timeToLive());
	}

	@Override
	public RFuture<Long> remainTimeToLiveAsync() {
		return new CompletableFutureWrapper<>(timeToLive());
	}

	private CompletableFuture<Long> timeToLive() {
		Lease own = this.leases.lease(holder(currentThread()));
		Duration remaining = (own != null) ? own.remaining() : Duration.ZERO;
		return (!remaining.isZero()) ? CompletableFuture.completedFuture(millis(remaining))
				: this.locks.inspect(this.name).thenApply((held) -> (held != null) ? millis(held.remaining()) : FREE);
	}

	private static long millis(@Nullable Duration remaining) {
		return (remaining != null) ? Math.max(1, remaining.toMillis()) : NO_EXPIRY;
	}

	// unsupported

	@Override
	public boolean forceUnlock() {
		throw unsupported("forceUnlock", FORCE_UNLOCK);
	}

	@Override
	public RFuture<Boolean> forceUnlockAsync() {
		throw unsupported("forceUnlockAsync", FORCE_UNLOCK);
	}

	@Override
	public Condition newCondition() {
		throw unsupported("newCondition", CONDITION);
	}

	@Override
	public int addListener(ObjectListener listener) {
		throw unsupported("addListener", LISTENER);
	}

	@Override
	public void removeListener(int listenerId) {
		throw unsupported("removeListener", LISTENER);
	}

	@Override
	public RFuture<Integer> addListenerAsync(ObjectListener listener) {
		throw unsupported("addListenerAsync", LISTENER);
	}

	@Override
	public RFuture<Void> removeListenerAsync(int listenerId) {
		throw unsupported("removeListenerAsync", LISTENER);
	}

	@Override
	public boolean updateLeaseTime(Duration leaseTime) {
		throw unsupported("updateLeaseTime", LEASE_TIME);
	}

	@Override
	public RFuture<Boolean> updateLeaseTimeAsync(Duration leaseTime) {
		throw unsupported("updateLeaseTimeAsync", LEASE_TIME);
	}

	@Override
	public boolean setLeaseTimeIfNotSet(Duration leaseTime) {
		throw unsupported("setLeaseTimeIfNotSet", LEASE_TIME);
	}

	@Override
	public RFuture<Boolean> setLeaseTimeIfNotSetAsync(Duration leaseTime) {
		throw unsupported("setLeaseTimeIfNotSetAsync", LEASE_TIME);
	}

	private static UnsupportedOperationException unsupported(String method, String reason) {
		return new UnsupportedOperationException("'" + method + "' is not supported: " + reason);
	}

	// wait on the calling thread

	private <T> T await(CompletableFuture<T> future) {
		try {
			return future.join();
		}
		catch (CompletionException ex) {
			throw failure(ex.getCause());
		}
	}

	private <T> T awaitInterruptibly(CompletableFuture<T> acquired) throws InterruptedException {
		try {
			return acquired.get();
		}
		catch (InterruptedException ex) {
			boolean completed = !acquired.cancel(false) && !acquired.isCompletedExceptionally();
			if (completed && !Boolean.FALSE.equals(acquired.join())) {
				this.leases.releaseUnreported(holder(currentThread()));
			}
			throw ex;
		}
		catch (ExecutionException ex) {
			throw failure(ex.getCause());
		}
	}

	private RedLockException failure(@Nullable Throwable cause) {
		if (cause instanceof RedLockException expected) {
			expected.fillInStackTrace();
			return expected;
		}
		return new RedLockException("The lock on " + this.name + " cannot be used", List.of(this.name), cause);
	}

	private static void throwIfInterrupted() throws InterruptedException {
		if (Thread.interrupted()) {
			throw new InterruptedException();
		}
	}

	private Holder holder(long threadId) {
		return new Holder(this.name, threadId);
	}

	private static long currentThread() {
		return Thread.currentThread().threadId();
	}

	@Override
	public String toString() {
		return "RedissonRedLock on " + this.name + " through the quorum";
	}

}
