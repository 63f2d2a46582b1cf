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

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Supplier;

import io.netty.channel.socket.DatagramChannel;
import io.netty.channel.socket.SocketChannel;
import io.netty.resolver.AddressResolverGroup;
import io.netty.resolver.HostsFileEntriesProvider;
import io.netty.resolver.HostsFileEntriesResolver;
import io.netty.resolver.ResolvedAddressTypes;
import io.netty.resolver.dns.DnsAddressResolverGroup;
import io.netty.resolver.dns.DnsNameResolverBuilder;
import io.netty.resolver.dns.DnsServerAddressStreamProvider;
import org.jspecify.annotations.Nullable;
import org.redisson.connection.AddressResolverGroupFactory;

/**
 * Resolves host names with the current hosts file and with name servers. Netty would read
 * the hosts file only once per process. Replies of name servers are cached for a few
 * seconds only.
 */
final class CurrentAddresses implements AddressResolverGroupFactory, HostsFileEntriesResolver {

	private static final int MAX_TTL_SECONDS = 5;

	private final Supplier<HostsFileEntriesProvider> hostsFile;

	private final Duration queryTimeout;

	CurrentAddresses(Duration queryTimeout) {
		this(HostsFileEntriesProvider.parser()::parseSilently, queryTimeout);
	}

	/**
	 * Create a factory.
	 * @param hostsFile reads the hosts file
	 * @param queryTimeout how long to wait for a name server before the next one is asked
	 */
	CurrentAddresses(Supplier<HostsFileEntriesProvider> hostsFile, Duration queryTimeout) {
		this.hostsFile = hostsFile;
		this.queryTimeout = queryTimeout;
	}

	@Override
	public AddressResolverGroup<InetSocketAddress> create(Class<? extends DatagramChannel> datagrams,
			Class<? extends SocketChannel> sockets, DnsServerAddressStreamProvider nameServers) {
		return new DnsAddressResolverGroup(new DnsNameResolverBuilder().datagramChannelType(datagrams)
			.socketChannelType(sockets)
			.nameServerProvider(nameServers)
			.queryTimeoutMillis(this.queryTimeout.toMillis())
			.ttl(0, MAX_TTL_SECONDS)
			.hostsFileEntriesResolver(this));
	}

	@Override
	public @Nullable InetAddress address(String host, ResolvedAddressTypes types) {
		HostsFileEntriesProvider entries = this.hostsFile.get();
		InetAddress inet4 = first(entries.ipv4Entries(), host);
		InetAddress inet6 = first(entries.ipv6Entries(), host);
		return switch (types) {
			case IPV4_ONLY -> inet4;
			case IPV6_ONLY -> inet6;
			case IPV4_PREFERRED -> (inet4 != null) ? inet4 : inet6;
			case IPV6_PREFERRED -> (inet6 != null) ? inet6 : inet4;
		};
	}

	private static @Nullable InetAddress first(Map<String, List<InetAddress>> entries, String host) {
		List<InetAddress> addresses = entries.getOrDefault(host.toLowerCase(Locale.ENGLISH), List.of());
		return addresses.isEmpty() ? null : addresses.getFirst();
	}

}
