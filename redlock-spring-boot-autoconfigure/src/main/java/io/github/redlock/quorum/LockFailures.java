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

package io.github.redlock.quorum;

import java.time.Duration;
import java.util.List;
import java.util.Map;

import io.github.redlock.Lease;
import io.github.redlock.LeaseLostException;
import io.github.redlock.LockBusyException;
import io.github.redlock.QuorumUnavailableException;
import io.github.redlock.QuorumUnavailableException.Reason;
import io.github.redlock.RedLockException;
import io.github.redlock.quorum.master.AcquireReply.Busy;
import io.github.redlock.quorum.round.LostRound;
import io.github.redlock.quorum.round.Quorum;
import io.github.redlock.quorum.round.Verdict;
import io.github.redlock.support.KeyLists;
import org.jspecify.annotations.Nullable;

/**
 * Creates the exceptions that tell a caller why it does not have a lock.
 */
final class LockFailures {

	private LockFailures() {
	}

	static RedLockException shutDown(List<String> keys) {
		return new RedLockException("The lock on " + KeyLists.abbreviate(keys)
				+ " can no longer be acquired: the application is shutting down", keys, null);
	}

	static IllegalStateException nestedTooDeeply(List<String> keys, int limit) {
		return new IllegalStateException(
				"The call for the lock on %s is nested in %d asynchronous locked calls, which is the limit; replace the recursion with a loop"
					.formatted(KeyLists.abbreviate(keys), limit));
	}

	static RedLockException interrupted(List<String> keys, InterruptedException cause) {
		return new RedLockException("Interrupted while waiting for the lock on " + KeyLists.abbreviate(keys), keys,
				cause);
	}

	/**
	 * Report a lost round, which may be that of a caller ahead in this process.
	 * @param rounds how many rounds this caller has had itself
	 */
	static RedLockException gaveUp(List<String> keys, LostRound lost, Duration waited, int rounds, Quorum quorum) {
		if (lost.verdict() == Verdict.ABANDONED) {
			return new RedLockException("The request for the lock on " + KeyLists.abbreviate(keys)
					+ " failed with an unexpected error; see the log", keys, null);
		}
		String tried = "after " + waited.toMillis() + " ms and " + rounds + ((rounds == 1) ? " round" : " rounds");
		return lost.verdict().isContended() ? busyElsewhere(keys, lost, tried) : unavailable(keys, lost, tried, quorum);
	}

	private static LockBusyException busyElsewhere(List<String> keys, LostRound lost, String tried) {
		Busy holder = lost.confirmedHolder();
		if (holder != null) {
			String held = oneOf(lost.keyOf(holder), keys);
			String message = "The lock on %s is %s; other instances waiting: %d; gave up %s".formatted(held, holder,
					holder.queue().others(), tried);
			return new LockBusyException(message, keys, holder.instance(), holder.remaining(), holder.queue().others());
		}
		return new LockBusyException("The lock on " + KeyLists.abbreviate(keys)
				+ " is still held or reserved elsewhere " + tried + " " + lost.replies().describe("granted"), keys,
				null, null, lost.replies().longestQueue());
	}

	private static String oneOf(String key, List<String> keys) {
		return "[" + key + "]" + ((keys.size() > 1) ? ", one of " + KeyLists.abbreviate(keys) + "," : "");
	}

	private static QuorumUnavailableException unavailable(List<String> keys, LostRound lost, String tried,
			Quorum quorum) {
		String required = quorum.majority() + " of " + quorum.size();
		String problem = switch (lost.verdict()) {
			case TOO_LATE -> "The lock on " + KeyLists.abbreviate(keys) + " was granted too late: the lease of "
					+ lost.request().lease() + " had almost expired";
			case UNCONFIRMED -> "The fencing token for the lock on " + KeyLists.abbreviate(keys)
					+ " was not confirmed: " + required + " masters must confirm it";
			case CLOCKS_DIFFER -> "The clocks of the masters differ by " + quorum.clockDifference().toMillis()
					+ " ms, so there is no fencing token for the lock on " + KeyLists.abbreviate(keys);
			default ->
				"No quorum for the lock on " + KeyLists.abbreviate(keys) + ": " + required + " masters must grant it";
		};
		Reason reason = (lost.verdict() == Verdict.TOO_LATE) ? Reason.LEASE_ENDED : Reason.NO_QUORUM;
		return new QuorumUnavailableException(problem + "; gave up " + tried + " " + lost.replies().describe("granted"),
				keys, lost.replies().answers("granted"), reason);
	}

	/**
	 * Report that other callers of this process are still ahead.
	 */
	static LockBusyException busyHere(List<String> keys, Duration waited, AcquisitionContext context) {
		String longestHeld = keys.getFirst();
		Duration remaining = null;
		for (String key : keys) {
			Duration left = context.remainingOfLeaseOn(List.of(key));
			if (left != null && (remaining == null || left.compareTo(remaining) > 0)) {
				longestHeld = key;
				remaining = left;
			}
		}
		if (remaining != null) {
			return new LockBusyException(
					"The lock on %s is held by another caller in this instance, %s, for another %d ms; gave up after %d ms"
						.formatted(oneOf(longestHeld, keys), context.instanceName(), remaining.toMillis(),
								waited.toMillis()),
					keys, context.instanceName(), remaining, null);
		}
		return new LockBusyException("The lock on " + KeyLists.abbreviate(keys)
				+ " is still held or requested by other callers in this process after " + waited.toMillis() + " ms",
				keys);
	}

	static QuorumUnavailableException overloaded(List<String> keys, Duration waited, Quorum quorum) {
		return new QuorumUnavailableException(
				"The masters could not be asked for the lock on %s within %d ms: %d acquisitions of this process are waiting for them; its event loop has a backlog of %d tasks"
					.formatted(KeyLists.abbreviate(keys), waited.toMillis(), quorum.limiter().waiting(),
							quorum.loop().callerBacklogSize()),
				keys, Map.of(), Reason.OVERLOADED);
	}

	static QuorumUnavailableException leaseEnded(List<String> keys) {
		return new QuorumUnavailableException("The lock on " + KeyLists.abbreviate(keys)
				+ " was granted, but the lease ended before it could be returned: the process was paused, or the lock was broken",
				keys, Map.of(), Reason.LEASE_ENDED);
	}

	static QuorumUnavailableException notRenewed(Lease lease, Quorum quorum) {
		return new QuorumUnavailableException(
				"The lock on %s could not be renewed: too few of %d masters confirmed it, %d are required; it remains valid for %d ms"
					.formatted(lease.keys(), quorum.size(), quorum.majority(), lease.remaining().toMillis()),
				lease.keys(), Map.of());
	}

	static LeaseLostException released(List<String> keys) {
		return new LeaseLostException("The lock on " + keys + " has already been released", keys);
	}

	static LeaseLostException lost(List<String> keys, Duration age) {
		return new LeaseLostException(
				"The lock on %s was lost within %d ms, before it was released: others may have held it meanwhile"
					.formatted(keys, age.toMillis()),
				keys);
	}

	/**
	 * Prepare the failure of a future for a caller that has waited for it.
	 * @param action what cannot be done with the lock, such as "acquired"
	 */
	static RedLockException rethrowable(@Nullable Throwable failure, List<String> keys, String action) {
		if (failure instanceof RedLockException expected) {
			expected.fillInStackTrace();
			return expected;
		}
		return new RedLockException("The lock on " + KeyLists.abbreviate(keys) + " cannot be " + action, keys, failure);
	}

}
