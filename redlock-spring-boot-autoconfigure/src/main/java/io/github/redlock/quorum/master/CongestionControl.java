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

/**
 * Decides how much is sent to a master at a time, since many processes may share a slow
 * one.
 * <ul>
 * <li>The <b>size</b> of a message is halved when answers are late, once per window, and
 * grows linearly, as in the congestion control of TCP (RFC 5681). It recovers quickly
 * while the master has no queue.
 * <li>The <b>window</b> is two messages. A distant master receives up to 64, as long as
 * they have fewer keys than two full ones, so that requests rarely wait for an answer.
 * </ul>
 * Delaying renewals does not reduce their number. Urgent requests therefore ignore the
 * reduced size, and messages that are full of them do not count for a distant master. All
 * times are in nanoseconds, by the {@link AwakeClock}.
 */
final class CongestionControl {

	/** The maximum number of unanswered messages. */
	private static final int WINDOW = 2;

	/** The same for a master with a high latency. */
	private static final int HIGH_LATENCY_WINDOW = 64;

	/** The latency is high if it exceeds this fraction of the node timeout. */
	private static final int HIGH_LATENCY_DIVISOR = 5;

	/** A slower answer raises the latency by this fraction of the difference. */
	private static final int SMOOTHING_DIVISOR = 64;

	/** A master has no queue if it adds less than this fraction of the node timeout. */
	private static final int NO_QUEUE_DIVISOR = 10;

	private final long nodeTimeout;

	/** The size of a message. */
	private int nonUrgentKeyLimit = RequestQueue.MAX_KEYS_PER_MESSAGE;

	/** The timely answers since the size was last changed. */
	private int answers;

	/** When the size was last halved. */
	private long halvedAt = Long.MIN_VALUE;

	/** The usual round trip, which a lasting queue raises; at first 0. */
	private long latency;

	/** Unlike the latency, this reveals a lasting queue. */
	private long fastestRoundTrip = Long.MAX_VALUE;

	CongestionControl(Duration nodeTimeout) {
		this.nodeTimeout = nodeTimeout.toNanos();
	}

	/**
	 * Return whether another message may be sent.
	 * @param unanswered the number of unanswered messages
	 * @param keys the number of their keys, without messages full of urgent requests
	 * @param waiting the requests for the next messages
	 */
	boolean isWindowOpen(int unanswered, int keys, RequestQueue<?> waiting) {
		if (unanswered < WINDOW) {
			return true;
		}
		boolean distant = this.latency > this.nodeTimeout / HIGH_LATENCY_DIVISOR;
		if (!distant || unanswered >= HIGH_LATENCY_WINDOW) {
			return false;
		}
		return keys < WINDOW * this.nonUrgentKeyLimit || waiting.hasFullUrgentMessage();
	}

	/**
	 * Return how many keys of a message may belong to requests that are not urgent.
	 */
	int nonUrgentKeyLimit() {
		return this.nonUrgentKeyLimit;
	}

	/**
	 * Record an answer.
	 * @param keys the number of keys in the message
	 * @param sent when the message was sent
	 * @param started when the master could begin to work on it
	 */
	void answered(int keys, long sent, long started, long now) {
		long roundTrip = now - sent;
		this.fastestRoundTrip = Math.min(this.fastestRoundTrip, roundTrip);
		long former = (this.latency != 0) ? this.latency : roundTrip;
		this.latency = Math.min(roundTrip, former + (roundTrip - former) / SMOOTHING_DIVISOR);
		long beyondUsual = now - started - this.latency;
		// the delay of a short message is jitter, against which a smaller size is useless
		boolean fullAndSlow = keys >= this.nonUrgentKeyLimit && beyondUsual > this.nodeTimeout / 2;
		// other processes wait behind all unanswered messages, and would time out
		if (fullAndSlow || roundTrip > this.nodeTimeout) {
			late(sent, now);
			return;
		}
		this.answers++;
		boolean noQueue = roundTrip - this.fastestRoundTrip < this.nodeTimeout / NO_QUEUE_DIVISOR;
		if (noQueue || this.answers >= this.nonUrgentKeyLimit) {
			this.nonUrgentKeyLimit = Math.min(this.nonUrgentKeyLimit + 1, RequestQueue.MAX_KEYS_PER_MESSAGE);
			this.answers = 0;
		}
	}

	/**
	 * Record a late message. One that was sent before the size was last halved has met
	 * the same delay, and changes nothing.
	 */
	void late(long sent, long now) {
		if (sent >= this.halvedAt) {
			this.nonUrgentKeyLimit = Math.max(1, this.nonUrgentKeyLimit / 2);
			this.halvedAt = now;
			this.answers = 0;
		}
	}

}
