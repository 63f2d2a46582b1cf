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
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.github.redlock.Lease;
import io.github.redlock.QuorumUnavailableException;
import io.github.redlock.RedLockClient;
import io.github.redlock.quorum.QuorumLocks;
import io.github.redlock.test.EmbeddedRedLock;
import io.github.redlock.test.RedisMasters;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Configuration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.awaitility.Awaitility.await;

/**
 * Tests for an application while masters are dead, hung or unreachable.
 */
@EmbeddedRedLock(masters = 5)
class FaultyMastersTests {

	private static final int CALLS = 600;

	private final RedisMasters masters;

	FaultyMastersTests(RedisMasters masters) {
		this.masters = masters;
	}

	@AfterEach
	void heal() {
		this.masters.heal();
	}

	@Test
	@Tag("long")
	void hungMinorityDoesNotDelayCallers() {
		Duration nodeTimeout = Duration.ofSeconds(1);
		try (ConfigurableApplicationContext context = start(this.masters.nodes(),
				"redlock.node-timeout=" + nodeTimeout.toMillis() + "ms")) {
			RedLockClient redLock = context.getBean(RedLockClient.class);
			times(redLock, CALLS);
			List<Duration> healthy = new ArrayList<>();
			List<Duration> hung = new ArrayList<>();
			// alternating, since the load of the machine varies
			for (int i = 0; i < 6; i++) {
				awaitVotes(redLock, 5);
				healthy.addAll(times(redLock, CALLS / 10));
				this.masters.get(3).hang();
				this.masters.get(4).hang();
				hung.addAll(times(redLock, CALLS / 10));
				this.masters.heal();
			}
			System.out.printf(
					"acquire + release: healthy p50 %d us, p99 %d us; two of five hung p50 %d us, p99 %d us%n",
					percentile(healthy, 50).toNanos() / 1000, percentile(healthy, 99).toNanos() / 1000,
					percentile(hung, 50).toNanos() / 1000, percentile(hung, 99).toNanos() / 1000);
			assertThat(percentile(hung, 50)).isLessThan(percentile(healthy, 50).multipliedBy(3).dividedBy(2));
			// the first calls do not wait either, though the hang is not known yet
			assertThat(percentile(hung, 99)).isLessThan(nodeTimeout.dividedBy(2));
		}
	}

	@Test
	@Tag("long")
	void masterVotesSoonAfterItsNetworkRecovers() throws Exception {
		try (Cable cable = new Cable(this.masters.get(2));
				ConfigurableApplicationContext context = start(
						this.masters.nodes().replace(this.masters.get(2).address(), cable.address()))) {
			RedLockClient redLock = context.getBean(RedLockClient.class);
			for (int i = 0; i < 2; i++) {
				awaitVotes(redLock, 5);
				cable.unplug();
				// until the connection is closed, at a different moment each time
				Thread.sleep(2500 + 250 * i);
				cable.restore();
				long repaired = System.nanoTime();
				awaitVotes(redLock, 5);
				Duration absent = Duration.ofNanos(System.nanoTime() - repaired);
				System.out.printf("one of five masters votes %d ms after packets reach it again%n", absent.toMillis());
				// at most 0.8 s on an idle machine
				assertThat(absent).isLessThan(Duration.ofMillis(1500));
			}
		}
	}

	@Test
	@Tag("long")
	void unreachableMinorityDelaysNeitherStartupNorCallers() throws Exception {
		start(this.masters.nodes()).close();
		long begin = System.nanoTime();
		Duration healthy;
		try (ConfigurableApplicationContext context = start(this.masters.nodes())) {
			healthy = Duration.ofNanos(System.nanoTime() - begin);
			RedLockClient redLock = context.getBean(RedLockClient.class);
			times(redLock, CALLS);
			try (BlackHole blackHole = new BlackHole()) {
				String nodes = this.masters.nodes().replace(this.masters.get(2).address(), blackHole.address());
				begin = System.nanoTime();
				try (ConfigurableApplicationContext other = start(nodes)) {
					Duration start = Duration.ofNanos(System.nanoTime() - begin);
					RedLockClient otherRedLock = other.getBean(RedLockClient.class);
					times(otherRedLock, CALLS);
					List<Duration> healthyCalls = new ArrayList<>();
					List<Duration> calls = new ArrayList<>();
					// alternating, since the load of the machine varies
					for (int i = 0; i < 6; i++) {
						healthyCalls.addAll(times(redLock, CALLS / 6));
						calls.addAll(times(otherRedLock, CALLS / 6));
					}
					Duration healthyCall = percentile(healthyCalls, 50);
					Duration call = percentile(calls, 50);
					System.out.printf(
							"one of five blackholed: start %d ms (healthy %d ms), p50 of acquire + release %d us (healthy %d us)%n",
							start.toMillis(), healthy.toMillis(), call.toNanos() / 1000, healthyCall.toNanos() / 1000);
					assertThat(start).isLessThan(healthy.plusSeconds(2));
					assertThat(call).isLessThan(healthyCall.multipliedBy(3).dividedBy(2));
				}
			}
		}
	}

	@Test
	void everyLeaseHasAQuorumWhileTwoMastersHang() {
		try (ConfigurableApplicationContext context = start(this.masters.nodes())) {
			RedLockClient redLock = context.getBean(RedLockClient.class);
			this.masters.get(0).hang();
			this.masters.get(1).hang();
			for (int i = 0; i < 20; i++) {
				String key = "two-hung:" + i;
				try (Lease lease = redLock.lock(key).lease(Duration.ofSeconds(2)).acquire()) {
					long held = 0;
					for (int m = 2; m < 5; m++) {
						held += MasterProbe.of(this.masters.get(m)).command("EXISTS", "lock:" + key).equals(":1") ? 1
								: 0;
					}
					assertThat(lease.isValid()).isTrue();
					assertThat(held).isEqualTo(3);
				}
			}
			this.masters.get(2).hang();
			assertThatExceptionOfType(QuorumUnavailableException.class).isThrownBy(() -> redLock.lock("three-hung")
				.lease(Duration.ofSeconds(2))
				.waitFor(Duration.ofMillis(500))
				.acquire());
		}
	}

	@Test
	void reportsAMissingQuorumToQueuedCallersToo() {
		try (ConfigurableApplicationContext context = start(this.masters.nodes())) {
			RedLockClient redLock = context.getBean(RedLockClient.class);
			this.masters.get(0).hang();
			this.masters.get(1).hang();
			this.masters.get(2).hang();
			CompletableFuture<Lease> first = redLock.lock("queue").waitFor(Duration.ofSeconds(30)).acquireAsync();
			assertThatExceptionOfType(QuorumUnavailableException.class)
				.isThrownBy(() -> redLock.lock("queue").waitFor(Duration.ofMillis(500)).acquire())
				.satisfies((failure) -> assertThat(failure.getAnswers()).hasSize(5))
				.withMessageContaining("3 of 5 masters must grant it");
			this.masters.heal();
			first.join().close();
		}
	}

	@Test
	@ExtendWith(OutputCaptureExtension.class)
	@Tag("slow")
	void logsAnOutageOnceHoweverManyCallsFail(CapturedOutput output) {
		try (ConfigurableApplicationContext context = start(this.masters.nodes())) {
			RedLockClient redLock = context.getBean(RedLockClient.class);
			List<Lease> leases = Stream.of("held:1", "held:2").map((key) -> redLock.lock(key).acquire()).toList();
			this.masters.get(0).hang();
			this.masters.get(1).hang();
			this.masters.get(2).hang();
			leases.forEach(Lease::close);
			for (int i = 0; i < 5; i++) {
				assertThatExceptionOfType(QuorumUnavailableException.class)
					.isThrownBy(() -> redLock.lock("outage").waitFor(Duration.ZERO).acquire());
			}
			this.masters.heal();
			await().ignoreExceptions().until(() -> {
				redLock.lock("outage").acquire().close();
				return output.toString().contains("The quorum has recovered, ");
			});
		}
		assertThat(
				output.toString().lines().filter((line) -> line.matches(".* until (the quorum|locks are released) .*")))
			.allMatch((line) -> line.contains("WARN"))
			.satisfiesExactly(
					(line) -> assertThat(line)
						.contains("No majority of the masters confirmed the release of the lock on [held:1]"),
					(line) -> assertThat(line).contains("No quorum for the lock on [outage]"));
		assertThat(output).containsOnlyOnce("The quorum has recovered, ");
	}

	@Test
	@ExtendWith(OutputCaptureExtension.class)
	void logsAFailedMasterOnceHoweverItFails(CapturedOutput output) throws Exception {
		try (ServerSocket silent = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
			String address = "redis://127.0.0.1:" + silent.getLocalPort();
			String nodes = this.masters.nodes().replace(this.masters.get(2).address(), address);
			try (ConfigurableApplicationContext context = start(nodes)) {
				await().atMost(Duration.ofSeconds(30))
					.until(() -> output.toString().contains("Cannot connect to the Redis master " + address));
				silent.close();
				await().until(() -> statusOf(context, address).contains("refused"));
			}
			assertThat(output).containsOnlyOnce("Cannot connect to the Redis master " + address);
		}
	}

	@ParameterizedTest
	@ValueSource(strings = { "redis", "rediss" })
	void reportsAProxyThatClosesEachConnection(String scheme) throws Exception {
		try (ServerSocket proxy = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
			new Thread(() -> closeEachConnection(proxy)).start();
			String address = scheme + "://127.0.0.1:" + proxy.getLocalPort();
			String nodes = this.masters.nodes().replace(this.masters.get(2).address(), address);
			try (ConfigurableApplicationContext context = start(nodes)) {
				await().untilAsserted(() -> assertThat(statusOf(context, address))
					.contains("the connection was closed without an answer"));
			}
		}
	}

	private static void closeEachConnection(ServerSocket proxy) {
		while (!proxy.isClosed()) {
			try (Socket connection = proxy.accept()) {
				connection.shutdownOutput();
				// unread data would cause a reset
				connection.getInputStream().readAllBytes();
			}
			catch (IOException ex) {
				// the test has ended, or the client has reset the connection
			}
		}
	}

	private static String statusOf(ConfigurableApplicationContext context, String address) {
		return context.getBean(QuorumLocks.class)
			.checkMasters()
			.join()
			.stream()
			.filter((master) -> master.name().equals(address))
			.map((master) -> String.valueOf(master.reason()))
			.collect(Collectors.joining());
	}

	@Test
	void startsWithAMinorityDownAndUsesItOnceItIsBack() {
		this.masters.get(0).kill();
		this.masters.get(1).kill();
		try (ConfigurableApplicationContext context = start(this.masters.nodes())) {
			RedLockClient redLock = context.getBean(RedLockClient.class);
			redLock.lock("minority-down").run(() -> {
			});
			this.masters.heal();
			awaitVotes(redLock, 5);
		}
	}

	@Test
	@Tag("slow")
	void attemptsToConnectToAHungMasterLeaveNoConnections() {
		start(this.masters.nodes()).close();
		MasterProbe master = MasterProbe.of(this.masters.get(0));
		long before = master.clients();
		this.masters.get(0).hang();
		try (ConfigurableApplicationContext context = start(this.masters.nodes())) {
			await().pollDelay(Duration.ofSeconds(5)).until(() -> true);
			this.masters.get(0).resume();
			awaitVotes(context.getBean(RedLockClient.class), 5);
			await().untilAsserted(() -> assertThat(master.clients() - before).isBetween(1L, 3L));
		}
	}

	@Test
	void startsWithAllMastersDownAndWorksOnceTheyAreBack() {
		this.masters.forEach((master) -> master.kill());
		try (ConfigurableApplicationContext context = start(this.masters.nodes())) {
			RedLockClient redLock = context.getBean(RedLockClient.class);
			assertThatExceptionOfType(QuorumUnavailableException.class)
				.isThrownBy(() -> redLock.lock("all-down").waitFor(Duration.ZERO).acquire())
				.withMessageContaining("refused");
			this.masters.heal();
			awaitVotes(redLock, 5);
		}
	}

	@Test
	void usesARestartedMasterAgain() {
		try (ConfigurableApplicationContext context = start(this.masters.nodes())) {
			RedLockClient redLock = context.getBean(RedLockClient.class);
			awaitVotes(redLock, 5);
			this.masters.get(3).restart();
			this.masters.get(4).wipe();
			awaitVotes(redLock, 5);
		}
	}

	@Test
	void usesFewThreadsAndConnectionsAndLeavesNone() {
		start(this.masters.nodes()).close();
		Set<Thread> before = threads();
		long connectionsBefore = MasterProbe.connections(this.masters);
		try (ConfigurableApplicationContext context = start(this.masters.nodes())) {
			RedLockClient redLock = context.getBean(RedLockClient.class);
			times(redLock, CALLS);
			Set<Thread> during = threads();
			during.removeAll(before);
			System.out.printf("five masters: %d more threads, %d more connections%n", during.size(),
					MasterProbe.connections(this.masters) - connectionsBefore);
			assertThat(during).hasSizeLessThanOrEqualTo(14);
			assertThat(MasterProbe.connections(this.masters) - connectionsBefore).isBetween(5L, 15L);
		}
		await().untilAsserted(() -> {
			Set<Thread> after = threads();
			after.removeAll(before);
			assertThat(after).isEmpty();
			assertThat(MasterProbe.connections(this.masters)).isEqualTo(connectionsBefore);
		});
	}

	private void awaitVotes(RedLockClient redLock, int votes) {
		BooleanSupplier allVote = () -> {
			try (Lease lease = redLock.lock("votes").waitFor(Duration.ZERO).acquire()) {
				soon().atMost(Duration.ofMillis(50))
					.until(() -> MasterProbe.holders(this.masters, "lock:votes") == votes);
				return true;
			}
		};
		soon().ignoreExceptions().until(allVote::getAsBoolean);
	}

	private static ConditionFactory soon() {
		return await().pollDelay(Duration.ZERO).pollInterval(Duration.ofMillis(5));
	}

	private static List<Duration> times(RedLockClient redLock, int calls) {
		List<Duration> times = new ArrayList<>();
		for (int i = 0; i < calls; i++) {
			long begin = System.nanoTime();
			redLock.lock("times:" + i).acquire().close();
			times.add(Duration.ofNanos(System.nanoTime() - begin));
		}
		return times;
	}

	private static Duration percentile(List<Duration> times, int percent) {
		return times.stream().sorted().toList().get(times.size() * percent / 100);
	}

	private static Set<Thread> threads() {
		return Thread.getAllStackTraces()
			.keySet()
			.stream()
			.filter((thread) -> !thread.getName().startsWith("awaitility"))
			.collect(Collectors.toSet());
	}

	private static ConfigurableApplicationContext start(String nodes, String... properties) {
		return new SpringApplicationBuilder(Application.class).web(WebApplicationType.NONE)
			.properties("redlock.nodes=" + nodes, "redlock.recovery.quarantine=300ms", "spring.main.banner-mode=off",
					"logging.level.org.redisson=error")
			.properties(properties)
			.run();
	}

	@Configuration(proxyBeanMethods = false)
	@ImportAutoConfiguration(RedLockAutoConfiguration.class)
	static class Application {

	}

}
