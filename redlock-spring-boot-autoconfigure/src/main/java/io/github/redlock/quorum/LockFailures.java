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
import io.github.redlock.RedLockException;
import io.github.redlock.quorum.round.Quorum;
import org.jspecify.annotations.Nullable;

/**
 * Creates the exceptions whose reason lies in this process. {@code Replies} creates those
 * that report the replies of the masters.
 */
final class LockFailures {

	private LockFailures() {
	}

	static RedLockException shutDown(List<String> keys) {
		return new RedLockException(
				"The lock on " + keys + " can no longer be acquired: the application is shutting down", keys, null);
	}

	static LockBusyException busy(List<String> keys, Duration waited, AcquisitionContext context) {
		Duration remaining = context.remainingOfLeaseOn(keys);
		if (remaining != null) {
			return new LockBusyException(
					"The lock on %s is held by another caller in this instance, %s, for another %d ms; gave up after %d ms"
						.formatted(keys, context.instanceName(), remaining.toMillis(), waited.toMillis()),
					keys, context.instanceName(), remaining, null);
		}
		return new LockBusyException("The lock on " + keys
				+ " is still held or requested by other callers in this process after " + waited.toMillis() + " ms",
				keys);
	}

	static QuorumUnavailableException notAsked(List<String> keys, Duration waited, int waiting) {
		return new QuorumUnavailableException(
				"The masters could not be asked for the lock on %s within %d ms: %d acquisitions of this process are waiting for them"
					.formatted(keys, waited.toMillis(), waiting),
				keys, Map.of());
	}

	static QuorumUnavailableException expired(List<String> keys) {
		return new QuorumUnavailableException("The lock on " + keys
				+ " was granted, but the lease expired before it could be returned: the process must have been paused",
				keys, Map.of());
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

	static RedLockException rethrowable(@Nullable Throwable failure, List<String> keys) {
		if (failure instanceof RedLockException expected) {
			expected.fillInStackTrace();
			return expected;
		}
		return new RedLockException("The lock on " + keys + " cannot be acquired", keys, failure);
	}

}
