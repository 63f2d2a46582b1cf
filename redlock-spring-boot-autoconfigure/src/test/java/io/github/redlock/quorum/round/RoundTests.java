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
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import io.github.redlock.Lease;
import io.github.redlock.LockBusyException;
import io.github.redlock.QuorumUnavailableException;
import io.github.redlock.quorum.LockOptions;
import io.github.redlock.quorum.QuorumLocks;
import io.github.redlock.quorum.QuorumObserver;
import io.github.redlock.quorum.master.AcquireReply;
import io.github.redlock.quorum.master.AcquireReply.Busy;
import io.github.redlock.quorum.master.AcquireReply.Granted;
import io.github.redlock.quorum.master.AcquireReply.Reserved;
import io.github.redlock.quorum.master.Answer;
import io.github.redlock.quorum.master.ErrorReplyException;
import io.github.redlock.quorum.master.LockNode;
import io.github.redlock.quorum.master.LockRequest;
import io.github.redlock.quorum.master.Master;
import io.github.redlock.quorum.master.MasterStatus;
import io.github.redlock.quorum.master.MasterStatus.Condition;
import io.github.redlock.quorum.master.QueueState;
import io.github.redlock.quorum.time.Clocks;
import io.github.redlock.quorum.time.EventLoop;
import io.github.redlock.quorum.time.Timer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

/**
 * Tests for a {@link Round} on masters whose answers are late, missing or different.
 */
class RoundTests implements Clocks {

	private static final Duration ENDLESS = Duration.ofHours(1);

	private static final QuorumSettings SETTINGS = new QuorumSettings(ENDLESS, Duration.ofMillis(5),
			Duration.ofMillis(100), Duration.ofMinutes(1));

	private static final LockRequest REQUEST = new LockRequest(List.of("a"), "owner", Duration.ofSeconds(5));

	private static final Busy HELD = new Busy(0, Duration.ofSeconds(1), 1, "another", QueueState.NONE, null, false);

	private final RecordingMaster master = new RecordingMaster();

	private final List<Runnable> scheduled = new ArrayList<>();

	/** Tasks with a longer delay never run. */
	private Duration longestScheduled = ENDLESS.dividedBy(10);

	/** Those of the last quorum. */
	private List<Master> masters = List.of();

	/** How far the clocks of this process are ahead of those of the system. */
	private Duration skipped = Duration.ZERO;

	private final EventLoop loop = new EventLoop(Runnable::run, this::never, () -> 0);

	private final Quorum quorum = quorum(List.of(this.master));

	@Test
	void asksNoMasterIfItIsAbandonedAtOnce() {
		Round round = round(this.quorum, REQUEST);
		CompletableFuture<Verdict> verdict = this.loop.submit(() -> {
			CompletableFuture<Verdict> begun = round.begin();
			round.abandonIfUndecided();
			return begun;
		});
		assertThat(verdict).isCompletedWithValue(Verdict.ABANDONED);
		assertThat(this.master.calls).isEmpty();
	}

	@Test
	void releasesNothingIfAllMastersAreSuspended() {
		Quorum three = quorum(List.of(this.master, this.master, this.master));
		three.masters().forEach(this::suspend);
		assertThat(this.loop.submit(round(three, REQUEST)::begin)).isCompletedWithValue(Verdict.NO_QUORUM);
		assertThat(this.master.calls).isEmpty();
	}

	@Test
	void lateRefusalIsOnlyHandledWhileAMajorityCanAgree() {
		assertThat(handledRefusals(true)).containsExactly(2);
		assertThat(handledRefusals(false)).containsExactly(1);
	}

	// the first master agrees, and the third one refuses after its timeout
	private List<Integer> handledRefusals(boolean secondAgrees) {
		List<Consumer<Answer>> answers = new ArrayList<>();
		Quorum three = quorum(Stream.generate(RecordingMaster::new).limit(3).toList());
		QuorumCall call = new QuorumCall(three, (master, answer) -> answers.add(answer));
		answers.get(0).accept(Answer.YES);
		answers.get(1).accept(secondAgrees ? Answer.YES : Answer.NO);
		answers.get(2).accept(Answer.NONE);
		List<Integer> handled = new ArrayList<>();
		call.handleRefusals((master) -> handled.add(master.index()));
		answers.get(2).accept(Answer.NO);
		return handled;
	}

	@Test
	void releasesOnlyOnMastersThatWereAsked() {
		Master master = suspend();
		Round first = round(this.quorum, REQUEST);
		this.loop.submit(first::begin);
		this.loop.submit(first::release);
		this.loop.execute(() -> master.drain(Master.IGNORED));
		assertThat(this.master.calls).containsExactly("ping");
	}

	@Test
	void sendsPendingReleasesAtOnceWhenAMasterIsBack() {
		Master master = suspend();
		master.releaseLater(REQUEST);
		this.loop.execute(master::maintain);
		assertThat(this.master.calls).containsExactly("ping");
		this.master.pinged.complete(null);
		assertThat(master.isSuspended()).isFalse();
		assertThat(this.master.calls).containsExactly("ping", "release " + Integer.MAX_VALUE);
	}

	@Test
	void doesNotKeepSendingAllReleasesToAMasterThatRefusesThem() {
		Master master = this.quorum.masters().get(0);
		for (int i = 0; i < 100; i++) {
			master.releaseLater(new LockRequest(List.of("a"), "owner-" + i, Duration.ofSeconds(5)));
		}
		this.master.released = CompletableFuture.failedStage(new ErrorReplyException("MISCONF"));
		assertThat(releasesOfNextMaintenance(master)).isBetween(2L, 99L);
		assertThat(releasesOfNextMaintenance(master)).isOne();
		assertThat(releasesOfNextMaintenance(master)).isOne();
		assertThat(master.isUnreachable()).isFalse();
		this.master.released = CompletableFuture.completedStage(true);
		assertThat(releasesOfNextMaintenance(master)).isEqualTo(100);
		assertThat(releasesOfNextMaintenance(master)).isZero();
	}

	@ParameterizedTest
	@CsvSource({ "1, 10000", "1000, 100" })
	void limitsPendingReleasesByTheirNumberAndByTheirKeys(int keysEach, int limit) {
		Master master = this.quorum.masters().get(0);
		List<String> keys = IntStream.range(0, keysEach).mapToObj(Integer::toString).toList();
		for (int outage = 0; outage < 2; outage++) {
			for (int i = 0; i <= limit; i++) {
				LockRequest request = new LockRequest(keys, "owner-" + i, REQUEST.lease());
				// once for the timeout of the release, and once for its failure
				master.releaseLater(request);
				master.releaseLater(request);
			}
			this.master.released = CompletableFuture.failedStage(new ErrorReplyException("MISCONF"));
			assertThat(releasesOfNextMaintenance(master)).isPositive();
			this.master.released = CompletableFuture.completedStage(true);
			assertThat(releasesOfNextMaintenance(master)).isEqualTo(limit);
		}
	}

	@Test
	void aReleaseThatIsAlwaysRejectedDoesNotBlockOthers() {
		Master master = this.quorum.masters().get(0);
		Duration lease = Duration.ofMillis(100);
		master.releaseLater(new LockRequest(List.of("denied"), "denied", lease.minus(ENDLESS)));
		master.releaseLater(REQUEST);
		this.master.rejectedOwner = "denied";
		assertThat(releasesOfNextMaintenance(master)).isEqualTo(2);
		assertThat(releasesOfNextMaintenance(master)).isOne();
		this.skipped = this.skipped.plus(lease);
		assertThat(releasesOfNextMaintenance(master)).isOne();
		assertThat(releasesOfNextMaintenance(master)).isZero();
	}

	@ParameterizedTest
	@ValueSource(booleans = { true, false })
	void repeatsARejectedReleaseForTheLongestLeaseThatWasRequested(boolean byRenewal) {
		Master master = this.quorum.masters().get(0);
		Duration longest = Duration.ofDays(2);
		Round round = round(this.quorum, REQUEST);
		this.master.acquired.complete(new Granted(7));
		assertThat(this.loop.submit(round::begin)).isCompletedWithValue(Verdict.WON);
		if (byRenewal) {
			round.markRenewed(longest);
		}
		else {
			this.loop.execute(() -> round.repair(master, longest));
		}
		round.markRenewed(REQUEST.lease());
		this.master.rejectedOwner = REQUEST.owner();
		this.loop.execute(round::release);
		for (int day = 0; day <= 3; day++) {
			assertThat(releasesOfNextMaintenance(master)).isOne();
			this.skipped = this.skipped.plusDays(1);
		}
		assertThat(releasesOfNextMaintenance(master)).isZero();
	}

	@Test
	void doesNotResendAReleaseThatIsConfirmedLate() {
		Master master = this.quorum.masters().get(0);
		CompletableFuture<Boolean> late = new CompletableFuture<>();
		this.master.released = late;
		this.loop.execute(() -> master.release(REQUEST, 1, false, Master.IGNORED));
		master.releaseLater(REQUEST);
		late.complete(true);
		this.loop.execute(master::maintain);
		assertThat(this.master.calls).containsExactly("release 1");
	}

	@Test
	void countsAnErrorAsAnAnswer() {
		Round round = round(this.quorum, REQUEST);
		CompletableFuture<Verdict> verdict = this.loop.submit(round::begin);
		this.master.acquired.completeExceptionally(new ErrorReplyException("OOM"));
		assertThat(verdict).isCompletedWithValue(Verdict.NO_QUORUM);
		assertThat(this.master.calls).containsExactly("acquire", "release 0");
		assertThat(round.replies().answers("granted")).containsEntry("master", "failed: OOM");
	}

	@Test
	void processKeepsItsPlaceIfAMasterFailsBeforeItConfirmsTheToken() {
		RecordingMaster refusing = RecordingMaster
			.answering(new Busy(0, Duration.ofSeconds(5), 1, "other", QueueState.NONE, null, false));
		List<RecordingMaster> masters = List.of(refusing, RecordingMaster.answering(new Granted(Long.MAX_VALUE - 1)),
				RecordingMaster.answering(new Granted(Long.MAX_VALUE)));
		CompletableFuture<Verdict> verdict = this.loop.submit(round(quorum(masters), REQUEST)::begin);
		masters.get(1).confirmed.complete(true);
		masters.get(2).confirmed.completeExceptionally(new IllegalStateException("Connection reset"));
		assertThat(verdict).isCompletedWithValue(Verdict.UNCONFIRMED);
		assertThat(refusing.calls).as("a release would leave the queue").containsExactly("acquire");
	}

	@Test
	void missingQuorumDoesNotLookLikeAHeldLock() {
		List<RecordingMaster> masters = List.of(new RecordingMaster(), new RecordingMaster(), new RecordingMaster());
		CompletableFuture<Verdict> verdict = this.loop.submit(round(quorum(masters), REQUEST)::begin);
		masters.get(0).acquired.complete(new Busy(0, Duration.ofSeconds(5), 1, "other", QueueState.NONE, null, false));
		masters.get(1).acquired.completeExceptionally(new ErrorReplyException("OOM"));
		assertThat(verdict).isNotDone();
		masters.get(2).acquired.completeExceptionally(new ErrorReplyException("OOM"));
		assertThat(verdict).isCompletedWithValue(Verdict.NO_QUORUM);
	}

	@Test
	void retriesTheReleaseAfterAFailedRepair() {
		Round round = round(this.quorum, REQUEST);
		this.loop.submit(round::begin);
		this.master.acquired.completeExceptionally(new ErrorReplyException("MISCONF"));
		this.master.released = CompletableFuture.failedStage(new ErrorReplyException("MISCONF"));
		this.loop.submit(round::release);
		Master master = this.quorum.masters().get(0);
		assertThat(releasesOfNextMaintenance(master)).isZero();
		repair(round, 0);
		this.master.repaired.completeExceptionally(new ErrorReplyException("MISCONF"));
		this.loop.submit(round::release);
		assertThat(releasesOfNextMaintenance(master)).isOne();
	}

	@Test
	void releaseCountsRequestsThatMayStillArrive() {
		Round round = round(this.quorum, REQUEST);
		this.loop.submit(round::begin);
		this.loop.submit(round::release);
		this.master.acquired.complete(new Granted(1));
		this.loop.submit(round::release);
		assertThat(this.master.calls).containsExactly("acquire", "release 1", "release 0");
	}

	@Test
	void refusedRequestForADayLeavesNoTombstoneForADay() {
		this.master.released = CompletableFuture.failedStage(new IllegalStateException("away"));
		Quorum quorum = quorum(List.of(this.master, RecordingMaster.answering(HELD), RecordingMaster.answering(HELD)));
		assertThat(this.loop.submit(round(quorum, REQUEST.withLease(Duration.ofDays(1)))::begin))
			.isCompletedWithValue(Verdict.BUSY);
		this.loop.execute(this.masters.get(0)::maintain);
		assertThat(this.master.releasedLeases).containsExactly(Duration.ofMinutes(1), Duration.ofMinutes(1));
	}

	@Test
	void releasesALockThatIsGrantedAfterItsRelease() {
		Round round = round(this.quorum, REQUEST);
		this.loop.submit(round::begin);
		this.master.released = CompletableFuture.completedStage(false);
		this.loop.submit(round::release);
		this.master.acquired.complete(new Granted(1));
		assertThat(releasesOfNextMaintenance(this.quorum.masters().get(0))).isOne();
	}

	@Test
	void rejectsAllLateRequestsOnARepairedMaster() {
		Round round = round(quorum(List.of(this.master, granting(), granting())), REQUEST);
		assertThat(this.loop.submit(round::begin)).isCompletedWithValue(Verdict.WON);
		repair(round, 0);
		this.master.repaired.complete(new Granted(1));
		this.loop.submit(round::release);
		assertThat(this.master.calls).containsExactly("acquire", "repair", "release " + Integer.MAX_VALUE);
	}

	@Test
	void releasesALockThatARepairHasRestoredBeforeTheRequestWasSent() {
		Round round = round(quorum(List.of(this.master, granting(), granting())), REQUEST);
		Master backlogged = this.masters.get(0);
		this.loop.execute(() -> backlogged.confirm(REQUEST, 1, Master.IGNORED));
		acquire(backlogged);
		this.loop.submit(round::begin);
		this.loop.execute(() -> {
			round.repair(backlogged, REQUEST.lease()).thenRun(round::release);
			// fills the message, so that the request for the lock keeps waiting
			backlogged.confirm(new LockRequest(Collections.nCopies(64, "b"), "other", REQUEST.lease()), 1,
					Master.IGNORED);
		});
		this.master.repaired.complete(new Granted(1));
		this.master.confirmed.complete(true);
		assertThat(this.master.calls).containsOnlyOnce("acquire")
			.contains("repair")
			.last()
			.asString()
			.startsWith("release");
	}

	@Test
	void rejectsARepairOvertakenByItsRelease() {
		Quorum quorum = quorum(List.of(this.master, granting(), granting()));
		suspend(quorum.masters().get(0));
		Round round = round(quorum, REQUEST);
		assertThat(this.loop.submit(round::begin)).isCompletedWithValue(Verdict.WON);
		repair(round, 0);
		this.loop.submit(round::release);
		assertThat(this.master.calls).endsWith("release " + Integer.MAX_VALUE);
	}

	@Test
	void repairsAMasterOnceAtATime() {
		Busy refusal = new Busy(0, Duration.ofSeconds(1), 1, "another", QueueState.NONE, null, false);
		RecordingMaster refusing = RecordingMaster.answering(refusal);
		Round round = round(quorum(List.of(granting(), granting(), refusing)), REQUEST);
		assertThat(this.loop.submit(round::begin)).isCompletedWithValue(Verdict.WON);
		CompletableFuture<AcquireReply> first = repair(round, 2);
		CompletableFuture<AcquireReply> ofNextHolder = repair(round, 2);
		refusing.repaired.complete(refusal);
		assertThat(List.of(first, ofNextHolder))
			.allSatisfy((repair) -> assertThat(repair).isCompletedWithValue(refusal));
		assertThat(refusing.calls).containsExactly("acquire", "repair");
		repair(round, 2);
		assertThat(refusing.calls).containsExactly("acquire", "repair", "repair");
	}

	@Test
	void issuesTheTokensThatTheMastersHaveAllocated() {
		List<RecordingMaster> masters = List.of(granting(4), granting(4), new RecordingMaster());
		Round round = round(quorum(masters), REQUEST.withTokens(3));
		assertThat(this.loop.submit(round::begin)).isCompletedWithValue(Verdict.WON);
		assertThat(issuedTokens(round)).containsExactly(2L, 3L, 4L);
	}

	@Test
	void writesBackTheLargestTokenIfTokensDiffer() {
		List<RecordingMaster> masters = List.of(granting(4), granting(6), new RecordingMaster());
		Round round = round(quorum(masters), REQUEST.withTokens(3));
		CompletableFuture<Verdict> verdict = this.loop.submit(round::begin);
		assertThat(verdict).isNotDone();
		masters.forEach((master) -> assertThat(master.calls).contains("confirm 6"));
		masters.forEach((master) -> master.confirmed.complete(true));
		assertThat(verdict).isCompletedWithValue(Verdict.WON);
		assertThat(issuedTokens(round)).containsExactly(4L, 5L, 6L);
	}

	@Test
	void issuesNoTokenWhileNoMajorityAgreesOnTheTime() {
		List<RecordingMaster> masters = List.of(granting(), granting(), granting());
		masters.get(0).millisAhead = 31_000;
		masters.get(1).millisAhead = -31_000;
		Quorum quorum = quorum(masters);
		Round first = new Round(quorum, REQUEST, quorum.clocks().now(), 0, SETTINGS.retryMinDelay(), Duration.ZERO);
		assertThat(this.loop.submit(first::begin)).isCompletedWithValue(Verdict.CLOCKS_DIFFER);
		masters.forEach((master) -> assertThat(master.calls).anyMatch((call) -> call.startsWith("release")));
		assertThat(this.loop.submit(new Inspection(quorum)::statuses).join()).map(MasterStatus::condition)
			.containsOnly(Condition.FAILING);
	}

	@Test
	void reportsToTheCallerThatTheClocksDiffer() {
		List<RecordingMaster> masters = List.of(granting(), granting(), granting());
		masters.get(0).millisAhead = 31_000;
		masters.get(1).millisAhead = -31_000;
		CompletableFuture<Lease> lease = singleAttempt(masters);
		IntStream.range(0, 5).forEach((round) -> runScheduled());
		assertThat(lease).failsWithin(Duration.ZERO)
			.withThrowableThat()
			.havingCause()
			.withMessageMatching("The clocks of the masters differ by (30999|3[12]\\d{3}|6[12]\\d{3}) ms, .*");
	}

	@Test
	void issuesTokensIfOneClockIsWrong() {
		List<RecordingMaster> masters = List.of(granting(), granting(), granting());
		masters.get(1).millisAhead = -TimeUnit.DAYS.toMillis(365);
		Quorum quorum = quorum(masters);
		this.loop.submit(round(quorum, REQUEST)::begin);
		assertThat(quorum.agreedTime()).isCloseTo(Clocks.system().wallMicros(), within(1_000_000L));
	}

	@Test
	void endsASplitVoteWithoutAMasterThatIsSlow() {
		RecordingMaster refusing = RecordingMaster
			.answering(new Busy(0, Duration.ofSeconds(1), 1, "another", QueueState.NONE, null, false));
		CompletableFuture<Verdict> verdict = this.loop
			.submit(round(quorum(List.of(granting(), refusing, this.master)), REQUEST)::begin);
		assertThat(verdict).isNotDone();
		runScheduled();
		assertThat(verdict).isCompletedWithValue(Verdict.SPLIT);
	}

	@Test
	void singleAttemptAsksAgainUntilAMajorityNamesTheSameHolder() {
		List<RecordingMaster> masters = Stream.of("one", "two", "three").map(RoundTests::heldBy).toList();
		CompletableFuture<Lease> attempt = singleAttempt(masters);
		assertThat(attempt).isNotDone();
		masters.forEach((master) -> master.acquired = heldBy("one").acquired);
		runScheduled();
		assertThat(attempt).failsWithin(Duration.ZERO)
			.withThrowableThat()
			.withMessageContainingAll("is held by one", "2 rounds");
	}

	@ParameterizedTest
	@ValueSource(booleans = { false, true })
	void singleAttemptLearnsTheHolderOfABareMajorityInOneRound(boolean reserved) {
		RecordingMaster minority = reserved
				? RecordingMaster.answering(new Reserved(Duration.ofSeconds(1), QueueState.NONE)) : heldBy("crashed");
		CompletableFuture<Lease> attempt = singleAttempt(List.of(minority, heldBy("one"), this.master));
		this.master.acquired.complete(heldBy("one").acquired.join());
		assertThat(attempt).failsWithin(Duration.ZERO)
			.withThrowableThat()
			.withMessageContainingAll("is held by one", "1 round");
	}

	@Test
	void callerBehindReportsAnUnconfirmedTokenRatherThanABusyLock() {
		List<RecordingMaster> masters = List.of(granting(1), granting(2), granting(3));
		masters.forEach((master) -> master.confirmed.complete(false));
		QuorumLocks locks = locks(masters);
		LockOptions patient = new LockOptions(REQUEST.lease(), Duration.ofMinutes(1));
		assertThat(locks.acquireAsync(REQUEST.keys(), patient)).isNotDone();
		assertThat(locks.acquireAsync(REQUEST.keys(), patient.withWaitFor(Duration.ZERO))).failsWithin(Duration.ZERO)
			.withThrowableThat()
			.withCauseInstanceOf(QuorumUnavailableException.class)
			.withMessageContainingAll("was not confirmed", "0 rounds");
	}

	@Test
	void singleAttemptRepeatsASplitVoteWithoutAMasterThatIsSlow() {
		RecordingMaster refusing = heldBy("contender");
		CompletableFuture<Lease> attempt = singleAttempt(List.of(granting(), refusing, this.master));
		refusing.acquired = granting().acquired;
		IntStream.range(0, 2).forEach((timeout) -> runScheduled());
		assertThat(attempt).isCompleted();
	}

	@Test
	void singleAttemptThatFoundHoldersIsBusyEvenIfItsExtraRoundCannotBegin() {
		List<RecordingMaster> masters = List.of(heldBy("crashed"), heldBy("one"), this.master);
		this.master.acquired.completeExceptionally(new IllegalStateException("away"));
		QuorumLocks locks = locks(masters);
		LockOptions once = new LockOptions(REQUEST.lease(), Duration.ZERO);
		CompletableFuture<Lease> attempt = locks.acquireAsync(REQUEST.keys(), once);
		masters.forEach((master) -> master.acquired = new CompletableFuture<>());
		IntStream.range(0, 100).forEach((i) -> locks.acquireAsync(List.of("other " + i), once));
		this.longestScheduled = ENDLESS.multipliedBy(2);
		runScheduled();
		IntStream.range(0, 2).forEach((stepOfTimeout) -> this.scheduled.getLast().run());
		assertThat(attempt).failsWithin(Duration.ZERO).withThrowableThat().withCauseInstanceOf(LockBusyException.class);
	}

	@ParameterizedTest
	@CsvSource({ "0, 0, 1, a", "1, 0, 0, a", "0, 1, 1, b", "0, 1, 2," })
	void namesAForeignHolderOnlyForAKeyThatAMajorityNames(int first, int second, int third, @Nullable String key) {
		List<RecordingMaster> masters = List.of(heldByForeignOwner("x:1", first), heldByForeignOwner("y:1", second),
				heldByForeignOwner("z:1", third));
		Round round = round(quorum(masters), new LockRequest(List.of("a", "b", "c"), "owner", REQUEST.lease()));
		this.loop.submit(round::begin);
		LostRound lost = round.lost();
		assertThat(Optional.ofNullable(lost.confirmedHolder()).map(lost::keyOf)).isEqualTo(Optional.ofNullable(key));
	}

	@Test
	void refusalDoesNotUnderstateWhatOneOfItsTwoRepliesHasMissed() {
		Busy stale = new Busy(0, Duration.ofSeconds(10), 1, "holder", QueueState.NONE, "holder", false);
		Busy recent = new Busy(0, Duration.ofSeconds(20), 1, "holder", new QueueState(2, 1), "holder", false);
		CompletableFuture<Lease> attempt = singleAttempt(
				List.of(RecordingMaster.answering(stale), RecordingMaster.answering(recent), this.master));
		assertThat(attempt).failsWithin(Duration.ZERO)
			.withThrowableThat()
			.havingCause()
			.withMessageContaining("held by holder for another 20000 ms; other instances waiting: 2");
	}

	@Test
	void lateReplyCorrectsTheFiguresOfTheHolder() {
		Busy usual = new Busy(0, Duration.ofSeconds(2), 1, "holder", QueueState.NONE, "holder", false);
		Busy grantedLate = new Busy(0, Duration.ofSeconds(8), 1, "holder", QueueState.NONE, "holder", false);
		Round round = round(
				quorum(List.of(RecordingMaster.answering(usual), RecordingMaster.answering(grantedLate), this.master)),
				REQUEST);
		this.loop.submit(round::begin);
		assertThat(round.lost().confirmedHolder()).isEqualTo(grantedLate);
		this.master.acquired.complete(usual);
		assertThat(round.lost().confirmedHolder()).isEqualTo(usual);
	}

	@Test
	void describesOneKeyIfTheHolderLacksAnotherOnAMaster() {
		Busy onA = new Busy(0, Duration.ofSeconds(10), 1, "holder", QueueState.NONE, "holder", false);
		Busy onB = new Busy(1, Duration.ofSeconds(20), 1, "holder", new QueueState(2, 1), "holder", false);
		Round round = round(
				quorum(List.of(RecordingMaster.answering(onA), RecordingMaster.answering(onB), this.master)),
				new LockRequest(List.of("a", "b"), "owner", REQUEST.lease()));
		this.loop.submit(round::begin);
		assertThat(round.lost().confirmedHolder()).isIn(onA, onB);
	}

	@Test
	void waitsForASlowMasterIfItsVoteIsNeeded() {
		RecordingMaster failing = new RecordingMaster();
		failing.acquired.completeExceptionally(new IllegalStateException("away"));
		CompletableFuture<Verdict> verdict = this.loop
			.submit(round(quorum(List.of(granting(), failing, this.master)), REQUEST)::begin);
		runScheduled();
		assertThat(verdict).isNotDone();
		this.master.acquired.complete(new Granted(1));
		assertThat(verdict).isCompletedWithValue(Verdict.WON);
	}

	private CompletableFuture<Lease> singleAttempt(List<RecordingMaster> masters) {
		return locks(masters).acquireAsync(REQUEST.keys(), new LockOptions(REQUEST.lease(), Duration.ZERO));
	}

	private QuorumLocks locks(List<RecordingMaster> masters) {
		return new QuorumLocks(masters.stream().map(RecordingMaster::node).toList(), SETTINGS, Clocks.system(),
				this.loop, new Random(1), Runnable::run, List.of(), QuorumObserver.NONE);
	}

	private static RecordingMaster heldBy(String owner) {
		return RecordingMaster.answering(new Busy(0, Duration.ofSeconds(1), 1, owner, QueueState.NONE, owner, false));
	}

	private static RecordingMaster heldByForeignOwner(String owner, int keyIndex) {
		return RecordingMaster
			.answering(new Busy(keyIndex, Duration.ofSeconds(1), 0, owner, QueueState.NONE, owner, true));
	}

	private CompletableFuture<AcquireReply> repair(Round round, int index) {
		return this.loop.submit(() -> round.repair(this.masters.get(index), REQUEST.lease()));
	}

	private Round round(Quorum quorum, LockRequest request) {
		return new Round(quorum, request, quorum.clocks().now(), 1, SETTINGS.retryMinDelay(), Duration.ZERO);
	}

	private List<Long> issuedTokens(Round won) {
		return Stream
			.iterate(Grant.first(won, won.start()), Objects::nonNull,
					(grant) -> grant.next(REQUEST.lease(), Duration.ZERO, this.quorum.clocks().now()).orElse(null))
			.map(Grant::token)
			.toList();
	}

	@Override
	public long nanoTime() {
		return Clocks.system().nanoTime() + this.skipped.toNanos();
	}

	@Override
	public long wallMicros() {
		return Clocks.system().wallMicros() + TimeUnit.MICROSECONDS.convert(this.skipped);
	}

	private Quorum quorum(List<RecordingMaster> masters) {
		List<LockNode> nodes = masters.stream().map(RecordingMaster::node).toList();
		Quorum quorum = Quorum.of(nodes, SETTINGS, this, this.loop, QuorumObserver.NONE);
		this.masters = quorum.masters();
		return quorum;
	}

	private static RecordingMaster granting() {
		return granting(1);
	}

	private static RecordingMaster granting(long token) {
		return RecordingMaster.answering(new Granted(token));
	}

	private long releasesOfNextMaintenance(Master master) {
		this.master.calls.clear();
		this.loop.execute(master::maintain);
		return this.master.calls.stream().filter((call) -> call.startsWith("release")).count();
	}

	private void runScheduled() {
		List<Runnable> due = List.copyOf(this.scheduled);
		this.scheduled.clear();
		due.forEach(Runnable::run);
	}

	private void acquire(Master master) {
		this.loop.execute(() -> master.acquire(REQUEST, 1, (reply) -> {
		}));
	}

	private Master suspend() {
		return suspend(this.quorum.masters().get(0));
	}

	private Master suspend(Master master) {
		this.master.acquired = CompletableFuture.failedFuture(new IllegalStateException("away"));
		acquire(master);
		this.skipped = this.skipped.plusMillis(150);
		acquire(master);
		acquire(master);
		assertThat(master.isSuspended()).isTrue();
		this.master.calls.removeIf("acquire"::equals);
		this.master.acquired = new CompletableFuture<>();
		return master;
	}

	private Timer.Cancellable never(Runnable task, Duration delay) {
		if (delay.compareTo(this.longestScheduled) <= 0) {
			this.scheduled.add(task);
		}
		return () -> {
		};
	}

}
