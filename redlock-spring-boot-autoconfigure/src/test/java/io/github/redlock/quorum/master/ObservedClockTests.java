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
import java.util.concurrent.TimeUnit;

import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests for {@link ObservedClock}.
 */
class ObservedClockTests {

	private static final long EPOCH = 1_700_000_000_000_000L;

	private final ObservedClock clock = new ObservedClock();

	@Test
	void reportsNoStepWhileTheRatesAreNearlyEqual() {
		for (int second = 0; second < 1000; second++) {
			reply(1000 * second, 5, 1000 * second * 1.009);
		}
		assertThat(this.clock.step()).isZero();
	}

	@Test
	void reportsNoStepIfAReplyIsLate() {
		reply(0, 1, 0);
		reply(100, 5000, 101);
		reply(5200, 1, 5200);
		reply(5300, 5000, 10_299);
		assertThat(this.clock.step()).isZero();
	}

	@Test
	void allowsForTheDriftWhileAMasterHangs() {
		reply(0, 1, 0);
		reply(100, 6000, 6100 * 1.009);
		assertThat(this.clock.isExplainedBy(MicrosRange.ZERO)).isTrue();
	}

	@Test
	void detectsAStepAfterManyLateReplies() {
		reply(0, 1, 0);
		for (int sent = 10; sent <= 200; sent += 10) {
			reply(sent, 6000 - sent, 6000);
		}
		reply(6001, 1, 6001 + 200);
		assertThat(this.clock.step()).isGreaterThan(Duration.ofMillis(100));
	}

	@Test
	void reportsTheSizeOfAStep() {
		reply(0, 1, 0);
		reply(100, 1, 10_100);
		assertThat(this.clock.step()).isBetween(Duration.ofMillis(9995), Duration.ofMillis(10_000));
		this.clock.accept();
		reply(200, 1, 10_200);
		assertThat(this.clock.step()).isZero();
		reply(300, 1, -3_600_000);
		assertThat(this.clock.step()).isBetween(Duration.ofMillis(-3_610_300), Duration.ofMillis(-3_610_290));
	}

	@Test
	void detectsAStepEvenIfTheNextReplyIsReadLate() {
		reply(0, 1, 0);
		reply(100, 120, 221);
		assertThat(this.clock.step()).isZero();
		reply(230, 1, 350);
		assertThat(this.clock.step()).isGreaterThan(Duration.ofMillis(100));
	}

	@Test
	void detectsManySmallSteps() {
		reply(0, 1, 0);
		for (int i = 1; i <= 20; i++) {
			reply(10 * i, 0.1, 11.5 * i);
		}
		assertThat(this.clock.step()).isPositive();
	}

	@Test
	void remembersAStepThatWasReverted() {
		reply(0, 1, 0);
		reply(100, 1, 10_100);
		reply(200, 1, 200);
		assertThat(this.clock.step()).isNotEqualTo(Duration.ZERO);
	}

	@Test
	void excludesASuspensionFromTheReportedStep() {
		MicrosRange suspension = new MicrosRange(599_999_000, 600_001_000);
		reply(0, 1, 0);
		reply(100, 1, 100);
		assertThat(this.clock.stepBeyond(suspension)).isBetween(Duration.ofMillis(-600_010),
				Duration.ofMillis(-599_990));
		reply(200, 1, 570_200);
		assertThat(this.clock.stepBeyond(suspension)).isBetween(Duration.ofMillis(-30_010), Duration.ofMillis(-29_990));
	}

	@Test
	void detectsOnlyALargeStepAfterAnHourWithoutReplies() {
		reply(0, 1, 0);
		reply(3_600_000, 1, 3_600_000 + 30_000);
		assertThat(this.clock.step()).isZero();
		reply(7_200_000, 1, 7_200_000 + 100_000);
		assertThat(this.clock.step()).isPositive();
	}

	@Test
	void returnsTheTimeOfAMasterThatHasRecentlyReplied() {
		assertThat(this.clock.at(0)).isNull();
		reply(0, 2, 1);
		// less half of the possible drift during the round trip
		assertThat(this.clock.at(TimeUnit.SECONDS.toNanos(1))).isEqualTo(EPOCH + 1_000_000 - 10);
		assertThat(this.clock.at(TimeUnit.SECONDS.toNanos(61))).isNull();
	}

	private void reply(double sentMillis, double roundTripMillis, double timeMillis) {
		this.clock.replied((long) (sentMillis * 1e6), (long) ((sentMillis + roundTripMillis) * 1e6),
				EPOCH + (long) (timeMillis * 1000));
	}

}
