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

/**
 * A library in a child JVM with its own masters, which acquires locks only during its
 * turns.
 */
final class Contestant implements AutoCloseable {

	private final Process child;

	private final BufferedReader replies;

	Contestant(Candidate candidate) throws IOException {
		this.child = candidate.start("1g", ContestantApplication.class);
		this.replies = this.child.inputReader();
	}

	Throughput takeTurn(int callers) throws IOException {
		this.child.outputWriter().write(callers + System.lineSeparator());
		this.child.outputWriter().flush();
		String reply = this.replies.readLine();
		if (reply == null) {
			throw new IllegalStateException("A contestant has ended");
		}
		String[] numbers = reply.split(" ");
		return new Throughput(Double.parseDouble(numbers[0]), Double.parseDouble(numbers[1]));
	}

	@Override
	public void close() throws IOException {
		this.child.outputWriter().close();
		this.child.onExit().join();
	}

}
