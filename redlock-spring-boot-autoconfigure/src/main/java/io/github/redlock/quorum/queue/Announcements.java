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

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

import io.github.redlock.quorum.master.Master;
import io.github.redlock.quorum.round.Quorum;
import io.github.redlock.quorum.time.Timer;

/**
 * Notifies the {@link Contender} for a key when a master announces that the key is free.
 * One subscription serves all keys of this process. Only keys with a foreign holder,
 * whose release bypasses the queue, need subscriptions of their own.
 */
public final class Announcements {

	/**
	 * For how many keys a caller subscribes to releases. Subscriptions bypass flow
	 * control, so it polls for further keys.
	 */
	private static final int MAX_SUBSCRIBED_KEYS = 16;

	private final Quorum quorum;

	private final String process;

	/** By key. One caller of this process asks for a key at a time. */
	private final Map<String, Contender> recipients = new HashMap<>();

	public Announcements(Quorum quorum, String process) {
		this.quorum = quorum;
		this.process = process;
	}

	void register(List<String> keys, Contender recipient) {
		keys.forEach((key) -> this.recipients.put(key, recipient));
	}

	void unregister(List<String> keys, Contender recipient) {
		keys.forEach((key) -> this.recipients.remove(key, recipient));
	}

	/**
	 * Subscribe on all masters, once at the start of this process. Until a master has
	 * confirmed or restored the subscription, its announcements are missed.
	 */
	public void subscribe() {
		for (Master master : this.quorum.masters()) {
			master.subscribe(this.process, () -> mayHaveMissed(master), (key, ahead) -> announced(master, key, ahead));
		}
	}

	// a task for each caller, since thousands may be waiting
	private void mayHaveMissed(Master master) {
		this.recipients.values()
			.stream()
			.distinct()
			.map(Contender::lastTrigger)
			.forEach((trigger) -> this.quorum.loop().executeForCaller(() -> trigger.markReady(master)));
	}

	private void announced(Master master, String key, int ahead) {
		Contender recipient = this.recipients.get(key);
		if (recipient != null) {
			recipient.lastTrigger().announced(master, ahead);
		}
	}

	Timer.Cancellable subscribeToReleases(List<String> keys, Consumer<Master> mayBeFree) {
		List<String> firstKeys = keys.subList(0, Math.min(keys.size(), MAX_SUBSCRIBED_KEYS));
		List<Timer.Cancellable> subscriptions = this.quorum.masters()
			.stream()
			.map((master) -> master.subscribeToReleases(firstKeys, () -> mayBeFree.accept(master)))
			.toList();
		return () -> subscriptions.forEach(Timer.Cancellable::cancel);
	}

}
