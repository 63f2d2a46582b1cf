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
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.ToDoubleFunction;

/**
 * Compares this version of the library with an earlier one, and both with a baseline of
 * {@link AcquireReleaseBenchmark}. Each runs in its own JVM with its own masters. They
 * take turns of half a second, so that all see the same machine, whose speed may change
 * from minute to minute. Several forks are needed, since each JVM compiles the same code
 * a little differently.
 */
public final class VersionComparison {

	/**
	 * The number of turns of each contestant before the measurement. With one caller, the
	 * compiler is busy for about as long.
	 */
	private static final int WARM_UP_TURNS = 80;

	/** The number of measured turns of each contestant, for each number of callers. */
	private static final int TURNS = 30;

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
		return Median.of(forks.stream().map(ratio::applyAsDouble).toList());
	}

	private static List<Result> compare(String earlierJar, String library, List<Integer> callers) throws Exception {
		try (Contestant now = new Contestant(Candidate.CURRENT);
				Contestant earlier = new Contestant(Candidate.earlier(earlierJar));
				Contestant baseline = new Contestant(Candidate.of(library))) {
			List<Contestant> all = List.of(now, earlier, baseline);
			for (int i = 0; i < WARM_UP_TURNS / callers.size(); i++) {
				takeTurns(all, callers);
			}
			List<Map<Trial, Throughput>> passes = new ArrayList<>();
			for (int i = 0; i < TURNS; i++) {
				passes.add(takeTurns(all, callers));
			}
			return callers.stream()
				.map((count) -> new Result(count, median(passes, new Trial(now, count)),
						median(passes, new Trial(earlier, count)), median(passes, new Trial(baseline, count))))
				.toList();
		}
	}

	// one turn of each contestant for each number of callers
	private static Map<Trial, Throughput> takeTurns(List<Contestant> contestants, List<Integer> callers)
			throws IOException {
		Map<Trial, Throughput> pass = new HashMap<>();
		List<Contestant> order = new ArrayList<>(contestants);
		for (int count : callers) {
			Collections.shuffle(order);
			for (Contestant contestant : order) {
				pass.put(new Trial(contestant, count), contestant.takeTurn(count));
			}
		}
		return pass;
	}

	private static Throughput median(List<Map<Trial, Throughput>> passes, Trial trial) {
		return Throughput.median(passes.stream().map((pass) -> Objects.requireNonNull(pass.get(trial))).toList());
	}

	/**
	 * What a turn measures.
	 *
	 * @param contestant the library
	 * @param callers the number of callers
	 */
	private record Trial(Contestant contestant, int callers) {

	}

	/**
	 * The medians of the turns in one fork.
	 *
	 * @param callers the number of callers
	 * @param now those of this version
	 * @param earlier those of the earlier version
	 * @param baseline those of the baseline
	 */
	private record Result(int callers, Throughput now, Throughput earlier, Throughput baseline) {

	}

}
