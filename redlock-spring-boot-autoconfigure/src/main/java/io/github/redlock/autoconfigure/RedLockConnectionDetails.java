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

package io.github.redlock.autoconfigure;

import java.util.List;

import org.jspecify.annotations.Nullable;

import org.springframework.boot.autoconfigure.service.connection.ConnectionDetails;

/**
 * Details required to connect to the Redis masters. Beans of this type replace the
 * property {@code redlock.nodes}. If there are several, the quorum consists of the
 * masters of all of them.
 *
 * @since 0.1.0
 */
public interface RedLockConnectionDetails extends ConnectionDetails {

	/**
	 * Return the masters. They are read at startup. To change credentials later, return
	 * nodes whose getters provide the current ones.
	 * @return the masters
	 */
	List<? extends Node> getNodes();

	/**
	 * Return whether the masters were created for this application, so that no other
	 * process can hold a lock on them. They then vote immediately, not after a second.
	 * @return {@code false} by default
	 */
	default boolean hasNewMasters() {
		return false;
	}

	/**
	 * Return whether the masters exist only for development or tests, so that they
	 * replace those of all other details.
	 * @return {@link #hasNewMasters()} by default
	 */
	default boolean replacesOthers() {
		return hasNewMasters();
	}

	/**
	 * A Redis master.
	 * <p>
	 * If the master has a fixed address and a password at startup, its credentials can
	 * change at runtime. The user name and the password are then read again for each new
	 * connection, on a thread that must not be blocked.
	 */
	interface Node {

		/**
		 * Return the name of the master in messages.
		 * @return the name, or {@code null} to use the address
		 */
		default @Nullable String getName() {
			return null;
		}

		/**
		 * Return the address.
		 * @return the address, such as {@code redis://10.0.0.1:6379}, or {@code null} for
		 * a Sentinel group or a cluster
		 */
		@Nullable String getAddress();

		/**
		 * Return the user name.
		 * @return the name, or {@code null} for the default user
		 */
		default @Nullable String getUsername() {
			return null;
		}

		/**
		 * Return the password.
		 * @return the password, or {@code null} for none
		 */
		default @Nullable String getPassword() {
			return null;
		}

		/**
		 * Return the database number.
		 * @return the number
		 */
		default int getDatabase() {
			return 0;
		}

		/**
		 * Return the name of the SSL bundle.
		 * @return the name, or {@code null} to use the default trust store of the JVM
		 */
		default @Nullable String getSslBundle() {
			return null;
		}

		/**
		 * Return whether the server has replicas, one of which takes over its address
		 * after a failover, as with many managed services.
		 * @return {@code false} by default
		 */
		default boolean isReplicated() {
			return false;
		}

		/**
		 * Return the Redis Cluster that is the master.
		 * @return the cluster, or {@code null} if the master has a fixed address
		 */
		default @Nullable Cluster getCluster() {
			return null;
		}

		/**
		 * Return the Sentinel group whose primary is the master.
		 * @return the group, or {@code null} if the master has a fixed address
		 */
		default @Nullable Sentinel getSentinel() {
			return null;
		}

	}

	/**
	 * A Redis Cluster. One of its shards stores the locks.
	 */
	interface Cluster {

		/**
		 * Return the addresses of nodes of the cluster.
		 * @return the addresses; one suffices
		 */
		List<String> getNodes();

	}

	/**
	 * A group of a primary and its replicas that Sentinels monitor.
	 */
	interface Sentinel {

		/**
		 * Return the name of the group.
		 * @return the name
		 */
		@Nullable String getMaster();

		/**
		 * Return the addresses of the Sentinels.
		 * @return the addresses
		 */
		List<String> getNodes();

		/**
		 * Return the user name for the Sentinels.
		 * @return the name, or {@code null} for the default user
		 */
		default @Nullable String getUsername() {
			return null;
		}

		/**
		 * Return the password for the Sentinels.
		 * @return the password, or {@code null} for none
		 */
		default @Nullable String getPassword() {
			return null;
		}

	}

}
