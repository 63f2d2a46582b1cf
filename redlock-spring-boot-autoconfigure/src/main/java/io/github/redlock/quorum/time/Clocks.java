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

import java.time.Instant;
import java.time.temporal.ChronoUnit;

/**
 * The monotonic clock and the wall clock of this process. The monotonic clock cannot be
 * set, but may stop while the machine is suspended. The wall clock usually keeps running,
 * but can be set.
 *
 * @since 0.1.0
 */
public interface Clocks {

	/**
	 * Return the monotonic clock.
	 * @return nanoseconds since an arbitrary origin
	 */
	long nanoTime();

	/**
	 * Return the wall clock.
	 * @return microseconds since the epoch
	 */
	long wallMicros();

	static Clocks system() {
		return new Clocks() {

			@Override
			public long nanoTime() {
				return System.nanoTime();
			}

			@Override
			public long wallMicros() {
				return ChronoUnit.MICROS.between(Instant.EPOCH, Instant.now());
			}

		};
	}

}
