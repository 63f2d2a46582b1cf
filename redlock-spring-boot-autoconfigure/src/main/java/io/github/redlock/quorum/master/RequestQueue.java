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

package io.github.redlock.quorum.master;

import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedSet;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.ToIntFunction;
import java.util.stream.Stream;

/**
 * The requests that wait in a {@link MasterChannel}, by priority. Amounts are measured in
 * keys, since these determine the work of the master.
 *
 * @param <R> the type of the requests
 */
final class RequestQueue<R> {

	enum Priority {

		/** Renewals, and the questions on which leases depend. */
		URGENT,

		RELEASE,

		ACQUISITION,

		/** Requests that only use the room that the others leave. */
		BACKGROUND

	}

	/** Limits how long a single message keeps the master busy. */
	static final int MAX_KEYS_PER_MESSAGE = 64;

	private final List<SequencedSet<R>> queues = Stream.of(Priority.values())
		.<SequencedSet<R>>map((any) -> new LinkedHashSet<>())
		.toList();

	private final ToIntFunction<R> keys;

	/**
	 * Create an empty queue.
	 * @param keys returns the number of keys of a request
	 */
	RequestQueue(ToIntFunction<R> keys) {
		this.keys = keys;
	}

	SequencedSet<R> of(Priority priority) {
		return this.queues.get(priority.ordinal());
	}

	/**
	 * Remove the first requests of each priority, as long as they meet a condition.
	 */
	void removeWhile(Predicate<R> condition, Consumer<R> removed) {
		for (SequencedSet<R> queue : this.queues) {
			while (!queue.isEmpty() && condition.test(queue.getFirst())) {
				removed.accept(queue.removeFirst());
			}
		}
	}

	/**
	 * Remove the requests for one message. Its last request may exceed the limits.
	 * @param maxNonUrgentKeys how many keys may belong to requests that are not urgent
	 */
	List<R> takeMessage(int maxNonUrgentKeys) {
		List<R> taken = new ArrayList<>();
		int room = Math.min(maxNonUrgentKeys, move(Priority.URGENT, taken, MAX_KEYS_PER_MESSAGE));
		room = move(Priority.RELEASE, taken, room);
		room = move(Priority.ACQUISITION, taken, room);
		move(Priority.BACKGROUND, taken, room);
		return taken;
	}

	// returns for how many keys there is still room
	private int move(Priority from, List<R> to, int room) {
		int left = room;
		while (left > 0 && !of(from).isEmpty()) {
			R request = of(from).removeFirst();
			to.add(request);
			left -= this.keys.applyAsInt(request);
		}
		return left;
	}

	boolean hasFullUrgentMessage() {
		int missing = MAX_KEYS_PER_MESSAGE;
		for (Iterator<R> waiting = of(Priority.URGENT).iterator(); missing > 0 && waiting.hasNext();) {
			missing -= this.keys.applyAsInt(waiting.next());
		}
		return missing <= 0;
	}

	boolean isEmpty() {
		for (SequencedSet<R> queue : this.queues) {
			if (!queue.isEmpty()) {
				return false;
			}
		}
		return true;
	}

}
