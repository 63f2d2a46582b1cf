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

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

import io.github.redlock.ChildJvm;
import io.github.redlock.Lease;
import io.github.redlock.RedLockClient;
import io.github.redlock.RedLockException;
import io.github.redlock.test.EmbeddedRedLock;
import io.github.redlock.test.RedisMasters;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.redisson.api.RLock;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * Tests that a stack overflow of one caller neither stops the engine nor leaves a lock
 * behind. Each runs in its own JVM, since a failure leaves a thread that spins forever.
 */
@EmbeddedRedLock
@Tag("long")
class StackOverflowTests {

	private static final Duration LEASE = Duration.ofSeconds(5);

	private static final int REPETITIONS = 20;

	private static final int STACK_BYTES = 256 * 1024;

	private static final AtomicInteger keys = new AtomicInteger();

	@ParameterizedTest
	@EnumSource
	void otherCallersAreNotAffected(Scenario scenario, RedisMasters masters, @TempDir Path directory) throws Exception {
		Path log = directory.resolve("log");
		Process process = ChildJvm.of(StackOverflowTests.class, masters.nodes(), scenario.name())
			.redirectErrorStream(true)
			.redirectOutput(log.toFile())
			.start();
		try {
			assertThat(process.waitFor(60, TimeUnit.SECONDS)).as("ends").isTrue();
			assertThat(process.exitValue()).as(Files.readString(log)).isZero();
		}
		finally {
			process.destroyForcibly();
		}
	}

	static void main(String[] args) {
		Scenario scenario = Scenario.valueOf(args[1]);
		try (TestApplication application = new TestApplication(args[0],
				List.of("redlock.lease=" + LEASE, "redlock.key-prefix=" + scenario + ":"));
				Lease bystander = application.redLock().lock("bystander").acquire()) {
			// initializes the classes, which an overflow would make unusable
			scenario.prepare(application).run();
			for (int i = 0; i < REPETITIONS; i++) {
				Runnable call = scenario.prepare(application);
				CompletableFuture
					.runAsync(() -> runAtEachDepth(call), Thread.ofPlatform().stackSize(STACK_BYTES)::start)
					.join();
			}
			bystander.renew();
			await().atMost(LEASE.dividedBy(2)).untilAsserted(() -> {
				assertThat(application.locks().held()).hasSize(1);
				assertThat(application.locks().waiting()).isEmpty();
				for (int key = 0; key < keys.get(); key++) {
					assertThat(application.redLock().inspect(Integer.toString(key))).isEmpty();
				}
			});
		}
	}

	// begins at the end of the stack, and continues until the stack suffices
	private static void runAtEachDepth(Runnable call) {
		try {
			runAtEachDepth(call);
		}
		catch (StackOverflowError ex) {
			call.run();
		}
	}

	private static String newKey() {
		return Integer.toString(keys.getAndIncrement());
	}

	private static void lock(RLock lock) {
		try {
			lock.lock();
		}
		catch (RedLockException ex) {
			if (ex.getCause() instanceof StackOverflowError overflow) {
				throw overflow;
			}
			throw ex;
		}
	}

	enum Scenario {

		RUN, NESTED, ACQUIRE, RLOCK, RENEW, HOLD_BETWEEN, CLOSE, INSPECT;

		/**
		 * Return the call during which the stack overflows. If it completes, no lock
		 * remains.
		 */
		Runnable prepare(TestApplication application) {
			RedLockClient client = application.redLock();
			String key = newKey();
			return switch (this) {
				case RUN -> () -> client.lock(key).run(Lease::current);
				case NESTED -> {
					String inner = newKey();
					yield () -> client.lock(key).run(() -> client.lock(inner).run(Lease::current));
				}
				case ACQUIRE -> () -> client.lock(key).acquire().close();
				case RLOCK -> {
					RLock lock = application.redissonLocks().get(key);
					yield () -> {
						lock(lock);
						lock.unlock();
					};
				}
				case RENEW -> {
					Lease lease = client.lock(key).acquire();
					yield () -> {
						lease.renew();
						lease.close();
					};
				}
				case HOLD_BETWEEN -> {
					Lease lease = client.lock(key).acquire();
					yield () -> {
						lease.holdBetween(Duration.ZERO, Duration.ofMinutes(1));
						lease.close();
					};
				}
				case CLOSE -> client.lock(key).acquire()::close;
				case INSPECT -> () -> client.inspect(key);
			};
		}

	}

}
