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

package io.github.redlock.quorum;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

import io.github.redlock.quorum.master.LockRequest;
import io.github.redlock.quorum.queue.Announcements;
import io.github.redlock.quorum.queue.CallerQueues;
import io.github.redlock.quorum.queue.Tickets;
import io.github.redlock.quorum.round.Quorum;
import io.github.redlock.quorum.time.Durations;
import org.jspecify.annotations.Nullable;

/**
 * What all acquisitions of this process share.
 *
 * @param quorum the masters
 * @param callers the queues of callers in this process
 * @param tickets issues the tickets for the queues of the masters
 * @param announcements receives the announcements that this process is next
 * @param process the name of this process in the queues of the masters
 * @param instanceName its human-readable name
 * @param random the source of randomness
 * @param notifier is notified when leases begin and end
 */
record AcquisitionContext(Quorum quorum, CallerQueues<Acquisition> callers, Tickets tickets,
		Announcements announcements, String process, String instanceName, RandomGenerator random,
		LeaseNotifier notifier) {

	static AcquisitionContext of(Quorum quorum, String instanceName, RandomGenerator random, LeaseNotifier notifier) {
		String process = LockRequest.processName(random.nextInt(), quorum.callTimeout());
		return new AcquisitionContext(quorum, new CallerQueues<>(), new Tickets(quorum::agreedTime),
				new Announcements(quorum, process), process, instanceName, random, notifier);
	}

	/**
	 * Return for how much longer callers of this process hold any of the keys. A closed
	 * lease counts while its release is deferred.
	 * @return the time, or {@code null} if none holds any
	 */
	@Nullable Duration remainingOfLeaseOn(List<String> keys) {
		return firstCallers(keys).map(Acquisition::held)
			.filter(Objects::nonNull)
			.filter((held) -> !held.isLost())
			.map((held) -> Durations.max(held.remainingEvenIfClosed(),
					held.options().atLeast().minus(held.heldByMonotonicClock())))
			.filter((remaining) -> !remaining.isNegative())
			.max(Duration::compareTo)
			.orElse(null);
	}

	Stream<Acquisition> firstCallers(List<String> keys) {
		return keys.stream().flatMap((key) -> this.callers.first(key).stream()).distinct();
	}

	/**
	 * Create an owner. Its 128 bits begin with the 48 bits of this process. The others
	 * are random, and also depend on the time: copies of a running process, for instance
	 * from a snapshot of its virtual machine, have the same random numbers.
	 */
	String newOwner() {
		ByteBuffer bits = ByteBuffer.allocate(Long.BYTES + Short.BYTES);
		this.random.nextBytes(bits.array());
		bits.putLong(0, bits.getLong(0) ^ this.quorum.clocks().nanoTime());
		return this.process + HexFormat.of().formatHex(bits.array());
	}

}
