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
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.StringJoiner;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;

import io.github.redlock.LockBusyException;
import io.github.redlock.QuorumUnavailableException;
import io.github.redlock.RedLockException;
import io.github.redlock.quorum.master.AcquireReply;
import io.github.redlock.quorum.master.AcquireReply.Busy;
import io.github.redlock.quorum.master.AcquireReply.ClockSet;
import io.github.redlock.quorum.master.AcquireReply.Granted;
import io.github.redlock.quorum.master.AcquireReply.NewMaster;
import io.github.redlock.quorum.master.AcquireReply.Reserved;
import io.github.redlock.quorum.master.Master;
import org.jspecify.annotations.Nullable;

/**
 * The replies of the masters so far, and what they mean for a {@link Round}.
 */
public final class Replies {

	private static final Duration NEVER = ChronoUnit.FOREVER.getDuration();

	private final Quorum quorum;

	private final @Nullable AcquireReply[] replies;

	Replies(Quorum quorum) {
		this.quorum = quorum;
		this.replies = new @Nullable AcquireReply[quorum.size()];
	}

	void set(Master master, AcquireReply reply) {
		this.replies[master.index()] = reply;
	}

	@Nullable AcquireReply of(Master master) {
		return this.replies[master.index()];
	}

	public List<Master> masters(Predicate<AcquireReply> kind) {
		List<Master> masters = new ArrayList<>();
		for (Master master : this.quorum.masters()) {
			AcquireReply reply = of(master);
			if (reply != null && kind.test(reply)) {
				masters.add(master);
			}
		}
		return masters;
	}

	int count(Predicate<AcquireReply> kind) {
		int count = 0;
		for (AcquireReply reply : this.replies) {
			count += (reply != null && kind.test(reply)) ? 1 : 0;
		}
		return count;
	}

	/**
	 * Return the largest of a number in all replies, such as a token, or zero.
	 */
	public long max(ToLongFunction<AcquireReply> number) {
		long max = 0;
		for (AcquireReply reply : this.replies) {
			max = (reply != null) ? Math.max(max, number.applyAsLong(reply)) : max;
		}
		return max;
	}

	int missing() {
		return this.replies.length - count((reply) -> true);
	}

	int granted() {
		return count(Granted.class::isInstance);
	}

	/**
	 * Return how many masters have granted or refused the lock.
	 */
	int votes() {
		return granted() + count(AcquireReply::isRefusal);
	}

	boolean isWon() {
		return isMajority(granted());
	}

	/**
	 * Return whether no majority can grant the lock any longer, and the missing replies
	 * cannot change the reason. Without them, a missing quorum could look like a lock
	 * that is held.
	 */
	boolean isLost() {
		return !isMajority(granted() + missing()) && (hasMajorityVoted() || !isMajority(votes() + missing()));
	}

	boolean hasMajorityVoted() {
		return isMajority(votes());
	}

	private boolean isMajority(int masters) {
		return masters >= this.quorum.majority();
	}

	Verdict lossReason() {
		boolean refused = votes() > granted();
		int unsettled = count((reply) -> reply instanceof NewMaster || reply instanceof ClockSet);
		if (!refused && isMajority(granted() + unsettled)) {
			return Verdict.MASTERS_UNSETTLED;
		}
		if (!refused || !isMajority(votes() + missing())) {
			return Verdict.NO_QUORUM;
		}
		Busy holder = likelyHolder();
		// the masters that have not voted may have granted the lock to that holder, too
		int notVoted = this.quorum.size() - votes();
		if (holder != null && isMajority(heldBy(holder) + notVoted)) {
			return Verdict.BUSY;
		}
		return (count(Reserved.class::isInstance) > 0) ? Verdict.RESERVED : Verdict.SPLIT;
	}

	/**
	 * Return whether some masters have granted the lock, and no other owner is known to
	 * hold it on a majority. The next round may then win.
	 */
	public boolean isPartlyGranted() {
		return holder() == null && granted() > 0;
	}

	/**
	 * Return whether a missing reply can still make {@link #isPartlyGranted()} true.
	 */
	public boolean mayBePartlyGranted() {
		return holder() == null && granted() == 0 && missing() > 0;
	}

	/**
	 * Return whether a majority reserves the lock for a process that needs further keys.
	 */
	public boolean isReservedForBlockedProcess() {
		return isMajority(count((reply) -> reply instanceof Reserved && reply.remaining() == null));
	}

	/**
	 * Return whether a client that does not queue on the masters holds the lock.
	 */
	public boolean hasForeignHolder() {
		return foreignHolders() > 0;
	}

	private int foreignHolders() {
		return count((reply) -> reply instanceof Busy busy && busy.isForeign());
	}

	/**
	 * Return the holder for messages. Redisson's Redlock has another owner on each
	 * master, so a majority of any foreign holders suffices.
	 */
	@Nullable Busy holderToReport() {
		return isMajority(foreignHolders()) ? likelyHolder() : holder();
	}

	/**
	 * Return who holds the lock, or {@code null} unless a majority agrees on that.
	 */
	private @Nullable Busy holder() {
		Busy holder = likelyHolder();
		return (holder != null && isMajority(heldBy(holder))) ? holder : null;
	}

	/**
	 * Return who holds the lock on most masters, or {@code null} if nobody does.
	 */
	private @Nullable Busy likelyHolder() {
		Busy holder = null;
		for (AcquireReply reply : this.replies) {
			if (reply instanceof Busy busy && (holder == null || heldBy(busy) > heldBy(holder))) {
				holder = busy;
			}
		}
		return holder;
	}

	/**
	 * Return the reply with the median token, of those that name the likely holder. One
	 * master may have missed its token, or stored a later one for a lost round.
	 */
	@Nullable Busy typicalOfLikelyHolder() {
		Busy holder = likelyHolder();
		List<Busy> same = Arrays.stream(this.replies)
			.filter((reply) -> holder != null && reply instanceof Busy busy && busy.owner().equals(holder.owner()))
			.map(Busy.class::cast)
			.sorted(Comparator.comparingLong(Busy::token))
			.toList();
		return same.isEmpty() ? null : same.get((same.size() - 1) / 2);
	}

	private int heldBy(Busy holder) {
		return count((reply) -> reply instanceof Busy busy && busy.owner().equals(holder.owner()));
	}

	/**
	 * Return when a majority can grant the lock, according to the masters that have
	 * voted: when the current leases and reservations have expired. A master that has not
	 * replied yet may be free already.
	 * @return the time from now, or the longest duration if it is unknown
	 */
	public Duration majorityFreeAfter() {
		List<Duration> ends = Arrays.stream(this.replies)
			.filter(Objects::nonNull)
			.map(Replies::freeAfter)
			.sorted()
			.toList();
		int needed = Math.min(this.quorum.majority() - missing(), votes());
		return (votes() == 0) ? NEVER : ends.get(Math.max(needed, 1) - 1);
	}

	private static Duration freeAfter(AcquireReply reply) {
		Duration remaining = reply.isRefusal() ? reply.remaining() : null;
		return (reply instanceof Granted) ? Duration.ZERO : Objects.requireNonNullElse(remaining, NEVER);
	}

	/**
	 * Return the replies as text, by the masters' names.
	 * @param granted the text for a grant
	 */
	Map<String, String> answers(String granted) {
		Map<String, String> answers = new LinkedHashMap<>();
		for (Master master : this.quorum.masters()) {
			answers.put(master.name(), (of(master) instanceof Granted) ? granted
					: Objects.toString(of(master), "no answer needed: the other masters had already decided"));
		}
		return answers;
	}

	/**
	 * Create the exception that reports an unsuccessful acquisition to the caller.
	 * @param verdict the verdict of the last round
	 * @param tried the time spent and the number of rounds, as text
	 */
	public RedLockException failure(Verdict verdict, List<String> keys, Duration lease, String tried) {
		Busy holder = holderToReport();
		if (verdict.isContended() && holder != null) {
			String message = "The lock on %s is %s; other instances waiting: %d; gave up %s".formatted(keys, holder,
					holder.queue().others(), tried);
			return new LockBusyException(message, keys, holder.instance(), holder.remaining(), holder.queue().others());
		}
		Map<String, String> answers = answers("granted");
		StringJoiner text = new StringJoiner("; ", " (", ")");
		answers.forEach((master, answer) -> text.add(master + ": " + answer));
		if (verdict.isContended()) {
			return new LockBusyException("The lock on " + keys + " is still held or reserved elsewhere " + tried + text,
					keys, null, null, (int) max((reply) -> reply.queue().others()));
		}
		String required = this.quorum.majority() + " of " + this.quorum.size();
		String reason = switch (verdict) {
			case TOO_LATE ->
				"The lock on " + keys + " was granted too late: the lease of " + lease + " had almost expired";
			case UNCONFIRMED -> "The fencing token for the lock on " + keys + " was not confirmed: " + required
					+ " masters must confirm it";
			case CLOCKS_DIFFER -> "The clocks of the masters differ by " + this.quorum.clockDifference().toMillis()
					+ " ms, so there is no fencing token for the lock on " + keys;
			default -> "No quorum for the lock on " + keys + ": " + required + " masters must grant it";
		};
		return new QuorumUnavailableException(reason + "; gave up " + tried + text, keys, answers);
	}

}
