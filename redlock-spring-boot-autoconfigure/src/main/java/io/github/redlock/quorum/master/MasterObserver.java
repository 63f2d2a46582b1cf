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

import org.jspecify.annotations.Nullable;

/**
 * Measures the requests to the masters. It must not throw.
 *
 * @since 0.1.0
 */
public interface MasterObserver {

	/**
	 * Called once for each master, on the thread that creates the client.
	 * @param master the master's name
	 * @return the observer of its requests
	 */
	default Requests requestsTo(String master) {
		return Requests.NONE;
	}

	/**
	 * Observes the requests to one master. The event loop calls it, so it must not block.
	 */
	interface Requests {

		/** An observer that does nothing. */
		Requests NONE = (nanos, failure) -> {
		};

		/**
		 * Called when a request has completed or failed.
		 * @param nanos the round trip in nanoseconds
		 * @param failure the error reply or the connection failure, or {@code null} if
		 * the request succeeded
		 */
		void completed(long nanos, @Nullable Throwable failure);

	}

}
