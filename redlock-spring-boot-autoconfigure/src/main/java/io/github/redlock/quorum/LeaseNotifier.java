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

package io.github.redlock.quorum;

import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.function.Consumer;

import io.github.redlock.LeaseScope;
import io.github.redlock.LockBusyException;
import io.github.redlock.RedLockListener;
import io.github.redlock.quorum.time.CallbackExecutor;
import io.github.redlock.support.Futures;
import io.github.redlock.support.Loggers;

/**
 * Tracks the held leases, and notifies the listeners. Callbacks for a lost lease run as
 * separate tasks: the event loop or the timer detects the loss, and must not block.
 */
final class LeaseNotifier {

	private static final Logger logger = Loggers.of(QuorumLocks.class);

	/** Bound while the current thread notifies listeners. */
	private static final ScopedValue<Boolean> NOTIFYING = ScopedValue.newInstance();

	/** Lock-free, unlike a hash set. */
	private final Set<HeldLease> held = new ConcurrentSkipListSet<>(Comparator.comparingLong(HeldLease::id));

	private final CallbackExecutor callbacks;

	private final Iterable<? extends RedLockListener> listeners;

	private volatile boolean shutDown;

	LeaseNotifier(CallbackExecutor callbacks, Iterable<? extends RedLockListener> listeners) {
		this.callbacks = callbacks;
		this.listeners = listeners;
	}

	Set<HeldLease> held() {
		return this.held;
	}

	CallbackExecutor callbacks() {
		return this.callbacks;
	}

	boolean isShutDown() {
		return this.shutDown;
	}

	void acquired(HeldLease lease) {
		// a listener that requests the same lock must not wait for its own thread
		try (LeaseScope _ = LeaseScope.open(lease)) {
			notifyListeners((listener) -> listener.acquired(lease));
		}
	}

	void busy(LockBusyException refusal) {
		notifyListeners((listener) -> listener.busy(refusal));
	}

	/**
	 * Record that a lease has begun, before the caller receives it. Must not block.
	 */
	void begun(HeldLease lease) {
		this.held.add(lease);
		if (this.shutDown) {
			lease.beginShutdown();
		}
	}

	/**
	 * Release the leases that no caller has received, including those that begin later.
	 * @return the other leases
	 */
	List<HeldLease> stopDelivering() {
		this.shutDown = true;
		this.held.forEach(HeldLease::beginShutdown);
		return this.held.stream().filter(HeldLease::isDelivered).toList();
	}

	/**
	 * Record that a lease was closed, and notify the listeners.
	 */
	void released(HeldLease lease) {
		this.held.remove(lease);
		if (lease.hasEvents()) {
			notifyListeners((listener) -> listener.released(lease));
		}
	}

	/**
	 * Record that a lease was lost, and notify the listeners. Must not block.
	 * @param actions the actions that the caller registered for the loss
	 * @return a future that completes when all callbacks have run
	 */
	CompletableFuture<?> lost(HeldLease lease, List<Runnable> actions) {
		this.held.remove(lease);
		List<Runnable> callbacks = new ArrayList<>();
		actions.forEach((action) -> callbacks.add(() -> run(action, lease)));
		if (lease.isDelivered()) {
			callbacks.add(() -> notifyListeners((listener) -> listener.lost(lease)));
		}
		return CompletableFuture.allOf(callbacks.stream().map(this::runUrgently).toArray(CompletableFuture[]::new));
	}

	// the loss must be reported even if the executor rejects the task
	private CompletableFuture<?> runUrgently(Runnable callback) {
		return CompletableFuture.runAsync(callback,
				(task) -> Futures.executeOrRun(this.callbacks::executeUrgent, task));
	}

	static void run(Runnable action, HeldLease lease) {
		try {
			action.run();
		}
		catch (Throwable ex) {
			logger.log(Level.WARNING, "An onLost action for the lock on " + lease.keys() + " failed", ex);
		}
	}

	/**
	 * Return whether listeners are notified of locks that the current thread requests.
	 * They are not notified of those that a listener requests, nor of locks requested
	 * under them. Otherwise, a listener that acquires a lock would cause an endless chain
	 * of events.
	 * @return {@code false} if a listener causes the request
	 */
	static boolean newLocksHaveEvents() {
		LeaseScope scope = LeaseScope.current();
		return !NOTIFYING.isBound() && (scope == null
				|| scope.find((lease) -> lease instanceof HeldLease held && !held.hasEvents()) == null);
	}

	private void notifyListeners(Consumer<RedLockListener> event) {
		try {
			ScopedValue.where(NOTIFYING, true)
				.run(() -> this.listeners.forEach((listener) -> notifyListener(listener, event)));
		}
		catch (Throwable ex) {
			logger.log(Level.WARNING, "The RedLockListeners cannot be notified", ex);
		}
	}

	private static void notifyListener(RedLockListener listener, Consumer<RedLockListener> event) {
		try {
			event.accept(listener);
		}
		catch (Throwable ex) {
			logger.log(Level.WARNING, "A RedLockListener failed: " + listener, ex);
		}
	}

}
