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

package io.github.redlock.quorum;

import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.LongStream;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.spi.ThrowableProxy;
import io.github.redlock.LogRecorder;
import io.github.redlock.quorum.Simulation.Setting;
import io.github.redlock.quorum.time.EventLoop;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.EnumSource.Mode;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests for the promises in simulated time, under many schedules of faults. The system
 * property {@code simulation.schedules} sets the number of schedules,
 * {@code simulation.seed} the first one. A failing seed is printed, and replays exactly.
 */
@Tag("scalable")
class SimulationTests {

	private static final long SCHEDULES = Long.getLong("simulation.schedules", 100);

	/** Most bugs are found much earlier. */
	private static final long SCHEDULES_FOR_A_BUG = 3000;

	private static final long FIRST_SEED = Long.getLong("simulation.seed", 1);

	/** The event loop only logs what its tasks throw. */
	private static final Queue<Throwable> taskFailures = new ConcurrentLinkedQueue<>();

	@AutoClose
	private final LogRecorder muted = LogRecorder.muting("io.github.redlock.quorum");

	@AutoClose
	private final LogRecorder recorder = LogRecorder.of(EventLoop.class, Level.WARN,
			(entry) -> taskFailures.add(((ThrowableProxy) entry.getThrowableProxy()).getThrowable()));

	@Test
	void keepsThePromises() {
		Promises.Grants grants = run(Setting.USUAL);
		assertThat(grants.leases()).isGreaterThan(SCHEDULES);
		// suspensions of a process and lost replies can make a correct clock look wrong
		assertThat(grants.falseAlarms()).isLessThanOrEqualTo(1 + SCHEDULES / 10);
	}

	@Test
	void servesManyWaitersWithFewRounds() {
		Promises.Grants grants = run(Setting.CROWDED);
		assertThat(grants.rounds()).isLessThan(grants.leases() / 2);
	}

	@Test
	void nobodyStarves() {
		Promises.Grants grants = run(Setting.CALM);
		// the next holder is random
		assertThat(grants.refusals()).isLessThanOrEqualTo(grants.leases() / 10_000);
	}

	@Test
	void processesTakeTurnsWhateverTheirCallersRequest() {
		run(Setting.MIXED);
	}

	@Test
	void processesTakeTurnsWhileAMinorityFails() {
		run(Setting.DEGRADED);
	}

	@Test
	@Tag("slow")
	void distantProcessesHaveAnEqualShare() {
		run(Setting.DISTANT);
	}

	@Test
	@Tag("slow")
	void loadReducesNeitherLeasesNorThroughput() {
		run(Setting.LOADED);
	}

	@Test
	@Tag("slow")
	void staysSafeWhileProcessesCannotKeepUpWithTheirCallers() {
		run(Setting.BACKLOGS);
	}

	@Test
	void tokensStayUniqueEvenIfTheMastersClocksRunFarTooFast() {
		run(Setting.FAST_MASTERS);
	}

	@Test
	void mastersThatFailRightAfterTheirInstallationAreNotInstalledAgain() {
		run(Setting.NEW_MASTERS);
	}

	@Test
	void staysSafeWhileAMajorityIsDown() {
		run(Setting.OUTAGES);
	}

	@Test
	void toleratesAMasterWhoseClockKeepsJumping() {
		run(Setting.ERRATIC_CLOCK);
	}

	@Test
	void learnsFromTheMastersForHowLongAVirtualMachineWasPaused() {
		run(Setting.PAUSED_MACHINES);
	}

	@Test
	void processesWhoseListsDifferByOneMasterExcludeEachOther() {
		run(Setting.TWO_LISTS);
	}

	@Test
	void breakingALockAffectsOnlyItsHolder() {
		run(Setting.BROKEN_LOCKS);
	}

	@Test
	void holdersMayChangeTheirLeasesWithinABatch() {
		run(Setting.CHANGING_LEASES);
	}

	@ParameterizedTest
	@EnumSource(mode = Mode.EXCLUDE, names = { "TOKEN_WITHOUT_HOLDER_CHECK", "TOKEN_WITHOUT_BOUND" })
	@Tag("long")
	void findsThePlantedBug(PlantedBug bug) {
		find(bug, SCHEDULES_FOR_A_BUG);
	}

	@ParameterizedTest
	@EnumSource(names = { "TOKEN_WITHOUT_HOLDER_CHECK", "TOKEN_WITHOUT_BOUND" })
	@Tag("long")
	void findsThePlantedBugThatFewSchedulesReveal(PlantedBug bug) {
		find(bug, 10 * SCHEDULES_FOR_A_BUG);
	}

	@ParameterizedTest
	@EnumSource(Setting.class)
	@Tag("long")
	void replaysExactly(Setting setting) {
		assertThat(new Simulation(7, setting, null).run()).isEqualTo(new Simulation(7, setting, null).run());
	}

	@Test
	void replaysAViolationExactly() {
		Optional<String> found = violation(1, PlantedBug.QUORUM_OF_HALF);
		assertThat(found).isPresent().isEqualTo(violation(1, PlantedBug.QUORUM_OF_HALF));
	}

	private static void find(PlantedBug bug, long atMost) {
		Optional<String> found = LongStream.rangeClosed(1, schedules(atMost, bug.setting()))
			.parallel()
			.mapToObj((seed) -> violation(seed, bug))
			.flatMap(Optional::stream)
			.filter((violation) -> violation.contains(bug.promise()))
			.findAny();
		System.out.printf("simulation: %s: %s%n", bug, found.orElse("not found"));
		assertThat(found).isPresent();
	}

	private static long schedules(long usual, Setting setting) {
		return switch (setting) {
			case USUAL, NEW_MASTERS -> usual;
			case CROWDED, CALM, MIXED, DEGRADED -> Math.max(1, usual / 10);
			case LOADED, BACKLOGS -> Math.max(1, usual / 30);
			case DISTANT -> Math.max(1, usual / 100);
			default -> Math.max(1, usual / 3);
		};
	}

	private static Promises.Grants run(Setting setting) {
		taskFailures.clear();
		long end = FIRST_SEED + schedules(SCHEDULES, setting);
		Promises.Grants grants = LongStream.range(FIRST_SEED, end)
			.parallel()
			.mapToObj((seed) -> new Simulation(seed, setting, null).run())
			.reduce(Promises.Grants.NONE, Promises.Grants::plus);
		assertThat(taskFailures).isEmpty();
		System.out.printf(
				"simulation: %s, seeds %d to %d: %d leases in %d rounds, %d failed acquisitions, %d false alarms, no violation, trace %x%n",
				setting, FIRST_SEED, end - 1, grants.leases(), grants.rounds(), grants.refusals(), grants.falseAlarms(),
				grants.trace());
		return grants;
	}

	private static Optional<String> violation(long seed, PlantedBug bug) {
		try {
			new Simulation(seed, bug.setting(), bug).run();
			return Optional.empty();
		}
		catch (AssertionError ex) {
			return Optional.of(ex.getMessage());
		}
	}

}
