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

import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.channels.ClosedChannelException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;

import io.github.redlock.quorum.master.ErrorReplyException;
import io.github.redlock.support.Futures;
import io.github.redlock.support.Loggers;
import org.jspecify.annotations.Nullable;
import org.redisson.client.RedisConnectionException;
import org.redisson.config.Config;

import org.springframework.core.NestedExceptionUtils;

/**
 * Keeps a connection to one master. Redisson connects on the calling thread, so this
 * happens in the background, with retries. A lost connection is replaced by one of a new
 * Redisson client, which resolves the host names again, unless the former client finds
 * the primary of a group. Each server is checked before it receives commands: it may not
 * be the one of the previous connection.
 */
final class MasterConnection {

	static final String CLOSED_WITHOUT_ANSWER = "the connection was closed without an answer";

	private static final Logger logger = Loggers.of(MasterConnection.class);

	private static final Duration RETRY_DELAY = Duration.ofMillis(200);

	/** Each attempt asks the Sentinels or the cluster for the primary. */
	private static final Duration GROUP_RETRY_DELAY = Duration.ofSeconds(1);

	/** Longer than {@link #RETRY_DELAY}, since an operator has to act first. */
	private static final Duration MISCONFIGURATION_RETRY_DELAY = Duration.ofSeconds(5);

	/** After this time without a replica, the address may lead to another server. */
	private static final Duration REPLICA_TIMEOUT = Duration.ofSeconds(10);

	private final MasterAddress address;

	private final Config config;

	private final ClientResources resources;

	private final MasterCheck check;

	private final RedissonSettings settings;

	private final CompletableFuture<@Nullable Void> firstAttempt = new CompletableFuture<>();

	/** The client, while its checked connection is open. Writes guarded by this. */
	private volatile @Nullable MasterClient client;

	/**
	 * Commands that wait while a lost connection is being replaced, in their order, or
	 * {@code null} if they fail. Guarded by this.
	 */
	private @Nullable List<WaitingCommands<?>> waiting;

	/** The run_id of the last server that was connected. */
	private volatile String server = "";

	/** The failure of commands that do not wait for a connection. Guarded by this. */
	private RuntimeException outage = new RedisConnectionException("not connected yet");

	private volatile @Nullable Misconfiguration misconfiguration;

	/** Those of the client, or of the attempt to connect one. Guarded by this. */
	private @Nullable ClientConnections connections;

	/**
	 * The client of a group that has lost its primary. It knows all nodes of the group,
	 * whereas a new one begins with those in the configuration. Guarded by this.
	 */
	private @Nullable MasterClient former;

	private volatile Runnable connectedAction = () -> {
	};

	/**
	 * Since when no replica has acknowledged a request, by the monotonic clock, or zero.
	 * Guarded by this.
	 */
	private long replicaMissingSince;

	// guarded by this
	private @Nullable String loggedProblem;

	/** Whether this class logs an outage; it does so only at first. Guarded by this. */
	private boolean neverConnected = true;

	// guarded by this
	private boolean closed;

	/**
	 * Prepare a connection.
	 * @param address the address of the master
	 * @param config the configuration of its client
	 * @param resources the shared threads
	 * @param check checks the server once it is connected
	 * @param settings the time limits
	 */
	MasterConnection(MasterAddress address, Config config, ClientResources resources, MasterCheck check,
			RedissonSettings settings) {
		this.address = address;
		this.config = config;
		this.resources = resources;
		this.check = check;
		this.settings = settings;
	}

	String name() {
		return this.address.name();
	}

	/**
	 * Return whether this master is the primary of a group rather than a single server.
	 * @return whether a failover may replace the server
	 */
	boolean isGroup() {
		return this.address.topology().isGroup();
	}

	/**
	 * Return which server the master is.
	 * @return the run_id of the last one that was connected, or an empty text before
	 */
	String server() {
		return this.server;
	}

	/**
	 * Return whether the master is a shard of a cluster.
	 * @return whether only keys with a certain hash tag belong to it
	 */
	boolean isShard() {
		return this.address.topology() == Topology.CLUSTER;
	}

	/**
	 * Send commands to the master. After a lost connection, they wait for the first
	 * attempt to replace it.
	 * @param <R> the type of the reply
	 * @param commands sends the commands, and combines their replies into one
	 * @return the reply, which may never arrive if the connection breaks
	 */
	<R> CompletionStage<R> exchange(Function<LockScript.Sender, CompletionStage<R>> commands) {
		MasterClient connected = this.client;
		return (connected != null) ? commands.apply(connected) : exchangeOnceConnected(commands);
	}

	private <R> CompletionStage<R> exchangeOnceConnected(Function<LockScript.Sender, CompletionStage<R>> commands) {
		MasterClient connected;
		synchronized (this) {
			connected = this.client;
			if (connected == null) {
				return addToWaiting(commands);
			}
		}
		return commands.apply(connected);
	}

	// called under the lock
	private <R> CompletionStage<R> addToWaiting(Function<LockScript.Sender, CompletionStage<R>> commands) {
		if (this.waiting == null) {
			return CompletableFuture.failedStage(this.outage);
		}
		WaitingCommands<R> last = new WaitingCommands<>(commands, new CompletableFuture<>());
		this.waiting.add(last);
		return last.reply;
	}

	/**
	 * Close the connection to a group, so that the next one leads to its primary. The
	 * connected server may be a replica.
	 */
	void reconnectToPrimary() {
		MasterClient connected = this.client;
		if (connected != null && isGroup()) {
			connected.disconnect();
		}
	}

	/**
	 * Record whether a replica follows the primary. If none does for a long time, the
	 * address may lead to another server by now.
	 * @param acknowledged whether a replica has acknowledged a request
	 */
	void recordAcknowledgement(boolean acknowledged) {
		if (this.address.topology() == Topology.REPLICATED && isReplicaMissing(acknowledged)) {
			reconnectToPrimary();
		}
	}

	private synchronized boolean isReplicaMissing(boolean acknowledged) {
		long now = System.nanoTime();
		if (acknowledged || this.replicaMissingSince == 0) {
			this.replicaMissingSince = acknowledged ? 0 : now;
		}
		return !acknowledged && now - this.replicaMissingSince > REPLICA_TIMEOUT.toNanos();
	}

	/**
	 * Return whether this connection logs an outage of the master.
	 * @return {@code false} if the caller has to log it
	 */
	synchronized boolean logsOutage() {
		return this.neverConnected || this.loggedProblem != null;
	}

	/**
	 * Return the Redisson client of this master.
	 * @return the client, or {@code null} if there is no connection
	 */
	@Nullable MasterClient client() {
		return this.client;
	}

	/**
	 * Set the callback that runs each time a client has connected, including the first.
	 * @param action the callback, which must not block
	 */
	void onConnected(Runnable action) {
		this.connectedAction = action;
	}

	/**
	 * Run a task on the thread of the connections, unless that has ended.
	 */
	void execute(Runnable task) {
		this.resources.runOnIoThread(task);
	}

	void schedule(Runnable task, Duration delay) {
		this.resources.schedule(task, delay);
	}

	private void scheduleBlocking(Runnable task, Duration delay) {
		this.resources.schedule(() -> runBlocking(task), delay);
	}

	/**
	 * Return what the last connection attempt has shown to be misconfigured.
	 * @return what is misconfigured, or {@code null} if the master is connected or only
	 * unavailable
	 */
	@Nullable Misconfiguration misconfiguration() {
		return this.misconfiguration;
	}

	/**
	 * Check the server again, since it has lost its data: a warning tells whether it
	 * evicts keys now.
	 */
	void checkAgain() {
		scheduleBlocking(() -> {
			MasterClient connected = this.client;
			try {
				if (connected != null) {
					check(connected);
				}
			}
			catch (Exception ex) {
				logger.log(Level.DEBUG, "The Redis master " + name() + " could not be checked again", ex);
			}
		}, Duration.ZERO);
	}

	/**
	 * Connect in the background, and retry until it succeeds.
	 * @return a future that completes after the first attempt, successful or not
	 */
	CompletableFuture<@Nullable Void> connect() {
		this.resources.runBlocking(this::tryConnect);
		return this.firstAttempt;
	}

	private void tryConnect() {
		if (reuseFormerClient()) {
			return;
		}
		Config current = new Config(this.config);
		ClientConnections connections = new ClientConnections(current.getNettyHook(), this.settings);
		current.setNettyHook(connections);
		synchronized (this) {
			if (this.closed) {
				return;
			}
			this.connections = connections;
		}
		try {
			use(MasterClient.connect(current, connections, this.settings.connectTimeout()));
		}
		catch (Exception | Error ex) {
			connections.close();
			Misconfiguration misconfigured = MasterCheck.misconfiguration(this.address, ex);
			boolean answered = misconfigured != null
					|| RedissonLockNode.isErrorReply(NestedExceptionUtils.getMostSpecificCause(ex));
			retryLater(misconfigured, describe(ex), answered);
		}
		finally {
			this.firstAttempt.complete(null);
		}
	}

	private void use(MasterClient connected) throws Exception {
		Misconfiguration misconfigured;
		boolean used = false;
		try {
			misconfigured = check(connected);
			used = (misconfigured == null && publishOnSender(connected));
		}
		finally {
			if (!used) {
				connected.close();
			}
		}
		if (used) {
			resubscribe();
			runBlocking(this::closeFormer);
		}
		else if (misconfigured != null) {
			retryLater(misconfigured, misconfigured.problem(), true);
		}
	}

	// a failure must not close the client, which is in use
	private void resubscribe() {
		try {
			this.connectedAction.run();
		}
		catch (RuntimeException | Error ex) {
			scheduleBlocking(this::resubscribe, RETRY_DELAY);
		}
	}

	private @Nullable Misconfiguration check(MasterClient connected) throws Exception {
		return this.check.check(this.address, connected, LockKeys.of(this.settings.keyPrefix(), isShard()),
				this.firstAttempt.isDone() ? this.settings.attemptTimeout() : this.settings.connectTimeout());
	}

	// the commands that wait are then written before those of any other thread
	private boolean publishOnSender(MasterClient connected) {
		return CompletableFuture.supplyAsync(() -> publish(connected), connected.sender()).join();
	}

	private boolean publish(MasterClient connected) {
		List<Runnable> sent;
		boolean recovered;
		synchronized (this) {
			if (this.closed) {
				return false;
			}
			this.server = this.check.runId(name());
			// before any later ones
			sent = (this.waiting != null) ? this.waiting.stream().map((each) -> each.send(connected)).toList()
					: List.of();
			this.waiting = null;
			this.client = connected;
			if (this.former != null && connected.sharesClient(this.former)) {
				this.former = null;
			}
			this.outage = new RedisConnectionException(MasterClient.LOST);
			this.misconfiguration = null;
			this.replicaMissingSince = 0;
			this.neverConnected = false;
			recovered = this.loggedProblem != null;
			this.loggedProblem = null;
		}
		// callbacks may use other masters, which must not happen under the lock
		sent.forEach(Runnable::run);
		if (recovered) {
			logger.log(Level.INFO, "Connected to the Redis master " + name());
		}
		long since = System.nanoTime();
		connected.onDisconnected(() -> disconnected(connected, Duration.ofNanos(System.nanoTime() - since)));
		return true;
	}

	private void disconnected(MasterClient lost, Duration age) {
		synchronized (this) {
			if (this.closed) {
				return;
			}
			this.client = null;
			this.waiting = new ArrayList<>();
		}
		this.check.disconnected(name());
		// a server may accept connections, and close them at once
		scheduleBlocking(() -> replace(lost), (age.compareTo(RETRY_DELAY) < 0) ? retryDelay() : Duration.ZERO);
	}

	private Duration retryDelay() {
		return this.address.topology().isTracked() ? GROUP_RETRY_DELAY : RETRY_DELAY;
	}

	private void replace(MasterClient lost) {
		boolean searching;
		synchronized (this) {
			searching = !this.closed && this.address.topology().isTracked();
			this.former = searching ? lost : null;
		}
		try {
			tryConnect();
		}
		finally {
			if (!searching) {
				lost.close();
			}
		}
	}

	private void closeFormer() {
		MasterClient known;
		synchronized (this) {
			known = this.former;
			this.former = null;
		}
		if (known != null) {
			known.close();
		}
	}

	/**
	 * Try to reach the primary of a group with the former client.
	 * @return {@code false} if a new client has to connect, which also reports the reason
	 */
	private boolean reuseFormerClient() {
		MasterClient known;
		synchronized (this) {
			known = this.former;
		}
		if (known == null) {
			return false;
		}
		try {
			MasterClient found = known.reconnect(this.settings.attemptTimeout());
			if (check(found) == null && publishOnSender(found)) {
				resubscribe();
				return true;
			}
		}
		catch (Exception | Error ex) {
			logger.log(Level.DEBUG, "The former client does not find the primary of " + name(), ex);
		}
		return false;
	}

	// a server that has answered may have data, and must not look unreachable
	private void retryLater(@Nullable Misconfiguration misconfigured, String failure, boolean answered) {
		String reason = (misconfigured != null) ? misconfigured.problem() : "not connected: " + failure;
		RuntimeException cause = answered ? new ErrorReplyException(reason) : new RedisConnectionException(reason);
		List<WaitingCommands<?>> unsent;
		boolean newProblem;
		synchronized (this) {
			if (this.closed) {
				return;
			}
			this.misconfiguration = misconfigured;
			unsent = takeWaiting(cause);
			scheduleBlocking(this::tryConnect, (misconfigured != null) ? MISCONFIGURATION_RETRY_DELAY : retryDelay());
			newProblem = recordProblem(misconfigured);
		}
		unsent.forEach((each) -> each.reply.completeExceptionally(cause));
		// not under the lock, which the event loop needs: an appender may block
		if (newProblem) {
			logProblem(misconfigured, failure);
		}
	}

	// called under the lock
	private List<WaitingCommands<?>> takeWaiting(RuntimeException cause) {
		List<WaitingCommands<?>> unsent = (this.waiting != null) ? this.waiting : List.of();
		this.waiting = null;
		this.outage = cause;
		return unsent;
	}

	// one outage can cause varying failures, but is logged only once; called under the
	// lock
	private boolean recordProblem(@Nullable Misconfiguration misconfigured) {
		String problem = (misconfigured != null) ? misconfigured.problem() : "unreachable";
		boolean isNew = (misconfigured != null) ? !problem.equals(this.loggedProblem)
				: this.loggedProblem == null && this.neverConnected;
		if (isNew) {
			this.loggedProblem = problem;
		}
		return isNew;
	}

	private void logProblem(@Nullable Misconfiguration misconfigured, String failure) {
		if (misconfigured != null) {
			logger.log(Level.ERROR, "The Redis master %s. %s It does not vote until this is corrected."
				.formatted(misconfigured, misconfigured.action()));
		}
		else {
			logger.log(Level.WARNING, "Cannot connect to the Redis master %s (%s); retrying in the background"
				.formatted(name(), failure));
		}
	}

	private void runBlocking(Runnable task) {
		try {
			this.resources.runBlocking(task);
		}
		catch (RuntimeException | Error ex) {
			// no thread is available at the moment
			scheduleBlocking(task, RETRY_DELAY);
		}
	}

	void close() {
		MasterClient current;
		ClientConnections connecting;
		List<WaitingCommands<?>> unsent;
		RuntimeException cause = new RedisConnectionException("closed");
		synchronized (this) {
			this.closed = true;
			current = this.client;
			connecting = this.connections;
			this.client = null;
			unsent = takeWaiting(cause);
		}
		unsent.forEach((each) -> each.reply.completeExceptionally(cause));
		closeFormer();
		if (current != null) {
			current.close();
		}
		else if (connecting != null) {
			connecting.close();
		}
	}

	/**
	 * Describe why a connection or a command has failed, with advice if there is any.
	 */
	String describe(Throwable failure) {
		Throwable cause = NestedExceptionUtils.getMostSpecificCause(failure);
		boolean tls = MasterAddress.isForTls(this.address.urls().getFirst());
		if (cause instanceof TimeoutException) {
			return "no usable answer in time; perhaps the server hangs, is loading its data or running a long script"
					+ (tls ? ", or does not support TLS on this port" : "");
		}
		if (cause instanceof ClosedChannelException) {
			return CLOSED_WITHOUT_ANSWER;
		}
		if (RedissonLockNode.isErrorReply(cause)) {
			return ServerError.textWithAdvice(cause);
		}
		String message = (cause.getMessage() != null) ? cause.getMessage() : cause.getClass().getSimpleName();
		return (message.startsWith("Connection reset") && !tls)
				? message + "; if this port requires TLS, write 'rediss://'" : message;
	}

	/**
	 * Commands that have not been sent yet.
	 *
	 * @param <R> the type of the reply
	 * @param commands sends the commands
	 * @param reply the future reply
	 */
	private record WaitingCommands<R>(Function<LockScript.Sender, CompletionStage<R>> commands,
			CompletableFuture<R> reply) {

		/**
		 * Send the commands.
		 * @return a task that passes on the reply when it arrives
		 */
		private Runnable send(MasterClient client) {
			CompletionStage<R> answered = this.commands.apply(client);
			return () -> answered.whenComplete((value, failure) -> Futures.complete(this.reply, value, failure));
		}

	}

}
