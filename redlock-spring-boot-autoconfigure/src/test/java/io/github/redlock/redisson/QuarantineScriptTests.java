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

package io.github.redlock.redisson;

import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;

import io.github.redlock.autoconfigure.MasterProbe;
import io.github.redlock.quorum.master.AcquireReply;
import io.github.redlock.quorum.master.AcquireReply.Recovering;
import io.github.redlock.quorum.master.LockNode;
import io.github.redlock.test.RedisMasters;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests for the two ends of a quarantine on a real master, if the time on which the
 * masters agree is outdated when a request arrives.
 */
class QuarantineScriptTests {

	private static final Duration QUARANTINE = Duration.ofMinutes(1);

	private static final Duration HOUR = Duration.ofHours(1);

	private final RedisMasters servers = RedisMasters.start(1);

	private final MasterProbe probe = MasterProbe.of(this.servers.get(0));

	private final RedissonMasters masters = new RedissonMasters(
			List.of(new MasterAddress(this.servers.get(0).address(), this.servers.get(0).address(), null, null, 0)),
			new RedissonSettings("lock:", Duration.ofSeconds(5), HOUR, QUARANTINE, QUARANTINE, false, "test"));

	private final LockNode node = this.masters.nodes().get(0);

	@BeforeEach
	void loseData() {
		this.probe.command("SET", "redlock:member", "former");
	}

	@AfterEach
	void close() {
		this.masters.close();
		this.servers.close();
	}

	@Test
	void outdatedTimeDoesNotEndAQuarantineThatIsOverByTheOwnClock() {
		beginQuarantine(Duration.ZERO);
		endByOwnClock();
		inspect(HOUR.negated());
		assertMostOfTheQuarantineIsLeft();
	}

	@Test
	void currentTimeCorrectsAnEndThatWasComputedFromAnOutdatedOne() {
		beginQuarantine(HOUR.negated());
		inspect(Duration.ZERO);
		endByOwnClock();
		assertMostOfTheQuarantineIsLeft();
	}

	@Test
	void endMovesCloserIfAllClocksWereSetBack() {
		beginQuarantine(HOUR);
		endByOwnClock();
		assertMostOfTheQuarantineIsLeft();
		assertThat(inspect(QUARANTINE.plusSeconds(1))).isNotInstanceOf(Recovering.class);
	}

	@Test
	void reportsAtMostAWholeQuarantineToACallerWithAnOutdatedTime() {
		beginQuarantine(Duration.ZERO);
		assertThat(inspect(HOUR.negated())).isInstanceOfSatisfying(Recovering.class,
				(reply) -> assertThat(reply.remaining()).isEqualTo(QUARANTINE));
	}

	private void beginQuarantine(Duration error) {
		this.node.setAgreedTime(() -> timeWith(error));
		assertThat(this.node.quarantine(HOUR)).succeedsWithin(Duration.ofSeconds(10)).isEqualTo(true);
	}

	// has the same effect as a step forward of the master's clock
	private void endByOwnClock() {
		String[] recovery = this.probe.command("GET", "redlock:recovery").split(" ");
		recovery[1] = "1";
		this.probe.command("SET", "redlock:recovery", String.join(" ", recovery));
	}

	private void assertMostOfTheQuarantineIsLeft() {
		assertThat(inspect(Duration.ZERO)).isInstanceOfSatisfying(Recovering.class,
				(reply) -> assertThat(reply.remaining()).isBetween(QUARANTINE.dividedBy(2), QUARANTINE));
	}

	private AcquireReply inspect(Duration error) {
		this.node.setAgreedTime(() -> timeWith(error));
		return this.node.inspect("key").toCompletableFuture().join().reply();
	}

	private static long timeWith(Duration error) {
		return ChronoUnit.MICROS.between(Instant.EPOCH, Instant.now().plus(error));
	}

}
