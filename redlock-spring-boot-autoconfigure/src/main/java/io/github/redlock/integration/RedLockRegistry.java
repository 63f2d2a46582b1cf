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
import java.util.concurrent.ConcurrentHashMap;

import io.github.redlock.RedLockClient;
import io.github.redlock.RedLockClient.LockSpec;
import org.jspecify.annotations.Nullable;

import org.springframework.integration.support.locks.ExpirableLockRegistry;
import org.springframework.integration.support.locks.RenewableLockRegistry;
import org.springframework.scheduling.TaskScheduler;
import org.springframework.util.Assert;
import org.springframework.util.ClassUtils;

/**
 * A lock registry of Spring Integration whose locks are held by a majority of the Redis
 * masters. It behaves as {@code RedisLockRegistry} does, with these differences:
 * <ul>
 * <li>Locks are renewed while the process lives, unless the registry has an expiration
 * and no {@linkplain #setRenewalTaskScheduler renewal scheduler}.</li>
 * <li>If a lock is lost, the thread that holds it is interrupted. A
 * {@code LockRegistryLeaderInitiator} then steps down. Another instance may become the
 * leader before {@code onRevoked} has returned.</li>
 * <li>Locks are not cached, so {@link #expireUnusedOlderThan} only removes the lost locks
 * of terminated threads.</li>
 * </ul>
 * Locks are reentrant for the threads of one registry. Registries with the same key
 * exclude each other, also in one process.
 *
 * @since 0.1.0
 */
// raw types, since they are generic only in Spring Integration 7
@SuppressWarnings("rawtypes")
public final class RedLockRegistry implements ExpirableLockRegistry, RenewableLockRegistry {

	private static final boolean WITH_DISTRIBUTED_LOCKS = ClassUtils.isPresent(
			"org.springframework.integration.support.locks.DistributedLock", RedLockRegistry.class.getClassLoader());

	private static final Duration QUORUM_CHECK_INTERVAL = Duration.ofMinutes(1);

	/** The margin for clock drift would leave next to nothing of a shorter time. */
	private static final Duration MIN_TTL = Duration.ofMillis(3);

	private final RedLockClient client;

	private final String registryKey;

	private final @Nullable Duration expireAfter;

	private final Duration quorumCheckInterval;

	private final Map<HoldKey, Hold> holds = new ConcurrentHashMap<>();

	private volatile boolean renewUntilUnlocked;

	/**
	 * Create a registry whose locks are held until they are released, or until the
	 * process ends.
	 * @param client acquires the locks
	 * @param registryKey precedes the key of each lock
	 */
	public RedLockRegistry(RedLockClient client, String registryKey) {
		this(client, registryKey, null);
	}

	/**
	 * Create a registry whose locks expire.
	 * @param client acquires the locks
	 * @param registryKey precedes the key of each lock
	 * @param expireAfter how long a lock is held unless {@link #renewLock(Object)} is
	 * called, or {@code null} for no limit
	 * @throws IllegalArgumentException if {@code expireAfter} is less than 3 ms
	 */
	public RedLockRegistry(RedLockClient client, String registryKey, @Nullable Duration expireAfter) {
		this(client, registryKey, expireAfter, QUORUM_CHECK_INTERVAL);
	}

	RedLockRegistry(RedLockClient client, String registryKey, @Nullable Duration expireAfter,
			Duration quorumCheckInterval) {
		Assert.notNull(client, "'client' must not be null");
		Assert.hasText(registryKey, "'registryKey' must not be empty");
		checkTtl("expireAfter", expireAfter);
		this.client = client;
		this.registryKey = registryKey;
		this.expireAfter = expireAfter;
		this.quorumCheckInterval = quorumCheckInterval;
	}

	/**
	 * Renew locks until they are released, whatever their time to live, as
	 * {@code RedisLockRegistry} does with a scheduler.
	 * @param renewalTaskScheduler any scheduler, which is not used since the client
	 * renews the locks; {@code null} lets them expire
	 * @throws IllegalStateException if a thread already holds a lock
	 */
	@Override
	public void setRenewalTaskScheduler(@Nullable TaskScheduler renewalTaskScheduler) {
		Assert.state(this.holds.isEmpty(), "'renewalTaskScheduler' must be set before the first lock is acquired");
		this.renewUntilUnlocked = (renewalTaskScheduler != null);
	}

	@Override
	public RegistryLock obtain(Object lockKey) {
		Assert.isInstanceOf(String.class, lockKey, "'lockKey' must be a String");
		String key = this.registryKey + ":" + lockKey;
		return WITH_DISTRIBUTED_LOCKS ? DistributedRegistryLock.create(this, key) : new RegistryLock(this, key);
	}

	LockSpec specify(String key, @Nullable Duration ttl) {
		LockSpec lock = this.client.lock(key).name(this.registryKey);
		return (ttl != null) ? lock.maxHold(ttl) : lock;
	}

	Duration quorumCheckInterval() {
		return this.quorumCheckInterval;
	}

	@Nullable Duration expireAfter() {
		return effectiveTtl(this.expireAfter);
	}

	/**
	 * Return the limit that a request sets on the hold time, or {@code null} for none.
	 * @throws IllegalArgumentException if the requested time is too short
	 */
	@Nullable Duration effectiveTtl(@Nullable Duration requested) {
		checkTtl("ttl", requested);
		return this.renewUntilUnlocked ? null : requested;
	}

	private static void checkTtl(String parameter, @Nullable Duration ttl) {
		if (ttl != null && ttl.compareTo(MIN_TTL) < 0) {
			throw new IllegalArgumentException("'%s' of %s is shorter than the minimum of %d ms; use a few seconds"
				.formatted(parameter, ttl, MIN_TTL.toMillis()));
		}
	}

	/**
	 * Return the locks that threads hold, or have lost but not yet released.
	 * @return the locks
	 */
	Map<HoldKey, Hold> holds() {
		return this.holds;
	}

	/**
	 * Renew a lock that any thread of this registry holds, for as long as the registry or
	 * else the last request keeps it.
	 * @param lockKey the key of the lock
	 * @throws IllegalStateException if no thread holds the lock
	 */
	@Override
	public void renewLock(Object lockKey) {
		obtain(lockKey).renew(expireAfter());
	}

	/**
	 * Renew a lock that any thread of this registry holds.
	 * @param lockKey the key of the lock
	 * @param ttl how long the lock is held from now on unless it is renewed again
	 * @throws IllegalStateException if no thread holds the lock
	 * @throws IllegalArgumentException if {@code ttl} is less than 3 ms
	 */
	public void renewLock(Object lockKey, Duration ttl) {
		obtain(lockKey).renew(effectiveTtl(ttl));
	}

	/**
	 * Remove the lost or expired locks of threads that have terminated without unlocking
	 * them. Those of live threads stay, however old they are. Otherwise, a former leader
	 * could mistake a new acquisition for a reentry, and not step down.
	 * @param age ignored
	 */
	@Override
	public void expireUnusedOlderThan(long age) {
		this.holds.entrySet().removeIf((each) -> !each.getKey().thread().isAlive() && each.getValue().lease().isLost());
	}

	/**
	 * A lock of a thread.
	 *
	 * @param key the key of the lock
	 * @param thread the thread
	 */
	record HoldKey(String key, Thread thread) {

	}

}
