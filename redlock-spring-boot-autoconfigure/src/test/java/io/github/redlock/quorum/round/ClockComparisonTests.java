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

package io.github.redlock.quorum.round;

import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import io.github.redlock.quorum.master.AcquireReply.Granted;
import io.github.redlock.quorum.master.AcquireReply.Unknown;
import io.github.redlock.quorum.master.MasterStatus.Condition;
import io.github.redlock.quorum.time.Clocks;
import io.github.redlock.quorum.time.Moment;
import io.github.redlock.quorum.time.Timer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

/**
 * Tests for {@link ClockComparison} with three masters and a process whose clocks differ.
 */
class ClockComparisonTests implements Clocks {

	/** The true time. It advances only with each reading, and with {@link #pass}. */
	private long micros = TimeUnit.DAYS.toMicros(20_000);

	private final List<RecordingMaster> masters = Stream.generate(this::newMaster).limit(3).toList();

	private final Quorum quorum = RecordingMaster.quorum(this.masters, new QuorumSettings(Duration.ofMillis(50),
			Duration.ofMillis(5), Duration.ofMillis(100), Duration.ofMinutes(1)), this,
			(task, delay) -> Timer.Cancellable.NONE);

	private final ClockComparison comparison = new ClockComparison(this.quorum);

	/** Why masters do not answer. */
	private Condition others = Condition.HUNG;

	private long suspendedMicros;

	private long secondsAhead;

	private long millisBehind;

	private long wallTickMicros;

	@BeforeEach
	void know() {
		compare(0, 1, 2);
		assertThat(quarantined()).isEmpty();
	}

	@Test
	void quarantinesTheMasterWhoseClockWasSet() {
		this.masters.get(1).millisAhead = 10_000;
		assertThat(compare(0, 1, 2)).containsExactly(1);
		assertThat(compare(0, 1, 2)).isEmpty();
	}

	@Test
	void doesNotCompareTheClocksOfTwoServers() {
		this.masters.get(1).server = "promoted";
		this.masters.get(1).millisAhead = 10_000;
		assertThat(compare(0, 1, 2)).isEmpty();
		this.masters.get(1).millisAhead = 0;
		assertThat(compare(0, 1, 2)).containsExactly(1);
	}

	@Test
	void quarantinesNoMasterWhileAnAnswerIsMissing() {
		this.masters.get(1).millisAhead = 10_000;
		this.secondsAhead = 10;
		assertThat(compare(0, 1)).isEmpty();
		assertThat(compare(0, 1, 2)).containsExactly(1);
	}

	@Test
	void doesNotWaitForAMasterThatRepliesWithErrors() {
		this.masters.get(1).millisAhead = 10_000;
		this.others = Condition.FAILING;
		assertThat(compare(0, 1)).containsExactly(1);
	}

	@Test
	void quarantinesNoMasterIfMostClocksWereSetBack() {
		this.masters.get(0).millisAhead = -600_000;
		this.masters.get(1).millisAhead = -600_000;
		assertThat(compare(0, 1, 2)).doesNotContain(0, 1);
	}

	@Test
	void quarantinesNoMasterIfThisMachineWasSuspended() {
		suspend(Duration.ofSeconds(600));
		assertThat(compare(0, 1, 2)).isEmpty();
		assertThat(this.quorum.masters()).noneMatch((master) -> master.votingRight().clock().hasStepped());
	}

	/**
	 * The two distant masters cannot tell whether there was a pause, but do not disprove
	 * it either.
	 */
	@ParameterizedTest
	@ValueSource(ints = { 5, 15, 25, 35 })
	void quarantinesNoNearMasterBecauseOthersAreFarAway(int pauseMillis) {
		for (int i = 0; i < 3; i++) {
			compareFromAfar();
		}
		suspend(Duration.ofMillis(pauseMillis));
		this.millisBehind = pauseMillis;
		for (int i = 0; i < 3; i++) {
			assertThat(compareFromAfar()).isEmpty();
		}
	}

	@ParameterizedTest
	@ValueSource(ints = { -15, 15 })
	void waitsForAnAbsentMasterIfASlowReplyCannotDisproveAStep(int stepMillis) {
		advanceFirstClock(stepMillis);
		compareWithSlowReplies(40, 0, 1);
		assertThat(this.quorum.masters().get(0).votingRight().clock().hasStepped()).isTrue();
		assertThat(compare(0, 1, 2)).containsExactly(0);
	}

	@Test
	void quarantinesNoMasterIfAllRepliesAreReadLateAfterAShortPause() {
		suspend(Duration.ofMillis(30));
		this.millisBehind = 30;
		ask(0, 1, 2);
		compareLate(45);
		assertThat(compare(0, 1, 2)).isEmpty();
	}

	private void compareLate(int millis) {
		Moment asked = this.comparison.begin();
		Runnable deliver = askWithDelay(0, 0, 1, 2);
		pass(millis);
		deliver.run();
		compare(asked, 0, 1, 2);
	}

	@Test
	void doesNotBlameAnAbsentMasterThatHasShownOneOfTwoSuspensions() {
		suspend(Duration.ofSeconds(1));
		ask(1);
		suspend(Duration.ofSeconds(2));
		assertThat(compare(0, 2)).isEmpty();
		assertThat(compare(0, 1, 2)).isEmpty();
	}

	@Test
	void quarantinesAnAbsentMasterWhoseClockWasSetBeforeASuspension() {
		this.masters.get(1).millisAhead = 1_000;
		ask(1);
		suspend(Duration.ofSeconds(2));
		assertThat(compare(0, 2)).isEmpty();
		assertThat(compare(0, 1, 2)).containsExactly(1);
	}

	@Test
	void aMissedSuspensionDoesNotExcuseAStepThatWasReverted() {
		advanceFirstClock(2_000);
		advanceFirstClock(-2_000);
		suspend(Duration.ofSeconds(600));
		assertThat(compare(1, 2)).isEmpty();
		assertThat(compare(0, 1, 2)).containsExactly(0);
	}

	@Test
	void aSuspensionDoesNotExcuseAStepThatWasReverted() {
		advanceFirstClock(1_000);
		advanceFirstClock(-1_000);
		suspend(Duration.ofSeconds(600));
		assertThat(compare(0, 1, 2)).containsExactly(0);
	}

	@Test
	void doesNotBlameAMasterThatShowsAMissedSuspensionTogetherWithTheNextOne() {
		suspend(Duration.ofHours(1));
		assertThat(compare(0, 1)).isEmpty();
		pauseVirtualMachine(10);
		assertThat(compare(0, 1, 2)).isEmpty();
	}

	@Test
	void doesNotBlameALongSilentMasterWhoseReplyPredatesASuspension() {
		pass(200_000);
		compare(0, 1);
		Runnable deliver = askWithDelay(0, 2);
		suspend(Duration.ofSeconds(1));
		assertThat(compare(0, 1)).isEmpty();
		deliver.run();
		assertThat(compare(0, 1, 2)).isEmpty();
	}

	@Test
	void quarantinesAMasterWhoseClockIsSetSoonAfterItHasShownAMissedSuspension() {
		suspend(Duration.ofHours(1));
		assertThat(compare(1, 2)).isEmpty();
		assertThat(compare(0, 1, 2)).isEmpty();
		advanceFirstClock(20_000);
		assertThat(compare(0, 1, 2)).containsExactly(0);
	}

	@ParameterizedTest
	@ValueSource(ints = { 0, 1 })
	void doesNotUseTheTimeOfAMasterThatHasMissedASuspension(int secondsShown) {
		suspend(Duration.ofSeconds(secondsShown));
		ask(1);
		suspend(Duration.ofSeconds(600));
		assertThat(compare(0, 2)).isEmpty();
		advanceFirstClock(-600_000);
		assertThat(this.quorum.agreedTime()).isZero();
		ask(1);
		assertThat(this.quorum.agreedTime()).isCloseTo(this.micros, within(1_000L));
	}

	@Test
	void doesNotBlameAMasterWhoseReplyArrivesAfterASuspensionWasFound() {
		Moment asked = this.comparison.begin();
		Runnable deliver = askWithDelay(0, 1);
		suspend(Duration.ofSeconds(1));
		assertThat(compare(0, 2)).isEmpty();
		deliver.run();
		compare(asked, 0, 1, 2);
		assertThat(compare(0, 1, 2)).isEmpty();
	}

	@Test
	void lateRepliesDoNotExcuseAStepThatEndsLeasesEarly() {
		advanceFirstClock(200);
		compareWithSlowReplies(600, 0, 1, 2);
		assertThat(compare(0, 1, 2)).containsExactly(0);
	}

	private void advanceFirstClock(int millis) {
		this.masters.get(0).millisAhead += millis;
		ask(0);
	}

	private List<Integer> compareFromAfar() {
		compareWithSlowReplies(40, 0, 1, 2);
		return quarantined();
	}

	// only the first master answers at once
	private void compareWithSlowReplies(int roundTripMillis, int... answering) {
		Moment asked = this.comparison.begin();
		ask(answering[0]);
		Runnable deliver = askWithDelay(roundTripMillis / 2, Arrays.copyOfRange(answering, 1, answering.length));
		pass(roundTripMillis / 2);
		deliver.run();
		compare(asked, answering);
	}

	/**
	 * Ask masters, whose replies are not read yet.
	 * @param millis how long the requests take to arrive
	 * @return delivers the replies
	 */
	private Runnable askWithDelay(int millis, int... indexes) {
		List<RecordingMaster> asked = IntStream.of(indexes).mapToObj(this.masters::get).toList();
		asked.forEach((master) -> master.acquired = new CompletableFuture<>());
		ask(indexes);
		pass(millis);
		long time = readMicros();
		return () -> asked.forEach((master) -> {
			master.answeredAt = time;
			master.acquired.complete(new Granted(1));
			master.answeredAt = 0;
		});
	}

	@Test
	void quarantinesNoMasterIfThisMachineWasPausedForAMoment() {
		pass(450);
		ask(0, 1, 2);
		suspend(Duration.ofMillis(4));
		assertThat(compare(0, 1, 2)).isEmpty();
		assertThat(this.quorum.masters()).noneMatch((master) -> master.votingRight().clock().hasStepped());
	}

	@Test
	void countsTheTimeIfThisVirtualMachineWasPaused() {
		Moment before = this.quorum.clocks().now();
		suspend(Duration.ofSeconds(600));
		this.secondsAhead = -600;
		assertThat(compare(0, 1, 2)).isEmpty();
		// the clocks of the masters may be half a percent slow
		assertThat(before.until(this.quorum.clocks().now())).isBetween(Duration.ofSeconds(600),
				Duration.ofSeconds(604));
	}

	@ParameterizedTest
	@ValueSource(ints = { 400, 1200 })
	void countsTheWholePauseEvenIfAllRepliesAreReadLate(int lateMillis) {
		Moment before = this.quorum.clocks().now();
		pauseVirtualMachine(1);
		ask(0, 1, 2);
		compareLate(lateMillis);
		assertThat(before.until(this.quorum.clocks().now())).isGreaterThan(Duration.ofMillis(990 + lateMillis));
	}

	@Test
	void countsAPauseWhileItWaitsForAnAbsentMaster() {
		Moment before = this.quorum.clocks().now();
		pauseVirtualMachine(1);
		ask(0);
		Moment asked = this.comparison.begin();
		ask(0);
		Runnable deliver = askWithDelay(0, 1);
		pass(1200);
		deliver.run();
		compare(asked, 0, 1);
		assertThat(before.until(this.quorum.clocks().now())).isGreaterThan(Duration.ofMillis(990 + 1200));
	}

	@Test
	void countsAPauseWithTheFirstCheckupThatShowsIt() {
		Moment before = this.quorum.clocks().now();
		pauseVirtualMachine(10);
		Moment asked = this.comparison.begin();
		ask(0, 1);
		compare(asked, 0, 1);
		assertThat(before.until(this.quorum.clocks().now())).isBetween(Duration.ofSeconds(10), Duration.ofSeconds(11));
	}

	@Test
	void countsAPauseThatFollowsAStepOfTheWallClock() {
		this.secondsAhead = 60;
		Moment renewed = this.quorum.clocks().now();
		pauseVirtualMachine(10);
		assertThat(compare(0, 1, 2)).isEmpty();
		assertThat(renewed.until(this.quorum.clocks().now())).isBetween(Duration.ofSeconds(10), Duration.ofSeconds(11));
	}

	@Test
	void addsASuspensionThatOnlyTheWallClockHasShownToAnEarlierPause() {
		Moment before = this.quorum.clocks().now();
		pauseVirtualMachine(12);
		assertThat(compare(0, 1, 2)).isEmpty();
		suspend(Duration.ofSeconds(20));
		assertThat(before.until(this.quorum.clocks().now())).isBetween(Duration.ofSeconds(32), Duration.ofSeconds(33));
	}

	@Test
	void countsAPauseThatALongSilentMasterCannotRuleOutWhileAnotherOneHangs() {
		pass(1_200_000);
		compare(0, 2);
		Moment before = this.quorum.clocks().now();
		pauseVirtualMachine(10);
		compare(0, 1);
		assertThat(before.until(this.quorum.clocks().now())).isBetween(Duration.ofSeconds(10), Duration.ofSeconds(11));
	}

	@Test
	void stepOfAMasterThatHasFailedSinceDoesNotHideAPause() {
		pass(600_000);
		compare(0, 2);
		advanceFirstClock(5_000);
		Moment before = this.quorum.clocks().now();
		pauseVirtualMachine(10);
		compare(1, 2);
		assertThat(before.until(this.quorum.clocks().now())).isBetween(Duration.ofSeconds(10), Duration.ofSeconds(11));
	}

	@Test
	void countsASuspensionOnceByTheWallClockAndOnceByTheMasters() {
		Moment before = this.quorum.clocks().now();
		suspend(Duration.ofSeconds(600));
		assertThat(compare(0, 1, 2)).isEmpty();
		assertThat(compare(0, 1, 2)).isEmpty();
		assertThat(before.until(this.quorum.clocks().now())).isBetween(Duration.ofSeconds(1200),
				Duration.ofSeconds(1204));
	}

	@Test
	void doesNotBlameAMasterThatWasAwayWhenThisMachineResumed() {
		suspend(Duration.ofSeconds(600));
		this.masters.get(1).millisAhead = 2_000;
		assertThat(compare(0, 2)).isEmpty();
		assertThat(compare(0, 1, 2)).isEmpty();
	}

	@Test
	void doesNotBlameAServerThatIsFirstHeardAfterASuspension() {
		suspend(Duration.ofSeconds(600));
		this.masters.get(1).server = "promoted";
		assertThat(compare(0, 1, 2)).isEmpty();
		this.masters.get(1).millisAhead = 10_000;
		assertThat(compare(0, 1, 2)).containsExactly(1);
	}

	@Test
	void quarantinesAServerWhoseClockIsSetRightAfterItWasFirstHeard() {
		this.masters.get(1).server = "promoted";
		ask(1);
		this.masters.get(1).millisAhead = 10_000;
		assertThat(compare(0, 1, 2)).containsExactly(1);
	}

	@Test
	void quarantinesAMasterWhoseClockWasSetDuringASuspension() {
		suspend(Duration.ofSeconds(600));
		this.masters.get(2).millisAhead = -30_000;
		assertThat(compare(0, 1, 2)).containsExactly(2);
	}

	@Test
	void quarantinesAMasterWhoseClockWasSetSlightlyDuringASuspension() {
		suspend(Duration.ofSeconds(3));
		this.masters.get(2).millisAhead = 50;
		assertThat(compare(0, 1, 2)).containsExactly(2);
	}

	@Test
	void believesTheMasterThatAgreesWithTheClockOfThisProcess() {
		suspend(Duration.ofSeconds(600));
		this.masters.get(1).millisAhead = -600_000;
		this.masters.get(2).millisAhead = 300_000;
		assertThat(compare(0, 1, 2)).containsExactly(1, 2);
	}

	@Test
	void quarantinesTheMasterWhoseClockWasSetIfAnotherOneHasFirstRepliedSlowly() {
		ClockComparisonTests unknown = new ClockComparisonTests();
		RecordingMaster slow = unknown.masters.get(1);
		slow.acquired = new CompletableFuture<>();
		unknown.others = Condition.UNREACHABLE;
		unknown.ask(0, 1);
		unknown.pass(300);
		slow.acquired.complete(new Granted(1));
		unknown.compare(0, 1);
		unknown.masters.get(0).millisAhead = -200;
		assertThat(unknown.compare(0, 1)).containsExactly(0);
	}

	@Test
	void quarantinesTheMasterOnThisMachineIfItsClockWasSet() {
		this.others = Condition.UNREACHABLE;
		this.secondsAhead = 2;
		this.masters.get(0).millisAhead = 2_000;
		assertThat(compare(0, 1)).containsExactly(0);
	}

	@Test
	void quarantinesOnlyTheMasterThatIsFurtherAheadThanASuspensionWhileAnotherIsDown() {
		this.others = Condition.UNREACHABLE;
		suspend(Duration.ofSeconds(2));
		this.masters.get(0).millisAhead = 10_000;
		assertThat(compare(0, 1)).containsExactly(0);
		assertThat(compare(0, 1, 2)).isEmpty();
	}

	@Test
	void countsAPauseButNotTheStepOfAMasterWhileAnotherOneHangs() {
		Moment before = this.quorum.clocks().now();
		pauseVirtualMachine(2);
		this.masters.get(0).millisAhead = 3_600_000;
		assertThat(compare(0, 1)).isEmpty();
		assertThat(before.until(this.quorum.clocks().now())).isBetween(Duration.ofSeconds(2), Duration.ofSeconds(3));
	}

	@ParameterizedTest
	@ValueSource(ints = { 590, 600, 700 })
	void countsTheLongestPossiblePauseIfTheOnlyTwoMastersDisagree(int secondsBehind) {
		Moment before = this.quorum.clocks().now();
		this.others = Condition.UNREACHABLE;
		pauseVirtualMachine(600);
		this.masters.get(0).millisAhead = -1000L * secondsBehind;
		compare(0, 1);
		assertThat(before.until(this.quorum.clocks().now())).isGreaterThan(Duration.ofSeconds(600));
	}

	@Test
	void countsAPauseThatOnlyOneMasterShowsBecauseTheOtherServerIsNew() {
		Moment before = this.quorum.clocks().now();
		this.others = Condition.UNREACHABLE;
		pauseVirtualMachine(600);
		this.masters.get(0).server = "promoted";
		compare(0, 1);
		assertThat(before.until(this.quorum.clocks().now())).isGreaterThan(Duration.ofSeconds(600));
	}

	@Test
	void doesNotAgeLeasesByTheStepOfOneMasterDuringAShortPause() {
		for (int i = 0; i < 3; i++) {
			compareWithSlowReplies(40, 1, 0, 2);
		}
		Moment before = this.quorum.clocks().now();
		suspend(Duration.ofMillis(15));
		advanceFirstClock(3_600_000);
		ask(1);
		compareWithSlowReplies(40, 1, 0, 2);
		assertThat(quarantined()).containsExactly(0);
		assertThat(before.until(this.quorum.clocks().now())).isLessThan(Duration.ofMillis(150));
	}

	@Test
	void quarantinesBothMastersWhoseClocksWereSetInOppositeDirections() {
		this.others = Condition.UNREACHABLE;
		this.masters.get(0).millisAhead = 10_000;
		this.masters.get(1).millisAhead = -10_000;
		assertThat(compare(0, 1)).containsExactly(0, 1);
	}

	@ParameterizedTest
	@ValueSource(ints = { 8, 8 * 3600 })
	void toleratesThatClocksDriftApartDuringASuspension(int seconds) {
		suspend(Duration.ofSeconds(seconds));
		this.masters.get(1).millisAhead = 4L * seconds;
		this.masters.get(2).millisAhead = -4L * seconds;
		assertThat(compare(0, 1, 2)).isEmpty();
		assertThat(compare(0, 1, 2)).isEmpty();
	}

	@Test
	void comparesEvenIfTheWallClockOfThisProcessIsCoarse() {
		this.wallTickMicros = 15_625;
		this.masters.get(1).millisAhead = 10_000;
		for (int i = 0; i < 5; i++) {
			Moment asked = this.comparison.begin();
			ask(0, 1, 2);
			pass(5);
			compare(asked, 0, 1, 2);
		}
		assertThat(quarantined()).containsExactly(1);
	}

	@Test
	void waitsForAllRepliesAfterASuspensionEvenIfOneClockKeepsJumping() {
		for (int i = 0; i < 20; i++) {
			Moment asked = this.comparison.begin();
			this.masters.get(2).millisAhead += 10_000;
			ask(0, 1, 2);
			compare(asked, 0, 1, 2);
		}
		assertThat(quarantined()).containsExactly(2);
		Moment asked = this.comparison.begin();
		ask(0);
		suspend(Duration.ofSeconds(600));
		ask(1, 2);
		compare(asked, 0, 1, 2);
		assertThat(compare(0, 1, 2)).doesNotContain(0, 1);
	}

	@Test
	void countsTheTimeOfALongPauseAfterManyShortOnes() {
		for (int i = 0; i < 20; i++) {
			pauseVirtualMachine(1);
			assertThat(compare(0, 1, 2)).isEmpty();
		}
		this.others = Condition.UNREACHABLE;
		Moment asked = this.comparison.begin();
		ask(0);
		pauseVirtualMachine(600);
		ask(2);
		compare(asked, 0, 2);
		assertThat(compare(0, 2)).isEmpty();
		assertThat(asked.until(this.quorum.clocks().now())).isGreaterThan(Duration.ofSeconds(590));
	}

	@Test
	void countsASuspensionOnceByEachClockAfterManyShortOnes() {
		for (int i = 0; i < 20; i++) {
			suspend(Duration.ofSeconds(1));
			assertThat(compare(0, 1, 2)).isEmpty();
		}
		Moment asked = this.comparison.begin();
		ask(0, 1, 2);
		suspend(Duration.ofSeconds(600));
		compare(asked, 0, 1, 2);
		assertThat(compare(0, 1, 2)).isEmpty();
		assertThat(asked.until(this.quorum.clocks().now())).isLessThan(Duration.ofSeconds(1210));
	}

	private void pauseVirtualMachine(int seconds) {
		suspend(Duration.ofSeconds(seconds));
		this.secondsAhead -= seconds;
	}

	@Test
	void quarantinesAMasterWhoseClockStepWasReverted() {
		this.masters.get(0).millisAhead = 10_000;
		ask(0);
		this.masters.get(0).millisAhead = 0;
		assertThat(compare(0, 1, 2)).containsExactly(0);
	}

	/**
	 * Ask twice, since the first replies may only trigger the comparison.
	 * @param answering the masters that answer
	 * @return the quarantined masters
	 */
	private List<Integer> compare(int... answering) {
		for (int i = 0; i < 2; i++) {
			Moment asked = this.comparison.begin();
			ask(answering);
			compare(asked, answering);
		}
		return quarantined();
	}

	private void compare(Moment asked, int... answering) {
		Replies replies = RecordingMaster.replies(this.quorum,
				(index) -> IntStream.of(answering).anyMatch((each) -> each == index) ? new Granted(1)
						: new Unknown("no answer", this.others));
		this.quorum.loop().execute(() -> this.comparison.compare(replies, asked));
	}

	private void ask(int... indexes) {
		for (int index : indexes) {
			RecordingMaster.inspect(this.quorum, index);
		}
	}

	private List<Integer> quarantined() {
		List<Integer> quarantined = Stream.of(0, 1, 2)
			.filter((index) -> this.masters.get(index).calls.contains("quarantine"))
			.toList();
		this.masters.forEach((master) -> master.calls.clear());
		return quarantined;
	}

	private RecordingMaster newMaster() {
		RecordingMaster master = RecordingMaster.answering(new Granted(1));
		master.time = this::readMicros;
		return master;
	}

	private void suspend(Duration time) {
		pass(time.toMillis());
		this.suspendedMicros += TimeUnit.MICROSECONDS.convert(time);
	}

	private void pass(long millis) {
		this.micros += TimeUnit.MILLISECONDS.toMicros(millis);
	}

	private long readMicros() {
		return ++this.micros;
	}

	@Override
	public long nanoTime() {
		return TimeUnit.MICROSECONDS.toNanos(readMicros() - this.suspendedMicros);
	}

	@Override
	public long wallMicros() {
		long time = readMicros() + TimeUnit.SECONDS.toMicros(this.secondsAhead)
				- TimeUnit.MILLISECONDS.toMicros(this.millisBehind);
		return time - time % Math.max(1, this.wallTickMicros);
	}

}
