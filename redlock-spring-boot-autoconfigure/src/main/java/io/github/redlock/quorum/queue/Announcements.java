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

package io.github.redlock.quorum.queue;

import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.IntConsumer;

import io.github.redlock.quorum.master.LockNode;
import io.github.redlock.quorum.master.Master;
import io.github.redlock.quorum.round.Quorum;
import io.github.redlock.quorum.time.Timer;

/**
 * Receives the messages by which the masters announce that a lock is free, and how many
 * processes are ahead of this one. A subscription outlives its last listener for a while,
 * because the next one usually follows soon.
 */
public final class Announcements {

	private static final Duration LINGER = Duration.ofMillis(500);

	/** While its subscription lingers, this process remembers a foreign holder. */
	private static final Duration FOREIGN_LINGER = Duration.ofSeconds(10);

	private static final int MAX_REMEMBERED_TOPICS = 1000;

	private final Quorum quorum;

	private final String process;

	private final Map<Topic, Subscription> subscriptions = new HashMap<>();

	public Announcements(Quorum quorum, String process) {
		this.quorum = quorum;
		this.process = process;
	}

	/**
	 * Subscribe to announcements.
	 * @param listener receives how many processes are ahead of this one, after each
	 * announcement, and once a majority has confirmed the subscription
	 */
	Timer.Cancellable subscribe(Topic topic, IntConsumer listener) {
		Subscription subscription = this.subscriptions.computeIfAbsent(topic, Subscription::new);
		subscription.listeners.add(listener);
		subscription.linger.cancel();
		return () -> subscription.remove(listener);
	}

	/**
	 * Return whether a foreign holder has recently had the keys. Before this process
	 * requests them, it pauses, so that such clients can acquire the lock, too.
	 */
	public boolean hadForeignHolder(List<String> keys) {
		return this.subscriptions.containsKey(new Topic(keys, true));
	}

	/**
	 * Return on how many masters this process is next, or may be. All listeners of a
	 * topic share this count.
	 */
	int readyMasters(Topic topic) {
		return ready(topic).cardinality();
	}

	/**
	 * Count masters as ready without an announcement.
	 */
	void assumeReady(Topic topic, List<Master> masters) {
		masters.forEach((master) -> ready(topic).set(master.index()));
	}

	/**
	 * Forget the announcements so far.
	 */
	void reset(Topic topic) {
		ready(topic).clear();
	}

	private BitSet ready(Topic topic) {
		Subscription subscription = this.subscriptions.get(topic);
		return (subscription != null) ? subscription.ready : new BitSet(0);
	}

	/**
	 * What announcements are about.
	 *
	 * @param keys the keys
	 * @param allReleases whether to be notified also of releases by foreign holders
	 */
	record Topic(List<String> keys, boolean allReleases) {

	}

	/**
	 * The subscription to a topic on all masters.
	 */
	private final class Subscription {

		private final Quorum quorum = Announcements.this.quorum;

		private final Topic topic;

		private final List<Timer.Cancellable> onMasters = new ArrayList<>();

		private final Set<IntConsumer> listeners = new LinkedHashSet<>();

		private final BitSet confirmed = new BitSet();

		private final BitSet ready = new BitSet();

		private Timer.Cancellable linger = Timer.Cancellable.NONE;

		Subscription(Topic topic) {
			this.topic = topic;
			String recipient = topic.allReleases ? LockNode.ALL_RELEASES : Announcements.this.process;
			for (Master master : this.quorum.masters()) {
				this.onMasters.add(master.subscribe(topic.keys, recipient, () -> confirmed(master),
						(ahead) -> announced(master, ahead)));
			}
		}

		private void confirmed(Master master) {
			boolean again = this.confirmed.get(master.index());
			this.confirmed.set(master.index());
			if (!again && this.confirmed.cardinality() == this.quorum.majority()) {
				// a release may have been missed, so act as if all had announced one
				this.ready.set(0, this.quorum.size());
				announced(master, 0);
			}
		}

		private void announced(Master master, int ahead) {
			if (ahead == 0) {
				this.ready.set(master.index());
			}
			List.copyOf(this.listeners).forEach((listener) -> listener.accept(ahead));
		}

		private void remove(IntConsumer listener) {
			Map<Topic, Subscription> all = Announcements.this.subscriptions;
			if (this.listeners.remove(listener) && this.listeners.isEmpty()) {
				boolean remembered = this.topic.allReleases && all.size() <= MAX_REMEMBERED_TOPICS;
				this.linger = this.quorum.loop().scheduleForCaller(() -> {
					all.remove(this.topic);
					this.onMasters.forEach(Timer.Cancellable::cancel);
				}, remembered ? FOREIGN_LINGER : LINGER);
			}
		}

	}

}
