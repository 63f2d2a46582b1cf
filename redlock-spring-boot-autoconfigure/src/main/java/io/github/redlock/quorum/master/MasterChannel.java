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

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import java.util.function.Supplier;

import io.github.redlock.quorum.master.RequestQueue.Priority;
import io.github.redlock.quorum.time.Clocks;
import io.github.redlock.quorum.time.EventLoop;
import io.github.redlock.support.Futures;
import org.jspecify.annotations.Nullable;

/**
 * Sends requests to one master, with flow control. Two messages may be unanswered, or
 * more for a distant master ({@link CongestionControl}). Further requests wait here and
 * are then sent in one message, as in the group commit of a database. Their
 * {@link Priority} decides which are sent first. While the {@link OverdueMessages} have
 * too many keys, only urgent requests are sent.
 * <p>
 * The node timeout of a message begins when the master can work on it: when it is sent,
 * or when the message before it is answered or fails, but not when that times out. Pauses
 * of this process count neither for that timeout nor for the wait of a request
 * ({@link AwakeClock}). Otherwise, a healthy master would look slow after each of them.
 * <p>
 * The callback of a request runs as a later task of the event loop. After a timeout, it
 * runs a second time if the answer still arrives.
 */
final class MasterChannel {

	/** How many node timeouts a request of lower priority than a release may wait. */
	private static final int MAX_WAIT_TIMEOUTS = 10;

	/** Divides the node timeout into the intervals at which timeouts are checked. */
	private static final int CHECKS_PER_TIMEOUT = 5;

	private final LockNode node;

	private final long nodeTimeout;

	private final long checkInterval;

	private final Clocks clocks;

	/** Measures waits, timeouts and round trips. Each check ticks it. */
	private final AwakeClock awakeClock;

	private final EventLoop loop;

	private final Listener listener;

	private final CongestionControl congestion;

	private final RequestQueue<Request<?>> waiting = new RequestQueue<>((request) -> request.keys);

	private final Deque<Message> unanswered = new ArrayDeque<>();

	private final OverdueMessages overdue = new OverdueMessages();

	private boolean unlimited;

	private boolean closed;

	private boolean flushScheduled;

	private boolean checkScheduled;

	MasterChannel(LockNode node, Duration nodeTimeout, Clocks clocks, EventLoop loop, CongestionControl congestion,
			Listener listener) {
		this.node = node;
		this.nodeTimeout = nodeTimeout.toNanos();
		this.checkInterval = this.nodeTimeout / CHECKS_PER_TIMEOUT;
		this.clocks = clocks;
		this.awakeClock = new AwakeClock(Duration.ofNanos(this.checkInterval));
		this.loop = loop;
		this.congestion = congestion;
		this.listener = listener;
	}

	/**
	 * Send a request once the window allows it. It may wait as long as its lease;
	 * acquisitions and background requests for {@link #MAX_WAIT_TIMEOUTS} node timeouts
	 * at most. An expired request is dropped only if it is the first of its priority.
	 * @param operation calls the node
	 * @param callback receives the answer, a {@link TimeoutException}, a
	 * {@link NotSentException} if the request is never sent, or another failure
	 */
	<T> PendingRequest send(Priority priority, LockRequest lock, Supplier<CompletionStage<T>> operation,
			BiConsumer<@Nullable T, @Nullable Throwable> callback) {
		Request<T> request = new Request<>(priority, lock, operation, callback);
		this.waiting.of(priority).add(request);
		scheduleFlush();
		return request;
	}

	/**
	 * Fail all waiting requests.
	 * @param reason why they are not sent
	 */
	void clear(String reason) {
		drop(reason, (request) -> true);
	}

	private void drop(String reason, Predicate<Request<?>> condition) {
		this.waiting.removeWhile(condition, (request) -> request.fail(new NotSentException(reason, Duration.ZERO)));
	}

	OverdueMessages overdue() {
		return this.overdue;
	}

	/**
	 * Send all requests from now on without waiting for answers.
	 */
	void sendWithoutLimit() {
		this.unlimited = true;
		scheduleFlush();
	}

	/**
	 * Fail all requests that are unanswered or made later.
	 */
	void close() {
		this.closed = true;
		this.unanswered.forEach(Message::timeOut);
		this.unanswered.clear();
		scheduleFlush();
	}

	// after the tasks that are already waiting, so that their requests travel together
	private void scheduleFlush() {
		if (!this.flushScheduled && !this.waiting.isEmpty()) {
			this.loop.execute(this::flush);
			this.flushScheduled = true;
		}
	}

	private void flush() {
		this.flushScheduled = false;
		if (this.closed) {
			clear("the application is shutting down");
		}
		long now = this.clocks.nanoTime();
		long awake = this.awakeClock.at(now);
		drop("the request waited for too long", (request) -> awake - request.deadline > 0);
		while (!this.waiting.isEmpty() && (this.unlimited || isWindowOpen())) {
			if (!this.checkScheduled) {
				this.awakeClock.tick(now);
			}
			Message message = nextMessage(now);
			this.unanswered.add(message);
			scheduleCheck();
			this.node.sendTogether(() -> message.requests.forEach((request) -> request.send(message)));
		}
		scheduleCheck();
	}

	private boolean sendsOnlyUrgentRequests() {
		return this.overdue.haveTooManyKeys() && !this.unlimited;
	}

	// like the zero-window probe of TCP: the overdue messages may never be answered
	private boolean needsProbe() {
		return sendsOnlyUrgentRequests() && this.unanswered.isEmpty() && !this.waiting.isEmpty();
	}

	private boolean isWindowOpen() {
		if (sendsOnlyUrgentRequests() && this.waiting.of(Priority.URGENT).isEmpty()) {
			return false;
		}
		int keys = 0;
		for (Message message : this.unanswered) {
			keys += message.fullOfUrgent ? 0 : message.keys;
		}
		return this.congestion.isWindowOpen(this.unanswered.size(), keys, this.waiting);
	}

	private Message nextMessage(long now) {
		boolean fullOfUrgent = this.waiting.hasFullUrgentMessage();
		int size = this.unlimited ? RequestQueue.MAX_KEYS_PER_MESSAGE : this.congestion.nonUrgentKeyLimit();
		return new Message(this.waiting.takeMessage(sendsOnlyUrgentRequests() ? 0 : size), fullOfUrgent, now);
	}

	private void completed(Message message, boolean answered) {
		message.answered &= answered;
		if (++message.completed < message.requests.size()) {
			return;
		}
		long now = this.awakeClock.at(this.clocks.nanoTime());
		if (message.answered) {
			this.congestion.answered(message.keys, message.awakeAtSending, message.timeoutStart, now);
			this.overdue.removeAnswered(message.sent);
		}
		boolean first = (this.unanswered.peek() == message);
		this.unanswered.remove(message);
		if (first && !this.unanswered.isEmpty()) {
			this.unanswered.peek().timeoutStart = now;
		}
		scheduleFlush();
	}

	private long timeLeftAtLastCheck() {
		Message first = this.unanswered.peek();
		return (first != null) ? first.timeoutStart + this.nodeTimeout - this.awakeClock.atLastTick() : Long.MAX_VALUE;
	}

	private void scheduleCheck() {
		if ((!this.unanswered.isEmpty() || needsProbe()) && !this.checkScheduled) {
			long pause = Math.min(timeLeftAtLastCheck(), this.checkInterval);
			this.loop.schedule(this::check, Duration.ofNanos(Math.max(0, pause)));
			this.checkScheduled = true;
		}
	}

	// fails only what the previous check found overdue: replies were read in between
	private void check() {
		this.checkScheduled = false;
		long now = this.clocks.nanoTime();
		while (timeLeftAtLastCheck() <= 0) {
			Message late = this.unanswered.remove();
			this.congestion.late(late.awakeAtSending, this.awakeClock.at(now));
			this.overdue.add(late.keys, late.sent, now);
			this.listener.missed();
			late.timeOut();
		}
		if (needsProbe()) {
			send(Priority.URGENT, Master.NO_LOCK, this.node::ping, (pong, failure) -> {
			});
		}
		this.awakeClock.tick(now);
		scheduleCheck();
		scheduleFlush();
	}

	/**
	 * Learns how the master responds.
	 */
	interface Listener {

		/**
		 * Called when the node has completed a request, even after its timeout.
		 * @param sent when the request was sent, by the monotonic clock
		 * @param received when it was completed, by the same clock
		 */
		void completed(@Nullable Object answer, @Nullable Throwable failure, long sent, long received);

		/**
		 * Called when a message was not answered in time.
		 */
		void missed();

		/**
		 * Return whether the master has been silent for too long to expect late answers.
		 */
		boolean isPresumedDead();

	}

	/**
	 * Requests that are sent together.
	 */
	private final class Message {

		private final List<Request<?>> requests;

		private final int keys;

		private final boolean fullOfUrgent;

		/** By the monotonic clock. */
		private final long sent;

		private final long awakeAtSending;

		/** When the master could begin to work on it, by the {@link AwakeClock}. */
		private long timeoutStart;

		private int completed;

		private boolean answered = true;

		Message(List<Request<?>> requests, boolean fullOfUrgent, long sent) {
			this.requests = requests;
			int sum = 0;
			for (Request<?> request : requests) {
				sum += request.keys;
			}
			this.keys = sum;
			this.fullOfUrgent = fullOfUrgent;
			this.sent = sent;
			this.awakeAtSending = MasterChannel.this.awakeClock.at(sent);
			this.timeoutStart = this.awakeAtSending;
		}

		void timeOut() {
			long millis = TimeUnit.NANOSECONDS.toMillis(MasterChannel.this.nodeTimeout);
			TimeoutException timeout = new TimeoutException("no answer within " + millis + " ms");
			this.requests.forEach((request) -> request.fail(timeout));
		}

	}

	/**
	 * A request that waits to be sent, or for its answer.
	 */
	private final class Request<T> implements PendingRequest {

		private final Priority priority;

		private final Supplier<CompletionStage<T>> operation;

		private final BiConsumer<@Nullable T, @Nullable Throwable> callback;

		private final int keys;

		/** When it expires unless it is sent, by the {@link AwakeClock}. */
		private final long deadline;

		private @Nullable Long sent;

		private boolean done;

		Request(Priority priority, LockRequest request, Supplier<CompletionStage<T>> operation,
				BiConsumer<@Nullable T, @Nullable Throwable> callback) {
			this.priority = priority;
			this.operation = operation;
			this.callback = callback;
			this.keys = request.keys().size();
			long lease = request.lease().toNanos();
			boolean forHeldLock = (priority == Priority.URGENT || priority == Priority.RELEASE);
			long maxWait = forHeldLock ? lease : Math.min(lease, MAX_WAIT_TIMEOUTS * MasterChannel.this.nodeTimeout);
			this.deadline = MasterChannel.this.awakeClock.at(MasterChannel.this.clocks.nanoTime()) + maxWait;
		}

		@Override
		public boolean withdraw() {
			boolean unsent = MasterChannel.this.waiting.of(this.priority).remove(this);
			if (unsent) {
				fail(new NotSentException("not needed any more", Duration.ZERO));
			}
			return unsent;
		}

		@Override
		public boolean expectsLateAnswer() {
			return this.sent != null && !this.done && overdue().haveAnySentBy(this.sent)
					&& !MasterChannel.this.listener.isPresumedDead();
		}

		void send(Message message) {
			this.sent = message.sent;
			Futures.onComplete(this.operation.get(), (answer, failure) -> {
				long received = MasterChannel.this.clocks.nanoTime();
				MasterChannel.this.loop.execute(() -> {
					this.done = true;
					MasterChannel.this.listener.completed(answer, failure, message.sent, received);
					this.callback.accept(answer, failure);
					completed(message, ErrorReplyException.isAnswer(failure));
				});
			});
		}

		void fail(Throwable failure) {
			MasterChannel.this.loop.execute(() -> {
				if (!this.done) {
					this.callback.accept(null, failure);
				}
			});
		}

	}

}
