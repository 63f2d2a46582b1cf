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

package io.github.redlock.memory;

import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

import io.github.redlock.LockHolder;
import io.github.redlock.quorum.master.AcquireReply;
import io.github.redlock.quorum.master.AcquireReply.Busy;
import io.github.redlock.quorum.master.AcquireReply.Granted;
import io.github.redlock.quorum.master.AcquireReply.Reserved;
import io.github.redlock.quorum.master.LockNode;
import io.github.redlock.quorum.master.LockRequest;
import io.github.redlock.quorum.master.QueueState;
import org.jspecify.annotations.Nullable;

/**
 * Implements the operations of a {@link LockNode} in memory, by the same rules as the
 * scripts on the Redis masters. Not thread-safe.
 */
public final class LockTable {

	private static final long TOKEN_RETENTION_MICROS = TimeUnit.HOURS.toMicros(24);

	/** How many of the waiting processes are notified of a release. */
	private static final int MAX_NOTIFIED = 8;

	private static final int SMALLEST_SWEEP = 1024;

	private final LongSupplier clock;

	private final Publisher publisher;

	private final Map<String, Held> locks = new HashMap<>();

	private final Map<String, Token> tokens = new HashMap<>();

	private final Map<String, Long> tombstones = new HashMap<>();

	private final Map<String, ProcessQueue> queues = new HashMap<>();

	private int sweepAt = SMALLEST_SWEEP;

	/**
	 * Create an empty table.
	 * @param clock returns the time in microseconds since the epoch
	 * @param publisher notifies the processes that wait for a free key
	 */
	public LockTable(LongSupplier clock, Publisher publisher) {
		this.clock = clock;
		this.publisher = publisher;
	}

	public AcquireReply acquire(LockRequest request, long proposal) {
		return acquire(request, proposal, null);
	}

	/**
	 * Request a lock on all keys of a request.
	 * @param request the request; with a lease of zero, the keys are only inspected
	 * @param proposal the fencing token to store if it is greater than all stored ones
	 * @param instance the name of the calling instance, or {@code null} if it has none
	 */
	AcquireReply acquire(LockRequest request, long proposal, @Nullable String instance) {
		if (isTombstoned(request)) {
			return new AcquireReply.AlreadyReleased();
		}
		long now = this.clock.getAsLong();
		long stored = token(request.keys());
		Held holder = null;
		int heldIndex = 0;
		boolean anyWaiting = false;
		for (int index = 0; index < request.keys().size(); index++) {
			String key = request.keys().get(index);
			anyWaiting |= !waiting(key).isEmpty();
			Held held = held(key);
			if (held != null && !held.owner.equals(request.owner())) {
				holder = held;
				heldIndex = index;
			}
		}
		boolean queued = request.ticket() != 0 && (holder != null || anyWaiting);
		Reserved turn = queued ? enterQueues(request, holder != null) : new Reserved(Duration.ZERO, QueueState.NONE);
		if (holder != null) {
			int others = waiting(request.keys().get(heldIndex)).size() - (queued ? 1 : 0);
			return holder.describe(heldIndex, now, stored, new QueueState(others, turn.queue().lastTicket()));
		}
		if (!Duration.ZERO.equals(turn.remaining())) {
			return turn;
		}
		if (request.lease().isZero()) {
			return new Granted(stored);
		}
		leaveQueues(request);
		long token = Math.max(stored + request.tokens(), proposal);
		sweepIfGrown();
		hold(request, instance);
		store(request.keys(), token);
		return new Granted(token, new QueueState(0, turn.queue().lastTicket()));
	}

	private static Duration micros(long micros) {
		return Duration.of(micros, ChronoUnit.MICROS);
	}

	public boolean confirm(LockRequest request, long token) {
		if (!owns(request) || token(request.keys()) > token) {
			return false;
		}
		store(request.keys(), token);
		return true;
	}

	public boolean extend(LockRequest request) {
		if (!owns(request)) {
			return false;
		}
		hold(request, Objects.requireNonNull(this.locks.get(request.keys().getFirst())).instance);
		for (String key : request.keys()) {
			store(List.of(key), token(List.of(key)));
		}
		return true;
	}

	public boolean release(LockRequest request, int unanswered, boolean stayQueued) {
		boolean released = false;
		for (String key : request.keys()) {
			boolean held = request.owner().equals(holder(key));
			if (held) {
				released = true;
				this.locks.remove(key);
			}
			if (stayQueued) {
				keepWaiting(key, request, held);
			}
			else {
				leaveAndAnnounce(key, request);
			}
		}
		if (unanswered > (released ? 1 : 0)) {
			this.tombstones.put(request.owner(), endOf(request));
		}
		return released;
	}

	public boolean breakLock(String key, List<String> owners) {
		String holder = holder(key);
		boolean broken = holder != null && owners.contains(holder);
		if (broken) {
			this.locks.remove(key);
			announcePositions(key);
		}
		return broken;
	}

	public @Nullable String holder(String key) {
		Held held = held(key);
		return (held != null) ? held.owner : null;
	}

	public List<String> waiting(String key) {
		ProcessQueue queue = this.queues.get(key);
		return (queue != null && !queue.isEmptyAt(this.clock.getAsLong())) ? queue.processes() : List.of();
	}

	/**
	 * Return all locks whose keys begin with a prefix.
	 * @return the locks, with their keys without the prefix
	 */
	public List<LockHolder> locks(String prefix) {
		long now = this.clock.getAsLong();
		return this.locks.entrySet()
			.stream()
			.filter((lock) -> lock.getValue().end > now && lock.getKey().startsWith(prefix))
			.map((lock) -> lock.getValue()
				.describe(0, now, token(List.of(lock.getKey())), new QueueState(waiting(lock.getKey()).size(), 0))
				.asHolderOf(lock.getKey().substring(prefix.length())))
			.toList();
	}

	public boolean owns(LockRequest request) {
		return request.keys().stream().allMatch((key) -> request.owner().equals(holder(key)));
	}

	public long token(Collection<String> keys) {
		long now = this.clock.getAsLong();
		long largest = 0;
		for (String key : keys) {
			Token stored = this.tokens.get(key);
			if (stored != null && stored.end > now) {
				largest = Math.max(largest, stored.value);
			}
		}
		return largest;
	}

	public void store(Collection<String> keys, long token) {
		long end = this.clock.getAsLong() + TOKEN_RETENTION_MICROS;
		keys.forEach((key) -> this.tokens.put(key, new Token(token, end)));
	}

	// a late request does not shorten the lock of its owner
	private void hold(LockRequest request, @Nullable String instance) {
		Held held = new Held(request.owner(), instance, endOf(request), TimeUnit.MICROSECONDS.convert(request.lease()));
		for (String key : request.keys()) {
			Held present = held(key);
			if (present == null || !present.owner.equals(held.owner) || present.end < held.end) {
				this.locks.put(key, held);
			}
		}
	}

	private long endOf(LockRequest request) {
		return this.clock.getAsLong() + TimeUnit.MICROSECONDS.convert(request.lease());
	}

	private boolean isTombstoned(LockRequest request) {
		return this.tombstones.getOrDefault(request.owner(), 0L) > this.clock.getAsLong();
	}

	private @Nullable Held held(String key) {
		Held held = this.locks.get(key);
		long now = this.clock.getAsLong();
		if (held != null && held.end - now > held.lease) {
			// the clock was set back
			held = new Held(held.owner, held.instance, now + held.lease, held.lease);
			this.locks.put(key, held);
		}
		return (held != null && held.end > now) ? held : null;
	}

	private ProcessQueue queue(String key) {
		return this.queues.computeIfAbsent(key, (absent) -> new ProcessQueue());
	}

	private boolean isHeld(String key) {
		return held(key) != null;
	}

	/**
	 * Put the process of a request into the queues of all its keys.
	 * @param anyHeld whether another owner holds any of the keys
	 * @return for how long a free key is reserved for another process, and the largest
	 * numbers in any of the queues
	 */
	private Reserved enterQueues(LockRequest request, boolean anyHeld) {
		long now = this.clock.getAsLong();
		long reserved = 0;
		int others = 0;
		long last = 0;
		for (String key : request.keys()) {
			ProcessQueue queue = queue(key);
			queue.enter(request.process(), request.ticket(), now);
			boolean evicted = queue.evict(now);
			if (!anyHeld) {
				reserved = Math.max(reserved, queue.reserve(request.process(), evicted, now,
						(summoned) -> this.publisher.publish(key, summoned, 0)));
			}
			QueueState state = queue.state();
			others = Math.max(others, state.others());
			last = Math.max(last, state.lastTicket());
		}
		if (anyHeld || reserved > 0) {
			request.keys()
				.stream()
				.filter((key) -> !isHeld(key))
				.forEach((key) -> queue(key).markBlockedIfFirst(request.process(), now));
		}
		return new Reserved((reserved != ProcessQueue.INDEFINITELY) ? micros(reserved) : null,
				new QueueState(others, last));
	}

	private void leaveQueues(LockRequest request) {
		for (String key : request.keys()) {
			if (this.queues.containsKey(key)) {
				queue(key).remove(request.process());
			}
		}
	}

	/**
	 * Remove a process that has released a key or given up, unless it has a newer ticket
	 * by now. If the key is free, notify the first processes.
	 * @param request the last request of the process
	 */
	private void leaveAndAnnounce(String key, LockRequest request) {
		this.queues.computeIfPresent(key, (same, queue) -> {
			queue.leave(request.process(), request.ticket());
			return queue.isEmptyAt(this.clock.getAsLong()) ? null : queue;
		});
		if (canBeClaimed(key)) {
			announcePositions(key);
		}
	}

	/**
	 * Keep a process waiting after a lost round. If the key is free, notify the first
	 * process, unless it is this one.
	 * @param wasGranted whether a grant has removed the process from the queue
	 */
	private void keepWaiting(String key, LockRequest request, boolean wasGranted) {
		if (wasGranted && request.ticket() != 0) {
			queue(key).enter(request.process(), request.ticket(), this.clock.getAsLong());
		}
		if (canBeClaimed(key)) {
			String first = queue(key).processes().getFirst();
			if (!first.equals(request.process())) {
				this.publisher.publish(key, first, 0);
			}
		}
	}

	// a blocked process is notified when its other key is released
	private boolean canBeClaimed(String key) {
		return !isHeld(key) && !waiting(key).isEmpty() && !queue(key).isFirstBlocked(this.clock.getAsLong());
	}

	// several, since the first ones may have crashed
	private void announcePositions(String key) {
		List<String> processes = waiting(key);
		for (int ahead = 0; ahead < Math.min(processes.size(), MAX_NOTIFIED); ahead++) {
			this.publisher.publish(key, processes.get(ahead), ahead);
		}
	}

	// so that expired entries do not accumulate
	private void sweepIfGrown() {
		if (size() >= this.sweepAt) {
			removeExpired();
			this.sweepAt = Math.max(SMALLEST_SWEEP, 2 * size());
		}
	}

	/**
	 * Return the number of tokens and tombstones, which outlast their locks.
	 */
	int size() {
		return this.tokens.size() + this.tombstones.size();
	}

	/**
	 * Remove expired entries. Otherwise, they would be valid again after the clock was
	 * set back.
	 */
	public void removeExpired() {
		long now = this.clock.getAsLong();
		this.locks.values().removeIf((held) -> held.end <= now);
		this.tokens.values().removeIf((token) -> token.end <= now);
		this.tombstones.values().removeIf((end) -> end <= now);
		this.queues.values().removeIf((queue) -> queue.isEmptyAt(now));
	}

	/**
	 * Sends announcements to the waiting processes.
	 */
	@FunctionalInterface
	public interface Publisher {

		/**
		 * Announce to a process that a key is free.
		 * @param ahead how many processes are ahead of it in the queue, or zero if it
		 * must ask now
		 */
		void publish(String key, String process, int ahead);

	}

	private record Held(String owner, @Nullable String instance, long end, long lease) {

		private Busy describe(int keyIndex, long now, long token, QueueState queue) {
			// only the owners of Redisson contain a colon
			return new Busy(keyIndex, micros(this.end - now), token, this.owner, queue, this.instance,
					this.owner.contains(":"));
		}

	}

	private record Token(long value, long end) {

	}

}
