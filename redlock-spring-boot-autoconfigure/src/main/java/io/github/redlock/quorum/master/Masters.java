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

package io.github.redlock.quorum.master;

import java.util.List;

import io.github.redlock.quorum.time.CallbackExecutor;
import io.github.redlock.quorum.time.EventLoop;

/**
 * Provides the configured masters, and the threads for their requests and callbacks.
 *
 * @since 0.1.0
 */
public interface Masters extends AutoCloseable {

	/**
	 * Return the masters in the configured order.
	 */
	List<LockNode> nodes();

	/**
	 * Return the event loop for the engine. Its timer is at most a few milliseconds late.
	 */
	EventLoop eventLoop();

	/**
	 * Return the executor for callbacks that depend on a lock.
	 */
	CallbackExecutor executor();

	/**
	 * Close all connections and stop all threads.
	 */
	@Override
	void close();

}
