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
import java.util.Collection;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

import org.jspecify.annotations.Nullable;

/**
 * Acquires locks on a quorum of Redis masters programmatically, as an alternative to the
 * annotation.
 *
 * <pre class="code">
 * Receipt receipt = redLock.lock("orders:42").lease(Duration.ofSeconds(10)).call(() -&gt; pay(order));
 * </pre>
 *
 * @since 0.1.0
 * @see RedLocked
 */
public interface RedLockClient {

	/**
	 * Specify a lock on one or several keys. Several keys are acquired all or none. While
	 * such a call waits, later calls for any of its keys wait behind it.
	 * @param keys the keys, without the prefix of the property {@code redlock.key-prefix}
	 * @return the specification of the lock, for further options
	 * @throws IllegalArgumentException if there are no keys or more than 1000, or if a
	 * key is invalid: blank, longer than 512 characters, or with a control character or
	 * the default {@code toString()} of an object
	 */
	LockSpec lock(String... keys);

	/**
	 * Specify a lock on several keys, which are acquired all or none.
	 * @param keys the keys, without the prefix of the property {@code redlock.key-prefix}
	 * @return the specification of the lock, for further options
	 * @throws IllegalArgumentException if there are no keys or more than 1000, or if a
	 * key is invalid as for {@link #lock(String...)}
	 */
	LockSpec lock(Collection<String> keys);

	/**
	 * Ask the masters for the holder of a lock. The reply may be outdated when it
	 * arrives. Use it for display, not to decide who may proceed.
	 * @param key the key, without the prefix of the property {@code redlock.key-prefix}
	 * @return the holder, or empty if the lock is free
	 * @throws IllegalArgumentException if the key is invalid as for
	 * {@link #lock(String...)}
	 * @throws QuorumUnavailableException if too few masters answered, or this process was
	 * too overloaded to ask them
	 * @throws RedLockException if the calling thread was interrupted; its interrupt flag
	 * stays set
	 */
	Optional<LockHolder> inspect(String key);

	/**
	 * Specifies the options of a lock, and acquires it. Not thread-safe.
	 * <p>
	 * Tasks are reentrant: {@code run}, {@code call} and {@code callAsync} request only
	 * the keys that their call chain does not already hold through this client. The call
	 * chain consists of the surrounding guarded methods and tasks. A task releases only
	 * what it has acquired itself, and its options do not affect leases that are already
	 * held.
	 * <p>
	 * In contrast, {@code acquire} and its variants always request a new lease.
	 */
	interface LockSpec {

		/**
		 * Set how long a master holds the lock without a renewal.
		 * @param lease the lease duration, at most the property
		 * {@code redlock.max-lease}; the default is the property {@code redlock.lease}
		 * @return this specification
		 * @throws IllegalArgumentException if the duration is too long, or too short to
		 * leave any validity
		 */
		LockSpec lease(Duration lease);

		/**
		 * Set the maximum time to wait for a lock that is held elsewhere, or for a quorum
		 * of masters.
		 * @param waitFor the maximum wait time, or zero to not wait for a lock that is
		 * held; the default is the property {@code redlock.wait-for}
		 * @return this specification
		 * @throws IllegalArgumentException if the time is negative
		 */
		LockSpec waitFor(Duration waitFor);

		/**
		 * Set whether the lease is renewed until it is closed.
		 * @param renew whether to renew the lease; the default is {@code true}
		 * @return this specification
		 */
		LockSpec renew(boolean renew);

		/**
		 * Set the minimum time the lock is held, even if the lease is closed earlier. If
		 * this process ends first, the masters keep the lock for the rest of the time. If
		 * that exceeds the property {@code redlock.max-lease}, masters that lose their
		 * data may grant the lock earlier.
		 * @param atLeast the minimum hold time; the default is zero
		 * @return this specification
		 * @throws IllegalArgumentException if the time is negative, or longer than a year
		 */
		LockSpec atLeast(Duration atLeast);

		/**
		 * Set the maximum time the lock is held. The lease is not renewed beyond it.
		 * @param maxHold the maximum hold time; unlimited by default
		 * @return this specification
		 * @throws IllegalArgumentException if the time is shorter than {@code atLeast},
		 * or too short to leave any validity
		 */
		LockSpec maxHold(Duration maxHold);

		/**
		 * Set the name of the lock in metrics, traces, logs and the endpoint. The name
		 * does not affect which keys are locked.
		 * @param name the name, from a small set of values; by default, there is none
		 * @return this specification
		 * @throws IllegalArgumentException if the name contains a control character
		 */
		LockSpec name(String name);

		/**
		 * Run a task while holding the lock.
		 * @param task the task
		 * @throws LockBusyException if the lock is still held or reserved elsewhere after
		 * the maximum wait time
		 * @throws QuorumUnavailableException if too few masters answered, this process
		 * was too overloaded to ask them, or the lease ended before it could be returned
		 * @throws LeaseLostException if the lease was lost before the task ended; added
		 * as a suppressed exception if the task itself failed
		 * @throws RedLockException if the calling thread was interrupted while waiting
		 * for the lock; its interrupt flag stays set
		 */
		void run(Runnable task);

		/**
		 * Call a task while holding the lock. Exceptions of the task, including checked
		 * ones, reach the caller unchanged.
		 * @param <T> the type of the result
		 * @param task the task
		 * @return the result of the task
		 * @throws LockBusyException if the lock is still held or reserved elsewhere after
		 * the maximum wait time
		 * @throws QuorumUnavailableException if too few masters answered, this process
		 * was too overloaded to ask them, or the lease ended before it could be returned
		 * @throws LeaseLostException if the lease was lost before the task ended; added
		 * as a suppressed exception if the task itself failed
		 * @throws RedLockException if the calling thread was interrupted while waiting
		 * for the lock; its interrupt flag stays set
		 */
		<T extends @Nullable Object> T call(Callable<T> task);

		/**
		 * Call an asynchronous task while holding the lock, without blocking a thread
		 * while waiting for it. The lock is released when the stage that the task returns
		 * completes.
		 * <p>
		 * Cancelling the future before the task starts cancels the acquisition, and
		 * leaves nothing on the masters. Cancelling it later cancels the stage that the
		 * task returned, and releases the lock. Work that ignores the cancellation should
		 * {@linkplain Lease#deferRelease defer the release}. A stage that cannot be
		 * cancelled, such as a {@linkplain CompletableFuture#minimalCompletionStage()
		 * minimal} one, keeps the lock until it completes.
		 * @param <T> the type of the result
		 * @param task the task, which receives its lease and must not return
		 * {@code null}. The lease is {@linkplain Lease#current() current} until the task
		 * returns. The task runs on a thread of this client, or on the calling thread if
		 * its call chain already holds all keys.
		 * @return a future that completes once the lock is released, with the result, the
		 * failure of the task or its stage, or an exception of {@link #call}. It fails
		 * with an {@link IllegalStateException} if the call is nested in 64 other
		 * asynchronous ones.
		 */
		<T extends @Nullable Object> CompletableFuture<T> callAsync(Function<Lease, ? extends CompletionStage<T>> task);

		/**
		 * Acquire the lock, and hold it until the lease is closed.
		 * @return a valid lease
		 * @throws LockBusyException if the lock is still held or reserved elsewhere after
		 * the maximum wait time
		 * @throws QuorumUnavailableException if too few masters answered, this process
		 * was too overloaded to ask them, or the lease ended before it could be returned
		 * @throws RedLockException if the calling thread was interrupted; its interrupt
		 * flag stays set
		 */
		Lease acquire();

		/**
		 * Acquire the lock unless it is held or reserved elsewhere. Does not wait for the
		 * lock unless {@link #waitFor(Duration)} was called.
		 * @return a valid lease, or empty if the lock is held or reserved elsewhere
		 * @throws QuorumUnavailableException if too few masters answered, this process
		 * was too overloaded to ask them, or the lease ended before it could be returned
		 * @throws RedLockException if the calling thread was interrupted; its interrupt
		 * flag stays set
		 */
		Optional<Lease> tryAcquire();

		/**
		 * Acquire the lock without blocking a thread while waiting for it. Cancelling the
		 * future cancels the acquisition. A lock that has just been granted is released
		 * in the background, so it may be busy for a moment.
		 * @return a future with the lease, or with an exception of {@link #acquire()}
		 */
		CompletableFuture<Lease> acquireAsync();

	}

}
