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

import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;

import io.github.redlock.KeyRules;
import io.github.redlock.quorum.time.Clocks;
import io.github.redlock.support.Loggers;

/**
 * Logs when something fails, and when it works again. In between, each kind of failure is
 * logged as a warning once, and then at debug level.
 */
public final class OutageLogger {

	/** The time without failures before a success ends the outage. */
	public static final Duration QUIET = Duration.ofSeconds(5);

	private static final Logger logger = Loggers.of(OutageLogger.class);

	private final Clocks clocks;

	private final Level level;

	private final String until;

	private final String recovered;

	/** The kinds of failures in the current outage. */
	private final Set<String> warned = new HashSet<>();

	// by the monotonic clock
	private long firstFailure;

	private long lastFailure;

	/**
	 * Create a logger.
	 * @param level the level at which the end is logged
	 * @param until names the end in the message about a failure
	 * @param recovered the message about the end
	 */
	public OutageLogger(Clocks clocks, Level level, String until, String recovered) {
		this.clocks = clocks;
		this.level = level;
		this.until = until;
		this.recovered = recovered;
	}

	/**
	 * Log a failure.
	 * @param kind the kind of failure, the same for messages that differ in details only
	 */
	public void failed(String kind, String message) {
		this.lastFailure = this.clocks.nanoTime();
		this.firstFailure = this.warned.isEmpty() ? this.lastFailure : this.firstFailure;
		logger.log(this.warned.add(kind) ? Level.WARNING : Level.DEBUG,
				() -> message + ". Further failures are logged at DEBUG until " + this.until);
	}

	public void succeeded() {
		if (mayEnd()) {
			this.warned.clear();
			long millis = Duration.ofNanos(this.clocks.nanoTime() - this.firstFailure).toMillis();
			logger.log(this.level, this.recovered + ", " + millis + " ms after the first failure");
		}
	}

	/**
	 * Return whether there is an outage that a success would end now.
	 */
	boolean mayEnd() {
		return !this.warned.isEmpty() && this.clocks.nanoTime() - this.lastFailure >= QUIET.toNanos();
	}

	static String describe(Throwable failure) {
		Throwable cause = failure;
		while (cause.getCause() != null) {
			cause = cause.getCause();
		}
		return KeyRules.printable((cause.getMessage() != null) ? cause.getMessage() : cause.getClass().getSimpleName());
	}

}
