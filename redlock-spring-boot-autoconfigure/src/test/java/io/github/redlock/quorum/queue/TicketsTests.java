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

package io.github.redlock.quorum.queue;

import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests for {@link Tickets} with a clock that is set by the test.
 */
class TicketsTests {

	private long micros = 1000;

	private final Tickets tickets = new Tickets(() -> this.micros);

	@Test
	void increase() {
		assertThat(this.tickets.next()).isEqualTo(1000);
		assertThat(this.tickets.next()).isEqualTo(1001);
		this.micros = 2000;
		assertThat(this.tickets.next()).isEqualTo(2000);
		this.micros = 0;
		assertThat(this.tickets.next()).isEqualTo(2001);
	}

	@Test
	void exceedAllObservedTickets() {
		this.tickets.observe(5000);
		this.tickets.observe(3000);
		assertThat(this.tickets.next()).isEqualTo(5001);
	}

}
