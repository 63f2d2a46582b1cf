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

package io.github.redlock.quorum.round;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;

import io.github.redlock.quorum.round.RoundLimiter.Permit;
import io.github.redlock.quorum.time.EventLoop;
import io.github.redlock.quorum.time.VirtualTime;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests for {@link RoundLimiter}.
 */
class RoundLimiterTests {

	private static final int LOWEST_LIMIT = 16;

	private final VirtualTime time = new VirtualTime();

	private final EventLoop loop = new EventLoop(Runnable::run, this.time, () -> 0);

	private final RoundLimiter limiter = new RoundLimiter(Duration.ofMillis(50), this.time, this.loop);

	private final List<Permit> running = new ArrayList<>();

	private final List<Long> begun = new ArrayList<>();

	@Test
	void startsRoundsInOrderOfArrival() {
		for (long i = 0; i < LOWEST_LIMIT; i++) {
			begin(i);
		}
		assertThat(this.begun).hasSize(LOWEST_LIMIT);
		begin(300);
		begin(200);
		assertThat(this.begun).hasSize(LOWEST_LIMIT);
		assertThat(this.limiter.waiting()).isEqualTo(2);
		end(1);
		assertThat(this.begun).endsWith(200L, 300L);
	}

	@Test
	void limitFollowsTheSpeedOfTheMasters() {
		for (long i = 0; i < 2000; i++) {
			begin(i);
		}
		end(100);
		int fast = this.running.size();
		assertThat(fast).isGreaterThan(LOWEST_LIMIT + 50);
		this.time.run(Duration.ofSeconds(1));
		end(fast);
		assertThat(this.running).hasSizeLessThan(fast / 2);
	}

	@Test
	void roundsThatEndAtOnceDoNotExhaustTheStack() {
		for (long i = 0; i < LOWEST_LIMIT; i++) {
			begin(i);
		}
		AtomicInteger ended = new AtomicInteger();
		int many = 100_000;
		for (int i = 0; i < many; i++) {
			Permit permit = this.limiter.request(100);
			permit.granted().thenRun(() -> {
				ended.incrementAndGet();
				permit.release(Verdict.WON);
			});
		}
		end(1);
		assertThat(ended).hasValue(many);
	}

	@Test
	void permitThatIsReleasedTwiceMakesRoomForOneRound() {
		for (long i = 0; i < LOWEST_LIMIT + 3; i++) {
			begin(i);
		}
		Permit permit = this.running.get(0);
		permit.release(Verdict.NO_QUORUM);
		permit.release(Verdict.ABANDONED);
		assertThat(this.limiter.waiting()).isEqualTo(2);
	}

	@Test
	void forgetsARoundThatIsCancelled() {
		for (long i = 0; i < LOWEST_LIMIT; i++) {
			begin(i);
		}
		begin(100).release(Verdict.ABANDONED);
		begin(200);
		assertThat(this.limiter.waiting()).isOne();
		end(1);
		assertThat(this.begun).doesNotContain(100L);
	}

	@Test
	void skipsARoundThatIsCancelledJustBeforeItBegins() {
		for (long i = 0; i < LOWEST_LIMIT; i++) {
			begin(i);
		}
		Permit round = begin(100);
		this.loop.execute(() -> {
			end(1);
			round.release(Verdict.ABANDONED);
		});
		begin(200);
		begin(300);
		assertThat(this.begun).doesNotContain(100L).endsWith(200L, 300L);
	}

	@Test
	void reorderedRoundOvertakesLaterOnesAndBeginsOnlyOnce() {
		for (long i = 0; i < LOWEST_LIMIT; i++) {
			begin(i);
		}
		begin(200);
		Permit poll = begin(300);
		poll.reorder(100);
		end(1);
		poll.reorder(100);
		end(1);
		assertThat(this.begun).endsWith(300L, 200L).doesNotHaveDuplicates();
	}

	private Permit begin(long since) {
		Permit permit = this.limiter.request(since);
		permit.granted().thenRun(() -> {
			this.begun.add(since);
			this.running.add(permit);
		});
		return permit;
	}

	private void end(int rounds) {
		for (int i = 0; i < rounds; i++) {
			this.running.remove(0).release(Verdict.WON);
		}
	}

}
