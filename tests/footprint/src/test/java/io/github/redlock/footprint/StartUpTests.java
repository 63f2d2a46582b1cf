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

package io.github.redlock.footprint;

import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

import io.github.redlock.test.EmbeddedRedLock;
import io.github.redlock.test.RedisMasters;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Measures how much the starter delays the startup of an empty web application. For
 * comparison, it also measures locks without connections, plain Redisson clients and
 * plain Netty connections.
 */
@Tag("long")
@EmbeddedRedLock(masters = 5)
class StartUpTests {

	private static final int PAIRS = Integer.getInteger("start-up.pairs", 1);

	@Test
	void startsWithTheStarterAndWithoutIt(RedisMasters masters) throws Exception {
		String all = classPath("class-path") + System.getProperty("path.separator") + classPath("added-class-path");
		List<Duration> without = new ArrayList<>();
		List<Duration> local = new ArrayList<>();
		List<Duration> netty = new ArrayList<>();
		List<Duration> redisson = new ArrayList<>();
		List<Duration> with = new ArrayList<>();
		for (int i = 0; i < PAIRS; i++) {
			// the speed of a machine varies, so each start is compared within its round
			Duration base = start(classPath("class-path"), "no locks");
			without.add(base);
			local.add(start(all, "locks", "--redlock.mode=local").minus(base));
			netty.add(start(all, "no locks", "--redlock.enabled=false", "--netty.addresses=" + masters.nodes())
				.minus(base));
			redisson.add(start(all, "no locks", "--redlock.enabled=false", "--redisson.addresses=" + masters.nodes())
				.minus(base));
			with.add(start(all, "locks", "--redlock.nodes=" + masters.nodes()).minus(base));
		}
		System.out.printf(
				"medians and quartiles of %d starts: %s; more with the starter: %s, without connections: %s, with Redisson alone: %s, with Netty alone: %s%n",
				PAIRS, describe(without), describe(with), describe(local), describe(redisson), describe(netty));
	}

	private static String classPath(String file) throws IOException {
		return Files.readString(Path.of("target", file)).trim();
	}

	/**
	 * Start the application in a separate JVM.
	 * @param classPath the class path
	 * @param ready the output that signals the end of the startup
	 * @param arguments the arguments
	 * @return the time since just before the start of the JVM
	 * @throws Exception if it cannot be started
	 */
	private static Duration start(String classPath, String ready, String... arguments) throws Exception {
		List<String> command = new ArrayList<>(List.of(System.getProperty("java.home") + "/bin/java", "-cp",
				"target/classes" + System.getProperty("path.separator") + classPath, EmptyApplication.class.getName(),
				"--server.port=0"));
		command.addAll(Arrays.asList(arguments));
		long begin = System.nanoTime();
		Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
		try (BufferedReader output = process.inputReader()) {
			List<String> lines = new ArrayList<>();
			for (String line = output.readLine(); line != null; line = output.readLine()) {
				lines.add(line);
				if (line.startsWith(EmptyApplication.READY)) {
					Duration time = Duration.ofNanos(System.nanoTime() - begin);
					assertThat(line).endsWith(": " + ready);
					return time;
				}
			}
			throw new IllegalStateException("It did not start: " + lines);
		}
		finally {
			process.destroyForcibly().onExit().join();
		}
	}

	private static String describe(List<Duration> times) {
		List<Long> millis = times.stream().map(Duration::toMillis).sorted().toList();
		int size = millis.size();
		return "%d ms (%d to %d)".formatted(millis.get(size / 2), millis.get(size / 4), millis.get(3 * size / 4));
	}

}
