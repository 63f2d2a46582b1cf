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

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.ObjIntConsumer;
import java.util.function.Supplier;

import io.github.redlock.quorum.master.AcquireReply;
import io.github.redlock.quorum.master.AcquireReply.NewMaster;
import io.github.redlock.quorum.master.ErrorReplyException;
import io.github.redlock.quorum.master.LockNode;
import io.github.redlock.quorum.master.LockRequest;
import io.github.redlock.quorum.master.LockScan;
import io.github.redlock.quorum.master.TimedReply;
import io.github.redlock.quorum.time.Timer;
import org.jspecify.annotations.Nullable;

/**
 * The connection of a client to a master. It preserves the order, but can be slow, lose
 * messages, or break, so that earlier messages arrive after those on the next connection.
 * Occasionally, a command arrives twice.
 */
final class SimulatedNode implements LockNode {

	/** What a reliable network adds to the distance of a process at most. */
	static final long MAX_JITTER = 3 * SimulatedWorld.MILLIS;

	private final SimulatedWorld world;

	private final SimulatedClient client;

	private final SimulatedMaster master;

	private final String name;

	private final @Nullable PlantedBug bug;

	private final Queue<Overtaken> overtaken = new ArrayDeque<>();

	private long acquisitions;

	private LongSupplier agreedTime = () -> 0;

	private Runnable resubscribe = () -> {
	};

	private boolean reliable;

	private boolean cut;

	private boolean replied;

	/** Whether the clock of the master is known well enough to detect a step. */
	private boolean repliedInTime;

	private long lastArrival;

	private long lastAnswer;

	private long connection;

	private int epoch;

	SimulatedNode(SimulatedWorld world, SimulatedClient client, SimulatedMaster master, String name, boolean reliable,
			@Nullable PlantedBug bug) {
		this.world = world;
		this.client = client;
		this.master = master;
		this.name = name;
		this.reliable = reliable;
		this.bug = bug;
	}

	/**
	 * Make the network reliable from now on.
	 */
	void makeReliable() {
		this.reliable = true;
	}

	void cut() {
		this.cut = true;
	}

	boolean isCut() {
		return this.cut;
	}

	@Override
	public String name() {
		return this.name;
	}

	@Override
	public void setAgreedTime(LongSupplier time) {
		this.agreedTime = time;
	}

	@Override
	public CompletionStage<TimedReply> acquire(LockRequest request, long proposal) {
		this.client.requests(request);
		long waited = this.client.trueTime() - this.client.requestedSince(request.keys());
		boolean late = waited > Simulation.SETTINGS.nodeTimeout().toNanos();
		CompletionStage<TimedReply> reply = send(
				timed(() -> this.master.acquire(request, this.client.proposal(proposal))));
		this.acquisitions++;
		while (!this.overtaken.isEmpty() && this.overtaken.peek().position <= this.acquisitions) {
			this.overtaken.remove().turn.complete(null);
		}
		return (late && this.bug == PlantedBug.TIMEOUT_FROM_QUEUEING) ? afterTimeout(reply) : reply;
	}

	private <T> CompletionStage<T> afterTimeout(CompletionStage<T> reply) {
		CompletableFuture<Void> timedOut = new CompletableFuture<>();
		this.client.schedule(() -> timedOut.complete(null), Simulation.SETTINGS.nodeTimeout().multipliedBy(2));
		return timedOut.thenCompose((now) -> reply);
	}

	@Override
	public CompletionStage<TimedReply> inspect(String key) {
		long sent = this.client.trueTime();
		CompletionStage<TimedReply> reply = send(timed(() -> this.master.inspect(key)));
		reply.thenRun(() -> {
			if (isInTime(sent) && !this.master.wasClockEverSet()) {
				this.client.frozenClocks().replied(this, sent, this.client.trueTime());
			}
		});
		return reply;
	}

	private boolean isInTime(long sent) {
		return this.client.trueTime() - sent < Simulation.SETTINGS.nodeTimeout().toNanos();
	}

	private Supplier<TimedReply> timed(Supplier<AcquireReply> command) {
		long time = this.agreedTime.getAsLong();
		return () -> {
			this.master.askedBy(this.replied, time);
			AcquireReply reply = command.get();
			return new TimedReply(reply, timeOfMaster());
		};
	}

	private long timeOfMaster() {
		if (this.bug == PlantedBug.CLOCK_STEP_NOT_DETECTED) {
			return this.world.now() / 1000;
		}
		long hidden = (this.bug == PlantedBug.PAUSE_NOT_COUNTED) ? this.client.frozenNanos() / 1000 : 0;
		return this.master.micros() - hidden;
	}

	/**
	 * Return whether the client would detect a step of the master's clock.
	 * @return whether the client has received a reply in time
	 */
	boolean hasReplied() {
		return this.repliedInTime;
	}

	@Override
	public CompletionStage<Boolean> confirm(LockRequest request, long token) {
		return send(() -> this.master.confirm(request, token));
	}

	@Override
	public CompletionStage<@Nullable Boolean> extend(LockRequest request) {
		this.client.requests(request);
		if (this.bug == PlantedBug.RENEWALS_LAST && this.client.waitingRounds() > 0) {
			Overtaken renewal = new Overtaken(this.acquisitions + this.client.waitingRounds(),
					new CompletableFuture<>());
			this.overtaken.add(renewal);
			return renewal.turn.thenCompose((now) -> send(() -> this.master.extend(request)));
		}
		return send(() -> this.master.extend(request));
	}

	@Override
	public CompletionStage<LockScan> scan(String cursor) {
		throw new UnsupportedOperationException();
	}

	@Override
	public CompletionStage<Boolean> release(LockRequest request, int unanswered, boolean waiting) {
		this.client.abandons(request.owner());
		return send(() -> this.master.release(request, unanswered, waiting));
	}

	@Override
	public CompletionStage<Boolean> breakLock(String key, List<String> owners) {
		this.client.breaks(owners);
		return send(() -> this.master.breakLock(key, owners));
	}

	@Override
	public CompletionStage<Boolean> admit(NewMaster blank) {
		return send(() -> this.master.admit(blank));
	}

	@Override
	public CompletionStage<Boolean> quarantine(NewMaster blank) {
		return send(() -> this.master.quarantine(blank));
	}

	@Override
	public CompletionStage<Boolean> quarantine(Duration step) {
		long time = this.agreedTime.getAsLong();
		return send(() -> this.master.quarantine(step, time));
	}

	@Override
	public void subscribe(String process, Runnable subscribed, ObjIntConsumer<String> announced) {
		ObjIntConsumer<String> listener = (key, ahead) -> publish(() -> announced.accept(key, ahead));
		this.resubscribe = () -> subscribe(() -> this.master.subscribe(process, listener), subscribed,
				new AtomicBoolean());
		this.resubscribe.run();
	}

	@Override
	public Timer.Cancellable subscribeToReleases(List<String> keys, Runnable mayBeFree) {
		Consumer<String> listener = (key) -> {
			if (keys.contains(key)) {
				publish(mayBeFree);
			}
		};
		AtomicBoolean cancelled = new AtomicBoolean();
		subscribe(() -> this.master.releaseSubscribers().add(listener), mayBeFree, cancelled);
		return () -> {
			cancelled.set(true);
			sendOnce(() -> this.master.releaseSubscribers().remove(listener));
		};
	}

	private void publish(Runnable message) {
		if (!this.cut && (this.reliable || !this.world.chance(0.05))) {
			this.world.after(delay(), () -> this.client.run(message));
		}
	}

	private void subscribe(Supplier<?> command, Runnable subscribed, AtomicBoolean cancelled) {
		if (!cancelled.get()) {
			sendOnce(command).whenComplete((any, failure) -> {
				if (failure == null) {
					subscribed.run();
				}
				else {
					this.client.schedule(() -> subscribe(command, subscribed, cancelled), Duration.ofSeconds(1));
				}
			});
		}
	}

	@Override
	public CompletionStage<@Nullable Void> ping() {
		return send(() -> null);
	}

	private <T> CompletionStage<T> send(Supplier<T> command) {
		if (!this.reliable && this.world.chance(0.01)) {
			long sent = this.client.trueTime();
			deliver(sent + this.world.between(0, 1000 * SimulatedWorld.MILLIS), this.master.epoch(), -1,
					() -> this.master.repeat(() -> execution(command, new CompletableFuture<>(), sent)));
		}
		return sendOnce(command);
	}

	private <T> CompletionStage<T> sendOnce(Supplier<T> command) {
		CompletableFuture<T> answer = new CompletableFuture<>();
		if (this.epoch != this.master.epoch()) {
			this.epoch = this.master.epoch();
			reconnect();
			this.client.schedule(this.resubscribe, Duration.ZERO);
		}
		if (this.master.isDown()) {
			this.world.at(this.client.trueTime(), () -> this.client
				.run(() -> answer.completeExceptionally(new IllegalStateException("Connection refused"))));
			return answer;
		}
		if (!this.reliable && this.world.chance(0.01)) {
			reconnect();
		}
		long sentOver = this.connection;
		int sentIn = this.epoch;
		boolean lost = this.cut || (!this.reliable && this.world.chance(0.01));
		boolean answerLost = !this.reliable && this.world.chance(0.01);
		if (lost) {
			reconnect();
			return answer;
		}
		long sent = this.client.trueTime();
		this.lastArrival = Math.max(this.lastArrival, sent + delay());
		deliver(this.lastArrival, sentIn, sentOver,
				() -> answer(execution(command, answer, sent), answerLost || sentOver != this.connection));
		return answer;
	}

	private void deliver(long arrival, int sentIn, long sentOver, Runnable command) {
		this.world.at(arrival, () -> {
			if (sentIn == this.master.epoch()) {
				this.master.execute(List.of(this.name, this.client, sentOver), command);
			}
		});
	}

	/**
	 * Let the master execute a command.
	 * @param <T> the type of the answer
	 * @param command the command
	 * @param answer the future answer
	 * @param sent when the command was sent
	 * @return the code that completes the answer
	 */
	private <T> Runnable execution(Supplier<T> command, CompletableFuture<T> answer, long sent) {
		if (this.master.isRefusing()) {
			return () -> answer.completeExceptionally(new ErrorReplyException("MISCONF"));
		}
		T value = command.get();
		return () -> {
			if (value instanceof TimedReply) {
				this.replied = true;
				this.repliedInTime |= isInTime(sent);
			}
			answer.complete(value);
		};
	}

	private void answer(Runnable answer, boolean lost) {
		if (!lost) {
			this.lastAnswer = Math.max(this.lastAnswer, this.world.now() + delay());
			this.world.at(this.lastAnswer, () -> this.client.run(answer));
		}
	}

	private void reconnect() {
		this.connection++;
		this.lastArrival = 0;
	}

	private long delay() {
		if (!this.reliable && this.world.chance(0.02)) {
			return this.world.between(0, 300 * SimulatedWorld.MILLIS);
		}
		return this.client.distance() + this.master.latency() + this.world.between(100_000, MAX_JITTER);
	}

	/**
	 * A renewal that {@link PlantedBug#RENEWALS_LAST} has put behind acquisitions.
	 *
	 * @param position the number of the last acquisition that is sent before it
	 * @param turn completes when that one has been sent
	 */
	private record Overtaken(long position, CompletableFuture<Void> turn) {

	}

}
