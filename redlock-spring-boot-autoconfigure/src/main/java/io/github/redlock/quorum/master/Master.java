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

import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletionStage;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.ObjIntConsumer;
import java.util.function.Supplier;

import io.github.redlock.quorum.master.AcquireReply.Granted;
import io.github.redlock.quorum.master.AcquireReply.NewMaster;
import io.github.redlock.quorum.master.RequestQueue.Priority;
import io.github.redlock.quorum.time.Clocks;
import io.github.redlock.quorum.time.EventLoop;
import io.github.redlock.quorum.time.Timer;
import org.jspecify.annotations.Nullable;

/**
 * One master as this process knows it. While it does not answer, or falls far behind, it
 * is suspended: it takes no part in rounds or renewals, so that no requests pile up.
 * <p>
 * The callback of a request runs later on the event loop, with the answer, once it is
 * dropped, or after a timeout of the {@link MasterChannel}. If the answer is late, it
 * runs a second time.
 */
public final class Master implements MasterChannel.Listener {

	/** The callback of a request whose answer does not matter. */
	public static final Consumer<Answer> IGNORED = (answer) -> {
	};

	/** For requests that concern the master itself. They may wait for a second. */
	static final LockRequest NO_LOCK = new LockRequest(List.of("checkup"), "", Duration.ofSeconds(1));

	private static final int MISSES_TO_SUSPEND = 3;

	/** The minimum silence before a suspension: a short pause can fail many requests. */
	private static final Duration TOLERATED_SILENCE = Duration.ofMillis(100);

	/** After this silence, no late answer is expected. */
	private static final Duration DEAD_AFTER = Duration.ofSeconds(1);

	private final int index;

	private final LockNode node;

	private final Duration nodeTimeout;

	private final Clocks clocks;

	private final EventLoop loop;

	private final MasterObserver.Requests observer;

	private final MasterChannel channel;

	private final PendingReleases pendingReleases;

	private final OutageLogger outage;

	private final VotingRight votingRight;

	private long misses;

	/** When the first of these misses was noticed, by the monotonic clock. */
	private long silentSince;

	private @Nullable String lastFailure;

	private boolean suspended;

	private boolean closed;

	/**
	 * Create a master.
	 * @param index its position in the quorum
	 */
	public Master(int index, LockNode node, Duration nodeTimeout, Clocks clocks, EventLoop loop,
			MasterObserver observer) {
		this.index = index;
		this.node = node;
		this.nodeTimeout = nodeTimeout;
		this.clocks = clocks;
		this.loop = loop;
		this.observer = observer.requestsTo(node.name());
		this.channel = new MasterChannel(node, nodeTimeout, clocks, loop, new CongestionControl(nodeTimeout), this);
		this.pendingReleases = new PendingReleases(node, this.channel, clocks);
		this.outage = new OutageLogger(clocks, Level.INFO, "it votes again",
				"The master " + node.name() + " votes again");
		this.votingRight = new VotingRight(this, node, clocks, loop);
	}

	public int index() {
		return this.index;
	}

	public String name() {
		return this.node.name();
	}

	public VotingRight votingRight() {
		return this.votingRight;
	}

	/**
	 * Request a lock.
	 * @param proposal the fencing token to store, unless a larger one is needed
	 */
	public PendingRequest acquire(LockRequest request, long proposal, Consumer<AcquireReply> callback) {
		return sendUnlessSuspended(Priority.ACQUISITION, request,
				() -> this.node.acquire(withClockMargin(request), proposal), vote(callback));
	}

	/**
	 * Restore a lock on this master, which lacks it: acquire it again, regardless of the
	 * queues, and with the same fencing token. A master that does not vote refuses, since
	 * it may have forgotten a grant to another owner.
	 */
	public void repair(LockRequest request, long token, Consumer<AcquireReply> callback) {
		LockRequest again = request.withTicket(0).withTokens(0);
		this.channel.send(Priority.URGENT, request, () -> this.node.acquire(withClockMargin(again), token),
				vote(callback));
	}

	/**
	 * Ask who holds a key. A master with data replies even if it rejects writes.
	 */
	public void inspect(String key, Consumer<AcquireReply> callback) {
		sendUnlessSuspended(Priority.URGENT, NO_LOCK, () -> this.node.inspect(key), vote(callback));
	}

	/**
	 * Ask whether this master would grant a free lock now.
	 */
	public void rehearse(Consumer<AcquireReply> callback) {
		sendUnlessSuspended(Priority.URGENT, NO_LOCK, this.node::rehearse, vote(callback));
	}

	public void confirm(LockRequest request, long token, Consumer<Answer> callback) {
		sendUnlessSuspended(Priority.URGENT, request, () -> this.node.confirm(request, token), yesOrNo(callback));
	}

	public PendingRequest extend(LockRequest request, Consumer<Answer> callback) {
		return sendUnlessSuspended(Priority.URGENT, request, () -> this.node.extend(withClockMargin(request)),
				yesOrNo(callback));
	}

	/**
	 * Release a lock, as {@link LockNode#release} does.
	 */
	public void release(LockRequest request, int unanswered, boolean stayQueued, Consumer<Answer> callback) {
		LockRequest release = request.forRelease();
		this.channel.send(Priority.RELEASE, release, () -> this.node.release(release, unanswered, stayQueued),
				(held, failure) -> {
					if (held != null) {
						this.pendingReleases.remove(request.owner());
					}
					callback.accept(Answer.of(held));
				});
	}

	/**
	 * Remove this process from the queues of a lock, which a release does even if the
	 * owner holds nothing. Under load, the request may be dropped: the master also
	 * removes a process that misses its reservation.
	 */
	public void leaveQueues(LockRequest request) {
		sendUnlessSuspended(Priority.BACKGROUND, request, () -> this.node.release(request, 0, false), yesOrNo(IGNORED));
	}

	/**
	 * Add a lock to the {@link PendingReleases}, which {@link #maintain()} retries.
	 * @param request the request, with the longest lease that a renewal may have had
	 */
	public void releaseLater(LockRequest request) {
		// the process may be waiting for the lock again
		this.pendingReleases.add(withClockMargin(request).withTicket(0));
	}

	public void breakLock(String key, List<String> owners, Consumer<Answer> callback) {
		sendUrgent(() -> this.node.breakLock(key, owners), callback);
	}

	/**
	 * Subscribe as {@link LockNode#subscribe} does, with callbacks on the event loop.
	 */
	public void subscribe(String process, Runnable subscribed, ObjIntConsumer<String> announced) {
		this.node.subscribe(process, () -> this.loop.execute(subscribed),
				(key, ahead) -> this.loop.execute(() -> announced.accept(key, ahead)));
	}

	public Timer.Cancellable subscribeToReleases(List<String> keys, Runnable mayBeFree) {
		return this.node.subscribeToReleases(keys, () -> this.loop.execute(mayBeFree));
	}

	void sendUrgent(Supplier<CompletionStage<Boolean>> operation, Consumer<Answer> callback) {
		this.channel.send(Priority.URGENT, NO_LOCK, operation, yesOrNo(callback));
	}

	private <T> PendingRequest sendUnlessSuspended(Priority priority, LockRequest request,
			Supplier<CompletionStage<T>> operation, BiConsumer<@Nullable T, @Nullable Throwable> callback) {
		if (!this.suspended) {
			return this.channel.send(priority, request, operation, callback);
		}
		NotSentException failure = new NotSentException(suspensionReason(), silence());
		this.loop.execute(() -> callback.accept(null, failure));
		return PendingRequest.NEVER_SENT;
	}

	// longer than the lease, to cover steps of the master's clock too small to detect
	private LockRequest withClockMargin(LockRequest request) {
		return request.withLease(request.lease().plus(this.nodeTimeout));
	}

	private static BiConsumer<@Nullable Boolean, @Nullable Throwable> yesOrNo(Consumer<Answer> callback) {
		return (reply, failure) -> callback.accept(Answer.of(reply));
	}

	private BiConsumer<@Nullable TimedReply, @Nullable Throwable> vote(Consumer<AcquireReply> callback) {
		return (timed, failure) -> callback.accept((timed != null) ? this.votingRight.counted(timed.reply())
				: AcquireReply.of(Objects.requireNonNull(failure)));
	}

	@Override
	public void completed(@Nullable Object answer, @Nullable Throwable failure, long sent, long received) {
		this.observer.completed(received - sent, failure);
		if (answer instanceof TimedReply timed) {
			this.votingRight.observe(timed, sent, received);
		}
		if (failure == null) {
			answered(sent);
		}
		else if (ErrorReplyException.isAnswer(failure)) {
			answered(sent);
			logOutage("refuses locks", OutageLogger.describe(failure));
		}
		else {
			this.lastFailure = OutageLogger.describe(failure);
			missed();
		}
	}

	@Override
	public void missed() {
		this.silentSince = (this.misses > 0) ? this.silentSince : this.clocks.nanoTime();
		this.misses++;
		if ((isSilent() || isBacklogged()) && !this.suspended && !this.closed) {
			this.suspended = true;
			logOutage("is suspended", suspensionReason());
			this.channel.clear(suspensionReason());
		}
	}

	private boolean isSilent() {
		return this.misses >= MISSES_TO_SUSPEND && silence().compareTo(TOLERATED_SILENCE) >= 0;
	}

	private boolean isBacklogged() {
		return this.channel.overdue().areTooOld(this.clocks.nanoTime());
	}

	private void answered(long sent) {
		this.channel.overdue().acknowledge(sent);
		this.misses = 0;
		this.lastFailure = null;
		if (this.suspended && !isBacklogged()) {
			this.suspended = false;
			this.pendingReleases.retry();
		}
	}

	private Duration silence() {
		return (this.misses > 0) ? Duration.ofNanos(this.clocks.nanoTime() - this.silentSince) : Duration.ZERO;
	}

	private String suspensionReason() {
		String reason = isSilent() ? "no answer for " + silence().toMillis() + " ms" : "its answers are seconds late";
		return (this.lastFailure != null) ? reason + ", last failure: " + this.lastFailure : reason;
	}

	@Override
	public boolean isPresumedDead() {
		return silence().compareTo(DEAD_AFTER) >= 0;
	}

	public boolean isSuspended() {
		return this.suspended;
	}

	/**
	 * Return whether requests to this master fail, rather than time out.
	 */
	public boolean isUnreachable() {
		return this.lastFailure != null;
	}

	/**
	 * Do what is due regularly: ping this master if it is suspended. Otherwise, retry
	 * unconfirmed releases, and check whether an outage is over.
	 */
	public void maintain() {
		if (this.suspended) {
			long sent = this.clocks.nanoTime();
			this.node.ping().whenComplete((pong, failure) -> this.loop.execute(() -> pinged(sent, failure)));
			return;
		}
		this.pendingReleases.retry();
		if (this.outage.mayEnd()) {
			rehearse((reply) -> {
				if (reply instanceof Granted || reply instanceof NewMaster) {
					this.outage.succeeded();
				}
			});
		}
	}

	private void pinged(long sent, @Nullable Throwable failure) {
		if (failure == null || ErrorReplyException.isAnswer(failure)) {
			answered(sent);
		}
		else if (this.suspended) {
			this.lastFailure = OutageLogger.describe(failure);
			missed();
		}
	}

	/**
	 * Log why this master does not vote, unless the connection itself logs that.
	 * @param kind the reason without details, which follows the name of the master
	 */
	void logOutage(String kind, Object details) {
		if (!this.closed && !this.node.logsOutage()) {
			this.outage.failed(kind, "The master " + name() + " " + kind + ": " + details);
		}
	}

	/**
	 * Send all waiting requests and unconfirmed releases at once, since the connection
	 * will soon be closed.
	 * @param callback runs when the master has executed them, since it answers in order
	 */
	public void drain(Consumer<Answer> callback) {
		this.channel.sendWithoutLimit();
		this.pendingReleases.retryForTheLastTime();
		this.channel.send(Priority.BACKGROUND, NO_LOCK, this.node::ping,
				(pong, failure) -> callback.accept(Answer.of(failure == null)));
	}

	/**
	 * Fail all requests that are unanswered or made later.
	 */
	public void close() {
		this.closed = true;
		this.channel.close();
	}

}
