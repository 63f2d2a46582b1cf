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
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.LongSupplier;
import java.util.function.ObjIntConsumer;

import io.github.redlock.quorum.master.AcquireReply.NewMaster;
import io.github.redlock.quorum.time.Timer;
import org.jspecify.annotations.Nullable;

/**
 * The non-blocking interface to one master. Each operation is atomic on the master, and
 * can safely be repeated. Operations of one process usually reach the master in the order
 * of the calls, but safety must not depend on that. Their stages succeed in the order in
 * which the master has executed them.
 * <p>
 * No method blocks or throws. If an operation fails, its stage fails, with an
 * {@link ErrorReplyException} if the master returned an error. If the answer is lost, the
 * stage may never complete. Stages may complete on any thread.
 *
 * @since 0.1.0
 */
public interface LockNode {

	/** A number of unanswered requests for which a release always leaves a tombstone. */
	int ALWAYS_TOMBSTONE = Integer.MAX_VALUE;

	/**
	 * Return the name of this master for messages.
	 * @return the name, without any secret
	 */
	String name();

	/**
	 * Return the name of this instance, which the master stores with its locks.
	 */
	default String instanceName() {
		return "unnamed";
	}

	/**
	 * Set the source of the agreed time. Requests send it to the master, which then ends
	 * a quarantine by that time, even if its own clock is wrong. The default does
	 * nothing.
	 * @param agreedTime returns the time on which the masters agree, in microseconds
	 * since the epoch, or zero if it is unknown
	 */
	default void setAgreedTime(LongSupplier agreedTime) {
	}

	/**
	 * Run code that calls several operations. The implementation may send them in one
	 * message, which costs the master less. The default sends each of them separately.
	 */
	default void sendTogether(Runnable operations) {
		operations.run();
	}

	/**
	 * Request a lock on all keys of a request. If the master refuses because of other
	 * processes, and the request has a ticket, this process enters the queues of all
	 * keys.
	 * @param proposal the fencing token to store; the master chooses a larger one if the
	 * stored tokens leave no room for those of the request
	 */
	CompletionStage<TimedReply> acquire(LockRequest request, long proposal);

	/**
	 * Return what an {@link #acquire} by a new owner would reply, but grant nothing.
	 * @return the reply; {@code Granted} means that the key is free
	 */
	CompletionStage<TimedReply> inspect(String key);

	/**
	 * Check whether this master would grant a free lock now. An implementation may
	 * acquire a lock that nobody else uses, but must leave no data behind. The default
	 * only inspects one.
	 * @return the reply; {@code Granted} means that the master would grant the lock
	 */
	default CompletionStage<TimedReply> rehearse() {
		return inspect("rehearsal");
	}

	/**
	 * Return whether this node itself logs the loss and the recovery of its connection.
	 * @return whether callers need not log them
	 */
	default boolean logsOutage() {
		return false;
	}

	/**
	 * Store a fencing token for the keys of a request, if its owner still holds them and
	 * no larger token is stored.
	 * @return whether the token was stored
	 */
	CompletionStage<Boolean> confirm(LockRequest request, long token);

	/**
	 * Extend the lock on the keys of a request to at least its lease from now on, if its
	 * owner still holds all of them. This never shortens the lock, since requests may
	 * arrive in any order.
	 * @return whether the keys were renewed, or {@code null} if the master does not vote
	 * at the moment
	 */
	CompletionStage<@Nullable Boolean> extend(LockRequest request);

	/**
	 * Scan a bounded number of keys, and return the locks among them.
	 * @param cursor where to begin, as returned by the previous call
	 */
	CompletionStage<LockScan> scan(String cursor);

	/**
	 * Release the keys of a request that its owner still holds. For each key that is free
	 * then, notify the first processes in its queue.
	 * @param request the request; with a ticket of zero, no queue changes
	 * @param unanswered the number of unanswered requests by which this owner acquires or
	 * repairs the lock; the master refuses those that it has not executed yet
	 * @param stayQueued whether the process is still waiting for the keys, so that it
	 * enters the queues of the released ones; otherwise, it leaves their queues unless it
	 * has a newer ticket by now
	 * @return whether a key was released
	 */
	CompletionStage<Boolean> release(LockRequest request, int unanswered, boolean stayQueued);

	/**
	 * Remove a key if it belongs to one of the owners, and announce that as a release.
	 * @param owners as {@link #inspect} has reported them, on any master
	 * @return whether the key was removed
	 */
	CompletionStage<Boolean> breakLock(String key, List<String> owners);

	/**
	 * Allow a new master to vote, unless its state has changed since it replied.
	 * @return whether the master votes
	 */
	CompletionStage<Boolean> admit(NewMaster reply);

	/**
	 * Keep a new master from voting until all leases that it may have lost have expired,
	 * unless its state has changed since it replied.
	 * @return whether the quarantine begins
	 */
	CompletionStage<Boolean> quarantine(NewMaster reply);

	/**
	 * Keep this master from voting until all leases that it may have lost have expired,
	 * because its wall clock was set.
	 * @param step by how much the clock was set, negative if it was set back
	 * @return whether the quarantine begins
	 */
	CompletionStage<Boolean> quarantine(Duration step);

	/**
	 * Subscribe to the announcements that keys are free, which a master sends to the
	 * first processes in their queues. If it cannot be reached, the subscription begins
	 * later. It lasts as long as this node. The callbacks run on any thread.
	 * @param subscribed runs each time that the subscription has become active
	 * @param announced receives the key, and how many processes are ahead; zero also if
	 * the process must ask now to keep its place
	 */
	void subscribe(String process, Runnable subscribed, ObjIntConsumer<String> announced);

	/**
	 * Subscribe to all releases of keys, since foreign holders announce nothing. The
	 * default does nothing, which suits a master without foreign clients.
	 * @param mayBeFree runs after each release, and when the subscription becomes active
	 */
	default Timer.Cancellable subscribeToReleases(List<String> keys, Runnable mayBeFree) {
		return Timer.Cancellable.NONE;
	}

	/**
	 * Check whether the master answers.
	 */
	CompletionStage<@Nullable Void> ping();

}
