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

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

import io.github.redlock.Lease;
import io.github.redlock.LockBusyException;
import io.github.redlock.QuorumUnavailableException;
import io.github.redlock.RedLockClient.LockSpec;
import io.github.redlock.support.Futures;
import io.github.redlock.support.StackGuard;
import org.jspecify.annotations.Nullable;

/**
 * Assigns leases to threads and makes them reentrant, as Redisson's locks are.
 * <p>
 * A {@link Hold} is a lease with the hold count of its thread. The last unlock closes the
 * lease. If a thread has no valid lease, each of its calls becomes an {@link Attempt}
 * that requests a new one. Asynchronous calls can make several attempts for one thread at
 * the same time. The first lease that arrives completes those that still wait, and each
 * counts as one hold.
 * <p>
 * If a lease is lost, its thread still has unlocks to make. Their number is remembered,
 * so that {@code unlock} can report the loss. This is the only state that outlives a
 * lock, and it is limited to {@value #MAX_LOSSES} locks. Thread-safe.
 */
final class ReentrantLeases {

	private static final int MAX_LOSSES = 1000;

	// guarded by this
	private final Map<Holder, Hold> holds = new HashMap<>();

	// guarded by this
	private final Map<Holder, List<Attempt<?>>> attempts = new HashMap<>();

	/** The number of outstanding unlocks of each lost lock; guarded by this. */
	private final Map<Holder, Integer> losses = new LinkedHashMap<>() {

		@Override
		protected boolean removeEldestEntry(Map.Entry<Holder, Integer> eldest) {
			return size() > MAX_LOSSES;
		}

	};

	/**
	 * Acquire a lock within the wait time of its specification.
	 * @param holder the holder
	 * @param lock the lock to request if the holder does not hold it yet
	 * @return a future that is {@code false} if the lock stays busy or no quorum is
	 * available; cancelling it ends the attempt
	 */
	CompletableFuture<Boolean> tryAcquire(Holder holder, LockSpec lock) {
		return acquire(new Attempt<>(holder, lock, (acquired) -> acquired, false));
	}

	/**
	 * Acquire a lock without a time limit.
	 * @param holder the holder
	 * @param lock the lock to request if the holder does not hold it yet
	 * @return a future that completes when the lock is acquired; cancelling it ends the
	 * attempt
	 */
	CompletableFuture<@Nullable Void> acquire(Holder holder, LockSpec lock) {
		return acquire(new Attempt<@Nullable Void>(holder, lock, (acquired) -> null, true));
	}

	private <T extends @Nullable Object> CompletableFuture<T> acquire(Attempt<T> attempt) {
		StackGuard.requireRoomForRequest();
		if (reenter(attempt)) {
			attempt.complete(true);
		}
		else {
			attempt.start();
		}
		return attempt.result;
	}

	private synchronized boolean reenter(Attempt<?> attempt) {
		Hold hold = validHold(attempt.holder);
		if (hold != null) {
			hold.count++;
			return true;
		}
		this.attempts.computeIfAbsent(attempt.holder, (absent) -> new ArrayList<>(1)).add(attempt);
		return false;
	}

	/**
	 * Record the lease of a successful attempt. All other attempts of the same holder
	 * succeed with it.
	 * @param attempt the attempt
	 * @param lease the lease
	 * @return the attempts that succeeded; none if the attempt has already ended
	 */
	private List<Attempt<?>> hold(Attempt<?> attempt, Lease lease) {
		Hold hold;
		List<Attempt<?>> successful;
		synchronized (this) {
			successful = this.attempts.getOrDefault(attempt.holder, List.of());
			if (!successful.contains(attempt)) {
				return List.of();
			}
			this.attempts.remove(attempt.holder);
			hold = new Hold(lease, successful.size());
			Hold lost = this.holds.put(attempt.holder, hold);
			if (lost != null) {
				recordLoss(attempt.holder, lost);
			}
		}
		// the masters keep the lock until it expires there, since its thread may be at
		// work
		lease.onLost(() -> removeLost(attempt.holder, hold));
		return successful;
	}

	private synchronized void remove(Attempt<?> attempt) {
		this.attempts.computeIfPresent(attempt.holder, (holder, all) -> {
			all.remove(attempt);
			return all.isEmpty() ? null : all;
		});
	}

	private synchronized void removeLost(Holder holder, Hold hold) {
		if (this.holds.remove(holder, hold)) {
			recordLoss(holder, hold);
		}
	}

	// called while synchronized on this
	private void recordLoss(Holder holder, Hold lost) {
		int count = this.losses.getOrDefault(holder, 0) + lost.count;
		this.losses.remove(holder);
		this.losses.put(holder, count);
	}

	/**
	 * Unlock a lock once.
	 * @param holder the holder
	 * @return the lease to close, or {@code null} if the hold count is still positive
	 * @throws IllegalMonitorStateException if the holder does not hold the lock, or has
	 * lost it
	 */
	synchronized @Nullable Lease release(Holder holder) {
		Hold hold = validHold(holder);
		if (hold == null) {
			throw rejectRelease(holder);
		}
		return countDown(holder, hold);
	}

	// called while synchronized on this
	private @Nullable Lease countDown(Holder holder, Hold hold) {
		hold.count--;
		if (hold.count > 0) {
			return null;
		}
		this.holds.remove(holder);
		return hold.lease;
	}

	// the holder may have noticed this lease, unlocked it, and acquired another one
	private void releaseUnreported(Holder holder, Lease lease) {
		boolean last;
		synchronized (this) {
			Hold hold = validHold(holder);
			last = (hold != null && hold.lease == lease && countDown(holder, hold) != null);
		}
		if (last) {
			lease.close();
		}
	}

	/**
	 * Unlock a lock once whose acquisition was not reported to the caller.
	 * @param holder the holder
	 */
	void releaseUnreported(Holder holder) {
		try {
			Lease last = release(holder);
			if (last != null) {
				last.close();
			}
		}
		catch (IllegalMonitorStateException ex) {
			// the lease was lost in the meantime
		}
	}

	// called while synchronized on this
	private IllegalMonitorStateException rejectRelease(Holder holder) {
		Hold lost = this.holds.get(holder);
		if (lost != null) {
			removeLost(holder, lost);
		}
		Integer unlocks = this.losses.computeIfPresent(holder, (absent, count) -> count - 1);
		if (unlocks == null) {
			return new IllegalMonitorStateException(
					"attempt to unlock lock '%s', not locked by thread-id: %d".formatted(holder.name, holder.threadId));
		}
		if (unlocks == 0) {
			this.losses.remove(holder);
		}
		return new IllegalMonitorStateException(
				("attempt to unlock lock '%s' by thread-id: %d, which has lost it: before the unlock, its lease "
						+ "expired or was no longer held by a majority of the masters; others may have held it meanwhile")
					.formatted(holder.name, holder.threadId));
	}

	/**
	 * Return the lease of a holder.
	 * @param holder the holder
	 * @return the valid lease, or {@code null} if there is none
	 */
	synchronized @Nullable Lease lease(Holder holder) {
		Hold hold = validHold(holder);
		return (hold != null) ? hold.lease : null;
	}

	/**
	 * Return the hold count of a holder.
	 * @param holder the holder
	 * @return the number of unlocks that release the lock, or zero if it is not held
	 */
	synchronized int holdCount(Holder holder) {
		Hold hold = validHold(holder);
		return (hold != null) ? hold.count : 0;
	}

	// called while synchronized on this
	private @Nullable Hold validHold(Holder holder) {
		Hold hold = this.holds.get(holder);
		return (hold != null && hold.lease.isValid()) ? hold : null;
	}

	private static boolean isUnavailable(Throwable failure) {
		return failure instanceof QuorumUnavailableException || failure instanceof LockBusyException;
	}

	/**
	 * The holder of a lock.
	 *
	 * @param name the name of the lock
	 * @param threadId the id of the thread
	 */
	record Holder(String name, long threadId) {

	}

	/**
	 * A lease and its hold count.
	 */
	private static final class Hold {

		private final Lease lease;

		private int count;

		private Hold(Lease lease, int count) {
			this.lease = lease;
			this.count = count;
		}

	}

	/**
	 * A call that requests a lock which its thread does not hold. It ends with its
	 * result, whether by a lease, a failure or a cancellation.
	 *
	 * @param <T> the type of the result
	 */
	private final class Attempt<T extends @Nullable Object> {

		private final Holder holder;

		private final LockSpec lock;

		private final Function<Boolean, T> converter;

		private final boolean unlimited;

		private final CompletableFuture<T> result = new CompletableFuture<>();

		private volatile @Nullable CompletableFuture<Lease> request;

		private volatile boolean ended;

		private Attempt(Holder holder, LockSpec lock, Function<Boolean, T> converter, boolean unlimited) {
			this.holder = holder;
			this.lock = lock;
			this.converter = converter;
			this.unlimited = unlimited;
		}

		private void start() {
			Futures.onComplete(this.result, (value, failure) -> end());
			requestLease();
		}

		private void end() {
			this.ended = true;
			remove(this);
			cancelRequest();
		}

		private void cancelRequest() {
			CompletableFuture<Lease> current = this.request;
			if (current != null) {
				current.cancel(false);
			}
		}

		private void requestLease() {
			try {
				CompletableFuture<Lease> next = this.lock.acquireAsync();
				this.request = next;
				Futures.onComplete(next, this::onReply);
			}
			catch (RuntimeException | Error ex) {
				this.result.completeExceptionally(ex);
			}
			if (this.ended) {
				cancelRequest();
			}
		}

		private void onReply(@Nullable Lease lease, @Nullable Throwable failure) {
			if (lease != null) {
				onLease(lease);
			}
			else if (this.ended) {
				return;
			}
			else if (failure != null && !isUnavailable(failure)) {
				this.result.completeExceptionally(failure);
			}
			else {
				onUnavailable();
			}
		}

		private void onUnavailable() {
			if (this.unlimited) {
				requestLease();
			}
			else {
				// first, so that no lease arrives for it while its callbacks run
				end();
				complete(false);
			}
		}

		private void onLease(Lease lease) {
			if (!lease.isValid()) {
				lease.close();
				onUnavailable();
				return;
			}
			List<Attempt<?>> successful = hold(this, lease);
			if (successful.isEmpty()) {
				lease.close();
			}
			// none of them may time out while the callbacks of another one run
			successful.forEach(Attempt::end);
			for (Attempt<?> attempt : successful) {
				if (!attempt.complete(true)) {
					releaseUnreported(attempt.holder, lease);
				}
			}
		}

		private boolean complete(boolean acquired) {
			return this.result.complete(this.converter.apply(acquired));
		}

	}

}
