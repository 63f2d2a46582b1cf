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
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.ObjIntConsumer;

import io.github.redlock.RedLockListener;
import io.github.redlock.memory.LockTable;
import io.github.redlock.quorum.master.ErrorReplyException;
import io.github.redlock.quorum.master.LockNode;
import io.github.redlock.quorum.master.LockRequest;
import io.github.redlock.quorum.master.TimedReply;
import io.github.redlock.quorum.round.Quorum;
import io.github.redlock.quorum.round.QuorumSettings;
import io.github.redlock.quorum.round.RoundLimiter;
import io.github.redlock.quorum.time.Clocks;
import io.github.redlock.quorum.time.EventLoop;
import io.github.redlock.quorum.time.Timer;
import io.github.redlock.quorum.time.VirtualTime;
import org.jspecify.annotations.Nullable;

/**
 * A master that answers at once, and processes that share a clock controlled by the test.
 * A process can be paused at any reading of the clock, which pauses all others, too.
 */
final class PausedWorld implements InvocationHandler, Clocks {

	static final Duration LEASE = Duration.ofSeconds(5);

	private static final QuorumSettings SETTINGS = new QuorumSettings(Duration.ofMillis(50), Duration.ofMillis(5),
			Duration.ofMillis(100), LEASE);

	private final VirtualTime time = new VirtualTime();

	/** By master and process. */
	private final Map<LockTable, Map<String, ObjIntConsumer<String>>> subscribers = new HashMap<>();

	private final LockTable table = table();

	private final List<LockNode> fastMasters = new ArrayList<>();

	private final List<LockTable> fastTables = new ArrayList<>();

	private final List<RedLockListener> listeners = new ArrayList<>();

	private final Map<QuorumLocks, Quorum> processes = new LinkedHashMap<>();

	private Duration wallAhead = Duration.ZERO;

	private Duration stepPerReply = Duration.ZERO;

	/** How far the clock of the master is ahead. */
	private Duration masterAhead = Duration.ZERO;

	private Duration renewalDelay = Duration.ZERO;

	private Duration timePerRequest = Duration.ZERO;

	private Duration timePerKey = Duration.ZERO;

	private Duration shortestLatency = Duration.ZERO;

	private Duration jitter = Duration.ZERO;

	private final Random random = new Random(1);

	/** When the master has answered all requests so far. */
	private long busyUntil;

	private boolean losesRenewals;

	private boolean losesNextAcquisition;

	private @Nullable LockTable crashedMaster;

	private int requests;

	private int inspections;

	private int quarantines;

	private int renewals;

	private long reads;

	private long pauseAtRead = Long.MAX_VALUE;

	private Duration pause = Duration.ZERO;

	/**
	 * Start another process.
	 * @return its locks
	 */
	QuorumLocks process() {
		return process(this.processes.size());
	}

	/**
	 * Start another process with certain random numbers.
	 * @param seed those of a process with the same seed are equal
	 * @return its locks
	 */
	QuorumLocks process(long seed) {
		return process(seed, this.fastMasters);
	}

	/**
	 * Start another process that cannot reach the second {@link #addFastMasters fast}
	 * master.
	 * @return its locks
	 */
	QuorumLocks cutOffProcess() {
		LockNode unreachable = node((proxy, method, arguments) -> (method.getReturnType() == CompletionStage.class)
				? CompletableFuture.failedStage(new IllegalStateException("unreachable"))
				: execute(table(), proxy, method, arguments));
		return process(this.processes.size(), List.of(this.fastMasters.get(0), unreachable));
	}

	private QuorumLocks process(long seed, List<LockNode> fastMasters) {
		List<LockNode> masters = new ArrayList<>(fastMasters);
		masters.add(node(this));
		Quorum quorum = Quorum.of(masters, SETTINGS, this, new EventLoop(Runnable::run, this::schedule, () -> 0),
				QuorumObserver.NONE);
		QuorumLocks process = new QuorumLocks(quorum, masters.get(0).instanceName(), new Random(seed), Runnable::run,
				this.listeners, QuorumObserver.NONE);
		this.processes.put(process, quorum);
		// an application waits for the first checkup, which shows the time of the masters
		run(Duration.ZERO);
		return process;
	}

	/**
	 * Overload a process, so that none of its further rounds can begin.
	 * @param process the process
	 */
	void exhaustLimiter(QuorumLocks process) {
		RoundLimiter limiter = this.processes.get(process).limiter();
		while (limiter.waiting() < 100) {
			limiter.request(0);
		}
	}

	int waitingRounds(QuorumLocks process) {
		return this.processes.get(process).limiter().waiting();
	}

	private LockTable table() {
		Map<String, ObjIntConsumer<String>> subscribers = new HashMap<>();
		LockTable table = new LockTable(this.time::wallMicros, (key, process, ahead) -> {
			ObjIntConsumer<String> subscriber = subscribers.get(process);
			if (subscriber != null) {
				schedule(() -> subscriber.accept(key, ahead), Duration.ofNanos(1));
			}
		});
		this.subscribers.put(table, subscribers);
		return table;
	}

	static LockNode node(InvocationHandler handler) {
		return (LockNode) Proxy.newProxyInstance(LockNode.class.getClassLoader(), new Class<?>[] { LockNode.class },
				handler);
	}

	/**
	 * Give the processes that start from now on two more masters, which are never slow.
	 */
	void addFastMasters() {
		for (int i = 0; i < 2; i++) {
			LockTable own = table();
			this.fastTables.add(own);
			this.fastMasters.add(node((proxy, method, arguments) -> {
				boolean fails = own == this.crashedMaster && method.getReturnType() == CompletionStage.class;
				return fails ? CompletableFuture.failedStage(new IllegalStateException("crashed"))
						: execute(own, proxy, method, arguments);
			}));
		}
	}

	void crashFastMaster() {
		this.crashedMaster = this.fastTables.get(0);
	}

	void crashOtherFastMasterInstead() {
		this.crashedMaster = this.fastTables.get(1);
	}

	@Nullable String holderOnFastMaster(String key) {
		return this.fastTables.get(0).holder(key);
	}

	/**
	 * Make calls while the event loop of a process is busy, so that their tasks pile up.
	 * @param process the process
	 * @param calls the calls
	 */
	void whileLoopIsBusy(QuorumLocks process, Runnable calls) {
		CompletableFuture.runAsync(calls, loop(process)).join();
	}

	EventLoop loop(QuorumLocks process) {
		return this.processes.get(process).loop();
	}

	/**
	 * Leave the lock of a crashed process on one of the {@link #addFastMasters fast}
	 * masters, for a minute.
	 * @param key the key
	 */
	void orphanLock(String key) {
		this.fastTables.get(0).acquire(new LockRequest(List.of(key), "f".repeat(32), Duration.ofMinutes(1)), 0);
	}

	/**
	 * Let another process hold a key for a minute, except on one of the
	 * {@link #addFastMasters fast} masters.
	 * @param key the key
	 */
	void lockOnBareMajority(String key) {
		LockRequest request = new LockRequest(List.of(key), "e".repeat(32), Duration.ofMinutes(1));
		this.fastTables.get(1).acquire(request, 0);
		this.table.acquire(request, 0);
	}

	/**
	 * Let a client that ignores the queues request a key, as Redisson does.
	 * @param key the key
	 * @param lease when its lock expires
	 */
	void lockAsForeignClient(String key, Duration lease) {
		this.table.acquire(new LockRequest(List.of(key), "redisson-client:1", lease).withTokens(0), 0);
	}

	/**
	 * Let another process enter the queue of a held key, and never ask again.
	 * @param key the key
	 */
	void queueCrashedProcess(String key) {
		queueCrashedProcess(key, SETTINGS.nodeTimeout());
	}

	void queueCrashedProcess(String key, Duration reservation) {
		this.table.acquire(requestOfCrashedProcess(key, reservation), 0);
	}

	void queueCrashedProcessEverywhere(String key, Duration reservation) {
		LockRequest request = requestOfCrashedProcess(key, reservation);
		this.table.acquire(request, 0);
		this.fastTables.forEach((fast) -> fast.acquire(request, 0));
	}

	private LockRequest requestOfCrashedProcess(String key, Duration reservation) {
		run(Duration.ofMillis(1));
		String owner = LockRequest.processName(this.random.nextInt(), reservation);
		return new LockRequest(List.of(key), owner, LEASE).withTicket(wallMicros());
	}

	/**
	 * Pause once, at a future reading of the clock.
	 * @param read the number of the reading from now on, starting with 1
	 * @param length the duration of the pause
	 */
	void pauseAt(long read, Duration length) {
		this.pauseAtRead = this.reads + read;
		this.pause = length;
	}

	/**
	 * Let time pass without running any tasks.
	 * @param length the duration
	 */
	void pause(Duration length) {
		this.time.pause(length);
	}

	long reads() {
		return this.reads;
	}

	void setWallClockForward(Duration ahead) {
		this.wallAhead = ahead;
	}

	void setMasterClockBeforeEachReply(Duration step) {
		this.stepPerReply = step;
	}

	void delayConfirmationOfRenewals(Duration delay) {
		this.renewalDelay = delay;
	}

	/**
	 * Let the master answer one request after the other.
	 * @param time the time for each request
	 */
	void slowDownMaster(Duration time) {
		this.timePerRequest = time;
	}

	/**
	 * Let a {@link #slowDownMaster slow} master take longer for requests with more keys.
	 * @param time the additional time for each key
	 */
	void slowDownEachKey(Duration time) {
		this.timePerKey = time;
	}

	/**
	 * Let a {@link #slowDownMaster slow} master begin each message after a delay.
	 * @param shortest the minimum delay
	 * @param longest the maximum delay
	 */
	void delayMessages(Duration shortest, Duration longest) {
		this.shortestLatency = shortest;
		this.jitter = longest.minus(shortest);
	}

	void loseNextAcquisition() {
		this.losesNextAcquisition = true;
	}

	void loseRenewals(boolean lost) {
		this.losesRenewals = lost;
	}

	/**
	 * Remove a lock from the master, but not from the {@link #addFastMasters fast} ones.
	 * @param key the key
	 */
	void forgetLock(String key) {
		this.table.breakLock(key, Collections.singletonList(holder(key)));
	}

	void forgetLockOnFastMaster(String key) {
		this.fastTables.get(0).breakLock(key, Collections.singletonList(holderOnFastMaster(key)));
	}

	void addListener(RedLockListener listener) {
		this.listeners.add(listener);
	}

	/**
	 * Return the owner of a lock on the master.
	 * @param key the key
	 * @return the owner, or {@code null}
	 */
	@Nullable String holder(String key) {
		return this.table.holder(key);
	}

	List<String> waiting(String key) {
		return this.table.waiting(key);
	}

	/**
	 * Return how often a lock was requested from the master.
	 * @return the number of requests, granted or not
	 */
	int requests() {
		return this.requests;
	}

	int inspections() {
		return this.inspections;
	}

	int renewals() {
		return this.renewals;
	}

	int quarantines() {
		return this.quarantines;
	}

	/**
	 * Return how long a {@link #slowDownMaster slow} master needs for all that it has
	 * received.
	 * @return the time, negative if it is idle
	 */
	Duration backlog() {
		return Duration.ofNanos(this.busyUntil - this.time.nanoTime());
	}

	/**
	 * Return everything that finished work has left behind.
	 * @return locks on the master, scheduled tasks, leases and acquisitions
	 */
	List<Object> leftovers() {
		List<Object> leftovers = new ArrayList<>(this.table.locks(""));
		// each process checks and maintains its master regularly, and waits for answers
		if (this.time.pendingTasks() > 3 * this.processes.size()) {
			leftovers.add(this.time.pendingTasks() + " scheduled tasks");
		}
		this.processes.keySet().forEach((process) -> {
			leftovers.addAll(process.held());
			leftovers.addAll(process.waiting());
		});
		return leftovers;
	}

	/**
	 * Let time pass.
	 * @param time the duration
	 */
	void run(Duration time) {
		this.time.run(time);
	}

	Timer.Cancellable schedule(Runnable code, Duration delay) {
		return this.time.schedule(code, delay);
	}

	@Override
	public long nanoTime() {
		this.reads++;
		if (this.reads == this.pauseAtRead) {
			this.time.pause(this.pause);
		}
		return this.time.nanoTime();
	}

	@Override
	public long wallMicros() {
		return (this.time.nanoTime() + this.wallAhead.toNanos()) / 1_000;
	}

	@Override
	public Object invoke(Object proxy, Method method, @Nullable Object[] arguments) throws Throwable {
		if (method.getName().equals("sendTogether")) {
			long latency = this.shortestLatency.toNanos() + this.random.nextLong(this.jitter.toNanos() + 1);
			this.busyUntil = Math.max(this.busyUntil, this.time.nanoTime() + latency);
		}
		if (this.losesNextAcquisition && method.getName().equals("acquire")) {
			this.losesNextAcquisition = false;
			return new CompletableFuture<>();
		}
		Object result = execute(this.table, proxy, method, arguments);
		if (this.timePerRequest.isZero() || !(result instanceof CompletionStage<?> answer)) {
			return result;
		}
		this.busyUntil = Math.max(this.busyUntil, this.time.nanoTime()) + this.timePerRequest.toNanos();
		if (method.getParameterCount() > 0 && arguments[0] instanceof LockRequest request) {
			this.busyUntil += request.keys().size() * this.timePerKey.toNanos();
		}
		CompletableFuture<Void> due = new CompletableFuture<>();
		schedule(() -> due.complete(null), Duration.ofNanos(this.busyUntil - this.time.nanoTime()));
		return due.thenCompose((now) -> answer);
	}

	private Object execute(LockTable table, Object proxy, Method method, @Nullable Object[] arguments)
			throws Throwable {
		return switch (method.getName()) {
			case "name" -> "master";
			case "ping" -> CompletableFuture.completedStage(null);
			case "acquire" -> {
				this.requests++;
				yield acquire(table, (LockRequest) arguments[0], (Long) arguments[1]);
			}
			case "inspect" -> {
				this.inspections++;
				yield acquire(table, new LockRequest(List.of((String) arguments[0]), "", Duration.ZERO), 0);
			}
			case "quarantine" -> {
				this.quarantines++;
				yield CompletableFuture.completedStage(true);
			}
			case "confirm" ->
				CompletableFuture.completedStage(table.confirm((LockRequest) arguments[0], (Long) arguments[1]));
			case "extend" -> {
				this.renewals++;
				yield this.losesRenewals ? CompletableFuture.failedStage(new ErrorReplyException("MISCONF"))
						: extend(table, (LockRequest) arguments[0]);
			}
			case "release" -> CompletableFuture.completedStage(
					table.release((LockRequest) arguments[0], (Integer) arguments[1], (Boolean) arguments[2]));
			case "breakLock" ->
				CompletableFuture.completedStage(table.breakLock((String) arguments[0], strings(arguments[1])));
			case "subscribe" -> subscribe(table, arguments);
			default -> InvocationHandler.invokeDefault(proxy, method, arguments);
		};
	}

	private static List<String> strings(Object list) {
		return ((List<?>) list).stream().map(String.class::cast).toList();
	}

	private Object acquire(LockTable table, LockRequest request, long proposal) {
		long time = this.time.nanoTime();
		if (table == this.table) {
			this.masterAhead = this.masterAhead.plus(this.stepPerReply);
			time += this.masterAhead.toNanos();
		}
		return CompletableFuture.completedStage(new TimedReply(table.acquire(request, proposal), time / 1_000));
	}

	private Object extend(LockTable table, LockRequest request) {
		boolean extended = table.extend(request);
		CompletableFuture<Boolean> answer = new CompletableFuture<>();
		if (this.renewalDelay.isZero() || table != this.table) {
			answer.complete(extended);
		}
		else {
			schedule(() -> answer.complete(extended), this.renewalDelay);
		}
		return answer;
	}

	@SuppressWarnings("unchecked")
	private Object subscribe(LockTable table, @Nullable Object[] arguments) {
		this.subscribers.get(table).put((String) arguments[0], (ObjIntConsumer<String>) arguments[2]);
		((Runnable) arguments[1]).run();
		return table;
	}

}
