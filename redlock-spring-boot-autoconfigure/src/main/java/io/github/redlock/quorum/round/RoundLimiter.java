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

import io.github.redlock.quorum.time.Clocks;
import io.github.redlock.quorum.time.EventLoop;
import org.jspecify.annotations.Nullable;

/**
 * Limits the concurrent rounds of this process, so that the masters answer each of them
 * soon, however many callers there are. As with a semaphore, each round needs a
 * {@link Permit}. Further rounds wait, ordered by the time that they pass to
 * {@link #request}.
 * <p>
 * The limit follows the speed of the masters, by additive increase and multiplicative
 * decrease. While rounds wait, it grows with each one that the masters decide within two
 * node timeouts, one for each possible round trip. It shrinks with each one that takes
 * longer.
 * <p>
 * If the process itself cannot keep up, it {@linkplain #sheds sheds} overdue callers.
 */
public final class RoundLimiter {

	private static final int MIN_LIMIT = 16;

	private static final int MAX_LIMIT = 512;

	private static final int DECREASE_DIVISOR = 16;

	/** How many tasks of callers may wait for the event loop before anyone is shed. */
	private static final int TOLERATED_BACKLOG = 512;

	/** How far a caller may be overdue without being shed. */
	private static final Duration TOLERATED_DELAY = Duration.ofSeconds(2);

	/** Of the callers that are overdue by n such steps, about one in n is served. */
	private static final Duration SHEDDING_STEP = Duration.ofMillis(500);

	/** Overdue callers are served in groups, which share their messages. */
	private static final int SHEDDING_GROUP = 64;

	private final long longestRound;

	private final Clocks clocks;

	private final EventLoop loop;

	/** Unlike a heap, a tree touches few elements if most rounds arrive in order. */
	private final NavigableSet<Permit> waiting = new TreeSet<>(
			(one, other) -> Long.signum((one.since != other.since) ? one.since - other.since : one.id - other.id));

	private long nextId;

	private int limit = MIN_LIMIT;

	private int running;

	private long overdueCallers;

	RoundLimiter(Duration nodeTimeout, Clocks clocks, EventLoop loop) {
		this.longestRound = 2 * nodeTimeout.toNanos();
		this.clocks = clocks;
		this.loop = loop;
	}

	/**
	 * Request a permit for one round. It must be released, even if it was never granted.
	 * @param since the time that orders waiting rounds, by the monotonic clock
	 */
	public Permit request(long since) {
		Permit permit = new Permit(since);
		if (this.running < this.limit && this.waiting.isEmpty()) {
			permit.grant();
			this.running++;
		}
		else {
			this.waiting.add(permit);
		}
		return permit;
	}

	/**
	 * Decide whether a caller must give up instead of beginning its first round. Each
	 * round delays the backlog of the event loop, so a long backlog would never shrink if
	 * all overdue callers got one. If none did, callers that retry at once would stay
	 * overdue for good. So the share that is shed grows with the delay.
	 * @param timeLeft the rest of its wait time, which is negative after its end
	 */
	public boolean sheds(Duration timeLeft) {
		// a short backlog, as after a pause of the process, is served soon anyway
		if (this.loop.callerBacklogSize() <= TOLERATED_BACKLOG || timeLeft.compareTo(TOLERATED_DELAY.negated()) > 0) {
			return false;
		}
		long steps = timeLeft.negated().toMillis() / SHEDDING_STEP.toMillis();
		long group = this.overdueCallers++ / SHEDDING_GROUP;
		return group % steps != 0;
	}

	private void adaptLimit(Verdict verdict, long roundNanos) {
		if (roundNanos > this.longestRound) {
			this.limit = Math.max(MIN_LIMIT, this.limit - this.limit / DECREASE_DIVISOR);
		}
		else if (!this.waiting.isEmpty() && verdict != Verdict.NO_QUORUM && verdict != Verdict.ABANDONED) {
			this.limit = Math.min(MAX_LIMIT, this.limit + 1);
		}
	}

	// in later tasks, since rounds that end at once would otherwise exhaust the stack
	private void grantWaitingPermits() {
		while (this.running < this.limit && !this.waiting.isEmpty()) {
			this.running++;
			this.loop.execute(Objects.requireNonNull(this.waiting.pollFirst())::grant);
		}
	}

	public int waiting() {
		return this.waiting.size();
	}

	/**
	 * The right to run one round, once it is granted.
	 */
	public final class Permit {

		private final long id = RoundLimiter.this.nextId++;

		private final CompletableFuture<@Nullable Void> granted = new CompletableFuture<>();

		private long since;

		private long grantedNanos;

		private boolean released;

		private Permit(long since) {
			this.since = since;
		}

		/**
		 * Return a future that completes when the round may begin, unless this permit is
		 * released first.
		 */
		public CompletableFuture<?> granted() {
			return this.granted;
		}

		private void grant() {
			if (!this.released) {
				this.grantedNanos = RoundLimiter.this.clocks.nanoTime();
				this.granted.complete(null);
			}
		}

		public boolean isReleased() {
			return this.released;
		}

		/**
		 * Change the time that orders this permit, if it is still waiting.
		 */
		public void reorder(long since) {
			if (RoundLimiter.this.waiting.remove(this)) {
				this.since = since;
				RoundLimiter.this.waiting.add(this);
			}
		}

		/**
		 * Stop waiting, or make room for another round. Further calls have no effect.
		 * @param verdict how the round has ended, or {@code ABANDONED} if it never began
		 */
		public void release(Verdict verdict) {
			boolean running = !this.released && !RoundLimiter.this.waiting.remove(this);
			this.released = true;
			if (running) {
				RoundLimiter.this.running--;
				try {
					if (this.granted.isDone()) {
						adaptLimit(verdict, RoundLimiter.this.clocks.nanoTime() - this.grantedNanos);
					}
				}
				finally {
					grantWaitingPermits();
				}
			}
		}

	}

}
