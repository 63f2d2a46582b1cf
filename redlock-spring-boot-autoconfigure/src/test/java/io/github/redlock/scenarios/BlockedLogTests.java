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

package io.github.redlock.scenarios;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import io.github.redlock.Lease;
import io.github.redlock.test.RedisMasters;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests for an application whose log cannot be written for a while.
 */
@Tag("slow")
class BlockedLogTests extends TwoInstances {

	private static final Duration LEASE = Duration.ofSeconds(2);

	BlockedLogTests(RedisMasters masters) {
		super(masters);
	}

	@Test
	void warningAboutAMasterCostsNoLeaseAndIsWrittenLater() {
		Logger root = (Logger) LoggerFactory.getLogger(Logger.ROOT_LOGGER_NAME);
		BlockedAppender appender = new BlockedAppender();
		appender.start();
		Lease lease = this.one.lock(this.key).lease(LEASE).acquire();
		root.addAppender(appender);
		try {
			this.masters.get(0).hang();
			assertThat(appender.entered).succeedsWithin(Duration.ofSeconds(10));
			soon().during(LEASE.multipliedBy(2)).atMost(LEASE.multipliedBy(4)).until(lease::isValid);
		}
		finally {
			appender.unblocked.complete(null);
			root.detachAppender(appender);
			lease.close();
		}
		soon().untilAsserted(() -> assertThat(appender.messages)
			.anyMatch((message) -> message.contains(this.masters.get(0).address())));
	}

	private static final class BlockedAppender extends AppenderBase<ILoggingEvent> {

		private final CompletableFuture<Void> entered = new CompletableFuture<>();

		private final CompletableFuture<Void> unblocked = new CompletableFuture<>();

		private final List<String> messages = new CopyOnWriteArrayList<>();

		@Override
		protected void append(ILoggingEvent event) {
			this.entered.complete(null);
			this.unblocked.join();
			this.messages.add(event.getFormattedMessage());
		}

	}

}
