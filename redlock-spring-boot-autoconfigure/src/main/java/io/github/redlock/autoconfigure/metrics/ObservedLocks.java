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

package io.github.redlock.autoconfigure.metrics;

import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;

import io.github.redlock.Lease;
import io.github.redlock.quorum.LockOptions;
import io.github.redlock.quorum.QuorumObserver;
import io.github.redlock.support.Loggers;
import io.micrometer.observation.NullObservation;
import io.micrometer.observation.Observation;
import io.micrometer.observation.ObservationRegistry;
import org.jspecify.annotations.Nullable;

/**
 * Observes the acquisition of locks and held leases, and records the response times of
 * the masters. A failing observation handler does not affect the lock.
 */
final class ObservedLocks implements QuorumObserver {

	private static final Logger logger = Loggers.of(ObservedLocks.class);

	private final ObservationRegistry registry;

	private final @Nullable AcquireObservationConvention acquireConvention;

	private final @Nullable HoldObservationConvention holdConvention;

	private final AcquireObservationConvention defaultAcquireConvention;

	private final HoldObservationConvention defaultHoldConvention;

	private final LockMeters meters;

	/**
	 * Create the observer.
	 * @param acquireConvention replaces the default, or {@code null}
	 * @param holdConvention replaces the default, or {@code null}
	 * @param includeKeys whether traces include the keys by default
	 */
	ObservedLocks(ObservationRegistry registry, @Nullable AcquireObservationConvention acquireConvention,
			@Nullable HoldObservationConvention holdConvention, boolean includeKeys, LockMeters meters) {
		this.registry = registry;
		this.acquireConvention = acquireConvention;
		this.holdConvention = holdConvention;
		this.defaultAcquireConvention = new DefaultAcquireObservationConvention(includeKeys);
		this.defaultHoldConvention = new DefaultHoldObservationConvention(includeKeys);
		this.meters = meters;
	}

	@Override
	public Acquiring acquiring(List<String> keys, LockOptions options) {
		return logFailure(() -> {
			AcquireObservationContext context = new AcquireObservationContext(options.name(), keys);
			Observation observation = Observation.createNotStarted(this.acquireConvention,
					this.defaultAcquireConvention, () -> context, this.registry);
			return new ObservedAcquiring(observation.start(), context, Objects.requireNonNullElseGet(
					this.registry.getCurrentObservation(), () -> new NullObservation(this.registry)));
		}, Acquiring.NONE);
	}

	@Override
	public Requests requestsTo(String master) {
		Requests requests = logFailure(() -> this.meters.registerRequests(master), Requests.NONE);
		return (nanos, failure) -> logFailure(() -> requests.completed(nanos, failure));
	}

	private static void logFailure(Runnable action) {
		logFailure(() -> {
			action.run();
			return true;
		}, false);
	}

	private static <T> T logFailure(Supplier<T> action, T otherwise) {
		try {
			return action.get();
		}
		catch (Throwable ex) {
			logger.log(Level.WARNING, "An observation of a lock failed", ex);
			return otherwise;
		}
	}

	/**
	 * An observed acquisition.
	 */
	private final class ObservedAcquiring implements Acquiring {

		private final Observation observation;

		private final AcquireObservationContext context;

		private final Observation caller;

		private ObservedAcquiring(Observation observation, AcquireObservationContext context, Observation caller) {
			this.observation = observation;
			this.context = context;
			this.caller = caller;
		}

		@Override
		public Holding acquired(Lease lease, int rounds) {
			this.context.end(lease, rounds);
			logFailure(this.observation::stop);
			return logFailure(() -> {
				HoldObservationContext held = new HoldObservationContext(lease);
				// for an asynchronous caller, this thread belongs to the executor
				Observation.Scope scope = this.caller.openScope();
				try {
					Observation hold = Observation.createNotStarted(ObservedLocks.this.holdConvention,
							ObservedLocks.this.defaultHoldConvention, () -> held, ObservedLocks.this.registry);
					return new ObservedHolding(hold.start(), held);
				}
				finally {
					logFailure(scope::close);
				}
			}, Holding.NONE);
		}

		@Override
		public void failed(Throwable failure, int rounds) {
			this.context.end(null, rounds);
			logFailure(() -> this.observation.error(failure));
			logFailure(this.observation::stop);
		}

	}

	/**
	 * An observed lease.
	 */
	private final class ObservedHolding implements Holding {

		private final Observation observation;

		private final HoldObservationContext context;

		private final LockMeters.Renewals renewals;

		private ObservedHolding(Observation observation, HoldObservationContext context) {
			this.observation = observation;
			this.context = context;
			this.renewals = logFailure(() -> ObservedLocks.this.meters.registerRenewals(context),
					LockMeters.Renewals.NONE);
		}

		@Override
		public void renewed(boolean succeeded) {
			logFailure(() -> this.renewals.count(succeeded));
		}

		@Override
		public void ended(boolean lost) {
			logFailure(() -> {
				this.context.end(lost);
				this.observation.stop();
			});
		}

	}

}
