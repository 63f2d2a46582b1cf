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

package io.github.redlock.redisson;

import java.time.Duration;
import java.util.regex.Pattern;

import io.github.redlock.KeyRules;
import io.github.redlock.quorum.master.AcquireReply;
import io.github.redlock.quorum.master.AcquireReply.Busy;
import io.github.redlock.quorum.master.AcquireReply.Granted;
import io.github.redlock.quorum.master.AcquireReply.NewMaster;
import io.github.redlock.quorum.master.AcquireReply.Recovering;
import io.github.redlock.quorum.master.AcquireReply.Reserved;
import io.github.redlock.quorum.master.AcquireReply.Unreplicated;
import io.github.redlock.quorum.master.LockRequest;
import io.github.redlock.quorum.master.QueueState;
import io.github.redlock.quorum.master.TimedReply;
import org.jspecify.annotations.Nullable;

/**
 * One operation of {@link LockScript#LOCKS}.
 *
 * @param <R> the type of the reply
 * @param name the name of the operation in the script
 * @param request the keys and their owner
 * @param arguments the arguments of the operation after the owner
 * @param isVote whether success counts only if the master votes, and for the primary of a
 * group only if a replica has acknowledged it
 * @param decoder converts the reply of the script
 */
record LockOperation<R>(String name, LockRequest request, long[] arguments, boolean isVote, Decoder<R> decoder) {

	private static final Pattern OWNER = Pattern.compile("[0-9a-f]{32}");

	private static final Pattern LEASE_BEFORE_NAME = Pattern.compile("\\d+ ");

	/** The UUID of a client, and the id of a thread. */
	private static final Pattern REDISSON_OWNER = Pattern.compile("[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}:-?\\d+");

	private static final int MAX_ARGUMENTS = 5;

	/** The last one is a name, and may contain spaces. */
	private static final int PARTS_OF_BUSY = 8;

	/**
	 * Create an operation that acquires a lock, or inspects it if its lease is zero.
	 * @param request the keys and their owner
	 * @param proposal the fencing token to store
	 * @param retention how long the master keeps the token, in ms
	 * @return the operation
	 */
	static LockOperation<TimedReply> acquisition(LockRequest request, long proposal, long retention) {
		long lease = request.lease().isZero() ? 0 : millis(request.lease());
		// a round that does not know the time proposes zero, but tokens begin at one
		long token = Math.max(proposal, request.tokens());
		long[] arguments = { lease, token, retention, request.ticket(), request.tokens() };
		return new LockOperation<>("acquire", request, arguments, true,
				(reply, answer) -> new TimedReply(
						(answer.acknowledged() || !isPositive(reply)) ? acquireReply(reply, token) : new Unreplicated(),
						answer.time(), answer.server()));
	}

	/**
	 * Create an operation that renews a lock on the primary of a group.
	 * @param request the keys and their owner
	 * @param arguments the arguments of the operation
	 * @return the operation, which replies {@code null} if the master does not vote at
	 * the moment, or no replica has acknowledged the renewal
	 */
	static LockOperation<Boolean> acknowledgedExtension(LockRequest request, long... arguments) {
		return new LockOperation<>("extend", request, arguments, true, (reply, answer) -> reply.equals("0")
				? Boolean.FALSE : (answer.acknowledged() && isPositive(reply)) ? Boolean.TRUE : null);
	}

	/**
	 * Create an operation that is not a vote.
	 * @param name the name of the operation in the script
	 * @param request the keys and their owner
	 * @param arguments the arguments of the operation
	 * @return the operation, which replies whether it succeeded
	 */
	static LockOperation<Boolean> of(String name, LockRequest request, long... arguments) {
		return new LockOperation<>(name, request, arguments, false, (reply, answer) -> !reply.equals("0"));
	}

	static long millis(Duration duration) {
		return Math.max(1, duration.toMillis());
	}

	/**
	 * Append this operation to the first argument of the script.
	 * @param words the earlier operations
	 */
	void appendTo(StringBuilder words) {
		words.append(this.name).append('\0').append(this.request.keys().size()).append('\0');
		words.append(this.request.owner()).append('\0');
		for (int i = 0; i < MAX_ARGUMENTS; i++) {
			((i < this.arguments.length) ? words.append(this.arguments[i]) : words).append('\0');
		}
	}

	boolean isRelease() {
		return this.name.equals("release");
	}

	/**
	 * Return whether a reply counts only if a replica has acknowledged the operation.
	 * @param reply the reply of the script
	 * @return whether it is a vote for the owner
	 */
	boolean isVote(String reply) {
		return this.isVote && isPositive(reply);
	}

	private static boolean isPositive(String reply) {
		return reply.equals("1") || reply.startsWith("granted");
	}

	private static AcquireReply acquireReply(String reply, long proposal) {
		if (reply.equals("granted")) {
			return new Granted(proposal);
		}
		String[] parts = reply.split(" ", PARTS_OF_BUSY);
		return switch (parts[0]) {
			case "held" -> new Busy((int) number(parts, 6), remaining(parts), number(parts, 2), parts[3],
					queue(parts, 4), instance(parts[3], parts[7]), isForeign(parts[3], parts[7]));
			case "granted" -> new Granted(number(parts, 1), new QueueState(0, number(parts, 2)));
			case "recovering" ->
				new Recovering(Duration.ofMillis(number(parts, 1)), Duration.ofMillis(number(parts, 2)));
			case "new" -> new NewMaster(number(parts, 1), Duration.ofMillis(number(parts, 2)));
			case "released" -> new AcquireReply.AlreadyReleased();
			case "reserved" -> new Reserved(remaining(parts), queue(parts, 2));
			case "unreplicated" -> new Unreplicated();
			default -> throw new IllegalArgumentException(reply);
		};
	}

	/**
	 * Return whether the field of a hash is the owner of a lock. Otherwise, the hash may
	 * be data of an application that happens to have the prefix of the locks.
	 */
	static boolean isOwner(String field) {
		return OWNER.matcher(field).matches() || REDISSON_OWNER.matcher(field).matches();
	}

	// versions of this library without the queue store no name
	static boolean isForeign(String owner, String stored) {
		return !OWNER.matcher(owner).matches() || !LEASE_BEFORE_NAME.matcher(stored).lookingAt();
	}

	/**
	 * Return the name of the instance that holds a lock.
	 * @param owner the owner of the lock
	 * @param stored the value of the lock: its lease, and the name
	 * @return the name, or {@code null} if it is unknown
	 */
	static @Nullable String instance(String owner, String stored) {
		if (!isForeign(owner, stored)) {
			return KeyRules.printable(stored.substring(stored.indexOf(' ') + 1));
		}
		return REDISSON_OWNER.matcher(owner).matches() ? "the Redisson client " + owner : null;
	}

	private static @Nullable Duration remaining(String[] parts) {
		return (number(parts, 1) >= 0) ? Duration.ofMillis(number(parts, 1)) : null;
	}

	private static QueueState queue(String[] parts, int index) {
		return new QueueState((int) number(parts, index), number(parts, index + 1));
	}

	private static long number(String[] parts, int index) {
		return Long.parseLong(parts[index]);
	}

	/**
	 * Converts the reply of the script to an operation.
	 *
	 * @param <R> the type of the result
	 */
	@FunctionalInterface
	interface Decoder<R> {

		/**
		 * Convert a reply.
		 * @param reply the reply
		 * @param answer the answer to the whole call
		 * @return the result
		 */
		@Nullable R decode(String reply, ScriptCall.Answer answer);

	}

}
