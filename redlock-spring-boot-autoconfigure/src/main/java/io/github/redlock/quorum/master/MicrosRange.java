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

/**
 * A time difference that is known within bounds.
 *
 * @param min the lower bound in microseconds
 * @param max the upper bound in microseconds
 * @since 0.1.0
 */
public record MicrosRange(long min, long max) {

	/** No difference. */
	public static final MicrosRange ZERO = new MicrosRange(0, 0);

	public boolean contains(long micros) {
		return this.min <= micros && micros <= this.max;
	}

	/**
	 * Return whether a value is within this range, or between it and zero.
	 */
	public boolean reaches(long micros) {
		return -backward() <= micros && micros <= forward();
	}

	public boolean overlaps(MicrosRange other) {
		return this.min <= other.max && other.min <= this.max;
	}

	public MicrosRange widen(long micros) {
		return new MicrosRange(this.min - micros, this.max + micros);
	}

	MicrosRange plus(MicrosRange other) {
		return new MicrosRange(this.min + other.min, this.max + other.max);
	}

	MicrosRange minus(MicrosRange other) {
		return new MicrosRange(this.min - other.max, this.max - other.min);
	}

	/**
	 * Return the distance to another range.
	 * @return positive if it is above, negative if it is below, zero if both overlap
	 */
	long gapTo(MicrosRange other) {
		return (other.min > this.max) ? other.min - this.max : Math.min(0, other.max - this.min);
	}

	/**
	 * Return the part of this range within another one.
	 * @return the common part, or the closest bound of the other range if there is none
	 */
	public MicrosRange clampTo(MicrosRange other) {
		return new MicrosRange(other.clamp(this.min), other.clamp(this.max));
	}

	private long clamp(long micros) {
		return Math.max(this.min, Math.min(this.max, micros));
	}

	long magnitude() {
		return Math.max(forward(), backward());
	}

	/**
	 * Return how far this range extends above zero.
	 */
	long forward() {
		return Math.max(0, this.max);
	}

	/**
	 * Return how far this range extends below zero, as a positive number.
	 */
	long backward() {
		return Math.max(0, -this.min);
	}

	public long middle() {
		return this.min + (this.max - this.min) / 2;
	}

}
