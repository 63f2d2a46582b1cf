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

import java.lang.System.Logger.Level;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.stream.IntStream;

import io.github.redlock.quorum.master.AcquireReply;
import io.github.redlock.quorum.master.LockNode;
import io.github.redlock.quorum.master.Master;
import io.github.redlock.quorum.master.MasterObserver;
import io.github.redlock.quorum.master.OutageLogger;
import io.github.redlock.quorum.time.Clocks;
import io.github.redlock.quorum.time.EventLoop;
import io.github.redlock.quorum.time.SteadyClocks;
import org.jspecify.annotations.Nullable;

/**
 * The masters, with everything that is needed to ask a majority of them.
 *
 * @param masters all configured masters
 * @param majority how many masters must agree, however many are reachable
 * @param settings the timeouts and the back-off
 * @param clocks the clocks of this process, whose moments never go back
 * @param loop runs the engine
 * @param limiter limits the concurrent rounds
 * @param acquisitionLogger logs failures of acquisitions
 * @param renewalLogger logs those of renewals, which may work while acquisitions do not
 * @param releaseLogger logs those of releases, which are the least urgent
 */
public record Quorum(List<Master> masters, int majority, QuorumSettings settings, SteadyClocks clocks, EventLoop loop,
		RoundLimiter limiter, OutageLogger acquisitionLogger, OutageLogger renewalLogger, OutageLogger releaseLogger) {

	/**
	 * Create a quorum.
	 * @param nodes all configured masters, reachable or not
	 * @throws IllegalArgumentException if there are no nodes
	 */
	public static Quorum of(List<? extends LockNode> nodes, QuorumSettings settings, Clocks clocks, EventLoop loop,
			MasterObserver observer) {
		if (nodes.isEmpty()) {
			throw new IllegalArgumentException("'nodes' must not be empty: there is no master to ask");
		}
		RoundLimiter limiter = new RoundLimiter(settings.nodeTimeout(), clocks, loop);
		List<Master> masters = IntStream.range(0, nodes.size())
			.mapToObj((index) -> new Master(index, nodes.get(index), settings.nodeTimeout(), clocks, loop, observer))
			.toList();
		Quorum quorum = new Quorum(masters, QuorumSettings.majorityOf(nodes.size()), settings, new SteadyClocks(clocks),
				loop, limiter, new OutageLogger(clocks, Level.INFO, "the quorum recovers", "The quorum has recovered"),
				new OutageLogger(clocks, Level.INFO, "locks are renewed again", "Locks are renewed again"),
				new OutageLogger(clocks, Level.DEBUG, "locks are released again", "Locks are released again"));
		nodes.forEach((node) -> node.setAgreedTime(quorum::agreedTime));
		return quorum;
	}

	public int size() {
		return this.masters.size();
	}

	/**
	 * Ask all masters, and wait for each of them.
	 * @param callback receives all replies, and again after each one that arrives late
	 */
	void askAll(BiConsumer<Master, Consumer<AcquireReply>> question, Consumer<Replies> callback) {
		Replies replies = new Replies(this);
		this.masters.forEach((master) -> question.accept(master, (reply) -> {
			replies.set(master, reply);
			if (replies.missing() == 0) {
				callback.accept(replies);
			}
		}));
	}

	/**
	 * Return the time on which the masters agree, which no minority can set.
	 * @return microseconds since the epoch, or zero unless the clocks of a majority are
	 * known and close to each other
	 */
	public long agreedTime() {
		List<Long> times = times(this.clocks.nanoTime());
		long trusted = trustedTime(times);
		times.removeIf((time) -> !isClose(time - trusted));
		return (times.size() >= this.majority) ? trusted : 0;
	}

	/**
	 * Return how far the clock of a master is ahead of the others.
	 * @return the difference, negative if it is behind, or {@code null} until it and a
	 * majority have replied
	 */
	@Nullable Duration clockAhead(Master master) {
		long now = this.clocks.nanoTime();
		Long time = master.votingRight().clock().at(now);
		long trusted = trustedTime(times(now));
		return (time != null && trusted != 0) ? Duration.of(time - trusted, ChronoUnit.MICROS) : null;
	}

	/**
	 * Return by how much the clocks of the masters differ.
	 * @return the difference between the first and the last one, of those that are known
	 */
	public Duration clockDifference() {
		List<Long> times = times(this.clocks.nanoTime());
		return times.isEmpty() ? Duration.ZERO : Duration.of(times.getLast() - times.getFirst(), ChronoUnit.MICROS);
	}

	/**
	 * Describe the clock of a master if it is wrong.
	 * @return the description, or {@code null} if it is close enough to the others
	 */
	@Nullable String describeWrongClock(Master master) {
		Duration ahead = clockAhead(master);
		if (ahead != null && agreedTime() == 0) {
			return "the clocks of the masters differ by " + clockDifference().toMillis() + " ms";
		}
		if (ahead == null || isClose(TimeUnit.MICROSECONDS.convert(ahead))) {
			return null;
		}
		return "its clock is %d ms %s the others".formatted(ahead.abs().toMillis(),
				ahead.isNegative() ? "behind" : "ahead of");
	}

	// a quarter each way, so two processes disagree by half the maximum lease at most
	private boolean isClose(long micros) {
		return Math.abs(micros) <= TimeUnit.MICROSECONDS.convert(this.settings.maxLease()) / 4;
	}

	private List<Long> times(long now) {
		List<Long> times = new ArrayList<>(size());
		for (Master master : this.masters) {
			Long time = master.votingRight().clock().at(now);
			if (time != null) {
				times.add(time);
			}
		}
		Collections.sort(times);
		return times;
	}

	// the median if all clocks are known; the latest minority is skipped: it may be ahead
	private long trustedTime(List<Long> times) {
		return (times.size() >= this.majority) ? times.get(times.size() - 1 - (size() - this.majority)) : 0;
	}

	public Duration nodeTimeout() {
		return this.settings.nodeTimeout();
	}

	/**
	 * Return the time that a call to all masters may take. It is also how long a free
	 * lock is reserved for this process.
	 * @return twice the node timeout, since this process may notice a timeout late
	 */
	public Duration callTimeout() {
		return nodeTimeout().plus(nodeTimeout());
	}

}
