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
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

import io.github.redlock.quorum.master.LockRequest;
import io.github.redlock.quorum.master.QueueState;
import org.jspecify.annotations.Nullable;

/**
 * The processes that wait for a key, by the same rules as the script {@code locks.lua}.
 * While the key is free, it is reserved for the process with the smallest ticket. The
 * reservation expires if that process does not request the key soon after another one.
 */
final class ProcessQueue {

	/** Stands for the reservation of a process that waits for another key. */
	static final long INDEFINITELY = Long.MAX_VALUE;

	private static final long MIN_RESERVATION_MICROS = TimeUnit.MILLISECONDS.toMicros(1);

	/** A process that waits for another key asks again within this time. */
	private static final long POLL_MICROS = TimeUnit.SECONDS.toMicros(1);

	/** A process that has not asked for this long has crashed. */
	private static final long RETENTION_MICROS = TimeUnit.SECONDS.toMicros(10);

	private final Map<String, Long> tickets = new HashMap<>();

	/** When each process last asked, in microseconds. */
	private final Map<String, Long> asked = new HashMap<>();

	private final Comparator<String> byTicket = Comparator.<String>comparingLong(this::ticket)
		.thenComparing(Comparator.naturalOrder());

	/** The processes that have a ticket, in their order. */
	private final List<String> processes = new ArrayList<>();

	private @Nullable String reservedFor;

	private long reservedUntil;

	/** The length of the last reservation, in microseconds. */
	private long length;

	/** Whether that reservation is for a process that waits for another key. */
	private boolean blocked;

	private long end;

	boolean isEmptyAt(long now) {
		return this.tickets.isEmpty() || now >= this.end;
	}

	/**
	 * Add a process, or give it the ticket if that is larger. Its reservation, if any, is
	 * cleared: it has asked, so it must not be evicted. Processes that no longer ask are
	 * removed. When the script grants a key to the first process, it leaves that cleanup
	 * to the next request of a waiter.
	 * @param now the time in microseconds
	 */
	void enter(String process, long ticket, long now) {
		for (String each : processes()) {
			boolean crashed = !each.equals(process) && now - this.asked.getOrDefault(each, now) >= RETENTION_MICROS;
			if (crashed || now >= this.end) {
				remove(each);
			}
		}
		if (ticket > ticket(process)) {
			remove(process);
			this.tickets.put(process, ticket);
			this.processes.add(process);
			this.processes.sort(this.byTicket);
		}
		if (process.equals(this.reservedFor)) {
			this.reservedFor = null;
		}
		this.asked.put(process, now);
		this.end = now + RETENTION_MICROS;
	}

	/**
	 * Reserve the free key for the first process. If the reservation of that process has
	 * expired, it is removed, and the next one becomes the first.
	 * @param now the time in microseconds
	 * @param announce receives the process for which a reservation begins
	 * @return for how long the key is reserved for another process, in microseconds, or
	 * zero if the process may acquire it
	 */
	long reserve(String process, long now, Consumer<String> announce) {
		String first = first();
		long limit = Long.MAX_VALUE;
		if (!process.equals(first) && first.equals(this.reservedFor) && isReservationExpired(now)) {
			// others may have crashed with it
			limit = Math.max(Math.min(this.length, fullReservation(first)) / 2, MIN_RESERVATION_MICROS);
			remove(first);
			first = first();
		}
		if (process.equals(first)) {
			return 0;
		}
		if (!first.equals(this.reservedFor)) {
			reserveFor(first, Math.min(fullReservation(first), limit), false, now);
			announce.accept(first);
		}
		return this.blocked ? INDEFINITELY : this.reservedUntil - now;
	}

	/**
	 * If a process is the first, reserve the free key until its next request.
	 * @param process a process that has been refused because of another key
	 */
	void reserveIfFirst(String process, long now) {
		if (process.equals(first())) {
			reserveFor(process, POLL_MICROS + fullReservation(process), true, now);
		}
	}

	boolean isReservedForFirst() {
		return first().equals(this.reservedFor);
	}

	private static long fullReservation(String process) {
		return TimeUnit.MICROSECONDS.convert(LockRequest.reservationOf(process));
	}

	private void reserveFor(String process, long micros, boolean blocked, long now) {
		this.blocked = blocked;
		this.reservedFor = process;
		this.reservedUntil = now + micros;
		this.length = micros;
	}

	// also if the clock was set back
	private boolean isReservationExpired(long now) {
		return now >= this.reservedUntil || this.reservedUntil - now > this.length;
	}

	private String first() {
		return this.processes.get(0);
	}

	private long ticket(String process) {
		return this.tickets.getOrDefault(process, Long.MIN_VALUE);
	}

	List<String> processes() {
		return List.copyOf(this.processes);
	}

	// as a process sees it that has entered it
	QueueState state() {
		return new QueueState(this.processes.size() - 1, ticket(this.processes.get(this.processes.size() - 1)));
	}

	void remove(String process) {
		this.tickets.remove(process);
		this.asked.remove(process);
		this.processes.remove(process);
	}

	/**
	 * Remove a process, unless it is in the queue with a larger ticket.
	 */
	void leave(String process, long ticket) {
		if (ticket(process) <= ticket) {
			remove(process);
		}
	}

}
