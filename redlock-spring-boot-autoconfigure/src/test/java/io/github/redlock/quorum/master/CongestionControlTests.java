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

import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests for {@link CongestionControl}.
 */
class CongestionControlTests {

	private static final int FULL = RequestQueue.MAX_KEYS_PER_MESSAGE;

	private final CongestionControl control = new CongestionControl(Duration.ofMillis(50));

	@Test
	void halvesMessagesIfOtherProcessesWouldTimeOutBehindThem() {
		this.control.answered(FULL, 0, millis(30), millis(60));
		assertThat(this.control.nonUrgentKeyLimit()).isEqualTo(FULL / 2);
	}

	@Test
	void halvesMessagesAgainOnlyIfShorterOnesAreLateToo() {
		this.control.late(0, millis(50));
		this.control.late(millis(49), millis(99));
		assertThat(this.control.nonUrgentKeyLimit()).isEqualTo(FULL / 2);
		this.control.late(millis(50), millis(100));
		assertThat(this.control.nonUrgentKeyLimit()).isEqualTo(FULL / 4);
	}

	@Test
	void halvesMessagesEvenIfTheMonotonicClockIsNegative() {
		this.control.late(millis(-100), millis(-50));
		assertThat(this.control.nonUrgentKeyLimit()).isEqualTo(FULL / 2);
	}

	@Test
	void keepsTheSizeForADistantMasterThatAnswersInTime() {
		this.control.answered(FULL, 0, 0, millis(45));
		assertThat(this.control.nonUrgentKeyLimit()).isEqualTo(FULL);
	}

	private static long millis(long millis) {
		return Duration.ofMillis(millis).toNanos();
	}

}
