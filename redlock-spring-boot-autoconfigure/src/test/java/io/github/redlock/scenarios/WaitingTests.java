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

import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

import io.github.redlock.Lease;
import io.github.redlock.LockBusyException;
import io.github.redlock.autoconfigure.MasterProbe;
import io.github.redlock.test.RedisMasters;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

/**
 * Tests for callers that wait for a lock of another instance.
 */
class WaitingTests extends TwoInstances {

	private static final Duration MINUTE = Duration.ofMinutes(1);

	WaitingTests(RedisMasters masters) {
		super(masters);
	}

	@ParameterizedTest
	@ValueSource(longs = { 30, 400 })
	void waitersFailAfterTheirWaitTime(long millis) {
		try (Lease lease = this.one.lock(this.key).acquire()) {
			long start = System.nanoTime();
			assertThatExceptionOfType(LockBusyException.class)
				.isThrownBy(() -> this.other.lock(this.key).waitFor(Duration.ofMillis(millis)).acquire());
			assertThat(Duration.ofNanos(System.nanoTime() - start)).isBetween(Duration.ofMillis(millis),
					Duration.ofMillis(millis + 1000));
		}
	}

	@Test
	void releaseWakesWaiters() throws Exception {
		long[] nanos = new long[5];
		for (int i = 0; i < nanos.length; i++) {
			Lease lease = this.one.lock(this.key + i).acquire();
			CompletableFuture<Lease> waiting = waitFor(this.key + i);
			long start = System.nanoTime();
			lease.close();
			waiting.get(10, TimeUnit.SECONDS).close();
			nanos[i] = System.nanoTime() - start;
		}
		Arrays.sort(nanos);
		System.out.printf("a release wakes another instance after %d us%n", nanos[2] / 1000);
		// without a notification, they would ask again after a second
		assertThat(Duration.ofNanos(nanos[2])).isLessThan(Duration.ofMillis(400));
	}

	@Test
	void endOfTheMinimumTimeWakesWaiters() throws Exception {
		Duration least = Duration.ofMillis(400);
		long[] nanos = new long[5];
		for (int i = 0; i < nanos.length; i++) {
			long start = System.nanoTime();
			Lease lease = this.one.lock(this.key + i).atLeast(least).acquire();
			CompletableFuture<Lease> waiting = waitFor(this.key + i);
			lease.close();
			waiting.get(10, TimeUnit.SECONDS).close();
			nanos[i] = System.nanoTime() - start;
		}
		Arrays.sort(nanos);
		assertThat(Duration.ofNanos(nanos[0])).isGreaterThan(least);
		assertThat(Duration.ofNanos(nanos[2])).isLessThan(least.plusMillis(400));
	}

	private CompletableFuture<Lease> waitFor(String name) {
		CompletableFuture<Lease> waiting = this.other.lock(name).waitFor(MINUTE).acquireAsync();
		soon().until(() -> probes().stream().allMatch((master) -> isAwaited(master, name)));
		// they have asked once more after subscribing
		soon().pollDelay(Duration.ofMillis(50)).until(() -> !waiting.isDone());
		return waiting;
	}

	@Test
	void oneSubscriptionServesAnyNumberOfKeys() {
		int keys = 200;
		List<Lease> held = new ArrayList<>();
		List<CompletableFuture<Lease>> waiting = new ArrayList<>();
		for (int i = 0; i < keys; i++) {
			held.add(this.one.lock(this.key + i).acquire());
		}
		for (int i = 0; i < keys; i++) {
			waiting.add(this.other.lock(this.key + i).waitFor(MINUTE).acquireAsync());
		}
		soon().until(() -> probes().stream().allMatch((master) -> isAwaited(master, this.key + (keys - 1))));
		assertThat(probe(0).channels("*" + stored(this.key) + "*")).isZero();
		assertThat(waiting).noneMatch(CompletableFuture::isDone);
		held.forEach(Lease::close);
		waiting.forEach((future) -> future.orTimeout(10, TimeUnit.SECONDS).join().close());
	}

	private static boolean isAwaited(MasterProbe master, String name) {
		return master.hasSubscribedWaiter(stored(name));
	}

	@Test
	void laterCallersDoNotOvertakeOneThatWaitsForSeveralKeys() throws Exception {
		String second = this.key + ":second";
		Lease first = this.one.lock(this.key).acquire();
		Lease early = this.one.lock(second).acquire();
		CompletableFuture<Lease> both = this.other.lock(this.key, second).waitFor(MINUTE).acquireAsync();
		soon().until(() -> probes().stream().allMatch((master) -> isAwaited(master, this.key)));
		early.close();
		CompletableFuture<Lease> later = this.one.lock(second).waitFor(MINUTE).acquireAsync();
		// longer than a reservation, which the next request extends
		soon().during(Duration.ofMillis(2500)).until(() -> !later.isDone());
		first.close();
		both.get(10, TimeUnit.SECONDS).close();
		later.get(10, TimeUnit.SECONDS).close();
	}

	@Test
	@Tag("long")
	void crashedInstanceNoLongerCountsAsWaiting() throws Exception {
		Lease lease = this.one.lock(this.key).acquire();
		CompletableFuture<Lease> alive = waitFor(this.key);
		List<Wire> wires = IntStream.range(0, this.masters.size())
			.mapToObj((i) -> new Wire(this.masters.get(i)))
			.toList();
		try (Instance crashing = Instance.start(wires.stream().map(Wire::address).collect(Collectors.joining(",")))) {
			crashing.lock(this.key).waitFor(MINUTE).acquireAsync();
			soon().until(() -> waiting() == 2);
			wires.forEach(Wire::close);
			soon().atMost(Duration.ofSeconds(15))
				.until(() -> probes().stream().allMatch((master) -> master.waiting(stored(this.key)) == 1));
			assertThat(waiting()).isOne();
		}
		lease.close();
		alive.get(10, TimeUnit.SECONDS).close();
	}

	private int waiting() {
		return this.one.client().inspect(this.key).orElseThrow().waiting();
	}

	@Test
	void masterThatIsBackNotifiesWaiters() throws Exception {
		Lease lease = this.one.lock(this.key).acquire();
		this.masters.get(0).kill();
		CompletableFuture<Lease> waiting = this.other.lock(this.key).waitFor(MINUTE).acquireAsync();
		soon().until(() -> isAwaited(probe(1), this.key));
		this.masters.get(0).start();
		soon().until(() -> isAwaited(probe(0), this.key));
		lease.close();
		waiting.get(10, TimeUnit.SECONDS).close();
	}

	@Test
	void subscriptionOutlastsItsConnection() throws Exception {
		Lease lease = this.one.lock(this.key).acquire();
		CompletableFuture<Lease> waiting = waitFor(this.key);
		for (int i = 0; i < 3; i++) {
			probes().forEach((master) -> master.command("CLIENT", "KILL", "TYPE", "pubsub"));
			soon().until(() -> probes().stream().allMatch((master) -> isAwaited(master, this.key)));
		}
		lease.close();
		waiting.get(10, TimeUnit.SECONDS).close();
	}

	@Test
	void endOfALeaseWakesWaiters() {
		Duration length = Duration.ofMillis(500);
		long[] nanos = new long[3];
		for (int i = 0; i < nanos.length; i++) {
			long start = System.nanoTime();
			Lease expiring = this.one.lock(this.key + i).lease(length).renew(false).acquire();
			this.other.lock(this.key + i).waitFor(MINUTE).acquire().close();
			nanos[i] = System.nanoTime() - start;
			assertThat(expiring.isValid()).isFalse();
		}
		Arrays.sort(nanos);
		// without a timer, they would ask again after a second
		assertThat(Duration.ofNanos(nanos[1])).isLessThan(length.plusMillis(400));
	}

	@Test
	void lostMessageDelaysWaitersByLittleMoreThanASecond() throws Exception {
		Lease forgotten = this.one.lock(this.key).acquire();
		CompletableFuture<Lease> waiting = waitFor(this.key);
		long silent = System.nanoTime();
		probes().forEach((master) -> master.command("DEL", stored(this.key)));
		waiting.get(10, TimeUnit.SECONDS).close();
		assertThat(since(silent)).isLessThan(Duration.ofMillis(2500));
		forgotten.close();
	}

	@Test
	@Tag("slow")
	void idleWaitersHardlyUseCpuOrMasters() throws Exception {
		int waiters = 40;
		ExecutorService threads = Executors.newFixedThreadPool(waiters);
		List<CompletableFuture<Lease>> waiting = new ArrayList<>();
		Lease lease = this.one.lock(this.key).acquire();
		for (int i = 0; i < waiters; i++) {
			Instance instance = (i % 2 != 0) ? this.one : this.other;
			waiting
				.add(CompletableFuture.supplyAsync(() -> instance.lock(this.key).waitFor(MINUTE).acquire(), threads));
		}
		soon().until(() -> probes().stream().allMatch((master) -> isAwaited(master, this.key)));
		Duration time = Duration.ofSeconds(3);
		soon().pollDelay(Duration.ofSeconds(1)).until(() -> waiting.stream().noneMatch(CompletableFuture::isDone));
		long[] asked = requests();
		long cpu = cpuNanos();
		assertThat(new CountDownLatch(1).await(time.toMillis(), TimeUnit.MILLISECONDS)).isFalse();
		Duration used = Duration.ofNanos(cpuNanos() - cpu);
		long[] askedSince = requests();
		System.out.printf("%d wait for %d ms: %d ms of CPU time, questions to the masters: %s%n", waiters,
				time.toMillis(), used.toMillis(), Arrays.toString(difference(askedSince, asked)));
		assertThat(waiting).noneMatch(CompletableFuture::isDone);
		assertThat(used).isLessThan(time.dividedBy(10));
		// about once a second, one of them asks; twice a second, both processes check the
		// masters
		assertThat(Arrays.stream(difference(askedSince, asked)).boxed().toList())
			.allMatch((requests) -> requests <= 5 * (time.toSeconds() + 1));
		lease.close();
		waiting.forEach((future) -> future.thenAccept(Lease::close));
		CompletableFuture.allOf(waiting.toArray(CompletableFuture[]::new)).get(30, TimeUnit.SECONDS);
		threads.shutdown();
	}

	private long[] requests() {
		return probes().stream().mapToLong((master) -> master.calls("mget")).toArray();
	}

	private static long[] difference(long[] later, long[] earlier) {
		long[] difference = new long[later.length];
		Arrays.setAll(difference, (i) -> later[i] - earlier[i]);
		return difference;
	}

	/**
	 * Return the CPU time of this JVM without its compiler and garbage collector.
	 * @return nanoseconds
	 */
	private static long cpuNanos() {
		ThreadMXBean threads = ManagementFactory.getThreadMXBean();
		return Arrays.stream(threads.getAllThreadIds())
			.map(threads::getThreadCpuTime)
			.filter((nanos) -> nanos > 0)
			.sum();
	}

}
