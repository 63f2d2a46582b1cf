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

import java.time.Duration;

/**
 * Reports that a request was not sent, and will not be.
 */
final class NotSentException extends RuntimeException {

	/** How long the master has not answered, if that is the reason. */
	final Duration silence;

	NotSentException(String reason, Duration silence) {
		super(reason, null, false, false);
		this.silence = silence;
	}

}
