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
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

import io.github.redlock.quorum.time.Futures;
import org.jspecify.annotations.Nullable;
import org.redisson.client.BaseRedisPubSubListener;
import org.redisson.client.ChannelName;
import org.redisson.client.RedisClient;
import org.redisson.client.RedisConnectionException;
import org.redisson.client.RedisException;
import org.redisson.client.RedisPubSubConnection;
import org.redisson.client.codec.StringCodec;
import org.redisson.client.protocol.pubsub.PubSubType;

/**
 * One connection for subscriptions, through Redisson's low-level client. Once it is lost,
 * it stays closed. Redisson could restore it, but would not report if the server then
 * rejects a subscription.
 * <p>
 * It sends one command at a time, since an error reply does not name its command.
 * Confined to the thread of the connections.
 */
final class Subscriber {

	private final Listener listener;

	private final Duration timeout;

	/** The channels to subscribe to ({@code true}) or to unsubscribe from, in order. */
	private final Map<String, Boolean> changes = new LinkedHashMap<>();

	/** The channels that the server has confirmed, until an UNSUBSCRIBE is sent. */
	private final Set<String> subscribed = new HashSet<>();

	private final Receiver receiver = new Receiver();

	/** The connection, from when it is established until it is closed. */
	private @Nullable RedisPubSubConnection connection;

	/** The reply to the last command. It fails if that is an error reply. */
	private CompletableFuture<@Nullable Void> reply = Futures.done();

	private boolean closed;

	/**
	 * Create a subscriber that is not connected yet.
	 * @param listener receives all events
	 * @param timeout the connection is closed if a reply takes longer
	 */
	Subscriber(Listener listener, Duration timeout) {
		this.listener = listener;
		this.timeout = timeout;
	}

	/**
	 * Begin to connect. Subscriptions wait until that has succeeded.
	 * @param server the server
	 * @param thread the thread of the connections
	 */
	void connect(RedisClient server, Executor thread) {
		Futures.done()
			.thenCompose((begun) -> server.connectPubSubAsync())
			.thenAcceptAsync(this::connected, thread)
			.exceptionallyAsync((failure) -> {
				disconnect(Futures.unwrap(failure));
				return null;
			}, thread);
	}

	private void connected(RedisPubSubConnection established) {
		if (this.closed) {
			established.closeAsync();
			return;
		}
		this.connection = established;
		MasterClient.onErrorReply(established, (error) -> this.reply.completeExceptionally(new RedisException(error)));
		// a proxy may reject a subscription by closing the connection
		established.getChannel()
			.closeFuture()
			.addListener((lost) -> disconnect(this.reply.isDone() ? null : noReply()));
		sendNext();
	}

	/**
	 * Subscribe to a channel, unless that has already succeeded.
	 */
	void subscribe(String channel) {
		this.changes.put(channel, true);
		sendNext();
	}

	void unsubscribe(String channel) {
		this.changes.put(channel, false);
		sendNext();
	}

	boolean isSubscribed(String channel) {
		return this.subscribed.contains(channel);
	}

	private void sendNext() {
		while (this.connection != null && this.reply.isDone() && !this.changes.isEmpty()) {
			String channel = this.changes.keySet().iterator().next();
			boolean wanted = Boolean.TRUE.equals(this.changes.remove(channel));
			if (wanted && !isSubscribed(channel)) {
				sendSubscribe(this.connection, channel);
			}
			else if (!wanted && isSubscribed(channel)) {
				sendUnsubscribe(this.connection, channel);
			}
		}
	}

	private void sendSubscribe(RedisPubSubConnection connection, String channel) {
		ChannelName name = new ChannelName(channel);
		expectReply(connection).whenComplete((confirmed, rejection) -> {
			if (rejection == null) {
				this.subscribed.add(channel);
				sendNext();
				this.listener.subscribed(channel);
			}
			else {
				// a missing permission may concern only this channel
				connection.removeListener(name, this.receiver);
				sendNext();
				this.listener.failed(rejection);
			}
		});
		connection.addListener(name, this.receiver);
		connection.subscribe(StringCodec.INSTANCE, name);
	}

	private void sendUnsubscribe(RedisPubSubConnection connection, String channel) {
		ChannelName name = new ChannelName(channel);
		expectReply(connection).whenComplete((confirmed, rejection) -> {
			if (rejection == null) {
				connection.removeListener(name, this.receiver);
				connection.removeDisconnectListener(name);
				sendNext();
			}
			else {
				disconnect(rejection);
			}
		});
		this.subscribed.remove(channel);
		connection.unsubscribe(PubSubType.UNSUBSCRIBE, name);
	}

	private CompletableFuture<@Nullable Void> expectReply(RedisPubSubConnection connection) {
		Future<?> timer = connection.getChannel()
			.eventLoop()
			.schedule(() -> disconnect(noReply()), this.timeout.toNanos(), TimeUnit.NANOSECONDS);
		this.reply = new CompletableFuture<>();
		this.reply.whenComplete((confirmed, rejection) -> timer.cancel(false));
		return this.reply;
	}

	private static Throwable noReply() {
		return new RedisConnectionException(MasterClient.LOST);
	}

	private void disconnect(@Nullable Throwable failure) {
		if (!this.closed) {
			close();
			if (failure != null) {
				this.listener.failed(failure);
			}
			this.listener.disconnected();
		}
	}

	/**
	 * Close the connection, also if it is established later. The listener is not called.
	 */
	void close() {
		RedisPubSubConnection open = this.connection;
		this.closed = true;
		this.connection = null;
		// a late reply finds no command
		this.reply = Futures.done();
		if (open != null) {
			open.closeAsync();
		}
	}

	/**
	 * Receives the events of a subscriber, on the thread of the connections.
	 */
	interface Listener {

		void subscribed(String channel);

		void received(String channel, String message);

		/**
		 * Handle a failure to connect, a rejected command, or a missing reply. Nothing is
		 * repeated automatically.
		 */
		void failed(Throwable failure);

		/**
		 * Handle the end of the subscriber, and of all its subscriptions.
		 */
		void disconnected();

	}

	private final class Receiver extends BaseRedisPubSubListener {

		@Override
		public void onStatus(PubSubType type, CharSequence channel) {
			Subscriber.this.reply.complete(null);
		}

		@Override
		public void onMessage(CharSequence channel, Object message) {
			Subscriber.this.listener.received(channel.toString(), message.toString());
		}

	}

}
