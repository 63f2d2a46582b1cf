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
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;

import io.github.redlock.benchmarks.Contender.Hold;
import io.github.redlock.benchmarks.Contender.RoundTrip;
import io.github.redlock.benchmarks.Contender.Window;
import io.github.redlock.test.RedisMasters;

/**
 * Lets twelve JVMs at different distances from three masters contend for one key. Prints
 * their shares, how often one is overtaken, and how long the lock is idle between two.
 */
public final class FairnessBenchmark {

	private static final int JVMS = 12;

	private static final Duration NEAREST = Duration.ofNanos(200_000);

	private static final Duration FARTHEST = Duration.ofMillis(5);

	private static final Duration START = Duration.ofSeconds(Long.getLong("start-up", 60));

	private final List<Hold> holds = new ArrayList<>();

	/** By process, the median time to acquire a free lock, in milliseconds. */
	private final Map<Long, Double> roundTrips = new HashMap<>();

	private FairnessBenchmark() {
	}

	/**
	 * Run the benchmark and print it.
	 * @param args the seconds, 60 by default, and the threads of each JVM, 1 by default
	 * @throws IOException if it cannot be run
	 */
	public static void main(String[] args) throws IOException {
		int seconds = (args.length > 0) ? Integer.parseInt(args[0]) : 60;
		int threads = (args.length > 1) ? Integer.parseInt(args[1]) : 1;
		long begin = System.currentTimeMillis() + START.toMillis();
		long window = TimeUnit.SECONDS.toMillis(seconds) / Window.values().length;
		try (RedisMasters masters = RedisMasters.start(3); DelayingProxy proxy = new DelayingProxy()) {
			List<Process> workers = new ArrayList<>();
			for (int i = 0; i < JVMS; i++) {
				workers.add(Contender.start(Candidate.CURRENT, proxy.forward(masters.nodes(), distance(i)), threads,
						begin, window));
			}
			new FairnessBenchmark().print(workers);
		}
	}

	private static Duration distance(int index) {
		return NEAREST.plus(FARTHEST.minus(NEAREST).multipliedBy(index).dividedBy(JVMS - 1));
	}

	private void print(List<Process> workers) throws IOException {
		for (Process worker : workers) {
			List<RoundTrip> times = new ArrayList<>();
			Contender.read(worker, this.holds, times);
			this.roundTrips.put(worker.pid(), RoundTrip.medianByPeriod(times).get(RoundTrip.AFTERWARDS));
		}
		this.holds.sort(Comparator.comparingLong(Hold::start));
		List<Long> shares = new ArrayList<>();
		for (int i = 0; i < JVMS; i++) {
			long process = workers.get(i).pid();
			shares.add(this.holds.stream().filter((hold) -> hold.process() == process).count());
			System.out.printf(
					"%.1f ms away, round trip %4.1f ms: %5d leases; longest wait: %d turns of the same process%n",
					distance(i).toNanos() / 1e6, this.roundTrips.get(process), shares.get(i), longestWait(process));
		}
		System.out.printf("The shares differ by %.1f %%; median idle time between two processes: %.2f round trips%n",
				100 - 100.0 * Collections.min(shares) / Collections.max(shares), medianIdleTime());
	}

	// consecutive leases of one process are one turn
	private int longestWait(long process) {
		int longest = 0;
		List<Hold> turnsOfOthers = new ArrayList<>();
		long previous = process;
		for (Hold hold : this.holds) {
			if (hold.process() == process) {
				turnsOfOthers.removeIf((turn) -> turn.start() < hold.requested());
				Map<Long, Integer> turns = new HashMap<>();
				for (Hold turn : turnsOfOthers) {
					longest = Math.max(longest, turns.merge(turn.process(), 1, Integer::sum));
				}
				turnsOfOthers.clear();
			}
			else if (hold.process() != previous) {
				turnsOfOthers.add(hold);
			}
			previous = hold.process();
		}
		return longest;
	}

	private double medianIdleTime() {
		List<Double> times = new ArrayList<>();
		for (int i = 1; i < this.holds.size(); i++) {
			Hold last = this.holds.get(i - 1);
			Hold next = this.holds.get(i);
			if (last.process() != next.process()) {
				// one of the four messages is the release; the others concern the next
				// holder
				double roundTrip = (roundTripOf(last) + 3 * roundTripOf(next)) / 4;
				times.add((next.start() - last.end()) / 1e6 / roundTrip);
			}
		}
		return Median.of(times);
	}

	private double roundTripOf(Hold hold) {
		return Objects.requireNonNull(this.roundTrips.get(hold.process()));
	}

}
