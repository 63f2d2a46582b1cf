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

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.github.redlock.RedLockClient;
import org.redisson.api.RLock;

/**
 * A JVM whose threads repeatedly acquire one key, and hold it for a millisecond.
 */
public final class Contender {

	private static final int ROUND_TRIPS = 50;

	/** The library loads its classes five seconds after its start. */
	private static final Duration WARM_UP = Duration.ofSeconds(8);

	private static final String KEY = "hand-over";

	private static final String FREE_KEY = KEY + ":" + ProcessHandle.current().pid();

	private Contender() {
	}

	/**
	 * Start a JVM.
	 * @param candidate a version of this library, or {@code redisson}
	 * @param nodes the addresses of the masters
	 * @param threads the number of threads
	 * @param begin when they begin, in milliseconds since the epoch
	 * @param length the length of each {@link Window} in milliseconds
	 * @return the process
	 * @throws IOException if it cannot be started
	 */
	static Process start(Candidate candidate, String nodes, int threads, long begin, long length) throws IOException {
		return candidate.start("512m", Contender.class, nodes, Integer.toString(threads), Long.toString(begin),
				Long.toString(length), System.getProperty("probe", "false"));
	}

	/**
	 * Wait for the results of a JVM.
	 * @param worker its process
	 * @param holds receives the turns of its threads
	 * @param roundTrips receives the times in which it has acquired a free lock
	 * @throws IOException if they cannot be read
	 */
	static void read(Process worker, List<Hold> holds, List<RoundTrip> roundTrips) throws IOException {
		try (BufferedReader output = new BufferedReader(new InputStreamReader(worker.getInputStream()))) {
			output.lines().map((line) -> line.split(" ")).forEach((words) -> {
				if (words[0].equals("hold")) {
					holds.add(Hold.parse(words));
				}
				else if (words[0].equals("round-trip")) {
					// an earlier version may name no period
					String period = (words.length > 2) ? words[2] : RoundTrip.AFTERWARDS;
					roundTrips.add(new RoundTrip(period, Long.parseLong(words[1]) / 1e6));
				}
			});
		}
	}

	public static void main(String[] args) throws Exception {
		work(args[0], args[1], Integer.parseInt(args[2]), Long.parseLong(args[3]), Long.parseLong(args[4]),
				Boolean.parseBoolean(args[5]));
	}

	private static void work(String library, String nodes, int callers, long begin, long length, boolean probe)
			throws Exception {
		Holds holds = new Holds(begin + length);
		long end = begin + 2 * length;
		boolean ours = library.equals("redlock");
		try (AutoCloseable peer = ours ? new RedLockPeer(nodes) : new RedissonPeer(nodes)) {
			Runnable loop = () -> {
				while (System.currentTimeMillis() < end) {
					long start = System.nanoTime();
					if (ours) {
						turn(((RedLockPeer) peer).client(), start, holds);
					}
					else {
						turn(((RedissonPeer) peer).lock(KEY), start, holds);
					}
				}
			};
			List<Thread> threads = Stream.generate(() -> new Thread(loop)).limit(callers).toList();
			long missing = System.currentTimeMillis() + WARM_UP.toMillis() - begin;
			if (missing > 0) {
				System.err.printf("A JVM has started %d ms too late, which distorts the results: raise -Dstart-up%n",
						missing);
			}
			Thread.sleep(Math.max(0, begin - System.currentTimeMillis()));
			threads.forEach(Thread::start);
			if (probe && peer instanceof RedLockPeer redLock) {
				probe(redLock.client(), Window.FIRST, begin + length);
				probe(redLock.client(), Window.NEXT, end);
			}
			for (Thread thread : threads) {
				thread.join();
			}
			if (peer instanceof RedLockPeer redLock) {
				printRoundTrips(redLock.client());
			}
		}
		holds.all.forEach(System.out::println);
	}

	// as rarely as a contending process asks the masters
	private static void printRoundTrips(RedLockClient client) throws InterruptedException {
		for (int i = 0; i < ROUND_TRIPS; i++) {
			Thread.sleep(ThreadLocalRandom.current().nextInt(100));
			printRoundTrip(client, RoundTrip.AFTERWARDS);
		}
	}

	// rarely, since each probe takes processor time from the hand-overs
	private static void probe(RedLockClient client, Window window, long end) throws InterruptedException {
		while (true) {
			Thread.sleep(ThreadLocalRandom.current().nextInt(1000));
			if (System.currentTimeMillis() >= end) {
				return;
			}
			printRoundTrip(client, window.name());
		}
	}

	private static void printRoundTrip(RedLockClient client, String period) {
		long start = System.nanoTime();
		long nanos = client.lock(FREE_KEY).call(() -> System.nanoTime() - start);
		System.out.println("round-trip " + nanos + " " + period);
	}

	private static void turn(RedLockClient client, long start, Holds holds) {
		client.lock(KEY).lease(Duration.ofSeconds(10)).waitFor(Duration.ofSeconds(60)).run(() -> hold(start, holds));
	}

	private static void turn(RLock lock, long start, Holds holds) {
		try {
			if (lock.tryLock(60, 10, TimeUnit.SECONDS)) {
				hold(start, holds);
				lock.unlock();
			}
		}
		catch (InterruptedException ex) {
			Thread.currentThread().interrupt();
		}
	}

	private static void hold(long requested, Holds holds) {
		long start = System.nanoTime();
		hold();
		holds.add(requested, start, System.nanoTime());
	}

	static void hold() {
		LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(1));
	}

	/**
	 * The part of the measurement. In the first one, much of the code is not compiled
	 * yet.
	 */
	enum Window {

		FIRST, NEXT

	}

	/**
	 * The time to acquire a free lock.
	 *
	 * @param period the name of a {@link Window}, or {@link #AFTERWARDS}
	 * @param millis the time in milliseconds
	 */
	record RoundTrip(String period, double millis) {

		static final String AFTERWARDS = "afterwards";

		static Map<String, Double> medianByPeriod(List<RoundTrip> roundTrips) {
			return roundTrips.stream()
				.collect(Collectors.groupingBy(RoundTrip::period, LinkedHashMap::new, Collectors
					.mapping(RoundTrip::millis, Collectors.collectingAndThen(Collectors.toList(), Median::of))));
		}

	}

	/**
	 * One turn of a thread. The times are those of {@link System#nanoTime()}, which is
	 * the same clock for all processes of a Linux machine.
	 *
	 * @param window the part of the measurement
	 * @param process the ID of the process
	 * @param requested when the thread requested the lock
	 * @param start when it received the lock
	 * @param end when it began to release the lock
	 */
	record Hold(Window window, long process, long requested, long start, long end) {

		static Hold parse(String[] words) {
			return new Hold(Window.valueOf(words[1]), Long.parseLong(words[2]), Long.parseLong(words[3]),
					Long.parseLong(words[4]), Long.parseLong(words[5]));
		}

		@Override
		public String toString() {
			return "hold " + this.window + " " + this.process + " " + this.requested + " " + this.start + " "
					+ this.end;
		}

	}

	/**
	 * The turns of all threads of this process.
	 */
	private static final class Holds {

		private final Queue<Hold> all = new ConcurrentLinkedQueue<>();

		private final long process = ProcessHandle.current().pid();

		private final long beginOfNext;

		private Holds(long beginOfNext) {
			this.beginOfNext = beginOfNext;
		}

		private void add(long requested, long start, long end) {
			Window window = (System.currentTimeMillis() < this.beginOfNext) ? Window.FIRST : Window.NEXT;
			this.all.add(new Hold(window, this.process, requested, start, end));
		}

	}

}
