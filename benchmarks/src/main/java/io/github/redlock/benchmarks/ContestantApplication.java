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

import java.io.PrintStream;
import java.time.Duration;
import java.util.Collections;
import java.util.Scanner;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

import io.github.redlock.benchmarks.AcquireReleaseBenchmark.Locks;

/**
 * Runs in the JVM of a {@link Contestant}. For each turn, it reads the number of callers
 * from its standard input, and writes the throughput to its standard output.
 */
public final class ContestantApplication extends Locks {

	private static final Duration TURN = Duration.ofMillis(500);

	/** As in {@link Locks}, whose earlier versions have no field for it. */
	private static final int MASTERS = 5;

	private final ExecutorService threads = Executors.newCachedThreadPool();

	private ContestantApplication() {
	}

	/**
	 * Take turns until the input ends.
	 * @param args the library
	 * @throws Exception if it cannot be run
	 */
	public static void main(String[] args) throws Exception {
		PrintStream replies = System.out;
		// a version may log to the standard output
		System.setOut(System.err);
		ContestantApplication application = new ContestantApplication();
		try (Scanner turns = new Scanner(System.in)) {
			application.open(args[0]);
			while (turns.hasNextInt()) {
				Throughput result = application.measure(turns.nextInt());
				replies.println(result.perSecond() + " " + result.masterMicros());
			}
		}
		finally {
			application.threads.shutdown();
			application.stop();
		}
	}

	private Throughput measure(int callers) throws Exception {
		double masterMicros = ProcessorTimeComparison.microsOfMasters();
		long start = System.nanoTime();
		Callable<Integer> caller = () -> acquireUntilEndOfTurn(start);
		long locks = 0;
		for (Future<Integer> each : this.threads.invokeAll(Collections.nCopies(callers, caller))) {
			locks += each.get();
		}
		double perSecond = locks * (double) TimeUnit.SECONDS.toNanos(1) / (System.nanoTime() - start);
		masterMicros = ProcessorTimeComparison.microsOfMasters() - masterMicros;
		return new Throughput(perSecond, masterMicros / MASTERS / locks);
	}

	private int acquireUntilEndOfTurn(long start) throws Exception {
		int locks = 0;
		for (; System.nanoTime() - start < TURN.toNanos(); locks++) {
			acquireAndRelease();
		}
		return locks;
	}

}
