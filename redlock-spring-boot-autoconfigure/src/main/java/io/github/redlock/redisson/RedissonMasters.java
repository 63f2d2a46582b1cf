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
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

import io.github.redlock.quorum.master.LockNode;
import io.github.redlock.quorum.master.Masters;
import io.github.redlock.quorum.round.QuorumSettings;
import io.github.redlock.quorum.time.CallbackExecutor;
import io.github.redlock.quorum.time.EventLoop;
import io.github.redlock.support.Futures;
import org.redisson.client.codec.StringCodec;
import org.redisson.config.BaseConfig;
import org.redisson.config.BaseMasterSlaveServersConfig;
import org.redisson.config.ClusterServersConfig;
import org.redisson.config.Config;
import org.redisson.config.ConstantDelay;
import org.redisson.config.Credentials;
import org.redisson.config.NameMapper;
import org.redisson.config.ReadMode;
import org.redisson.config.SentinelServersConfig;
import org.redisson.config.ShardedSubscriptionMode;
import org.redisson.config.SingleServerConfig;
import org.redisson.config.SubscriptionMode;
import org.redisson.config.TransportMode;

/**
 * Connects to the configured masters, each with its own Redisson client. The clients
 * share their threads, and are not exposed to the application.
 *
 * @since 0.1.0
 */
public final class RedissonMasters implements Masters {

	/** The interval at which a client looks for the primaries of a cluster. */
	private static final Duration CLUSTER_SCAN_INTERVAL = Duration.ofSeconds(1);

	private static final Duration RECONNECT_DELAY = Duration.ofMillis(200);

	private final ClientResources resources;

	private final List<MasterConnection> connections;

	private final List<LockNode> nodes;

	/**
	 * Connect to the masters with Redisson's default configuration.
	 * @param addresses the addresses of all masters
	 * @param settings the settings for all masters
	 * @throws MisconfiguredMastersException if the masters cannot form a quorum
	 */
	public RedissonMasters(List<MasterAddress> addresses, RedissonSettings settings) {
		this(addresses, settings, List.of());
	}

	/**
	 * Connect to the masters. Returns after the first attempt for each master, or when
	 * the connect timeout has elapsed. Unreachable masters are retried in the background.
	 * @param addresses the addresses of all masters
	 * @param settings the settings for all masters
	 * @param customizers customize the Redisson clients
	 * @throws MisconfiguredMastersException if two addresses lead to the same server, or
	 * if misconfigured masters leave no majority
	 */
	public RedissonMasters(List<MasterAddress> addresses, RedissonSettings settings,
			List<RedissonConfigCustomizer> customizers) {
		this.resources = new ClientResources(addresses.size());
		try {
			this.connections = connections(addresses, settings, customizers);
			this.nodes = this.connections.stream()
				.<LockNode>map((connection) -> new RedissonLockNode(connection, settings))
				.toList();
		}
		catch (RuntimeException | Error ex) {
			this.resources.close();
			throw ex;
		}
		connect(settings.connectTimeout());
		rejectMisconfiguration();
	}

	private List<MasterConnection> connections(List<MasterAddress> addresses, RedissonSettings settings,
			List<RedissonConfigCustomizer> customizers) {
		MasterCheck check = new MasterCheck(settings.trustRestarts());
		return addresses.stream()
			.map((address) -> new MasterConnection(address, config(address, settings, customizers), this.resources,
					check, settings))
			.toList();
	}

	private void rejectMisconfiguration() {
		List<Misconfiguration> misconfigurations = this.connections.stream()
			.map(MasterConnection::misconfiguration)
			.filter(Objects::nonNull)
			.toList();
		boolean countsTwice = misconfigurations.stream().anyMatch(Misconfiguration::countsTwice);
		int usable = this.connections.size() - misconfigurations.size();
		if (countsTwice || usable < QuorumSettings.majorityOf(this.connections.size())) {
			close();
			throw new MisconfiguredMastersException(misconfigurations);
		}
	}

	private void connect(Duration atMost) {
		CompletableFuture<?>[] attempts = this.connections.stream()
			.map(MasterConnection::connect)
			.toArray(CompletableFuture[]::new);
		// later, masters are retried in the background
		Futures.awaitQuietly(CompletableFuture.allOf(attempts), atMost);
	}

	private Config config(MasterAddress address, RedissonSettings settings,
			List<RedissonConfigCustomizer> customizers) {
		Config config = new Config();
		config.setAddressResolverGroupFactory(new CurrentAddresses(settings.queryTimeout()));
		customizers.forEach((customizer) -> customizer.customize(address.name(), config));
		config.setUseScriptCache(false);
		config.setReferenceEnabled(false);
		config.setUseThreadClassLoader(false);
		config.setCodec(StringCodec.INSTANCE);
		// the scripts publish to channels whose names are not mapped
		config.setNameMapper(NameMapper.direct());
		config.setAddressResolverGroupFactory(
				new LazyResolvers(config.getAddressResolverGroupFactory(), settings.attemptTimeout()));
		config.setTransportMode(TransportMode.NIO);
		config.setEventLoopGroup(this.resources.eventLoops());
		// it only delivers published messages, which the engine needs on this thread
		config.setExecutor(this.resources.eventLoops());
		MasterCredentials credentials = address.credentials().get();
		config.setUsername(credentials.username());
		config.setPassword(credentials.password());
		if (address.tls() != null) {
			SuppliedManagers.configure(address.tls(), config);
		}
		SentinelGroup group = address.group();
		BaseConfig<?> specific;
		if (group != null) {
			specific = sentinels(config, address, group, credentials);
		}
		else {
			specific = (address.topology() == Topology.CLUSTER) ? cluster(config, address)
					: server(config, address, credentials);
		}
		configure(specific, settings);
		return config;
	}

	private static BaseConfig<?> cluster(Config config, MasterAddress address) {
		ClusterServersConfig cluster = config.useClusterServers();
		cluster.setNodeAddresses(address.urls());
		cluster.setScanInterval((int) CLUSTER_SCAN_INTERVAL.toMillis());
		// only one shard stores locks
		cluster.setCheckSlotsCoverage(false);
		// otherwise, Redisson would send a command to detect sharded subscriptions
		cluster.setShardedSubscriptionMode(ShardedSubscriptionMode.OFF);
		return primaryOnly(cluster);
	}

	private static BaseConfig<?> server(Config config, MasterAddress address, MasterCredentials credentials) {
		if (credentials.password() != null) {
			config.setCredentialsResolver((server) -> currentCredentials(address));
		}
		SingleServerConfig server = config.useSingleServer();
		server.setAddress(address.urls().getFirst());
		server.setDatabase(address.database());
		server.setConnectionPoolSize(1);
		server.setConnectionMinimumIdleSize(1);
		server.setSubscriptionConnectionMinimumIdleSize(0);
		return server;
	}

	private static CompletionStage<Credentials> currentCredentials(MasterAddress address) {
		try {
			MasterCredentials credentials = address.credentials().get();
			return CompletableFuture.completedStage(new Credentials(credentials.username(), credentials.password()));
		}
		catch (RuntimeException ex) {
			return CompletableFuture.failedStage(ex);
		}
	}

	private static BaseConfig<?> sentinels(Config config, MasterAddress address, SentinelGroup group,
			MasterCredentials credentials) {
		SentinelServersConfig sentinels = config.useSentinelServers();
		sentinels.setSentinelAddresses(address.urls());
		sentinels.setMasterName(group.master());
		sentinels.setSentinelUsername(group.username());
		sentinels.setSentinelPassword(group.password());
		if (group.password() != null && credentials.password() == null) {
			// Redisson authenticates with Sentinels only if it does so with the primary;
			// there, the default user without a password accepts any
			config.setUsername("default");
			config.setPassword("");
		}
		sentinels.setCheckSentinelsList(false);
		sentinels.setDatabase(address.database());
		return primaryOnly(sentinels);
	}

	private static BaseConfig<?> primaryOnly(BaseMasterSlaveServersConfig<?> servers) {
		servers.setReadMode(ReadMode.MASTER);
		servers.setSubscriptionMode(SubscriptionMode.MASTER);
		servers.setMasterConnectionPoolSize(1);
		servers.setMasterConnectionMinimumIdleSize(1);
		servers.setSubscriptionConnectionMinimumIdleSize(0);
		return servers;
	}

	private static void configure(BaseConfig<?> server, RedissonSettings settings) {
		server.setClientName("redlock");
		server.setConnectTimeout((int) settings.connectTimeout().toMillis());
		server.setTimeout((int) settings.connectTimeout().toMillis());
		server.setRetryAttempts(0);
		// unused, but the random default makes a timer tick up to 100 times a second
		server.setRetryDelay(new ConstantDelay(settings.connectTimeout()));
		// ConnectionWatch sends the pings
		server.setPingConnectionInterval(0);
		server.setReconnectionDelay(new ConstantDelay(RECONNECT_DELAY));
	}

	@Override
	public List<LockNode> nodes() {
		return this.nodes;
	}

	@Override
	public EventLoop eventLoop() {
		return this.resources.engineLoop();
	}

	@Override
	public CallbackExecutor executor() {
		return this.resources.callbacks();
	}

	@Override
	public void close() {
		// also on an interrupted thread: the clients need the resources to end
		CompletableFuture<?>[] closing = this.connections.stream()
			.map((connection) -> CompletableFuture.runAsync(connection::close, (task) -> new Thread(task).start()))
			.toArray(CompletableFuture[]::new);
		try {
			CompletableFuture.allOf(closing).join();
		}
		finally {
			this.resources.close();
		}
	}

}
