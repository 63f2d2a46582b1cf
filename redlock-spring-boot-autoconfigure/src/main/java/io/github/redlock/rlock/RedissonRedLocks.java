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

import io.github.redlock.KeyRules;
import io.github.redlock.Lease;
import io.github.redlock.RedLockClient;
import io.github.redlock.quorum.QuorumLocks;
import org.redisson.RedissonRedLock;

import org.springframework.util.Assert;

/**
 * Provides the locks of {@link RedLockClient} to code that is written for Redisson's
 * {@link RedissonRedLock}. Such a lock belongs to a thread, which may acquire it
 * repeatedly and must unlock it as often. Until then, no other caller can hold the lock,
 * regardless of the API. All operations use the quorum of this library, not the algorithm
 * of Redisson's class.
 * <p>
 * New code should use {@link RedLockClient}. Its {@link Lease} has a validity and a
 * fencing token, and notifies listeners when it is lost.
 *
 * @since 0.1.0
 */
public final class RedissonRedLocks {

	private final RedLockClient client;

	private final QuorumLocks locks;

	private final ReentrantLeases leases;

	/**
	 * Create locks that belong to threads.
	 * @param client acquires the locks
	 * @param locks the locks that the client uses
	 */
	public RedissonRedLocks(RedLockClient client, QuorumLocks locks) {
		this.client = client;
		this.locks = locks;
		this.leases = new ReentrantLeases();
	}

	/**
	 * Return a lock by its name. This sends no request to the masters. Locks with the
	 * same name are the same lock.
	 * <p>
	 * With a lease time above zero, the lock is held for that time without renewal, and
	 * {@code redlock.max-lease} is the upper limit. Without a lease time, the lock is
	 * renewed until it is unlocked, and expires {@code redlock.lease} after a crash of
	 * the process. Acquiring it again does not change its lease.
	 * <p>
	 * {@code tryLock} also returns {@code false} if no quorum is available.
	 * {@code unlock} throws {@link IllegalMonitorStateException} if the thread does not
	 * hold the lock; the message says whether the lease was lost. If the calling thread
	 * holds the lock, {@code isLocked} and {@code remainTimeToLive} do not ask the
	 * masters.
	 * <p>
	 * After a loss, the thread can acquire the lock again with a hold count of 1. A
	 * leader therefore does not notice that there was another leader in between: use
	 * {@link Lease#onLost}.
	 * @param name the name of the lock, without the prefix of the property
	 * {@code redlock.key-prefix}
	 * @return the lock
	 * @throws IllegalArgumentException if the name is empty, too long, or contains
	 * control characters or the result of {@link Object#toString()}
	 */
	@SuppressWarnings("deprecation")
	public RedissonRedLock get(String name) {
		Assert.hasText(name, "'name' must not be empty: name what to lock");
		KeyRules.checkLockable(name);
		return new QuorumRedissonRedLock(name, this.client, this.locks, this.leases);
	}

}
