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
import java.util.List;

import io.github.redlock.autoconfigure.RedLockConnectionDetails.Node;
import io.github.redlock.quorum.LockOptions;
import io.github.redlock.quorum.round.QuorumSettings;
import io.github.redlock.redisson.MasterAddress;
import io.github.redlock.redisson.RedissonSettings;
import io.github.redlock.redisson.Topology;
import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;
import org.jspecify.annotations.Nullable;

import org.springframework.util.StringUtils;

/**
 * Validates {@link RedLockProperties}, and converts them to the settings of the library.
 */
class ValidatedProperties {

	private static final Log logger = LogFactory.getLog(ValidatedProperties.class);

	private static final RedLockProperties DEFAULTS = new RedLockProperties();

	private static final Duration MAX_CONNECT_TIMEOUT = Duration.ofMinutes(5);

	/** How long a replaced primary may still grant leases. */
	private static final Duration FAILOVER_GRACE = Duration.ofSeconds(10);

	private static final String RESERVED_PREFIX = "redlock:";

	private static final String EXAMPLE_NODES = "redis://10.0.0.1:6379, redis://10.0.0.2:6379, redis://10.0.0.3:6379";

	private final RedLockProperties properties;

	private final MasterBundles bundles;

	private final List<? extends RedLockConnectionDetails> connections;

	private final DataRedis dataRedis;

	private final String keyPrefix;

	private final LockOptions defaultOptions;

	private final QuorumSettings quorumSettings;

	ValidatedProperties(RedLockProperties properties, List<? extends RedLockConnectionDetails> connections,
			MasterBundles bundles, DataRedis dataRedis) {
		this.properties = properties;
		this.bundles = bundles;
		List<? extends RedLockConnectionDetails> replacements = connections.stream()
			.filter(RedLockConnectionDetails::replacesOthers)
			.toList();
		// a test must not lock on the masters of production as well
		this.connections = replacements.isEmpty() ? connections : replacements;
		this.dataRedis = dataRedis;
		this.keyPrefix = keyPrefix(properties.getKeyPrefix());
		this.defaultOptions = defaultOptions(properties);
		this.quorumSettings = quorumSettings(properties);
	}

	String keyPrefix() {
		return this.keyPrefix;
	}

	/**
	 * Return the addresses of the Redis masters. They are validated only on this call,
	 * since local mode does not need them.
	 * @return the addresses
	 */
	List<MasterAddress> addresses() {
		List<Node> nodes = nodes();
		if (nodes.isEmpty()) {
			throw new InvalidRedLockPropertyException("redlock.nodes", null, "No Redis master is configured", advice());
		}
		List<MasterAddress> addresses = MasterAddresses.of(nodes, this.bundles);
		rejectHashTag(addresses);
		return addresses;
	}

	private String advice() {
		return adviceForOneServer()
				+ "For locks that survive the failure of a server, list the addresses of independent ones, such as 'redlock.nodes="
				+ EXAMPLE_NODES
				+ "'. Set 'redlock.mode=local' in a test, or 'redlock.enabled=false' to run without locks.";
	}

	private String adviceForOneServer() {
		try {
			return "If you have one Redis, write 'redlock.nodes=%s': locks are then kept on %s. "
				.formatted(DataRedis.REFERENCE, describe(this.dataRedis.getNode()));
		}
		catch (InvalidRedLockPropertyException ex) {
			// the settings of Spring Data Redis cannot be used
			return "";
		}
	}

	private static String describe(Node node) {
		return (node.getAddress() != null) ? MasterAddresses.withoutPassword(node.getAddress())
				: "the one of 'spring.data.redis'";
	}

	// a hash tag in the prefix would move the locks to another shard than the library's
	// own keys
	private void rejectHashTag(List<MasterAddress> addresses) {
		if (this.keyPrefix.contains("{")
				&& addresses.stream().anyMatch((address) -> address.topology() == Topology.CLUSTER)) {
			throw new InvalidRedLockPropertyException("redlock.key-prefix", this.keyPrefix,
					"It must not contain '{' if a master is a cluster", "Write another prefix, such as 'lock:'.");
		}
	}

	private List<Node> nodes() {
		return this.connections.stream().<Node>flatMap((connection) -> connection.getNodes().stream()).toList();
	}

	LockOptions defaultOptions() {
		return this.defaultOptions;
	}

	QuorumSettings quorumSettings() {
		return this.quorumSettings;
	}

	/**
	 * Return the connection settings for the Redis masters. They are validated only on
	 * this call, since local mode does not need them.
	 * @param instanceName the name of this instance
	 * @return the settings
	 */
	RedissonSettings redissonSettings(String instanceName) {
		Duration connectTimeout = atMost("redlock.connect-timeout", this.properties.getConnectTimeout(),
				MAX_CONNECT_TIMEOUT);
		Duration retention = positive("redlock.fencing.retention", this.properties.getFencing().getRetention());
		if (this.properties.getMaxLease().compareTo(retention) > 0) {
			throw tooLong("redlock.max-lease", this.properties.getMaxLease(), DEFAULTS.getMaxLease(),
					"redlock.fencing.retention", retention);
		}
		Duration quarantine = quarantine(this.properties, nodes());
		warnAboutShortRetention(retention, quarantine);
		return new RedissonSettings(this.keyPrefix, connectTimeout, retention, quarantine,
				this.quorumSettings.nodeTimeout(), this.properties.getRecovery().isTrustRestarts(), instanceName);
	}

	private static void warnAboutShortRetention(Duration retention, Duration sufficient) {
		if (retention.compareTo(sufficient) < 0) {
			logger.warn(("redlock.fencing.retention is %d ms: if clocks are wrong, the next token of a key that "
					+ "was unused for that long may be smaller than its last one. Use at least %d ms.")
				.formatted(retention.toMillis(), sufficient.toMillis()));
		}
	}

	private static String keyPrefix(String prefix) {
		// an instance that lacks the variable would not exclude the others
		InvalidRedLockPropertyException.requireResolved("redlock.key-prefix", prefix);
		if (!StringUtils.hasText(prefix) || prefix.startsWith(RESERVED_PREFIX) || RESERVED_PREFIX.startsWith(prefix)) {
			throw new InvalidRedLockPropertyException("redlock.key-prefix", prefix,
					"It is " + (StringUtils.hasText(prefix) ? "reserved for the library's own keys" : "empty"),
					"Write another prefix, such as 'lock:'.");
		}
		return prefix;
	}

	private static Duration quarantine(RedLockProperties properties, List<Node> nodes) {
		boolean group = nodes.stream()
			.anyMatch((node) -> node.isReplicated() || node.getSentinel() != null || node.getCluster() != null);
		Duration longest = properties.getMaxLease().plus(group ? FAILOVER_GRACE : Duration.ZERO);
		Duration sufficient = longest.plus(longest.minus(QuorumSettings.withoutDrift(longest)));
		Duration quarantine = properties.getRecovery().getQuarantine();
		if (quarantine == null) {
			return sufficient;
		}
		if (quarantine.isNegative()) {
			throw new InvalidRedLockPropertyException("redlock.recovery.quarantine", quarantine, "It is negative",
					"Remove it, or write a duration that no lease exceeds, such as '61s'.");
		}
		if (quarantine.compareTo(sufficient) < 0) {
			logger.warn(("redlock.recovery.quarantine is %d ms: a master that has lost a lock may grant it to "
					+ "another owner while it is held. Use at least %d ms, or remove the property.")
				.formatted(quarantine.toMillis(), sufficient.toMillis()));
		}
		return quarantine;
	}

	private static QuorumSettings quorumSettings(RedLockProperties properties) {
		Duration nodeTimeout = positive("redlock.node-timeout", properties.getNodeTimeout());
		Duration minDelay = positive("redlock.retry.min-delay", properties.getRetry().getMinDelay());
		Duration maxDelay = positive("redlock.retry.max-delay", properties.getRetry().getMaxDelay());
		if (nodeTimeout.compareTo(properties.getLease()) >= 0) {
			boolean derived = properties.getLease().equals(properties.getMaxLease());
			throw tooLong("redlock.node-timeout", nodeTimeout, DEFAULTS.getNodeTimeout(),
					derived ? "redlock.max-lease" : "redlock.lease", properties.getLease());
		}
		if (minDelay.compareTo(maxDelay) > 0) {
			throw tooLong("redlock.retry.min-delay", minDelay, DEFAULTS.getRetry().getMinDelay(),
					"redlock.retry.max-delay", maxDelay);
		}
		return new QuorumSettings(nodeTimeout, minDelay, maxDelay, properties.getMaxLease());
	}

	private static LockOptions defaultOptions(RedLockProperties properties) {
		Duration maxLease = usableLease("redlock.max-lease", properties.getMaxLease());
		Duration lease = usableLease("redlock.lease", properties.getLease());
		if (lease.compareTo(maxLease) > 0) {
			throw tooLong("redlock.lease", lease, null, "redlock.max-lease", maxLease);
		}
		Duration waitFor = properties.getWaitFor();
		if (waitFor.isNegative()) {
			throw new InvalidRedLockPropertyException("redlock.wait-for", waitFor, "It is negative",
					"Write '0s' to not wait for a lock that is held, or the maximum wait time, such as '5s'.");
		}
		return new LockOptions(lease, waitFor);
	}

	private static Duration usableLease(String property, @Nullable Duration value) {
		Duration lease = positive(property, value);
		if (!QuorumSettings.withoutDrift(lease).isPositive()) {
			throw new InvalidRedLockPropertyException(property, lease,
					"It is too short: 1 % and 2 ms of it are reserved for clock drift, and nothing would be left",
					"Write a few seconds, such as '30s'.");
		}
		return lease;
	}

	/**
	 * Validate a duration attribute of the annotation.
	 * @param attribute the name of the attribute
	 * @param value the value
	 * @param maxLease the maximum lease
	 * @throws IllegalArgumentException if the value is too short or too long
	 */
	static void check(String attribute, Duration value, Duration maxLease) {
		Duration validity = QuorumSettings.withoutDrift(value);
		boolean held = attribute.equals("lease") || attribute.equals("maxHold");
		if (value.isNegative() || (held && !validity.isPositive())) {
			throw new IllegalArgumentException("it is too short");
		}
		if (attribute.equals("atLeast") && value.compareTo(LockOptions.MAX_AT_LEAST) > 0) {
			throw new IllegalArgumentException("it is longer than a year");
		}
		if (attribute.equals("lease") && value.compareTo(maxLease) > 0) {
			throw new IllegalArgumentException("it is longer than the maximum lease, " + text(maxLease));
		}
	}

	private static Duration positive(String property, @Nullable Duration value) {
		if (value == null || !value.isPositive()) {
			throw new InvalidRedLockPropertyException(property, value, "It is not positive",
					"Write a duration such as '10s' or '500ms'.");
		}
		return value;
	}

	private static Duration atMost(String property, Duration value, Duration bound) {
		positive(property, value);
		if (value.compareTo(bound) > 0) {
			throw new InvalidRedLockPropertyException(property, value, "It is longer than " + text(bound),
					"Write a duration such as '1s'.");
		}
		return value;
	}

	// reports the property that was set explicitly, not the one with the default value
	private static InvalidRedLockPropertyException tooLong(String property, Duration value,
			@Nullable Duration defaultValue, String other, Duration bound) {
		return value.equals(defaultValue) ? new InvalidRedLockPropertyException(other, bound,
				"It is too short for '" + property + "', which is " + text(value), "Raise it, or lower the other.")
				: new InvalidRedLockPropertyException(property, value,
						"It is too long for '" + other + "', which is " + text(bound), "Lower it, or raise the other.");
	}

	private static String text(Duration duration) {
		return InvalidRedLockPropertyException.text(duration);
	}

}
