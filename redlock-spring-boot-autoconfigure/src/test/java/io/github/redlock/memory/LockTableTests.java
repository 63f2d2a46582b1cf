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
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.ObjIntConsumer;
import java.util.stream.IntStream;

import io.github.redlock.autoconfigure.MasterProbe;
import io.github.redlock.quorum.master.AcquireReply;
import io.github.redlock.quorum.master.AcquireReply.Busy;
import io.github.redlock.quorum.master.AcquireReply.Granted;
import io.github.redlock.quorum.master.AcquireReply.Reserved;
import io.github.redlock.quorum.master.LockNode;
import io.github.redlock.quorum.master.LockRequest;
import io.github.redlock.redisson.MasterAddress;
import io.github.redlock.redisson.RedissonMasters;
import io.github.redlock.redisson.RedissonSettings;
import io.github.redlock.test.RedisMaster;
import io.github.redlock.test.RedisMasters;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests that {@link LockTable} queues processes by the same rules as a Redis master.
 */
class LockTableTests {

	private static final Duration LEASE = Duration.ofSeconds(10);

	/**
	 * Reservations last this many times longer on the server than in the table, so that
	 * they only expire when a test advances the time.
	 */
	private static final int SLOW_MOTION = 1000;

	private static final int SEQUENCES = 300;

	/** The end of the name of a process for which a free key is reserved for 50 ms. */
	private static final String NEAR = "0032";

	private static final LockRequest BOTH = new LockRequest(List.of("key", "other"), "both----" + NEAR, LEASE)
		.withTicket(10);

	private static final LockRequest OTHER = new LockRequest(List.of("other"), "other---" + NEAR, LEASE).withTicket(20);

	private long micros = 1;

	/** The processes that were notified, with their position in the queue. */
	private final List<String> notified = new ArrayList<>();

	private final LockTable table = new LockTable(() -> this.micros,
			(key, process, ahead) -> this.notified.add(process.substring(0, 8) + " " + ahead));

	@Test
	void grantsAFreeKeyToTheFirstInTheQueue() {
		LockRequest holder = ask("holder", 1);
		LockRequest second = request("second--", 20);
		LockRequest first = request("first---", 10);
		assertThat(acquire(second)).isInstanceOfSatisfying(Busy.class, (busy) -> {
			assertThat(busy.queue().others()).isZero();
			assertThat(busy.queue().lastTicket()).isEqualTo(20);
		});
		assertThat(acquire(first).queue().others()).isOne();
		assertThat(acquire(second).queue().others()).isOne();
		this.table.release(holder, 0, false);
		assertThat(acquire(second)).isInstanceOf(Reserved.class);
		assertThat(acquire(first)).isInstanceOf(Granted.class);
	}

	@Test
	void renewalKeepsTheTokenOfAHeldLock() {
		LockRequest holder = request("holder--", 0).withLease(Duration.ofHours(20));
		long token = acquire(holder).token();
		for (int renewal = 0; renewal < 3; renewal++) {
			this.micros += TimeUnit.HOURS.toMicros(10);
			assertThat(this.table.extend(holder)).isTrue();
		}
		assertThat(this.table.token(holder.keys())).isPositive().isEqualTo(token);
	}

	@Test
	void waiterThatMissesItsTurnLosesItsPlaceUntilItAsksAgain() {
		LockRequest holder = ask("holder", 1);
		LockRequest first = ask("first---", 10);
		LockRequest second = ask("second--", 20);
		this.table.release(holder, 0, false);
		assertThat(acquire(second)).isInstanceOf(Reserved.class);
		this.micros += TimeUnit.MILLISECONDS.toMicros(50);
		assertThat(acquire(second)).isInstanceOf(Granted.class);
		assertThat(acquire(first).queue().others()).isZero();
		this.table.release(second, 0, false);
		assertThat(acquire(request("third---", 30))).isInstanceOf(Reserved.class);
		assertThat(acquire(first)).isInstanceOf(Granted.class);
	}

	@Test
	void distantWaiterHasItsOwnTimeToClaimTheKey() {
		LockRequest holder = ask("holder", 1);
		String process = LockRequest.processName(1, Duration.ofSeconds(1));
		LockRequest distant = new LockRequest(List.of("key"), process, LEASE).withTicket(10);
		acquire(distant);
		this.table.release(holder, 0, false);
		LockRequest near = ask("near----", 20);
		this.micros += TimeUnit.MILLISECONDS.toMicros(999);
		assertThat(acquire(near)).isInstanceOf(Reserved.class);
		assertThat(acquire(distant)).isInstanceOf(Granted.class);
	}

	@Test
	void notifiesTheProcessThatReplacesOneThatHasMissedItsTurn() {
		LockRequest holder = ask("holder", 1);
		ask("first---", 10);
		ask("second--", 20);
		this.table.release(holder, 0, false);
		ask("third---", 30);
		this.notified.clear();
		this.micros += TimeUnit.MILLISECONDS.toMicros(50);
		ask("third---", 30);
		assertThat(this.notified).containsExactly("second-- 0");
	}

	@Test
	void evictionSummonsOnlyThoseAheadOfTheRequestAndEachOfThemOnce() {
		LockRequest holder = ask("holder", 1);
		IntStream.range(0, 6).forEach((position) -> ask("waiter-" + position, 10 + position));
		this.table.release(holder, 0, false);
		ask("waiter-3", 13);
		this.notified.clear();
		this.micros += TimeUnit.MILLISECONDS.toMicros(50);
		ask("waiter-3", 13);
		ask("waiter-5", 15);
		assertThat(this.notified).containsExactly("waiter-1 0", "waiter-2 0");
	}

	@Test
	void doesNotWaitLongForManyCrashedProcesses() {
		LockRequest holder = ask("holder", 1);
		for (int i = 0; i < 20; i++) {
			ask("dead--%02d".formatted(i), 10 + i);
		}
		LockRequest alive = ask("alive---", 100);
		this.table.release(holder, 0, false);
		long start = this.micros;
		while (acquire(alive) instanceof Reserved) {
			this.micros += 1000;
		}
		assertThat(this.micros - start).isLessThan(TimeUnit.MILLISECONDS.toMicros(150));
	}

	@ParameterizedTest
	@ValueSource(ints = { 1, 4, 20, 40 })
	void waiterBehindCrashedProcessesHasItsWholeTimeToAnswer(int crashed) {
		LockRequest holder = ask("holder", 1);
		IntStream.range(0, crashed).forEach((i) -> ask("dead--%02d".formatted(i), 10 + i));
		LockRequest distant = ask("distant-", 100);
		LockRequest near = ask("near----", 200);
		this.table.release(holder, 0, false);
		while (!this.notified.contains("distant- 0")) {
			this.micros += 1000;
			assertThat(acquire(near)).isInstanceOf(Reserved.class);
		}
		for (int millis = 1; millis < 50; millis++) {
			this.micros += 1000;
			assertThat(acquire(near)).isInstanceOf(Reserved.class);
		}
		this.micros += 999;
		acquire(distant);
		this.micros += 1;
		assertThat(acquire(distant)).isInstanceOf(Granted.class);
	}

	@Test
	void doesNotReserveTheKeyForAWaiterThatHasLeft() {
		LockRequest holder = ask("holder", 1);
		LockRequest first = ask("first---", 10);
		this.table.release(first, 0, false);
		acquire(first.withTicket(30));
		this.table.release(first, 0, false);
		this.table.release(holder, 0, false);
		assertThat(acquire(request("second--", 40))).isInstanceOf(Reserved.class);
		this.notified.clear();
		this.table.release(first.withTicket(30), 0, false);
		assertThat(this.notified).containsExactly("second-- 0");
		assertThat(acquire(request("second--", 40))).isInstanceOf(Granted.class);
	}

	@Test
	void freeKeyStaysReservedForAWaiterThatStillNeedsAnotherOne() {
		LockRequest holder = ask("holder", 1);
		for (int i = 0; i < 3; i++) {
			assertThat(acquire(BOTH)).isInstanceOf(Busy.class);
			this.micros += TimeUnit.SECONDS.toMicros(1);
			assertThat(acquire(OTHER)).isInstanceOfSatisfying(Reserved.class,
					(reserved) -> assertThat(reserved.remaining()).isNull());
		}
		this.table.release(holder, 0, false);
		assertThat(acquire(BOTH)).isInstanceOf(Granted.class);
	}

	@Test
	void acquireThatArrivesAfterItsReleaseDoesNotQueue() {
		LockRequest late = request("late----", 10);
		this.table.release(late, 1, false);
		assertThat(acquire(late)).isInstanceOf(AcquireReply.AlreadyReleased.class);
		assertThat(acquire(request("second--", 20))).isInstanceOf(Granted.class);
	}

	@Test
	void notifiesTheFirstEightInTheQueueOfARelease() {
		LockRequest holder = ask("holder", 1);
		for (int position = 9; position >= 0; position--) {
			ask("waiter-" + position, 10 + position);
		}
		assertThat(this.notified).isEmpty();
		this.table.release(holder, 0, false);
		assertThat(this.notified).hasSize(8).startsWith("waiter-0 0", "waiter-1 1").endsWith("waiter-7 7");
	}

	@Test
	void processThatLosesASplitVoteKeepsItsPlace() {
		LockRequest early = ask("early---", 10);
		ask("late----", 20);
		this.table.release(early, 0, true);
		assertThat(this.notified).isEmpty();
		assertThat(acquire(request("late----", 20))).isInstanceOf(Reserved.class);
		assertThat(acquire(request("early---", 10))).isInstanceOf(Granted.class);
	}

	@Test
	void notifiesTheFirstInTheQueueOfALostSplitVote() {
		LockRequest late = ask("late----", 20);
		ask("third---", 30);
		ask("early---", 10);
		this.table.release(late, 0, true);
		assertThat(this.notified).containsExactly("early--- 0");
	}

	@Test
	void formerHolderEntersTheQueueBehindThoseThatWait() {
		LockRequest holder = ask("holder--", 1);
		ask("first---", 10);
		ask("second--", 20);
		this.table.release(holder, 0, false);
		assertThat(acquire(holder.withTicket(30))).isInstanceOf(Reserved.class);
		assertThat(this.table.waiting("key")).containsExactly("first---" + NEAR, "second--" + NEAR, "holder--" + NEAR);
	}

	@Test
	void waiterForSeveralKeysLosesAFreeOneIfItStopsAsking() {
		ask("holder", 1);
		acquire(BOTH);
		assertThat(acquire(OTHER)).isInstanceOf(Reserved.class);
		this.micros += TimeUnit.MILLISECONDS.toMicros(1050);
		assertThat(acquire(OTHER)).isInstanceOf(Reserved.class);
		assertThat(this.notified).containsExactly("both---- 0");
		this.micros += TimeUnit.MILLISECONDS.toMicros(50);
		assertThat(acquire(OTHER)).isInstanceOf(Granted.class);
		assertThat(this.table.waiting("key")).containsExactly(BOTH.process());
	}

	@Test
	void forgetsTheQueuesThatAWaiterLeavesEmpty() {
		ask("holder", 1);
		acquire(BOTH);
		this.table.release(BOTH, 0, false);
		assertThat(this.table).extracting("queues").isEqualTo(Map.of());
	}

	private LockRequest ask(String owner, long ticket) {
		LockRequest request = request(owner, ticket);
		acquire(request);
		return request;
	}

	private AcquireReply acquire(LockRequest request) {
		return this.table.acquire(request, 1);
	}

	private static LockRequest request(String owner, long ticket) {
		return new LockRequest(List.of("key"), owner + NEAR, LEASE).withTicket(ticket);
	}

	@Test
	void repliesAndAnnouncesLikeTheScript() {
		try (RedisMasters redis = RedisMasters.start(1); RedissonMasters scripts = scripts(redis.get(0))) {
			LockNode master = scripts.nodes().get(0);
			MasterProbe probe = MasterProbe.of(redis.get(0));
			Queue<String> announced = new ConcurrentLinkedQueue<>();
			for (String process : Sequence.PROCESSES) {
				subscribe(master, Sequence.slowed(process),
						(key, ahead) -> announced.add(key + " " + process + " " + ahead));
			}
			for (int seed = 0; seed < SEQUENCES; seed++) {
				Sequence sequence = new Sequence(seed, master, probe);
				sequence.compare();
				Awaitility.await()
					.pollInterval(Duration.ofMillis(1))
					.untilAsserted(() -> assertThat(announced).containsExactlyInAnyOrderElementsOf(sequence.announced));
				announced.clear();
			}
		}
	}

	@ParameterizedTest
	@ValueSource(booleans = { false, true })
	void scriptsNotifyTheSameProcesses(boolean broken) {
		try (RedisMasters redis = RedisMasters.start(1); RedissonMasters scripts = scripts(redis.get(0))) {
			LockNode master = scripts.nodes().get(0);
			Queue<String> announced = new ConcurrentLinkedQueue<>();
			LockRequest holder = ask("holder", 1);
			await(master.acquire(holder, 1));
			for (int i = 0; i < 10; i++) {
				String process = "waiter-" + i;
				subscribe(master, process + NEAR, (key, ahead) -> announced.add(process + " " + ahead));
				await(master.acquire(ask(process, 10 + i), 1));
			}
			this.table.release(holder, 0, false);
			await(broken ? master.breakLock("key", List.of(holder.owner())) : master.release(holder, 0, false));
			Awaitility.await()
				.untilAsserted(() -> assertThat(announced).containsExactlyInAnyOrderElementsOf(this.notified));
		}
	}

	@Test
	void findsNoLockToBreakOnceItHasExpired() {
		LockRequest holder = ask("holder", 1);
		this.micros += TimeUnit.MICROSECONDS.convert(LEASE);
		assertThat(this.table.breakLock("key", List.of(holder.owner()))).isFalse();
	}

	@Test
	void lateBreakSparesALaterHolder() {
		try (RedisMasters redis = RedisMasters.start(1); RedissonMasters scripts = scripts(redis.get(0))) {
			LockNode master = scripts.nodes().get(0);
			LockRequest later = ask("later", 1);
			await(master.acquire(later, 1));
			List<String> earlier = List.of("earlier", later.owner().substring(1), "unknown");
			assertThat(await(master.breakLock("key", earlier))).isEqualTo(this.table.breakLock("key", earlier))
				.isFalse();
			List<String> both = List.of("earlier", later.owner());
			assertThat(await(master.breakLock("key", both))).isEqualTo(this.table.breakLock("key", both)).isTrue();
		}
	}

	@Test
	void forgetsExpiredTombstonesOfASingleKey() {
		for (int i = 0; i < 5000; i++) {
			this.table.release(ask("owner" + i, 0), LockNode.ALWAYS_TOMBSTONE, false);
			this.micros += TimeUnit.MICROSECONDS.convert(LEASE);
		}
		assertThat(this.table.size()).isLessThan(2000);
	}

	@Test
	void scriptRemovesAProcessThatHasStoppedAskingAndLeavesNoQueueBehind() {
		try (RedisMasters redis = RedisMasters.start(1); RedissonMasters scripts = scripts(redis.get(0))) {
			LockNode master = scripts.nodes().get(0);
			MasterProbe probe = MasterProbe.of(redis.get(0));
			LockRequest holder = request("holder", 1);
			LockRequest alive = request("alive---", 20);
			await(master.acquire(holder, 1));
			await(master.acquire(request("crashed-", 10), 1));
			assertThat(await(master.acquire(alive, 1)).reply().queue().others()).isOne();
			probe.command("ZINCRBY", "redlock:deadline:lock:key", "-11000000", "crashed-" + NEAR);
			assertThat(await(master.acquire(alive, 1)).reply().queue().others()).isZero();
			await(master.release(holder, 0, false));
			assertThat(await(master.acquire(alive, 1)).reply()).isInstanceOf(Granted.class);
			assertThat(probe.command("EXISTS", "redlock:queue:lock:key", "redlock:deadline:lock:key")).isEqualTo(":0");
		}
	}

	@Test
	void scriptRemovesACrashedProcessThatAHandOverHasLeftBehind() {
		try (RedisMasters redis = RedisMasters.start(1); RedissonMasters scripts = scripts(redis.get(0))) {
			LockNode master = scripts.nodes().get(0);
			MasterProbe probe = MasterProbe.of(redis.get(0));
			LockRequest holder = request("holder", 1);
			LockRequest first = request("first---", 10);
			await(master.acquire(holder, 1));
			await(master.acquire(first, 1));
			await(master.acquire(request("crashed-", 20), 1));
			probe.command("ZINCRBY", "redlock:deadline:lock:key", "-11000000", "crashed-" + NEAR);
			await(master.release(holder, 0, false));
			assertThat(await(master.acquire(first, 1)).reply()).isInstanceOf(Granted.class);
			await(master.release(first, 0, false));
			assertThat(await(master.acquire(request("next----", 30), 1)).reply()).isInstanceOf(Granted.class);
			assertThat(probe.command("EXISTS", "redlock:queue:lock:key", "redlock:deadline:lock:key")).isEqualTo(":0");
		}
	}

	@Test
	void scriptEvictsABlockedProcessThatHasCrashedAlthoughTheClockWasSetBack() {
		try (RedisMasters redis = RedisMasters.start(1); RedissonMasters scripts = scripts(redis.get(0))) {
			LockNode master = scripts.nodes().get(0);
			MasterProbe probe = MasterProbe.of(redis.get(0));
			await(master.acquire(request("holder", 1), 1));
			await(master.acquire(BOTH, 1));
			String hour = Long.toString(TimeUnit.HOURS.toMillis(1));
			assertThat(probe.command("PEXPIRE", "redlock:blocked:lock:other:" + BOTH.process(), hour)).isEqualTo(":1");
			probe.command("ZINCRBY", "redlock:deadline:lock:other", hour + "000", BOTH.process());
			Awaitility.await().until(() -> await(master.acquire(OTHER, 1)).reply() instanceof Granted);
		}
	}

	@Test
	void scriptKeepsAProcessWaitingIfTheMemoryIsFull() {
		try (RedisMasters redis = RedisMasters.start(1); RedissonMasters scripts = scripts(redis.get(0))) {
			LockNode master = scripts.nodes().get(0);
			LockRequest waiter = request("waiter--", 10);
			await(master.acquire(request("holder", 1), 1));
			await(master.acquire(waiter, 1));
			MasterProbe.of(redis.get(0)).command("CONFIG", "SET", "maxmemory", "1");
			assertThat(await(master.acquire(waiter, 1)).reply()).isInstanceOf(Busy.class);
		}
	}

	private static RedissonMasters scripts(RedisMaster master) {
		return new RedissonMasters(List.of(new MasterAddress(master.address(), master.address(), null, null, 0)),
				new RedissonSettings("lock:", Duration.ofSeconds(5), Duration.ofHours(1), Duration.ofMinutes(1),
						Duration.ofSeconds(25), false, "test"));
	}

	private static void subscribe(LockNode master, String process, ObjIntConsumer<String> listener) {
		CompletableFuture<Void> subscribed = new CompletableFuture<>();
		master.subscribe(process, () -> subscribed.complete(null), listener);
		await(subscribed);
	}

	private static <T> T await(CompletionStage<T> stage) {
		return stage.toCompletableFuture().orTimeout(10, TimeUnit.SECONDS).join();
	}

	/**
	 * Random steps of a few processes on one or two keys.
	 */
	private static final class Sequence {

		private static final int STEPS = 40;

		private static final List<String> PROCESSES = IntStream.range(0, 4)
			.mapToObj((i) -> LockRequest.processName(i, Duration.ofMillis((i == 0) ? 30 : 50)))
			.toList();

		/** A reservation of 50 ms expires after three ticks, one of 30 ms after two. */
		private static final long TICK_MICROS = 20_000;

		/** Ends the reservation of a blocked process, which outlasts all short ticks. */
		private static final long LONG_TICK_MICROS = 1_100_000;

		/** Ages the deadlines of summoned processes. Others outlast any sequence. */
		private static final String AGE_RESERVATIONS = """
				local time = redis.call('time')
				for _, key in ipairs(KEYS) do
				  for _, process in ipairs(redis.call('zrange', key, 0, -1)) do
				    local left = redis.call('zscore', key, process) - time[1] * 1000000 - time[2]
				    if left <= tonumber(string.sub(process, 9), 16) * 1000 then
				      redis.call('zincrby', key, -ARGV[1], process)
				    end
				  end
				end
				return 1""";

		private final Random random;

		private final String name;

		private final LockNode master;

		private final MasterProbe probe;

		private final List<String> announced = new ArrayList<>();

		private long micros = 1;

		private final LockTable table = new LockTable(() -> this.micros,
				(key, process, ahead) -> this.announced.add(key + " " + process + " " + ahead));

		private final List<LockRequest> granted = new ArrayList<>();

		private final Map<String, Integer> tickets = new HashMap<>();

		private int owners;

		private String last = "";

		Sequence(int seed, LockNode master, MasterProbe probe) {
			this.random = new Random(seed);
			this.name = "sequence-" + seed + "-";
			this.master = master;
			this.probe = probe;
		}

		void compare() {
			List<String> steps = new ArrayList<>();
			for (int i = 0; i < STEPS; i++) {
				if (this.random.nextInt(3) == 0) {
					long tick = (this.random.nextInt(8) == 0) ? LONG_TICK_MICROS : TICK_MICROS;
					advance(tick);
					steps.add(tick + " us later");
				}
				LockRequest request = request();
				String expected = step(request);
				steps.add(request + ": " + this.last);
				assertThat(this.last).as(() -> String.join("\n", steps)).isEqualTo(expected);
			}
		}

		private void advance(long tick) {
			this.micros += tick;
			for (String lock : List.of("lock:" + this.name + "a", "lock:" + this.name + "b")) {
				String micros = Long.toString(tick * SLOW_MOTION);
				assertThat(this.probe.command("EVAL", AGE_RESERVATIONS, "1", "redlock:deadline:" + lock, micros))
					.isEqualTo(":1");
				if (tick == LONG_TICK_MICROS) {
					PROCESSES
						.forEach((each) -> this.probe.command("DEL", "redlock:blocked:" + lock + ":" + slowed(each)));
				}
			}
		}

		private LockRequest request() {
			String process = PROCESSES.get(this.random.nextInt(PROCESSES.size()));
			List<String> keys = switch (this.random.nextInt(5)) {
				case 0 -> List.of(this.name + "a", this.name + "b");
				case 1 -> List.of(this.name + "b");
				default -> List.of(this.name + "a");
			};
			// as in the engine, a process usually asks again with the same ticket
			int ticket = this.tickets.merge(process, 1 + this.random.nextInt(50),
					(former, another) -> (this.random.nextInt(3) == 0) ? another : former);
			return new LockRequest(keys, process + "-" + this.owners++, LEASE).withTicket(ticket);
		}

		private String step(LockRequest request) {
			if (!this.granted.isEmpty() && this.random.nextInt(3) == 0) {
				LockRequest held = this.granted.remove(0);
				boolean waiting = this.random.nextBoolean();
				this.last = "released " + await(this.master.release(slowed(held), 0, waiting));
				return "released " + this.table.release(held, 0, waiting);
			}
			if (this.random.nextInt(6) == 0) {
				await(this.master.release(slowed(request), 0, false));
				this.table.release(request, 0, false);
				this.last = "left";
				return "left";
			}
			if (this.random.nextInt(8) == 0) {
				// the release of a lost round overtakes its request
				await(this.master.release(slowed(request), 1, true));
				this.table.release(request, 1, true);
			}
			return acquire(request);
		}

		private String acquire(LockRequest request) {
			this.last = describe(await(this.master.acquire(slowed(request), 1)).reply());
			String expected = describe(this.table.acquire(request, 1));
			if (expected.startsWith("granted")) {
				this.granted.add(request);
			}
			return expected;
		}

		private static LockRequest slowed(LockRequest request) {
			String owner = request.owner().replace(request.process(), slowed(request.process()));
			return new LockRequest(request.keys(), owner, request.lease(), request.ticket(), request.tokens());
		}

		private static String slowed(String process) {
			return LockRequest.processName(PROCESSES.indexOf(process),
					LockRequest.reservationOf(process).multipliedBy(SLOW_MOTION));
		}

		private static String describe(AcquireReply reply) {
			String queue = " beside " + reply.queue().others() + ", up to " + reply.queue().lastTicket();
			if (reply instanceof Busy busy) {
				return "key " + busy.keyIndex() + " held by " + busy.owner().substring(busy.owner().indexOf('-'))
						+ queue;
			}
			return ((reply instanceof Granted) ? "granted" : reply.toString()) + queue;
		}

	}

}
