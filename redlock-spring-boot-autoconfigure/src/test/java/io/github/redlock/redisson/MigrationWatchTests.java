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
import java.util.concurrent.atomic.AtomicLong;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.redisson.client.RedisException;
import org.redisson.client.RedisTryAgainException;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests for {@link MigrationWatch}.
 */
class MigrationWatchTests {

	private final AtomicLong now = new AtomicLong(Long.MAX_VALUE - 1);

	@ParameterizedTest
	@CsvSource({ "PT70.702S, PT60.602S", "PT10M16.102S, PT10M6.002S", "PT3S, PT1S" })
	void reportOutlastsTheLongestLeaseButNotTheQuarantine(Duration quarantine, Duration longestLease) {
		MigrationWatch watch = new MigrationWatch(quarantine, this.now::get);
		watch.observe(new RedisTryAgainException("TRYAGAIN"));
		long seen = this.now.get();
		this.now.set(seen + longestLease.toNanos());
		assertThat(watch.hasSeenRecentMigration()).isTrue();
		this.now.set(seen + quarantine.minusSeconds(1).toNanos());
		assertThat(watch.hasSeenRecentMigration()).isFalse();
	}

	@Test
	void otherFailuresAreNotReported() {
		MigrationWatch watch = new MigrationWatch(Duration.ofMinutes(1), this.now::get);
		watch.observe(new RedisException("NOREPLICAS"));
		assertThat(watch.hasSeenRecentMigration()).isFalse();
	}

}
