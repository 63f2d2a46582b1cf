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

import java.util.List;

import io.github.redlock.Lease;
import io.github.redlock.quorum.master.MasterObserver;

/**
 * Measures acquisitions, leases and the response of the masters. It must not throw. Only
 * renewals and replies are reported on the event loop; the other methods may block.
 *
 * @since 0.1.0
 */
public interface QuorumObserver extends MasterObserver {

	/** An observer that does nothing. */
	QuorumObserver NONE = (keys, options) -> Acquiring.NONE;

	/**
	 * Called on the caller's thread when an acquisition begins.
	 * @param keys the keys, without the prefix
	 * @return the observer of this acquisition
	 */
	Acquiring acquiring(List<String> keys, LockOptions options);

	/**
	 * Observes how an acquisition ends.
	 */
	interface Acquiring {

		/** An observer that does nothing. */
		Acquiring NONE = new Acquiring() {

		};

		/**
		 * Called when the lock was acquired, before the caller receives the lease.
		 * @param rounds the number of rounds; zero if the lock was handed over within
		 * this process
		 * @return the observer of this lease
		 */
		default Holding acquired(Lease lease, int rounds) {
			return Holding.NONE;
		}

		/**
		 * Called when the acquisition failed.
		 * @param failure the reason
		 * @param rounds the number of rounds
		 */
		default void failed(Throwable failure, int rounds) {
		}

	}

	/**
	 * Observes a lease until it ends.
	 */
	interface Holding {

		/** An observer that does nothing. */
		Holding NONE = new Holding() {

		};

		/**
		 * Called on the event loop after each attempt to renew the lease.
		 * @param succeeded whether a majority confirmed it
		 */
		default void renewed(boolean succeeded) {
		}

		/**
		 * Called once when the lease has ended.
		 * @param lost whether it was lost, rather than released
		 */
		default void ended(boolean lost) {
		}

	}

}
