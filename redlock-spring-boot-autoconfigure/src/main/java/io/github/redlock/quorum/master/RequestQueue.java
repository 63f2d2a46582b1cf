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

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.ToIntFunction;

import org.jspecify.annotations.Nullable;

/**
 * The requests that wait in a {@link MasterChannel}, by priority: urgent ones, such as
 * renewals, then releases, then acquisitions. Amounts are measured in keys, since these
 * determine the work of the master.
 *
 * @param <R> the type of the requests
 */
final class RequestQueue<R> {

	/** Limits how long a single message keeps the master busy. */
	static final int MAX_KEYS_PER_MESSAGE = 64;

	/** The threshold of a backlog, in keys of one priority. */
	private static final int BACKLOG_KEYS = 512;

	private final Set<R> urgent = new LinkedHashSet<>();

	private final Queue<R> releases = new ArrayDeque<>();

	private final Map<String, R> acquisitionsByOwner = new LinkedHashMap<>();

	private final List<Collection<R>> all = List.of(this.urgent, this.releases, this.acquisitionsByOwner.values());

	private final ToIntFunction<R> keys;

	/**
	 * Create an empty queue.
	 * @param keys returns the number of keys of a request
	 */
	RequestQueue(ToIntFunction<R> keys) {
		this.keys = keys;
	}

	void addUrgent(R request) {
		this.urgent.add(request);
	}

	boolean removeUrgent(R request) {
		return this.urgent.remove(request);
	}

	void addRelease(R request) {
		this.releases.add(request);
	}

	void addAcquisition(String owner, R request) {
		this.acquisitionsByOwner.put(owner, request);
	}

	@Nullable R removeAcquisition(String owner) {
		return this.acquisitionsByOwner.remove(owner);
	}

	/**
	 * Remove the first requests of each priority, as long as they meet a condition.
	 */
	void removeWhile(Predicate<R> condition, Consumer<R> removed) {
		for (Collection<R> queue : this.all) {
			for (Iterator<R> waiting = queue.iterator(); waiting.hasNext();) {
				R request = waiting.next();
				if (!condition.test(request)) {
					break;
				}
				waiting.remove();
				removed.accept(request);
			}
		}
	}

	/**
	 * Remove the requests for one message. Its last request may exceed the limits.
	 * @param maxNonUrgentKeys how many keys may belong to releases and acquisitions
	 */
	List<R> takeMessage(int maxNonUrgentKeys) {
		List<R> taken = new ArrayList<>();
		int room = Math.min(maxNonUrgentKeys, move(this.urgent, taken, MAX_KEYS_PER_MESSAGE));
		room = move(this.releases, taken, room);
		move(this.acquisitionsByOwner.values(), taken, room);
		return taken;
	}

	// returns for how many keys there is still room
	private int move(Collection<R> from, List<R> to, int room) {
		int left = room;
		for (Iterator<R> waiting = from.iterator(); left > 0 && waiting.hasNext();) {
			R request = waiting.next();
			waiting.remove();
			to.add(request);
			left -= this.keys.applyAsInt(request);
		}
		return left;
	}

	boolean hasFullUrgentMessage() {
		return hasKeys(this.urgent, MAX_KEYS_PER_MESSAGE);
	}

	boolean hasBacklog() {
		return hasKeys(this.releases, BACKLOG_KEYS) || hasKeys(this.acquisitionsByOwner.values(), BACKLOG_KEYS);
	}

	private boolean hasKeys(Collection<R> queue, int atLeast) {
		int missing = atLeast;
		for (Iterator<R> waiting = queue.iterator(); missing > 0 && waiting.hasNext();) {
			missing -= this.keys.applyAsInt(waiting.next());
		}
		return missing <= 0;
	}

	boolean isEmpty() {
		return this.urgent.isEmpty() && this.releases.isEmpty() && this.acquisitionsByOwner.isEmpty();
	}

}
