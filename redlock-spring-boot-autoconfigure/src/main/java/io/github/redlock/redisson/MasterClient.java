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

import java.lang.reflect.Field;
import java.time.Duration;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;

import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelPipeline;
import io.netty.util.HashedWheelTimer;
import org.redisson.client.RedisConnection;
import org.redisson.client.RedisConnectionException;
import org.redisson.client.WriteRedisConnectionException;
import org.redisson.client.codec.ByteArrayCodec;
import org.redisson.client.handler.CommandDecoder;
import org.redisson.client.handler.CommandsQueue;
import org.redisson.client.handler.ErrorsLoggingHandler;
import org.redisson.client.protocol.CommandData;
import org.redisson.client.protocol.QueueCommandHolder;
import org.redisson.client.protocol.RedisCommand;
import org.redisson.client.protocol.RedisCommands;
import org.redisson.command.CommandAsyncExecutor;
import org.redisson.config.Config;
import org.redisson.connection.ConnectionManager;
import org.redisson.connection.MasterSlaveEntry;
import org.redisson.liveobject.core.RedissonObjectBuilder.ReferenceType;

import org.springframework.util.ReflectionUtils;

/**
 * A Redisson client of one master, and its connection for commands. Commands bypass
 * Redisson's command executor: for each one, it would start two timers and look up a
 * connection, which costs more than everything else.
 * <p>
 * The only class that uses internals of Redisson: if a new release changes them, the
 * changes belong here. Others only name commands, with the types of its low-level client.
 */
final class MasterClient implements LockScript.Sender {

	/** The message for commands whose connection broke. */
	static final String LOST = "The connection was lost";

	private static final long SHUTDOWN_MILLIS = 200;

	private final CommandAsyncExecutor executor;

	private final ClientConnections connections;

	private final Channel channel;

	private MasterClient(CommandAsyncExecutor executor, ClientConnections connections, Channel channel) {
		this.executor = executor;
		this.connections = connections;
		this.channel = channel;
	}

	/**
	 * Connect to a master on the calling thread.
	 * @param config the configuration of the client
	 * @param connections tracks its connections
	 * @param timeout the time limit for a connection for commands
	 * @return the connected client
	 * @throws Exception if the master cannot be reached
	 */
	static MasterClient connect(Config config, ClientConnections connections, Duration timeout) throws Exception {
		// otherwise, the thread of the timer would already run
		config.setLazyInitialization(true);
		// Redisson's facade would read the manifest of every jar, and load a class for
		// each type of its objects
		ConnectionManager manager = ConnectionManager.create(config);
		config.setLazyInitialization(false);
		makeDaemon(manager.getServiceManager().getTimer());
		try {
			manager.connect();
			return new MasterClient(manager.createCommandExecutor(null, ReferenceType.DEFAULT), connections,
					findConnection(manager, timeout));
		}
		catch (Exception | Error ex) {
			// otherwise, its timer would continue to run
			manager.shutdown(0, SHUTDOWN_MILLIS, TimeUnit.MILLISECONDS);
			throw ex;
		}
	}

	private static Channel findConnection(ConnectionManager manager, Duration timeout) throws Exception {
		MasterSlaveEntry master = manager.getEntry(manager.calcSlot(LockKeys.HASH_TAG));
		if (master == null) {
			throw new RedisConnectionException("the cluster has no primary for the locks");
		}
		CompletableFuture<RedisConnection> free = master.connectionWriteOp(RedisCommands.PING).toCompletableFuture();
		try {
			RedisConnection connection = free.get(timeout.toNanos(), TimeUnit.NANOSECONDS);
			master.releaseWrite(connection);
			return connection.getChannel();
		}
		finally {
			// otherwise, the pool would lack a connection that is established later
			free.cancel(false);
		}
	}

	/**
	 * Make the thread of a timer a daemon. Otherwise, a process whose main method has
	 * returned would never end. Redisson has no setting for that.
	 */
	private static void makeDaemon(HashedWheelTimer timer) {
		Field worker = ReflectionUtils.findField(HashedWheelTimer.class, "workerThread", Thread.class);
		if (worker != null && worker.trySetAccessible()
				&& ReflectionUtils.getField(worker, timer) instanceof Thread thread && !thread.isAlive()) {
			thread.setDaemon(true);
		}
	}

	/**
	 * Find another connection for commands, or create one. After a failover, Redisson
	 * knows the new primary of a cluster or a Sentinel group.
	 * @param timeout the time limit
	 * @return the same Redisson client with the other connection
	 * @throws Exception if there is no connection in time
	 */
	MasterClient reconnect(Duration timeout) throws Exception {
		return new MasterClient(this.executor, this.connections,
				findConnection(this.executor.getConnectionManager(), timeout));
	}

	/**
	 * Return whether both use the same Redisson client.
	 */
	boolean sharesClient(MasterClient other) {
		return this.executor == other.executor;
	}

	@Override
	public <R> CompletionStage<R> send(RedisCommand<R> command, Object... parameters) {
		// otherwise, Redisson may close the connection as idle
		RedisConnection.getFrom(this.channel).setLastUsageTime(System.nanoTime());
		return send(this.channel, command, parameters);
	}

	/**
	 * Send a command on any connection.
	 * @return the reply, which may never arrive if the connection breaks
	 */
	static <R> CompletionStage<R> send(Channel connection, RedisCommand<R> command, Object... parameters) {
		CompletableFuture<R> reply = new CompletableFuture<>();
		connection.writeAndFlush(new CommandData<>(reply, ByteArrayCodec.INSTANCE, command, parameters))
			.addListener((written) -> {
				if (!written.isSuccess()) {
					reply.completeExceptionally(new WriteRedisConnectionException(LOST, written.cause()));
				}
			});
		return reply;
	}

	/**
	 * Return the thread that sends the commands.
	 */
	Executor sender() {
		return this.channel.eventLoop();
	}

	/**
	 * Open a connection for subscriptions to the server that receives the commands. It
	 * ends along with the connection for commands, even while it is being established.
	 * Redisson does not restore it.
	 * @param onMessage receives the channel and the text of each message
	 * @return a future of the connection, which completes on its thread; it fails if the
	 * server does not answer within the connect timeout
	 */
	CompletionStage<Channel> connectSubscriber(BiConsumer<String, String> onMessage) {
		CompletableFuture<Channel> attempt = RedisConnection.getFrom(this.channel)
			.getRedisClient()
			.connectAsync()
			.thenApplyAsync((opened) -> toSubscriber(opened, onMessage), sender())
			.toCompletableFuture();
		// the attempt itself never ends if the Redisson client is closed meanwhile
		CompletableFuture<Channel> result = attempt.copy();
		ChannelFutureListener endAlong = (closed) -> {
			result.completeExceptionally(new RedisConnectionException(LOST));
			attempt.thenAccept(Channel::close);
		};
		ChannelFuture commandsClosed = this.channel.closeFuture().addListener(endAlong);
		attempt.whenComplete((subscriber, failure) -> {
			if (failure == null) {
				subscriber.closeFuture().addListener((closed) -> commandsClosed.removeListener(endAlong));
			}
			else {
				commandsClosed.removeListener(endAlong);
			}
		});
		return result;
	}

	private static Channel toSubscriber(RedisConnection connection, BiConsumer<String, String> onMessage) {
		Channel subscriber = connection.getChannel();
		// otherwise, Redisson would reconnect
		subscriber.closeFuture().addListener((closed) -> connection.closeAsync());
		Queue<QueueCommandHolder> unanswered = subscriber.attr(CommandsQueue.COMMANDS_QUEUE).get();
		subscriber.pipeline()
			.replace(CommandDecoder.class, null, new PubSubDecoder(onMessage,
					() -> ((CommandData<?, ?>) unanswered.remove().getCommand()).getPromise()));
		return subscriber;
	}

	/**
	 * Set the action for when the connection for commands is closed by anyone. Redisson
	 * closes it after a failover, and if the host name has a new address.
	 * @param action the action, which must not block
	 */
	void onDisconnected(Runnable action) {
		this.channel.closeFuture().addListener((closed) -> action.run());
	}

	void disconnect() {
		this.channel.close();
	}

	void close() {
		this.executor.getConnectionManager().shutdown(0, SHUTDOWN_MILLIS, TimeUnit.MILLISECONDS);
		this.connections.close();
	}

	/**
	 * Replace the handler that logs the errors of a connection.
	 * @param connection the connection
	 * @param handler the new handler
	 */
	static void handleErrors(Channel connection, ChannelHandler handler) {
		connection.pipeline().replace(ErrorsLoggingHandler.class, null, handler);
	}

	/**
	 * Add a handler for what the server sends, before Redisson decodes it.
	 * @param connection the connection
	 * @param handler the new handler
	 */
	static void checkReplies(Channel connection, ChannelHandler handler) {
		ChannelPipeline pipeline = connection.pipeline();
		pipeline.addBefore(pipeline.context(CommandDecoder.class).name(), null, handler);
	}

	/**
	 * Send a PING, and ignore its reply.
	 * @param connection the connection
	 */
	static void ping(Channel connection) {
		send(connection, RedisCommands.PING);
	}

	/**
	 * Fail the attempt to establish a connection. Only the first cause is reported.
	 * @param connection the connection
	 * @param cause why it failed
	 * @return {@code false} if the connection had been established
	 */
	static boolean failToConnect(Channel connection, Throwable cause) {
		RedisConnection connecting = RedisConnection.getFrom(connection);
		if (connecting == null) {
			return false;
		}
		connecting.getConnectionPromise().completeExceptionally(cause);
		// the attempt may have failed before, for instance because of the certificate
		return connecting.getConnectionPromise().isCompletedExceptionally();
	}

}
