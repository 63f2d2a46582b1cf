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

package io.github.redlock;

import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Thrown when an operation has no valid result from a majority of the masters. Usually,
 * too few of them have answered in time; {@link #getReason()} tells the cases apart.
 * Whether the lock is free is then unknown.
 *
 * @since 0.1.0
 */
public class QuorumUnavailableException extends RedLockException {

	private final Reason reason;

	private final Map<String, String> answers;

	/**
	 * Create a new instance with the reason {@link Reason#NO_QUORUM}.
	 * @param message the detail message, including the answer of each master
	 * @param keys the keys of the lock
	 * @param answers the answers by master name
	 */
	public QuorumUnavailableException(String message, List<String> keys, Map<String, String> answers) {
		this(message, keys, answers, Reason.NO_QUORUM);
	}

	/**
	 * Create a new instance.
	 * @param message the detail message, including the answer of each master
	 * @param keys the keys of the lock
	 * @param answers the answers by master name
	 * @param reason why the operation failed
	 */
	public QuorumUnavailableException(String message, List<String> keys, Map<String, String> answers, Reason reason) {
		super(message, keys, null);
		this.answers = Collections.unmodifiableMap(new LinkedHashMap<>(answers));
		this.reason = reason;
	}

	/**
	 * Return why the operation failed.
	 * @return the reason
	 */
	public Reason getReason() {
		return this.reason;
	}

	/**
	 * Return the answer of each master. A failed acquisition has them if its reason is
	 * {@link Reason#NO_QUORUM}, or if the masters granted the lock too late.
	 * @return the answers by master name, in the configured order; may be empty
	 */
	public Map<String, String> getAnswers() {
		return this.answers;
	}

	/**
	 * Why an operation failed.
	 */
	public enum Reason {

		/**
		 * Too few masters voted in time, confirmed the operation, or agree on the time. A
		 * backlog of requests to the masters can have the same effect.
		 */
		NO_QUORUM,

		/**
		 * The wait time elapsed while this process was too busy to ask the masters for
		 * the lock. It has more callers than it can serve, or slow masters hold them up.
		 */
		OVERLOADED,

		/**
		 * A majority granted the lock, but the lease ended before it could be returned.
		 * This process was paused, the lease is too short for the round trips to the
		 * masters, or an operator broke the lock.
		 */
		LEASE_ENDED

	}

}
