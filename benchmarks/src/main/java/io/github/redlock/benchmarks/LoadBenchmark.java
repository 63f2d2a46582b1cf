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
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.IntStream;

import io.github.redlock.Lease;
import io.github.redlock.RedLockClient;
import io.github.redlock.test.RedisMasters;

/**
 * Measures the throughput of one process with different numbers of callers, each of which
 * acquires and releases locks with unique keys. Also measures the processor time of a
 * master for a lock and its release, and counts how many leases the process loses that it
 * renews at the same time.
 * <p>
 * The numbers of callers take turns in several passes, since the speed of a machine may
 * change from minute to minute. A first pass warms the JVM up. Each lock has a new key.
 * With the system property {@code reuseKeys}, each caller keeps its key instead, so that
 * more callers also mean more keys. With the system property {@code oneKey}, all of them
 * compete for one key instead. They wait for that many milliseconds, and try again at
 * once if they fail. The system property {@code waitFor} does the same for unique keys.
 */
public final class LoadBenchmark {

	private static final int MASTERS = 3;

	private static final int RENEWED = 100;

	private static final Duration LEASE = Duration.ofSeconds(10);

	private static final boolean REUSE_KEYS = Boolean.getBoolean("reuseKeys");

	/** The wait time in ms if all callers request one key, or else {@code null}. */
	private static final Long ONE_KEY_WAIT = Long.getLong("oneKey");

	/** The wait time in ms for unique keys, or {@code null} for the default. */
	private static final Long WAIT = Long.getLong("waitFor");

	private static final List<Integer> CALLERS = List.of(300, 1000, 2000, 5000, 20000);

	private LoadBenchmark() {
	}

	/**
	 * Run the benchmark and print the results.
	 * @param args the seconds of each turn, 10 by default, the number of passes, 5 by
	 * default, and the numbers of callers
	 * @throws Exception if it cannot be run
	 */
	public static void main(String[] args) throws Exception {
		int seconds = (args.length > 0) ? Integer.parseInt(args[0]) : 10;
		int passes = (args.length > 1) ? Integer.parseInt(args[1]) : 5;
		List<Integer> callers = (args.length > 2) ? Arrays.stream(args).skip(2).map(Integer::valueOf).toList()
				: CALLERS;
		Map<Integer, List<Turn>> turns = new TreeMap<>();
		try (RedisMasters masters = RedisMasters.start(MASTERS); RedLockPeer peer = new RedLockPeer(masters)) {
			List<Integer> order = new ArrayList<>(callers);
			for (int pass = 0; pass <= passes; pass++) {
				for (int count : order) {
					Turn turn = new Load(peer.client()).run(count, seconds);
					System.out.printf("%-8s %,6d callers: %s%n", (pass == 0) ? "warm-up" : "pass " + pass, count, turn);
					if (pass > 0) {
						turns.computeIfAbsent(count, (absent) -> new ArrayList<>()).add(turn);
					}
				}
				Collections.reverse(order);
			}
		}
		double best = turns.values()
			.stream()
			.mapToDouble((all) -> Turn.summary(all).throughput().perSecond())
			.max()
			.orElseThrow();
		turns.forEach((count, all) -> System.out.printf("all      %,6d callers: %s; %.0f %% of the best%n", count,
				Turn.summary(all), 100 * Turn.summary(all).throughput().perSecond() / best));
	}

	/**
	 * The results for a number of callers.
	 *
	 * @param throughput the throughput
	 * @param failures how many calls failed
	 * @param lost how many of the renewed leases were lost
	 */
	private record Turn(Throughput throughput, long failures, long lost) {

		static Turn summary(List<Turn> turns) {
			return new Turn(Throughput.median(turns.stream().map(Turn::throughput).toList()),
					turns.stream().mapToLong(Turn::failures).sum(), turns.stream().mapToLong(Turn::lost).sum());
		}

		@Override
		public String toString() {
			return "%s, %d failures, %d renewed leases lost".formatted(this.throughput, this.failures, this.lost);
		}

	}

	/**
	 * Callers that acquire and release a lock again and again, without threads of their
	 * own.
	 */
	private static final class Load {

		private static final AtomicLong keys = new AtomicLong();

		private final RedLockClient client;

		private final LongAdder locks = new LongAdder();

		private final LongAdder failures = new LongAdder();

		private final Semaphore finished = new Semaphore(0);

		private volatile boolean stopped;

		private Load(RedLockClient client) {
			this.client = client;
		}

		private Turn run(int callers, int seconds) throws InterruptedException {
			List<Lease> renewed = IntStream.range(0, RENEWED)
				.mapToObj((i) -> lock("renewed:" + keys.incrementAndGet()).acquire())
				.toList();
			double masterMicros = ProcessorTimeComparison.microsOfMasters();
			long start = System.nanoTime();
			for (int i = 0; i < callers; i++) {
				next(i);
			}
			TimeUnit.SECONDS.sleep(seconds);
			double perSecond = this.locks.sum() / ((System.nanoTime() - start) / 1e9);
			this.stopped = true;
			this.finished.acquire(callers);
			masterMicros = (ProcessorTimeComparison.microsOfMasters() - masterMicros) / MASTERS / this.locks.sum();
			long lost = renewed.stream().filter((lease) -> !lease.isValid()).count();
			renewed.forEach(Lease::close);
			return new Turn(new Throughput(perSecond, masterMicros), this.failures.sum(), lost);
		}

		private RedLockClient.LockSpec lock(String key) {
			return this.client.lock(key).lease(LEASE);
		}

		private RedLockClient.LockSpec lockOf(int caller) {
			if (ONE_KEY_WAIT != null) {
				return lock("contended").waitFor(Duration.ofMillis(ONE_KEY_WAIT));
			}
			RedLockClient.LockSpec lock = lock("unique:" + (REUSE_KEYS ? caller : keys.incrementAndGet()));
			return (WAIT != null) ? lock.waitFor(Duration.ofMillis(WAIT)) : lock;
		}

		private void next(int caller) {
			if (this.stopped) {
				this.finished.release();
				return;
			}
			lockOf(caller).acquireAsync().whenComplete((lease, failure) -> {
				if (failure != null) {
					this.failures.increment();
					next(caller);
				}
				else {
					this.locks.increment();
					lease.closeAsync().whenComplete((closed, impossible) -> next(caller));
				}
			});
		}

	}

}
