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

package io.github.redlock.quorum.queue;

import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;

import io.github.redlock.quorum.master.AcquireReply;
import io.github.redlock.quorum.master.AcquireReply.Busy;
import io.github.redlock.quorum.master.AcquireReply.Granted;
import io.github.redlock.quorum.master.AcquireReply.Recovering;
import io.github.redlock.quorum.master.AcquireReply.Reserved;
import io.github.redlock.quorum.master.QueueState;
import io.github.redlock.quorum.round.RoundLimiter.Permit;
import io.github.redlock.quorum.round.Verdict;
import io.github.redlock.quorum.time.VirtualTime;
import org.assertj.core.api.InstanceOfAssertFactories;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests for the time at which a {@link Contender} asks three masters again, where the
 * test controls each message.
 */
class WaitingBetweenRoundsTests {

	private static final Duration NODE_TIMEOUT = Duration.ofMillis(50);

	private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);

	private static final List<String> KEYS = List.of("a");

	private static final AcquireReply HELD = held(false);

	private static final AcquireReply HELD_BY_REDISSON = held(true);

	private final VirtualTime time = new VirtualTime();

	private final ScriptedMasters masters = new ScriptedMasters(NODE_TIMEOUT, this.time);

	@Test
	void asksWhenAMajorityAnnouncesThatThisProcessIsNext() {
		Contender contender = refused();
		this.masters.announce(1, "a", 0);
		this.masters.announce(1, "a", 0);
		assertThat(contender.rounds()).isOne();
		this.masters.announce(2, "a", 0);
		assertThat(contender.rounds()).isEqualTo(2);
		this.masters.announce(0, "a", 0);
		assertThat(contender.rounds()).isEqualTo(2);
	}

	@Test
	void waitsForASlowMasterNoLongerThanTheCallerAllows() {
		RetryPolicy policy = new RetryPolicy(this.masters.quorum(), new Random(1));
		assertThat(policy.splitTimeout(POLL_INTERVAL)).isEqualTo(Duration.ofMillis(5));
		assertThat(policy.splitTimeout(Duration.ofMillis(2))).isEqualTo(Duration.ofMillis(2));
	}

	@Test
	void firstSplitVoteIsBriefHoweverLongTheNodeTimeoutIs() {
		ScriptedMasters distant = new ScriptedMasters(Duration.ofSeconds(12), this.time);
		RetryPolicy policy = new RetryPolicy(distant.quorum(), new Random(1));
		assertThat(policy.splitTimeout(Duration.ofMinutes(1))).isEqualTo(Duration.ofMillis(5));
	}

	@Test
	void pollsASecondAfterTheLastRoundBegan() {
		Contender contender = this.masters.begin(KEYS);
		this.time.run(Duration.ofMillis(30));
		this.masters.reply(HELD);
		assertThat(timeUntilNextRound(contender)).isEqualTo(POLL_INTERVAL.minusMillis(30));
	}

	@Test
	void asksSoonIfOtherMastersDoNotAnnounceTheRelease() {
		Contender contender = refused();
		this.masters.announce(1, "a", 0);
		assertThat(timeUntilNextRound(contender)).isEqualTo(NODE_TIMEOUT);
		this.masters.announce(1, "a", 0);
		this.masters.reply(HELD);
		assertThat(timeUntilNextRound(contender)).isEqualTo(NODE_TIMEOUT);
		this.masters.reply(HELD);
		assertThat(timeUntilNextRound(contender)).isEqualTo(POLL_INTERVAL);
	}

	@Test
	void leavesTimeToTheProcessAhead() {
		Contender contender = refused();
		announceOnMajority(1);
		assertThat(timeUntilNextRound(contender)).isEqualTo(NODE_TIMEOUT.multipliedBy(2));
	}

	@Test
	void leavesTimeToTheProcessAheadEvenIfARoundWasInProgress() {
		Contender contender = this.masters.begin(KEYS);
		announceOnMajority(1);
		this.masters.reply(HELD);
		assertThat(timeUntilNextRound(contender)).isEqualTo(NODE_TIMEOUT.multipliedBy(2));
	}

	@Test
	void announcementsNeverPostponeThePoll() {
		Contender contender = refused();
		this.time.run(POLL_INTERVAL.minus(NODE_TIMEOUT));
		announceOnMajority(1);
		assertThat(timeUntilNextRound(contender)).isEqualTo(NODE_TIMEOUT);
	}

	@Test
	void asksWhenAReservationExpiresUnlessAnAnnouncementArrivesFirst() {
		Duration reservation = Duration.ofMillis(80);
		Contender contender = this.masters.begin(KEYS);
		this.masters.reply(new Reserved(reservation, QueueState.NONE));
		assertThat(timeUntilNextRound(contender)).isEqualTo(reservation);
		this.masters.reply(new Reserved(reservation, QueueState.NONE));
		announceOnMajority(2);
		assertThat(timeUntilNextRound(contender)).isEqualTo(NODE_TIMEOUT.multipliedBy(3));
	}

	@Test
	void lateReplyToAnEarlierRoundDoesNotShortenTheWait() {
		Contender contender = this.masters.begin(KEYS);
		this.masters.reply(0, HELD);
		this.masters.reply(1, new Reserved(Duration.ofMillis(10), QueueState.NONE));
		announceOnMajority(0);
		this.masters.reply(2, new Reserved(Duration.ofMillis(10), QueueState.NONE));
		this.masters.reply(HELD);
		assertThat(contender.rounds()).isEqualTo(2);
		assertThat(timeUntilNextRound(contender)).isEqualTo(POLL_INTERVAL);
	}

	@ParameterizedTest
	@ValueSource(ints = { 0, 7, 100 })
	void singleAnnouncementMovesAPollAheadInTheLimiter(int ahead) {
		Contender contender = refused();
		Permit running = this.masters.exhaustLimiter();
		this.time.run(POLL_INTERVAL);
		this.masters.announce(1, "a", ahead);
		this.masters.onLoop(() -> running.release(Verdict.ABANDONED));
		assertThat(contender.rounds()).isEqualTo(2);
	}

	@Test
	void pollWaitsInTheLimiterBehindCallersThatArrivedLater() {
		Contender contender = refused();
		Permit running = this.masters.exhaustLimiter();
		this.time.run(POLL_INTERVAL);
		this.masters.onLoop(() -> running.release(Verdict.ABANDONED));
		assertThat(contender.rounds()).isOne();
	}

	@Test
	void asksAtOnceEvenIfItsTimerIsLate() {
		Contender contender = refused();
		this.time.pause(POLL_INTERVAL.multipliedBy(2));
		announceOnMajority(0);
		assertThat(contender.rounds()).isEqualTo(2);
	}

	@Test
	void beginsNoRoundWhileOneIsInProgress() {
		Contender contender = this.masters.begin(KEYS);
		announceOnMajority(0);
		this.time.run(NODE_TIMEOUT.dividedBy(2));
		assertThat(contender.rounds()).isOne();
	}

	@Test
	void ignoresAnnouncementsForOtherKeys() {
		Contender contender = refused();
		IntStream.range(0, 3).forEach((master) -> this.masters.announce(master, "other", 0));
		assertThat(timeUntilNextRound(contender)).isEqualTo(POLL_INTERVAL);
	}

	@Test
	void asksAgainAtOnceIfTheLockWasReleasedDuringTheRound() {
		Contender contender = this.masters.begin(KEYS);
		announceOnMajority(0);
		this.masters.reply(HELD);
		assertThat(contender.rounds()).isEqualTo(2);
	}

	@Test
	void ignoresAnnouncementsFromBeforeTheRound() {
		Contender contender = refused();
		this.masters.announce(0, "a", 0);
		this.masters.announce(1, "a", 0);
		this.masters.reply(HELD);
		assertThat(timeUntilNextRound(contender)).isEqualTo(POLL_INTERVAL);
	}

	@Test
	void countsTheMastersThatHaveGrantedTheLockItself() {
		Contender contender = this.masters.begin(KEYS);
		this.masters.reply(0, new Granted(1));
		this.masters.reply(1, HELD);
		this.masters.reply(2, HELD);
		assertThat(contender.rounds()).isOne();
		this.masters.announce(2, "a", 0);
		assertThat(contender.rounds()).isEqualTo(2);
	}

	@Test
	void announcementsDoNotEndABackOff() {
		Contender contender = this.masters.begin(KEYS);
		announceOnMajority(0);
		this.masters.reply(new Recovering(Duration.ofMinutes(1), Duration.ZERO));
		announceOnMajority(0);
		assertThat(contender.rounds()).isOne();
		assertThat(timeUntilNextRound(contender)).isLessThan(NODE_TIMEOUT);
	}

	@Test
	void asksOnceMoreAfterAMajorityHasRestoredItsSubscriptions() {
		Contender contender = this.masters.begin(manyKeys());
		this.masters.reply(HELD);
		this.masters.confirmSubscription(0);
		assertThat(contender.rounds()).isOne();
		this.masters.confirmSubscription(2);
		this.masters.reply(HELD);
		assertThat(contender.rounds()).isEqualTo(2);
		assertThat(timeUntilNextRound(contender)).isEqualTo(POLL_INTERVAL);
	}

	@Test
	void restoredSubscriptionCostsNoTaskForEachKey() {
		this.masters.begin(manyKeys());
		this.masters.reply(HELD);
		assertThat(this.masters.countTasks(() -> this.masters.confirmSubscription(0))).isBetween(1L, 20L);
	}

	@Test
	void onlyReleasesOnAMajorityEndTheWaitForAForeignHolder() {
		Contender contender = this.masters.begin(KEYS);
		for (int round = 1; round <= 2; round++) {
			this.masters.reply(HELD_BY_REDISSON);
			this.masters.publishRelease(1);
			this.time.run(NODE_TIMEOUT.multipliedBy(2));
			assertThat(contender.rounds()).isEqualTo(round);
			this.masters.publishRelease(2);
			assertThat(contender.rounds()).isEqualTo(round + 1);
		}
	}

	@Test
	void subscribesToReleasesWhileItWaitsForAForeignHolder() {
		Contender contender = refused();
		assertThat(this.masters.subscribedKeys()).containsOnly(0);
		for (AcquireReply reply : List.of(HELD_BY_REDISSON, HELD_BY_REDISSON, HELD)) {
			timeUntilNextRound(contender);
			this.masters.reply(reply);
		}
		assertThat(this.masters.subscribedKeys()).containsOnly(1);
		this.masters.stop(contender);
		assertThat(this.masters.subscribedKeys()).containsOnly(0);
	}

	@Test
	void subscribesToTheReleasesOfFewKeys() {
		this.masters.begin(manyKeys());
		this.masters.reply(HELD_BY_REDISSON);
		assertThat(this.masters.subscribedKeys()).containsOnly(16);
	}

	@Test
	void doesNotAskAfterItHasStopped() {
		Contender contender = refused();
		this.masters.stop(contender);
		announceOnMajority(0);
		this.time.run(POLL_INTERVAL.multipliedBy(2));
		assertThat(contender.rounds()).isOne();
	}

	@Test
	void leavesNoTimerBehind() {
		Contender contender = refused();
		this.time.run(NODE_TIMEOUT);
		announceOnMajority(1);
		this.masters.stop(contender);
		this.time.run(NODE_TIMEOUT);
		assertThat(this.time.pendingTasks()).isZero();
	}

	@Test
	void leavesNoTimerOfAnEarlierRoundBehind() {
		Contender contender = this.masters.begin(KEYS);
		this.masters.reply(new Recovering(Duration.ofMinutes(1), Duration.ZERO));
		announceOnMajority(7);
		timeUntilNextRound(contender);
		this.masters.reply(HELD);
		this.masters.stop(contender);
		this.time.run(NODE_TIMEOUT);
		assertThat(this.time.pendingTasks()).isZero();
	}

	@Test
	void timeoutInTheLimiterDoesNotEndARoundThatHasBegun() {
		Contender contender = this.masters.contender(KEYS);
		Permit running = this.masters.exhaustLimiter();
		this.masters.onLoop(contender::begin);
		this.time.run(ScriptedMasters.WAIT_TIME.minusMillis(1));
		this.masters.onLoop(() -> running.release(Verdict.ABANDONED));
		this.time.run(Duration.ofMillis(2));
		assertThat(contender.rounds()).isOne();
		assertThat(this.masters.isWaiting(contender)).isTrue();
	}

	@Test
	void givesUpIfNoPermitIsGrantedInTime() {
		this.masters.exhaustLimiter();
		Contender contender = this.masters.begin(KEYS);
		this.time.run(ScriptedMasters.WAIT_TIME);
		assertThat(this.masters.isWaiting(contender)).isFalse();
	}

	@Test
	void leavesTheLimiterWhenItStops() {
		this.masters.exhaustLimiter();
		this.masters.stop(this.masters.begin(KEYS));
		assertThat(this.masters.quorum().limiter().waiting()).isOne();
	}

	@Test
	void leavesTheQueuesEvenIfItsLastRoundWasNeverSent() {
		Contender contender = refused();
		this.masters.forgetReleases();
		this.masters.onLoop(() -> {
			announceOnMajority(0);
			this.masters.stop(contender);
		});
		assertThat(contender.rounds()).isEqualTo(2);
		assertThat(this.masters.releases()).containsOnly(1);
	}

	@Test
	void isForgottenAfterItHasStopped() {
		this.masters.stop(refused());
		assertThat(this.masters.announcements()).extracting("recipients", InstanceOfAssertFactories.MAP).isEmpty();
	}

	@Test
	void receivesAnnouncementsAfterACallerBehindItHasGivenUp() {
		Contender contender = refused();
		this.masters.stop(this.masters.contender(KEYS));
		announceOnMajority(0);
		assertThat(contender.rounds()).isEqualTo(2);
	}

	private Contender refused() {
		Contender contender = this.masters.begin(KEYS);
		this.masters.reply(HELD);
		return contender;
	}

	private void announceOnMajority(int ahead) {
		IntStream.range(0, 2).forEach((master) -> this.masters.announce(master, "a", ahead));
	}

	private Duration timeUntilNextRound(Contender contender) {
		int rounds = contender.rounds();
		int millis = 0;
		for (; contender.rounds() == rounds && millis < 5000; millis++) {
			this.time.run(Duration.ofMillis(1));
		}
		return Duration.ofMillis(millis);
	}

	private static List<String> manyKeys() {
		return IntStream.range(0, 1000).mapToObj((i) -> "key:" + i).toList();
	}

	private static AcquireReply held(boolean foreign) {
		return new Busy(0, Duration.ofMinutes(1), 1, "other", QueueState.NONE, null, foreign);
	}

}
