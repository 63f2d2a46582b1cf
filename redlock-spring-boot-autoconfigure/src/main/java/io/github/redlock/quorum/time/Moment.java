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

/**
 * A point in time, read from {@link SteadyClocks}.
 *
 * @param nanos the monotonic clock, in nanoseconds
 * @param wallGain how much the wall clock has gained on it so far, in nanoseconds
 * @param masterGain an upper estimate of what the clocks of the masters have gained
 */
public record Moment(long nanos, long wallGain, long masterGain) {

	/**
	 * Return the elapsed time, including both gains. A suspension that both show counts
	 * twice, which is safe: they might as well show two separate events.
	 */
	public Duration until(Moment later) {
		return Duration.ofNanos(later.total() - total());
	}

	private long total() {
		return this.nanos + this.wallGain + this.masterGain;
	}

}
