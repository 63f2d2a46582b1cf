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
import java.io.File;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Scanner;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

import io.github.redlock.RedLockClient;
import io.github.redlock.test.RedisMasters;

/**
 * Compares this version of the library with an earlier one. Each runs in its own JVM with
 * its own masters. They take turns of half a second, and alternate which comes first, so
 * that both see the same machine, whose speed may change from minute to minute. Several
 * forks are needed, since each JVM compiles the same code a little differently.
 */
public final class VersionComparison {

	private static final Duration TURN = Duration.ofMillis(500);

	/**
	 * The number of turns of each version before the measurement. With one caller, the
	 * compiler is busy for about as long.
	 */
	private static final int WARM_UP_TURNS = 80;

	/** The number of turns of each version that are measured. */
	private static final int TURNS = 30;

	private static final Duration LEASE = Duration.ofSeconds(10);

	/** How many keys each caller uses, one after the other. */
	private static final int KEYS = 1024;

	private VersionComparison() {
	}

	/**
	 * Run the comparison and print it.
	 * @param args the {@code benchmarks.jar} of the earlier version, the number of forks
	 * of each version, and the numbers of callers
	 * @throws Exception if it cannot be run
	 */
	public static void main(String[] args) throws Exception {
		if (args.length == 1) {
			work(args[0]);
			return;
		}
		for (int i = 2; i < args.length; i++) {
			compare(args[0], Integer.parseInt(args[1]), Integer.parseInt(args[i]));
		}
	}

	private static void compare(String earlierJar, int forks, int callers) throws IOException {
		String classPath = System.getProperty("java.class.path");
		List<Double> ratios = new ArrayList<>();
		for (int fork = 0; fork < forks; fork++) {
			List<Double> before = new ArrayList<>();
			List<Double> now = new ArrayList<>();
			try (Version earlier = new Version(earlierJar + File.pathSeparator + classPath);
					Version current = new Version(classPath)) {
				for (int turn = -WARM_UP_TURNS; turn < TURNS; turn++) {
					boolean earlierFirst = (turn % 2 == 0);
					double first = (earlierFirst ? earlier : current).takeTurn(callers);
					double second = (earlierFirst ? current : earlier).takeTurn(callers);
					if (turn >= 0) {
						before.add(earlierFirst ? first : second);
						now.add(earlierFirst ? second : first);
					}
				}
			}
			double locksNow = ObservationOverhead.median(now);
			double locksBefore = ObservationOverhead.median(before);
			ratios.add(locksNow / locksBefore);
			System.out.printf("%4d callers: %,7.0f locks a second, earlier %,7.0f: %.2f times%n", callers, locksNow,
					locksBefore, locksNow / locksBefore);
		}
		System.out.printf("%4d callers: %.2f times the locks of the earlier version (median of %d forks)%n", callers,
				ObservationOverhead.median(ratios), forks);
	}

	// reads the number of callers for each turn, and replies with the locks per second
	private static void work(String nodes) throws Exception {
		PrintStream replies = System.out;
		// a version may log to the standard output
		System.setOut(System.err);
		ExecutorService threads = Executors.newCachedThreadPool();
		try (RedLockPeer peer = new RedLockPeer(nodes); Scanner turns = new Scanner(System.in)) {
			while (turns.hasNextInt()) {
				long start = System.nanoTime();
				List<Callable<Integer>> callers = IntStream.range(0, turns.nextInt())
					.<Callable<Integer>>mapToObj((caller) -> () -> acquire(peer.client(), "caller " + caller, start))
					.toList();
				long locks = 0;
				for (Future<Integer> caller : threads.invokeAll(callers)) {
					locks += caller.get();
				}
				replies.println(locks * (double) TimeUnit.SECONDS.toNanos(1) / (System.nanoTime() - start));
			}
		}
		finally {
			threads.shutdown();
		}
	}

	private static int acquire(RedLockClient client, String caller, long start) {
		int locks = 0;
		while (System.nanoTime() - start < TURN.toNanos()) {
			client.lock(caller + ":" + locks++ % KEYS).lease(LEASE).run(() -> {
			});
		}
		return locks;
	}

	/**
	 * One version of the library, in a JVM of its own.
	 */
	private static final class Version implements AutoCloseable {

		private final RedisMasters masters = RedisMasters.start(5);

		private final Process process;

		private final BufferedReader replies;

		private Version(String classPath) throws IOException {
			this.process = new ProcessBuilder(System.getProperty("java.home") + "/bin/java", "-Xmx1g", "-cp", classPath,
					VersionComparison.class.getName(), this.masters.nodes())
				.redirectError(ProcessBuilder.Redirect.INHERIT)
				.start();
			this.replies = new BufferedReader(new InputStreamReader(this.process.getInputStream()));
		}

		private double takeTurn(int callers) throws IOException {
			this.process.outputWriter().write(callers + System.lineSeparator());
			this.process.outputWriter().flush();
			String reply = this.replies.readLine();
			if (reply == null) {
				throw new IllegalStateException("This version has ended");
			}
			return Double.parseDouble(reply);
		}

		@Override
		public void close() throws IOException {
			this.process.outputWriter().close();
			this.masters.close();
		}

	}

}
