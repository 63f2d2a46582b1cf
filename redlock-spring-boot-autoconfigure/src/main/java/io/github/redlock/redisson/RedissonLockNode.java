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

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.ObjIntConsumer;
import java.util.function.Supplier;

import io.github.redlock.LockHolder;
import io.github.redlock.quorum.master.AcquireReply.Busy;
import io.github.redlock.quorum.master.AcquireReply.NewMaster;
import io.github.redlock.quorum.master.LockNode;
import io.github.redlock.quorum.master.LockRequest;
import io.github.redlock.quorum.master.LockScan;
import io.github.redlock.quorum.master.QueueState;
import io.github.redlock.quorum.master.TimedReply;
import io.github.redlock.quorum.time.Timer;
import io.github.redlock.support.Futures;
import org.jspecify.annotations.Nullable;
import org.redisson.client.RedisConnectionException;
import org.redisson.client.RedisException;
import org.redisson.client.RedisNodeNotFoundException;
import org.redisson.client.RedisReconnectedException;
import org.redisson.client.RedisTimeoutException;
import org.redisson.client.protocol.RedisCommands;

/**
 * Implements the operations on a master over one pipelined connection. One call of a
 * script executes all operations of a message.
 */
final class RedissonLockNode implements LockNode {

	private static final String NO_OWNER = "";

	private static final int FIELDS_OF_LOCK = 6;

	/** No application can use this lock, since the name of a lock is never empty. */
	static final String REHEARSAL = "";

	/** The same in all processes, so that their rehearsals do not block each other. */
	private static final String REHEARSAL_OWNER = "rehearsal";

	private static final Duration REHEARSAL_LEASE = Duration.ofMillis(1);

	private final MasterConnection connection;

	private final LockKeys keys;

	private final List<String> membership;

	private final long tokenRetention;

	private final String quarantine;

	private final String instanceName;

	/** The words of the last argument of the script that are the same for all calls. */
	private final String constantSettings;

	/** Whether this master has ever replied. */
	private volatile boolean known;

	private volatile LongSupplier agreedTime = () -> 0;

	/** How long the primary of a group waits for a replica, in ms. */
	private final String replicaTimeout;

	/**
	 * The INFO field that identifies a run of this master. For a group, it changes with
	 * each promotion.
	 */
	private final String runField;

	private final Subscriptions subscriptions;

	private final ReplyOrder replyOrder = new ReplyOrder();

	private final MigrationWatch migrations;

	/**
	 * Collects the operations while {@link #sendTogether} runs on the event loop. Other
	 * threads may call this node meanwhile, and send theirs alone.
	 */
	private volatile @Nullable ScriptCall openCall;

	RedissonLockNode(MasterConnection connection, RedissonSettings settings) {
		this.connection = connection;
		this.keys = LockKeys.of(settings.keyPrefix(), connection.isShard());
		this.subscriptions = new Subscriptions(connection);
		this.migrations = new MigrationWatch(settings.quarantine(), System::nanoTime);
		this.membership = this.keys.membership();
		this.tokenRetention = LockOperation.millis(settings.tokenRetention());
		this.quarantine = millis(settings.quarantine());
		boolean trusted = settings.trustRestarts() && !connection.isGroup();
		this.replicaTimeout = millis(settings.acknowledgement());
		this.runField = connection.isGroup() ? "master_replid" : "run_id";
		this.instanceName = settings.instanceName();
		this.constantSettings = String.join(" ", this.runField, this.quarantine, trusted ? "0" : this.quarantine);
	}

	@Override
	public String name() {
		return this.connection.name();
	}

	@Override
	public String instanceName() {
		return this.instanceName;
	}

	@Override
	public boolean logsOutage() {
		return this.connection.logsOutage();
	}

	@Override
	public void setAgreedTime(LongSupplier time) {
		this.agreedTime = time;
	}

	@Override
	public void sendTogether(Runnable operations) {
		ScriptCall call = new ScriptCall();
		this.openCall = call;
		try {
			operations.run();
		}
		finally {
			this.openCall = null;
		}
		if (call.size() > 0) {
			send(call);
		}
		call.sendSubsequentCommands();
	}

	@Override
	public CompletionStage<TimedReply> acquire(LockRequest request, long proposal) {
		return execute(LockOperation.acquisition(request, proposal, this.tokenRetention));
	}

	@Override
	public CompletionStage<TimedReply> rehearse() {
		LockRequest request = new LockRequest(List.of(REHEARSAL), REHEARSAL_OWNER, REHEARSAL_LEASE);
		// it waits and is notified, so that the queue and its channel are used as well
		LockRequest second = new LockRequest(List.of(REHEARSAL), REHEARSAL_OWNER + " 2", REHEARSAL_LEASE).withTicket(1);
		long retention = REHEARSAL_LEASE.toMillis();
		CompletionStage<TimedReply> reply = execute(LockOperation.acquisition(request, 0, retention));
		CompletionStage<TimedReply> refused = execute(LockOperation.acquisition(second, 0, retention));
		CompletionStage<Boolean> released = release(request, 0, false);
		// with the same ticket, the script would not look up its position
		LockRequest retry = second.withTicket(2);
		CompletionStage<TimedReply> granted = execute(LockOperation.acquisition(retry, 0, retention));
		for (CompletionStage<?> step : List.of(refused, released, granted, release(retry, 0, false))) {
			reply = step.thenCombine(reply, (done, answer) -> answer);
		}
		return reply;
	}

	@Override
	public CompletionStage<TimedReply> inspect(String name) {
		return execute(LockOperation.acquisition(new LockRequest(List.of(name), NO_OWNER, Duration.ZERO), 0,
				this.tokenRetention));
	}

	/**
	 * Handle the failure of a command.
	 * @return the failure to report, which does not contain the command
	 */
	private Throwable handleFailure(Throwable failure) {
		Throwable cause = Futures.unwrap(failure);
		this.migrations.observe(cause);
		if (ServerError.isMisdirected(cause)) {
			this.connection.reconnectToPrimary();
		}
		return isErrorReply(cause) ? ServerError.toException(ServerError.text(cause)) : cause;
	}

	// an error reply has no cause, but Redisson's failures on the way to the master do
	static boolean isErrorReply(Throwable failure) {
		boolean silent = failure instanceof RedisConnectionException || failure instanceof RedisTimeoutException
				|| failure instanceof RedisReconnectedException || failure instanceof RedisNodeNotFoundException;
		return failure instanceof RedisException && !silent && failure.getCause() == null;
	}

	@Override
	public CompletionStage<Boolean> confirm(LockRequest request, long token) {
		return execute(LockOperation.of("confirm", request, token, this.tokenRetention));
	}

	@Override
	public CompletionStage<@Nullable Boolean> extend(LockRequest request) {
		long[] arguments = { LockOperation.millis(request.lease()), this.tokenRetention };
		// a single server that has forgotten the lock refuses anyway
		return execute(this.connection.isGroup() ? LockOperation.acknowledgedExtension(request, arguments)
				: LockOperation.of("extend", request, arguments));
	}

	@Override
	public CompletionStage<LockScan> scan(String cursor) {
		String prefix = this.keys.lock("");
		String pattern = prefix.replaceAll("[\\[\\]*?\\\\]", "\\\\$0") + "*";
		return this.<List<byte[]>>evaluate(LockScript.SCAN, List.of(), cursor, pattern).thenApply((reply) -> {
			List<String> texts = reply.stream().map((text) -> new String(text, StandardCharsets.UTF_8)).toList();
			List<LockHolder> locks = new ArrayList<>();
			for (int i = 1; i < texts.size(); i += FIELDS_OF_LOCK) {
				List<String> fields = texts.subList(i, i + FIELDS_OF_LOCK);
				if (LockOperation.isOwner(fields.get(1))) {
					locks.add(lock(fields, prefix));
				}
			}
			return new LockScan(texts.get(0), locks);
		});
	}

	private static LockHolder lock(List<String> fields, String prefix) {
		String owner = fields.get(1);
		String stored = fields.get(2);
		long remaining = Long.parseLong(fields.get(3));
		QueueState queue = new QueueState(Integer.parseInt(fields.get(5)), 0);
		Busy held = new Busy(0, (remaining >= 0) ? Duration.ofMillis(remaining) : null, Long.parseLong(fields.get(4)),
				owner, queue, LockOperation.instance(owner, stored), LockOperation.isForeign(owner, stored));
		return held.asHolderOf(fields.get(0).substring(prefix.length()));
	}

	@Override
	public CompletionStage<Boolean> release(LockRequest request, int unanswered, boolean stayQueued) {
		return execute(LockOperation.of("release", request, unanswered, LockOperation.millis(request.lease()),
				request.ticket(), stayQueued ? 1 : 0));
	}

	@Override
	public CompletionStage<Boolean> breakLock(String key, List<String> owners) {
		return evaluate(LockScript.BREAK, List.of(this.keys.lock(key)), this.keys.channel(key),
				" " + String.join(" ", owners) + " ");
	}

	@Override
	public CompletionStage<Boolean> admit(NewMaster blank) {
		return evaluate(LockScript.ADMIT, this.membership, Long.toString(blank.id()), this.runField);
	}

	@Override
	public CompletionStage<Boolean> quarantine(NewMaster blank) {
		this.connection.checkAgain();
		return evaluate(LockScript.QUARANTINE, this.membership, Long.toString(blank.id()), this.quarantine,
				this.runField);
	}

	@Override
	public CompletionStage<Boolean> quarantine(Duration step) {
		return evaluate(LockScript.CLOCK_SET, this.membership, Long.toString(step.toMillis()), this.quarantine,
				this.runField, Long.toString(this.agreedTime.getAsLong()));
	}

	@Override
	public void subscribe(String process, Runnable subscribed, ObjIntConsumer<String> announced) {
		String prefix = " " + this.keys.lock("");
		this.subscriptions.subscribe(LockKeys.processChannel(process), subscribed, (message) -> {
			// a single digit, since only the first eight processes are notified
			int ahead = message.startsWith(prefix, 1) ? Character.digit(message.charAt(0), 10) : -1;
			if (ahead >= 0) {
				announced.accept(message.substring(1 + prefix.length()), ahead);
			}
		});
	}

	@Override
	public Timer.Cancellable subscribeToReleases(List<String> names, Runnable mayBeFree) {
		AtomicInteger missing = new AtomicInteger(names.size());
		Runnable confirmed = () -> {
			if (missing.decrementAndGet() <= 0) {
				mayBeFree.run();
			}
		};
		List<Timer.Cancellable> subscriptions = names.stream()
			.map((name) -> this.subscriptions.subscribe(this.keys.channel(name), confirmed, (any) -> mayBeFree.run()))
			.toList();
		return () -> subscriptions.forEach(Timer.Cancellable::cancel);
	}

	@Override
	public CompletionStage<@Nullable Void> ping() {
		return evaluate(LockScript.PING, List.of());
	}

	private <R> CompletionStage<R> execute(LockOperation<R> operation) {
		ScriptCall call = openCallOfCurrentThread();
		if (call != null) {
			return call.add(operation);
		}
		ScriptCall single = new ScriptCall();
		CompletionStage<R> reply = single.add(operation);
		send(single);
		return reply;
	}

	// a thread-local variable would be slower
	private @Nullable ScriptCall openCallOfCurrentThread() {
		ScriptCall call = this.openCall;
		return (call != null && call.isComposedByCurrentThread()) ? call : null;
	}

	private void send(ScriptCall call) {
		send(call, call.requiresVote() ? this.agreedTime.getAsLong() : 0);
	}

	private void send(ScriptCall call, long time) {
		List<String> scriptKeys = call.locks(this.keys);
		if (call.requiresVote()) {
			scriptKeys.add(this.membership.getFirst());
			scriptKeys.add(this.membership.getLast());
		}
		List<String> arguments = call.onlyReleases() ? List.of(call.encode())
				: List.of(call.encode(), this.instanceName, votingArgument(time));
		AtomicReference<LockScript.Sender> used = new AtomicReference<>();
		exchange((sender) -> {
			used.set(sender);
			return LockScript.LOCKS.<List<String>>evaluate(sender, scriptKeys, arguments);
		}).whenComplete((lines, failure) -> {
			try {
				if (failure == null) {
					executed(call, lines, Objects.requireNonNull(used.get()));
				}
				else {
					rejected(call, time, handleFailure(failure));
				}
			}
			catch (RuntimeException | Error ex) {
				call.fail(ex);
			}
		});
	}

	private String votingArgument(long agreedTime) {
		return this.constantSettings + (this.known ? " 1 " : " 0 ") + agreedTime
				+ (this.migrations.hasSeenRecentMigration() ? " migration_seen" : "");
	}

	// the user may lack the permission for the keys of a single operation
	private void rejected(ScriptCall call, long time, Throwable failure) {
		if (call.size() > 1 && ServerError.isDenial(String.valueOf(failure.getMessage()))) {
			call.split().forEach((single) -> send(single, time));
		}
		else {
			call.fail(failure);
		}
	}

	// The vote of a group counts once a replica has acknowledged this very write. Earlier
	// acknowledgements prove nothing: a hung primary may read them when its replicas
	// already follow another one.
	private void executed(ScriptCall call, List<String> lines, LockScript.Sender sender) {
		if (!this.connection.isGroup()) {
			answered(call, ScriptCall.Answer.of(lines, true, ""));
			return;
		}
		String server = this.connection.server();
		CompletionStage<Boolean> followed = call.containsVote(lines)
				? sender.send(RedisCommands.WAIT, "1", this.replicaTimeout).thenApply((replicas) -> replicas > 0)
				: CompletableFuture.completedStage(true);
		this.replyOrder.deliver(sender,
				followed.thenApply((replicated) -> ScriptCall.Answer.of(lines, replicated, server)),
				(answer, failure) -> {
					if (failure == null) {
						answered(call, answer);
					}
					else {
						call.fail(handleFailure(failure));
					}
				});
	}

	private void answered(ScriptCall call, ScriptCall.Answer answer) {
		if (answer.isByReplica()) {
			this.connection.reconnectToPrimary();
		}
		else if (call.requiresVote() && this.connection.isGroup()) {
			this.connection.recordAcknowledgement(answer.isByFollowedPrimary());
		}
		this.known = true;
		call.complete(answer);
	}

	private <R> CompletionStage<R> evaluate(LockScript script, List<String> scriptKeys, String... arguments) {
		Supplier<CompletionStage<R>> command = () -> exchange(
				(sender) -> script.<R>evaluate(sender, scriptKeys, List.of(arguments))
					.thenCompose((reply) -> inOrder(sender, reply)))
			.exceptionallyCompose((failure) -> CompletableFuture.failedStage(handleFailure(failure)));
		ScriptCall call = openCallOfCurrentThread();
		return (call != null) ? call.thenSend(command) : command.get();
	}

	private <R> CompletionStage<R> inOrder(LockScript.Sender sender, R reply) {
		CompletableFuture<R> delivered = new CompletableFuture<>();
		this.replyOrder.deliver(sender, CompletableFuture.completedStage(reply),
				(same, failure) -> delivered.complete(same));
		return delivered;
	}

	private <R> CompletionStage<R> exchange(Function<LockScript.Sender, CompletionStage<R>> commands) {
		try {
			return this.connection.exchange(commands);
		}
		catch (RuntimeException | LinkageError ex) {
			return CompletableFuture.failedStage(ex);
		}
	}

	private static String millis(Duration duration) {
		return Long.toString(LockOperation.millis(duration));
	}

}
