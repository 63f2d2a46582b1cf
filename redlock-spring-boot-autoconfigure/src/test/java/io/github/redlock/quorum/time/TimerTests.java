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

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests for {@link Timer#inTwoSteps}.
 */
class TimerTests {

	private static final Duration DELAY = Duration.ofMillis(100);

	private final VirtualTime time = new VirtualTime();

	private final Timer timer = this.time.inTwoSteps(Duration.ofMillis(30));

	private final List<Duration> ranAfter = new ArrayList<>();

	@ParameterizedTest
	@CsvSource({ "0, 0, 100", "10, 50, 100", "10, 80, 120", "10, 5000, 5040", "80, 5000, 5080" })
	void pauseConsumesOnlyTheStepInWhichItBegins(int beforePause, int pause, int expected) {
		schedule();
		this.time.run(Duration.ofMillis(beforePause));
		this.time.pause(Duration.ofMillis(pause));
		this.time.run(Duration.ofSeconds(1));
		assertThat(this.ranAfter).containsExactly(Duration.ofMillis(expected));
	}

	@ParameterizedTest
	@ValueSource(ints = { 10, 80 })
	void cancelsEitherStep(int millis) {
		Timer.Cancellable task = schedule();
		this.time.run(Duration.ofMillis(millis));
		task.cancel();
		assertThat(this.time.pendingTasks()).isZero();
		assertThat(this.ranAfter).isEmpty();
	}

	private Timer.Cancellable schedule() {
		long start = this.time.nanoTime();
		return this.timer.schedule(() -> this.ranAfter.add(Duration.ofNanos(this.time.nanoTime() - start)), DELAY);
	}

}
