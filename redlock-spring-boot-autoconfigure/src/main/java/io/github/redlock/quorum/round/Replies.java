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
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.github.redlock.quorum.master.AcquireReply;
import io.github.redlock.quorum.master.AcquireReply.Busy;
import io.github.redlock.quorum.master.AcquireReply.ClockSet;
import io.github.redlock.quorum.master.AcquireReply.Granted;
import io.github.redlock.quorum.master.AcquireReply.NewMaster;
import io.github.redlock.quorum.master.AcquireReply.Reserved;
import io.github.redlock.quorum.master.Master;
import io.github.redlock.quorum.master.QueueState;
import org.jspecify.annotations.Nullable;

/**
 * The replies of the masters so far, and what they mean for a {@link Round}. Confined to
 * the event loop.
 */
public final class Replies {

	private static final Duration NEVER = ChronoUnit.FOREVER.getDuration();

	private final Quorum quorum;

	private final @Nullable AcquireReply[] replies;

	/** Cached until the next reply, since thousands of queued callers may report it. */
	private @Nullable Busy mostNamedHolder;

	Replies(Quorum quorum) {
		this.quorum = quorum;
		this.replies = new @Nullable AcquireReply[quorum.size()];
	}

	void set(Master master, @Nullable AcquireReply reply) {
		this.replies[master.index()] = reply;
		this.mostNamedHolder = null;
	}

	public @Nullable AcquireReply of(Master master) {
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
	long max(ToLongFunction<AcquireReply> number) {
		long max = 0;
		for (AcquireReply reply : this.replies) {
			max = (reply != null) ? Math.max(max, number.applyAsLong(reply)) : max;
		}
		return max;
	}

	/**
	 * Return the largest ticket in the queues of the masters, or zero if all were empty.
	 */
	public long lastTicket() {
		return max((reply) -> reply.queue().lastTicket());
	}

	/**
	 * Return the largest number of other processes that wait on any master.
	 */
	public int longestQueue() {
		return (int) max((reply) -> reply.queue().others());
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

	boolean hasMajorityGranted() {
		return isMajority(granted());
	}

	boolean mayStillBeWon() {
		return isMajority(granted() + missing());
	}

	/**
	 * Return whether a majority of votes is possible with this many further replies.
	 */
	boolean canReachQuorumWith(int replies) {
		return isMajority(votes() + replies);
	}

	boolean hasMajorityVoted() {
		return isMajority(votes());
	}

	boolean isMajority(int masters) {
		return masters >= this.quorum.majority();
	}

	// the masters that have not voted may have granted the lock to the same owner
	private boolean mayBeMajority(int masters) {
		return isMajority(masters + this.quorum.size() - votes());
	}

	Verdict lossReason() {
		int unsettled = count((reply) -> reply instanceof NewMaster || reply instanceof ClockSet);
		if (votes() == granted() && isMajority(granted() + unsettled)) {
			return Verdict.MASTERS_UNSETTLED;
		}
		if (!hasMajorityVoted()) {
			return Verdict.NO_QUORUM;
		}
		if (mayBeMajority(heldByOneOwner())) {
			return Verdict.BUSY;
		}
		return (count(Reserved.class::isInstance) > 0) ? Verdict.RESERVED : Verdict.SPLIT;
	}

	/**
	 * Return whether any master names a holder that ignores the queues.
	 */
	public boolean hasForeignHolder() {
		return count((reply) -> reply instanceof Busy busy && busy.isForeign()) > 0;
	}

	/**
	 * Return whether one owner holds the lock on a majority, or foreign holders do.
	 */
	boolean isHeldOnMajority() {
		return isMajority(Math.max(heldByOneOwner(), heldByForeignOwners()));
	}

	/**
	 * Return the largest number of masters that name a foreign holder of the same key.
	 */
	private int heldByForeignOwners() {
		return (int) max(
				(reply) -> (reply instanceof Busy busy && busy.isForeign()) ? heldByForeignOwners(busy.keyIndex()) : 0);
	}

	private int heldByForeignOwners(int keyIndex) {
		return count((reply) -> reply instanceof Busy busy && busy.isForeign() && busy.keyIndex() == keyIndex);
	}

	/**
	 * Return the largest number of masters on which one other owner holds the lock.
	 */
	private int heldByOneOwner() {
		return (int) max((reply) -> (reply instanceof Busy busy) ? heldBy(busy.owner()) : 0);
	}

	private int heldBy(String owner) {
		return count((reply) -> reply instanceof Busy busy && busy.owner().equals(owner));
	}

	/**
	 * Return by master each holder that may have a majority, is named most often, or is
	 * foreign.
	 */
	Map<Master, Busy> possibleHolders() {
		Map<Master, Busy> holders = new LinkedHashMap<>();
		for (Master master : this.quorum.masters()) {
			if (of(master) instanceof Busy busy && (busy.isForeign() || mayBeMajority(heldBy(busy.owner()))
					|| heldBy(busy.owner()) == heldByOneOwner())) {
				holders.put(master, busy);
			}
		}
		return holders;
	}

	/**
	 * Describe the holder that most masters name. Any of them may have missed a request,
	 * so each figure is chosen separately: the median token, and the time and the queue
	 * that a majority could confirm.
	 * @return the combined replies, or {@code null} if no master names a holder
	 */
	@Nullable Busy mostNamedHolder() {
		if (this.mostNamedHolder == null) {
			this.mostNamedHolder = combineRepliesForHolder();
		}
		return this.mostNamedHolder;
	}

	private @Nullable Busy combineRepliesForHolder() {
		// a master that lacks one of the holder's keys describes another
		List<Busy> named = largestGroup(repliesForMostNamedHolder().stream(), Busy::keyIndex);
		if (named.isEmpty()) {
			return null;
		}
		// of three masters: the second largest figure, or the largest if one has not
		// voted or only one describes the key
		int rank = Math.clamp(this.quorum.majority() - (this.quorum.size() - votes()), 1, named.size());
		Duration remaining = largest(named, rank, Comparator.comparing(Replies::freeAfter)).remaining();
		QueueState queue = largest(named, rank, Comparator.comparingInt((busy) -> busy.queue().others())).queue();
		long token = largest(named, named.size() / 2 + 1, Comparator.comparingLong(Busy::token)).token();
		Busy holder = named.stream().filter((busy) -> busy.instance() != null).findFirst().orElse(named.getFirst());
		return new Busy(holder.keyIndex(), remaining, token, holder.owner(), queue, holder.instance(),
				holder.isForeign());
	}

	/**
	 * Unless one owner has a majority, the foreign owners of a key count as one holder:
	 * Redisson's Redlock has a different owner on each master.
	 */
	private List<Busy> repliesForMostNamedHolder() {
		boolean joinForeign = !isMajority(heldByOneOwner());
		return largestGroup(Arrays.stream(this.replies).filter(Busy.class::isInstance).map(Busy.class::cast),
				(busy) -> (joinForeign && busy.isForeign()) ? "foreign " + busy.keyIndex() : busy.owner());
	}

	private static List<Busy> largestGroup(Stream<Busy> replies, Function<Busy, ?> classifier) {
		return replies.collect(Collectors.groupingBy(classifier))
			.values()
			.stream()
			.max(Comparator.comparingInt(List::size))
			.orElse(List.of());
	}

	/**
	 * Return the largest reply for a rank of one, the second largest for two, and so on.
	 */
	private static Busy largest(List<Busy> replies, int rank, Comparator<Busy> order) {
		List<Busy> sorted = new ArrayList<>(replies);
		sorted.sort(order);
		return sorted.get(sorted.size() - rank);
	}

	/**
	 * Return when a majority can grant the lock at the earliest, according to the masters
	 * that have voted: when the current leases and reservations have expired. A master
	 * that has not replied yet may be free already.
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

	static Duration freeAfter(AcquireReply reply) {
		return switch (reply) {
			case Granted _ -> Duration.ZERO;
			case Busy busy -> Objects.requireNonNullElse(busy.remaining(), NEVER);
			case Reserved reserved -> Objects.requireNonNullElse(reserved.remaining(), NEVER);
			default -> NEVER;
		};
	}

	/**
	 * Return the replies as text, by the masters' names.
	 * @param granted the text for a grant
	 */
	public Map<String, String> answers(String granted) {
		String missing = hasMajorityVoted() ? "no answer needed: the other masters had already decided"
				: "no answer yet";
		Map<String, String> answers = new LinkedHashMap<>();
		for (Master master : this.quorum.masters()) {
			answers.put(master.name(),
					(of(master) instanceof Granted) ? granted : Objects.toString(of(master), missing));
		}
		return answers;
	}

	/**
	 * Return the {@link #answers} in parentheses, for a message.
	 */
	public String describe(String granted) {
		StringJoiner text = new StringJoiner("; ", "(", ")");
		answers(granted).forEach((master, answer) -> text.add(master + ": " + answer));
		return text.toString();
	}

}
