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

import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntFunction;
import java.util.stream.IntStream;

import io.github.redlock.Lease;
import io.github.redlock.RedLockClient;
import io.github.redlock.test.RedisMasters;

/**
 * Shows what happens to short renewed leases while many callers of the same process do
 * the same at once: acquire, release, cancel, or time out.
 */
public final class BurstBenchmark {

	private static final int RENEWED = 100;

	private static final Duration RENEWED_LEASE = Duration.ofSeconds(2);

	private static final Duration SHORT_WAIT = Duration.ofSeconds(5);

	private static final Duration LONG_WAIT = Duration.ofMinutes(1);

	private static final long CHECK_MILLIS = 10;

	private final RedLockClient client;

	private final int callers;

	private final int keys;

	private BurstBenchmark(RedLockClient client, int callers, int keys) {
		this.client = client;
		this.callers = callers;
		this.keys = keys;
	}

	/**
	 * Run the benchmark and print the results.
	 * @param args the number of callers, 20,000 by default, and the number of keys of
	 * each one that cancels or waits, 1 by default
	 * @throws Exception if it cannot be run
	 */
	public static void main(String[] args) throws Exception {
		int callers = (args.length > 0) ? Integer.parseInt(args[0]) : 20_000;
		int keys = (args.length > 1) ? Integer.parseInt(args[1]) : 1;
		try (RedisMasters masters = RedisMasters.start(3);
				RedLockPeer peer = new RedLockPeer(masters);
				RedLockPeer other = new RedLockPeer(masters)) {
			new BurstBenchmark(peer.client(), callers, keys).run(other.client());
		}
	}

	private void run(RedLockClient other) throws InterruptedException {
		// a single key each, since the masters cannot renew any number of keys
		measure("acquire, then release", () -> release(acquireAll(this.client)));
		measure("cancel", this::cancelAll);
		List<Lease> held = acquireAll(other);
		measure("wait for one held key", () -> waitUntilTimeout((i) -> keysOf("key:0")));
		measure("wait for many held keys", () -> waitUntilTimeout((i) -> keysOf("key:" + i)));
		release(held);
	}

	private List<String> keysOf(String first) {
		return IntStream.range(0, this.keys).mapToObj((i) -> (i == 0) ? first : first + ":" + i).toList();
	}

	private List<Lease> acquireAll(RedLockClient by) {
		return request(by, (i) -> List.of("key:" + i), LONG_WAIT).stream().map(CompletableFuture::join).toList();
	}

	private static void release(List<Lease> leases) {
		leases.stream().map(Lease::closeAsync).toList().forEach(CompletableFuture::join);
	}

	private void cancelAll() {
		release(request(this.client, (i) -> keysOf("cancelled:" + i), LONG_WAIT).stream()
			.filter((request) -> !request.cancel(false))
			.map(CompletableFuture::join)
			.toList());
	}

	private void waitUntilTimeout(IntFunction<List<String>> keys) {
		for (CompletableFuture<Lease> request : request(this.client, keys, SHORT_WAIT)) {
			if (request.handle((lease, failure) -> failure == null).join()) {
				throw new IllegalStateException("A lock was granted although another client holds it");
			}
		}
	}

	private List<CompletableFuture<Lease>> request(RedLockClient by, IntFunction<List<String>> keys, Duration waitFor) {
		return IntStream.range(0, this.callers)
			.mapToObj((i) -> by.lock(keys.apply(i)).waitFor(waitFor).acquireAsync())
			.toList();
	}

	private void measure(String name, Runnable burst) throws InterruptedException {
		List<Lease> renewed = IntStream.range(0, RENEWED)
			.mapToObj((i) -> this.client.lock("renewed:" + i).lease(RENEWED_LEASE).acquire())
			.toList();
		long collectedBefore = collectionMillis();
		long start = System.nanoTime();
		CompletableFuture<Long> end = CompletableFuture.runAsync(burst).thenApply((done) -> System.nanoTime());
		long leastMillis = Long.MAX_VALUE;
		while (!end.isDone() || System.nanoTime() - end.join() < RENEWED_LEASE.toNanos()) {
			for (Lease lease : renewed) {
				leastMillis = Math.min(leastMillis, lease.remaining().toMillis());
			}
			Thread.sleep(CHECK_MILLIS);
		}
		System.out.printf("%-24s %5.1f s, %d ms of garbage collection; renewed leases: %d lost, at least %d ms left%n",
				name, (end.join() - start) / 1e9, collectionMillis() - collectedBefore,
				renewed.stream().filter(Lease::isLost).count(), leastMillis);
		release(renewed);
	}

	private static long collectionMillis() {
		return ManagementFactory.getGarbageCollectorMXBeans()
			.stream()
			.mapToLong(GarbageCollectorMXBean::getCollectionTime)
			.sum();
	}

}
