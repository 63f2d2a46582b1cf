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

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

import io.github.redlock.quorum.master.LockRequest;
import io.github.redlock.quorum.master.QueueState;

/**
 * The processes that wait for a key, by the same rules as the script {@code locks.lua}.
 * Each place has a deadline, which every request of its process renews. If another
 * process asks for the free key, the first one is summoned: its deadline is shortened to
 * its reservation. All times are in microseconds.
 */
final class ProcessQueue {

	/** Stands for the reservation of a process that waits for another key. */
	static final long INDEFINITELY = Long.MAX_VALUE;

	/** A process that waits for another key asks again within this time. */
	private static final long POLL_MICROS = TimeUnit.SECONDS.toMicros(1);

	/** A process that has not asked for this long has crashed. */
	private static final long RETENTION_MICROS = TimeUnit.SECONDS.toMicros(10);

	/** How many processes are summoned after an eviction, at most. */
	private static final int MAX_SUMMONED = 32;

	private static final Comparator<Place> BY_TICKET = Comparator.<Place>comparingLong((place) -> place.ticket)
		.thenComparing((place) -> place.process);

	private final List<Place> places = new ArrayList<>();

	/** When the whole queue expires. */
	private long end;

	boolean isEmptyAt(long now) {
		return this.places.isEmpty() || now >= this.end;
	}

	/**
	 * Add a process, or renew its place and give it the ticket if that is larger.
	 */
	void enter(String process, long ticket, long now) {
		if (now >= this.end) {
			this.places.clear();
		}
		this.end = now + RETENTION_MICROS;
		long largest = ticket;
		for (Place place : this.places) {
			largest = place.process.equals(process) ? Math.max(place.ticket, ticket) : largest;
		}
		remove(process);
		this.places.add(new Place(process, largest, now));
		this.places.sort(BY_TICKET);
	}

	/**
	 * Remove the processes whose deadlines have passed.
	 * @return whether there were any
	 */
	boolean evict(long now) {
		return this.places.removeIf((place) -> place.deadline <= now);
	}

	/**
	 * Reserve the free key for the first process.
	 * @param process the process that asks for the key
	 * @param evicted whether its request has evicted others; then those ahead of it are
	 * summoned at the same time, since they may have crashed together
	 * @param announce receives the processes that are summoned
	 * @return for how long the key is reserved for another process, or zero if the
	 * process may acquire it
	 */
	long reserve(String process, boolean evicted, long now, Consumer<String> announce) {
		int ahead = processes().indexOf(process);
		if (ahead == 0) {
			return 0;
		}
		if (isFirstBlocked(now)) {
			return INDEFINITELY;
		}
		for (Place place : this.places.subList(0, evicted ? Math.min(ahead, MAX_SUMMONED) : 1)) {
			if (place.deadline > now + place.reservation) {
				place.deadline = now + place.reservation;
				announce.accept(place.process);
			}
		}
		return this.places.getFirst().deadline - now;
	}

	/**
	 * If a process is the first, reserve the free key until its next request.
	 * @param process a process that has been refused because of another key
	 */
	void markBlockedIfFirst(String process, long now) {
		Place first = this.places.getFirst();
		if (first.process.equals(process)) {
			first.blockedUntil = now + POLL_MICROS + first.reservation;
		}
	}

	// more than the whole time is left if the clock was set back
	boolean isFirstBlocked(long now) {
		Place first = this.places.getFirst();
		return now < first.blockedUntil && first.blockedUntil - now <= POLL_MICROS + first.reservation;
	}

	List<String> processes() {
		return this.places.stream().map((place) -> place.process).toList();
	}

	// as a process sees it that has entered it
	QueueState state() {
		return new QueueState(this.places.size() - 1, this.places.getLast().ticket);
	}

	void remove(String process) {
		leave(process, Long.MAX_VALUE);
	}

	/**
	 * Remove a process, unless it is in the queue with a larger ticket.
	 */
	void leave(String process, long ticket) {
		this.places.removeIf((place) -> place.process.equals(process) && place.ticket <= ticket);
	}

	/**
	 * The place of a process, since its last request.
	 */
	private static final class Place {

		private final String process;

		private final long ticket;

		/** How long the process needs to answer an announcement. */
		private final long reservation;

		private long deadline;

		private long blockedUntil = Long.MIN_VALUE;

		Place(String process, long ticket, long now) {
			this.process = process;
			this.ticket = ticket;
			this.reservation = TimeUnit.MICROSECONDS.convert(LockRequest.reservationOf(process));
			this.deadline = now + RETENTION_MICROS + this.reservation;
		}

	}

}
