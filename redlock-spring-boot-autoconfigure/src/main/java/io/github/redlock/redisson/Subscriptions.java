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
import java.util.ArrayDeque;
import java.util.HashSet;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Supplier;

import io.github.redlock.quorum.master.OutageLogger;
import io.github.redlock.quorum.time.Clocks;
import io.github.redlock.quorum.time.Futures;
import io.github.redlock.quorum.time.Timer;
import org.jspecify.annotations.Nullable;

/**
 * The channel subscriptions of one master. Each attempt is repeated until it succeeds,
 * and when the Redisson client is replaced. After a reconnect or a failover, Redisson
 * itself subscribes again, but may give up silently. So a subscription that is not
 * restored within the connect timeout begins anew.
 * <p>
 * The subscriptions share one connection. An idle one, whose messages are ignored, keeps
 * it open. All others wait for it, since concurrent ones would each request a connection
 * of their own.
 */
final class Subscriptions {

	private static final Duration RETRY_DELAY = Duration.ofSeconds(1);

	/** Long enough not to delay the start of the application. */
	private static final Duration PREPARATION_DELAY = Duration.ofSeconds(5);

	/** Thousands of attempts at once would time out, and be repeated again and again. */
	private static final int MAX_CONCURRENT_ATTEMPTS = 32;

	private final MasterConnection connection;

	private final Duration connectTimeout;

	private final Set<Subscription> subscriptions = ConcurrentHashMap.newKeySet();

	/** The client of the idle subscription. Guarded by this. */
	private @Nullable MasterClient client;

	// guarded by this
	private CompletableFuture<?> idleSubscription = Futures.done();

	/** The latest attempts. A new one waits for the oldest of them. Guarded by this. */
	private final Queue<CompletableFuture<?>> attempts = new ArrayDeque<>();

	/** Those that Redisson has lost, until they are restored. Guarded by this. */
	private final Set<Subscription> interrupted = new HashSet<>();

	/** Limits the wait for the next of them. Guarded by this. */
	private Timer.Cancellable restoreTimeout = Timer.Cancellable.NONE;

	// guarded by this
	private final OutageLogger outage;

	/** Whether a failure was logged since the last success. Guarded by this. */
	private boolean failing;

	Subscriptions(MasterConnection connection, Duration connectTimeout) {
		this.connection = connection;
		this.connectTimeout = connectTimeout;
		this.outage = new OutageLogger(Clocks.system(), Level.DEBUG, "it notifies this instance again",
				"The Redis master " + connection.name() + " notifies this instance of free locks again");
		connection.onConnected(() -> {
			this.subscriptions.forEach(Subscription::begin);
			// it loads many classes, so do that before a caller has to wait
			connection.scheduleBlocking(this::prepare, PREPARATION_DELAY);
		});
	}

	// a subscription succeeds only once, which may be too early to end the outage
	private synchronized void succeeded() {
		if (this.failing) {
			this.failing = false;
			this.connection.schedule(this::endOutage, OutageLogger.QUIET);
		}
	}

	private synchronized void endOutage() {
		if (!this.failing) {
			this.outage.succeeded();
		}
	}

	private void failed(Throwable failure) {
		if (this.connection.client() != null) {
			String message = ("The Redis master %s does not notify this instance of free locks (%s): callers that wait may notice "
					+ "a release up to a second later")
				.formatted(this.connection.name(), reason(Futures.unwrap(failure)));
			synchronized (this) {
				this.failing = true;
				this.outage.failed("subscription", message);
			}
		}
	}

	private static String reason(Throwable failure) {
		return RedissonLockNode.isErrorReply(failure) ? ServerError.textWithAdvice(failure) : "no answer";
	}

	private synchronized void connectionLost(MasterClient by, Set<String> channels) {
		if (this.client != null && by.sharesSubscriptions(this.client)) {
			this.subscriptions.stream().filter((each) -> channels.contains(each.channel)).forEach(this::awaitRestore);
		}
	}

	private synchronized void awaitRestore(Subscription subscription) {
		if (this.interrupted.add(subscription) && this.interrupted.size() == 1) {
			restartRestoreTimeout();
		}
	}

	// each one restarts the timeout, since Redisson restores thousands one by one
	private synchronized void stopAwaiting(Subscription subscription) {
		if (this.interrupted.remove(subscription)) {
			restartRestoreTimeout();
		}
	}

	private void restartRestoreTimeout() {
		this.restoreTimeout.cancel();
		if (!this.interrupted.isEmpty()) {
			this.restoreTimeout = this.connection.schedule(this::restartInterrupted, this.connectTimeout);
		}
	}

	private void restartInterrupted() {
		List<Subscription> overdue;
		synchronized (this) {
			overdue = List.copyOf(this.interrupted);
			this.interrupted.clear();
		}
		overdue.forEach(Subscription::restart);
	}

	private void prepare() {
		MasterClient current = this.connection.client();
		if (current != null) {
			ensureIdleSubscription(current);
		}
	}

	// an error reply, such as a missing permission, concerns only this channel
	private synchronized CompletableFuture<?> ensureIdleSubscription(MasterClient current) {
		if (this.client == null || !current.sharesSubscriptions(this.client)
				|| this.idleSubscription.isCompletedExceptionally()) {
			this.client = current;
			this.attempts.clear();
			current.onSubscriptionsLost((channels) -> connectionLost(current, channels));
			this.idleSubscription = current.topic(LockKeys.IDLE_CHANNEL)
				.addListenerAsync(String.class, (name, message) -> {
				})
				.toCompletableFuture()
				.handle((id, failure) -> {
					if (failure != null && !RedissonLockNode.isErrorReply(Futures.unwrap(failure))) {
						throw new CompletionException(failure);
					}
					return id;
				});
		}
		return this.idleSubscription;
	}

	/**
	 * Begin an attempt once the connection is open, and few others are in progress.
	 * @param attempt returns a future that completes when it has ended
	 */
	private CompletableFuture<?> enqueue(MasterClient current, Supplier<CompletionStage<Void>> attempt) {
		CompletableFuture<Void> begun = new CompletableFuture<>();
		CompletableFuture<?> ended;
		synchronized (this) {
			CompletableFuture<?> connected = ensureIdleSubscription(current);
			CompletableFuture<?> earlier = (this.attempts.size() < MAX_CONCURRENT_ATTEMPTS) ? Futures.done()
					: this.attempts.remove().exceptionally((failure) -> null);
			ended = CompletableFuture.allOf(begun, connected, earlier).thenCompose((ready) -> attempt.get());
			this.attempts.add(ended);
		}
		// not under the lock, since the attempt may complete at once
		begun.complete(null);
		return ended;
	}

	/**
	 * Subscribe to a channel.
	 * @param channel the name of the channel
	 * @param subscribed runs on any thread when the subscription is active, and each time
	 * it has been restored
	 * @param listener receives each message, on any thread
	 * @return a handle to unsubscribe
	 */
	Timer.Cancellable subscribe(String channel, Runnable subscribed, Consumer<String> listener) {
		Subscription subscription = new Subscription(channel, subscribed, listener);
		this.subscriptions.add(subscription);
		subscription.begin();
		return subscription;
	}

	/**
	 * The subscription to one channel.
	 */
	private final class Subscription implements Timer.Cancellable {

		private final String channel;

		private final Runnable subscribed;

		private final Consumer<String> messages;

		/**
		 * The client of the current attempt, which may have succeeded. Guarded by this.
		 */
		private @Nullable MasterClient client;

		/** Those of that attempt, once it has succeeded. Guarded by this. */
		private @Nullable TopicListeners active;

		// guarded by this
		private boolean cancelled;

		Subscription(String channel, Runnable subscribed, Consumer<String> messages) {
			this.channel = channel;
			this.subscribed = subscribed;
			this.messages = messages;
		}

		/**
		 * Subscribe with the current client, unless this has begun before.
		 */
		void begin() {
			MasterClient current;
			synchronized (this) {
				current = Subscriptions.this.connection.client();
				if (current == null || this.cancelled
						|| (this.client != null && current.sharesSubscriptions(this.client))) {
					return;
				}
				this.client = current;
				this.active = null;
			}
			Futures.done()
				.thenCompose((begun) -> enqueue(current, () -> isCancelled() ? Futures.done() : attempt(current)))
				.exceptionally((failure) -> {
					failed(failure);
					retry(current);
					return null;
				});
		}

		private synchronized boolean isCancelled() {
			return this.cancelled;
		}

		private CompletionStage<Void> attempt(MasterClient current) {
			TopicListeners listeners = new TopicListeners(current.topic(this.channel), this.messages,
					() -> awaitRestore(this), this::confirmed);
			return listeners.add().whenComplete((added, failure) -> {
				if (failure == null && activate(current, listeners)) {
					confirmed();
				}
				else {
					listeners.remove();
				}
			});
		}

		private void confirmed() {
			stopAwaiting(this);
			succeeded();
			this.subscribed.run();
		}

		/**
		 * Unsubscribe and begin anew, unless an attempt is in progress or has been
		 * scheduled.
		 */
		void restart() {
			TopicListeners listeners;
			synchronized (this) {
				listeners = this.active;
				if (listeners == null) {
					return;
				}
				this.active = null;
				this.client = null;
			}
			listeners.remove();
			begin();
		}

		private synchronized boolean activate(MasterClient current, TopicListeners listeners) {
			boolean wanted = (!this.cancelled && this.client == current);
			if (wanted) {
				this.active = listeners;
			}
			return wanted;
		}

		private void retry(MasterClient failed) {
			synchronized (this) {
				if (this.client != failed) {
					return;
				}
				this.client = null;
			}
			Subscriptions.this.connection.schedule(this::begin, RETRY_DELAY);
		}

		@Override
		public void cancel() {
			TopicListeners listeners;
			synchronized (this) {
				this.cancelled = true;
				listeners = this.active;
				this.active = null;
			}
			Subscriptions.this.subscriptions.remove(this);
			if (listeners != null) {
				listeners.remove();
			}
		}

	}

}
