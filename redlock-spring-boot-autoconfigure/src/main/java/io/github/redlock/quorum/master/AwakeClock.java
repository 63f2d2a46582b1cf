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

package io.github.redlock.quorum.master;

import java.time.Duration;

/**
 * A clock that stands still while this process is paused, for instance by a garbage
 * collection. It must be ticked regularly, and stops when a tick is late by a whole
 * interval. The failure detector of Cassandra discounts local pauses for the same reason:
 * they are not the silence of another server. All times are in nanoseconds.
 */
final class AwakeClock {

	private final long longestGap;

	/** When the last tick was, by the monotonic clock. */
	private long lastTick;

	private long timeAtLastTick;

	AwakeClock(Duration tickInterval) {
		this.longestGap = tickInterval.plus(tickInterval).toNanos();
	}

	/**
	 * Return the time of this clock.
	 * @param now the monotonic clock
	 */
	long at(long now) {
		return this.timeAtLastTick + Math.min(now - this.lastTick, this.longestGap);
	}

	long atLastTick() {
		return this.timeAtLastTick;
	}

	void tick(long now) {
		this.timeAtLastTick = at(now);
		this.lastTick = now;
	}

}
