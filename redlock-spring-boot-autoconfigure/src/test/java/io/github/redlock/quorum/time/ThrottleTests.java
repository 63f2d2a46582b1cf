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

package io.github.redlock.quorum.time;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.stream.IntStream;

import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

/**
 * Tests for {@link Throttle}. {@link EventLoopTests} covers the order of the tasks.
 */
class ThrottleTests {

	private final Queue<Runnable> loop = new ArrayDeque<>();

	private final Throttle throttle = new Throttle(this::execute);

	private boolean outOfMemory;

	@Test
	void losesNoTaskIfItCannotAdmitTheNextOne() {
		List<Integer> tasks = IntStream.range(0, 10).boxed().toList();
		List<Integer> ran = new ArrayList<>();
		tasks.forEach((task) -> this.throttle.executeForCaller(() -> ran.add(task)));
		this.outOfMemory = true;
		assertThatExceptionOfType(OutOfMemoryError.class).isThrownBy(this.loop.remove()::run);
		this.outOfMemory = false;
		while (!this.loop.isEmpty()) {
			this.loop.remove().run();
		}
		assertThat(ran).isEqualTo(tasks);
	}

	private void execute(Runnable task) {
		if (this.outOfMemory) {
			throw new OutOfMemoryError("expected");
		}
		this.loop.add(task);
	}

}
