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
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Scanner;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.ToDoubleFunction;

import io.github.redlock.benchmarks.AcquireReleaseBenchmark.OneCaller;

/**
 * Compares this version of the library with an earlier one, and both with a baseline of
 * {@link AcquireReleaseBenchmark}. Each runs in its own JVM with its own masters. They
 * take turns of half a second, so that all see the same machine, whose speed may change
 * from minute to minute. Several forks are needed, since each JVM compiles the same code
 * a little differently.
 */
public final class VersionComparison {

	private static final Duration TURN = Duration.ofMillis(500);

	/**
	 * The number of turns of each contestant before the measurement. With one caller, the
	 * compiler is busy for about as long.
	 */
	private static final int WARM_UP_TURNS = 80;

	/** The number of measured turns of each contestant, for each number of callers. */
	private static final int TURNS = 30;

	/** As in {@link AcquireReleaseBenchmark}, whose earlier versions do not tell. */
	private static final int MASTERS = 5;

	private VersionComparison() {
	}

	/**
	 * Run the comparison and print it.
	 * @param args the {@code benchmarks.jar} of the earlier version, the baseline, the
	 * number of forks, and the numbers of callers; the baseline {@code redisson} is the
	 * only one for several callers
	 * @throws Exception if it cannot be run
	 */
	public static void main(String[] args) throws Exception {
		if (args.length == 1) {
			work(args[0]);
			return;
		}
		List<Integer> callers = Arrays.stream(args).skip(3).map(Integer::valueOf).toList();
		Map<Integer, List<Result>> results = new TreeMap<>();
		for (int fork = 1; fork <= Integer.parseInt(args[2]); fork++) {
			for (Result result : compare(args[0], args[1], callers)) {
				results.computeIfAbsent(result.callers(), (absent) -> new ArrayList<>()).add(result);
				System.out.printf("fork %d, %d callers: %s; earlier %s; %s %s%n", fork, result.callers(), result.now(),
						result.earlier(), args[1], result.baseline());
			}
		}
		results.forEach((count, forks) -> printMedians(count, forks, args[1]));
	}

	private static void printMedians(int callers, List<Result> forks, String baseline) {
		System.out.printf(
				"%d callers: %.2f times the locks of the earlier version, for %.2f times a master's time each%n",
				callers, median(forks, (fork) -> fork.now().perSecond() / fork.earlier().perSecond()),
				median(forks, (fork) -> fork.now().masterMicros() / fork.earlier().masterMicros()));
		System.out.printf("%d callers: %.2f times the locks of %s; earlier %.2f times%n", callers,
				median(forks, (fork) -> fork.now().perSecond() / fork.baseline().perSecond()), baseline,
				median(forks, (fork) -> fork.earlier().perSecond() / fork.baseline().perSecond()));
	}

	private static double median(List<Result> forks, ToDoubleFunction<Result> ratio) {
		return ObservationOverhead.median(forks.stream().map(ratio::applyAsDouble).toList());
	}

	private static List<Result> compare(String earlierJar, String library, List<Integer> callers) throws Exception {
		String classPath = System.getProperty("java.class.path");
		try (Contestant now = new Contestant(classPath, "redlock");
				Contestant earlier = new Contestant(earlierJar + File.pathSeparator + classPath, "redlock");
				Contestant baseline = new Contestant(classPath, library)) {
			List<Contestant> order = Arrays.asList(now, earlier, baseline);
			for (int turn = -WARM_UP_TURNS; turn < TURNS * callers.size(); turn++) {
				for (Contestant contestant : order) {
					contestant.takeTurn(callers.get(Math.floorMod(turn, callers.size())), turn >= 0);
				}
				Collections.shuffle(order);
			}
			return callers.stream()
				.map((count) -> new Result(count, now.median(count), earlier.median(count), baseline.median(count)))
				.toList();
		}
	}

	// reads the number of callers for each turn, and replies with its result
	private static void work(String library) throws Exception {
		PrintStream replies = System.out;
		// a version may log to the standard output
		System.setOut(System.err);
		OneCaller locks = new OneCaller();
		locks.library = library;
		ExecutorService threads = Executors.newCachedThreadPool();
		try (Scanner turns = new Scanner(System.in)) {
			locks.start();
			while (turns.hasNextInt()) {
				double masterMicros = ProcessorTimeComparison.microsOfMasters();
				long start = System.nanoTime();
				Callable<Integer> caller = () -> acquire(locks, start);
				long count = 0;
				for (Future<Integer> each : threads.invokeAll(Collections.nCopies(turns.nextInt(), caller))) {
					count += each.get();
				}
				double perSecond = count * (double) TimeUnit.SECONDS.toNanos(1) / (System.nanoTime() - start);
				masterMicros = ProcessorTimeComparison.microsOfMasters() - masterMicros;
				replies.println(perSecond + " " + masterMicros / MASTERS / count);
			}
		}
		finally {
			threads.shutdown();
			locks.stop();
		}
	}

	private static int acquire(OneCaller locks, long start) throws Exception {
		int count = 0;
		for (; System.nanoTime() - start < TURN.toNanos(); count++) {
			locks.acquireAndRelease();
		}
		return count;
	}

	/**
	 * The result of a turn, or the medians of several.
	 *
	 * @param perSecond the locks per second
	 * @param masterMicros the processor time of each master for a lock and its release
	 */
	private record Turn(double perSecond, double masterMicros) {

		@Override
		public String toString() {
			return "%,.0f locks a second, %.1f us of each master".formatted(this.perSecond, this.masterMicros);
		}

	}

	/**
	 * The medians of the turns in one fork.
	 *
	 * @param callers the number of callers
	 * @param now those of this version
	 * @param earlier those of the earlier version
	 * @param baseline those of the baseline
	 */
	private record Result(int callers, Turn now, Turn earlier, Turn baseline) {

	}

	/**
	 * A library in a JVM of its own.
	 */
	private static final class Contestant implements AutoCloseable {

		private final Map<Integer, List<Turn>> turns = new HashMap<>();

		private final Process process;

		private final BufferedReader replies;

		private Contestant(String classPath, String library) throws IOException {
			this.process = new ProcessBuilder(System.getProperty("java.home") + "/bin/java", "-Xmx1g", "-cp", classPath,
					VersionComparison.class.getName(), library)
				.redirectError(ProcessBuilder.Redirect.INHERIT)
				.start();
			this.replies = new BufferedReader(new InputStreamReader(this.process.getInputStream()));
		}

		private void takeTurn(int callers, boolean measured) throws IOException {
			this.process.outputWriter().write(callers + System.lineSeparator());
			this.process.outputWriter().flush();
			String reply = this.replies.readLine();
			if (reply == null) {
				throw new IllegalStateException("A contestant has ended");
			}
			if (measured) {
				String[] numbers = reply.split(" ");
				this.turns.computeIfAbsent(callers, (absent) -> new ArrayList<>())
					.add(new Turn(Double.parseDouble(numbers[0]), Double.parseDouble(numbers[1])));
			}
		}

		private Turn median(int callers) {
			List<Turn> all = this.turns.getOrDefault(callers, List.of());
			return new Turn(ObservationOverhead.median(all.stream().map(Turn::perSecond).toList()),
					ObservationOverhead.median(all.stream().map(Turn::masterMicros).toList()));
		}

		@Override
		public void close() throws IOException {
			this.process.outputWriter().close();
			this.process.onExit().join();
		}

	}

}
