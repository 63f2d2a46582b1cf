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

package io.github.redlock.nemesis;

import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.github.redlock.scenarios.ServerClocks;
import io.github.redlock.test.FreePorts;
import io.github.redlock.test.RedisMaster;
import io.github.redlock.test.RedisMasters;
import org.h2.tools.Server;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import org.springframework.boot.convert.DurationStyle;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * Tests for the promises on real masters, with clients in separate processes, a real
 * database, and a {@link Nemesis}. The system property {@code nemesis.duration} sets the
 * duration, {@code nemesis.seed} the faults, which do not replay exactly.
 * {@code nemesis.busyThreads} adds threads that only consume processor time.
 */
@Tag("long")
class NemesisTests {

	private static final Duration DURATION = DurationStyle
		.detectAndParse(System.getProperty("nemesis.duration", "20s"));

	private static final Duration TIME_FOR_ALL_FAULTS = Duration.ofSeconds(20);

	private static final long SEED = Long.getLong("nemesis.seed", System.currentTimeMillis());

	private static final int BUSY_THREADS = Integer.getInteger("nemesis.busyThreads", 0);

	private static final int CLIENTS = 3;

	private static final int MASTERS = 5;

	/** Lower for short runs on a busy machine; ten minutes must yield 50,000. */
	private static final int LEASES_A_SECOND = (DURATION.toMinutes() < 5) ? 20 : 84;

	/** What the callers of bursts must be granted even on a busy machine. */
	private static final int GRANTS_A_SECOND = 100;

	/** While four JVMs warm up on two cores, a garbage collection takes up to 0.8 s. */
	private static final int WARM_UP_LEASES = 1000;

	/** The time around a violation for which leases are printed. */
	private static final long AROUND = Duration.ofSeconds(4).toNanos();

	private final ServerClocks clocks = new ServerClocks();

	private final List<RedisMasters> started = new ArrayList<>();

	private final List<RedisMaster> masters = new ArrayList<>();

	private final List<List<CutProxy>> links = new ArrayList<>();

	private final List<ClientProcess> clients = new ArrayList<>();

	private final ExecutorService busyThreads = Executors.newCachedThreadPool();

	private Server server;

	private String database;

	@BeforeEach
	void start() throws Exception {
		System.setProperty("h2.bindAddress", "127.0.0.1");
		this.server = Server.createTcpServer("-tcpPort", "0", "-ifNotExists").start();
		this.database = "jdbc:h2:tcp://127.0.0.1:" + this.server.getPort() + "/mem:" + UUID.randomUUID()
				+ ";DB_CLOSE_DELAY=-1";
		Ledger.create(this.database, NemesisClient.keys());
		int port = FreePorts.next(MASTERS * (CLIENTS + 1));
		// when killed, three keep all data, one may lose its last second, and one
		// everything
		start(3, port, "appendonly yes", "appendfsync no");
		start(1, port + 3, "save 1 1");
		start(1, port + 4);
		port += MASTERS;
		Path logs = Files.createDirectories(Path.of("target", "nemesis"));
		for (int i = 0; i < CLIENTS; i++) {
			List<CutProxy> proxies = new ArrayList<>();
			for (RedisMaster master : this.masters) {
				proxies.add(new CutProxy(port++, master.port()));
			}
			this.links.add(proxies);
			String nodes = proxies.stream().map(CutProxy::address).collect(Collectors.joining(","));
			File log = Files.createTempFile(logs, "client-" + i + "-", ".log").toFile();
			this.clients.add(new ClientProcess(i, this.database, log,
					Stream.of("nodes=" + nodes, "max-lease=2s", "lease=1s", "wait-for=2s")
						.map((property) -> "--redlock." + property)
						.toList()));
		}
		for (ClientProcess client : this.clients) {
			client.await(NemesisClient.READY, Duration.ofMinutes(2));
		}
		for (int i = 0; i < BUSY_THREADS; i++) {
			this.busyThreads.execute(NemesisTests::spin);
		}
	}

	private static void spin() {
		while (!Thread.interrupted()) {
			Thread.onSpinWait();
		}
	}

	private void start(int count, int firstPort, String... config) {
		RedisMasters more = this.clocks.start(() -> RedisMasters.startAt(count, firstPort, config));
		this.started.add(more);
		more.forEach(this.masters::add);
	}

	@AfterEach
	void stop() {
		this.busyThreads.shutdownNow();
		this.clients.forEach(ClientProcess::close);
		this.links.forEach((ofClient) -> ofClient.forEach(CutProxy::close));
		this.started.forEach(RedisMasters::close);
		this.clocks.close();
		this.server.stop();
	}

	@Test
	void keepsThePromises() throws Exception {
		Nemesis nemesis = new Nemesis(this.masters, this.clocks, this.links, this.clients, SEED);
		this.clients.forEach((client) -> client.send(NemesisClient.WORK));
		await().atMost(Duration.ofSeconds(60)).until(() -> nemesis.voting().size() == MASTERS);
		nemesis.injectFaults(DURATION);
		long repaired = System.nanoTime();
		await().atMost(Duration.ofSeconds(30)).until(() -> nemesis.voting().size() == MASTERS);
		Duration allVote = Duration.ofNanos(System.nanoTime() - repaired);
		List<String> ends = answers(NemesisClient.STOP, NemesisClient.STOPPED);
		List<String> reached = answers(NemesisClient.REACH, NemesisClient.REACHED);
		History history = history();
		List<Violation> violations = history.check();
		System.out.printf("""
				nemesis: seed %d, %d s: %d leases, %d faults %s
				nemesis: clients %s
				nemesis: %d stale writes rejected; longest outage %d ms; %d ms after the end all masters voted, \
				and the clients got each key within %s ms
				nemesis: %d violations
				""", SEED, DURATION.toSeconds(), history.leases(), nemesis.faults().size(), nemesis.faultsByKind(),
				ends, history.rejectedStaleWrites(), history.longestOutage() / 1_000_000, allVote.toMillis(), reached,
				violations.size());
		violations.stream().limit(10).forEach((violation) -> print(violation, history, nemesis));
		assertThat(violations).isEmpty();
		assertThat(this.clients).allSatisfy((client) -> assertThat(client.failures()).isEmpty());
		assertThat(history.leases()).isGreaterThan(LEASES_A_SECOND * DURATION.toSeconds());
		assertThat(history.rejectedStaleWrites()).isPositive();
		if (DURATION.compareTo(TIME_FOR_ALL_FAULTS) >= 0) {
			assertThat(nemesis.faultsByKind()).containsOnlyKeys(nemesis.kinds());
		}
		assertThat(nemesis.faults()).hasSizeGreaterThanOrEqualTo((int) DURATION.toSeconds() / 3);
	}

	// among other faults, a lost lease would not show what has caused the loss
	@Test
	void burstsCostNoLeaseEvenIfAMinorityHangs() throws Exception {
		Nemesis nemesis = new Nemesis(this.masters, this.clocks, this.links, this.clients, SEED);
		await().atMost(Duration.ofSeconds(60)).until(() -> nemesis.voting().size() == MASTERS);
		this.clients.forEach((client) -> client.send(NemesisClient.WORK));
		await().atMost(Duration.ofMinutes(2))
			.pollInterval(Duration.ofSeconds(1))
			.until(() -> history().leases() >= WARM_UP_LEASES);
		answers(NemesisClient.KEEP, NemesisClient.KEPT);
		nemesis.injectBursts(DURATION.dividedBy(2));
		long grantedByAll = count(NemesisClient.COUNT_GRANTED);
		nemesis.injectBurstsWhileAMinorityHangs(DURATION.dividedBy(2));
		long grantedByMajority = count(NemesisClient.COUNT_GRANTED);
		List<String> waits = answers(NemesisClient.LONGEST_WAIT, NemesisClient.COUNTED);
		answers(NemesisClient.STOP, NemesisClient.STOPPED);
		long lost = count(NemesisClient.COUNT_LOST);
		List<String> pauses = answers(NemesisClient.LONGEST_PAUSE, NemesisClient.COUNTED);
		History history = history();
		System.out.printf("""
				nemesis: %d s: %d leases of workers, faults %s
				nemesis: %d locks granted in bursts, and %d while a minority hung; %d renewed leases lost
				nemesis: the clients were paused for up to %s ms, and the callers of bursts waited for up to %s ms
				""", DURATION.toSeconds(), history.leases(), nemesis.faultsByKind(), grantedByAll, grantedByMajority,
				lost, pauses, waits);
		assertThat(lost).as("leases lost by clients that were paused for up to %s ms", pauses).isZero();
		assertThat(Math.min(grantedByAll, grantedByMajority)).isGreaterThan(GRANTS_A_SECOND * DURATION.toSeconds() / 2);
		assertThat(history.check()).isEmpty();
		assertThat(this.clients).allSatisfy((client) -> assertThat(client.failures()).isEmpty());
	}

	private long count(String command) throws InterruptedException {
		return answers(command, NemesisClient.COUNTED).stream().mapToLong(Long::parseLong).sum();
	}

	private List<String> answers(String command, String answer) throws InterruptedException {
		this.clients.forEach((client) -> client.send(command));
		List<String> answers = new ArrayList<>();
		for (ClientProcess client : this.clients) {
			answers.add(client.await(answer, Duration.ofSeconds(60)));
		}
		return answers;
	}

	private History history() throws SQLException {
		try (Ledger ledger = new Ledger(this.database)) {
			return ledger.history();
		}
	}

	private static void print(Violation violation, History history, Nemesis nemesis) {
		System.out.printf("%n%s on %s: %s%n", violation.promise(), violation.key(), violation.text());
		history.around(violation.key(), violation.at(), AROUND).forEach((tenure) -> System.out.println("  " + tenure));
		nemesis.faults()
			.stream()
			.filter((fault) -> fault.from() <= violation.at() + AROUND && fault.until() >= violation.at() - AROUND)
			.forEach((fault) -> System.out.println("  " + fault));
	}

}
