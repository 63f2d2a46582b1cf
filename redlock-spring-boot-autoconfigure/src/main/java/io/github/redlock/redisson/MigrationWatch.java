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

import org.redisson.client.RedisAskException;
import org.redisson.client.RedisTryAgainException;

/**
 * Remembers that a cluster was seen to migrate the slot of the locks. If the migration is
 * cancelled, the shard lacks the locks that have moved, and cannot notice that itself. So
 * this process reports the migration with its requests, and a primary that still votes
 * begins a quarantine. Thread-safe.
 */
final class MigrationWatch {

	/**
	 * Half a quarantine. A report must not outlast the quarantine that follows the
	 * migration, or it would begin another one.
	 */
	private final long reportNanos;

	private volatile long reportUntil;

	MigrationWatch(Duration quarantine) {
		this.reportNanos = TimeUnit.NANOSECONDS.convert(quarantine) / 2;
		this.reportUntil = System.nanoTime();
	}

	/**
	 * Check whether the failure of a command shows a migration.
	 */
	void observe(Throwable failure) {
		if (failure instanceof RedisAskException || failure instanceof RedisTryAgainException) {
			this.reportUntil = System.nanoTime() + this.reportNanos;
		}
	}

	boolean hasSeenRecentMigration() {
		return System.nanoTime() - this.reportUntil < 0;
	}

}
