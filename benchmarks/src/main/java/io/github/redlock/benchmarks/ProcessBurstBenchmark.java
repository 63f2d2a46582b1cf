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

package io.github.redlock.benchmarks;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;

import io.github.redlock.Lease;
import io.github.redlock.test.RedisMasters;

/**
 * Shows what happens if more processes request a lock at once than the masters can answer
 * within the node timeout. Each process is an application context in this JVM, with
 * connections of its own.
 */
public final class ProcessBurstBenchmark {

	private static final Duration WAIT = Duration.ofSeconds(20);

	private static final Duration RENEWED_LEASE = Duration.ofSeconds(3);

	private static final Duration PAUSE = Duration.ofSeconds(3);

	private ProcessBurstBenchmark() {
	}

	/**
	 * Run the benchmark and print the results.
	 * @param args the number of processes, 120 by default, and the number of bursts, 8 by
	 * default
	 * @throws Exception if it cannot be run
	 */
	public static void main(String[] args) throws Exception {
		int processes = (args.length > 0) ? Integer.parseInt(args[0]) : 120;
		int bursts = (args.length > 1) ? Integer.parseInt(args[1]) : 8;
		List<RedLockPeer> peers = new ArrayList<>();
		try (RedisMasters masters = RedisMasters.start(3); RedLockPeer bystander = new RedLockPeer(masters)) {
			try {
				IntStream.range(0, processes).forEach((i) -> peers.add(new RedLockPeer(masters)));
				for (int i = 0; i < bursts; i++) {
					Thread.sleep(PAUSE.toMillis());
					measure(peers, "burst:" + i, bystander);
				}
			}
			finally {
				peers.forEach(RedLockPeer::close);
			}
		}
	}

	private static void measure(List<RedLockPeer> peers, String key, RedLockPeer bystander) {
		try (Lease renewed = bystander.client().lock("renewed").lease(RENEWED_LEASE).waitFor(WAIT).acquire()) {
			long start = System.nanoTime();
			List<CompletableFuture<Boolean>> callers = peers.stream().map((peer) -> lockOnce(peer, key)).toList();
			long served = callers.stream().filter(CompletableFuture::join).count();
			System.out.printf("%d of %d processes served within %.1f s; the lease on another key was %s%n", served,
					peers.size(), (System.nanoTime() - start) / 1e9, renewed.isValid() ? "kept" : "lost");
		}
	}

	private static CompletableFuture<Boolean> lockOnce(RedLockPeer peer, String key) {
		return peer.client()
			.lock(key)
			.waitFor(WAIT)
			.acquireAsync()
			.thenCompose(Lease::closeAsync)
			.handle((closed, failure) -> failure == null);
	}

}
