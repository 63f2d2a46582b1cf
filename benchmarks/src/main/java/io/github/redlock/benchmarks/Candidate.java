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

import java.io.File;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/**
 * A library, or a version of this one, that is measured in child JVMs.
 *
 * @param name the name in the results
 * @param library a library of {@link AcquireReleaseBenchmark}
 * @param classPath determines the version of this library
 */
record Candidate(String name, String library, String classPath) {

	private static final String CLASS_PATH = System.getProperty("java.class.path");

	static final Candidate CURRENT = of("redlock");

	static Candidate of(String library) {
		return new Candidate(library, library, CLASS_PATH);
	}

	/**
	 * Return an earlier version of this library.
	 * @param jar its {@code benchmarks.jar}
	 * @return the version
	 */
	static Candidate earlier(String jar) {
		return new Candidate("earlier", CURRENT.library, jar + File.pathSeparator + CLASS_PATH);
	}

	/**
	 * Start a child JVM.
	 * @param maxHeap its memory, such as {@code 1g}
	 * @param main its main class
	 * @param args its arguments after the first one, which is the library
	 * @return the process
	 * @throws IOException if it cannot be started
	 */
	Process start(String maxHeap, Class<?> main, String... args) throws IOException {
		// Logback warns if it finds a configuration in the jars of both versions
		String logging = "-Dlogback.configurationFile=" + Candidate.class.getResource("/logback.xml");
		List<String> command = new ArrayList<>(List.of(System.getProperty("java.home") + "/bin/java", "-Xmx" + maxHeap,
				logging, "-cp", this.classPath, main.getName(), this.library));
		command.addAll(List.of(args));
		return new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.INHERIT).start();
	}

}
