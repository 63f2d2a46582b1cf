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

import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;

import org.redisson.api.RTopic;
import org.redisson.api.listener.BaseStatusListener;

/**
 * The listeners of one attempt to subscribe: for messages, and for changes of the
 * subscription. After a failover, Redisson adds the former listeners again, even if they
 * were removed in between. They then remove themselves when they are called. Thread-safe.
 */
final class TopicListeners extends BaseStatusListener {

	private final RTopic topic;

	private final Consumer<String> onMessage;

	private final Runnable onLost;

	private final Runnable onRestored;

	private final List<Integer> ids = new CopyOnWriteArrayList<>();

	private volatile boolean removed;

	/**
	 * Create listeners.
	 * @param topic the channel
	 * @param onMessage receives each message
	 * @param onLost runs when Redisson unsubscribes in order to move to another server
	 * @param onRestored runs when Redisson has subscribed again
	 */
	TopicListeners(RTopic topic, Consumer<String> onMessage, Runnable onLost, Runnable onRestored) {
		this.topic = topic;
		this.onMessage = onMessage;
		this.onLost = onLost;
		this.onRestored = onRestored;
	}

	/**
	 * Subscribe. If that fails, the caller must still {@link #remove()} these listeners.
	 * @return a future that completes once the subscription is active
	 */
	CompletionStage<Void> add() {
		return this.topic
			.addListenerAsync(String.class, (name, message) -> dispatch(() -> this.onMessage.accept(message)))
			.thenAccept(this.ids::add)
			.thenCompose((added) -> this.topic.addListenerAsync(this))
			.thenAccept(this.ids::add);
	}

	void remove() {
		this.removed = true;
		if (!this.ids.isEmpty()) {
			this.topic.removeListenerAsync(this.ids.toArray(Integer[]::new));
		}
	}

	@Override
	public void onSubscribe(String channel) {
		dispatch(this.onRestored);
	}

	@Override
	public void onUnsubscribe(String channel) {
		dispatch(this.onLost);
	}

	private void dispatch(Runnable callback) {
		if (this.removed) {
			remove();
		}
		else {
			callback.run();
		}
	}

}
