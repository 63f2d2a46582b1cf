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
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;

import io.github.redlock.quorum.time.Clocks;
import io.github.redlock.quorum.time.EventLoop;
import io.github.redlock.quorum.time.Futures;
import io.github.redlock.quorum.time.Timer;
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
	 * @return a handle to cancel the round and its timeout until it begins
	 */
	public Timer.Cancellable begin(long since, Supplier<CompletionStage<Verdict>> round, Duration timeout,
			Runnable onTimeout) {
		if (this.running < this.limit && this.waiting.isEmpty()) {
			this.running++;
			run(round);
			return Timer.Cancellable.NONE;
		}
		AtomicBoolean cancelled = new AtomicBoolean();
		WaitingRound next = new WaitingRound(since, this.nextId++,
				() -> cancelled.get() ? CompletableFuture.completedStage(Verdict.ABANDONED) : round.get(),
				this.loop.scheduleForCaller(onTimeout, timeout));
		this.waiting.add(next);
		return () -> {
			cancelled.set(true);
			next.timeout.cancel();
			this.waiting.remove(next);
		};
	}

	private void run(Supplier<CompletionStage<Verdict>> round) {
		long start = this.clocks.nanoTime();
		// also ends a round that cannot even begin
		Futures.done()
			.thenCompose((begun) -> round.get())
			.whenComplete((verdict, failure) -> ended(verdict, this.clocks.nanoTime() - start));
	}

	private void ended(@Nullable Verdict verdict, long nanos) {
		this.running--;
		if (nanos > this.longestRound) {
			this.limit = Math.max(MIN_LIMIT, this.limit - this.limit / DECREASE_DIVISOR);
		}
		else if (!this.waiting.isEmpty() && verdict != Verdict.NO_QUORUM && verdict != Verdict.ABANDONED) {
			this.limit = Math.min(MAX_LIMIT, this.limit + 1);
		}
		while (this.running < this.limit && !this.waiting.isEmpty()) {
			WaitingRound first = Objects.requireNonNull(this.waiting.pollFirst());
			first.timeout.cancel();
			this.running++;
			this.loop.execute(() -> run(first.round));
		}
	}

	public int waiting() {
		return this.waiting.size();
	}

	private record WaitingRound(long since, long id, Supplier<CompletionStage<Verdict>> round,
			Timer.Cancellable timeout) {

	}

}
