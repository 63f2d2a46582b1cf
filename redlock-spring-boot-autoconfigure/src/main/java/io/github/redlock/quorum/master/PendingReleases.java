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

package io.github.redlock.quorum.master;

import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

import io.github.redlock.quorum.master.RequestQueue.Priority;
import io.github.redlock.quorum.time.Clocks;
import org.jspecify.annotations.Nullable;

/**
 * The releases that a master has not confirmed yet. They are retried until it confirms
 * them, or rejects them for as long as their lease.
 * <p>
 * A release that has timed out may merely be waiting on an overloaded master. As in TCP
 * (RFC 8985), it counts as lost only once a later request has been answered.
 */
final class PendingReleases {

	/** Further locks are left to expire. */
	private static final int MAX_RELEASES = 10_000;

	/** Limits the memory of all releases, since each may have many keys. */
	private static final int MAX_KEYS = 100_000;

	/** Limits how long the retries delay other requests. */
	private static final int MAX_CONCURRENT_RETRIES = 64;

	private final LockNode node;

	private final MasterChannel channel;

	private final Clocks clocks;

	/** By owner, in the order of their last failures. */
	private final Map<String, Release> releases = new LinkedHashMap<>();

	/** By owner, when the master first replied with an error, by the monotonic clock. */
	private final Map<String, Long> rejected = new HashMap<>();

	/** The owners whose retries have neither succeeded nor failed. */
	private final Set<String> inFlight = new HashSet<>();

	/** The number of keys in all releases. */
	private int keys;

	/** Whether a retry of the last group has failed. */
	private boolean failed;

	PendingReleases(LockNode node, MasterChannel channel, Clocks clocks) {
		this.node = node;
		this.channel = channel;
		this.clocks = clocks;
	}

	void add(LockRequest request) {
		boolean hasRoom = this.releases.size() < MAX_RELEASES && this.keys < MAX_KEYS;
		if (hasRoom
				&& this.releases.putIfAbsent(request.owner(), new Release(request, this.clocks.nanoTime())) == null) {
			this.keys += request.keys().size();
		}
	}

	void remove(String owner) {
		Release removed = this.releases.remove(owner);
		if (removed != null) {
			this.keys -= removed.request().keys().size();
			this.rejected.remove(owner);
		}
	}

	/**
	 * Retry the releases in groups, until one fails. The next call then begins with a
	 * single release.
	 */
	void retry() {
		if (this.inFlight.isEmpty() && !this.releases.isEmpty()) {
			List<Release> group = this.releases.values()
				.stream()
				.takeWhile(this::isLost)
				.limit(this.failed ? 1 : MAX_CONCURRENT_RETRIES)
				.toList();
			group.forEach(this::send);
		}
	}

	// if its own answer had arrived, it would no longer be pending
	private boolean isLost(Release release) {
		return !this.channel.overdue().haveAnyTimedOutBy(release.failedAt());
	}

	void retryForTheLastTime() {
		List.copyOf(this.releases.values()).forEach(this::send);
	}

	private void send(Release pending) {
		this.failed = false;
		LockRequest request = pending.request();
		LockRequest release = request.forRelease();
		this.channel.send(Priority.RELEASE, release, () -> this.node.release(release, LockNode.ALWAYS_TOMBSTONE, false),
				(released, failure) -> retried(request, failure));
		this.inFlight.add(request.owner());
	}

	private void retried(LockRequest request, @Nullable Throwable failure) {
		String owner = request.owner();
		if (failure == null) {
			remove(owner);
		}
		else if (this.releases.remove(owner) != null) {
			long now = this.clocks.nanoTime();
			// behind the others, since a master may reject only this one
			this.releases.put(owner, new Release(request, now));
			if (ErrorReplyException.isAnswer(failure)) {
				this.rejected.putIfAbsent(owner, now);
			}
			if (now - this.rejected.getOrDefault(owner, now) > request.lease().toNanos()) {
				remove(owner);
			}
		}
		this.failed |= (failure != null);
		if (this.inFlight.remove(owner) && !this.failed) {
			retry();
		}
	}

	private record Release(LockRequest request, long failedAt) {
	}

}
