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

package io.github.redlock.integration;

import java.time.Duration;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.Lock;

import io.github.redlock.Lease;
import io.github.redlock.LockBusyException;
import io.github.redlock.RedLockException;
import io.github.redlock.integration.RedLockRegistry.HoldKey;
import org.jspecify.annotations.Nullable;

import org.springframework.dao.CannotAcquireLockException;

/**
 * A lock of a {@link RedLockRegistry}. With Spring Integration 7, it is also a
 * {@code DistributedLock}.
 * <p>
 * All methods that acquire the lock throw a {@link CannotAcquireLockException} if there
 * is no quorum of masters. The {@code tryLock} methods also do so if this process is too
 * overloaded to ask them in time, or if the lease ends before it is returned. The others
 * do so only if leases keep ending that way. With a
 * {@linkplain RedLockRegistry#setRenewalTaskScheduler renewal scheduler}, a {@code ttl}
 * does not limit how long the lock is held.
 *
 * @since 0.1.0
 */
public class RegistryLock implements Lock {

	private final RedLockRegistry registry;

	private final String key;

	RegistryLock(RedLockRegistry registry, String key) {
		this.registry = registry;
		this.key = key;
	}

	/**
	 * Wait for the lock.
	 * @throws CannotAcquireLockException if there is no quorum of masters, if leases keep
	 * ending before they are returned, or if this thread held the lock and has lost it
	 */
	@Override
	public void lock() {
		lockUninterruptibly(this.registry.expireAfter());
	}

	/**
	 * Wait for the lock, and hold it for a limited time.
	 * @param ttl how long the lock is held unless it is renewed
	 * @throws CannotAcquireLockException if there is no quorum of masters, if leases keep
	 * ending before they are returned, or if this thread held the lock and has lost it
	 * @throws IllegalArgumentException if {@code ttl} is less than 3 ms
	 */
	public void lock(Duration ttl) {
		lockUninterruptibly(this.registry.effectiveTtl(ttl));
	}

	private void lockUninterruptibly(@Nullable Duration ttl) {
		boolean interrupted = false;
		try {
			while (true) {
				try {
					lockInterruptibly(ttl);
					return;
				}
				catch (InterruptedException ex) {
					interrupted = true;
				}
			}
		}
		finally {
			if (interrupted) {
				Thread.currentThread().interrupt();
			}
		}
	}

	@Override
	public void lockInterruptibly() throws InterruptedException {
		throwIfInterrupted();
		lockInterruptibly(this.registry.expireAfter());
	}

	private void lockInterruptibly(@Nullable Duration ttl) throws InterruptedException {
		Hold hold = hold();
		if (hold == null) {
			acquire(ttl);
		}
		else if (!reenter(hold, ttl)) {
			throw new CannotAcquireLockException(lostWhileHeld());
		}
	}

	/**
	 * Acquire the lock if it is free, even if this thread has been interrupted before.
	 * @return {@code false} if the lock is held elsewhere, if this thread held it and has
	 * lost it, or if the thread is interrupted during this call
	 */
	@Override
	public boolean tryLock() {
		// a holder keeps its interrupt, which may report the loss of the lock
		boolean interrupted = hold() == null && Thread.interrupted();
		try {
			return tryLockFor(Duration.ZERO, this.registry.expireAfter());
		}
		catch (InterruptedException ex) {
			interrupted = true;
			return false;
		}
		finally {
			if (interrupted) {
				Thread.currentThread().interrupt();
			}
		}
	}

	@Override
	public boolean tryLock(long time, TimeUnit unit) throws InterruptedException {
		throwIfInterrupted();
		return tryLockFor(Duration.ofNanos(unit.toNanos(time)), this.registry.expireAfter());
	}

	/**
	 * Wait for the lock for a limited time, and hold it for a limited time.
	 * @param waitTime the maximum time to wait
	 * @param ttl how long the lock is held unless it is renewed
	 * @return {@code false} if the lock is still held elsewhere, or if this thread held
	 * it and has lost it
	 * @throws InterruptedException if the thread is interrupted before or while it waits,
	 * as it is when it loses the lock
	 * @throws IllegalArgumentException if {@code ttl} is less than 3 ms
	 */
	public boolean tryLock(Duration waitTime, Duration ttl) throws InterruptedException {
		throwIfInterrupted();
		return tryLockFor(waitTime, this.registry.effectiveTtl(ttl));
	}

	private void throwIfInterrupted() throws InterruptedException {
		if (Thread.interrupted()) {
			Hold hold = hold();
			throw (hold != null && hold.lease().isLost()) ? new InterruptedException(lostWhileHeld())
					: new InterruptedException();
		}
	}

	private boolean tryLockFor(Duration waitTime, @Nullable Duration ttl) throws InterruptedException {
		Hold hold = hold();
		if (hold == null) {
			return tryAcquire(waitTime.isNegative() ? Duration.ZERO : waitTime, ttl);
		}
		if (reenter(hold, ttl)) {
			return true;
		}
		// the loss has interrupted this thread, which may have handled that already
		throwIfInterrupted();
		// LockRegistryLeaderInitiator never unlocks after false, but tries again later
		end(hold);
		return false;
	}

	private String lostWhileHeld() {
		return "The lock on '" + this.key + "' was lost while this thread held it";
	}

	private void acquire(@Nullable Duration ttl) throws InterruptedException {
		try {
			beginHold(new UnlimitedWait(this.registry, this.key, ttl).acquire(), ttl);
		}
		catch (RedLockException ex) {
			rethrowIfInterrupted(ex);
			throw cannotAcquire(this.key, ex);
		}
	}

	private boolean tryAcquire(Duration waitTime, @Nullable Duration ttl) throws InterruptedException {
		try {
			beginHold(this.registry.specify(this.key, ttl).waitFor(waitTime).acquire(), ttl);
			return true;
		}
		catch (LockBusyException ex) {
			return false;
		}
		catch (RedLockException ex) {
			rethrowIfInterrupted(ex);
			throw cannotAcquire(this.key, ex);
		}
	}

	private void beginHold(Lease lease, @Nullable Duration ttl) {
		Hold hold = new Hold(lease, ttl);
		this.registry.holds().put(holdKey(), hold);
		hold.interruptWhenLost();
	}

	// the client reports an interrupt as a failure, and keeps the flag
	private static void rethrowIfInterrupted(RedLockException failure) throws InterruptedException {
		if (Thread.interrupted()) {
			throw new InterruptedException(failure.getMessage());
		}
	}

	static CannotAcquireLockException cannotAcquire(String key, Exception cause) {
		return new CannotAcquireLockException("The lock on '" + key + "' cannot be acquired", cause);
	}

	/**
	 * Acquire the lock again on the thread that holds it, and renew a limited lease.
	 * @param hold the hold of this thread
	 * @param ttl the new limit, or {@code null} if the request sets none
	 * @return {@code false} if the lock was lost, which has interrupted this thread
	 */
	private boolean reenter(Hold hold, @Nullable Duration ttl) {
		try {
			if (ttl != null || hold.isLimited()) {
				hold.renew(ttl);
			}
		}
		catch (RedLockException ex) {
			// the lease may still be valid
		}
		if (hold.lease().isValid()) {
			hold.enter();
			return true;
		}
		// the notification of the loss may still be on its way
		hold.interruptOnce();
		return false;
	}

	@Override
	public void unlock() {
		Hold hold = requireHold();
		if (hold.exit() && !end(hold)) {
			throw new IllegalStateException("The lock on '" + this.key
					+ "' was lost before it was released: others may have changed what it protects");
		}
	}

	void renew(@Nullable Duration ttl) {
		Hold hold = this.registry.holds()
			.entrySet()
			.stream()
			.filter((each) -> each.getKey().key().equals(this.key) && each.getValue().lease().isValid())
			.map(Map.Entry::getValue)
			.findFirst()
			.orElseThrow(() -> new IllegalStateException("No thread holds the lock on '" + this.key + "'"));
		try {
			hold.renew(ttl);
		}
		catch (RedLockException ex) {
			throw new IllegalStateException("The lock on '" + this.key + "' was not renewed", ex);
		}
	}

	private Hold requireHold() {
		Hold hold = hold();
		if (hold == null) {
			throw new IllegalStateException("This thread does not hold the lock on '" + this.key + "'");
		}
		return hold;
	}

	private @Nullable Hold hold() {
		return this.registry.holds().get(holdKey());
	}

	private HoldKey holdKey() {
		return new HoldKey(this.key, Thread.currentThread());
	}

	private boolean end(Hold hold) {
		this.registry.holds().remove(holdKey());
		return hold.end();
	}

	@Override
	public Condition newCondition() {
		throw new UnsupportedOperationException("Conditions are not supported");
	}

}
