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
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import io.github.redlock.RedLockClient;
import io.github.redlock.test.RedisMasters;
import org.redisson.api.RLock;

/**
 * Compares the hand-over of a contended lock. 64 threads in 4 JVMs repeatedly acquire one
 * key and hold it for a millisecond. Prints the hand-overs per second, the wait times,
 * and how long the lock is idle in between.
 */
public final class HandOverComparison {

	private static final int JVMS = 4;

	private static final int THREADS = 16;

	private static final int ROUND_TRIPS = 50;

	private static final Duration START = Duration.ofSeconds(20);

	private static final String KEY = "hand-over";

	private HandOverComparison() {
	}

	/**
	 * Run the comparison and print it.
	 * @param args how many seconds are measured, and then measured again, for each
	 * library; 30 by default
	 * @throws Exception if it cannot be run
	 */
	public static void main(String[] args) throws Exception {
		if (args.length == 4) {
			work(args[0], args[1], Long.parseLong(args[2]), Long.parseLong(args[3]));
			return;
		}
		int seconds = (args.length > 0) ? Integer.parseInt(args[0]) : 30;
		System.out.printf("%d threads in %d JVMs, one key, hold time 1 ms, the first %d s and the next %d s:%n",
				JVMS * THREADS, JVMS, seconds, seconds);
		List<Double> theirs = compare("redisson", seconds);
		List<Double> ours = compare("redlock", seconds);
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
			hold();
		}
		return (double) holds / seconds;
	}

	private static List<Double> compare(String library, int seconds) throws Exception {
		List<Hold> holds = new ArrayList<>();
		List<Double> roundTrips = new ArrayList<>();
		long begin = System.currentTimeMillis() + START.toMillis();
		long length = TimeUnit.SECONDS.toMillis(seconds);
		try (RedisMasters masters = RedisMasters.start(5)) {
			List<Process> workers = new ArrayList<>();
			for (int i = 0; i < JVMS; i++) {
				workers.add(new ProcessBuilder(System.getProperty("java.home") + "/bin/java", "-Xmx512m", "-cp",
						System.getProperty("java.class.path"), HandOverComparison.class.getName(), library,
						masters.nodes(), Long.toString(begin), Long.toString(length))
					.redirectError(ProcessBuilder.Redirect.INHERIT)
					.start());
			}
			for (Process worker : workers) {
				read(worker, holds, roundTrips);
			}
		}
		holds.sort(Comparator.comparingLong(Hold::start));
		List<Double> perSecond = Stream.of(Window.values())
			.map((window) -> print(library, window, holds.stream().filter((hold) -> hold.window == window).toList(),
					seconds))
			.toList();
		if (!roundTrips.isEmpty()) {
			System.out.printf("      %-9s one round trip to acquire a free lock: %.2f ms%n", library,
					Median.of(roundTrips));
		}
		return perSecond;
	}

	private static void read(Process worker, List<Hold> holds, List<Double> roundTrips) throws IOException {
		try (BufferedReader output = new BufferedReader(new InputStreamReader(worker.getInputStream()))) {
			output.lines().map((line) -> line.split(" ")).forEach((words) -> {
				if (words[0].equals("hold")) {
					holds.add(Hold.parse(words));
				}
				else if (words[0].equals("round-trip")) {
					roundTrips.add(millis(Long.parseLong(words[1])));
				}
			});
		}
	}

	private static double print(String library, Window window, List<Hold> holds, int seconds) {
		List<Double> waits = holds.stream().map((hold) -> millis(hold.start - hold.requested)).toList();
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
			.filter((i) -> (holds.get(i - 1).process == holds.get(i).process) == sameProcess)
			.mapToObj((i) -> millis(holds.get(i).start - holds.get(i - 1).end))
			.toList();
		return times.isEmpty() ? Double.NaN : Median.of(times);
	}

	private static double millis(long nanos) {
		return nanos / 1e6;
	}

	private static void work(String library, String nodes, long begin, long length) throws Exception {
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
			List<Thread> threads = Stream.generate(() -> new Thread(loop)).limit(THREADS).toList();
			Thread.sleep(Math.max(0, begin - System.currentTimeMillis()));
			threads.forEach(Thread::start);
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
		String key = KEY + ":" + ProcessHandle.current().pid();
		for (int i = 0; i < ROUND_TRIPS; i++) {
			Thread.sleep(ThreadLocalRandom.current().nextInt(100));
			long start = System.nanoTime();
			System.out.println("round-trip " + client.lock(key).call(() -> System.nanoTime() - start));
		}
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

	private static void hold() {
		LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(1));
	}

	/**
	 * The part of the measurement. In the first one, much of the code is not compiled
	 * yet.
	 */
	private enum Window {

		FIRST, NEXT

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
	private record Hold(Window window, long process, long requested, long start, long end) {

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
