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
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

import io.github.redlock.Lease;
import io.github.redlock.test.RedisMasters;

/**
 * Counts how many leases one process loses while it holds and renews many of them.
 */
public final class HeldLeasesBenchmark {

	private static final Duration LEASE = Duration.ofSeconds(30);

	private static final int IN_PROGRESS = 256;

	private HeldLeasesBenchmark() {
	}

	/**
	 * Run the benchmark and print the results.
	 * @param args the number of leases, 100,000 by default, and the seconds to hold them,
	 * 60 by default
	 * @throws Exception if it cannot be run
	 */
	public static void main(String[] args) throws Exception {
		int count = (args.length > 0) ? Integer.parseInt(args[0]) : 100_000;
		int seconds = (args.length > 1) ? Integer.parseInt(args[1]) : 60;
		try (RedisMasters masters = RedisMasters.start(3); RedLockPeer peer = new RedLockPeer(masters)) {
			AtomicInteger lost = new AtomicInteger();
			Queue<Lease> leases = new ConcurrentLinkedQueue<>();
			Semaphore inProgress = new Semaphore(IN_PROGRESS);
			long start = System.nanoTime();
			for (int i = 0; i < count; i++) {
				inProgress.acquire();
				peer.client().lock("held:" + i).lease(LEASE).acquireAsync().whenComplete((lease, failure) -> {
					if (failure == null) {
						lease.onLost(lost::incrementAndGet);
						leases.add(lease);
					}
					inProgress.release();
				});
			}
			inProgress.acquire(IN_PROGRESS);
			System.out.printf("%,d leases acquired in %.1f s%n", leases.size(), (System.nanoTime() - start) / 1e9);
			TimeUnit.SECONDS.sleep(seconds);
			List<Lease> valid = leases.stream().filter(Lease::isValid).toList();
			System.out.printf("after another %d s: %,d valid, %,d lost%n", seconds, valid.size(), lost.get());
			valid.stream().map(Lease::closeAsync).toList().forEach(CompletableFuture::join);
		}
	}

}
