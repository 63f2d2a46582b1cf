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
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

import io.github.redlock.quorum.master.OutageLogger;
import io.github.redlock.quorum.time.Clocks;
import io.github.redlock.quorum.time.Timer;
import org.jspecify.annotations.Nullable;

/**
 * The channel subscriptions of one master. They share one {@link Subscriber}, which is
 * connected to the server that receives the commands. If either connection is lost, a new
 * subscriber subscribes to all channels again.
 * <p>
 * Any thread may subscribe. The state is confined to the thread of the connections.
 */
final class Subscriptions implements Subscriber.Listener {

	private static final Duration RECONNECT_DELAY = Duration.ofMillis(200);

	/** The pause after a failure. */
	private static final Duration RETRY_DELAY = Duration.ofSeconds(1);

	/** Long enough not to delay the start of the application. */
	private static final Duration PRECONNECT_DELAY = Duration.ofSeconds(5);

	private final MasterConnection master;

	private final Duration timeout;

	/** The oldest channel first, which is the one of this process. */
	private final Map<String, List<Subscription>> byChannel = new LinkedHashMap<>();

	private final OutageLogger outage;

	private @Nullable Subscriber subscriber;

	private boolean retryScheduled;

	/** Whether a failure was logged since the last success. */
	private boolean failing;

	/**
	 * Create the subscriptions of a master that is not connected yet.
	 * @param master the connection for commands
	 * @param timeout how long to wait for the confirmation of a subscription
	 */
	Subscriptions(MasterConnection master, Duration timeout) {
		this.master = master;
		this.timeout = timeout;
		this.outage = new OutageLogger(Clocks.system(), Level.DEBUG, "it notifies this instance again",
				"The Redis master " + master.name() + " notifies this instance of free locks again");
		master.onConnected(() -> master.execute(this::replaceSubscriber));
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
		Subscription subscription = new Subscription(subscribed, listener);
		this.master.execute(() -> add(channel, subscription));
		return () -> this.master.execute(() -> remove(channel, subscription));
	}

	private void add(String channel, Subscription subscription) {
		this.byChannel.computeIfAbsent(channel, (absent) -> new ArrayList<>(1)).add(subscription);
		if (this.subscriber == null) {
			connect();
		}
		else {
			this.subscriber.subscribe(channel);
			if (this.subscriber.isSubscribed(channel)) {
				subscription.subscribed.run();
			}
		}
	}

	private void remove(String channel, Subscription subscription) {
		List<Subscription> remaining = this.byChannel.get(channel);
		if (remaining != null && remaining.remove(subscription) && remaining.isEmpty()) {
			this.byChannel.remove(channel);
			if (this.subscriber != null) {
				this.subscriber.unsubscribe(channel);
			}
		}
	}

	// after a failover, the former server may still accept the former subscriber
	private void replaceSubscriber() {
		if (this.subscriber != null) {
			this.subscriber.close();
			this.subscriber = null;
		}
		if (this.byChannel.isEmpty()) {
			// so that the first caller who waits is notified without delay
			schedule(this::connect, PRECONNECT_DELAY);
		}
		else {
			connect();
		}
	}

	private void connect() {
		MasterClient client = this.master.client();
		if (client != null && this.subscriber == null && !this.retryScheduled) {
			this.subscriber = new Subscriber(this, this.timeout);
			this.byChannel.keySet().forEach(this.subscriber::subscribe);
			this.subscriber.connect(client.server(), this.master::execute);
		}
	}

	@Override
	public void subscribed(String channel) {
		if (this.failing) {
			this.failing = false;
			// a subscription succeeds only once, which may be too early to end the outage
			schedule(this::endOutage, OutageLogger.QUIET);
		}
		this.byChannel.getOrDefault(channel, List.of()).forEach((each) -> each.subscribed.run());
	}

	private void endOutage() {
		if (!this.failing) {
			this.outage.succeeded();
		}
	}

	@Override
	public void received(String channel, String message) {
		this.byChannel.getOrDefault(channel, List.of()).forEach((each) -> each.listener.accept(message));
	}

	@Override
	public void failed(Throwable failure) {
		retryAfter(RETRY_DELAY);
		if (this.master.client() != null && !this.byChannel.isEmpty()) {
			String reason = RedissonLockNode.isErrorReply(failure) ? ServerError.textWithAdvice(failure) : "no answer";
			this.failing = true;
			this.outage.failed("subscription",
					("The Redis master %s does not notify this instance of free locks (%s): callers that wait may notice "
							+ "a release up to a second later")
						.formatted(this.master.name(), reason));
		}
	}

	@Override
	public void disconnected() {
		this.subscriber = null;
		retryAfter(RECONNECT_DELAY);
	}

	private void retryAfter(Duration delay) {
		if (!this.retryScheduled) {
			schedule(this::retry, delay);
			this.retryScheduled = true;
		}
	}

	private void retry() {
		this.retryScheduled = false;
		if (this.subscriber != null) {
			this.byChannel.keySet().forEach(this.subscriber::subscribe);
		}
		else if (!this.byChannel.isEmpty()) {
			connect();
		}
	}

	private void schedule(Runnable task, Duration delay) {
		this.master.schedule(() -> this.master.execute(task), delay);
	}

	/**
	 * The callbacks of one subscription. Not a record, since two may have the same ones.
	 */
	private static final class Subscription {

		private final Runnable subscribed;

		private final Consumer<String> listener;

		Subscription(Runnable subscribed, Consumer<String> listener) {
			this.subscribed = subscribed;
			this.listener = listener;
		}

	}

}
