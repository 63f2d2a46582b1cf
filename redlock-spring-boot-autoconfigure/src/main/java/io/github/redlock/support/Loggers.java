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

import java.lang.System.Logger;

/**
 * Creates loggers for the packages that depend only on the JDK, and for all code that
 * runs on the event loop (see {@link LogWriter}).
 * <p>
 * They write to Commons Logging, as Spring does, if that is present.
 * {@link System#getLogger} writes to {@code java.util.logging}, which loses its handlers
 * as soon as a shutdown begins. Locks are in use until it ends.
 */
public final class Loggers {

	private static final boolean COMMONS_LOGGING_PRESENT = isCommonsLoggingPresent();

	private Loggers() {
	}

	/**
	 * Return a logger with the name of a class.
	 */
	public static Logger of(Class<?> type) {
		return COMMONS_LOGGING_PRESENT ? new CommonsLogger(type.getName()) : System.getLogger(type.getName());
	}

	private static boolean isCommonsLoggingPresent() {
		try {
			Class.forName("org.apache.commons.logging.Log");
			return true;
		}
		catch (ClassNotFoundException ex) {
			return false;
		}
	}

}
