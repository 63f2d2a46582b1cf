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

import java.util.Collection;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * Interrupts a thread that works under a lock when that lock is lost. It never interrupts
 * after the work has ended, and clears its own interrupt at the end. An interrupt by
 * other code after the loss looks the same, and is cleared too.
 * <p>
 * A thread has only one interrupt flag for all its locks, which may end in any order. So
 * when a lost one ends, the interrupt is repeated for the other lost ones. Losses that
 * the thread had handled before this work began do not count: a thread of a pool may
 * never unlock those.
 *
 * @since 0.1.0
 */
public final class LossInterrupt {

	private static final ThreadLocal<Worker> workers = ThreadLocal.withInitial(Worker::new);

	/** Its monitor guards all mutable fields, including its own. */
	private final Worker worker;

	private final long handledBeforeWork;

	/** The sequence number of the loss, or zero. */
	private long loss;

	/** Whether a loss has set the flag, rather than other code before it. */
	private boolean sent;

	private boolean ended;

	private LossInterrupt(Worker worker) {
		this.worker = worker;
		this.handledBeforeWork = worker.lastHandledLoss;
	}

	/**
	 * Register work that starts on the current thread.
	 * @return the interrupt for this work
	 */
	public static LossInterrupt begin() {
		Worker worker = workers.get();
		synchronized (worker) {
			worker.openLocks++;
			if (!worker.thread.isInterrupted()) {
				worker.lastHandledLoss = worker.lastLoss;
			}
			return new LossInterrupt(worker);
		}
	}

	/**
	 * Interrupt the work unless it has ended, or was interrupted here before. Any thread
	 * may call this.
	 */
	public void interrupt() {
		synchronized (this.worker) {
			if (!this.ended && this.loss == 0) {
				this.loss = ++this.worker.lastLoss;
				this.worker.openLosses.put(this.loss, this);
				setFlag();
			}
		}
	}

	private void setFlag() {
		// an interrupt by other code, such as a shutdown, must outlast the work
		if (!this.worker.thread.isInterrupted() || isFlagSetByALoss()) {
			this.sent = true;
		}
		this.worker.thread.interrupt();
	}

	private boolean isFlagSetByALoss() {
		return unhandledLosses().stream().anyMatch(LossInterrupt::isSent);
	}

	private Collection<LossInterrupt> unhandledLosses() {
		return this.worker.openLosses.tailMap(this.handledBeforeWork, false).values();
	}

	/**
	 * Return whether the thread was interrupted for this work, and was not interrupted by
	 * anyone else before.
	 * @return whether an interrupt that the work observes is this one
	 */
	public boolean isSent() {
		synchronized (this.worker) {
			return this.sent;
		}
	}

	/**
	 * Unregister the work when it ends. Must be called once, on its thread.
	 */
	public void end() {
		synchronized (this.worker) {
			this.ended = true;
			if (this.sent) {
				Thread.interrupted();
			}
			if (this.loss != 0) {
				this.worker.openLosses.remove(this.loss);
				unhandledLosses().forEach(LossInterrupt::setFlag);
			}
			if (--this.worker.openLocks == 0) {
				workers.remove();
			}
		}
	}

	/**
	 * A thread, and the locks that share its interrupt flag.
	 */
	private static final class Worker {

		private final Thread thread = Thread.currentThread();

		/** The lost locks whose work has not ended, by sequence number. */
		private final NavigableMap<Long, LossInterrupt> openLosses = new TreeMap<>();

		private long lastLoss;

		/** The last loss when work began while the flag was clear. */
		private long lastHandledLoss;

		private int openLocks;

	}

}
