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

package io.github.redlock.integration;

import java.time.Duration;

import io.github.redlock.Lease;
import io.github.redlock.RedLockException;
import io.github.redlock.support.LossInterrupt;
import org.jspecify.annotations.Nullable;

/**
 * A lease with the hold count of its thread. The thread is interrupted if the lease is
 * lost.
 */
final class Hold {

	private final Lease lease;

	private final LossInterrupt interrupt;

	/** The last limit that was requested, or {@code null} if there was none. */
	private volatile @Nullable Duration ttl;

	/** The hold count. Only used by this thread. */
	private int count = 1;

	/**
	 * Create a hold of the current thread, which must {@link #end()} it.
	 * @param lease the lease
	 * @param ttl how long the lock is held unless it is renewed, or {@code null} for no
	 * limit
	 */
	Hold(Lease lease, @Nullable Duration ttl) {
		this.lease = lease;
		this.interrupt = LossInterrupt.begin();
		this.ttl = ttl;
	}

	void interruptWhenLost() {
		this.lease.onLost(this::interruptOnce);
	}

	Lease lease() {
		return this.lease;
	}

	boolean isLimited() {
		return this.ttl != null;
	}

	/**
	 * Renew the lock for its limit, if it has one. A request can replace the limit, but
	 * not remove it.
	 * @param requested the new limit, or {@code null} if the request sets none
	 * @throws RedLockException if the lock was not renewed
	 */
	void renew(@Nullable Duration requested) {
		if (requested != null) {
			// the lease keeps its new limit even if the masters do not confirm it
			this.ttl = requested;
		}
		Duration limit = (requested != null) ? requested : this.ttl;
		if (limit != null) {
			this.lease.holdBetween(Duration.ZERO, limit);
		}
		else {
			this.lease.renew();
		}
	}

	void enter() {
		this.count++;
	}

	/**
	 * Undo an {@link #enter()}.
	 * @return whether the hold count is zero
	 */
	boolean exit() {
		this.count--;
		return this.count == 0;
	}

	void interruptOnce() {
		this.interrupt.interrupt();
	}

	/**
	 * Release the lock, and clear an interrupt that was caused by its loss alone. A lost
	 * lock is left to expire, since the caller may still have to stop its work.
	 * @return {@code false} if the lock was lost
	 */
	boolean end() {
		this.interrupt.end();
		boolean held = this.lease.isValid();
		if (held) {
			this.lease.close();
		}
		return held;
	}

}
