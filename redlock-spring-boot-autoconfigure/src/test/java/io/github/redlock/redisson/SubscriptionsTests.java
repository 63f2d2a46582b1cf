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
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.logging.Level;
import java.util.logging.LogRecord;
import java.util.logging.Logger;

import io.github.redlock.autoconfigure.MasterProbe;
import io.github.redlock.quorum.master.LockNode;
import io.github.redlock.quorum.master.OutageLogger;
import io.github.redlock.quorum.time.Timer;
import io.github.redlock.test.RedisMasters;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * Tests for {@link Subscriptions} whose connection is lost.
 */
class SubscriptionsTests {

	private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(3);

	private final RedisMasters redis = RedisMasters.start(1);

	private final MasterProbe probe = MasterProbe.of(this.redis.get(0));

	private final RedissonMasters masters = new RedissonMasters(
			List.of(new MasterAddress(this.redis.nodes(), this.redis.nodes(), null, null, 0)),
			new RedissonSettings("lock:", CONNECT_TIMEOUT, Duration.ofHours(1), Duration.ofMinutes(1),
					Duration.ofSeconds(1), false, "test"));

	private final LockNode master = this.masters.nodes().get(0);

	private final AtomicInteger confirmations = new AtomicInteger();

	@AfterEach
	void close() {
		this.masters.close();
		this.redis.close();
	}

	@Test
	void restoredSubscriptionIsReportedSinceMessagesMayHaveBeenMissed() {
		Timer.Cancellable subscription = this.master.subscribeToReleases(List.of("key"),
				this.confirmations::incrementAndGet);
		await().until(() -> this.confirmations.get() > 0);
		loseConnectionUntilRestored();
		subscription.cancel();
		await().until(() -> this.probe.channels("redisson_lock__channel:*") == 0);
	}

	@Test
	@Tag("long")
	void rejectedSubscriptionIsRepeatedWithOneWarningForEachOutage() {
		Queue<LogRecord> logged = new ConcurrentLinkedQueue<>();
		Logger logger = Logger.getLogger(OutageLogger.class.getName());
		logger.setLevel(Level.FINE);
		logger.setFilter((record) -> record.getMessage().contains(this.redis.nodes()) && logged.add(record));
		try {
			this.master.subscribeToReleases(List.of("key"), this.confirmations::incrementAndGet);
			await().until(() -> this.confirmations.get() > 0);
			loseConnectionUntilRestored();
			await().during(CONNECT_TIMEOUT.plusSeconds(1)).until(logged::isEmpty);
			for (int outage = 0; outage < 2; outage++) {
				logged.clear();
				this.probe.command("ACL", "SETUSER", "default", "-subscribe");
				this.probe.command("CLIENT", "KILL", "TYPE", "pubsub");
				await().until(() -> !logged.isEmpty());
				this.probe.command("ACL", "SETUSER", "default", "+subscribe");
				await().atMost(Duration.ofSeconds(30))
					.until(() -> logged.stream()
						.anyMatch((each) -> each.getMessage().contains(" of free locks again")));
				assertThat(logged).extracting(LogRecord::getLevel)
					.startsWith(Level.WARNING)
					.containsOnlyOnce(Level.WARNING);
				assertThat(this.probe.channels("redisson_lock__channel:*")).isOne();
			}
		}
		finally {
			logger.setLevel(null);
			logger.setFilter(null);
		}
	}

	private void loseConnectionUntilRestored() {
		int before = this.confirmations.get();
		this.probe.command("CLIENT", "KILL", "TYPE", "pubsub");
		await().until(() -> this.confirmations.get() > before);
	}

}
