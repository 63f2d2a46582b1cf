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

import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

class SteadyClocksTests implements Clocks {

	private final SteadyClocks clocks = new SteadyClocks(this);

	private long millis;

	private long nanos;

	private long wallMillis;

	/** How long this process pauses before it reads the wall clock next. */
	private long pauseMillis;

	@Test
	void followsTheFasterClock() {
		Moment start = this.clocks.now();
		this.millis += 10;
		assertThat(start.until(this.clocks.now())).hasMillis(10);
		this.wallMillis += 20;
		assertThat(start.until(this.clocks.now())).hasMillis(20);
	}

	@Test
	void neverRunsBackwardsIfTheWallClockIsSetBack() {
		Moment start = this.clocks.now();
		this.wallMillis += 1000;
		assertThat(start.until(this.clocks.now())).hasMillis(1000);
		this.wallMillis -= 5000;
		assertThat(start.until(this.clocks.now())).hasMillis(1000);
		this.wallMillis += 20;
		assertThat(start.until(this.clocks.now())).hasMillis(1020);
	}

	@Test
	void countsTheTimeInWhichTheWallClockWasSetBackBeforeASuspension() {
		Moment start = this.clocks.now();
		this.millis += 500;
		this.wallMillis += 500 - 60_000;
		this.clocks.now();
		this.wallMillis += 20_000;
		assertThat(start.until(this.clocks.now())).hasMillis(20_500);
	}

	@Test
	void countsTheTimeInWhichTheWallClockWasSetBackABitBeforeASuspension() {
		Moment start = this.clocks.now();
		this.millis += 500;
		this.wallMillis += 500 - 400;
		this.clocks.now();
		this.wallMillis += 4000;
		assertThat(start.until(this.clocks.now())).hasMillis(4500);
	}

	@Test
	void countsAPauseBetweenTheTwoClocksOnce() {
		Moment start = this.clocks.now();
		this.pauseMillis = 15_000;
		this.clocks.now();
		assertThat(start.until(this.clocks.now())).hasSeconds(15);
	}

	@Test
	void keepsRunningIfItIsReadSeveralTimesPerMicrosecond() {
		Moment start = this.clocks.now();
		for (int i = 0; i < 1000; i++) {
			this.nanos += 11;
			this.clocks.now();
		}
		assertThat(start.until(this.clocks.now())).hasNanos(11_000);
	}

	@Override
	public long nanoTime() {
		return Duration.ofMillis(this.millis).toNanos() + this.nanos;
	}

	@Override
	public long wallMicros() {
		this.millis += this.pauseMillis;
		this.wallMillis += this.pauseMillis;
		this.pauseMillis = 0;
		return this.wallMillis * 1000;
	}

}
