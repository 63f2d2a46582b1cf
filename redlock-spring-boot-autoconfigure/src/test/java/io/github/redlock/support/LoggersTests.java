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
import java.net.URL;
import java.net.URLClassLoader;
import java.util.ArrayList;
import java.util.List;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.spi.ILoggingEvent;
import io.github.redlock.LogRecorder;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests for {@link Loggers}.
 */
class LoggersTests {

	private final List<ILoggingEvent> logged = new ArrayList<>();

	@AutoClose
	private final LogRecorder recorder = LogRecorder.of(LoggersTests.class, Level.INFO, this.logged::add);

	private final Logger logger = Loggers.of(LoggersTests.class);

	@Test
	void followsTheLevelOfTheApplication() {
		List.of(Logger.Level.TRACE, Logger.Level.DEBUG, Logger.Level.INFO, Logger.Level.WARNING, Logger.Level.ERROR)
			.forEach((level) -> this.logger.log(level, () -> "message"));
		assertThat(this.logged).extracting(ILoggingEvent::getLevel)
			.containsExactly(Level.INFO, Level.WARN, Level.ERROR);
	}

	@Test
	void formatsOnlyMessagesWithArguments() {
		this.logger.log(Logger.Level.INFO, "'{redlock}:{}'");
		this.logger.log(Logger.Level.INFO, "{0} masters", 3);
		assertThat(this.logged).extracting(ILoggingEvent::getFormattedMessage)
			.containsExactly("'{redlock}:{}'", "3 masters");
	}

	@Test
	void worksWithOnlyTheJdk() throws Exception {
		URL[] library = { Loggers.class.getProtectionDomain().getCodeSource().getLocation() };
		try (URLClassLoader loader = new URLClassLoader(library, ClassLoader.getPlatformClassLoader())) {
			Object logger = loader.loadClass(Loggers.class.getName())
				.getMethod("of", Class.class)
				.invoke(null, LoggersTests.class);
			assertThat(logger).hasSameClassAs(System.getLogger(LoggersTests.class.getName()));
		}
	}

}
