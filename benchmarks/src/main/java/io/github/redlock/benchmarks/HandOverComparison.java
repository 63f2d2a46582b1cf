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
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import io.github.redlock.benchmarks.Contender.Hold;
import io.github.redlock.benchmarks.Contender.RoundTrip;
import io.github.redlock.benchmarks.Contender.Window;
import io.github.redlock.test.RedisMasters;

/**
 * Compares the hand-over of a contended lock. 64 threads in 4 JVMs repeatedly acquire one
 * key and hold it for a millisecond. Prints the hand-overs per second, the wait times,
 * and how long the lock is idle in between.
 */
public final class HandOverComparison {

	private static final int JVMS = 4;

	private static final int THREADS = 16;

	private static final Duration START = Duration.ofSeconds(Long.getLong("start-up", 20));

	private HandOverComparison() {
	}

	/**
	 * Run the comparison and print it.
	 * @param args how many seconds are measured, and then measured again, for each
	 * library; 30 by default. If the {@code benchmarks.jar} of an earlier version
	 * follows, that version is the baseline. The third argument is then the number of
	 * forks, 1 by default.
	 * @throws Exception if it cannot be run
	 */
	public static void main(String[] args) throws Exception {
		int seconds = (args.length > 0) ? Integer.parseInt(args[0]) : 30;
		System.out.printf("%d threads in %d JVMs, one key, hold time 1 ms, the first %d s and the next %d s:%n",
				JVMS * THREADS, JVMS, seconds, seconds);
		if (args.length > 1) {
			compareVersions(Candidate.earlier(args[1]), (args.length > 2) ? Integer.parseInt(args[2]) : 1, seconds);
		}
		else {
			compareWithRedisson(seconds);
		}
	}

	private static void compareVersions(Candidate earlier, int forks, int seconds) throws Exception {
		List<List<Double>> before = new ArrayList<>();
		List<List<Double>> now = new ArrayList<>();
		for (int fork = 0; fork < forks; fork++) {
			before.add(measure(earlier, seconds));
			now.add(measure(Candidate.CURRENT, seconds));
		}
		for (Window window : Window.values()) {
			List<Double> ratios = IntStream.range(0, forks)
				.mapToObj((fork) -> now.get(fork).get(window.ordinal()) / before.get(fork).get(window.ordinal()))
				.toList();
			System.out.printf("%-5s hand-overs a second: %.2f times those of the earlier version (%.2f to %.2f)%n",
					window, Median.of(ratios), Collections.min(ratios), Collections.max(ratios));
		}
	}

	private static void compareWithRedisson(int seconds) throws Exception {
		List<Double> theirs = measure(Candidate.of("redisson"), seconds);
		List<Double> ours = measure(Candidate.CURRENT, seconds);
		double most = holdsOnly(seconds);
		for (Window window : Window.values()) {
			double their = theirs.get(window.ordinal());
			System.out.printf(
					"%-5s hand-overs a second, ours to theirs: %.1f; a hand-over that takes no time would give %.1f%n",
					window, ours.get(window.ordinal()) / their, most / their);
		}
	}

	private static double holdsOnly(int seconds) {
		long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(seconds);
		int holds = 0;
		for (; System.nanoTime() < end; holds++) {
			Contender.hold();
		}
		return (double) holds / seconds;
	}

	private static List<Double> measure(Candidate candidate, int seconds) throws Exception {
		List<Hold> holds = new ArrayList<>();
		List<RoundTrip> roundTrips = new ArrayList<>();
		long begin = System.currentTimeMillis() + START.toMillis();
		long length = TimeUnit.SECONDS.toMillis(seconds);
		try (RedisMasters masters = RedisMasters.start(5)) {
			List<Process> workers = new ArrayList<>();
			for (int i = 0; i < JVMS; i++) {
				workers.add(Contender.start(candidate, masters.nodes(), THREADS, begin, length));
			}
			for (Process worker : workers) {
				Contender.read(worker, holds, roundTrips);
			}
		}
		holds.sort(Comparator.comparingLong(Hold::start));
		List<Double> perSecond = Stream.of(Window.values())
			.map((window) -> print(candidate.name(), window,
					holds.stream().filter((hold) -> hold.window() == window).toList(), seconds))
			.toList();
		RoundTrip.medianByPeriod(roundTrips)
			.forEach((period, median) -> System.out.printf(
					"      %-9s one round trip to acquire a free lock, %s: %.2f ms%n", candidate.name(), period,
					median));
		return perSecond;
	}

	private static double print(String library, Window window, List<Hold> holds, int seconds) {
		List<Double> waits = holds.stream().map((hold) -> millis(hold.start() - hold.requested())).toList();
		double perSecond = (double) holds.size() / seconds;
		double median = Median.of(waits);
		double longest = Collections.max(waits);
		System.out.printf("%-5s %-9s %8.1f hand-overs a second; wait: median %.1f ms, longest %.1f ms (%.1f times)%n",
				window, library, perSecond, median, longest, longest / median);
		System.out.printf("      %-9s median idle time: %.2f ms within a process, %.2f ms between two%n", library,
				medianIdleTime(holds, true), medianIdleTime(holds, false));
		return perSecond;
	}

	private static double medianIdleTime(List<Hold> holds, boolean sameProcess) {
		List<Double> times = IntStream.range(1, holds.size())
			.filter((i) -> (holds.get(i - 1).process() == holds.get(i).process()) == sameProcess)
			.mapToObj((i) -> millis(holds.get(i).start() - holds.get(i - 1).end()))
			.toList();
		return times.isEmpty() ? Double.NaN : Median.of(times);
	}

	private static double millis(long nanos) {
		return nanos / 1e6;
	}

}
