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
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

import io.github.redlock.quorum.master.AcquireReply;
import io.github.redlock.quorum.master.AcquireReply.Busy;
import io.github.redlock.quorum.master.AcquireReply.Granted;
import io.github.redlock.quorum.master.AcquireReply.Reserved;
import io.github.redlock.quorum.master.LockNode;
import io.github.redlock.quorum.master.LockRequest;
import io.github.redlock.quorum.master.LockScan;
import io.github.redlock.quorum.master.QueueState;
import org.jspecify.annotations.Nullable;

/**
 * Implements the operations of a {@link LockNode} in memory, by the same rules as the
 * scripts on the Redis masters. Not thread-safe.
 */
public final class LockTable {

	private static final long TOKEN_RETENTION_MICROS = TimeUnit.HOURS.toMicros(24);

	private static final int SMALLEST_SWEEP = 1024;

	/**
	 * How many processes are notified of a release, since those ahead may have crashed.
	 */
	private static final int NOTIFIED = 2;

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

	/**
	 * Request a lock on all keys of a request.
	 * @param request the request; with a lease of zero, the keys are only inspected
	 * @param proposal the fencing token to store if it is greater than all stored ones
	 */
	public AcquireReply acquire(LockRequest request, long proposal) {
		if (isTombstoned(request)) {
			return new AcquireReply.AlreadyReleased();
		}
		long now = this.clock.getAsLong();
		long stored = token(request.keys());
		String holder = null;
		long end = 0;
		int longestQueue = 0;
		for (String key : request.keys()) {
			longestQueue = Math.max(longestQueue, waiting(key).size());
			Held held = held(key);
			if (held != null && !held.owner.equals(request.owner())) {
				holder = (holder != null) ? holder : held.owner;
				end = Math.max(end, held.end);
			}
		}
		boolean queued = request.ticket() != 0 && (holder != null || longestQueue > 0);
		Reserved turn = queued ? enterQueues(request, holder != null, stored)
				: new Reserved(Duration.ZERO, stored, new QueueState(longestQueue, 0));
		if (holder != null) {
			return new Busy(micros(end - now), stored, holder, turn.queue(), null);
		}
		if (!turn.remaining().isZero()) {
			return turn;
		}
		if (request.lease().isZero()) {
			return new Granted(stored);
		}
		leaveQueues(request);
		long token = Math.max(stored + request.tokens(), proposal);
		sweepIfGrown();
		hold(request);
		store(request.keys(), token);
		return new Granted(token, turn.queue());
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
		hold(request);
		return true;
	}

	public boolean release(LockRequest request, int unanswered, boolean stayQueued) {
		boolean released = false;
		for (String key : request.keys()) {
			boolean held = request.owner().equals(holder(key));
			if (held) {
				released = true;
				this.locks.remove(key);
				this.publisher.publish(key, LockNode.ALL_RELEASES, 0);
			}
			if (stayQueued) {
				waitAgain(key, request, held);
			}
			else {
				leaveQueue(key, request);
			}
		}
		if (unanswered > (released ? 1 : 0)) {
			this.tombstones.put(request.owner(), endOf(request));
		}
		return released;
	}

	public boolean breakLock(String key) {
		boolean held = (this.locks.remove(key) != null);
		if (held) {
			this.publisher.publish(key, LockNode.ALL_RELEASES, 0);
			notifyFirst(key);
		}
		return held;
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
	public List<LockScan.Lock> locks(String prefix) {
		long now = this.clock.getAsLong();
		return this.locks.entrySet()
			.stream()
			.filter((lock) -> lock.getValue().end > now && lock.getKey().startsWith(prefix))
			.map((lock) -> new LockScan.Lock(lock.getKey().substring(prefix.length()), null,
					micros(lock.getValue().end - now), token(List.of(lock.getKey())), waiting(lock.getKey()).size()))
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
	private void hold(LockRequest request) {
		Held held = held(request);
		for (String key : request.keys()) {
			Held present = held(key);
			if (present == null || !present.owner.equals(held.owner) || present.end < held.end) {
				this.locks.put(key, held);
			}
		}
	}

	private Held held(LockRequest request) {
		return new Held(request.owner(), endOf(request), TimeUnit.MICROSECONDS.convert(request.lease()));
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
			held = new Held(held.owner, now + held.lease, held.lease);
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
	 * Put the process of a request into the queues of its keys. It waits for one held key
	 * at a time, so that it does not keep others from those that become free before.
	 * @param anyHeld whether another owner holds any of the keys
	 * @return for how long a free key is reserved for another process, and the largest
	 * numbers in any of the queues that the process has entered
	 */
	private Reserved enterQueues(LockRequest request, boolean anyHeld, long token) {
		long now = this.clock.getAsLong();
		long reserved = 0;
		int ahead = 0;
		long last = 0;
		boolean waits = false;
		for (String key : request.keys()) {
			waits = waits || (isHeld(key) && queue(key).contains(request.process()));
		}
		for (String key : request.keys()) {
			ProcessQueue queue = queue(key);
			boolean free = !isHeld(key);
			if (queue.contains(request.process()) || !anyHeld || (!free && !waits)) {
				waits |= !free;
				queue.enter(request.process(), request.ticket(), free && anyHeld, now);
				reserved = Math.max(reserved, free ? queue.reserve(request.process(), now) : 0);
				QueueState state = queue.state(request.process());
				ahead = Math.max(ahead, state.ahead());
				last = Math.max(last, state.lastTicket());
			}
		}
		return new Reserved(micros(reserved), token, new QueueState(ahead, last));
	}

	private void leaveQueues(LockRequest request) {
		for (String key : request.keys()) {
			if (this.queues.containsKey(key)) {
				queue(key).remove(request.process());
			}
		}
	}

	/**
	 * Remove a process that no longer waits for a key, unless it has a newer ticket by
	 * now. If the key is free, notify the first processes.
	 * @param request the last request of the process
	 */
	private void leaveQueue(String key, LockRequest request) {
		if (this.queues.containsKey(key)) {
			queue(key).leave(request.process(), request.ticket());
		}
		notifyFirst(key);
	}

	/**
	 * Add a process that has released a key after a split vote. If another one is the
	 * first in the queue of the free key, notify only that: the others need not expect
	 * that it has crashed.
	 * @param released whether the request had acquired the key
	 */
	private void waitAgain(String key, LockRequest request, boolean released) {
		if (released && request.ticket() != 0) {
			queue(key).enter(request.process(), request.ticket(), false, this.clock.getAsLong());
		}
		List<String> processes = waiting(key);
		if (!isHeld(key) && !processes.isEmpty() && !processes.get(0).equals(request.process())) {
			this.publisher.publish(key, processes.get(0), 0);
		}
	}

	/**
	 * Notify the first processes in the queue of a key if it is free.
	 */
	private void notifyFirst(String key) {
		List<String> processes = isHeld(key) ? List.of() : waiting(key);
		for (int i = 0; i < Math.min(NOTIFIED, processes.size()); i++) {
			this.publisher.publish(key, processes.get(i), i);
		}
	}

	// so that unused keys do not accumulate
	private void sweepIfGrown() {
		if (this.tokens.size() >= this.sweepAt) {
			removeExpired();
			this.sweepAt = Math.max(SMALLEST_SWEEP, 2 * this.tokens.size());
		}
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
	 * Notifies subscribers.
	 */
	@FunctionalInterface
	public interface Publisher {

		/**
		 * Notify the subscribers that a key is free.
		 * @param process the process to notify, or {@link LockNode#ALL_RELEASES} for the
		 * subscribers to all releases
		 * @param ahead how many processes are ahead of it in the queue
		 */
		void publish(String key, String process, int ahead);

	}

	private record Held(String owner, long end, long lease) {

	}

	private record Token(long value, long end) {

	}

}
