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
import java.util.function.BooleanSupplier;

/**
 * Decides how much is sent to a master at a time, since many processes may share a slow
 * one.
 * <ul>
 * <li>The <b>size</b> of a message grows linearly, and is halved when an answer is late,
 * as in the congestion control of TCP.
 * <li>The <b>window</b> is the number of messages that may be unanswered. A distant
 * master gets a wide one, but only while the masters keep up with this process.
 * </ul>
 * Delaying renewals does not reduce their number. Urgent requests therefore ignore the
 * reduced size, and messages that are full of them may always use the wide window.
 */
final class CongestionControl {

	/** The maximum number of unanswered messages. */
	private static final int WINDOW = 2;

	/** The same for a master with a high latency. */
	private static final int HIGH_LATENCY_WINDOW = 64;

	/** The latency is high if it exceeds this fraction of the node timeout. */
	private static final int HIGH_LATENCY_DIVISOR = 5;

	/** A backlog is measured in messages, since a slow master gets short ones. */
	private static final int BACKLOG_MESSAGES = 8;

	/** A slower answer raises the latency by this fraction of the difference. */
	private static final int SMOOTHING_DIVISOR = 64;

	private final long nodeTimeout;

	/** Whether rounds are waiting for the {@code RoundLimiter}. */
	private final BooleanSupplier overloaded;

	private int nonUrgentKeyLimit = RequestQueue.MAX_KEYS_PER_MESSAGE;

	/** The timely answers since the size was last changed. */
	private int answers;

	/** The round trip without load, in nanoseconds; initially zero. */
	private long latency;

	CongestionControl(Duration nodeTimeout, BooleanSupplier overloaded) {
		this.overloaded = overloaded;
		this.nodeTimeout = nodeTimeout.toNanos();
	}

	/**
	 * Return whether another message may be sent.
	 * @param unanswered the number of unanswered messages
	 * @param ordinary how many of them are not full of urgent requests
	 * @param waiting the requests for the next messages
	 */
	boolean isWindowOpen(int unanswered, int ordinary, RequestQueue<?> waiting) {
		if (unanswered < WINDOW) {
			return true;
		}
		boolean distant = this.latency > this.nodeTimeout / HIGH_LATENCY_DIVISOR;
		if (!distant || unanswered >= HIGH_LATENCY_WINDOW) {
			return false;
		}
		boolean keepsUp = !this.overloaded.getAsBoolean()
				&& !waiting.hasBacklog(BACKLOG_MESSAGES * this.nonUrgentKeyLimit);
		return keepsUp || ordinary < WINDOW || waiting.hasFullUrgentMessage();
	}

	/**
	 * Return how many keys of a message may belong to requests that are not urgent.
	 */
	int nonUrgentKeyLimit() {
		return this.nonUrgentKeyLimit;
	}

	/**
	 * Record an answer.
	 * @param roundTrip the time since the message was sent, in nanoseconds
	 * @param processing the time since the master could work on it, in nanoseconds
	 */
	void answered(long roundTrip, long processing) {
		long former = (this.latency != 0) ? this.latency : roundTrip;
		this.latency = Math.min(roundTrip, former + (roundTrip - former) / SMOOTHING_DIVISOR);
		if (processing - this.latency > this.nodeTimeout / 2) {
			slowDown();
		}
		else if (++this.answers >= this.nonUrgentKeyLimit
				&& this.nonUrgentKeyLimit < RequestQueue.MAX_KEYS_PER_MESSAGE) {
			// linearly: by one key after as many answers as a message has keys
			this.answers = 0;
			this.nonUrgentKeyLimit++;
		}
	}

	/**
	 * Halve the size of the next messages.
	 */
	void slowDown() {
		this.nonUrgentKeyLimit = Math.max(1, this.nonUrgentKeyLimit / 2);
		this.answers = 0;
	}

}
