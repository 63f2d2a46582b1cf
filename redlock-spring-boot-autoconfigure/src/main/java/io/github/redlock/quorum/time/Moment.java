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
 * @param steadyNanos the same, plus the time that the monotonic clock has skipped
 */
public record Moment(long nanos, long steadyNanos) {

	public Duration until(Moment later) {
		return Duration.ofNanos(later.steadyNanos - this.steadyNanos);
	}

}
