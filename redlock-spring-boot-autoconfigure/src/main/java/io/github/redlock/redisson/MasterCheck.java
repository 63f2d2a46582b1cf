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

import java.net.ProtocolException;
import java.nio.charset.StandardCharsets;
import java.security.cert.CertificateException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.regex.Pattern;

import javax.net.ssl.SSLHandshakeException;

import io.netty.handler.ssl.NotSslRecordException;
import io.netty.handler.ssl.SslHandshakeTimeoutException;
import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;
import org.jspecify.annotations.Nullable;
import org.redisson.client.RedisException;

/**
 * Checks that the server at an address can be a master, and that no other address leads
 * to the same server. Shared by all connections.
 */
final class MasterCheck {

	private static final Log logger = LogFactory.getLog(MasterCheck.class);

	/** Newer JDKs put the name of the alert in front of this text, too. */
	private static final Pattern REJECTED_CERTIFICATE = Pattern
		.compile("Received fatal alert: .*(certificate|unknown_ca)");

	/** With more, both sides of a network partition can have a primary with a replica. */
	private static final int MAX_REPLICAS = 2;

	// guarded by this
	private final Map<String, String> runIds = new HashMap<>();

	private final Set<String> warned = ConcurrentHashMap.newKeySet();

	private final boolean trustRestarts;

	/**
	 * Create a check.
	 * @param trustRestarts whether masters must keep their data when they restart
	 */
	MasterCheck(boolean trustRestarts) {
		this.trustRestarts = trustRestarts;
	}

	/**
	 * Check a server after a connection to it has been established.
	 * @param address the address of the master
	 * @param sender sends commands to it
	 * @param keys the keys and channels that the user must be allowed to use
	 * @param timeout the time limit for its reply
	 * @return what is misconfigured, or {@code null} if nothing is
	 * @throws Exception if the server does not reply
	 */
	@Nullable Misconfiguration check(MasterAddress address, LockScript.Sender sender, LockKeys keys, Duration timeout)
			throws Exception {
		String name = address.name();
		List<String> identity = identity(sender, keys, timeout);
		if (!List.of("master", "").contains(identity.get(1))) {
			if (address.topology().isGroup()) {
				throw new RedisException("the address leads to a replica; waiting for a new primary");
			}
			return new Misconfiguration(name, "is a replica, which cannot grant locks",
					"List the primary instead. All masters must be independent servers: replicas of one primary add no safety.");
		}
		if (identity.get(0).isEmpty()) {
			return new Misconfiguration(name, "does not report a run_id, so that a restart would not be noticed",
					"Use Redis or Valkey, and connect without a proxy.");
		}
		String other = register(name, identity.get(0));
		if (other != null) {
			return new Misconfiguration(name, "is the same server as " + other + ", whose vote would count twice",
					"List every server once, under one address. All masters must be independent servers.", true);
		}
		if (this.trustRestarts && address.topology() == Topology.SERVER && identity.get(4).equals("0")) {
			return new Misconfiguration(name,
					"has no append-only file, so it loses leases when it restarts, although 'redlock.recovery.trust-restarts' is set",
					"Set 'appendonly yes' and 'appendfsync always' on that server, or remove the property.");
		}
		warnOfEviction(name, identity.get(2));
		warnOfReplicas(address, Integer.parseInt(identity.get(3)), identity.get(5).equals("1"));
		return null;
	}

	private synchronized @Nullable String register(String name, String runId) {
		this.runIds.remove(name);
		for (Map.Entry<String, String> other : this.runIds.entrySet()) {
			if (other.getValue().equals(runId)) {
				return other.getKey();
			}
		}
		this.runIds.put(name, runId);
		return null;
	}

	/**
	 * Return the server that was last checked.
	 * @param name the name of the master
	 * @return its run_id, or an empty text if its connection is lost
	 */
	synchronized String runId(String name) {
		return this.runIds.getOrDefault(name, "");
	}

	/**
	 * Forget the server of a lost connection, since another address may lead to it now.
	 */
	synchronized void disconnected(String name) {
		this.runIds.remove(name);
	}

	private static List<String> identity(LockScript.Sender sender, LockKeys keys, Duration timeout) throws Exception {
		List<String> required = new ArrayList<>(keys.membership());
		required.add(keys.lock(RedissonLockNode.REHEARSAL));
		try {
			List<byte[]> reply = LockScript.IDENTITY
				.<List<byte[]>>evaluate(sender, required,
						List.of(keys.channel(RedissonLockNode.REHEARSAL), LockKeys.REHEARSAL_CHANNEL))
				.toCompletableFuture()
				.get(timeout.toNanos(), TimeUnit.NANOSECONDS);
			return reply.stream().map((bytes) -> new String(bytes, StandardCharsets.UTF_8)).toList();
		}
		catch (ExecutionException ex) {
			throw (ex.getCause() instanceof Exception cause) ? cause : ex;
		}
	}

	private void warnOfEviction(String name, String policy) {
		if (!policy.isEmpty() && !policy.equals("noeviction") && this.warned.add(name + policy)) {
			logger.warn(("The Redis master %s evicts keys when its memory is full (maxmemory-policy %s), "
					+ "including those of locks; set 'maxmemory-policy noeviction' on that server")
				.formatted(name, policy));
		}
	}

	private void warnOfReplicas(MasterAddress address, int replicas, boolean required) {
		String name = address.name();
		if (address.topology() == Topology.SERVER && replicas > 0 && this.warned.add(name)) {
			logger.warn(("The Redis master %s has replicas. If one of them can take over its address, set "
					+ "'replicated: true', or two instances may hold the same lock after a failover")
				.formatted(name));
		}
		else if (address.topology().isGroup() && replicas > MAX_REPLICAS && !required && this.warned.add(name)) {
			logger.warn(("The Redis master %s has %d replicas. In a network partition, two instances may hold the "
					+ "same lock; set 'min-replicas-to-write %d' on all of its servers")
				.formatted(name, replicas, (replicas + 1) / 2));
		}
	}

	/**
	 * Determine whether a connection failure persists until someone corrects the
	 * configuration.
	 * @param address the address of the master
	 * @param failure the failure
	 * @return what is misconfigured, or {@code null} if the master may only be
	 * unavailable
	 */
	static @Nullable Misconfiguration misconfiguration(MasterAddress address, Throwable failure) {
		String name = address.name();
		String sentinels = (address.topology() == Topology.SENTINELS)
				? " If its Sentinels have a password of their own, it is 'sentinel.password'." : "";
		String refusal = findReply(failure, (text) -> text.startsWith("WRONGPASS")
				|| text.startsWith("ERR invalid password") || text.startsWith("ERR AUTH"));
		if (refusal != null) {
			return new Misconfiguration(name, "rejects the user name and password (" + refusal + ")",
					"Correct 'username' and 'password' of that element of 'redlock.nodes'." + sentinels);
		}
		if (findReply(failure, (text) -> text.startsWith("NOAUTH")) != null) {
			return new Misconfiguration(name, "requires a password, but none is configured",
					"Set 'password', and 'username' if it is not the default user, of that element of 'redlock.nodes'."
							+ sentinels);
		}
		String outOfRange = findReply(failure, (text) -> text.startsWith("ERR DB index is out of range"));
		if (outOfRange != null) {
			return new Misconfiguration(name, "does not have the configured database (" + outOfRange + ")",
					"Correct 'database' of that element of 'redlock.nodes', or remove it to use database 0.");
		}
		String misplaced = findReply(failure, (text) -> text.startsWith("CROSSSLOT") || text.startsWith("CLUSTERDOWN"));
		if (misplaced != null && address.topology() != Topology.CLUSTER) {
			return new Misconfiguration(name, "is a node of a Redis Cluster, which serves only a part of the keys",
					"Write 'cluster.nodes' instead of 'address', so that the whole cluster is one master.");
		}
		String denied = findReply(failure, ServerError::isDenial);
		if (denied != null) {
			return new Misconfiguration(name, "denies the user a permission that locks require (" + denied + ")",
					"Grant the user the permissions listed in docs/operations.md.");
		}
		String unknown = findReply(failure, ServerError::isMissingCommand);
		if (unknown != null) {
			return new Misconfiguration(name, "lacks a command that locks require (" + unknown + ")",
					"Remove 'rename-command' for the commands listed in docs/operations.md. If 'sentinel.nodes' or 'cluster.nodes' lists this server, write 'address' instead.");
		}
		if (find(failure, ProtocolException.class) != null) {
			return new Misconfiguration(name, "does not speak the protocol of Redis",
					"Correct its host and port, or write 'rediss://' if the port requires TLS.");
		}
		return tlsMisconfiguration(name, failure);
	}

	private static @Nullable Misconfiguration tlsMisconfiguration(String name, Throwable failure) {
		if (find(failure, NotSslRecordException.class) != null) {
			return new Misconfiguration(name, "does not support TLS on that port",
					"Write 'redis://' instead of 'rediss://', or use the port for TLS.");
		}
		Throwable untrusted = find(failure, CertificateException.class);
		if (untrusted != null) {
			return new Misconfiguration(name, "cannot be trusted (" + untrusted.getMessage() + ")",
					"Set 'ssl-bundle' of that element of 'redlock.nodes' to an SSL bundle that trusts its certificate. The certificate must be issued for exactly that host.");
		}
		Throwable handshake = find(failure, SSLHandshakeException.class);
		if (handshake == null || find(failure, SslHandshakeTimeoutException.class) != null) {
			return null;
		}
		if (REJECTED_CERTIFICATE.matcher(String.valueOf(handshake.getMessage())).find()) {
			return new Misconfiguration(name,
					"rejects the certificate of this application (" + handshake.getMessage() + ")",
					"Add a key store with a certificate that the server trusts to the SSL bundle, and name the bundle in 'ssl-bundle' of that element of 'redlock.nodes'.");
		}
		// TLS 1.2 has no alert for a missing client certificate
		return new Misconfiguration(name, "does not complete the TLS handshake (" + handshake.getMessage() + ")",
				"If the server requires a client certificate, add a key store to the SSL bundle. Otherwise, enable a protocol and a cipher that the server supports in the 'options' of the bundle.");
	}

	private static @Nullable String findReply(Throwable failure, Predicate<String> condition) {
		for (Throwable each = failure; each != null; each = each.getCause()) {
			String text = each.getMessage();
			if (text != null && condition.test(text)) {
				return ServerError.text(each);
			}
		}
		return null;
	}

	private static @Nullable Throwable find(Throwable failure, Class<? extends Throwable> type) {
		for (Throwable each = failure; each != null; each = each.getCause()) {
			if (type.isInstance(each)) {
				return each;
			}
		}
		return null;
	}

}
