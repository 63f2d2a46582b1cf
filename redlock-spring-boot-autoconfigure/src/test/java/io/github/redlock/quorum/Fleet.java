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

package io.github.redlock.quorum;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Method;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.ObjIntConsumer;
import java.util.function.Supplier;
import java.util.stream.Stream;

import io.github.redlock.memory.LockTable;
import io.github.redlock.quorum.master.AcquireReply.Recovering;
import io.github.redlock.quorum.master.LockNode;
import io.github.redlock.quorum.master.LockRequest;
import io.github.redlock.quorum.master.TimedReply;
import io.github.redlock.quorum.round.Quorum;
import io.github.redlock.quorum.round.QuorumSettings;
import io.github.redlock.quorum.time.CallbackExecutor;
import io.github.redlock.quorum.time.Clocks;
import io.github.redlock.quorum.time.EventLoop;

/**
 * Many processes with the default settings, and their masters, in virtual time. Each
 * master executes one request after the other, so the processes delay each other.
 */
final class Fleet {

	private static final QuorumSettings DEFAULTS = new QuorumSettings(Duration.ofMillis(50), Duration.ofMillis(20),
			Duration.ofMillis(500), Duration.ofMinutes(1));

	private final PausedWorld time;

	private final Random random = new Random(1);

	private final List<Server> servers;

	private final Map<String, Integer> requests = new HashMap<>();

	/** In each direction. */
	private Duration latency = Duration.ofNanos(200_000);

	/**
	 * Create the masters.
	 * @param time provides the clocks and the timer
	 * @param timesPerScript for each master, how long a script takes on average
	 */
	Fleet(PausedWorld time, Duration... timesPerScript) {
		this.time = time;
		this.servers = Stream.of(timesPerScript).map(Server::new).toList();
	}

	/**
	 * Start processes one after the other, within a second.
	 * @param count the number of processes
	 * @return their locks
	 */
	List<QuorumLocks> start(int count) {
		List<QuorumLocks> processes = new ArrayList<>();
		for (int i = 0; i < count; i++) {
			processes.add(start("process " + i, this.time));
			this.time.run(Duration.ofSeconds(1).dividedBy(count));
		}
		return processes;
	}

	/**
	 * Start a process whose wall clock is wrong.
	 * @param ahead how far it is ahead of the others, negative if it is behind
	 * @return its locks
	 */
	QuorumLocks startWithClockAhead(Duration ahead) {
		QuorumLocks process = start("process", new OffsetClocks(this.time, TimeUnit.MICROSECONDS.convert(ahead)));
		this.time.run(Duration.ofMillis(10));
		return process;
	}

	QuorumLocks startObservedBy(QuorumObserver observer) {
		return start("process", this.time, newLoop(), observer);
	}

	private QuorumLocks start(String name, Clocks clocks) {
		return start(name, clocks, newLoop(), QuorumObserver.NONE);
	}

	private EventLoop newLoop() {
		return new EventLoop(Runnable::run, this.time::schedule, () -> 0);
	}

	QuorumLocks startWithCallbacksOn(CallbackExecutor callbacks) {
		return start("process", this.time, newLoop(), QuorumObserver.NONE, callbacks);
	}

	QuorumLocks start(String name, Clocks clocks, EventLoop loop, QuorumObserver observer) {
		return start(name, clocks, loop, observer, Runnable::run);
	}

	private QuorumLocks start(String name, Clocks clocks, EventLoop loop, QuorumObserver observer,
			CallbackExecutor callbacks) {
		Quorum quorum = Quorum.of(this.servers.stream().map(PausedWorld::node).toList(), DEFAULTS, clocks, loop,
				QuorumObserver.NONE);
		return new QuorumLocks(quorum, name, this.random, callbacks, List.of(), observer);
	}

	void raiseLatencyTo(Duration latency) {
		this.latency = latency;
	}

	void addLatency(int master, Duration latency) {
		this.servers.get(master).addedLatency = latency;
	}

	void stallMasters(Duration length) {
		this.servers.forEach(
				(server) -> server.busyUntil = Math.max(server.busyUntil, this.time.nanoTime()) + length.toNanos());
	}

	void orphanGrant(int master, List<String> keys) {
		this.servers.get(master).table.acquire(new LockRequest(keys, "0".repeat(32), DEFAULTS.maxLease()), 0);
	}

	void quarantine(int master) {
		this.servers.get(master).inQuarantine = true;
	}

	void dropAllRequests(boolean dropped) {
		this.servers.forEach((server) -> server.dropsRequests = dropped);
	}

	void dropRequests(int master, boolean dropped) {
		this.servers.get(master).dropsRequests = dropped;
	}

	/**
	 * Count the requests of a kind.
	 * @param method the name of a method of {@link LockNode}
	 * @return how many were sent to all masters together
	 */
	int requests(String method) {
		return this.requests.getOrDefault(method, 0);
	}

	private record OffsetClocks(Clocks clocks, long microsAhead) implements Clocks {

		@Override
		public long nanoTime() {
			return this.clocks.nanoTime();
		}

		@Override
		public long wallMicros() {
			return this.clocks.wallMicros() + this.microsAhead;
		}

	}

	private final class Server implements InvocationHandler {

		private final Map<String, ObjIntConsumer<String>> subscribers = new HashMap<>();

		private final LockTable table = new LockTable(Fleet.this.time::wallMicros, this::publish);

		private final Duration timePerScript;

		private Duration addedLatency = Duration.ZERO;

		private long busyUntil;

		private boolean dropsRequests;

		private boolean inQuarantine;

		Server(Duration timePerScript) {
			this.timePerScript = timePerScript;
		}

		@Override
		@SuppressWarnings("unchecked")
		public Object invoke(Object proxy, Method method, Object[] arguments) throws Throwable {
			Fleet.this.requests.merge(method.getName(), 1, Integer::sum);
			return switch (method.getName()) {
				case "name" -> "master";
				case "ping" -> executeCommand(() -> null);
				case "subscribe" -> subscribe((String) arguments[0], (ObjIntConsumer<String>) arguments[2])
					.thenRun((Runnable) arguments[1]);
				case "acquire" -> acquire((LockRequest) arguments[0], (Long) arguments[1]);
				case "inspect" -> acquire(new LockRequest(List.of((String) arguments[0]), "", Duration.ZERO), 0);
				case "confirm" ->
					executeScript(() -> this.table.confirm((LockRequest) arguments[0], (Long) arguments[1]));
				case "extend" -> executeScript(() -> this.table.extend((LockRequest) arguments[0]));
				case "release" -> executeScript(() -> this.table.release((LockRequest) arguments[0],
						(Integer) arguments[1], (Boolean) arguments[2]));
				default -> InvocationHandler.invokeDefault(proxy, method, arguments);
			};
		}

		// as in production, a subscription begins once the master can be reached
		private CompletableFuture<?> subscribe(String process, ObjIntConsumer<String> announced) {
			if (!this.dropsRequests) {
				return executeCommand(() -> this.subscribers.put(process, announced));
			}
			CompletableFuture<Void> retry = new CompletableFuture<>();
			Fleet.this.time.schedule(() -> retry.complete(null), Duration.ofMillis(200));
			return retry.thenCompose((due) -> subscribe(process, announced));
		}

		private CompletableFuture<?> acquire(LockRequest request, long proposal) {
			return executeScript(
					() -> new TimedReply(this.inQuarantine ? new Recovering(DEFAULTS.maxLease(), Duration.ZERO)
							: this.table.acquire(request, proposal), Fleet.this.time.wallMicros()));
		}

		private CompletableFuture<?> executeScript(Supplier<?> script) {
			return execute(script, this.timePerScript);
		}

		private CompletableFuture<?> executeCommand(Supplier<?> command) {
			return execute(command, this.timePerScript.dividedBy(5));
		}

		private CompletableFuture<?> execute(Supplier<?> request, Duration meanTime) {
			if (this.dropsRequests) {
				return new CompletableFuture<>();
			}
			PausedWorld time = Fleet.this.time;
			long arrival = time.nanoTime() + latency().toNanos();
			this.busyUntil = Math.max(this.busyUntil, arrival) + Fleet.this.random.nextLong(2 * meanTime.toNanos());
			CompletableFuture<Object> answer = new CompletableFuture<>();
			time.schedule(() -> {
				Object reply = request.get();
				time.schedule(() -> answer.complete(reply), latency());
			}, Duration.ofNanos(this.busyUntil - time.nanoTime()));
			return answer;
		}

		private Duration latency() {
			return Fleet.this.latency.plus(this.addedLatency);
		}

		private void publish(String key, String process, int ahead) {
			ObjIntConsumer<String> subscriber = this.subscribers.get(process);
			if (subscriber != null) {
				Fleet.this.time.schedule(() -> subscriber.accept(key, ahead), latency());
			}
		}

	}

}
