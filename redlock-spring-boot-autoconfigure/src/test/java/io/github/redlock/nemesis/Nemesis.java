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

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import io.github.redlock.autoconfigure.MasterProbe;
import io.github.redlock.nemesis.CutProxy.LinkState;
import io.github.redlock.nemesis.Fault.Kind;
import io.github.redlock.scenarios.ServerClocks;
import io.github.redlock.test.RedisMaster;

import static org.awaitility.Awaitility.await;

/**
 * Injects faults into masters, clients and the links between them, and repairs them
 * later. A master in quarantine counts as faulty. More than a minority is faulty only
 * with the two kinds of fault that say so, which begin when all masters vote.
 */
final class Nemesis {

	private static final List<Kind> FREQUENT = List.of(Kind.CLOCK, Kind.CLOCK, Kind.KILL, Kind.KILL, Kind.RESTART,
			Kind.WIPE, Kind.FORGET, Kind.FORGET, Kind.HANG, Kind.HANG, Kind.CUT, Kind.SLOW, Kind.DEAF, Kind.MUTE,
			Kind.PARTITION, Kind.PARTITION, Kind.PAUSE, Kind.PAUSE, Kind.BURST, Kind.BURST);

	private static final int PERCENT_OF_MAJORITY = 20;

	/** Longer than the leases, so that each clock step may end some. */
	private static final Duration SHORTEST_STEP = Duration.ofSeconds(1);

	private final List<RedisMaster> masters;

	private final ServerClocks clocks;

	/** The links of each client to all masters. */
	private final List<List<CutProxy>> links;

	private final List<ClientProcess> clients;

	private final Random random;

	/** The kinds of faults that have not been injected yet. */
	private final List<Kind> untried = new ArrayList<>();

	private final int minority;

	private final List<Fault> faults = new ArrayList<>();

	private final PriorityQueue<ActiveFault> activeFaults = new PriorityQueue<>(
			Comparator.comparingLong(ActiveFault::until));

	private final Set<Integer> faultyMasters = new HashSet<>();

	private final Set<Integer> pausedClients = new HashSet<>();

	private final long begin = System.nanoTime();

	Nemesis(List<RedisMaster> masters, ServerClocks clocks, List<List<CutProxy>> links, List<ClientProcess> clients,
			long seed) {
		this.masters = masters;
		this.clocks = clocks;
		this.links = links;
		this.clients = clients;
		this.random = new Random(seed);
		this.untried.addAll(List.of(kinds()));
		Collections.shuffle(this.untried, this.random);
		this.minority = (masters.size() - 1) / 2;
	}

	/**
	 * Return the kinds of faults that are possible here.
	 * @return all, or those without clocks if there is no C compiler
	 */
	Kind[] kinds() {
		return Stream.of(Kind.values())
			.filter((kind) -> kind != Kind.CLOCK || this.clocks.areSettable())
			.toArray(Kind[]::new);
	}

	/**
	 * Inject faults for some time, at first those of a new kind, and repair everything at
	 * the end.
	 * @param time the duration, which is doubled at most to inject every kind of fault
	 * @throws InterruptedException if the thread was interrupted
	 */
	void injectFaults(Duration time) throws InterruptedException {
		long end = System.nanoTime() + time.toNanos();
		long next = System.nanoTime();
		while (System.nanoTime() < (this.untried.isEmpty() ? end : end + time.toNanos())) {
			repairUntil(System.nanoTime());
			if (System.nanoTime() >= next) {
				next = System.nanoTime()
						+ (this.untried.isEmpty() ? between(1000, 2500) : between(500, 1500)).toNanos();
				injectFault();
			}
			TimeUnit.MILLISECONDS.sleep(10);
		}
		repairUntil(Long.MAX_VALUE);
	}

	/**
	 * Inject only bursts of callers for some time.
	 * @param time the duration
	 * @throws InterruptedException if the thread was interrupted
	 */
	void injectBursts(Duration time) throws InterruptedException {
		long end = System.nanoTime() + time.toNanos();
		while (System.nanoTime() < end) {
			burst();
			TimeUnit.NANOSECONDS.sleep(between(1000, 2500).toNanos());
		}
		repairUntil(Long.MAX_VALUE);
	}

	/**
	 * Inject only bursts of callers for some time, while as many masters hang as the
	 * quorum tolerates.
	 * @param time the duration
	 * @throws InterruptedException if the thread was interrupted
	 */
	void injectBurstsWhileAMinorityHangs(Duration time) throws InterruptedException {
		for (int index = 0; index < this.minority; index++) {
			RedisMaster master = this.masters.get(index);
			inject(Kind.HANG, "master " + index, List.of(index), time, master::hang, master::resume);
		}
		injectBursts(time);
	}

	private void repairUntil(long now) {
		while (!this.activeFaults.isEmpty() && this.activeFaults.peek().until() <= now) {
			ActiveFault ended = this.activeFaults.remove();
			ended.repair().run();
			this.faults.add(new Fault(ended.kind(), ended.target(), ended.from(), System.nanoTime()));
		}
	}

	private void injectFault() {
		List<Integer> healthy = voting();
		Kind kind = choose(healthy.size());
		if (kind.isOfMajority()) {
			Collections.shuffle(healthy, this.random);
			failMajority(kind, healthy.subList(0, this.minority + 1 + this.random.nextInt(this.minority + 1)));
		}
		else if (kind == Kind.FORGET) {
			Collections.shuffle(healthy, this.random);
			forget(healthy.subList(0, this.minority + 1));
		}
		else if (kind == Kind.PAUSE) {
			pause();
		}
		else if (kind == Kind.PARTITION) {
			partition();
		}
		else if (kind == Kind.BURST) {
			burst();
		}
		else {
			failMaster(kind, healthy.get(this.random.nextInt(healthy.size())));
		}
	}

	private Kind choose(int healthy) {
		Optional<Kind> next = this.untried.stream().filter((kind) -> isPossible(kind, healthy)).findFirst();
		next.ifPresent(this.untried::remove);
		// the remaining kinds need more healthy masters, so no other master fails
		return next.orElseGet(() -> chooseAny(this.untried.isEmpty() ? healthy : 0));
	}

	private boolean isPossible(Kind kind, int healthy) {
		if (kind == Kind.CLOCK && !this.clocks.areSettable()) {
			return false;
		}
		return kind.isOfClient() || (kind.isOfMajority() ? healthy == this.masters.size()
				: healthy > this.masters.size() - this.minority);
	}

	private Kind chooseAny(int healthy) {
		if (healthy == this.masters.size() && this.random.nextInt(100) < PERCENT_OF_MAJORITY) {
			return this.random.nextBoolean() ? Kind.HANG_MAJORITY : Kind.KILL_MAJORITY;
		}
		for (;;) {
			Kind kind = FREQUENT.get(this.random.nextInt(FREQUENT.size()));
			if (isPossible(kind, healthy)) {
				return kind;
			}
		}
	}

	/**
	 * Return the masters that vote and have no fault.
	 * @return the indexes of the masters
	 */
	List<Integer> voting() {
		return IntStream.range(0, this.masters.size())
			.filter((index) -> !this.faultyMasters.contains(index) && isVoting(MasterProbe.of(this.masters.get(index))))
			.boxed()
			.collect(Collectors.toCollection(ArrayList::new));
	}

	private static boolean isVoting(MasterProbe master) {
		String member = master.command("GET", "redlock:member");
		return !member.isEmpty() && master.command("INFO", "server").contains("run_id:" + member);
	}

	private void failMaster(Kind kind, int index) {
		RedisMaster master = this.masters.get(index);
		List<CutProxy> toMaster = this.links.stream().map((ofClient) -> ofClient.get(index)).toList();
		List<Integer> faulty = List.of(index);
		String target = "master " + index;
		switch (kind) {
			case KILL -> inject(kind, target, faulty, between(100, 3000), master::kill, master::start);
			case RESTART -> inject(kind, target, faulty, Duration.ZERO, master::restart, () -> {
			});
			case WIPE -> inject(kind, target, faulty, Duration.ZERO, master::wipe, () -> {
			});
			case HANG -> inject(kind, target, faulty, between(100, 3000), master::hang, master::resume);
			case CLOCK -> inject(kind, target, faulty, between(100, 3000), () -> stepClock(master, anyStep()),
					() -> stepClock(master, Duration.ZERO));
			default -> inject(kind, target, faulty, between(100, 3000),
					() -> set(toMaster, LinkState.valueOf(kind.name())), () -> set(toMaster, LinkState.OPEN));
		}
	}

	private Duration anyStep() {
		Duration step = SHORTEST_STEP.multipliedBy(1L << this.random.nextInt(25));
		return (this.random.nextInt(3) > 0) ? step : step.negated();
	}

	// until a process notices the step, the votes of the master do not count
	private void stepClock(RedisMaster master, Duration offset) {
		this.clocks.set(master, offset);
		await().pollInSameThread().until(() -> {
			if (!isVoting(MasterProbe.of(master))) {
				return true;
			}
			// paused or cut off clients notice nothing until they are repaired
			repairUntil(System.nanoTime());
			return false;
		});
	}

	private void failMajority(Kind kind, List<Integer> indexes) {
		List<Integer> faulty = List.copyOf(indexes);
		String target = "masters " + faulty;
		if (kind == Kind.HANG_MAJORITY) {
			inject(kind, target, faulty, between(100, 2000), () -> faulty.forEach((i) -> this.masters.get(i).hang()),
					() -> faulty.forEach((i) -> this.masters.get(i).resume()));
		}
		else {
			inject(kind, target, faulty, between(0, 500), () -> faulty.forEach((i) -> this.masters.get(i).kill()),
					() -> faulty.forEach((i) -> this.masters.get(i).start()));
		}
	}

	/**
	 * Let a client acquire locks on a bare majority, and wipe one of these masters.
	 */
	private void forget(List<Integer> majority) {
		int client = this.random.nextInt(this.clients.size());
		int forgetting = majority.get(0);
		List<CutProxy> lost = IntStream.range(0, this.masters.size())
			.filter((index) -> !majority.contains(index))
			.mapToObj(this.links.get(client)::get)
			.filter(CutProxy::isOpen)
			.toList();
		inject(Kind.FORGET, "client " + client + ", masters " + majority, List.of(forgetting), between(700, 1800),
				() -> set(lost, LinkState.CUT), () -> {
					this.masters.get(forgetting).wipe();
					set(lost, LinkState.OPEN);
				});
	}

	private void partition() {
		int client = this.random.nextInt(this.clients.size());
		List<CutProxy> open = new ArrayList<>(this.links.get(client).stream().filter(CutProxy::isOpen).toList());
		if (open.isEmpty()) {
			return;
		}
		Collections.shuffle(open, this.random);
		List<CutProxy> lost = open.subList(0, 1 + this.random.nextInt(open.size()));
		LinkState state = List.of(LinkState.CUT, LinkState.SLOW, LinkState.DEAF, LinkState.MUTE)
			.get(this.random.nextInt(4));
		String target = "client " + client + ", "
				+ lost.stream().map((proxy) -> this.links.get(client).indexOf(proxy)).toList() + " " + state;
		inject(Kind.PARTITION, target, List.of(), between(300, 3000), () -> set(lost, state),
				() -> set(lost, LinkState.OPEN));
	}

	private void burst() {
		int client = this.random.nextInt(this.clients.size());
		inject(Kind.BURST, "client " + client, List.of(), Duration.ZERO,
				() -> this.clients.get(client).send(NemesisClient.BURST), () -> {
				});
	}

	private void pause() {
		int client = this.random.nextInt(this.clients.size());
		if (this.pausedClients.add(client)) {
			ClientProcess process = this.clients.get(client);
			inject(Kind.PAUSE, "client " + client, List.of(), between(1200, 3000), process::pause, () -> {
				process.resume();
				this.pausedClients.remove(client);
			});
		}
	}

	private static void set(List<CutProxy> proxies, LinkState state) {
		proxies.forEach((proxy) -> proxy.set(state));
	}

	private void inject(Kind kind, String target, List<Integer> faulty, Duration time, Runnable inject,
			Runnable repair) {
		System.out.printf("nemesis: %.1f s: %s %s for %d ms%n", (System.nanoTime() - this.begin) / 1e9, kind.text(),
				target, time.toMillis());
		long from = System.nanoTime();
		this.faultyMasters.addAll(faulty);
		inject.run();
		this.activeFaults.add(new ActiveFault(kind, target, from, System.nanoTime() + time.toNanos(), () -> {
			repair.run();
			this.faultyMasters.removeAll(faulty);
		}));
	}

	private Duration between(int minMillis, int maxMillis) {
		return Duration.ofMillis(minMillis + this.random.nextInt(maxMillis - minMillis));
	}

	long begin() {
		return this.begin;
	}

	List<Fault> faults() {
		return this.faults;
	}

	Map<Kind, Long> faultsByKind() {
		return this.faults.stream()
			.collect(Collectors.groupingBy(Fault::kind, () -> new EnumMap<>(Kind.class), Collectors.counting()));
	}

	/**
	 * A fault that has not been repaired yet.
	 *
	 * @param kind the kind of fault
	 * @param target the affected master, client or link
	 * @param from the start
	 * @param until when to repair it
	 * @param repair repairs it
	 */
	private record ActiveFault(Kind kind, String target, long from, long until, Runnable repair) {

	}

}
