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

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.ObjIntConsumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import io.github.redlock.quorum.QuorumObserver;
import io.github.redlock.quorum.master.LockNode;
import io.github.redlock.quorum.round.Quorum;
import io.github.redlock.quorum.round.QuorumSettings;
import io.github.redlock.quorum.time.Clocks;
import io.github.redlock.quorum.time.EventLoop;
import io.github.redlock.quorum.time.Timer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests for the time at which an acquisition asks three masters again, where the test
 * controls each message.
 */
class WaitingBetweenRoundsTests implements Clocks {

	private static final Duration NODE_TIMEOUT = Duration.ofMillis(50);

	private static final Duration LONG = Duration.ofSeconds(1);

	private static final List<String> KEYS = List.of("a");

	private final List<AnnouncingNode> nodes = Stream.generate(AnnouncingNode::new).limit(3).toList();

	private final List<Duration> pauses = new ArrayList<>();

	private final List<Runnable> timeouts = new ArrayList<>();

	private final Quorum quorum = quorum(NODE_TIMEOUT);

	private final Announcements announcements = new Announcements(this.quorum, "this");

	private int asked;

	private int announced;

	private long nanos;

	@BeforeEach
	void subscribe() {
		this.announcements.subscribe();
	}

	@Test
	void asksWhenAMajorityAnnouncesThatThisProcessIsNext() {
		refused();
		announce(1, 0);
		announce(1, 0);
		assertThat(this.asked).isZero();
		announce(2, 0);
		assertThat(this.asked).isOne();
		announce(0, 0);
		assertThat(this.asked).isOne();
	}

	@Test
	void waitsForASlowMasterNoLongerThanTheCallerAllows() {
		RetryPolicy policy = new RetryPolicy(this.quorum, new Random(1));
		assertThat(policy.splitTimeout(LONG)).isEqualTo(Duration.ofMillis(5));
		assertThat(policy.splitTimeout(Duration.ofMillis(2))).isEqualTo(Duration.ofMillis(2));
	}

	@Test
	void firstSplitVoteIsBriefHoweverLongTheNodeTimeoutIs() {
		RetryPolicy policy = new RetryPolicy(quorum(Duration.ofSeconds(12)), new Random(1));
		assertThat(policy.splitTimeout(Duration.ofMinutes(1))).isEqualTo(Duration.ofMillis(5));
	}

	@Test
	void asksSoonIfOtherMastersDoNotAnnounceTheRelease() {
		RetrySchedule waiting = refused();
		announce(1, 0);
		assertThat(this.asked).isZero();
		assertThat(lastPause()).isEqualTo(NODE_TIMEOUT);
		beginRound(waiting);
		waiting.roundBegins();
		announce(1, 0);
		waiting.awaitTurn(LONG, List.of(), false);
		assertThat(lastPause()).isEqualTo(NODE_TIMEOUT);
		beginRound(waiting);
		waiting.roundBegins();
		waiting.awaitTurn(LONG, List.of(), false);
		assertThat(lastPause()).isEqualTo(LONG);
	}

	@Test
	void onlyReleasesOnAMajorityEndTheWaitForAForeignHolder() {
		RetrySchedule waiting = refused();
		beginRound(waiting);
		waiting.roundBegins();
		waiting.awaitTurn(LONG, List.of(), true);
		int pauses = this.pauses.size();
		release(1);
		assertThat(this.pauses).hasSize(pauses);
		assertThat(this.asked).isZero();
		release(2);
		assertThat(this.asked).isOne();
	}

	@Test
	void leavesTimeToTheProcessAhead() {
		refused();
		announceAll(1);
		assertThat(this.asked).isZero();
		assertThat(lastPause()).isEqualTo(NODE_TIMEOUT.multipliedBy(2));
	}

	@Test
	void leavesTimeToTheProcessAheadEvenIfARoundWasInProgress() {
		RetrySchedule waiting = refused();
		beginRound(waiting);
		waiting.roundBegins();
		announceAll(1);
		waiting.awaitTurn(LONG, List.of(), false);
		assertThat(lastPause()).isEqualTo(NODE_TIMEOUT.multipliedBy(2));
	}

	@ParameterizedTest
	@ValueSource(ints = { 0, 7, 100 })
	void reportsASingleAnnouncementWhileAPollIsDue(int ahead) {
		refused();
		this.nanos += LONG.toNanos();
		this.timeouts.remove(0).run();
		this.announced = 0;
		announce(1, ahead);
		assertThat(this.announced).isOne();
	}

	@Test
	void roundIsDueOnlyOnce() {
		refused();
		this.timeouts.remove(0).run();
		announceAll(0);
		assertThat(this.asked).isOne();
	}

	@Test
	void asksAtOnceEvenIfTheTimerOfThePauseIsLate() {
		refused();
		this.nanos += LONG.multipliedBy(2).toNanos();
		announceAll(0);
		assertThat(this.asked).isOne();
	}

	@Test
	void noRoundIsDueWhileAPollIsInProgress() {
		RetrySchedule waiting = refused();
		this.timeouts.remove(0).run();
		announceAll(1);
		waiting.roundBegins();
		announceAll(0);
		List.copyOf(this.timeouts).forEach(Runnable::run);
		assertThat(this.asked).isOne();
	}

	@Test
	void ignoresAnnouncementsForOtherKeys() {
		refused();
		this.nodes.forEach((node) -> node.listeners.forEach((listener) -> listener.accept("other", 0)));
		assertThat(this.asked).isZero();
	}

	@Test
	void announcementsNeverPostponeTheNextRound() {
		RetrySchedule waiting = refused();
		beginRound(waiting);
		waiting.awaitTurn(NODE_TIMEOUT, List.of(), false);
		this.nanos += Duration.ofMillis(20).toNanos();
		List<Runnable> timers = List.copyOf(this.timeouts);
		announceAll(1);
		assertThat(this.timeouts).isEqualTo(timers);
		assertThat(lastPause()).isEqualTo(NODE_TIMEOUT);
	}

	@Test
	void asksAgainAtOnceIfTheLockWasReleasedDuringTheRound() {
		RetrySchedule waiting = refused();
		beginRound(waiting);
		waiting.roundBegins();
		announceAll(0);
		assertThat(this.asked).isZero();
		waiting.awaitTurn(LONG, List.of(), false);
		assertThat(this.asked).isOne();
	}

	@Test
	void ignoresAnnouncementsFromBeforeTheRound() {
		RetrySchedule waiting = refused();
		beginRound(waiting);
		announceAll(0);
		waiting.roundBegins();
		waiting.awaitTurn(LONG, List.of(), false);
		assertThat(this.asked).isZero();
	}

	@Test
	void countsTheMastersThatHaveGrantedTheLockItself() {
		RetrySchedule waiting = refused();
		beginRound(waiting);
		waiting.roundBegins();
		waiting.awaitTurn(LONG, this.quorum.masters().subList(0, 1), false);
		assertThat(this.asked).isZero();
		announce(2, 0);
		assertThat(this.asked).isOne();
	}

	@Test
	void announcementsDoNotEndABackOff() {
		RetrySchedule waiting = refused();
		beginRound(waiting);
		waiting.roundBegins();
		announceAll(0);
		waiting.backOff(LONG);
		announceAll(0);
		assertThat(this.asked).isZero();
	}

	@Test
	void missesNoAnnouncementDuringTheFirstRound() {
		refused().end();
		RetrySchedule next = begun();
		next.roundBegins();
		announceAll(0);
		next.awaitTurn(LONG, List.of(), false);
		assertThat(this.asked).isOne();
	}

	@Test
	void asksOnceMoreAfterItsSubscriptionsAreRestored() {
		refused();
		assertThat(this.asked).isZero();
		IntStream.range(0, this.nodes.size()).forEach(this::confirmSubscription);
		assertThat(this.asked).isOne();
	}

	@Test
	void asksOnceMoreAfterAMajorityHasRestoredItsSubscriptions() {
		refused();
		confirmSubscription(0);
		assertThat(this.asked).isZero();
		confirmSubscription(2);
		assertThat(this.asked).isOne();
	}

	@Test
	void subscribesToReleasesWhileItWaitsForAForeignHolder() {
		RetrySchedule waiting = refused();
		assertThat(this.nodes).allSatisfy((node) -> assertThat(node.releaseListeners).isEmpty());
		for (boolean foreignHolder : List.of(true, true, false)) {
			beginRound(waiting);
			waiting.awaitTurn(LONG, List.of(), foreignHolder);
		}
		assertThat(this.nodes).allSatisfy((node) -> assertThat(node.releaseListeners).hasSize(1));
		waiting.end();
		assertThat(this.nodes).allSatisfy((node) -> assertThat(node.releaseListeners).isEmpty());
	}

	@Test
	void subscribesToTheReleasesOfFewKeys() {
		withManyKeys().awaitTurn(LONG, List.of(), true);
		assertThat(this.nodes).allSatisfy((node) -> assertThat(node.subscribedKeys).isEqualTo(16));
	}

	@Test
	void aNewSubscriptionNotifiesACallerOnceForAllOfItsKeys() {
		withManyKeys().awaitTurn(LONG, List.of(), false);
		confirmSubscription(0);
		confirmSubscription(1);
		assertThat(this.announced).isOne();
	}

	@Test
	void doesNotAskAfterItHasEnded() {
		RetrySchedule waiting = refused();
		waiting.end();
		announceAll(0);
		assertThat(this.asked).isZero();
	}

	@Test
	void isForgottenAfterItHasEnded() {
		refused().end();
		assertThat(this.announcements.recipient("a")).isEmpty();
	}

	@Test
	void receivesAnnouncementsAfterACallerBehindItHasGivenUp() {
		refused();
		schedule(KEYS).end();
		announceAll(0);
		assertThat(this.asked).isOne();
	}

	private void beginRound(RetrySchedule schedule) {
		schedule.backOff(Duration.ZERO);
		this.asked = 0;
	}

	private RetrySchedule begun() {
		RetrySchedule schedule = schedule(KEYS);
		schedule.begin(Duration.ZERO);
		this.asked = 0;
		return schedule;
	}

	private RetrySchedule schedule(List<String> keys) {
		return new RetrySchedule(this.quorum, this.announcements, keys, () -> this.asked++, () -> this.announced++);
	}

	private RetrySchedule refused() {
		RetrySchedule waiting = begun();
		waiting.roundBegins();
		waiting.awaitTurn(LONG, List.of(), false);
		return waiting;
	}

	private Duration lastPause() {
		return this.pauses.get(this.pauses.size() - 1);
	}

	private RetrySchedule withManyKeys() {
		RetrySchedule schedule = schedule(IntStream.range(0, 1000).mapToObj((i) -> "key:" + i).toList());
		schedule.begin(Duration.ZERO);
		schedule.roundBegins();
		return schedule;
	}

	private void confirmSubscription(int index) {
		this.nodes.get(index).subscribed.forEach(Runnable::run);
	}

	private void announceAll(int ahead) {
		for (int i = 0; i < this.nodes.size(); i++) {
			announce(i, ahead);
		}
	}

	private void announce(int index, int ahead) {
		this.nodes.get(index).listeners.forEach((listener) -> listener.accept(KEYS.get(0), ahead));
	}

	private void release(int index) {
		this.nodes.get(index).releaseListeners.forEach(Runnable::run);
	}

	private Quorum quorum(Duration nodeTimeout) {
		QuorumSettings settings = new QuorumSettings(nodeTimeout, Duration.ofMillis(5), Duration.ofMillis(100),
				Duration.ofMinutes(1));
		Timer timer = (task, delay) -> {
			this.pauses.add(delay);
			this.timeouts.add(task);
			return () -> this.timeouts.remove(task);
		};
		List<LockNode> masters = this.nodes.stream().map(AnnouncingNode::proxy).toList();
		return Quorum.of(masters, settings, this, new EventLoop(Runnable::run, timer, () -> 0), QuorumObserver.NONE);
	}

	@Override
	public long nanoTime() {
		return this.nanos;
	}

	@Override
	public long wallMicros() {
		return 0;
	}

	private static final class AnnouncingNode implements InvocationHandler {

		private final List<ObjIntConsumer<String>> listeners = new ArrayList<>();

		private final List<Runnable> releaseListeners = new ArrayList<>();

		private final List<Runnable> subscribed = new ArrayList<>();

		private int subscribedKeys;

		private LockNode proxy() {
			return (LockNode) Proxy.newProxyInstance(LockNode.class.getClassLoader(), new Class<?>[] { LockNode.class },
					this);
		}

		@Override
		@SuppressWarnings("unchecked")
		public @Nullable Object invoke(Object proxy, Method method, @Nullable Object[] arguments) throws Throwable {
			if (method.getName().equals("subscribe")) {
				this.subscribed.add((Runnable) arguments[1]);
				this.listeners.add((ObjIntConsumer<String>) arguments[2]);
				return null;
			}
			if (method.getName().equals("subscribeToReleases")) {
				this.subscribedKeys += ((List<?>) arguments[0]).size();
				this.releaseListeners.add((Runnable) arguments[1]);
				return (Timer.Cancellable) () -> this.releaseListeners.remove((Runnable) arguments[1]);
			}
			if (method.isDefault()) {
				return InvocationHandler.invokeDefault(proxy, method, arguments);
			}
			if (method.getName().equals("name")) {
				return "master";
			}
			throw new UnsupportedOperationException(method.getName());
		}

	}

}
