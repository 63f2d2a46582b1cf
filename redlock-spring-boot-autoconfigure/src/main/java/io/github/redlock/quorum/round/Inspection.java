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
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

import io.github.redlock.LockHolder;
import io.github.redlock.QuorumUnavailableException;
import io.github.redlock.quorum.master.AcquireReply;
import io.github.redlock.quorum.master.AcquireReply.Busy;
import io.github.redlock.quorum.master.AcquireReply.Granted;
import io.github.redlock.quorum.master.AcquireReply.NotAsked;
import io.github.redlock.quorum.master.AcquireReply.Unknown;
import io.github.redlock.quorum.master.Answer;
import io.github.redlock.quorum.master.Master;
import io.github.redlock.quorum.master.MasterStatus;
import io.github.redlock.quorum.master.MasterStatus.Condition;
import io.github.redlock.support.Futures;
import org.jspecify.annotations.Nullable;

/**
 * Serves operators: asks all masters about a lock or about themselves, or breaks a lock.
 * It waits for each master, not only for a majority.
 */
public final class Inspection {

	/** Inspections of locks are urgent requests, so more would fill whole messages. */
	private static final int MAX_CONCURRENT = 32;

	private final Quorum quorum;

	/** The latest inspections of locks. A new one waits for the oldest of them. */
	private final Queue<CompletableFuture<Replies>> latest = new ArrayDeque<>();

	public Inspection(Quorum quorum) {
		this.quorum = quorum;
	}

	/**
	 * Find out who holds a key. It is free if a majority reports so. If a majority
	 * answers, but the key may be held because masters are missing, it counts as held.
	 * @return a future of the holder, or of {@code null} if the key is free; it fails if
	 * too few masters answer
	 */
	public CompletableFuture<@Nullable LockHolder> holder(String key) {
		CompletableFuture<?> turn = (this.latest.size() < MAX_CONCURRENT) ? Futures.done() : this.latest.remove();
		CompletableFuture<Replies> all = turn.exceptionally((failure) -> null).thenCompose((ended) -> inspect(key));
		this.latest.add(all);
		return all.thenApply((replies) -> holderOf(key, requireQuorum(replies, key)));
	}

	/**
	 * Describe the holder that the replies show. If several owners could be the holder,
	 * it has no name, since an operator may stop the instance that is named.
	 * @return the holder, or {@code null} if the key is free
	 */
	private static @Nullable LockHolder holderOf(String key, Replies replies) {
		Busy mostNamed = replies.mostNamedHolder();
		boolean freeOnMajority = replies.hasMajorityGranted();
		if (freeOnMajority || mostNamed == null) {
			return null;
		}
		Collection<Busy> candidates = replies.possibleHolders().values();
		if (replies.isHeldOnMajority() || isOneHolder(candidates)) {
			return mostNamed.asHolderOf(key);
		}
		Busy lastToExpire = Collections.max(candidates, Comparator.comparing(Replies::freeAfter));
		return new LockHolder(key, null, null, lastToExpire.remaining(), replies.max(AcquireReply::token),
				replies.longestQueue());
	}

	// Redisson's Redlock has another owner on each master
	private static boolean isOneHolder(Collection<Busy> replies) {
		return replies.stream().allMatch(Busy::isForeign) || replies.stream().map(Busy::owner).distinct().count() == 1;
	}

	/**
	 * Remove the locks of the {@link Replies#possibleHolders() possible holders} of a
	 * key.
	 * @param beforeRemoval receives their owners
	 * @return a future of the result; it fails if too few masters answer
	 */
	public CompletableFuture<BrokenLock> breakLock(String key, Consumer<List<String>> beforeRemoval) {
		return inspect(key).thenCompose((replies) -> remove(key, requireQuorum(replies, key), beforeRemoval));
	}

	// names the owners, since the lock may change hands before the request arrives
	private CompletableFuture<BrokenLock> remove(String key, Replies replies, Consumer<List<String>> beforeRemoval) {
		Map<Master, Busy> found = replies.possibleHolders();
		LockHolder holder = holderOf(key, replies);
		List<String> owners = found.values().stream().map(Busy::owner).toList();
		beforeRemoval.accept(owners);
		QuorumCall call = new QuorumCall(this.quorum, (master, hadLock) -> master.breakLock(key, owners, (removed) -> {
			boolean releasedMeanwhile = removed == Answer.NO && found.containsKey(master);
			hadLock.accept(releasedMeanwhile ? Answer.YES : removed);
		}));
		return call.allAnswered().thenApply((answered) -> {
			if (!answered.hasMajorityAnswered()) {
				throw new QuorumUnavailableException(
						"The lock on [%s] may still exist: too few of %d masters confirmed its removal, %d are required"
							.formatted(key, this.quorum.size(), this.quorum.majority()),
						List.of(key), Map.of());
			}
			return new BrokenLock(holder, answered.yes());
		});
	}

	private CompletableFuture<Replies> inspect(String key) {
		return askAll((master, callback) -> master.inspect(key, callback));
	}

	private Replies requireQuorum(Replies replies, String key) {
		if (!replies.hasMajorityVoted()) {
			List<String> keys = List.of(key);
			throw new QuorumUnavailableException(
					"No quorum to determine whether %s is locked: %d of %d masters must answer %s".formatted(keys,
							this.quorum.majority(), this.quorum.size(), replies.describe("free")),
					keys, replies.answers("free"));
		}
		return replies;
	}

	/**
	 * Find out whether each master votes, by rehearsing an acquisition.
	 * @return a future of the statuses, in the order of the masters; it never fails
	 */
	public CompletableFuture<List<MasterStatus>> statuses() {
		long sent = this.quorum.clocks().nanoTime();
		Duration[] roundTrips = new Duration[this.quorum.size()];
		return askAll((master, callback) -> master.rehearse((reply) -> {
			roundTrips[master.index()] = Duration.ofNanos(this.quorum.clocks().nanoTime() - sent);
			callback.accept(reply);
		})).thenApply((replies) -> this.quorum.masters()
			.stream()
			.map((master) -> status(master, Objects.requireNonNull(replies.of(master)), roundTrips[master.index()]))
			.toList());
	}

	private CompletableFuture<Replies> askAll(BiConsumer<Master, Consumer<AcquireReply>> question) {
		CompletableFuture<Replies> all = new CompletableFuture<>();
		this.quorum.askAll(question, all::complete);
		return all;
	}

	private MasterStatus status(Master master, AcquireReply reply, Duration roundTrip) {
		Condition condition = condition(master, reply);
		boolean answered = condition != Condition.UNREACHABLE && condition != Condition.HUNG;
		String reason = (condition == Condition.UP) ? this.quorum.describeWrongClock(master) : reply.toString();
		return new MasterStatus(master.name(),
				(condition == Condition.UP && reason != null) ? Condition.FAILING : condition,
				answered ? roundTrip : null, reason, answered ? this.quorum.clockAhead(master) : null);
	}

	private static Condition condition(Master master, AcquireReply reply) {
		return switch (reply) {
			case Granted _, Busy _ -> Condition.UP;
			case Unknown unknown -> unknown.condition();
			case NotAsked _ -> master.isUnreachable() ? Condition.UNREACHABLE : Condition.HUNG;
			default -> Condition.RECOVERING;
		};
	}

	/**
	 * The result of breaking a lock.
	 *
	 * @param holder who held it, or {@code null} if it was free on a majority
	 * @param masters how many masters had it
	 */
	public record BrokenLock(@Nullable LockHolder holder, int masters) {
	}

}
