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

import java.util.concurrent.TimeUnit;

import io.github.redlock.quorum.master.MasterObserver.Requests;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tag;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.Timer;
import io.micrometer.observation.Observation;

/**
 * Records what would be too much for a span: the response times of each master, and the
 * renewals of locks, which can be held for weeks. The event loop updates these meters.
 * They are registered in advance, since that takes a lock of the registry.
 */
class LockMeters {

	/** Measures nothing. */
	static final LockMeters NONE = new LockMeters();

	Requests registerRequests(String master) {
		return Requests.NONE;
	}

	/**
	 * Register the counters for the renewals of a lock.
	 * @param held the observation of the held lock, whose name and tags the counters have
	 */
	Renewals registerRenewals(Observation.Context held) {
		return Renewals.NONE;
	}

	/**
	 * Counts the renewals of a lock.
	 */
	interface Renewals {

		/** Counts nothing. */
		Renewals NONE = (succeeded) -> {
		};

		void count(boolean succeeded);

	}

	/**
	 * Records the measurements in a {@link MeterRegistry}.
	 */
	static final class Registered extends LockMeters {

		private final MeterRegistry registry;

		Registered(MeterRegistry registry) {
			this.registry = registry;
		}

		@Override
		Requests registerRequests(String master) {
			Timer answered = timer(master, "answered");
			Timer failed = timer(master, "failed");
			return (nanos, failure) -> ((failure != null) ? failed : answered).record(nanos, TimeUnit.NANOSECONDS);
		}

		@Override
		Renewals registerRenewals(Observation.Context held) {
			if (held.getName() == null) {
				// a predicate has disabled the observation
				return Renewals.NONE;
			}
			Tags tags = Tags.of(held.getLowCardinalityKeyValues()
				.stream()
				.map((value) -> Tag.of(value.getKey(), value.getValue()))
				.toList());
			Counter renewed = this.registry.counter(held.getName() + ".renewed", tags);
			Counter failed = this.registry.counter(held.getName() + ".renewal.failed", tags);
			return (succeeded) -> (succeeded ? renewed : failed).increment();
		}

		private Timer timer(String master, String outcome) {
			return Timer.builder("redlock.master.requests")
				.description("How long a Redis master takes to answer")
				.tag("redlock.master", master)
				.tag("redlock.outcome", outcome)
				.register(this.registry);
		}

	}

}
