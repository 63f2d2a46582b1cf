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

package io.github.redlock.interceptor;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;

import io.github.redlock.Lease;
import io.github.redlock.LeaseLostException;
import io.github.redlock.LeaseScope;
import io.github.redlock.RedLockClient.LockSpec;
import io.github.redlock.support.LossInterrupt;
import org.jspecify.annotations.Nullable;

/**
 * Calls a locked method. If the annotation requires it, the thread is interrupted when a
 * lease on the keys of the method is lost.
 */
final class GuardedInvocation implements Callable<@Nullable Object> {

	private final LockedCall call;

	private volatile List<String> keys = List.of();

	private volatile boolean started;

	private volatile @Nullable Lease lost;

	private @Nullable InterruptedException interruption;

	GuardedInvocation(LockedCall call) {
		this.call = call;
	}

	/**
	 * Describe the lock under which the method must be called.
	 * @return the lock with its options
	 * @throws IllegalArgumentException if a key is null or empty, or cannot be evaluated
	 */
	LockSpec lock() {
		this.keys = this.call.keys();
		return this.call.lock(this.keys);
	}

	/**
	 * Acquire the lock, and call the method. Its work must be complete when it returns.
	 * @return the result of the method
	 * @throws Exception the failure of the method, or the reason why the lock cannot be
	 * acquired
	 */
	@Nullable Object execute() throws Exception {
		this.keys = this.call.keys();
		return this.call.execute(this.keys, this);
	}

	/**
	 * Return whether the method has been called. From then on, no failure handler may
	 * replace it.
	 * @return whether it has been called
	 */
	boolean isStarted() {
		return this.started;
	}

	@Override
	public @Nullable Object call() throws Exception {
		this.started = true;
		return this.call.method().interruptWhenLost() ? proceedInterruptibly() : this.call.proceed();
	}

	private @Nullable Object proceedInterruptibly() throws Exception {
		LossInterrupt interrupt = LossInterrupt.begin();
		Runnable removal = () -> {
		};
		try {
			removal = onLost(interrupt::interrupt);
			return this.call.proceed();
		}
		catch (InterruptedException ex) {
			if (!interrupt.isSent()) {
				throw ex;
			}
			// whoever has called this task throws a LeaseLostException instead
			this.interruption = ex;
			return null;
		}
		finally {
			removal.run();
			interrupt.end();
		}
	}

	/**
	 * Register an action for the loss of any lease on the keys of the method. Some of
	 * them may belong to its callers. Must be called under the lock.
	 * @param action the action, which must not block; runs once for each lost lease
	 * @return removes the action, which must happen at the end of the work, since a
	 * caller may keep its lease for many calls
	 */
	Runnable onLost(Runnable action) {
		List<Runnable> removals = new ArrayList<>(1);
		for (Lease lease : LeaseScope.openLeases(this.keys)) {
			Runnable callback = () -> {
				this.lost = lease;
				action.run();
			};
			lease.onLost(callback);
			removals.add(() -> lease.removeOnLost(callback));
		}
		return () -> removals.forEach(Runnable::run);
	}

	/**
	 * Return whether the method has thrown an {@link InterruptedException} because its
	 * lease was lost.
	 * @return whether the method has no result
	 */
	boolean isInterrupted() {
		return this.interruption != null;
	}

	/**
	 * Add the {@link InterruptedException} that the method has thrown, if any.
	 * @param lost the exception for the caller
	 * @return the same exception
	 */
	LeaseLostException withInterruption(LeaseLostException lost) {
		if (this.interruption != null) {
			lost.addSuppressed(this.interruption);
		}
		return lost;
	}

	/**
	 * Create the exception for a caller whose method is cancelled because of a lost
	 * lease. Must be called after the loss.
	 * @return the exception
	 */
	LeaseLostException lostException() {
		Lease lease = Objects.requireNonNull(this.lost);
		return withInterruption(
				new LeaseLostException(
						"The lock on " + lease.keys() + " was lost while " + this.call.method()
								+ " was running, and the work was cancelled: others may have held it meanwhile",
						lease.keys()));
	}

}
