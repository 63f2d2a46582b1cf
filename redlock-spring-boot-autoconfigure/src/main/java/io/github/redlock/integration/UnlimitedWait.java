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
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

import io.github.redlock.Lease;
import io.github.redlock.LockBusyException;
import io.github.redlock.QuorumUnavailableException;
import io.github.redlock.RedLockException;
import org.jspecify.annotations.Nullable;

/**
 * The wait of {@link RegistryLock#lock()}. It lasts as long as the lock is busy or this
 * process is overloaded. It fails if there is no quorum, or if one lease after another
 * ends before it is returned. Confined to the waiting thread.
 * <p>
 * The client reports a missing quorum only when the wait time of a request ends. A series
 * of short requests would notice it, but each would join the end of the queue. So after
 * one short request, a long one keeps the place in the queue, and regular
 * {@linkplain #probe() probes} check the quorum.
 */
final class UnlimitedWait {

	/** A pause can end one lease. If several end, they are probably too short. */
	private static final int TOLERATED_ENDED_LEASES = 2;

	private static final Duration LONGEST_REQUEST = Duration.ofDays(365);

	private final RedLockRegistry registry;

	private final String key;

	/** How long to hold the lock, or {@code null} for no limit. */
	private final @Nullable Duration ttl;

	/** How many requests and probes have reported an ended lease. */
	private int endedLeases;

	UnlimitedWait(RedLockRegistry registry, String key, @Nullable Duration ttl) {
		this.registry = registry;
		this.key = key;
		this.ttl = ttl;
	}

	/**
	 * Wait for the lock. Call this only once.
	 * @return the lease
	 * @throws RedLockException if further waiting is pointless; never a
	 * {@link LockBusyException}
	 * @throws InterruptedException if the thread is interrupted, which a
	 * {@link RedLockException} may also report
	 */
	Lease acquire() throws InterruptedException {
		try {
			// ends after redlock.wait-for, to report a missing quorum before any probe
			return this.registry.specify(this.key, this.ttl).acquire();
		}
		catch (RedLockException ex) {
			tolerateOrRethrow(ex);
		}
		Lease lease = null;
		while (lease == null) {
			lease = awaitTurn();
		}
		return lease;
	}

	/**
	 * Make a long request, and probe the quorum until it ends.
	 * @return the lease, or {@code null} after a tolerated failure
	 * @throws InterruptedException if the thread is interrupted
	 */
	private @Nullable Lease awaitTurn() throws InterruptedException {
		CompletableFuture<Lease> request = this.registry.specify(this.key, this.ttl)
			.waitFor(LONGEST_REQUEST)
			.acquireAsync();
		try {
			return awaitWithProbes(request);
		}
		catch (ExecutionException ex) {
			if (!(ex.getCause() instanceof RedLockException failure)) {
				throw RegistryLock.cannotAcquire(this.key, ex);
			}
			tolerateOrRethrow(failure);
			return null;
		}
		catch (InterruptedException | RuntimeException | Error ex) {
			request.cancel(false);
			// the request may have succeeded just before the cancellation
			request.thenAccept(Lease::closeAsync);
			throw ex;
		}
	}

	private Lease awaitWithProbes(CompletableFuture<Lease> request) throws InterruptedException, ExecutionException {
		while (true) {
			try {
				return request.get(this.registry.quorumCheckInterval().toNanos(), TimeUnit.NANOSECONDS);
			}
			catch (TimeoutException ex) {
				probe();
			}
		}
	}

	/**
	 * Throw if further waiting is pointless. A probe asks for the same key without a wait
	 * time. It queues behind the long request, so it does not ask the masters. If this
	 * process holds the lock, the probe finds it busy. Otherwise, it reports why the
	 * callers ahead have not acquired the lock, for example that there is no quorum. If
	 * the long request has just failed, the probe may acquire the lock, and releases it.
	 */
	private void probe() {
		try {
			this.registry.specify(this.key, null).tryAcquire().ifPresent(Lease::close);
		}
		catch (RedLockException ex) {
			tolerateOrRethrow(ex);
		}
	}

	private void tolerateOrRethrow(RedLockException failure) {
		boolean tolerated = switch (failure) {
			case LockBusyException _ -> true;
			case QuorumUnavailableException unavailable -> switch (unavailable.getReason()) {
				case NO_QUORUM -> false;
				case OVERLOADED -> true;
				case LEASE_ENDED -> ++this.endedLeases <= TOLERATED_ENDED_LEASES;
			};
			default -> false;
		};
		if (!tolerated) {
			throw failure;
		}
	}

}
