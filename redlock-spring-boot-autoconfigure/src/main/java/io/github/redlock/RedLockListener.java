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

import java.util.List;

/**
 * Listener that is notified when a lock of this application is acquired, busy, released
 * or lost. It must not block. Its exceptions are logged and do not affect the lock.
 * <p>
 * Locks that a listener requests are not reported, unless they are lost.
 *
 * @since 0.1.0
 */
public interface RedLockListener {

	/**
	 * A lock was acquired.
	 * @param lease the lease
	 */
	default void acquired(Lease lease) {
	}

	/**
	 * A lock was still held or reserved elsewhere after the maximum wait time.
	 * @param keys the keys of the lock
	 */
	default void busy(List<String> keys) {
	}

	/**
	 * A lock was still held or reserved elsewhere after the maximum wait time. By
	 * default, calls {@link #busy(List)}.
	 * @param failure the exception for the caller, which names the holder
	 */
	default void busy(LockBusyException failure) {
		busy(failure.getKeys());
	}

	/**
	 * A lock was released. If it is passed on to another caller in this process,
	 * {@link #acquired} may be called first. The masters may keep it for longer, because
	 * of {@code atLeast} or {@link Lease#deferRelease}.
	 * @param lease the closed lease
	 */
	default void released(Lease lease) {
	}

	/**
	 * A lease was lost: it ended before it was closed.
	 * @param lease the lost lease
	 */
	default void lost(Lease lease) {
	}

}
