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

/**
 * The handle of a request to a {@link Master}.
 */
public interface PendingRequest {

	/** A request that the master never receives. */
	PendingRequest NEVER_SENT = new PendingRequest() {

		@Override
		public boolean withdraw() {
			return true;
		}

		@Override
		public boolean expectsLateAnswer() {
			return false;
		}

	};

	/**
	 * Withdraw the request if it is waiting to be sent.
	 * @return {@code true} only if the master never receives it
	 */
	boolean withdraw();

	/**
	 * Return whether a late answer may still arrive. Ask only after the callback has run.
	 * @return {@code true} if the request has timed out, no later one has been answered
	 * since, and the master has been silent for less than a second
	 */
	boolean expectsLateAnswer();

}
