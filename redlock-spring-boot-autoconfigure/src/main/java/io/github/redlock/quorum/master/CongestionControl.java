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
 * one. As in the congestion control of TCP, the size of a message grows linearly, and is
 * halved when an answer is late. A distant master gets a wide window, but only while this
 * process has no more work than the masters can do.
 * <p>
 * The number of renewals does not fall if they wait. Urgent requests therefore ignore the
 * reduced size, and a message that is full of them is exempt from the narrow window.
 */
final class CongestionControl {

	/** Limits how long a single message keeps the master busy, in keys. */
	static final int MAX_KEYS_PER_MESSAGE = 64;

	/** The maximum number of unanswered messages. */
	private static final int WINDOW = 2;

	/** The same for a master with a high latency. */
	private static final int HIGH_LATENCY_WINDOW = 64;

	/** The latency is high if it exceeds this fraction of the node timeout. */
	private static final int HIGH_LATENCY_DIVISOR = 5;

	/** A slower answer raises the latency by this fraction of the difference. */
	private static final int SMOOTHING_DIVISOR = 64;

	private final long nodeTimeout;

	private final BooleanSupplier overloaded;

	private boolean unlimited;

	private int nonUrgentKeyLimit = MAX_KEYS_PER_MESSAGE;

	/** The timely answers since the size was last changed. */
	private int answers;

	/** The round trip without load, in nanoseconds; initially zero. */
	private long latency;

	CongestionControl(Duration nodeTimeout, BooleanSupplier overloaded) {
		this.overloaded = overloaded;
		this.nodeTimeout = nodeTimeout.toNanos();
	}

	/**
	 * Return how many messages may be unanswered.
	 */
	int window() {
		boolean distant = this.latency > this.nodeTimeout / HIGH_LATENCY_DIVISOR;
		return this.unlimited ? Integer.MAX_VALUE : distant ? HIGH_LATENCY_WINDOW : WINDOW;
	}

	/**
	 * Return how many of the unanswered messages may be ones that are not exempt.
	 * @param backlog whether releases have a backlog
	 */
	int nonExemptWindow(boolean backlog) {
		return ((backlog || this.overloaded.getAsBoolean()) && !this.unlimited) ? WINDOW : window();
	}

	void removeWindow() {
		this.unlimited = true;
	}

	/**
	 * Return how many keys of a message may belong to releases and acquisitions.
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
		else if (++this.answers >= this.nonUrgentKeyLimit && this.nonUrgentKeyLimit < MAX_KEYS_PER_MESSAGE) {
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
