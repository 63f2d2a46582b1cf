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

package io.github.redlock.autoconfigure;

import java.util.Objects;

import io.github.redlock.Lease;
import io.github.redlock.LockBusyException;
import io.github.redlock.RedLockListener;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Logs lost leases at WARN and all other events at DEBUG. The fields for structured
 * logging are {@code redlock.name}, {@code redlock.key}, {@code redlock.token},
 * {@code redlock.holder} and {@code redlock.outcome}.
 */
class LoggingListener implements RedLockListener {

	private static final Logger logger = LoggerFactory.getLogger("io.github.redlock.Locks");

	@Override
	public void acquired(Lease lease) {
		log(Level.DEBUG, "acquired", lease, "The lock on {} was acquired");
	}

	@Override
	public void busy(LockBusyException failure) {
		if (!logger.isDebugEnabled()) {
			return;
		}
		logger.atDebug()
			.addKeyValue("redlock.key", String.join(",", failure.getKeys()))
			.addKeyValue("redlock.holder", Objects.requireNonNullElse(failure.getHolder(), "unknown"))
			.addKeyValue("redlock.outcome", "busy")
			.log(failure.getMessage());
	}

	@Override
	public void released(Lease lease) {
		log(Level.DEBUG, "released", lease, "The lock on {} was released");
	}

	@Override
	public void lost(Lease lease) {
		log(Level.WARN, "lost", lease,
				"The lock on {} was lost before it was released: others may hold it while its work continues");
	}

	private static void log(Level level, String outcome, Lease lease, String message) {
		if (!logger.isEnabledForLevel(level)) {
			return;
		}
		logger.atLevel(level)
			.addKeyValue("redlock.name", Objects.requireNonNullElse(lease.name(), "none"))
			.addKeyValue("redlock.key", String.join(",", lease.keys()))
			.addKeyValue("redlock.token", lease.token())
			.addKeyValue("redlock.outcome", outcome)
			.log(message, lease.keys());
	}

}
