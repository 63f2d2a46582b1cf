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

package io.github.redlock.quorum.queue;

import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

import org.jspecify.annotations.Nullable;

/**
 * The callers of this process, in a queue for each key. The first one asks the masters or
 * holds the lock, and passes it on to the next one if that requests the same keys. A
 * caller enters the queues of all its keys at once, which prevents deadlocks.
 *
 * @param <C> the type of the callers
 */
public final class CallerQueues<C extends Contender.Caller> {

	/** How far {@link #ahead} follows a chain, since thousands of callers may ask. */
	private static final int MAX_DEPTH = 32;

	private final Map<String, Set<C>> queues = new HashMap<>();

	/**
	 * All callers, each with the index of its first key on which another one is ahead.
	 */
	private final Map<C, Integer> awaitedIndexes = new LinkedHashMap<>();

	public void enter(C caller) {
		this.awaitedIndexes.put(caller, 0);
		caller.keys()
			.forEach((key) -> this.queues.computeIfAbsent(key, (absent) -> new LinkedHashSet<>(2)).add(caller));
		advance(caller);
	}

	// never goes back, since nobody overtakes the first caller of a key
	private void advance(C caller) {
		int index = awaitedIndex(caller);
		while (index < caller.keys().size() && at(caller.keys().get(index), 0) == caller) {
			index++;
		}
		this.awaitedIndexes.put(caller, index);
	}

	private int awaitedIndex(C caller) {
		return Objects.requireNonNull(this.awaitedIndexes.get(caller));
	}

	/**
	 * Remove a caller from its queues. Does nothing if it has left before: a holder
	 * leaves when it loses its lease, and again when it closes it.
	 * @return those that are now the first in all of their queues instead
	 */
	public Set<C> leave(C caller) {
		this.awaitedIndexes.remove(caller);
		Set<C> next = new LinkedHashSet<>();
		for (String key : caller.keys()) {
			boolean wasFirst = (at(key, 0) == caller);
			this.queues.computeIfPresent(key,
					(same, queue) -> (queue.remove(caller) && queue.isEmpty()) ? null : queue);
			C first = at(key, 0);
			if (wasFirst && first != null) {
				next.add(first);
			}
		}
		next.forEach(this::advance);
		next.removeIf((first) -> !isFirstForAllKeys(first));
		return next;
	}

	/**
	 * Return whether a caller that has entered its queues is the first in all of them.
	 */
	public boolean isFirstForAllKeys(C caller) {
		return awaitedIndex(caller) == caller.keys().size();
	}

	/**
	 * Return whom a caller waits for: the first one in each of its queues. If that one is
	 * queued for another key, one that it waits for follows, and so on.
	 */
	public Set<C> ahead(C caller) {
		Set<C> ahead = new LinkedHashSet<>();
		for (String key : caller.keys()) {
			C next = at(key, 0);
			for (int depth = 0; depth <= MAX_DEPTH && next != null && next != caller && ahead.add(next); depth++) {
				next = isFirstForAllKeys(next) ? null : at(next.keys().get(awaitedIndex(next)), 0);
			}
		}
		return ahead;
	}

	/**
	 * Return the caller to which the first one may pass its lock or its ticket.
	 * @return the next caller if it requests the same keys in any order, or else
	 * {@code null}
	 */
	public @Nullable C successor(C caller) {
		C next = at(caller.keys().getFirst(), 1);
		for (String key : caller.keys()) {
			if (at(key, 0) != caller || at(key, 1) != next) {
				return null;
			}
		}
		// it is queued for each of these keys, but may request further ones
		return (next != null && Set.copyOf(caller.keys()).containsAll(next.keys())) ? next : null;
	}

	public Optional<C> first(String key) {
		return Optional.ofNullable(at(key, 0));
	}

	/**
	 * Return all callers, in the order of their arrival.
	 */
	public Stream<C> all() {
		return this.awaitedIndexes.keySet().stream();
	}

	private @Nullable C at(String key, int position) {
		Set<C> queue = this.queues.get(key);
		if (queue == null || queue.size() <= position) {
			return null;
		}
		Iterator<C> callers = queue.iterator();
		for (int i = 0; i < position; i++) {
			callers.next();
		}
		return callers.next();
	}

}
