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

package io.github.redlock.quorum.time;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedTransferQueue;
import java.util.concurrent.RejectedExecutionHandler;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

import io.github.redlock.support.Futures;

/**
 * Runs callbacks on as many threads as necessary, since one may wait for another.
 * <p>
 * Helper threads start these threads. {@link Thread#start()} blocks until the new thread
 * is running, which takes milliseconds on a busy machine. A burst of callbacks would
 * otherwise keep the event loop or the timer from renewing leases.
 * <p>
 * All of them are platform threads. Virtual ones would not run while the application
 * keeps all carriers busy, so it would learn of no loss.
 */
public final class CallbackPool implements CallbackExecutor {

	private static final long IDLE_SECONDS = 1;

	private static final long RETRY_MILLIS = 10;

	private static final int MAX_RETRIES = 100;

	/** After the shutdown, someone may still be waiting for a callback. */
	private static final RejectedExecutionHandler RUN_ON_CALLER = (task, closed) -> task.run();

	private final BlockingQueue<Runnable> toIdleWorker = new SynchronousQueue<>();

	private final ThreadPoolExecutor workers;

	private final ThreadPoolExecutor helper;

	private final ThreadPoolExecutor urgentHelper;

	public CallbackPool(ThreadFactory threads) {
		this.workers = new ThreadPoolExecutor(0, Integer.MAX_VALUE, IDLE_SECONDS, TimeUnit.SECONDS, this.toIdleWorker,
				threads, RUN_ON_CALLER);
		this.helper = helper(threads);
		this.urgentHelper = helper(threads);
	}

	private static ThreadPoolExecutor helper(ThreadFactory threads) {
		ThreadPoolExecutor helper = new ThreadPoolExecutor(1, 1, IDLE_SECONDS, TimeUnit.SECONDS,
				new LinkedTransferQueue<>(), threads, RUN_ON_CALLER);
		helper.allowCoreThreadTimeOut(true);
		return helper;
	}

	@Override
	public void execute(Runnable callback) {
		if (!this.toIdleWorker.offer(callback)) {
			this.helper.execute(() -> start(callback, MAX_RETRIES));
		}
	}

	@Override
	public void executeUrgent(Runnable callback) {
		if (!this.toIdleWorker.offer(callback)) {
			this.urgentHelper.execute(() -> start(callback, 0));
		}
	}

	private void start(Runnable callback, int retries) {
		for (int left = retries; !tryStartWorker(callback); left--) {
			if (left == 0 || this.helper.isShutdown()) {
				// the last resort, since it blocks the helper
				callback.run();
				return;
			}
			LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(RETRY_MILLIS));
		}
	}

	private boolean tryStartWorker(Runnable callback) {
		try {
			this.workers.execute(callback);
			return true;
		}
		catch (OutOfMemoryError ex) {
			// the system cannot create another thread at the moment
			return false;
		}
	}

	/**
	 * Start all waiting callbacks, and wait for a limited time until they have run. Later
	 * ones run on the calling thread.
	 */
	public void close() {
		for (ThreadPoolExecutor each : List.of(this.urgentHelper, this.helper)) {
			each.shutdown();
			List<Runnable> waiting = new ArrayList<>();
			each.getQueue().drainTo(waiting);
			waiting.forEach(Runnable::run);
			Futures.awaitEnd(each);
		}
		this.workers.shutdown();
		Futures.awaitEnd(this.workers);
	}

}
