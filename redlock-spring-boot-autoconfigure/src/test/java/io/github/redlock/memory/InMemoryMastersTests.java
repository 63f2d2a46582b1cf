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

package io.github.redlock.memory;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;

import io.github.redlock.quorum.master.AcquireReply;
import io.github.redlock.quorum.master.AcquireReply.Busy;
import io.github.redlock.quorum.master.AcquireReply.Granted;
import io.github.redlock.quorum.master.LockNode;
import io.github.redlock.quorum.master.LockRequest;
import io.github.redlock.quorum.master.TimedReply;
import io.github.redlock.quorum.time.Clocks;
import org.assertj.core.api.InstanceOfAssertFactories;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.Timeout.ThreadMode;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * Tests for {@link InMemoryMasters}.
 */
class InMemoryMastersTests {

	private static final Duration LEASE = Duration.ofSeconds(10);

	private final String key = UUID.randomUUID().toString();

	private final LockRequest first = request("first");

	private final LockRequest second = request("second");

	@Test
	void reportTheHolderOfAKeyAndTheRemainingTime() {
		try (InMemoryMasters masters = new InMemoryMasters("lock:", "test")) {
			long proposal = Clocks.system().wallMicros();
			assertThat(acquire(masters, this.first, proposal)).isEqualTo(new Granted(proposal));
			assertThat(acquire(masters, this.first, proposal)).isEqualTo(new Granted(proposal + 1));
			assertThat(acquire(masters, this.second, proposal)).isInstanceOfSatisfying(Busy.class, (busy) -> {
				assertThat(busy.owner()).isEqualTo(this.first.owner());
				assertThat(busy.token()).isEqualTo(proposal + 1);
				assertThat(busy.remaining()).isBetween(Duration.ofSeconds(8), LEASE);
			});
			assertThat(get(node(masters).release(this.second, 0, false))).isFalse();
			assertThat(get(node(masters).release(this.first, 0, false))).isTrue();
			assertThat(acquire(masters, this.second, 1)).isEqualTo(new Granted(proposal + 2));
		}
	}

	@Test
	void issueNoTokenAheadOfTheirClockHoweverFastTheRoundsAre() {
		LockRequest batch = this.first.withTokens(LockRequest.BATCH_SIZE);
		try (InMemoryMasters masters = new InMemoryMasters("lock:", "test")) {
			long time = get(node(masters).inspect(this.key)).time();
			for (int round = 0; round < 10_000; round++) {
				TimedReply granted = get(node(masters).acquire(batch, time));
				node(masters).release(batch, 0, false);
				time = granted.time();
				assertThat(granted.reply().token()).isLessThanOrEqualTo(time);
			}
		}
	}

	@Test
	@Timeout(value = 10, threadMode = ThreadMode.SEPARATE_THREAD)
	void doNotWaitForAProposalThatIsFarAheadOfTheirClock() {
		long tomorrow = Clocks.system().wallMicros() + TimeUnit.DAYS.toMicros(1);
		try (InMemoryMasters masters = new InMemoryMasters("lock:", "test")) {
			assertThat(acquire(masters, this.first, tomorrow)).isEqualTo(new Granted(tomorrow));
		}
	}

	@Test
	void rejectAnAcquireThatArrivesAfterItsRelease() {
		try (InMemoryMasters masters = new InMemoryMasters("lock:", "test")) {
			assertThat(get(node(masters).release(this.first, 1, false))).isFalse();
			assertThat(acquire(masters, this.first, 1)).isEqualTo(new AcquireReply.AlreadyReleased());
			assertThat(acquire(masters, this.first.withTokens(0), 1)).isEqualTo(new AcquireReply.AlreadyReleased());
			assertThat(acquire(masters, this.second, 1)).isInstanceOf(Granted.class);
		}
	}

	@Test
	void rejectEveryRequestThatArrivesAfterItsRelease() {
		try (InMemoryMasters masters = new InMemoryMasters("lock:", "test")) {
			assertThat(acquire(masters, this.first, 1)).isInstanceOf(Granted.class);
			assertThat(get(node(masters).release(this.first, 1, false))).isTrue();
			assertThat(acquire(masters, this.first, 1)).isInstanceOf(Granted.class);
			assertThat(get(node(masters).release(this.first, 2, false))).isTrue();
			assertThat(acquire(masters, this.first.withTokens(0), 1)).isEqualTo(new AcquireReply.AlreadyReleased());
			assertThat(acquire(masters, this.first, 1)).isEqualTo(new AcquireReply.AlreadyReleased());
		}
	}

	@Test
	void storeATokenForTheHolderOnlyAndNeverASmallerOne() {
		try (InMemoryMasters masters = new InMemoryMasters("lock:", "test")) {
			long token = ((Granted) acquire(masters, this.first, Clocks.system().wallMicros())).token();
			assertThat(get(node(masters).confirm(this.first, token - 1))).isFalse();
			assertThat(get(node(masters).confirm(this.second, token + 5))).isFalse();
			assertThat(get(node(masters).confirm(this.first, token + 5))).isTrue();
			assertThat(acquire(masters, this.first, token)).isEqualTo(new Granted(token + 6));
		}
	}

	@Test
	void repairAFreeKeyOnlyForItsOwner() {
		try (InMemoryMasters masters = new InMemoryMasters("lock:", "test")) {
			long token = Clocks.system().wallMicros();
			assertThat(acquire(masters, this.first.withTokens(0), token)).isEqualTo(new Granted(token));
			assertThat(acquire(masters, this.second.withTokens(0), token)).isInstanceOf(Busy.class);
			assertThat(get(node(masters).release(this.first, 0, false))).isTrue();
			assertThat(acquire(masters, this.second, 1)).isEqualTo(new Granted(token + 1));
		}
	}

	@Test
	void announceAReleaseToTheWaitingInstanceUntilItIsClosed() {
		List<String> announced = new ArrayList<>();
		String process = LockRequest.processName(this.key.hashCode(), Duration.ofMillis(100));
		LockRequest waiting = new LockRequest(List.of(this.key), process, LEASE).withTicket(1);
		try (InMemoryMasters masters = new InMemoryMasters("lock:", "test")) {
			try (InMemoryMasters other = new InMemoryMasters("lock:", "test")) {
				node(other).subscribe(waiting.process(), () -> announced.add("subscribed"),
						(key, ahead) -> announced.add(key + " " + ahead));
				acquire(masters, this.first, 1);
				acquire(other, waiting, 1);
				node(masters).release(this.first, 0, false);
			}
			acquire(masters, this.first, 1);
			node(masters).release(this.first, 0, false);
			assertThat(announced).containsExactly("subscribed", this.key + " 0");
		}
	}

	@Test
	void closeAtOnceAndStillRunCallbacks() {
		InMemoryMasters masters = new InMemoryMasters("lock:", "test");
		AtomicInteger ran = new AtomicInteger();
		masters.eventLoop().schedule(ran::incrementAndGet, LEASE);
		masters.eventLoop().schedule(ran::incrementAndGet, Duration.ZERO);
		await().until(() -> ran.get() == 1);
		long begin = System.nanoTime();
		masters.close();
		assertThat(Duration.ofNanos(System.nanoTime() - begin)).isLessThan(Duration.ofSeconds(1));
		masters.eventLoop().schedule(ran::incrementAndGet, Duration.ZERO).cancel();
		AtomicReference<Thread> thread = new AtomicReference<>();
		masters.executor().execute(() -> thread.set(Thread.currentThread()));
		assertThat(thread).hasValue(Thread.currentThread());
		assertThat(ran).hasValue(1);
	}

	@Test
	void forgetOldKeys() {
		long[] now = { 1 };
		LockTable table = new LockTable(() -> now[0], (key, process, ahead) -> {
		});
		for (int i = 0; i < 5000; i++) {
			table.acquire(new LockRequest(List.of("key-" + i), "owner-" + i, LEASE), 1);
			now[0] += Duration.ofMinutes(5).toNanos() / 1000;
		}
		assertThat(table).extracting("tokens").asInstanceOf(InstanceOfAssertFactories.MAP).hasSizeLessThan(1500);
		assertThat(table.token(List.of("key-4999"))).isPositive();
		assertThat(table.locks("")).isEmpty();
	}

	private LockRequest request(String owner) {
		return new LockRequest(List.of(this.key), owner + " of " + this.key, LEASE);
	}

	private static LockNode node(InMemoryMasters masters) {
		return masters.nodes().get(0);
	}

	private static AcquireReply acquire(InMemoryMasters masters, LockRequest request, long proposal) {
		return get(node(masters).acquire(request, proposal)).reply();
	}

	private static <T> T get(CompletionStage<T> stage) {
		return stage.toCompletableFuture().join();
	}

}
