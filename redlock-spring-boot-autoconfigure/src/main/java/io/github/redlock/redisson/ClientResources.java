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
import java.util.concurrent.ExecutorService;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

import io.github.redlock.quorum.time.CallbackPool;
import io.github.redlock.quorum.time.DaemonThreadFactory;
import io.github.redlock.quorum.time.EventLoop;
import io.github.redlock.quorum.time.Timer;
import io.github.redlock.support.Futures;
import io.github.redlock.support.LogWriter;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.nio.NioEventLoopGroup;
import io.netty.util.HashedWheelTimer;
import io.netty.util.Timeout;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.netty.util.concurrent.EventExecutor;
import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;

/**
 * The threads shared by the clients of all masters.
 */
final class ClientResources {

	private static final Log logger = LogFactory.getLog(ClientResources.class);

	private static final long IDLE_SECONDS = 1;

	private static final long TICK_MILLIS = 5;

	private final LogWriter logWriter = new LogWriter(new DaemonThreadFactory("redlock-log"));

	/** Spring Boot 3 uses Netty 4.1, which lacks the replacement of this class. */
	@SuppressWarnings("deprecation")
	private final EventLoopGroup eventLoops = new NioEventLoopGroup(1, nonBlockingThreads("redlock-io"));

	private final HashedWheelTimer timer = new HashedWheelTimer(nonBlockingThreads("redlock-timer"), TICK_MILLIS,
			TimeUnit.MILLISECONDS);

	private final EventLoop engineLoop = new EventLoop(this::runTurn, this::schedule, System::nanoTime);

	private final ThreadPoolExecutor connector;

	private final CallbackPool callbacks = new CallbackPool(new DaemonThreadFactory("redlock-callback"));

	/** Whether the thread of the connections is running a turn. Confined to it. */
	private boolean inEngineTurn;

	private volatile boolean closed;

	/**
	 * Create the threads.
	 * @param masters the number of masters
	 */
	ClientResources(int masters) {
		// if a minority is unreachable, one thread remains for the others
		int threads = masters / 2 + 1;
		this.connector = new ThreadPoolExecutor(threads, threads, IDLE_SECONDS, TimeUnit.SECONDS,
				new LinkedBlockingQueue<>(), new DefaultThreadFactory("redlock-connect", true));
		this.connector.allowCoreThreadTimeOut(true);
	}

	private ThreadFactory nonBlockingThreads(String name) {
		return this.logWriter.decorate(new DefaultThreadFactory(name, true));
	}

	EventLoopGroup eventLoops() {
		return this.eventLoops;
	}

	/**
	 * Return the loop of the engine, which shares its thread with all connections.
	 * @return the loop
	 */
	EventLoop engineLoop() {
		return this.engineLoop;
	}

	/**
	 * Run a turn of the engine on the thread of the connections. Once the resources are
	 * closed, it runs on the calling thread, since someone may be waiting for it.
	 */
	private void runTurn(Runnable turn) {
		EventExecutor thread = this.eventLoops.next();
		Runnable work = () -> {
			this.inEngineTurn = true;
			try {
				turn.run();
			}
			finally {
				this.inEngineTurn = false;
			}
		};
		if (thread.inEventLoop() && this.inEngineTurn && !thread.isShuttingDown()) {
			// Netty reads the connections before a newly scheduled task, whereas it would
			// execute ordinary ones for up to a second without reading
			thread.schedule(work, 0, TimeUnit.NANOSECONDS).addListener((scheduled) -> {
				if (scheduled.isCancelled()) {
					turn.run();
				}
			});
		}
		else if (!execute(thread, work)) {
			turn.run();
		}
	}

	/**
	 * Run a task after a delay, or early if the resources are closed before. Has no
	 * effect if they are already closed.
	 * @param task the task, which must not block
	 * @param delay the delay
	 * @return a handle to cancel the task
	 */
	Timer.Cancellable schedule(Runnable task, Duration delay) {
		try {
			return this.timer.newTimeout((expired) -> task.run(), Math.max(0, TimeUnit.NANOSECONDS.convert(delay)),
					TimeUnit.NANOSECONDS)::cancel;
		}
		catch (IllegalStateException ex) {
			if (!this.closed) {
				throw ex;
			}
			return Timer.Cancellable.NONE;
		}
	}

	/**
	 * Connect or disconnect in the background. Has no effect once the resources are
	 * closed.
	 * @param task the task, which may block
	 */
	void runBlocking(Runnable task) {
		execute(this.connector, task);
	}

	/**
	 * Run a task on the thread of the connections. Has no effect once the resources are
	 * closed.
	 * @param task the task, which must not block
	 */
	void runOnIoThread(Runnable task) {
		execute(this.eventLoops.next(), task);
	}

	CallbackPool callbacks() {
		return this.callbacks;
	}

	/**
	 * Execute a task, unless the executor has ended.
	 * @return whether the executor runs the task
	 */
	private static boolean execute(ExecutorService executor, Runnable task) {
		try {
			executor.execute(task);
			return true;
		}
		catch (RejectedExecutionException ex) {
			if (!executor.isShutdown()) {
				throw ex;
			}
			return false;
		}
	}

	void close() {
		this.closed = true;
		this.timer.stop().forEach(ClientResources::expire);
		this.connector.shutdown();
		// first, since an attempt to connect never ends without event loops
		Futures.awaitEnd(this.connector);
		this.eventLoops.shutdownGracefully(0, 1, TimeUnit.SECONDS).awaitUninterruptibly();
		this.logWriter.close();
		// last, so that no callback runs on the event loop instead
		this.callbacks.close();
	}

	// run it early, since someone may be waiting for it
	private static void expire(Timeout timeout) {
		try {
			timeout.task().run(timeout);
		}
		catch (Exception ex) {
			logger.debug("A scheduled task failed during the shutdown", ex);
		}
	}

}
