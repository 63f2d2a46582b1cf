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

import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;

/**
 * Measures elapsed time, including suspensions of the machine. The monotonic clock misses
 * them, so each {@link Moment} also records what the wall clock and the clocks of the
 * masters have gained on it. The latter is known only once a majority has answered. Gains
 * are never taken back: what has expired by one reading has expired by all later ones,
 * even if a clock is set back. Thread-safe and lock-free.
 */
public final class SteadyClocks {

	/** Some wall clocks advance only in steps of up to 16 ms. */
	private static final long MAX_LAG_NANOS = 20_000_000;

	private final Clocks clocks;

	private final AtomicReference<WallClock> wallClock;

	private final AtomicLong masterGain = new AtomicLong();

	public SteadyClocks(Clocks clocks) {
		this.clocks = clocks;
		this.wallClock = new AtomicReference<>(new WallClock(clocks.wallMicros() * 1000 - clocks.nanoTime(), 0));
	}

	public long nanoTime() {
		return this.clocks.nanoTime();
	}

	/**
	 * Count time that the clocks of the masters have gained. Only they run while a
	 * virtual machine is paused.
	 */
	public void addMasterGain(long micros) {
		this.masterGain.addAndGet(micros * 1000);
	}

	public Moment now() {
		while (true) {
			WallClock known = Objects.requireNonNull(this.wallClock.get());
			// the two readings bound the offset, even if this process pauses in between
			long before = nanoTime();
			long wall = this.clocks.wallMicros() * 1000;
			long after = nanoTime();
			WallClock updated = known.withOffsetBetween(wall - after, wall - before);
			if (this.wallClock.compareAndSet(known, updated)) {
				return new Moment(after, updated.gain, this.masterGain.get());
			}
		}
	}

	/**
	 * The wall clock compared with the monotonic clock.
	 *
	 * @param offset the former less the latter, in nanoseconds
	 * @param gain the sum of all increases of the offset
	 */
	private record WallClock(long offset, long gain) {

		WallClock withOffsetBetween(long min, long max) {
			long increase = min - this.offset;
			if (increase > 0) {
				return new WallClock(min, this.gain + increase);
			}
			// if it was set back, that must not hide the next suspension
			return (max - this.offset < -MAX_LAG_NANOS) ? new WallClock(min, this.gain) : this;
		}

	}

}
