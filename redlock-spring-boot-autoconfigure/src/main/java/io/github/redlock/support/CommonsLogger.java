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

package io.github.redlock.support;

import java.text.MessageFormat;
import java.util.ResourceBundle;

import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;
import org.jspecify.annotations.Nullable;

/**
 * Adapts Commons Logging to the logger interface of the JDK. Messages are not localized.
 */
final class CommonsLogger implements System.Logger {

	private final String name;

	private final Log log;

	CommonsLogger(String name) {
		this.name = name;
		this.log = LogFactory.getLog(name);
	}

	@Override
	public String getName() {
		return this.name;
	}

	@Override
	public boolean isLoggable(Level level) {
		return switch (level) {
			case ALL, TRACE -> this.log.isTraceEnabled();
			case DEBUG -> this.log.isDebugEnabled();
			case INFO -> this.log.isInfoEnabled();
			case WARNING -> this.log.isWarnEnabled();
			case ERROR, OFF -> this.log.isErrorEnabled();
		};
	}

	@Override
	public void log(Level level, @Nullable ResourceBundle bundle, String message, @Nullable Throwable thrown) {
		if (isLoggable(level)) {
			LogWriter.write(() -> write(level, message, thrown));
		}
	}

	private void write(Level level, String message, @Nullable Throwable thrown) {
		switch (level) {
			case ALL, TRACE -> this.log.trace(message, thrown);
			case DEBUG -> this.log.debug(message, thrown);
			case INFO -> this.log.info(message, thrown);
			case WARNING -> this.log.warn(message, thrown);
			case ERROR, OFF -> this.log.error(message, thrown);
		}
	}

	@Override
	public void log(Level level, @Nullable ResourceBundle bundle, String format, Object... arguments) {
		boolean verbatim = arguments == null || arguments.length == 0;
		log(level, bundle, verbatim ? format : MessageFormat.format(format, arguments), (Throwable) null);
	}

}
