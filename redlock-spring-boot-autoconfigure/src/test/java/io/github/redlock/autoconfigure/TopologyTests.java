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

package io.github.redlock.autoconfigure;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;

import io.github.redlock.Lease;
import io.github.redlock.RedLockClient;
import io.github.redlock.RedLockException;
import io.github.redlock.test.RedisMaster;
import io.github.redlock.test.RedisMasters;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import org.springframework.boot.WebApplicationType;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * Tests for an application with default settings on each topology of
 * {@code docs/which-redis.md}. Two instances contend for one lock while a server is
 * killed and restarted by its supervisor.
 */
@Tag("long")
class TopologyTests {

	private static final Duration LONG = Duration.ofMinutes(2);

	private final AtomicInteger inside = new AtomicInteger();

	private final AtomicInteger most = new AtomicInteger();

	private final AtomicLong last = new AtomicLong();

	private final AtomicLong longestGap = new AtomicLong();

	private volatile boolean finished;

	@Test
	void oneServer() throws Exception {
		try (RedisMasters masters = RedisMasters.start(1)) {
			Duration gap = run(() -> masters.get(0).restart(), "spring.data.redis.port=" + masters.get(0).port(),
					"redlock.nodes=data-redis");
			assertThat(gap).isBetween(Duration.ofSeconds(60), Duration.ofSeconds(70));
		}
	}

	@Test
	void threeServers() throws Exception {
		try (RedisMasters masters = RedisMasters.start(3)) {
			Duration gap = run(() -> masters.get(0).restart(), "redlock.nodes=" + masters.nodes());
			assertThat(gap).isLessThan(Duration.ofSeconds(2));
		}
	}

	@Test
	void aCluster() throws Exception {
		try (RedisCluster cluster = new RedisCluster()) {
			Duration gap = run(() -> {
				RedisMaster owner = cluster.owner();
				owner.kill();
				await().atMost(LONG).until(() -> cluster.owner() != null);
				owner.start();
			}, "redlock.nodes[0].cluster.nodes=" + cluster.endpoint());
			assertThat(gap).isBetween(Duration.ofSeconds(60), Duration.ofSeconds(90));
		}
	}

	@Test
	void twoServersAndASentinelGroup() throws Exception {
		try (RedisMasters masters = RedisMasters.start(2); RedisGroup group = new RedisGroup(2)) {
			Duration gap = run(group::failOver, "redlock.nodes[0].address=" + masters.get(0).address(),
					"redlock.nodes[1].address=" + masters.get(1).address(),
					"redlock.nodes[2].sentinel.master=" + RedisGroup.NAME,
					"redlock.nodes[2].sentinel.nodes=" + group.sentinelNodes());
			assertThat(gap).isLessThan(Duration.ofSeconds(2));
		}
	}

	/**
	 * Use a lock on two instances while a server fails.
	 * @param failure the failure
	 * @param properties the properties that configure the masters
	 * @return the longest time for which no instance held the lock
	 */
	private Duration run(Failure failure, String... properties) throws Exception {
		List<ConfigurableApplicationContext> instances = Stream.generate(() -> instance(properties)).limit(2).toList();
		instances.get(0).getBean(RedLockClient.class).lock("job").waitFor(LONG).acquire().close();
		this.last.set(System.nanoTime());
		List<Thread> threads = instances.stream().map((instance) -> new Thread(() -> work(instance))).toList();
		threads.forEach(Thread::start);
		Thread.sleep(1000);
		failure.happen();
		long failed = System.nanoTime();
		await().atMost(LONG).until(() -> this.last.get() > failed + Duration.ofSeconds(3).toNanos());
		this.finished = true;
		for (Thread thread : threads) {
			thread.join();
		}
		instances.forEach(ConfigurableApplicationContext::close);
		assertThat(this.most).hasValue(1);
		Duration gap = Duration.ofNanos(this.longestGap.get());
		System.out.printf("%s: no lock for %d ms, never two holders%n", properties[properties.length - 1],
				gap.toMillis());
		return gap;
	}

	private void work(ConfigurableApplicationContext instance) {
		while (!this.finished) {
			try (Lease lease = instance.getBean(RedLockClient.class).lock("job").acquire()) {
				this.most.accumulateAndGet(this.inside.incrementAndGet(), Math::max);
				long now = System.nanoTime();
				this.longestGap.accumulateAndGet(now - this.last.getAndSet(now), Math::max);
				Thread.sleep(5);
				this.inside.decrementAndGet();
			}
			catch (RedLockException ex) {
				// tries again
			}
			catch (InterruptedException ex) {
				return;
			}
		}
	}

	private static ConfigurableApplicationContext instance(String... properties) {
		return new SpringApplicationBuilder(ClusterTests.Application.class).web(WebApplicationType.NONE)
			.properties(properties)
			.run();
	}

	private interface Failure {

		void happen() throws IOException;

	}

}
