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
import java.time.temporal.ChronoUnit;

import io.github.redlock.quorum.round.QuorumSettings;
import io.github.redlock.quorum.time.Durations;
import org.jspecify.annotations.Nullable;

/**
 * The options of a lock, such as its lease and the time to wait for it.
 *
 * @param lease how long the lock lasts unless it is renewed; {@link #leaseAfter} adapts
 * it to {@code atLeast} and {@code maxHold}
 * @param waitFor how long to wait for a holder, or zero not to wait; the call can take
 * longer to find out whether the lock is free
 * @param renew whether to renew the lease until it is closed
 * @param atLeast the minimum time the lock is held, even if it is closed earlier
 * @param maxHold the maximum time the lock is held, or {@code null} for no limit
 * @param name the name for locks of this kind in metrics, logs and the like, or
 * {@code null} for none
 * @since 0.1.0
 */
public record LockOptions(Duration lease, Duration waitFor, boolean renew, Duration atLeast, @Nullable Duration maxHold,
		@Nullable String name) {

	/** The longest minimum hold time: a year. */
	public static final Duration MAX_AT_LEAST = Duration.ofDays(365);

	/**
	 * Validate the options.
	 * @throws IllegalArgumentException if a time is negative or too short, or
	 * {@code maxHold} is shorter than {@code atLeast}
	 */
	public LockOptions {
		requireValidity("lease", lease);
		notNegative("waitFor", waitFor);
		requireConsistentHold(atLeast, maxHold);
	}

	/**
	 * Create options with renewal, and without minimum or maximum hold time.
	 */
	public LockOptions(Duration lease, Duration waitFor) {
		this(lease, waitFor, true, Duration.ZERO, null, null);
	}

	public LockOptions withLease(Duration lease) {
		return new LockOptions(lease, this.waitFor, this.renew, this.atLeast, this.maxHold, this.name);
	}

	public LockOptions withWaitFor(Duration waitFor) {
		return new LockOptions(this.lease, waitFor, this.renew, this.atLeast, this.maxHold, this.name);
	}

	public LockOptions withRenew(boolean renew) {
		return new LockOptions(this.lease, this.waitFor, renew, this.atLeast, this.maxHold, this.name);
	}

	public LockOptions withAtLeast(Duration atLeast) {
		requireRequestedHold(atLeast, this.maxHold);
		return withHold(atLeast, this.maxHold);
	}

	public LockOptions withMaxHold(@Nullable Duration maxHold) {
		return withHold(this.atLeast, maxHold);
	}

	private LockOptions withHold(Duration atLeast, @Nullable Duration maxHold) {
		return new LockOptions(this.lease, this.waitFor, this.renew, atLeast, maxHold, this.name);
	}

	/**
	 * Set hold times that count from now, instead of from the acquisition.
	 * @param held a lower bound of the time since the acquisition
	 * @param age an upper bound of that time
	 */
	LockOptions withHoldFromNow(Duration atLeast, Duration atMost, Duration held, Duration age) {
		Duration longestWithoutOverflow = ChronoUnit.FOREVER.getDuration().minus(age);
		return withHold(held.plus(atLeast), age.plus(Durations.min(atMost, longestWithoutOverflow)));
	}

	public LockOptions withName(@Nullable String name) {
		return new LockOptions(this.lease, this.waitFor, this.renew, this.atLeast, this.maxHold, name);
	}

	LockOptions requireWithin(Duration maxLease) {
		if (this.lease.compareTo(maxLease) > 0) {
			throw new IllegalArgumentException(
					"'lease' of %s is longer than the maximum lease of %s; ".formatted(this.lease, maxLease)
							+ "shorten it, or raise the property 'redlock.max-lease' in all applications");
		}
		return this;
	}

	// not in the constructor: a lease adds the time for which it has been held
	static void requireRequestedHold(Duration atLeast, @Nullable Duration maxHold) {
		if (atLeast.compareTo(MAX_AT_LEAST) > 0) {
			throw new IllegalArgumentException("'atLeast' of " + atLeast + " is longer than a year");
		}
		requireConsistentHold(atLeast, maxHold);
	}

	private static void requireConsistentHold(Duration atLeast, @Nullable Duration maxHold) {
		notNegative("atLeast", atLeast);
		if (maxHold != null) {
			requireValidity("maxHold", maxHold);
			if (maxHold.compareTo(atLeast) < 0) {
				throw new IllegalArgumentException(
						"'maxHold' of %s is shorter than 'atLeast' of %s".formatted(maxHold, atLeast));
			}
		}
	}

	private static void requireValidity(String name, Duration value) {
		if (!QuorumSettings.withoutDrift(value).isPositive()) {
			throw new IllegalArgumentException(
					("'%s' of %s is too short: 1 %% and 2 ms of it are reserved for clock drift, "
							+ "so nothing would be left; use a few seconds")
						.formatted(name, value));
		}
	}

	private static void notNegative(String name, Duration value) {
		if (value.isNegative()) {
			throw new IllegalArgumentException("'" + name + "' must not be negative, but is " + value);
		}
	}

	/**
	 * Return the lease to request from the masters.
	 * @param held how long the lock has been held
	 * @return the lease or what is left of {@code atLeast}, whichever is longer, but not
	 * more than what is left of {@code maxHold}; not positive if nothing is left
	 */
	Duration leaseAfter(Duration held) {
		return limitToMaxHold(Durations.max(this.lease, this.atLeast.minus(held)), held);
	}

	Duration limitToMaxHold(Duration time, Duration held) {
		return (this.maxHold != null) ? Durations.min(time, this.maxHold.minus(held)) : time;
	}

}
