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

package io.github.redlock.quorum.round;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;
import java.util.function.LongSupplier;

import io.github.redlock.quorum.QuorumObserver;
import io.github.redlock.quorum.master.AcquireReply;
import io.github.redlock.quorum.master.AcquireReply.Granted;
import io.github.redlock.quorum.master.ErrorReplyException;
import io.github.redlock.quorum.master.LockNode;
import io.github.redlock.quorum.master.LockRequest;
import io.github.redlock.quorum.master.TimedReply;
import io.github.redlock.quorum.time.Clocks;
import io.github.redlock.quorum.time.EventLoop;
import io.github.redlock.quorum.time.Timer;
import org.jspecify.annotations.Nullable;

/**
 * A master that records requests and whose answers are controlled by the test.
 */
final class RecordingMaster implements InvocationHandler {

	final List<String> calls = new ArrayList<>();

	/** The lease of each release, which is the lifetime of its tombstone. */
	final List<Duration> releasedLeases = new ArrayList<>();

	CompletableFuture<AcquireReply> acquired = new CompletableFuture<>();

	final CompletableFuture<Boolean> confirmed = new CompletableFuture<>();

	final CompletableFuture<AcquireReply> repaired = new CompletableFuture<>();

	/** Returns the true time in microseconds. */
	LongSupplier time = Clocks.system()::wallMicros;

	/** The offset of the wall clock. */
	long millisAhead;

	/** Which server of a group answers. */
	String server = "";

	/** When the next answers were given, or zero for the current time. */
	long answeredAt;

	CompletionStage<Boolean> released = CompletableFuture.completedStage(true);

	/** The owner whose releases are always rejected, or {@code null}. */
	@Nullable String rejectedOwner;

	final CompletableFuture<Void> pinged = new CompletableFuture<>();

	static RecordingMaster answering(AcquireReply reply) {
		RecordingMaster master = new RecordingMaster();
		master.acquired.complete(reply);
		return master;
	}

	/**
	 * Create a quorum whose event loop runs on the calling thread.
	 */
	static Quorum quorum(List<RecordingMaster> masters, QuorumSettings settings, Clocks clocks, Timer timer) {
		return Quorum.of(masters.stream().map(RecordingMaster::node).toList(), settings, clocks,
				new EventLoop(Runnable::run, timer, () -> 0), QuorumObserver.NONE);
	}

	static void inspect(Quorum quorum, int index) {
		quorum.loop().execute(() -> quorum.masters().get(index).inspect("key", (reply) -> {
		}));
	}

	static Replies replies(Quorum quorum, IntFunction<AcquireReply> reply) {
		Replies replies = new Replies(quorum);
		quorum.masters().forEach((master) -> replies.set(master, reply.apply(master.index())));
		return replies;
	}

	LockNode node() {
		return (LockNode) Proxy.newProxyInstance(LockNode.class.getClassLoader(), new Class<?>[] { LockNode.class },
				this);
	}

	@Override
	public Object invoke(Object proxy, Method method, @Nullable Object[] arguments) throws Throwable {
		return switch (method.getName()) {
			case "name" -> "master";
			case "logsOutage" -> false;
			case "rehearse" -> CompletableFuture.completedStage(timed(new Granted(0)));
			case "subscribe" -> this;
			case "ping" -> record("ping", this.pinged);
			case "acquire" ->
				(((LockRequest) arguments[0]).tokens() > 0) ? record("acquire", this.acquired.thenApply(this::timed))
						: record("repair", this.repaired.thenApply(this::timed));
			case "inspect" -> record("acquire", this.acquired.thenApply(this::timed));
			case "confirm" -> record("confirm " + arguments[1], this.confirmed);
			case "admit", "quarantine", "breakLock" -> record(method.getName(), CompletableFuture.completedStage(true));
			case "release" -> release((LockRequest) arguments[0], (Integer) arguments[1]);
			default -> InvocationHandler.invokeDefault(proxy, method, arguments);
		};
	}

	private Object release(LockRequest request, int unanswered) {
		this.releasedLeases.add(request.lease());
		return record("release " + unanswered, request.owner().equals(this.rejectedOwner)
				? CompletableFuture.failedStage(new ErrorReplyException("NOPERM")) : this.released);
	}

	private TimedReply timed(AcquireReply reply) {
		long now = (this.answeredAt != 0) ? this.answeredAt : this.time.getAsLong();
		return new TimedReply(reply, now + TimeUnit.MILLISECONDS.toMicros(this.millisAhead), this.server);
	}

	private Object record(String call, CompletionStage<?> answer) {
		this.calls.add(call);
		return answer;
	}

}
