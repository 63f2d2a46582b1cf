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

package io.github.redlock.quorum.queue;

import java.util.function.LongSupplier;

/**
 * Issues the tickets by which the masters order the processes that wait for a lock. They
 * come from a hybrid logical clock: a ticket is the time on which the masters agree, but
 * greater than all tickets that this process has observed. Otherwise, a process that
 * underestimates this time would overtake the others forever.
 *
 * @see <a href="https://doi.org/10.1007/978-3-319-14472-6_2">Kulkarni et al., Logical
 * Physical Clocks</a>
 */
public final class Tickets {

	private final LongSupplier time;

	private long largest;

	/**
	 * Create the clock.
	 * @param time returns microseconds since the epoch, or zero if the time is unknown
	 */
	public Tickets(LongSupplier time) {
		this.time = time;
	}

	long next() {
		this.largest = Math.max(this.largest + 1, this.time.getAsLong());
		return this.largest;
	}

	void observe(long ticket) {
		this.largest = Math.max(this.largest, ticket);
	}

}
