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
import java.util.concurrent.TimeUnit;

/**
 * Fast arithmetic for durations, used several times for every lock. {@link Duration}
 * itself multiplies and divides with {@code BigDecimal}, which is slow.
 */
public final class Durations {

	private static final long NANOS_PER_SECOND = TimeUnit.SECONDS.toNanos(1);

	private Durations() {
	}

	/**
	 * Divide a duration, rounding towards zero.
	 * @param divisor the divisor, which is positive
	 */
	public static Duration divide(Duration duration, int divisor) {
		long rest = duration.getSeconds() % divisor;
		return Duration.ofSeconds(duration.getSeconds() / divisor,
				(rest * NANOS_PER_SECOND + duration.getNano()) / divisor);
	}

	public static Duration multiply(Duration duration, int factor) {
		return Duration.ofSeconds(Math.multiplyExact(duration.getSeconds(), factor),
				(long) duration.getNano() * factor);
	}

	public static Duration min(Duration one, Duration other) {
		return (other.compareTo(one) < 0) ? other : one;
	}

	public static Duration max(Duration one, Duration other) {
		return (other.compareTo(one) > 0) ? other : one;
	}

}
