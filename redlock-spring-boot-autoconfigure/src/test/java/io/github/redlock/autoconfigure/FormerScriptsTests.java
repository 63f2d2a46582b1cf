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

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

import io.github.redlock.Lease;
import io.github.redlock.RedLockClient;
import io.github.redlock.test.EmbeddedRedLock;
import io.github.redlock.test.RedisMaster;
import io.github.redlock.test.RedisMasters;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * Tests for rolling updates, in which instances with the former scripts, one for each
 * operation, share the masters with new instances.
 */
@EmbeddedRedLock
class FormerScriptsTests {

	private static final int TURNS = 100;

	private static final String KEY = "lock:shared";

	private static final String ACQUIRE = "local reply = (function() " + script("acquire")
			+ " end)() return string.format('%.0f %.0f', reply[1], reply[2] or 0)";

	private static final String EXTEND = script("extend");

	private static final String RELEASE = script("release");

	private final RedisMasters masters;

	private final TestApplication application;

	FormerScriptsTests(RedisMasters masters) {
		this.masters = masters;
		this.application = new TestApplication(masters.nodes(), List.of("redlock.node-timeout=1s"));
		redLock().lock("admitted").acquire().close();
	}

	private RedLockClient redLock() {
		return this.application.redLock();
	}

	@AfterEach
	void close() {
		this.application.close();
	}

	@Test
	void formerVersionExcludesTheNewOne() {
		FormerInstance former = new FormerInstance();
		assertThat(former.tryLock(20_000)).isTrue();
		assertThat(redLock().lock("shared").waitFor(Duration.ZERO).tryAcquire()).isEmpty();
		assertThat(former.extend(60_000)).isTrue();
		CompletableFuture<Lease> waiting = redLock().lock("shared").waitFor(Duration.ofSeconds(20)).acquireAsync();
		await().during(Duration.ofMillis(500)).until(() -> !waiting.isDone());
		former.unlock();
		assertThat(waiting).succeedsWithin(Duration.ofSeconds(10)).satisfies(Lease::close);
	}

	@Test
	void waiterListensToTheReleaseOfTheFormerVersion() {
		FormerInstance former = new FormerInstance();
		assertThat(former.tryLock(20_000)).isTrue();
		CompletableFuture<Lease> waiting = redLock().lock("shared").waitFor(Duration.ofSeconds(20)).acquireAsync();
		try {
			await().until(() -> MasterProbe.of(this.masters.get(0)).channels("redisson_lock__channel:*") == 1);
		}
		finally {
			former.unlock();
			waiting.join().close();
		}
	}

	@Test
	void newVersionExcludesTheFormerOne() {
		FormerInstance former = new FormerInstance();
		long token;
		try (Lease lease = redLock().lock("shared").acquire()) {
			token = lease.token();
			MasterProbe.awaitAll(this.application.locks());
			assertThat(former.tryLock(2000)).isFalse();
			lease.renew();
			assertThat(lease.isValid()).isTrue();
		}
		MasterProbe.awaitAll(this.application.locks());
		assertThat(former.tryLock(2000)).isTrue();
		assertThat(former.token).isGreaterThan(token);
		former.unlock();
	}

	@Test
	void contendingVersionsExcludeEachOther() throws Exception {
		AtomicBoolean held = new AtomicBoolean();
		CompletableFuture<Void> others = CompletableFuture.runAsync(() -> {
			for (int i = 0; i < TURNS; i++) {
				FormerInstance former = new FormerInstance();
				while (!former.tryLock(5000)) {
					Thread.onSpinWait();
				}
				useExclusively(held);
				former.unlock();
			}
		});
		for (int i = 0; i < TURNS; i++) {
			redLock().lock("shared").waitFor(Duration.ofSeconds(20)).run(() -> useExclusively(held));
		}
		others.get(60, TimeUnit.SECONDS);
	}

	private static void useExclusively(AtomicBoolean held) {
		assertThat(held.compareAndSet(false, true)).as("alone").isTrue();
		Thread.yield();
		held.set(false);
	}

	private static String script(String name) {
		try (InputStream text = FormerScriptsTests.class.getResourceAsStream("former/" + name + ".lua")) {
			return new String(Objects.requireNonNull(text).readAllBytes(), StandardCharsets.UTF_8);
		}
		catch (IOException ex) {
			throw new IllegalStateException(ex);
		}
	}

	/**
	 * Requests one lease from the masters as the former version does.
	 */
	private final class FormerInstance {

		private static final List<String> MEMBERSHIP = List.of("redlock:member", "redlock:recovery", "redlock:blank");

		private final String owner = UUID.randomUUID().toString().replace("-", "");

		private final String tombstone = "redlock:void:" + KEY + ":" + this.owner;

		private long token;

		boolean tryLock(int leaseMillis) {
			int granted = 0;
			for (RedisMaster master : FormerScriptsTests.this.masters) {
				String[] reply = MasterProbe.of(master)
					.command("EVAL", ACQUIRE, "6", KEY, "redlock:token:" + KEY, this.tombstone, MEMBERSHIP.get(0),
							MEMBERSHIP.get(1), MEMBERSHIP.get(2), this.owner, Integer.toString(leaseMillis), "0",
							"60000", "300", "run_id", "", "300")
					.split(" ");
				if (reply[0].equals("1")) {
					granted++;
					this.token = Math.max(this.token, Long.parseLong(reply[1]));
				}
			}
			if (granted < 2) {
				unlock();
			}
			return granted >= 2;
		}

		boolean extend(int leaseMillis) {
			int extended = 0;
			for (RedisMaster master : FormerScriptsTests.this.masters) {
				String reply = MasterProbe.of(master)
					.command("EVAL", EXTEND, "2", KEY, MEMBERSHIP.get(0), this.owner, Integer.toString(leaseMillis),
							"run_id");
				extended += reply.equals(":1") ? 1 : 0;
			}
			return extended >= 2;
		}

		void unlock() {
			for (RedisMaster master : FormerScriptsTests.this.masters) {
				MasterProbe.of(master)
					.command("EVAL", RELEASE, "2", KEY, this.tombstone, this.owner, "0", "1000",
							"redisson_lock__channel:{" + KEY + "}");
			}
		}

	}

}
