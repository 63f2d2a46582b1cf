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
 * Clocks whose {@link #now()} never goes back: if the wall clock is set back, its reading
 * continues with the monotonic clock. What has expired by one reading has therefore
 * expired by all later ones. Thread-safe.
 */
public final class SteadyClocks implements Clocks {

	/** Some wall clocks advance only in steps of up to 16 ms. */
	private static final long MAX_LAG_MICROS = 20_000;

	private final Clocks clocks;

	/** The time of the last reading. Guarded by this. */
	private long micros;

	/** Converts the wall clock to that time, unless it was set back. Guarded by this. */
	private long wallOffset;

	/** The last reading of the monotonic clock. Guarded by this. */
	private long lastNanos;

	/**
	 * The time at that moment. This process may have been paused before it read the wall
	 * clock. Guarded by this.
	 */
	private long microsAtLastNanos;

	public SteadyClocks(Clocks clocks) {
		this.clocks = clocks;
		this.lastNanos = clocks.nanoTime();
		this.wallOffset = -clocks.wallMicros();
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
	 * Count time during which neither clock was running, since the virtual machine was
	 * paused.
	 */
	public synchronized void advance(long micros) {
		this.micros += micros;
		this.wallOffset += micros;
	}

	@Override
	public synchronized Moment now() {
		Moment now = this.clocks.now();
		// rounding the difference would lose up to a microsecond with each reading
		long elapsed = Math.floorDiv(now.nanos(), 1000) - Math.floorDiv(this.lastNanos, 1000);
		this.lastNanos = now.nanos();
		this.microsAtLastNanos = Math.max(this.micros, this.microsAtLastNanos + elapsed);
		if (this.microsAtLastNanos - (now.wallMicros() + this.wallOffset) > MAX_LAG_MICROS) {
			this.wallOffset = this.microsAtLastNanos - now.wallMicros();
		}
		this.micros = Math.max(this.microsAtLastNanos, now.wallMicros() + this.wallOffset);
		return new Moment(now.nanos(), this.micros);
	}

}
