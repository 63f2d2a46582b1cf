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

import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

import io.github.redlock.quorum.master.OutageLogger;
import io.github.redlock.quorum.time.Clocks;
import io.github.redlock.quorum.time.Timer;
import io.github.redlock.support.Futures;
import io.netty.channel.Channel;
import org.jspecify.annotations.Nullable;
import org.redisson.client.protocol.RedisCommands;

/**
 * The channel subscriptions of one master. They share one connection to the server that
 * receives the commands. If it is lost, a new one is opened, and all subscriptions are
 * sent again. Redisson could restore them, but would not report if that fails. Commands
 * have no timeout: {@link ConnectionWatch} closes a silent connection.
 * <p>
 * Any thread may subscribe. The state is confined to the thread of the connections.
 */
final class Subscriptions {

	private static final Duration RECONNECT_DELAY = Duration.ofMillis(200);

	/** The pause after a failure. */
	private static final Duration RETRY_DELAY = Duration.ofSeconds(1);

	/** Writing thousands of commands at once would delay the renewals. */
	private static final int MAX_RESTORED_AT_ONCE = 256;

	private final MasterConnection master;

	/** The oldest channel first, which is the one of this process. */
	private final Map<String, List<Subscription>> byChannel = new LinkedHashMap<>();

	private final OutageLogger outage;

	/** The connection, while it is open. */
	private @Nullable Channel connection;

	/** From an attempt to connect until the pause after its connection has ended. */
	private boolean attempted;

	/** Whether the server has confirmed a subscription on this connection. */
	private boolean confirmed;

	/** Whether a failure was logged since the last success. */
	private boolean failing;

	/**
	 * Create the subscriptions of a master that is not connected yet.
	 * @param master the connection for commands
	 */
	Subscriptions(MasterConnection master) {
		this.master = master;
		this.outage = new OutageLogger(Clocks.system(), Level.DEBUG, "it notifies this instance again",
				"The Redis master " + master.name() + " notifies this instance of free locks again");
		master.onConnected(() -> master.execute(this::connect));
	}

	/**
	 * Subscribe to a channel. The callbacks run on the thread of the connections.
	 * @param channel the name of the channel
	 * @param subscribed runs when the subscription is active, and each time it has been
	 * restored
	 * @param listener receives each message
	 * @return a handle to unsubscribe
	 */
	Timer.Cancellable subscribe(String channel, Runnable subscribed, Consumer<String> listener) {
		Subscription subscription = new Subscription(channel, subscribed, listener);
		this.master.execute(() -> add(subscription));
		return () -> this.master.execute(() -> remove(subscription));
	}

	private void add(Subscription subscription) {
		this.byChannel.computeIfAbsent(subscription.channel, (absent) -> new ArrayList<>(1)).add(subscription);
		if (this.connection != null) {
			sendSubscribe(this.connection, subscription);
		}
		else {
			connect();
		}
	}

	private void remove(Subscription subscription) {
		List<Subscription> remaining = this.byChannel.get(subscription.channel);
		if (remaining != null && remaining.remove(subscription) && remaining.isEmpty()) {
			this.byChannel.remove(subscription.channel);
			if (this.connection != null) {
				sendUnsubscribe(this.connection, subscription.channel);
			}
		}
	}

	private void connect() {
		MasterClient client = this.master.client();
		if (client == null || this.attempted || this.byChannel.isEmpty()) {
			return;
		}
		this.attempted = true;
		Futures.done()
			.thenCompose((begun) -> client.connectSubscriber(this::received))
			.whenComplete((opened, failure) -> {
				if (failure == null) {
					connected(opened);
				}
				else {
					reconnectAfter(RETRY_DELAY);
					logFailure(this.master.describe(failure));
				}
			});
	}

	private void connected(Channel opened) {
		this.connection = opened;
		this.confirmed = false;
		opened.closeFuture().addListener((closed) -> disconnected());
		restore(opened, this.byChannel.values().stream().flatMap(List::stream).toList().iterator());
	}

	private void restore(Channel connection, Iterator<Subscription> remaining) {
		for (int sent = 0; sent < MAX_RESTORED_AT_ONCE && remaining.hasNext(); sent++) {
			sendSubscribe(connection, remaining.next());
		}
		if (remaining.hasNext()) {
			schedule(() -> restore(connection, remaining), Duration.ZERO);
		}
	}

	private void disconnected() {
		this.connection = null;
		if (this.confirmed || this.byChannel.isEmpty()) {
			reconnectAfter(RECONNECT_DELAY);
		}
		else {
			// a proxy may reject subscriptions by closing the connection
			reconnectAfter(RETRY_DELAY);
			logFailure(MasterConnection.CLOSED_WITHOUT_ANSWER);
		}
	}

	private void reconnectAfter(Duration pause) {
		schedule(() -> {
			this.attempted = false;
			connect();
		}, pause);
	}

	private void sendSubscribe(Channel connection, Subscription subscription) {
		if (!connection.isOpen() || !subscriptionsOf(subscription.channel).contains(subscription)) {
			return;
		}
		MasterClient.send(connection, RedisCommands.SUBSCRIBE, subscription.channel).whenComplete((reply, failure) -> {
			if (failure == null) {
				this.confirmed = true;
				logSuccess();
				subscription.subscribed.run();
			}
			else if (connection.isOpen()) {
				// the connection stays, since a permission may concern only this channel
				schedule(() -> sendSubscribe(connection, subscription), RETRY_DELAY);
				logFailure(this.master.describe(failure));
			}
		});
	}

	private void sendUnsubscribe(Channel connection, String channel) {
		MasterClient.send(connection, RedisCommands.UNSUBSCRIBE, channel).whenComplete((reply, failure) -> {
			if (failure == null && this.confirmed) {
				// this channel may have been the only one that failed
				logSuccess();
			}
			else if (failure != null && connection.isOpen()) {
				logFailure(this.master.describe(failure));
				// the next connection does not have this channel
				connection.close();
			}
		});
	}

	private void received(String channel, String message) {
		subscriptionsOf(channel).forEach((each) -> each.listener.accept(message));
	}

	private List<Subscription> subscriptionsOf(String channel) {
		return this.byChannel.getOrDefault(channel, List.of());
	}

	// without a connection for commands, the master is reported as unreachable instead
	private void logFailure(String reason) {
		if (this.master.client() != null && !this.byChannel.isEmpty()) {
			this.failing = true;
			this.outage.failed("subscription",
					("The Redis master %s does not notify this instance of free locks (%s): callers that wait may notice "
							+ "a release up to a second later")
						.formatted(this.master.name(), reason));
		}
	}

	// an outage ends only after a quiet time, when no further success may follow
	private void logSuccess() {
		if (this.failing) {
			this.failing = false;
			schedule(() -> {
				if (!this.failing) {
					this.outage.succeeded();
				}
			}, OutageLogger.QUIET);
		}
	}

	private void schedule(Runnable task, Duration delay) {
		this.master.schedule(() -> this.master.execute(task), delay);
	}

	/**
	 * One subscription. Not a record, since two with the same callbacks are not equal.
	 */
	private static final class Subscription {

		private final String channel;

		private final Runnable subscribed;

		private final Consumer<String> listener;

		Subscription(String channel, Runnable subscribed, Consumer<String> listener) {
			this.channel = channel;
			this.subscribed = subscribed;
			this.listener = listener;
		}

	}

}
