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
import java.util.NavigableSet;
import java.util.Objects;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

import io.github.redlock.quorum.time.Clocks;
import io.github.redlock.quorum.time.EventLoop;
import io.github.redlock.quorum.time.Timer;
import io.github.redlock.support.Futures;
import org.jspecify.annotations.Nullable;

/**
 * Limits the concurrent rounds of this process, so that the masters answer each of them
 * soon, however many callers there are. Further rounds wait in the order of their times.
 * <p>
 * The limit follows the speed of the masters, by additive increase and multiplicative
 * decrease. While rounds wait, it grows with each one that the masters decide within two
 * node timeouts, one for each possible round trip. It shrinks with each one that takes
 * longer.
 */
public final class RoundLimiter {

	private static final int MIN_LIMIT = 16;

	private static final int MAX_LIMIT = 512;

	private static final int DECREASE_DIVISOR = 16;

	private final long longestRound;

	private final Clocks clocks;

	private final EventLoop loop;

	/** Unlike a heap, a tree touches few elements if most rounds arrive in order. */
	private final NavigableSet<WaitingRound> waiting = new TreeSet<>(
			(one, other) -> Long.signum((one.since != other.since) ? one.since - other.since : one.id - other.id));

	private long nextId;

	private int limit = MIN_LIMIT;

	private int running;

	RoundLimiter(Duration nodeTimeout, Clocks clocks, EventLoop loop) {
		this.longestRound = 2 * nodeTimeout.toNanos();
		this.clocks = clocks;
		this.loop = loop;
	}

	/**
	 * Begin a round, now or later.
	 * @param since the time that orders waiting rounds, by the monotonic clock
	 * @param round begins the round, and returns a future of its verdict
	 * @param timeout how long the round may wait
	 * @param onTimeout runs if the round has not begun by then; it should cancel the
	 * round
	 * @return the waiting round, or {@code null} if it has begun at once
	 */
	public @Nullable WaitingRound begin(long since, Supplier<CompletionStage<Verdict>> round, Duration timeout,
			Runnable onTimeout) {
		if (this.running < this.limit && this.waiting.isEmpty()) {
			this.running++;
			run(round);
			return null;
		}
		WaitingRound next = new WaitingRound(since, round, this.loop.scheduleForCaller(onTimeout, timeout));
		this.waiting.add(next);
		return next;
	}

	private void run(Supplier<CompletionStage<Verdict>> round) {
		long start = this.clocks.nanoTime();
		// also ends a round that cannot even begin
		Futures.done()
			.thenCompose((begun) -> round.get())
			.whenComplete((verdict, failure) -> ended(verdict, start))
			.exceptionally(EventLoop::logFailure);
	}

	private void ended(@Nullable Verdict verdict, long start) {
		this.running--;
		if (this.clocks.nanoTime() - start > this.longestRound) {
			this.limit = Math.max(MIN_LIMIT, this.limit - this.limit / DECREASE_DIVISOR);
		}
		else if (!this.waiting.isEmpty() && verdict != Verdict.NO_QUORUM && verdict != Verdict.ABANDONED) {
			this.limit = Math.min(MAX_LIMIT, this.limit + 1);
		}
		while (this.running < this.limit && !this.waiting.isEmpty()) {
			WaitingRound first = Objects.requireNonNull(this.waiting.pollFirst());
			first.timeout.cancel();
			this.running++;
			this.loop.execute(() -> run(first::begin));
		}
	}

	public int waiting() {
		return this.waiting.size();
	}

	/**
	 * A round that has to wait. Once it has begun, its methods have no effect.
	 */
	public final class WaitingRound {

		private final long id = RoundLimiter.this.nextId++;

		private final Supplier<CompletionStage<Verdict>> round;

		private final Timer.Cancellable timeout;

		private long since;

		private boolean cancelled;

		private WaitingRound(long since, Supplier<CompletionStage<Verdict>> round, Timer.Cancellable timeout) {
			this.since = since;
			this.round = round;
			this.timeout = timeout;
		}

		/**
		 * Move this round to the place of one that has been waiting since another time.
		 */
		public void reorder(long since) {
			if (RoundLimiter.this.waiting.remove(this)) {
				this.since = since;
				RoundLimiter.this.waiting.add(this);
			}
		}

		public void cancel() {
			this.cancelled = true;
			this.timeout.cancel();
			RoundLimiter.this.waiting.remove(this);
		}

		private CompletionStage<Verdict> begin() {
			return this.cancelled ? CompletableFuture.completedStage(Verdict.ABANDONED) : this.round.get();
		}

	}

}
