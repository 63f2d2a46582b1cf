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

import java.time.Duration;
import java.util.Queue;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.Stream;

import io.github.redlock.Lease;
import io.github.redlock.LockBusyException;
import io.github.redlock.RedLockClient;
import io.github.redlock.RedLockClient.LockSpec;
import io.github.redlock.RedLockEvent;
import io.github.redlock.quorum.QuorumLocks;
import io.github.redlock.test.EmbeddedRedLock;
import io.github.redlock.test.RedisMasters;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.redisson.Redisson;
import org.redisson.api.RedissonClient;
import org.redisson.client.codec.StringCodec;
import org.redisson.config.Config;

import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.logging.LogLevel;
import org.springframework.boot.logging.LoggingSystem;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.event.EventListener;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.awaitility.Awaitility.await;

/**
 * Tests that waiting callers are shown which instance holds a lock.
 */
@EmbeddedRedLock
@ExtendWith(OutputCaptureExtension.class)
class HolderNameTests {

	private final RedisMasters masters;

	private final ApplicationContextRunner runner;

	HolderNameTests(RedisMasters masters) {
		this.masters = masters;
		this.runner = new ApplicationContextRunner()
			.withConfiguration(AutoConfigurations.of(RedLockAutoConfiguration.class))
			.withBean(Recorder.class)
			.withPropertyValues("redlock.nodes=" + masters.nodes(), "redlock.node-timeout=1s",
					"redlock.connect-timeout=10s");
	}

	@ParameterizedTest
	@ValueSource(strings = { "redis", "local" })
	void exceptionAndEventNameTheHolder(String mode) {
		ApplicationContextRunner runner = this.runner.withPropertyValues("redlock.mode=" + mode);
		runner.withPropertyValues("redlock.instance-name=billing@node-7").run((holder) -> {
			try (Lease lease = holder.getBean(RedLockClient.class).lock("orders:42").acquire()) {
				lease.renew();
				runner.run((context) -> {
					RedLockClient redLock = context.getBean(RedLockClient.class);
					assertThatExceptionOfType(LockBusyException.class)
						.isThrownBy(() -> redLock.lock("orders:42").waitFor(Duration.ZERO).acquire())
						.withMessageMatching(
								"The lock on \\[orders:42] is held by billing@node-7 for another (2\\d|30)\\d{3} ms; "
										+ "other instances waiting: 0; " + "gave up after \\d+ ms and \\d+ rounds?")
						.satisfies((busy) -> assertThat(busy.getHolder()).isEqualTo("billing@node-7"));
					assertThat(context.getBean(Recorder.class).events).singleElement()
						.isInstanceOfSatisfying(RedLockEvent.Busy.class, (event) -> {
							assertThat(event.keys()).isEqualTo(lease.keys());
							assertThat(event.holder()).isEqualTo("billing@node-7");
							assertThat(event.remaining()).isBetween(Duration.ofSeconds(15), Duration.ofSeconds(31));
							assertThat(event.othersWaiting()).isZero();
						});
				});
			}
		});
	}

	@Test
	void namesTheHolderToEachOfManySimultaneousAttempts() {
		this.runner.withPropertyValues("redlock.instance-name=billing@node-7").run((holder) -> {
			try (Lease lease = holder.getBean(RedLockClient.class).lock("orders:many").acquire()) {
				this.runner.run((context) -> {
					LockSpec once = context.getBean(RedLockClient.class).lock(lease.keys()).waitFor(Duration.ZERO);
					assertThat(Stream.generate(once::acquireAsync).limit(200).toList())
						.map((attempt) -> (LockBusyException) attempt.handle((won, failure) -> failure).join())
						.map(LockBusyException::getHolder)
						.containsOnly("billing@node-7");
				});
			}
		});
	}

	@ParameterizedTest
	@ValueSource(strings = { "redis", "local" })
	void namesTheHolderAndItsKeyToAttemptsWhoseKeysOverlap(String mode) {
		ApplicationContextRunner runner = this.runner.withPropertyValues("redlock.mode=" + mode);
		runner.withPropertyValues("redlock.instance-name=billing@node-7").run((holder) -> {
			try (Lease lease = holder.getBean(RedLockClient.class).lock("bank").acquire()) {
				runner.run((context) -> {
					RedLockClient redLock = context.getBean(RedLockClient.class);
					CompletableFuture<Lease> ahead = redLock.lock("alice", "bank", "carol")
						.waitFor(Duration.ofMinutes(1))
						.acquireAsync();
					assertThatExceptionOfType(LockBusyException.class)
						.isThrownBy(() -> redLock.lock("bank", "dave").waitFor(Duration.ZERO).acquire())
						.withMessageStartingWith("The lock on [bank], one of [bank, dave], is held by billing@node-7 ")
						.satisfies((busy) -> assertThat(busy.getKeys()).containsExactly("bank", "dave"));
					ahead.cancel(false);
				});
			}
		});
	}

	@Test
	void namesThisInstanceIfOneOfItsCallersHoldsTheLock() {
		this.runner.withPropertyValues("redlock.instance-name=billing@node-7").run((context) -> {
			RedLockClient redLock = context.getBean(RedLockClient.class);
			Lease lease = redLock.lock("orders:42").acquire();
			assertThatExceptionOfType(LockBusyException.class)
				.isThrownBy(() -> redLock.lock("orders:42").waitFor(Duration.ZERO).acquire())
				.withMessageContaining("is held by another caller in this instance, billing@node-7, for another ")
				.satisfies((busy) -> {
					assertThat(busy.getHolder()).isEqualTo("billing@node-7");
					assertThat(busy.getRemaining()).isBetween(Duration.ofSeconds(15), Duration.ofSeconds(30));
				});
			CompletableFuture<Lease> next = waiting(redLock);
			assertThat(context.getBean(QuorumLocks.class).waiting()).singleElement().satisfies((waiter) -> {
				assertThat(waiter.holder()).isEqualTo("billing@node-7");
				assertThat(waiter.remaining()).isPositive();
			});
			lease.close();
			next.join().close();
		});
	}

	@Test
	void namesTheKeyThatACallerOfThisInstanceHolds() {
		this.runner.run((context) -> {
			RedLockClient redLock = context.getBean(RedLockClient.class);
			try (Lease lease = redLock.lock("here").acquire()) {
				assertThat(refusal(redLock.lock(lease.keys().get(0), "free"))).hasMessageStartingWith(
						"The lock on [here], one of [here, free], is held by another caller in this instance");
			}
		});
	}

	@ParameterizedTest
	@CsvSource({ "mail:jane@example.com, 2", "0123456789abcdef0123456789abcdef, Doe jane@example.com" })
	void doesNotMistakeDataOfAnApplicationForTheNameOfAHolder(String field, String value) {
		String key = UUID.randomUUID().toString();
		for (int i = 0; i < this.masters.size(); i++) {
			store(i, key, field, value, 60);
		}
		this.runner.run((context) -> {
			LockBusyException busy = refusal(context.getBean(RedLockClient.class).lock(key));
			assertThat(busy.getHolder()).isNull();
			assertThat(busy).hasMessageContaining("held elsewhere").hasMessageNotContaining("jane");
		});
	}

	@Test
	void reportsTheLongestNameCompletely() {
		String name = "n".repeat(200);
		this.runner.withPropertyValues("redlock.instance-name=" + name).run((context) -> {
			RedLockClient redLock = context.getBean(RedLockClient.class);
			try (Lease lease = redLock.lock("orders:45").atLeast(Duration.ofDays(365)).acquire()) {
				assertThat(redLock.inspect("orders:45").orElseThrow().instance()).isEqualTo(name);
			}
		});
	}

	@Test
	void showsTheHolderAndHowManyOthersWait(CapturedOutput output) {
		this.runner.withPropertyValues("redlock.instance-name=billing@node-7").run((holder) -> {
			Lease lease = holder.getBean(RedLockClient.class).lock("orders:42").acquire();
			this.runner.run((first) -> this.runner.run((second) -> {
				CompletableFuture<Lease> next = waiting(first.getBean(RedLockClient.class));
				await().until(() -> isShown(first.getBean(QuorumLocks.class), 0));
				CompletableFuture<Lease> last = waiting(second.getBean(RedLockClient.class));
				await().until(() -> isShown(second.getBean(QuorumLocks.class), 1));
				await().until(() -> isShown(first.getBean(QuorumLocks.class), 1));
				attemptWithDebugLog(first.getBean(RedLockClient.class));
				assertThat(output)
					.containsPattern("is held by billing@node-7 for another \\d+ ms; other instances waiting: 1;");
				lease.close();
				next.join().close();
				last.join().close();
			}));
		});
	}

	private static void attemptWithDebugLog(RedLockClient redLock) {
		LoggingSystem logging = LoggingSystem.get(HolderNameTests.class.getClassLoader());
		logging.setLogLevel("io.github.redlock.Locks", LogLevel.DEBUG);
		try {
			assertThat(redLock.lock("orders:42").tryAcquire()).isEmpty();
		}
		finally {
			logging.setLogLevel("io.github.redlock.Locks", null);
		}
	}

	private static CompletableFuture<Lease> waiting(RedLockClient redLock) {
		return redLock.lock("orders:42").waitFor(Duration.ofMinutes(1)).acquireAsync();
	}

	private static boolean isShown(QuorumLocks locks, int others) {
		return locks.waiting()
			.stream()
			.anyMatch((wanted) -> "billing@node-7".equals(wanted.holder()) && wanted.remaining() != null
					&& Integer.valueOf(others).equals(wanted.othersWaiting()));
	}

	@Test
	void namesAPlainRedissonClientToo() {
		RedissonClient[] clients = new RedissonClient[this.masters.size()];
		try {
			for (int i = 0; i < clients.length; i++) {
				Config config = new Config();
				config.setCodec(StringCodec.INSTANCE);
				config.useSingleServer().setAddress(this.masters.get(i).address());
				clients[i] = Redisson.create(config);
				clients[i].getLock("lock:orders:43").lock();
			}
			this.runner.run((context) -> assertThatExceptionOfType(LockBusyException.class)
				.isThrownBy(
						() -> context.getBean(RedLockClient.class).lock("orders:43").waitFor(Duration.ZERO).acquire())
				.satisfies((busy) -> {
					assertThat(busy.getHolder()).startsWith("the Redisson client ");
					assertThat(clients).anyMatch((client) -> busy.getMessage()
						.contains("held by the Redisson client " + client.getId() + ":"));
					assertThat(busy.getRemaining()).isPositive();
				}));
		}
		finally {
			for (RedissonClient client : clients) {
				if (client != null) {
					client.shutdown();
				}
			}
		}
	}

	@ParameterizedTest
	@ValueSource(strings = { "redis", "local" })
	void namesTheHolderOfTheLastHeldKeyWithItsOwnLease(String mode) {
		ApplicationContextRunner runner = this.runner.withPropertyValues("redlock.mode=" + mode);
		runner.withPropertyValues("redlock.instance-name=billing")
			.run((billing) -> runner.run((other) -> runner.run((context) -> {
				Duration lease = Duration.ofSeconds(10);
				try (Lease first = billing.getBean(RedLockClient.class).lock("short").lease(lease).acquire();
						Lease second = other.getBean(RedLockClient.class).lock("long").acquire()) {
					LockBusyException busy = refusal(
							context.getBean(RedLockClient.class).lock("long", "short", "free"));
					assertThat(busy.getHolder()).isEqualTo("billing");
					assertThat(busy.getRemaining()).isLessThan(lease.plusSeconds(2));
				}
			})));
	}

	@Test
	void namesAHolderIfAnotherKeyHasADifferentOwnerOnEachMaster() {
		for (int i = 0; i < this.masters.size(); i++) {
			store(i, "ours", "a".repeat(32), "60000 billing", 60);
			store(i, "theirs", UUID.randomUUID() + ":1", "1", 50);
		}
		this.runner.run((context) -> {
			RedLockClient redLock = context.getBean(RedLockClient.class);
			assertThat(refusal(redLock.lock("theirs", "ours")).getHolder()).isEqualTo("billing");
			assertThat(refusal(redLock.lock("ours", "theirs")).getHolder()).startsWith("the Redisson client ");
		});
	}

	@Test
	void namesAHolderIfTheMastersDisagreeOnWhichKeyExpiresLast() {
		String[] keys = { "a", "b", "c" };
		for (int i = 0; i < this.masters.size(); i++) {
			for (String key : keys) {
				store(i, key, key.repeat(32), "60000 holder of " + key, key.equals(keys[i]) ? 60 : 50);
			}
		}
		this.runner.run((context) -> assertThat(refusal(context.getBean(RedLockClient.class).lock(keys)).getHolder())
			.isEqualTo("holder of c"));
	}

	private void store(int master, String key, String owner, String value, int seconds) {
		MasterProbe probe = MasterProbe.of(this.masters.get(master));
		probe.command("HSET", "lock:" + key, owner, value);
		probe.command("EXPIRE", "lock:" + key, Integer.toString(seconds));
	}

	private static LockBusyException refusal(LockSpec lock) {
		return assertThatExceptionOfType(LockBusyException.class).isThrownBy(lock.waitFor(Duration.ZERO)::acquire)
			.actual();
	}

	@Test
	void doesNotMistakeOtherDataForAHolderName() {
		this.masters.forEach((master) -> MasterProbe.of(master).command("HSET", "lock:orders:44", "mode", "read"));
		this.runner.run((context) -> assertThatExceptionOfType(LockBusyException.class)
			.isThrownBy(() -> context.getBean(RedLockClient.class).lock("orders:44").waitFor(Duration.ZERO).acquire())
			.withMessageContaining("The lock on [orders:44] is held elsewhere, without expiry;")
			.satisfies((busy) -> assertThat(busy.getHolder()).isNull()));
	}

	static class Recorder {

		private final Queue<RedLockEvent> events = new ConcurrentLinkedQueue<>();

		@EventListener
		void on(RedLockEvent event) {
			this.events.add(event);
		}

	}

}
