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

package io.github.redlock.support;

import java.util.concurrent.LinkedTransferQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * Writes the log entries of threads that must not block, in order, on a thread of its
 * own. An appender can block for seconds: its output may be full, or a virtual thread
 * without a carrier may be next in line for its lock. This applies to the loggers of
 * {@link Loggers} that write to Commons Logging. Thread-safe.
 *
 * @since 0.1.0
 */
public final class LogWriter {

	/** Limits the memory. Further entries are written by the thread that logs them. */
	static final int MAX_BACKLOG = 10_000;

	private static final long IDLE_SECONDS = 1;

	private static final ScopedValue<LogWriter> current = ScopedValue.newInstance();

	private final Semaphore backlog = new Semaphore(MAX_BACKLOG);

	private final ThreadPoolExecutor writer;

	public LogWriter(ThreadFactory thread) {
		this.writer = new ThreadPoolExecutor(1, 1, IDLE_SECONDS, TimeUnit.SECONDS, new LinkedTransferQueue<>(), thread,
				(entry, closed) -> entry.run());
		this.writer.allowCoreThreadTimeOut(true);
	}

	/**
	 * Return a factory of threads whose entries this writer writes.
	 */
	public ThreadFactory decorate(ThreadFactory threads) {
		return (task) -> threads.newThread(() -> ScopedValue.where(current, this).run(task));
	}

	static void write(Runnable entry) {
		if (!current.isBound() || !current.get().offer(entry)) {
			entry.run();
		}
	}

	private boolean offer(Runnable entry) {
		if (!this.backlog.tryAcquire()) {
			return false;
		}
		Futures.executeOrRun(this.writer, () -> {
			this.backlog.release();
			entry.run();
		});
		return true;
	}

	/**
	 * Wait for a limited time until all entries are written. Later ones are written by
	 * the thread that logs them.
	 */
	public void close() {
		this.writer.shutdown();
		Futures.awaitEnd(this.writer);
	}

}
