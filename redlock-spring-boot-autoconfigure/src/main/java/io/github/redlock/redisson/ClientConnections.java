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

import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelOption;
import io.netty.channel.PreferHeapByteBufAllocator;
import org.redisson.client.NettyHook;

/**
 * Configures and tracks the connections of one Redisson client. When a client is closed
 * or cannot connect, Redisson does not close those to Sentinels, nor those that are
 * established later.
 */
final class ClientConnections implements NettyHook {

	/**
	 * Messages are small and short-lived, so that a pool would cost more than it saves.
	 */
	private static final ByteBufAllocator BUFFERS = new PreferHeapByteBufAllocator(UnpooledByteBufAllocator.DEFAULT);

	private final NettyHook next;

	private final RedissonSettings settings;

	private final Set<Channel> connections = ConcurrentHashMap.newKeySet();

	private volatile boolean closed;

	/**
	 * Create the hook of a client.
	 * @param next the hook of the application, whose settings may be replaced
	 * @param settings the time limits
	 */
	ClientConnections(NettyHook next, RedissonSettings settings) {
		this.next = next;
		this.settings = settings;
	}

	@Override
	public void afterBoostrapInitialization(Bootstrap bootstrap) {
		this.next.afterBoostrapInitialization(bootstrap);
		bootstrap.option(ChannelOption.ALLOCATOR, BUFFERS);
		bootstrap.option(ChannelOption.CONNECT_TIMEOUT_MILLIS, (int) this.settings.attemptTimeout().toMillis());
		// otherwise, the system could still send requests after their locks have expired
		bootstrap.option(ChannelOption.SO_LINGER, 0);
	}

	@Override
	public void afterChannelInitialization(Channel channel) {
		this.next.afterChannelInitialization(channel);
		ConnectionWatch.start(channel, this.settings.connectTimeout().dividedBy(2));
		this.connections.add(channel);
		channel.closeFuture().addListener((done) -> this.connections.remove(channel));
		if (this.closed) {
			channel.close();
		}
	}

	/**
	 * Close all connections, including those that are established later.
	 */
	void close() {
		this.closed = true;
		this.connections.forEach(Channel::close);
	}

}
