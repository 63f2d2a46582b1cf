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

package io.github.redlock;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

import org.jspecify.annotations.Nullable;

/**
 * A lock on one or several keys that is held for a limited time.
 * <p>
 * A lease expires on the holder's clocks before any master grants its keys to another
 * caller. However, a process may pause between {@link #isValid()} and the work that
 * relies on it, and cannot detect that. Pass {@link #token()} to the resource, and let
 * the resource reject any token that is smaller than one it has seen.
 * <p>
 * Leases are thread-safe.
 *
 * @since 0.1.0
 */
public interface Lease extends AutoCloseable {

	/**
	 * Return the innermost lease of the current thread. Reactive chains switch threads:
	 * read their lease from the Reactor context, under the key {@code Lease.class}.
	 * @return the innermost lease
	 * @throws IllegalStateException if the current thread does not run under a lease
	 */
	static Lease current() {
		Lease lease = LeaseScope.currentLease();
		if (lease == null) {
			throw new IllegalStateException("No lease: this code must run inside a @RedLocked method "
					+ "or a task of RedLockClient, on the same thread");
		}
		return lease;
	}

	/**
	 * Return the locked keys in the order in which they were requested.
	 * @return the keys, without the prefix of the property {@code redlock.key-prefix}
	 */
	List<String> keys();

	/**
	 * Return the name of the lock, as set by {@link RedLocked#name()} or
	 * {@link RedLockClient.LockSpec#name(String)}.
	 * @return the name, or {@code null} if there is none
	 */
	default @Nullable String name() {
		return null;
	}

	/**
	 * Return the fencing token. It is positive, less than 2<sup>53</sup>, and greater
	 * than the token of every earlier lease on any of the keys.
	 * @return the token
	 */
	long token();

	/**
	 * Return how long the lease remains valid unless it is renewed.
	 * @return the remaining time, or zero if the lease is not valid
	 */
	Duration remaining();

	/**
	 * Return whether the lock is still held. If the monotonic clock and the wall clock
	 * disagree, the longer elapsed time counts.
	 * @return {@code false} once the lease is closed, lost or expired
	 */
	boolean isValid();

	/**
	 * Return whether the lock was lost: the lease expired, or a majority of the masters
	 * no longer holds it, before the lease was closed.
	 * @return {@code false} while the lock is held, and if it was released
	 */
	boolean isLost();

	/**
	 * Renew the lease for its full duration from now, and wait for the masters to
	 * confirm. A maximum hold time still applies.
	 * @throws LeaseLostException if the lease is no longer valid
	 * @throws QuorumUnavailableException if too few masters confirmed; the lease remains
	 * valid until it expires
	 * @throws RedLockException if the calling thread was interrupted; its interrupt flag
	 * stays set, and the masters may still renew the lease
	 */
	void renew();

	/**
	 * Renew the lease for another duration from now, which also applies to all further
	 * renewals. The lease never ends earlier than before. A maximum hold time still
	 * applies.
	 * @param lease the new duration, at most the property {@code redlock.max-lease}
	 * @throws IllegalArgumentException if the duration is too long, or too short to leave
	 * any validity
	 * @throws LeaseLostException if the lease is no longer valid
	 * @throws QuorumUnavailableException if too few masters confirmed; the lease remains
	 * valid until it expires
	 * @throws RedLockException if the calling thread was interrupted; its interrupt flag
	 * stays set, and the masters may still renew the lease
	 */
	void renew(Duration lease);

	/**
	 * Set how long the lock is held from now on, and renew the lease. This replaces
	 * {@link RedLockClient.LockSpec#atLeast(Duration)} and
	 * {@link RedLockClient.LockSpec#maxHold(Duration)}. A renewal never shortens the lock
	 * on the masters. If the application ends before it has released the lock, a former,
	 * longer minimum therefore still applies.
	 * @param atLeast the minimum hold time, even if the lease is closed earlier
	 * @param atMost the maximum hold time, which may be arbitrarily long
	 * @throws IllegalArgumentException if the maximum is shorter than the minimum, or too
	 * short to leave any validity
	 * @throws LeaseLostException if the lease is no longer valid
	 * @throws QuorumUnavailableException if too few masters confirmed; the new times
	 * apply nevertheless
	 * @throws RedLockException if the calling thread was interrupted; its interrupt flag
	 * stays set, and the new times apply nevertheless
	 */
	void holdBetween(Duration atLeast, Duration atMost);

	/**
	 * Register a callback that runs once if the lease is lost. A lease is lost if, before
	 * it is closed, it expires or a majority of the masters no longer holds it. If the
	 * lease is already lost, the callback runs immediately.
	 * @param action the callback; it must not block
	 */
	void onLost(Runnable action);

	/**
	 * Remove a callback, for instance at the end of a part of the work. Otherwise, the
	 * lease keeps it until it ends itself. Has no effect if the callback has run or was
	 * not registered.
	 * @param action the same object that was registered
	 */
	default void removeOnLost(Runnable action) {
	}

	/**
	 * Keep the lock until some work has ended, even if the lease is closed before. Use
	 * this for work that a cancellation cannot stop. Closing still makes the lease
	 * invalid at once. The release then waits at most for its {@link #remaining()} time.
	 * This method has no effect on a closed lease, so check {@link #isValid()} after it.
	 * @param work completes, normally or not, when the work has ended; it must not be the
	 * stage that is cancelled
	 */
	void deferRelease(CompletionStage<?> work);

	/**
	 * Release the lock, and wait until a majority of the masters has confirmed, but not
	 * longer than twice the node timeout. An interrupted thread releases the lock without
	 * waiting, and stays interrupted. If another caller in this process is next, it
	 * receives the lock immediately instead. Closing the lease again has no effect.
	 */
	@Override
	void close();

	/**
	 * Release the lock without blocking. Closing the lease again has no effect.
	 * @return a future that completes when {@link #close()} would return, or after a
	 * {@linkplain #deferRelease deferred} release; it never fails
	 */
	CompletableFuture<Void> closeAsync();

}
