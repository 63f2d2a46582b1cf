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

import java.util.function.Consumer;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import org.slf4j.LoggerFactory;

/**
 * Diverts the entries of a logger from the console to a test, until it is closed.
 */
public final class LogRecorder extends AppenderBase<ILoggingEvent> implements AutoCloseable {

	private final Logger logger;

	private final Consumer<ILoggingEvent> entries;

	private LogRecorder(String name, Level level, Consumer<ILoggingEvent> entries) {
		this.entries = entries;
		this.logger = (Logger) LoggerFactory.getLogger(name);
		start();
		this.logger.setLevel(level);
		this.logger.setAdditive(false);
		this.logger.addAppender(this);
	}

	public static LogRecorder of(Class<?> type, Level level, Consumer<ILoggingEvent> entries) {
		return new LogRecorder(type.getName(), level, entries);
	}

	public static LogRecorder muting(String name) {
		return new LogRecorder(name, Level.OFF, (entry) -> {
		});
	}

	@Override
	protected void append(ILoggingEvent entry) {
		this.entries.accept(entry);
	}

	@Override
	public void close() {
		this.logger.detachAppender(this);
		this.logger.setAdditive(true);
		this.logger.setLevel(null);
	}

}
