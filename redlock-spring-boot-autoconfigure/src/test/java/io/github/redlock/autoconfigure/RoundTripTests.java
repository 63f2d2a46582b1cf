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

import java.security.SecureRandom;
import java.time.Duration;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

import io.github.redlock.Lease;
import io.github.redlock.RedLockClient;
import io.github.redlock.quorum.LockOptions;
import io.github.redlock.quorum.QuorumLocks;
import io.github.redlock.quorum.QuorumObserver;
import io.github.redlock.quorum.QuorumRedLockClient;
import io.github.redlock.quorum.master.AcquireReply;
import io.github.redlock.quorum.master.ErrorReplyException;
import io.github.redlock.quorum.master.LockNode;
import io.github.redlock.quorum.master.LockRequest;
import io.github.redlock.quorum.master.TimedReply;
import io.github.redlock.quorum.round.QuorumSettings;
import io.github.redlock.quorum.time.Clocks;
import io.github.redlock.redisson.MasterAddress;
import io.github.redlock.redisson.RedissonMasters;
import io.github.redlock.redisson.RedissonSettings;
import io.github.redlock.test.EmbeddedRedLock;
import io.github.redlock.test.RedisMasters;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * Tests for the number of requests that a lease and its token cost.
 */
@EmbeddedRedLock
class RoundTripTests {

	private static final Duration SECOND = Duration.ofSeconds(1);

	private static final int TO_AWAIT_ALL = 1;

	private final RedisMasters masters;

	RoundTripTests(RedisMasters masters) {
		this.masters = masters;
	}

	@BeforeEach
	void install() {
		try (TestApplication application = new TestApplication(this.masters.nodes())) {
			application.redLock().lock("warm-up").acquire().close();
		}
	}

	@Test
	void acquiresInOneRoundTripAndReleasesInAnother() {
		ApplicationContextRunner application = new ApplicationContextRunner()
			.withConfiguration(AutoConfigurations.of(RedLockAutoConfiguration.class))
			.withPropertyValues("redlock.nodes=" + this.masters.nodes(), "redlock.node-timeout=5s",
					"redlock.connect-timeout=10s");
		application.run((context) -> {
			RedLockClient redLock = context.getBean(RedLockClient.class);
			redLock.lock("warm-up").acquire().close();
			MasterProbe.awaitAll(context.getBean(QuorumLocks.class));
			long[] before = scripts();
			long start = System.nanoTime();
			int leases = 50;
			for (int i = 0; i < leases; i++) {
				try (Lease lease = redLock.lock("one", "two").acquire()) {
					assertThat(lease.token()).isPositive();
				}
			}
			MasterProbe.awaitAll(context.getBean(QuorumLocks.class));
			long[] after = scripts();
			// they are sent twice a second
			long checks = 5 + 2 * Duration.ofNanos(System.nanoTime() - start).toSeconds();
			for (int i = 0; i < after.length; i++) {
				// fewer if requests to a slow master travel together
				assertThat(after[i] - before[i] - TO_AWAIT_ALL).isBetween(1L, 2L * leases + checks);
			}
		});
	}

	@Test
	void batchedOperationsFailSeparately() {
		MasterProbe master = MasterProbe.of(this.masters.get(0));
		master.command("SET", "redlock:token:lock:broken", "no number");
		master.command("ACL", "SETUSER", "default", "resetkeys", "~redlock:*", "~lock:", "~lock:allowed",
				"~lock:broken");
		try (RedissonMasters connections = connect(2)) {
			LockNode node = connections.nodes().get(0);
			long before = scripts()[0];
			Map<String, CompletableFuture<AcquireReply>> replies = acquireTogether(node, "broken", "allowed");
			assertThat(replies.get("allowed")).succeedsWithin(SECOND).isInstanceOf(AcquireReply.Granted.class);
			assertThat(replies.get("broken")).failsWithin(SECOND)
				.withThrowableOfType(ExecutionException.class)
				.withCauseInstanceOf(ErrorReplyException.class);
			assertThat(scripts()[0] - before).isOne();
			replies = acquireTogether(node, "forbidden", "allowed");
			assertThat(replies.get("allowed")).succeedsWithin(SECOND).isInstanceOf(AcquireReply.Granted.class);
			assertThat(replies.get("forbidden")).failsWithin(SECOND)
				.withThrowableOfType(ExecutionException.class)
				.withMessageContaining("NOPERM");
		}
		finally {
			master.command("ACL", "SETUSER", "default", "allkeys");
			master.command("DEL", "redlock:token:lock:broken");
			master.command("DEL", "lock:allowed");
		}
	}

	private static Map<String, CompletableFuture<AcquireReply>> acquireTogether(LockNode node, String... keys) {
		Map<String, CompletableFuture<AcquireReply>> replies = new LinkedHashMap<>();
		node.sendTogether(() -> {
			for (String key : keys) {
				LockRequest request = new LockRequest(List.of(key), "owner", SECOND);
				replies.put(key, node.acquire(request, 1).thenApply(TimedReply::reply).toCompletableFuture());
			}
		});
		return replies;
	}

	@Test
	void differingTokensCostOneMoreRoundTrip() {
		try (Client client = new Client(Duration.ZERO, 0)) {
			client.redLock.lock("warm-up").acquire().close();
			// occasionally, a regular check of the masters is counted, too
			await().untilAsserted(() -> assertThat(scriptsForDifferentTokens(client)).containsExactly(0, 3, 3));
		}
	}

	private long[] scriptsForDifferentTokens(Client client) {
		long ahead = Clocks.system().wallMicros() + 3_000_000;
		MasterProbe.of(this.masters.get(1)).command("SET", "redlock:token:lock:skewed", Long.toString(ahead));
		MasterProbe.of(this.masters.get(2)).command("DEL", "redlock:token:lock:skewed");
		long[] scripts = scripts();
		try (Lease lease = client.redLock.lock("skewed").acquire()) {
			assertThat(lease.token()).isEqualTo(ahead + 1);
			assertThat(stored(1, "skewed")).isEqualTo(stored(2, "skewed")).isEqualTo(ahead + LockRequest.BATCH_SIZE);
		}
		MasterProbe.awaitAll(client.locks);
		long[] after = scripts();
		Arrays.setAll(scripts, (i) -> after[i] - scripts[i] - ((i > 0) ? TO_AWAIT_ALL : 0));
		return scripts;
	}

	@Test
	void proposesALargerTokenThanTheHoldersEvenIfItsClockIsBehind() {
		try (Client ahead = new Client(Duration.ofSeconds(4), 2);
				Client behind = new Client(Duration.ofMinutes(-1), 0);
				Lease lease = ahead.redLock.lock("refused").acquire()) {
			CompletableFuture<Lease> refused = behind.redLock.lock("refused").acquireAsync();
			await().until(() -> stored(2, "refused") > lease.token());
			refused.cancel(true);
		}
	}

	private long stored(int master, String key) {
		String token = MasterProbe.of(this.masters.get(master)).command("GET", "redlock:token:lock:" + key);
		return token.isEmpty() ? 0 : Long.parseLong(token);
	}

	private long[] scripts() {
		long[] calls = new long[this.masters.size()];
		for (int i = 0; i < calls.length; i++) {
			String statistics = MasterProbe.of(this.masters.get(i)).command("INFO", "commandstats");
			Matcher matcher = Pattern.compile("cmdstat_eval(?:sha)?:calls=(\\d+)").matcher(statistics);
			while (matcher.find()) {
				calls[i] += Long.parseLong(matcher.group(1));
			}
		}
		return calls;
	}

	private RedissonMasters connect(int unreachable) {
		List<MasterAddress> addresses = IntStream.range(0, 3)
			.mapToObj((i) -> (i != unreachable) ? this.masters.get(i).address() : "redis://127.0.0.1:1")
			.map((url) -> new MasterAddress(url, url, null, null, 0))
			.toList();
		return new RedissonMasters(addresses, new RedissonSettings("lock:", Duration.ofSeconds(9), Duration.ofHours(1),
				SECOND, SECOND, false, "test"));
	}

	/**
	 * A process with a wrong clock that cannot reach one of the masters.
	 */
	private final class Client implements AutoCloseable {

		private final RedissonMasters connections;

		private final QuorumLocks locks;

		private final RedLockClient redLock;

		Client(Duration ahead, int unreachable) {
			this.connections = connect(unreachable);
			QuorumSettings settings = new QuorumSettings(SECOND, Duration.ofMillis(5), Duration.ofMillis(100),
					Duration.ofMinutes(1));
			this.locks = new QuorumLocks(this.connections.nodes(), settings, clocks(ahead),
					this.connections.eventLoop(), new SecureRandom(), this.connections.executor(), List.of(),
					QuorumObserver.NONE);
			this.redLock = new QuorumRedLockClient(this.locks,
					new LockOptions(Duration.ofSeconds(30), Duration.ofSeconds(5)));
		}

		private static Clocks clocks(Duration ahead) {
			Clocks right = Clocks.system();
			return new Clocks() {

				@Override
				public long nanoTime() {
					return right.nanoTime();
				}

				@Override
				public long wallMicros() {
					return right.wallMicros() + ahead.toNanos() / 1000;
				}

			};
		}

		@Override
		public void close() {
			this.locks.close();
			this.connections.close();
		}

	}

}
