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

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import io.github.redlock.Lease;
import io.github.redlock.RedLockClient;
import io.github.redlock.test.EmbeddedRedLock;
import io.github.redlock.test.RedisMasters;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import org.springframework.boot.WebApplicationType;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.task.SimpleAsyncTaskExecutor;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests for growing from one server to three as described in {@code docs/operations.md}.
 */
@EmbeddedRedLock
@Tag("slow")
class GrowingQuorumTests {

	private static final int TRIES = 20;

	private final RedisMasters masters;

	GrowingQuorumTests(RedisMasters masters) {
		this.masters = masters;
	}

	@Test
	void addingOneServerPerDeploymentPreservesExclusion() {
		for (int size = 1; size < 3; size++) {
			assertThat(haveTwoHolders(size, size + 1)).as("from %d to %d", size, size + 1).isFalse();
		}
	}

	@Test
	void addingTwoServersAtOnceBreaksExclusion() {
		assertThat(haveTwoHolders(1, 3)).isTrue();
	}

	/**
	 * Return whether instances of two deployments ever hold the same lock at once.
	 */
	private boolean haveTwoHolders(int before, int after) {
		try (ConfigurableApplicationContext old = instance(before);
				ConfigurableApplicationContext next = instance(after)) {
			// all at once: an attempt takes extra rounds if no majority names a holder
			List<CompletableFuture<Boolean>> tries = IntStream.range(0, TRIES)
				.mapToObj((i) -> CompletableFuture.supplyAsync(
						() -> haveTwoHolders(client(old), client(next), before + "-" + after + "-" + i),
						new SimpleAsyncTaskExecutor()))
				.toList();
			return tries.stream().map(CompletableFuture::join).toList().contains(true);
		}
	}

	private static boolean haveTwoHolders(RedLockClient old, RedLockClient next, String key) {
		try (Lease first = old.lock(key).acquire(); Lease second = next.lock(key).tryAcquire().orElse(null)) {
			return second != null && first.isValid();
		}
	}

	private static RedLockClient client(ConfigurableApplicationContext instance) {
		return instance.getBean(RedLockClient.class);
	}

	private ConfigurableApplicationContext instance(int size) {
		List<String> nodes = Stream.iterate(0, (i) -> i + 1)
			.limit(size)
			.map((i) -> this.masters.get(i).address())
			.toList();
		return new SpringApplicationBuilder(ClusterTests.Application.class).web(WebApplicationType.NONE)
			.properties("redlock.nodes=" + String.join(",", nodes), "redlock.node-timeout=1s")
			.run();
	}

}
