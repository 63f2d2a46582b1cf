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

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.ObjIntConsumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import io.github.redlock.quorum.QuorumObserver;
import io.github.redlock.quorum.master.AcquireReply;
import io.github.redlock.quorum.master.LockNode;
import io.github.redlock.quorum.master.LockRequest;
import io.github.redlock.quorum.master.TimedReply;
import io.github.redlock.quorum.round.Grant;
import io.github.redlock.quorum.round.LostRound;
import io.github.redlock.quorum.round.Quorum;
import io.github.redlock.quorum.round.QuorumSettings;
import io.github.redlock.quorum.round.RoundLimiter;
import io.github.redlock.quorum.round.RoundLimiter.Permit;
import io.github.redlock.quorum.time.EventLoop;
import io.github.redlock.quorum.time.Timer.Cancellable;
import io.github.redlock.quorum.time.VirtualTime;
import org.jspecify.annotations.Nullable;

/**
 * Three masters in virtual time, whose replies and announcements a test chooses, and the
 * contenders that ask them.
 */
final class ScriptedMasters {

	static final Duration WAIT_TIME = Duration.ofMinutes(1);

	private static final Duration LONG = Duration.ofMinutes(1);

	private final List<Node> nodes = Stream.generate(Node::new).limit(3).toList();

	private final VirtualTime time;

	private final Map<Contender, PatientCaller> callers = new HashMap<>();

	private final Quorum quorum;

	private final Announcements announcements;

	private long tasks;

	ScriptedMasters(Duration nodeTimeout, VirtualTime time) {
		this.time = time;
		QuorumSettings settings = new QuorumSettings(nodeTimeout, Duration.ofMillis(5), Duration.ofMillis(100), LONG);
		this.quorum = Quorum.of(this.nodes.stream().map(Node::proxy).toList(), settings, time,
				new EventLoop(Runnable::run, time, this::countTask), QuorumObserver.NONE);
		this.announcements = new Announcements(this.quorum, "this");
		this.announcements.subscribe();
	}

	// the loop reads its clock after each task
	private long countTask() {
		this.tasks++;
		return 0;
	}

	/**
	 * Return an upper bound for the number of tasks that an event causes.
	 */
	long countTasks(Runnable event) {
		long before = this.tasks;
		event.run();
		return this.tasks - before;
	}

	Quorum quorum() {
		return this.quorum;
	}

	Announcements announcements() {
		return this.announcements;
	}

	Contender contender(List<String> keys) {
		PatientCaller caller = new PatientCaller(keys);
		Contender contender = new Contender(caller, this.quorum, new Tickets(this.time::wallMicros), this.announcements,
				new Random(1));
		this.callers.put(contender, caller);
		return contender;
	}

	Contender begin(List<String> keys) {
		Contender contender = contender(keys);
		onLoop(contender::begin);
		return contender;
	}

	/**
	 * Let the caller of a contender leave, after the tasks that are already waiting.
	 */
	void stop(Contender contender) {
		this.quorum.loop().execute(() -> {
			this.callers.get(contender).done = true;
			contender.stop();
			contender.vacatePlace(null);
		});
	}

	boolean isWaiting(Contender contender) {
		return !this.callers.get(contender).done;
	}

	void onLoop(Runnable task) {
		CompletableFuture.runAsync(task, this.quorum.loop()).join();
	}

	/**
	 * Let all masters reply to their oldest acquisition.
	 */
	void reply(AcquireReply reply) {
		IntStream.range(0, this.nodes.size()).forEach((master) -> reply(master, reply));
	}

	void reply(int master, AcquireReply reply) {
		this.nodes.get(master).acquisitions.remove().complete(new TimedReply(reply, this.time.wallMicros()));
	}

	void announce(int master, String key, int ahead) {
		this.nodes.get(master).announced.accept(key, ahead);
	}

	void confirmSubscription(int master) {
		this.nodes.get(master).subscribed.run();
	}

	void publishRelease(int master) {
		this.nodes.get(master).releaseSubscriptions.forEach((subscription) -> subscription.listener.run());
	}

	/**
	 * Return by master how many releases it has received.
	 */
	List<Integer> releases() {
		return this.nodes.stream().map((node) -> node.releases).toList();
	}

	void forgetReleases() {
		this.nodes.forEach((node) -> node.releases = 0);
	}

	/**
	 * Return by master for how many keys it publishes releases.
	 */
	List<Integer> subscribedKeys() {
		return this.nodes.stream()
			.map((node) -> node.releaseSubscriptions.stream().mapToInt(Subscription::keys).sum())
			.toList();
	}

	/**
	 * Let further callers arrive a little later, until one of them has to wait.
	 * @return the permit of one whose round is running
	 */
	Permit exhaustLimiter() {
		this.time.run(Duration.ofMillis(1));
		RoundLimiter limiter = this.quorum.limiter();
		Permit first = limiter.request(this.time.nanoTime());
		while (limiter.waiting() == 0) {
			limiter.request(this.time.nanoTime());
		}
		return first;
	}

	private record Subscription(int keys, Runnable listener) {
	}

	private static final class Node implements InvocationHandler {

		private final Queue<CompletableFuture<TimedReply>> acquisitions = new ArrayDeque<>();

		private final Set<Subscription> releaseSubscriptions = new HashSet<>();

		private ObjIntConsumer<String> announced;

		private Runnable subscribed;

		private int releases;

		private LockNode proxy() {
			return (LockNode) Proxy.newProxyInstance(LockNode.class.getClassLoader(), new Class<?>[] { LockNode.class },
					this);
		}

		@Override
		@SuppressWarnings("unchecked")
		public @Nullable Object invoke(Object proxy, Method method, @Nullable Object[] arguments) throws Throwable {
			return switch (method.getName()) {
				case "name" -> "master";
				case "acquire" -> {
					CompletableFuture<TimedReply> reply = new CompletableFuture<>();
					this.acquisitions.add(reply);
					yield reply;
				}
				case "release" -> {
					this.releases++;
					yield CompletableFuture.completedStage(true);
				}
				case "subscribe" -> {
					this.subscribed = (Runnable) arguments[1];
					this.announced = (ObjIntConsumer<String>) arguments[2];
					yield null;
				}
				case "subscribeToReleases" -> {
					Subscription subscription = new Subscription(((List<?>) arguments[0]).size(),
							(Runnable) arguments[1]);
					this.releaseSubscriptions.add(subscription);
					yield (Cancellable) () -> this.releaseSubscriptions.remove(subscription);
				}
				default -> InvocationHandler.invokeDefault(proxy, method, arguments);
			};
		}

	}

	/**
	 * Always has time left.
	 */
	private final class PatientCaller implements Contender.Caller {

		private final List<String> keys;

		private final long start = ScriptedMasters.this.time.nanoTime();

		private boolean done;

		PatientCaller(List<String> keys) {
			this.keys = keys;
		}

		@Override
		public List<String> keys() {
			return this.keys;
		}

		@Override
		public long startNanos() {
			return this.start;
		}

		@Override
		public Duration timeLeft() {
			return WAIT_TIME;
		}

		@Override
		public boolean isDoneWaiting() {
			return this.done;
		}

		@Override
		public boolean isCancelled() {
			return false;
		}

		@Override
		public LockRequest newRequest(long ticket) {
			return new LockRequest(this.keys, "owner", LONG).withTicket(ticket);
		}

		@Override
		public void runOrFail(Runnable step) {
			step.run();
		}

		@Override
		public void succeed(Grant grant) {
			this.done = true;
		}

		@Override
		public void giveUp(LostRound lost) {
			this.done = true;
		}

		@Override
		public void giveUpOverloaded() {
			this.done = true;
		}

	}

}
