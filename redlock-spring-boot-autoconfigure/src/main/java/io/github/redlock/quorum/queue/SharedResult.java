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

import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;

import io.github.redlock.quorum.round.LostRound;
import io.github.redlock.quorum.round.Verdict;
import io.github.redlock.quorum.time.EventLoop;
import org.jspecify.annotations.Nullable;

/**
 * What a {@link Contender} has found, for the callers behind it, which do not ask the
 * masters. Confined to the event loop.
 */
public final class SharedResult {

	private final Runnable askAgain;

	private final Set<Runnable> listeners = new LinkedHashSet<>();

	private @Nullable LostRound lost;

	/** Whether another round was requested to replace this result. */
	private boolean rechecking;

	SharedResult(Runnable askAgain) {
		this.askAgain = askAgain;
	}

	/**
	 * Return why a caller behind several contenders cannot acquire its keys.
	 * @return the round of one of them, preferably one that names the holder;
	 * {@code null} if none applies to the keys
	 */
	public static @Nullable LostRound bestOf(Stream<SharedResult> results, List<String> keys) {
		Set<String> requested = new HashSet<>(keys);
		return results.map(SharedResult::get)
			.filter(Objects::nonNull)
			.filter((lost) -> lost.appliesTo(requested))
			.min(Comparator.comparing((lost) -> !lost.hasConfirmedHolder()))
			.orElse(null);
	}

	/**
	 * Return the latest lost or overdue round, unless the lock was acquired since.
	 */
	public @Nullable LostRound get() {
		return this.lost;
	}

	void set(LostRound lost) {
		this.lost = lost;
		this.rechecking = false;
		lost.holderSettled().thenRun(this::notifyListeners).exceptionally(EventLoop::logFailure);
	}

	void clear() {
		this.lost = null;
	}

	/**
	 * Return whether there is a result that is not about to change.
	 */
	public boolean isResolved() {
		return this.lost != null && !this.rechecking && this.lost.holderSettled().isDone();
	}

	/**
	 * If the result is a reservation, ask again. The first process has probably acquired
	 * the lock since, and masters announce no grants.
	 */
	public void recheckReservation() {
		if (this.lost != null && this.lost.verdict() == Verdict.RESERVED && !this.lost.lastsUntilRelease()
				&& !this.rechecking) {
			this.rechecking = true;
			this.askAgain.run();
		}
	}

	/**
	 * Add a listener, unless it was added before. It runs when a result is resolved, and
	 * when the contender stops. It must only submit a task.
	 */
	public void addListener(Runnable listener) {
		this.listeners.add(listener);
	}

	public void removeListener(Runnable listener) {
		this.listeners.remove(listener);
	}

	void notifyListeners() {
		this.listeners.forEach(Runnable::run);
	}

}
