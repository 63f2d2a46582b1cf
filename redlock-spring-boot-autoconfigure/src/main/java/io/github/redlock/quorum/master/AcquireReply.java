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
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.concurrent.TimeoutException;

import io.github.redlock.LockHolder;
import io.github.redlock.quorum.master.MasterStatus.Condition;
import io.github.redlock.support.Futures;
import org.jspecify.annotations.Nullable;

/**
 * The reply of one master to a request for a lock, or why there is no usable one.
 *
 * @since 0.1.0
 */
public sealed interface AcquireReply {

	/**
	 * Return the queue of the master for the keys.
	 * @return its state, or {@link QueueState#NONE} if the master has not reported any
	 */
	default QueueState queue() {
		return QueueState.NONE;
	}

	/**
	 * Return the fencing token that the master has stored, or zero if it reports none.
	 */
	default long token() {
		return 0;
	}

	/**
	 * Return whether the master has refused because of other callers. It may have this
	 * process in its queue now.
	 */
	default boolean isRefusal() {
		return this instanceof Busy || this instanceof Reserved;
	}

	/**
	 * Return whether this shows the state of the master, rather than a failure.
	 */
	default boolean showsState() {
		return !(this instanceof Unknown || this instanceof NotAsked);
	}

	/**
	 * Return whether the master has not answered in time, but may still do so.
	 */
	default boolean isTimeout() {
		return this instanceof Unknown unknown && unknown.condition() == Condition.HUNG;
	}

	/**
	 * Describe a request that has failed, or was not sent.
	 */
	static AcquireReply of(Throwable failure) {
		String reason = OutageLogger.describe(failure);
		if (failure instanceof NotSentException notSent) {
			return new NotAsked(reason, notSent.silence);
		}
		if (failure instanceof TimeoutException) {
			return new Unknown(reason, Condition.HUNG);
		}
		return (Futures.unwrap(failure) instanceof ErrorReplyException error)
				? new Unknown("failed: " + reason, Condition.FAILING, !error.isWriteRejected())
				: new Unknown("failed: " + reason, Condition.UNREACHABLE);
	}

	/**
	 * The master granted the lock to the owner.
	 *
	 * @param token the fencing token that the master stored, the last one of those that
	 * it allocated
	 * @param queue the queue, of which only the last ticket is reported
	 */
	record Granted(long token, QueueState queue) implements AcquireReply {

		public Granted(long token) {
			this(token, QueueState.NONE);
		}

		@Override
		public String toString() {
			return "granted";
		}

	}

	/**
	 * Another owner holds at least one of the keys. The reply describes the last such
	 * key.
	 *
	 * @param keyIndex the position of that key in the request, from zero
	 * @param remaining the time until that key expires unless it is renewed, or
	 * {@code null} if it never expires
	 * @param token the largest fencing token that the master has stored for the keys
	 * @param owner the owner of that key
	 * @param queue how many others wait for that key, and the last ticket of all keys
	 * @param instance the name of the holder's instance, or {@code null} if it is unknown
	 * @param isForeign whether the holder is a client that does not queue on the masters
	 */
	record Busy(int keyIndex, @Nullable Duration remaining, long token, String owner, QueueState queue,
			@Nullable String instance, boolean isForeign) implements AcquireReply {

		public LockHolder asHolderOf(String key) {
			if (this.isForeign || this.token == 0) {
				// it has no token, or that has expired during a long hold
				return new LockHolder(key, this.instance, null, this.remaining, this.token, this.queue.others());
			}
			// the last token of a batch is the time of the acquisition
			return new LockHolder(key, this.instance, Instant.EPOCH.plus(this.token, ChronoUnit.MICROS), this.remaining,
					this.token - LockRequest.BATCH_SIZE + 1, this.queue.others());
		}

		@Override
		public String toString() {
			return "held " + ((this.instance != null) ? "by " + this.instance : "elsewhere") + ((this.remaining != null)
					? " for another " + this.remaining.toMillis() + " ms" : ", without expiry");
		}

	}

	/**
	 * The keys are free, but other processes have been waiting for longer.
	 *
	 * @param remaining how long the keys remain reserved for another process, unless it
	 * acquires them; {@code null} while it waits for further keys
	 * @param queue the queue, which now includes this process
	 */
	record Reserved(@Nullable Duration remaining, QueueState queue) implements AcquireReply {

		/**
		 * Return whether that process waits for further keys.
		 */
		public boolean isBlocked() {
			return this.remaining == null;
		}

		@Override
		public String toString() {
			return "reserved for another process that has been waiting for longer"
					+ (isBlocked() ? ", and needs further keys" : "");
		}

	}

	/**
	 * The master may have lost leases, and grants none until all of them have expired.
	 *
	 * @param remaining the time until it grants locks again
	 * @param step by how much its wall clock was set, negative if it was set back, or
	 * zero if that is not the reason
	 */
	record Recovering(Duration remaining, Duration step) implements AcquireReply {

		@Override
		public String toString() {
			String recovering = "recovering for another " + this.remaining.toMillis() + " ms";
			return this.step.isZero() ? recovering : recovering + ", since " + ClockSet.describe(this.step);
		}

	}

	/**
	 * The master has no data: it is new, or has lost everything.
	 *
	 * @param id identifies this state of the master, and changes after each loss of data
	 * @param age how long ago the master first noticed that it has no data
	 */
	record NewMaster(long id, Duration age) implements AcquireReply {

		@Override
		public String toString() {
			return "without data for " + this.age.toMillis() + " ms";
		}

	}

	/**
	 * The master is the primary of a replication group, but no replica has acknowledged
	 * the lease in time, or anything for 10 s. Another primary may have replaced it
	 * without its knowledge. It may still hold the lock.
	 */
	record Unreplicated() implements AcquireReply {

		@Override
		public String toString() {
			return "a primary that no replica seems to follow; it may have been replaced";
		}

	}

	/**
	 * The master granted the lock, but its wall clock was set. It may have let other
	 * leases expire early, so its vote does not count.
	 *
	 * @param step by how much the clock was set, negative if it was set back
	 */
	record ClockSet(Duration step) implements AcquireReply {

		static String describe(Duration step) {
			return "its clock was set %s by %d ms".formatted(step.isNegative() ? "back" : "forward",
					step.abs().toMillis());
		}

		@Override
		public String toString() {
			return "vote ignored: " + describe(this.step);
		}

	}

	/**
	 * The master refused the request because of a tombstone: it arrived after its own
	 * release.
	 */
	record AlreadyReleased() implements AcquireReply {

		@Override
		public String toString() {
			return "refused: the request arrived after its own release";
		}

	}

	/**
	 * The master was not asked.
	 *
	 * @param reason why it was not asked
	 * @param silence how long the master has not answered
	 */
	record NotAsked(String reason, Duration silence) implements AcquireReply {

		@Override
		public String toString() {
			return "not asked: " + this.reason;
		}

	}

	/**
	 * The request failed or timed out, or the master returned an error. The master may or
	 * may not hold the lock.
	 *
	 * @param reason a description of the failure
	 * @param condition the presumed condition of the master
	 * @param mayHaveData whether the master is running, but has not shown its state
	 */
	record Unknown(String reason, Condition condition, boolean mayHaveData) implements AcquireReply {

		public Unknown(String reason, Condition condition) {
			this(reason, condition, condition == Condition.HUNG);
		}

		@Override
		public String toString() {
			return this.reason;
		}

	}

}
