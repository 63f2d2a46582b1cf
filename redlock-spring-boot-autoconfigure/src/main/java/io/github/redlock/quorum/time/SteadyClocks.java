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

/**
 * Measures elapsed time, including suspensions of the machine. The monotonic clock misses
 * them, so each {@link Moment} also records what the wall clock and the clocks of the
 * masters have gained on it. The latter is known only once a majority has answered. Gains
 * are never taken back: what has expired by one reading has expired by all later ones,
 * even if a clock is set back. Thread-safe.
 */
public final class SteadyClocks implements Clocks {

	/** Some wall clocks advance only in steps of up to 16 ms. */
	private static final long MAX_LAG_NANOS = 20_000_000;

	private final Clocks clocks;

	/** The wall clock less the monotonic clock, in nanoseconds. Guarded by this. */
	private long offset;

	/** Guarded by this. */
	private long wallGain;

	/** Guarded by this. */
	private long masterGain;

	public SteadyClocks(Clocks clocks) {
		this.clocks = clocks;
		this.offset = clocks.wallMicros() * 1000 - clocks.nanoTime();
	}

	@Override
	public long nanoTime() {
		return this.clocks.nanoTime();
	}

	/**
	 * Return the unadjusted wall clock, which can be set back.
	 */
	@Override
	public long wallMicros() {
		return this.clocks.wallMicros();
	}

	/**
	 * Count time that the clocks of the masters have gained. Only they run while a
	 * virtual machine is paused.
	 */
	public synchronized void addMasterGain(long micros) {
		this.masterGain += micros * 1000;
	}

	public synchronized Moment now() {
		// the two readings bound the offset, even if this process pauses in between
		long before = nanoTime();
		long wall = wallMicros() * 1000;
		long after = nanoTime();
		long gain = wall - after - this.offset;
		if (gain > 0) {
			this.wallGain += gain;
			this.offset += gain;
		}
		else if (wall - before - this.offset < -MAX_LAG_NANOS) {
			// it was set back, which must not hide the next suspension
			this.offset = wall - after;
		}
		return new Moment(after, this.wallGain, this.masterGain);
	}

}
