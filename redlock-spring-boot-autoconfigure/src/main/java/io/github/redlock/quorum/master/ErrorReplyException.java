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

import io.github.redlock.support.Futures;
import org.jspecify.annotations.Nullable;

/**
 * Reports that a master answered with an error. The master is reachable, and the request
 * is no longer pending.
 *
 * @since 0.1.0
 */
public class ErrorReplyException extends RuntimeException {

	private static final long serialVersionUID = 1L;

	private final boolean writeRejected;

	public ErrorReplyException(String message) {
		this(message, false);
	}

	/**
	 * Create an exception.
	 * @param writeRejected whether the master executes requests, but rejects writes. It
	 * would have reported its state if it had data
	 */
	public ErrorReplyException(String message, boolean writeRejected) {
		super(message, null, false, false);
		this.writeRejected = writeRejected;
	}

	boolean isWriteRejected() {
		return this.writeRejected;
	}

	/**
	 * Return whether a master has answered, even with an error.
	 * @param failure the failure of a stage, possibly wrapped by a dependent stage, or
	 * {@code null} if it succeeded
	 */
	public static boolean isAnswer(@Nullable Throwable failure) {
		return failure == null || Futures.unwrap(failure) instanceof ErrorReplyException;
	}

}
