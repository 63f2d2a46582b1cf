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

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import io.github.redlock.benchmarks.Contender.Hold;
import io.github.redlock.benchmarks.Contender.Window;
import io.github.redlock.test.RedisMasters;

/**
 * Measures each stage of a rolling update, in which three JVMs contend for one key. The
 * old ones ignore the queue. Prints the leases and the longest wait of both kinds.
 */
public final class RollingUpdateBenchmark {

	private static final int JVMS = 3;

	private static final Duration START = Duration.ofSeconds(Long.getLong("start-up", 20));

	private RollingUpdateBenchmark() {
	}

	/**
	 * Run the benchmark and print it.
	 * @param args the seconds of each stage, 20 by default, and the threads of each JVM,
	 * 4 by default. If the {@code benchmarks.jar} of an earlier version follows, the old
	 * JVMs run that version instead of {@code RedissonRedLock}.
	 * @throws IOException if it cannot be run
	 */
	public static void main(String[] args) throws IOException {
		int seconds = (args.length > 0) ? Integer.parseInt(args[0]) : 20;
		int threads = (args.length > 1) ? Integer.parseInt(args[1]) : 4;
		Candidate old = (args.length > 2) ? Candidate.earlier(args[2]) : Candidate.of("redisson");
		for (int updated = 1; updated < JVMS; updated++) {
			System.out.printf("%d of %d JVMs updated:%n", updated, JVMS);
			measure(old, updated, threads, seconds);
		}
	}

	private static void measure(Candidate old, int updated, int threads, int seconds) throws IOException {
		long begin = System.currentTimeMillis() + START.toMillis();
		long window = TimeUnit.SECONDS.toMillis(seconds) / Window.values().length;
		List<Hold> newHolds = new ArrayList<>();
		List<Hold> oldHolds = new ArrayList<>();
		try (RedisMasters masters = RedisMasters.start(3)) {
			List<Process> workers = new ArrayList<>();
			for (int i = 0; i < JVMS; i++) {
				Candidate candidate = (i < updated) ? Candidate.CURRENT : old;
				workers.add(Contender.start(candidate, masters.nodes(), threads, begin, window));
			}
			for (int i = 0; i < JVMS; i++) {
				Contender.read(workers.get(i), (i < updated) ? newHolds : oldHolds, new ArrayList<>());
			}
		}
		print(Candidate.CURRENT, newHolds, seconds);
		print(old, oldHolds, seconds);
		System.out.printf("  overlapping leases: %d%n", overlaps(Stream.concat(newHolds.stream(), oldHolds.stream())));
	}

	private static void print(Candidate candidate, List<Hold> holds, int seconds) {
		long longest = holds.stream().mapToLong((hold) -> hold.start() - hold.requested()).max().orElseThrow();
		System.out.printf("  %-9s %6.1f leases a second; longest wait: %d ms%n", candidate.name(),
				(double) holds.size() / seconds, TimeUnit.NANOSECONDS.toMillis(longest));
	}

	private static long overlaps(Stream<Hold> holds) {
		List<Hold> ordered = holds.sorted(Comparator.comparingLong(Hold::start)).toList();
		return IntStream.range(1, ordered.size())
			.filter((i) -> ordered.get(i).start() < ordered.get(i - 1).end())
			.count();
	}

}
