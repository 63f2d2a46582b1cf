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

package io.github.redlock.support;

import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests for {@link LossInterrupt}.
 */
class LossInterruptTests {

	@AfterEach
	void clear() {
		Thread.interrupted();
	}

	@Test
	void neverInterruptsAThreadAfterItsMethodHasEnded() throws Exception {
		ExecutorService losing = Executors.newSingleThreadExecutor();
		int hits = 0;
		for (int i = 0; i < 20_000; i++) {
			LossInterrupt interrupt = LossInterrupt.begin();
			Future<?> loss = losing.submit(interrupt::interrupt);
			spin(i % 200);
			interrupt.end();
			hits += interrupt.isSent() ? 1 : 0;
			assertThat(Thread.currentThread().isInterrupted()).isFalse();
			spinUntilDone(loss);
			assertThat(Thread.currentThread().isInterrupted()).isFalse();
		}
		losing.shutdown();
		assertThat(losing.awaitTermination(5, TimeUnit.SECONDS)).isTrue();
		assertThat(hits).isPositive().isLessThan(20_000);
	}

	@Test
	void lockThatEndsDoesNotEraseTheSimultaneousLossOfAnother() {
		ExecutorService losing = Executors.newSingleThreadExecutor();
		for (int i = 0; i < 20_000; i++) {
			LossInterrupt first = LossInterrupt.begin();
			LossInterrupt second = LossInterrupt.begin();
			first.interrupt();
			Future<?> loss = losing.submit(second::interrupt);
			spin(i % 200);
			first.end();
			spinUntilDone(loss);
			assertThat(Thread.currentThread().isInterrupted()).isTrue();
			second.end();
			assertThat(Thread.currentThread().isInterrupted()).isFalse();
		}
		losing.shutdown();
	}

	private static void spin(int times) {
		for (int i = 0; i < times; i++) {
			Thread.onSpinWait();
		}
	}

	// blocking would clear the interrupt flag
	private static void spinUntilDone(Future<?> task) {
		while (!task.isDone()) {
			Thread.yield();
		}
	}

	@Test
	void preservesAnInterruptFromElsewhere() {
		LossInterrupt interrupt = LossInterrupt.begin();
		Thread.currentThread().interrupt();
		interrupt.interrupt();
		assertThat(interrupt.isSent()).isFalse();
		interrupt.end();
		assertThat(Thread.interrupted()).isTrue();
	}

	@Test
	void leavesTheThreadInterruptedIfTheOuterMethodHasLostItsLeaseToo() {
		LossInterrupt outer = LossInterrupt.begin();
		LossInterrupt inner = LossInterrupt.begin();
		inner.interrupt();
		outer.interrupt();
		assertThat(Thread.interrupted()).isTrue();
		inner.end();
		assertThat(Thread.currentThread().isInterrupted()).isTrue();
		outer.end();
		assertThat(Thread.currentThread().isInterrupted()).isFalse();
	}

	@Test
	void lostLockThatIsNeverUnlockedDoesNotAffectLaterWork() {
		LossInterrupt forgotten = LossInterrupt.begin();
		forgotten.interrupt();
		assertThat(Thread.interrupted()).isTrue();
		LossInterrupt later = LossInterrupt.begin();
		later.interrupt();
		later.end();
		assertThat(Thread.interrupted()).isFalse();
		preservesAnInterruptFromElsewhere();
		forgotten.end();
	}

	@Test
	void repeatsAnInterruptThatWasPendingWhenTheInnerMethodBegan() {
		LossInterrupt outer = LossInterrupt.begin();
		outer.interrupt();
		LossInterrupt inner = LossInterrupt.begin();
		inner.interrupt();
		assertThat(Thread.interrupted()).isTrue();
		assertThat(inner.isSent()).isTrue();
		inner.end();
		assertThat(Thread.currentThread().isInterrupted()).isTrue();
		outer.end();
	}

	@Test
	void preservesTheInterruptOfAnEarlierLoss() {
		LossInterrupt earlier = LossInterrupt.begin();
		earlier.interrupt();
		LossInterrupt later = LossInterrupt.begin();
		later.interrupt();
		later.end();
		assertThat(Thread.currentThread().isInterrupted()).isTrue();
		earlier.end();
		assertThat(Thread.currentThread().isInterrupted()).isFalse();
	}

	@Test
	void interruptsTheOuterMethodOnlyOnce() {
		LossInterrupt outer = LossInterrupt.begin();
		outer.interrupt();
		assertThat(Thread.interrupted()).isTrue();
		LossInterrupt inner = LossInterrupt.begin();
		inner.end();
		assertThat(Thread.currentThread().isInterrupted()).isFalse();
		outer.end();
	}

}
