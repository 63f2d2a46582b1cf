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

package io.github.redlock.memory;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.ObjIntConsumer;
import java.util.function.Supplier;

import io.github.redlock.quorum.master.AcquireReply;
import io.github.redlock.quorum.master.AcquireReply.Granted;
import io.github.redlock.quorum.master.AcquireReply.NewMaster;
import io.github.redlock.quorum.master.LockNode;
import io.github.redlock.quorum.master.LockRequest;
import io.github.redlock.quorum.master.LockScan;
import io.github.redlock.quorum.master.TimedReply;
import io.github.redlock.quorum.time.Clocks;
import org.jspecify.annotations.Nullable;

/**
 * The only master of this JVM, in memory. All nodes share its locks. It never fails,
 * never loses data, and answers within microseconds.
 */
final class InMemoryNode implements LockNode {

	private static final long START_MICROS = Clocks.system().wallMicros();

	private static final long START_NANOS = System.nanoTime();

	private static final LockTable table = new LockTable(InMemoryNode::steadyMicros, InMemoryNode::publish);

	/** The subscription of each process. Guarded by table. */
	private static final Map<String, Subscription> subscriptions = new HashMap<>();

	private final String keyPrefix;

	private final String instanceName;

	/**
	 * Create a node.
	 * @param keyPrefix the prefix of all keys
	 * @param instanceName the name that others see as the holder of its locks
	 */
	InMemoryNode(String keyPrefix, String instanceName) {
		this.keyPrefix = keyPrefix;
		this.instanceName = instanceName;
	}

	// based on the monotonic clock: a change of the wall clock must not expire locks
	private static long steadyMicros() {
		return START_MICROS + TimeUnit.NANOSECONDS.toMicros(System.nanoTime() - START_NANOS);
	}

	private static <T> CompletionStage<T> locked(Supplier<T> operation) {
		synchronized (table) {
			return CompletableFuture.completedStage(operation.get());
		}
	}

	@Override
	public String name() {
		return "this JVM";
	}

	@Override
	public String instanceName() {
		return this.instanceName;
	}

	@Override
	public CompletionStage<TimedReply> acquire(LockRequest request, long proposal) {
		return locked(() -> {
			AcquireReply reply = table.acquire(prefixed(request), proposal, this.instanceName);
			if (reply instanceof Granted) {
				awaitTokens(reply.token(), request.tokens());
			}
			return new TimedReply(reply, steadyMicros());
		});
	}

	/**
	 * Spin until the clock has reached the last of the allocated tokens, for at most a
	 * microsecond each. Rounds in memory are so fast that tokens would outrun the clock,
	 * and the next JVM would issue smaller ones. Spanner calls this <i>commit wait</i>.
	 */
	private static void awaitTokens(long last, int allocated) {
		long end = Math.min(last, steadyMicros() + allocated);
		while (steadyMicros() < end) {
			Thread.onSpinWait();
		}
	}

	@Override
	public CompletionStage<TimedReply> inspect(String key) {
		return acquire(new LockRequest(List.of(key), "", Duration.ZERO), 0);
	}

	@Override
	public CompletionStage<Boolean> confirm(LockRequest request, long token) {
		return locked(() -> table.confirm(prefixed(request), token));
	}

	@Override
	public CompletionStage<@Nullable Boolean> extend(LockRequest request) {
		return locked(() -> table.extend(prefixed(request)));
	}

	@Override
	public CompletionStage<LockScan> scan(String cursor) {
		return locked(() -> new LockScan(LockScan.START, table.locks(this.keyPrefix)));
	}

	@Override
	public CompletionStage<Boolean> release(LockRequest request, int unanswered, boolean stayQueued) {
		return locked(() -> table.release(prefixed(request), unanswered, stayQueued));
	}

	@Override
	public CompletionStage<Boolean> breakLock(String key, List<String> owners) {
		return locked(() -> table.breakLock(this.keyPrefix + key, owners));
	}

	// called under the lock
	private static void publish(String key, String process, int ahead) {
		Subscription subscription = subscriptions.get(process);
		if (subscription != null && key.startsWith(subscription.node.keyPrefix)) {
			subscription.announced.accept(key.substring(subscription.node.keyPrefix.length()), ahead);
		}
	}

	@Override
	public CompletionStage<Boolean> admit(NewMaster reply) {
		return CompletableFuture.completedStage(true);
	}

	@Override
	public CompletionStage<Boolean> quarantine(NewMaster reply) {
		return CompletableFuture.completedStage(false);
	}

	@Override
	public CompletionStage<Boolean> quarantine(Duration step) {
		return CompletableFuture.completedStage(false);
	}

	@Override
	public void subscribe(String process, Runnable subscribed, ObjIntConsumer<String> announced) {
		synchronized (table) {
			subscriptions.put(process, new Subscription(this, announced));
		}
		subscribed.run();
	}

	@Override
	public CompletionStage<@Nullable Void> ping() {
		return CompletableFuture.completedStage(null);
	}

	void close() {
		synchronized (table) {
			subscriptions.values().removeIf((subscription) -> subscription.node == this);
		}
	}

	private LockRequest prefixed(LockRequest request) {
		List<String> keys = request.keys().stream().map(this.keyPrefix::concat).toList();
		return new LockRequest(keys, request.owner(), request.lease(), request.ticket(), request.tokens());
	}

	private record Subscription(InMemoryNode node, ObjIntConsumer<String> announced) {

	}

}
