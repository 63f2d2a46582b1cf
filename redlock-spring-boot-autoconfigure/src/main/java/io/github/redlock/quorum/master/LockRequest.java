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

import java.time.Duration;
import java.util.HexFormat;
import java.util.List;

import io.github.redlock.quorum.time.Durations;

/**
 * A request for a lock, as the masters receive it.
 *
 * @param keys the keys; a master grants either all of them or none
 * @param owner the unique owner of this round, 128 bits in hexadecimal
 * @param lease how long a master keeps the keys unless they are renewed
 * @param ticket the ticket of this process for the queues of the keys, or zero to neither
 * enter nor respect them
 * @param tokens how many fencing tokens a master allocates with the lock, for this lease
 * and the next ones of the same owner; zero if the owner restores a lock
 * @since 0.1.0
 */
public record LockRequest(List<String> keys, String owner, Duration lease, long ticket, int tokens) {

	/**
	 * How many callers of one process may hold a lock in a row. Each round allocates a
	 * fencing token for each of them. Each token stands for a microsecond. They would
	 * outrun the clock if a key were acquired more often than every 24 microseconds.
	 */
	public static final int BATCH_SIZE = 24;

	private static final int RANDOM_DIGITS = 8;

	private static final int PROCESS_DIGITS = 12;

	private static final Duration LONGEST_TOMBSTONE = Duration.ofMinutes(1);

	/**
	 * Create a request that ignores the queues.
	 */
	public LockRequest(List<String> keys, String owner, Duration lease) {
		this(keys, owner, lease, 0, 1);
	}

	public LockRequest withLease(Duration other) {
		return new LockRequest(this.keys, this.owner, other, this.ticket, this.tokens);
	}

	public LockRequest withTicket(long other) {
		return new LockRequest(this.keys, this.owner, this.lease, other, this.tokens);
	}

	public LockRequest withTokens(int other) {
		return new LockRequest(this.keys, this.owner, this.lease, this.ticket, other);
	}

	/**
	 * Limit the lease for a release, whose tombstone lasts that long. Most lost rounds
	 * leave one on the slowest master, and {@code atLeast} can make a lease last for
	 * months.
	 */
	LockRequest forRelease() {
		return withLease(Durations.min(this.lease, LONGEST_TOMBSTONE));
	}

	/**
	 * Return the process that makes this request.
	 * @return the beginning of the owner, which all owners of a process share
	 */
	public String process() {
		return this.owner.substring(0, Math.min(PROCESS_DIGITS, this.owner.length()));
	}

	/**
	 * Create the name of a process in the queues. It ends with its reservation, since the
	 * other processes cannot know how far this one is from the masters.
	 * @param reservation how long a free lock waits for this process once another one has
	 * requested it; from a millisecond to about a minute
	 */
	public static String processName(int random, Duration reservation) {
		long millis = Math.clamp(reservation.toMillis(), 1, Character.MAX_VALUE);
		return HexFormat.of().toHexDigits(random) + HexFormat.of().toHexDigits((short) millis);
	}

	public static Duration reservationOf(String process) {
		return Duration.ofMillis(HexFormat.fromHexDigits(process, RANDOM_DIGITS, PROCESS_DIGITS));
	}

}
