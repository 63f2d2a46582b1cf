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

package io.github.redlock.redisson;

import java.time.Duration;

/**
 * The settings for all masters.
 *
 * @param keyPrefix the prefix for the name of a lock
 * @param connectTimeout the time limit for a connection
 * @param tokenRetention how long a master keeps an unused fencing token
 * @param quarantine how long a master that may have lost leases grants no locks
 * @param nodeTimeout how long to wait for the reply of a master
 * @param trustRestarts whether a master that restarts with its data is assumed to have
 * lost no lease
 * @param instanceName the name of this instance for messages in other processes
 * @since 0.1.0
 */
public record RedissonSettings(String keyPrefix, Duration connectTimeout, Duration tokenRetention, Duration quarantine,
		Duration nodeTimeout, boolean trustRestarts, String instanceName) {

	private static final int ATTEMPTS = 3;

	private static final int NAME_SERVERS = 2;

	/**
	 * Return the time limit for a replica of a group to acknowledge a lease.
	 * @return half of the node timeout
	 */
	Duration acknowledgement() {
		return this.nodeTimeout.dividedBy(2);
	}

	/**
	 * Return the time limit for one attempt to reach a master. A new attempt is faster
	 * than waiting for TCP, which resends a lost packet only after a second.
	 * @return a fraction of the connect timeout
	 */
	Duration attemptTimeout() {
		return this.connectTimeout.dividedBy(ATTEMPTS);
	}

	/**
	 * Return the time limit for a query to a name server. Even if the first one does not
	 * answer, enough time remains to ask the next one and to connect.
	 * @return half of the connect timeout
	 */
	Duration queryTimeout() {
		return this.connectTimeout.dividedBy(NAME_SERVERS);
	}

}
