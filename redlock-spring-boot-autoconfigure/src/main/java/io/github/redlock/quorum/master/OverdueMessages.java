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
import java.util.ArrayDeque;
import java.util.Queue;

/**
 * The messages of a {@link MasterChannel} that have timed out. They leave its window,
 * since they may be lost. But the master may still have to execute them before any
 * renewal, so the channel watches their size and their age. Times are by the monotonic
 * clock.
 */
final class OverdueMessages {

	/** Several full windows, so that a short stall does not hold back small requests. */
	private static final int MAX_KEYS = 8 * RequestQueue.MAX_KEYS_PER_MESSAGE;

	/** Far longer than the latency of any master that keeps up. */
	private static final Duration MAX_AGE = Duration.ofSeconds(10);

	private final Queue<Overdue> messages = new ArrayDeque<>();

	private long keys;

	void add(int keys, long sent, long now) {
		this.messages.add(new Overdue(keys, sent, now));
		this.keys += keys;
	}

	/**
	 * Record an answer. As in TCP, it acknowledges all earlier messages. Those that were
	 * sent at the same moment may have further answers to come.
	 * @param sent when its request was sent
	 */
	void acknowledge(long sent) {
		while (!this.messages.isEmpty() && this.messages.peek().sent - sent < 0) {
			this.keys -= this.messages.remove().keys;
		}
	}

	/**
	 * Remove a message whose requests have all been answered. Of those that were sent at
	 * the same moment, it is the first one.
	 */
	void removeAnswered(long sent) {
		if (!this.messages.isEmpty() && this.messages.peek().sent == sent) {
			this.keys -= this.messages.remove().keys;
		}
	}

	boolean haveAnySentBy(long time) {
		return !this.messages.isEmpty() && this.messages.peek().sent - time <= 0;
	}

	boolean haveTooManyKeys() {
		return this.keys > MAX_KEYS;
	}

	/**
	 * Return whether the master falls further and further behind.
	 */
	boolean areTooOld(long now) {
		return !this.messages.isEmpty() && now - this.messages.peek().since > MAX_AGE.toNanos();
	}

	boolean haveAnyTimedOutBy(long time) {
		return !this.messages.isEmpty() && this.messages.peek().since - time <= 0;
	}

	private record Overdue(int keys, long sent, long since) {

	}

}
