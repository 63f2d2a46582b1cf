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

package io.github.redlock;

import java.time.Duration;
import java.util.List;

import org.jspecify.annotations.Nullable;

/**
 * Event about a lock of this application. It is published to the application listeners
 * that declare this type or one of its records. Catch-all listeners, such as those for
 * {@code ApplicationEvent}, do not receive it. Listeners are called synchronously, so
 * they must not block.
 * <p>
 * Locks that are requested while an event is handled are not published, unless they are
 * lost.
 *
 * @since 0.1.0
 * @see RedLockListener
 */
public sealed interface RedLockEvent {

	/**
	 * Return the keys of the lock.
	 * @return the keys, without the prefix of the property {@code redlock.key-prefix}
	 */
	List<String> keys();

	/**
	 * A lock was acquired.
	 *
	 * @param lease the lease
	 */
	record Acquired(Lease lease) implements RedLockEvent {

		@Override
		public List<String> keys() {
			return this.lease.keys();
		}

	}

	/**
	 * A lock was still held or reserved elsewhere after the maximum wait time. If several
	 * of its keys were held, the holder and the remaining time belong to one of them.
	 *
	 * @param keys the keys of the lock
	 * @param holder the name of the instance that holds the lock, a description of a
	 * plain Redisson client, or {@code null} if it is unknown
	 * @param remaining the time until the lease of the holder expires unless it is
	 * renewed, or {@code null} if it is unknown
	 * @param othersWaiting how many other instances wait for the lock, or {@code null} if
	 * it is unknown
	 */
	record Busy(List<String> keys, @Nullable String holder, @Nullable Duration remaining,
			@Nullable Integer othersWaiting) implements RedLockEvent {

	}

	/**
	 * A lock was released.
	 *
	 * @param lease the closed lease
	 */
	record Released(Lease lease) implements RedLockEvent {

		@Override
		public List<String> keys() {
			return this.lease.keys();
		}

	}

	/**
	 * A lease was lost: it ended before it was closed.
	 *
	 * @param lease the lost lease
	 */
	record Lost(Lease lease) implements RedLockEvent {

		@Override
		public List<String> keys() {
			return this.lease.keys();
		}

	}

}
