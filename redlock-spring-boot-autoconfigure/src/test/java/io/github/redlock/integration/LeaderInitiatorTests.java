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
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;

import io.github.redlock.RedLockClient;
import io.github.redlock.test.EmbeddedRedLock;
import io.github.redlock.test.RedisMaster;
import io.github.redlock.test.RedisMasters;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import org.springframework.boot.WebApplicationType;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.integration.leader.Context;
import org.springframework.integration.leader.DefaultCandidate;
import org.springframework.integration.support.leader.LockRegistryLeaderInitiator;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.hamcrest.Matchers.is;

/**
 * Tests for leader election between two instances while the masters hang for longer than
 * a lease. The system property {@code leaders.trials} sets the number of trials.
 */
@EmbeddedRedLock
@Tag("scalable")
@Tag("slow")
class LeaderInitiatorTests {

	private static final int TRIALS = Integer.getInteger("leaders.trials", 3);

	private static final Duration LEASE = Duration.ofSeconds(1);

	private final AtomicInteger leaders = new AtomicInteger();

	private final AtomicInteger most = new AtomicInteger();

	private final AtomicInteger revoked = new AtomicInteger();

	@Test
	void neverHasTwoLeadersAndAlwaysElectsANewOne(RedisMasters masters) throws Exception {
		List<ConfigurableApplicationContext> instances = Stream.generate(() -> instance(masters)).limit(2).toList();
		List<LockRegistryLeaderInitiator> initiators = instances.stream().map(this::candidate).toList();
		initiators.forEach(LockRegistryLeaderInitiator::start);
		for (int i = 0; i < TRIALS; i++) {
			await().untilAtomic(this.leaders, is(1));
			int before = this.revoked.get();
			masters.forEach(RedisMaster::hang);
			Thread.sleep(LEASE.multipliedBy(3).dividedBy(2).toMillis());
			await().untilAsserted(() -> {
				assertThat(this.leaders).hasValue(0);
				assertThat(this.revoked).hasValue(before + 1);
			});
			masters.heal();
		}
		await().untilAtomic(this.leaders, is(1));
		// a stopped initiator releases its lock before it revokes the leadership
		assertThat(this.most).hasValue(1);
		initiators.forEach(LockRegistryLeaderInitiator::destroy);
		instances.forEach(ConfigurableApplicationContext::close);
	}

	private static ConfigurableApplicationContext instance(RedisMasters masters) {
		return new SpringApplicationBuilder(RedLockRegistryTests.Application.class).web(WebApplicationType.NONE)
			.properties("redlock.nodes=" + masters.nodes(), "redlock.lease=" + LEASE.toMillis() + "ms")
			.run();
	}

	private LockRegistryLeaderInitiator candidate(ConfigurableApplicationContext instance) {
		RedLockRegistry registry = new RedLockRegistry(instance.getBean(RedLockClient.class), "leaders");
		LockRegistryLeaderInitiator initiator = new LockRegistryLeaderInitiator(registry, new Candidate());
		initiator.setApplicationEventPublisher(instance);
		return initiator;
	}

	private final class Candidate extends DefaultCandidate {

		@Override
		public void onGranted(Context context) {
			int now = LeaderInitiatorTests.this.leaders.incrementAndGet();
			LeaderInitiatorTests.this.most.accumulateAndGet(now, Math::max);
		}

		@Override
		public void onRevoked(Context context) {
			LeaderInitiatorTests.this.leaders.decrementAndGet();
			LeaderInitiatorTests.this.revoked.incrementAndGet();
		}

	}

}
