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
		// the first request ends after redlock.wait-for, to report a missing quorum soon
		for (boolean first = true;; first = false) {
			try {
				return first ? this.registry.specify(this.key, this.ttl).acquire() : awaitTurn();
			}
			catch (RedLockException ex) {
				tolerateOrRethrow(ex);
			}
		}
	}

	// a single request, since each new one would join the end of the queue
	private Lease awaitTurn() throws InterruptedException {
		CompletableFuture<Lease> request = this.registry.specify(this.key, this.ttl)
			.waitFor(LONGEST_REQUEST)
			.acquireAsync();
		try {
			return awaitWithProbes(request);
		}
		catch (InterruptedException | RuntimeException | Error ex) {
			request.cancel(false);
			request.thenAccept(Lease::closeAsync);
			throw ex;
		}
	}

	private Lease awaitWithProbes(CompletableFuture<Lease> request) throws InterruptedException {
		while (true) {
			try {
				return request.get(this.registry.quorumCheckInterval().toNanos(), TimeUnit.NANOSECONDS);
			}
			catch (TimeoutException ex) {
				probe();
			}
			catch (ExecutionException ex) {
				throw (ex.getCause() instanceof RedLockException failure) ? failure
						: RegistryLock.cannotAcquire(this.key, ex);
			}
		}
	}

	/**
	 * Find out whether to stop waiting, since the request itself retries after any lost
	 * round. A probe is a single attempt. It queues behind the request in this process,
	 * and fails with the result of the first caller there. If the request has just ended,
	 * the probe may acquire the lock, and releases it at once.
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
