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

import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

import io.netty.channel.socket.DatagramChannel;
import io.netty.channel.socket.SocketChannel;
import io.netty.resolver.AbstractAddressResolver;
import io.netty.resolver.AddressResolver;
import io.netty.resolver.AddressResolverGroup;
import io.netty.resolver.dns.DnsServerAddressStreamProvider;
import io.netty.util.concurrent.EventExecutor;
import io.netty.util.concurrent.Future;
import io.netty.util.concurrent.Promise;
import org.jspecify.annotations.Nullable;
import org.redisson.connection.AddressResolverGroupFactory;

/**
 * Creates the resolver of a master only when there is a host name to resolve. A resolver
 * looks up the name servers and opens a socket, which delays the startup. Masters that
 * are configured by IP address do not need one. While a name cannot be resolved in time,
 * its last addresses apply.
 */
final class LazyResolvers implements AddressResolverGroupFactory {

	private final AddressResolverGroupFactory delegate;

	private final Duration timeout;

	/** The last addresses of each name. Each client of a master creates a group. */
	private final Map<InetSocketAddress, List<InetSocketAddress>> last = new ConcurrentHashMap<>();

	/**
	 * Create a factory.
	 * @param delegate creates the resolvers
	 * @param timeout the time after which the last addresses of a name apply
	 */
	LazyResolvers(AddressResolverGroupFactory delegate, Duration timeout) {
		this.delegate = delegate;
		this.timeout = timeout;
	}

	@Override
	public AddressResolverGroup<InetSocketAddress> create(Class<? extends DatagramChannel> datagrams,
			Class<? extends SocketChannel> sockets, DnsServerAddressStreamProvider nameServers) {
		return new Group(() -> this.delegate.create(datagrams, sockets, nameServers));
	}

	private final class Group extends AddressResolverGroup<InetSocketAddress> {

		private final Supplier<AddressResolverGroup<InetSocketAddress>> delegate;

		// guarded by this
		private @Nullable AddressResolverGroup<InetSocketAddress> created;

		// guarded by this
		private boolean closed;

		Group(Supplier<AddressResolverGroup<InetSocketAddress>> delegate) {
			this.delegate = delegate;
		}

		@Override
		protected AddressResolver<InetSocketAddress> newResolver(EventExecutor executor) {
			return new Resolver(executor, () -> created().getResolver(executor));
		}

		private synchronized AddressResolverGroup<InetSocketAddress> created() {
			if (this.closed) {
				throw new IllegalStateException("closed");
			}
			if (this.created == null) {
				this.created = this.delegate.get();
			}
			return this.created;
		}

		@Override
		public void close() {
			super.close();
			synchronized (this) {
				this.closed = true;
				if (this.created != null) {
					this.created.close();
				}
			}
		}

	}

	private final class Resolver extends AbstractAddressResolver<InetSocketAddress> {

		private final Supplier<AddressResolver<InetSocketAddress>> delegate;

		Resolver(EventExecutor executor, Supplier<AddressResolver<InetSocketAddress>> delegate) {
			super(executor, InetSocketAddress.class);
			this.delegate = delegate;
		}

		@Override
		protected boolean doIsResolved(InetSocketAddress address) {
			return !address.isUnresolved();
		}

		@Override
		protected void doResolve(InetSocketAddress address, Promise<InetSocketAddress> promise) {
			Promise<List<InetSocketAddress>> all = executor().newPromise();
			all.addListener((done) -> {
				if (done.isSuccess()) {
					promise.trySuccess(all.getNow().getFirst());
				}
				else {
					promise.tryFailure(done.cause());
				}
			});
			doResolveAll(address, all);
		}

		@Override
		protected void doResolveAll(InetSocketAddress address, Promise<List<InetSocketAddress>> promise) {
			Map<InetSocketAddress, List<InetSocketAddress>> last = LazyResolvers.this.last;
			List<InetSocketAddress> known = last.get(address);
			if (known != null) {
				executor().schedule(() -> promise.trySuccess(known), LazyResolvers.this.timeout.toMillis(),
						TimeUnit.MILLISECONDS);
			}
			Future<List<InetSocketAddress>> current = this.delegate.get().resolveAll(address);
			current.addListener((done) -> {
				if (done.isSuccess()) {
					last.put(address, current.getNow());
					promise.trySuccess(current.getNow());
				}
				else if (known != null) {
					promise.trySuccess(known);
				}
				else {
					promise.tryFailure(done.cause());
				}
			});
		}

	}

}
