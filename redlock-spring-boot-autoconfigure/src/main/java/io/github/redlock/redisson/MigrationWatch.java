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

package io.github.redlock.redisson;

import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

import org.redisson.client.RedisAskException;
import org.redisson.client.RedisTryAgainException;

/**
 * Remembers that a cluster was seen to migrate the slot of the locks. If the migration is
 * cancelled, the shard lacks the locks that have moved, and cannot notice that itself. So
 * this process reports the migration with its requests, and a primary that still votes
 * begins a quarantine.
 * <p>
 * The reports continue until all earlier leases have expired, since a primary that
 * rejects writes cannot store a quarantine. They end before that quarantine does, or they
 * would begin another one. Thread-safe.
 */
final class MigrationWatch {

	/** By default, the quarantine of a shard exceeds the longest lease by this much. */
	private static final Duration MARGIN = Duration.ofSeconds(10);

	private final LongSupplier nanoTime;

	private final long reportNanos;

	private volatile long reportUntil;

	MigrationWatch(Duration quarantine, LongSupplier nanoTime) {
		long quarantineNanos = TimeUnit.NANOSECONDS.convert(quarantine);
		this.nanoTime = nanoTime;
		this.reportNanos = quarantineNanos - Math.min(MARGIN.toNanos(), quarantineNanos / 2);
		this.reportUntil = nanoTime.getAsLong();
	}

	/**
	 * Check whether the failure of a command shows a migration.
	 */
	void observe(Throwable failure) {
		if (failure instanceof RedisAskException || failure instanceof RedisTryAgainException) {
			this.reportUntil = this.nanoTime.getAsLong() + this.reportNanos;
		}
	}

	boolean hasSeenRecentMigration() {
		return this.nanoTime.getAsLong() - this.reportUntil < 0;
	}

}
