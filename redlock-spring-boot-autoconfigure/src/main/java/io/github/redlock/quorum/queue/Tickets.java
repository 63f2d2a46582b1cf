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

import io.github.redlock.quorum.time.Clocks;

/**
 * Issues the tickets by which the masters order the processes that wait for a lock. As
 * with a logical clock, each ticket is greater than all that this process has observed.
 * Otherwise, a process whose clock is slow would overtake the others forever.
 *
 * @see <a href="https://lamport.azurewebsites.net/pubs/time-clocks.pdf">Lamport, Time,
 * Clocks, and the Ordering of Events in a Distributed System</a>
 */
public final class Tickets {

	/** Redis orders tickets as doubles, so a wrong clock must not push them to 2^53. */
	private static final long LATEST_TIME = 1L << 52;

	private final Clocks clocks;

	private long largest;

	public Tickets(Clocks clocks) {
		this.clocks = clocks;
	}

	/**
	 * Issue a ticket.
	 * @return the wall clock in microseconds, or the successor of the largest known
	 * ticket if that is greater
	 */
	long next() {
		this.largest = Math.max(this.largest + 1, Math.min(this.clocks.wallMicros(), LATEST_TIME));
		return this.largest;
	}

	void observe(long ticket) {
		this.largest = Math.max(this.largest, ticket);
	}

}
