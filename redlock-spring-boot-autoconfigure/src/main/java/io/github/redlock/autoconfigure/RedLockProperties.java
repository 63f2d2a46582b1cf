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

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

import io.github.redlock.interceptor.transaction.OnActiveTransaction;
import org.jspecify.annotations.Nullable;

import org.springframework.boot.context.properties.ConfigurationProperties;

/**
 * Properties under {@code redlock}.
 *
 * @since 0.1.0
 */
@ConfigurationProperties("redlock")
public class RedLockProperties {

	private static final Duration DEFAULT_LEASE = Duration.ofSeconds(30);

	/**
	 * Whether to enable distributed locks. Otherwise, @RedLocked methods run without a
	 * lock, Lease.current() fails, and there is no RedLockClient bean.
	 */
	private boolean enabled = true;

	/**
	 * Where locks are kept.
	 */
	private Mode mode = Mode.REDIS;

	/**
	 * Redis masters that grant the locks, such as redis://10.0.0.1:6379. Use an odd
	 * number of independent servers, at least three, or 'data-redis' for the server of
	 * spring.data.redis. Use the same masters in all applications that share locks.
	 */
	private List<Node> nodes = new ArrayList<>();

	/**
	 * Prefix of the lock keys on the masters. Use the same value in all applications that
	 * share locks. Must not be empty, and must neither begin with 'redlock:' nor be a
	 * prefix of that.
	 */
	private String keyPrefix = "lock:";

	/**
	 * Default time after which a lock expires unless it is renewed. The library renews a
	 * lock every third of its lease, so the lease is how long a lock outlives a crashed
	 * process. Defaults to 'redlock.max-lease' if that is shorter than 30 s.
	 */
	private @Nullable Duration lease;

	/**
	 * Default maximum time to wait for a lock or a quorum. Zero does not wait for a lock
	 * that is held.
	 */
	private Duration waitFor = Duration.ofSeconds(5);

	/**
	 * Time for a master to answer a request. A caller with wait time left waits longer if
	 * no majority has answered by then. Set it far below the lease, and well above the
	 * round trip to the nearest majority. Raise it if healthy masters are suspended.
	 */
	private Duration nodeTimeout = Duration.ofMillis(50);

	/**
	 * Maximum time to connect to a master, up to 5 minutes. The TCP connection may take a
	 * third of it. At startup, the application waits this long for masters that do not
	 * answer.
	 */
	private Duration connectTimeout = Duration.ofSeconds(1);

	/**
	 * Maximum lease that can be requested. A master that may have lost leases grants no
	 * locks for about this time. Use the same value in all applications that share the
	 * masters.
	 */
	private Duration maxLease = Duration.ofMinutes(1);

	/**
	 * Name of this instance, such as 'orders@node-7:4711'. Callers that wait for its
	 * locks report it.
	 */
	private @Nullable String instanceName;

	private final Retry retry = new Retry();

	private final Fencing fencing = new Fencing();

	private final Recovery recovery = new Recovery();

	private final Aspect aspect = new Aspect();

	private final Transaction transaction = new Transaction();

	private final Observations observations = new Observations();

	public boolean isEnabled() {
		return this.enabled;
	}

	public void setEnabled(boolean enabled) {
		this.enabled = enabled;
	}

	public Mode getMode() {
		return this.mode;
	}

	public void setMode(Mode mode) {
		this.mode = mode;
	}

	public List<Node> getNodes() {
		return this.nodes;
	}

	public void setNodes(List<Node> nodes) {
		this.nodes = nodes;
	}

	public String getKeyPrefix() {
		return this.keyPrefix;
	}

	public void setKeyPrefix(String keyPrefix) {
		this.keyPrefix = keyPrefix;
	}

	public Duration getLease() {
		if (this.lease != null) {
			return this.lease;
		}
		return (this.maxLease.compareTo(DEFAULT_LEASE) < 0) ? this.maxLease : DEFAULT_LEASE;
	}

	public void setLease(Duration lease) {
		this.lease = lease;
	}

	public Duration getWaitFor() {
		return this.waitFor;
	}

	public void setWaitFor(Duration waitFor) {
		this.waitFor = waitFor;
	}

	public Duration getNodeTimeout() {
		return this.nodeTimeout;
	}

	public void setNodeTimeout(Duration nodeTimeout) {
		this.nodeTimeout = nodeTimeout;
	}

	public Duration getConnectTimeout() {
		return this.connectTimeout;
	}

	public void setConnectTimeout(Duration connectTimeout) {
		this.connectTimeout = connectTimeout;
	}

	public Duration getMaxLease() {
		return this.maxLease;
	}

	public void setMaxLease(Duration maxLease) {
		this.maxLease = maxLease;
	}

	public @Nullable String getInstanceName() {
		return this.instanceName;
	}

	public void setInstanceName(@Nullable String instanceName) {
		this.instanceName = instanceName;
	}

	public Retry getRetry() {
		return this.retry;
	}

	public Fencing getFencing() {
		return this.fencing;
	}

	public Recovery getRecovery() {
		return this.recovery;
	}

	public Aspect getAspect() {
		return this.aspect;
	}

	public Transaction getTransaction() {
		return this.transaction;
	}

	public Observations getObservations() {
		return this.observations;
	}

	/**
	 * Where locks are kept.
	 */
	public enum Mode {

		/**
		 * On a quorum of Redis masters.
		 */
		REDIS,

		/**
		 * In the memory of this JVM, for tests. Locks do not exclude other processes, and
		 * the properties of masters are ignored.
		 */
		LOCAL

	}

	/**
	 * A Redis master.
	 */
	public static class Node implements RedLockConnectionDetails.Node {

		/**
		 * Name of the master in messages, health and metrics. Defaults to its address.
		 */
		private @Nullable String name;

		/**
		 * Address of the master, such as redis://10.0.0.1:6379. Use rediss:// for TLS.
		 */
		private @Nullable String address;

		/**
		 * Username for the master.
		 */
		private @Nullable String username;

		/**
		 * Password for the master.
		 */
		private @Nullable String password;

		/**
		 * Database index of the master.
		 */
		private int database;

		/**
		 * SSL bundle for a master with a rediss:// address. Defaults to the trust store
		 * of the JVM.
		 */
		private @Nullable String sslBundle;

		/**
		 * Whether the address belongs to a primary with replicas and moves to another
		 * server at a failover, as with many managed services.
		 */
		private boolean replicated;

		/**
		 * Redis Cluster that acts as one master, instead of an address.
		 */
		private @Nullable Cluster cluster;

		/**
		 * Sentinel group whose primary acts as the master, instead of an address.
		 */
		private @Nullable Sentinel sentinel;

		/**
		 * Create a node from its address alone; used when the property is a text.
		 * @param address the address
		 * @return the node
		 */
		public static Node valueOf(String address) {
			Node node = new Node();
			node.setAddress(address.trim());
			return node;
		}

		@Override
		public @Nullable String getName() {
			return this.name;
		}

		public void setName(@Nullable String name) {
			this.name = name;
		}

		@Override
		public @Nullable String getAddress() {
			return this.address;
		}

		public void setAddress(@Nullable String address) {
			this.address = address;
		}

		@Override
		public @Nullable String getUsername() {
			return this.username;
		}

		public void setUsername(@Nullable String username) {
			this.username = username;
		}

		@Override
		public @Nullable String getPassword() {
			return this.password;
		}

		public void setPassword(@Nullable String password) {
			this.password = password;
		}

		@Override
		public int getDatabase() {
			return this.database;
		}

		public void setDatabase(int database) {
			this.database = database;
		}

		@Override
		public @Nullable String getSslBundle() {
			return this.sslBundle;
		}

		public void setSslBundle(@Nullable String sslBundle) {
			this.sslBundle = sslBundle;
		}

		@Override
		public boolean isReplicated() {
			return this.replicated;
		}

		public void setReplicated(boolean replicated) {
			this.replicated = replicated;
		}

		@Override
		public @Nullable Cluster getCluster() {
			return this.cluster;
		}

		public void setCluster(@Nullable Cluster cluster) {
			this.cluster = cluster;
		}

		@Override
		public @Nullable Sentinel getSentinel() {
			return this.sentinel;
		}

		public void setSentinel(@Nullable Sentinel sentinel) {
			this.sentinel = sentinel;
		}

	}

	/**
	 * A Redis Cluster that is one master.
	 */
	public static class Cluster implements RedLockConnectionDetails.Cluster {

		/**
		 * Addresses of cluster nodes, such as 10.0.0.1:6379. One is enough. Use rediss://
		 * for TLS.
		 */
		private List<String> nodes = new ArrayList<>();

		@Override
		public List<String> getNodes() {
			return this.nodes;
		}

		public void setNodes(List<String> nodes) {
			this.nodes = nodes;
		}

	}

	/**
	 * A Sentinel group: a primary and its replicas.
	 */
	public static class Sentinel implements RedLockConnectionDetails.Sentinel {

		/**
		 * Name of the group in the configuration of the Sentinels.
		 */
		private @Nullable String master;

		/**
		 * Addresses of the Sentinels, such as 10.0.0.1:26379. Use rediss:// for TLS.
		 */
		private List<String> nodes = new ArrayList<>();

		/**
		 * Username for the Sentinels.
		 */
		private @Nullable String username;

		/**
		 * Password for the Sentinels.
		 */
		private @Nullable String password;

		@Override
		public @Nullable String getMaster() {
			return this.master;
		}

		public void setMaster(@Nullable String master) {
			this.master = master;
		}

		@Override
		public List<String> getNodes() {
			return this.nodes;
		}

		public void setNodes(List<String> nodes) {
			this.nodes = nodes;
		}

		@Override
		public @Nullable String getUsername() {
			return this.username;
		}

		public void setUsername(@Nullable String username) {
			this.username = username;
		}

		@Override
		public @Nullable String getPassword() {
			return this.password;
		}

		public void setPassword(@Nullable String password) {
			this.password = password;
		}

	}

	/**
	 * Pauses between two rounds of an acquisition.
	 */
	public static class Retry {

		/**
		 * Upper bound of the first pause after a round without a quorum, or after a split
		 * vote. While there is no quorum, the pauses are random, and their bound doubles
		 * with each pause.
		 */
		private Duration minDelay = Duration.ofMillis(20);

		/**
		 * Upper bound of each pause while there is no quorum. It does not apply to a
		 * contended lock, whose release the masters announce.
		 */
		private Duration maxDelay = Duration.ofMillis(500);

		public Duration getMinDelay() {
			return this.minDelay;
		}

		public void setMinDelay(Duration minDelay) {
			this.minDelay = minDelay;
		}

		public Duration getMaxDelay() {
			return this.maxDelay;
		}

		public void setMaxDelay(Duration maxDelay) {
			this.maxDelay = maxDelay;
		}

	}

	/**
	 * Fencing tokens.
	 */
	public static class Fencing {

		/**
		 * How long a master keeps the last fencing token of an unused key. Each token
		 * takes memory. Must be at least 'redlock.max-lease'.
		 */
		private Duration retention = Duration.ofHours(24);

		public Duration getRetention() {
			return this.retention;
		}

		public void setRetention(Duration retention) {
			this.retention = retention;
		}

	}

	/**
	 * Masters that may have lost leases.
	 */
	public static class Recovery {

		/**
		 * How long a master grants no locks after it was restarted or has lost its data.
		 * Defaults to 'redlock.max-lease' plus clock drift, and 10 s more if a master is
		 * the primary of a group. Shorter values are not safe. Use the same value in all
		 * applications that share the masters.
		 */
		private @Nullable Duration quarantine;

		/**
		 * Whether a master that restarts with its data votes immediately. Requires
		 * 'appendonly yes' and 'appendfsync always' on all masters, and a default user
		 * that keeps its rights even if it is disabled.
		 */
		private boolean trustRestarts;

		public @Nullable Duration getQuarantine() {
			return this.quarantine;
		}

		public void setQuarantine(@Nullable Duration quarantine) {
			this.quarantine = quarantine;
		}

		public boolean isTrustRestarts() {
			return this.trustRestarts;
		}

		public void setTrustRestarts(boolean trustRestarts) {
			this.trustRestarts = trustRestarts;
		}

	}

	/**
	 * The aspect around @RedLocked methods.
	 */
	public static class Aspect {

		/**
		 * Order of the aspect among the advisors of a method. By default, it runs inside
		 * Spring Security and outside transactions.
		 */
		private int order = 1000;

		/**
		 * How calls of @RedLocked methods are intercepted.
		 */
		private Mode mode = Mode.PROXY;

		public Mode getMode() {
			return this.mode;
		}

		public void setMode(Mode mode) {
			this.mode = mode;
		}

		public int getOrder() {
			return this.order;
		}

		public void setOrder(int order) {
			this.order = order;
		}

		/**
		 * How calls of @RedLocked methods are intercepted.
		 */
		public enum Mode {

			/**
			 * Bean proxies intercept calls from other beans.
			 */
			PROXY,

			/**
			 * Code woven by AspectJ intercepts all calls, including private methods and
			 * calls within an object.
			 */
			ASPECTJ

		}

	}

	/**
	 * Transactions around and inside @RedLocked methods.
	 */
	public static class Transaction {

		/**
		 * Whether to roll back a transaction that began under a lease if the lease is
		 * lost before the commit.
		 */
		private boolean commitGuard = true;

		/**
		 * What to do if a @RedLocked method is called inside a transaction, since its
		 * lock is released before the commit.
		 */
		private OnActiveTransaction onActive = OnActiveTransaction.WARN;

		public boolean isCommitGuard() {
			return this.commitGuard;
		}

		public void setCommitGuard(boolean commitGuard) {
			this.commitGuard = commitGuard;
		}

		public OnActiveTransaction getOnActive() {
			return this.onActive;
		}

		public void setOnActive(OnActiveTransaction onActive) {
			this.onActive = onActive;
		}

	}

	/**
	 * Metrics and traces.
	 */
	public static class Observations {

		/**
		 * Whether traces contain the locked keys. Metrics never do.
		 */
		private boolean includeKeys;

		public boolean isIncludeKeys() {
			return this.includeKeys;
		}

		public void setIncludeKeys(boolean includeKeys) {
			this.includeKeys = includeKeys;
		}

	}

}
