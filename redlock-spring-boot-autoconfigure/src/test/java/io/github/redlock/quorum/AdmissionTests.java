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

import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

import io.github.redlock.Lease;
import io.github.redlock.quorum.master.LockNode;
import io.github.redlock.quorum.time.EventLoop;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests for the admission of new masters in simulated time.
 */
class AdmissionTests {

	@ParameterizedTest
	@ValueSource(booleans = { false, true })
	void masterVotesSoonEvenIfItsFirstAdmissionIsLost(boolean anotherIsDead) {
		SimulatedWorld world = new SimulatedWorld(1);
		Simulation simulation = new Simulation(1, Simulation.Setting.USUAL, null);
		List<SimulatedMaster> masters = new ArrayList<>();
		for (int i = 0; i < 3; i++) {
			masters.add(new SimulatedMaster(world, simulation.promises(), null, false));
		}
		if (anotherIsDead) {
			masters.get(1).crash(false);
		}
		SimulatedClient client = new SimulatedClient(world, simulation, masters, 0, null);
		List<LockNode> nodes = new ArrayList<>();
		for (SimulatedMaster master : masters) {
			nodes.add(new SimulatedNode(world, client, master, "master-" + nodes.size(), true, null));
		}
		AtomicBoolean lost = new AtomicBoolean();
		nodes.set(2, losingTheFirstAdmission(nodes.get(2), lost));
		QuorumLocks locks = new QuorumLocks(nodes, Simulation.SETTINGS, client,
				new EventLoop(Runnable::run, client, () -> 0), new Random(1), Runnable::run, List.of(),
				QuorumObserver.NONE);
		CompletableFuture<Lease> lease = locks.acquireAsync(List.of("a"),
				new LockOptions(Duration.ofSeconds(5), Duration.ofSeconds(3)));
		world.runUntil(world.now() + TimeUnit.SECONDS.toNanos(3), () -> {
		});
		assertThat(lease).isCompleted();
		assertThat(lost).isTrue();
		assertThat(masters).allMatch((master) -> master.votes() || master.isDown());
	}

	private static LockNode losingTheFirstAdmission(LockNode node, AtomicBoolean lost) {
		return (LockNode) Proxy.newProxyInstance(LockNode.class.getClassLoader(), new Class<?>[] { LockNode.class },
				(proxy, method, arguments) -> (method.getName().equals("admit") && !lost.getAndSet(true))
						? new CompletableFuture<>() : method.invoke(node, arguments));
	}

}
