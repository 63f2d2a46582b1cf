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

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.ObjIntConsumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import io.github.redlock.Lease;
import io.github.redlock.LeaseLostException;
import io.github.redlock.LockBusyException;
import io.github.redlock.QuorumUnavailableException;
import io.github.redlock.quorum.master.AcquireReply;
import io.github.redlock.quorum.master.AcquireReply.Busy;
import io.github.redlock.quorum.master.AcquireReply.Granted;
import io.github.redlock.quorum.master.AcquireReply.NotAsked;
import io.github.redlock.quorum.master.AcquireReply.Reserved;
import io.github.redlock.quorum.master.LockNode;
import io.github.redlock.quorum.master.LockRequest;
import io.github.redlock.quorum.master.QueueState;
import io.github.redlock.quorum.master.TimedReply;
import io.github.redlock.quorum.round.QuorumSettings;
import io.github.redlock.quorum.time.Clocks;
import io.github.redlock.quorum.time.EventLoop;
import io.github.redlock.quorum.time.Timer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.awaitility.Awaitility.await;

/**
 * Tests for callers of one process that queue for a key, where the test controls each
 * step.
 */
class QueueTests implements InvocationHandler, Clocks {

	private static final Duration WAIT = Duration.ofSeconds(10);

	private static final int MANY = 20_000;

	private static final Duration LEASE = Duration.ofSeconds(5);

	private static final List<String> KEYS = List.of("a");

	private final List<String> calls = new ArrayList<>();

	private final List<Runnable> scheduled = new ArrayList<>();

	private final List<Duration> delays = new ArrayList<>();

	private final List<ObjIntConsumer<String>> announcements = new ArrayList<>();

	private final List<Runnable> blockedTasks = new ArrayList<>();

	private boolean loopBlocked;

	private CompletableFuture<Boolean> released = CompletableFuture.completedFuture(true);

	private CompletableFuture<Void> answered = CompletableFuture.completedFuture(null);

	private boolean granting;

	private boolean reserved;

	private boolean reservedForBlockedProcess;

	private @Nullable String holder;

	private Runnable atNextReading = () -> {
	};

	private Runnable atNextCancellation = () -> {
	};

	private Runnable atEachRelease = () -> {
	};

	/** Later than zero microseconds, which stand for an unknown time. */
	private long nanos = 1_000;

	private long wallMicros;

	private long lastTicket;

	private String lastOwner = "";

	@Test
	@Tag("slow")
	void allWaitersFailIfAPauseOutlastsTheirWaitTime() {
		QuorumLocks locks = locks(Runnable::run);
		List<CompletableFuture<Lease>> waiting = new ArrayList<>();
		waiting.add(acquire(locks));
		Runnable nextRound = this.scheduled.get(this.scheduled.size() - 1);
		for (int i = 1; i < MANY; i++) {
			waiting.add(acquire(locks));
		}
		this.nanos += 2 * WAIT.toNanos();
		nextRound.run();
		assertThat(waiting.stream().filter(CompletableFuture::isCompletedExceptionally).count()).isEqualTo(MANY);
		assertThatExceptionOfType(CompletionException.class).isThrownBy(waiting.get(MANY - 1)::join)
			.withCauseInstanceOf(QuorumUnavailableException.class);
		this.granting = true;
		assertThat(acquire(locks).join().isValid()).isTrue();
	}

	@Test
	void callerBehindOneThatFindsNoQuorumReportsThatWithoutAsking() {
		QuorumLocks locks = locks(Runnable::run);
		acquire(locks);
		this.calls.clear();
		assertThatExceptionOfType(CompletionException.class).isThrownBy(singleAttempt(locks)::join)
			.withCauseInstanceOf(QuorumUnavailableException.class)
			.withMessageContaining("it is away");
		assertThat(this.calls).as("a second ticket would change the order on the masters").isEmpty();
	}

	@Test
	void missingQuorumDoesNotLookLikeABusyLockAfterTheFirstCallerHasLeft() {
		QuorumLocks locks = locks(Runnable::run);
		CompletableFuture<Lease> first = acquire(locks);
		CompletableFuture<Lease> second = acquire(locks);
		this.answered = new CompletableFuture<>();
		first.cancel(false);
		CompletableFuture<Lease> attempt = singleAttempt(locks);
		this.answered.complete(null);
		assertThat(attempt).failsWithin(Duration.ZERO)
			.withThrowableThat()
			.withCauseInstanceOf(QuorumUnavailableException.class);
		CompletableFuture<Lease> third = acquire(locks);
		this.granting = true;
		second.cancel(false);
		assertThat(third).isCompleted();
		assertThatExceptionOfType(CompletionException.class).isThrownBy(singleAttempt(locks)::join)
			.withCauseInstanceOf(LockBusyException.class);
	}

	@Test
	void singleAttemptWhoseExtraRoundCannotBeginDoesNotReportABusyLock() {
		QuorumLocks locks = locks(Runnable::run);
		this.reserved = true;
		CompletableFuture<Lease> once = singleAttempt(locks);
		this.answered = new CompletableFuture<>();
		for (int i = 0; i < 100; i++) {
			locks.acquireAsync(List.of("other " + i), new LockOptions(LEASE, WAIT));
		}
		announce();
		IntStream.range(0, 2).forEach((stepOfTimeout) -> this.scheduled.getLast().run());
		assertThat(once).failsWithin(Duration.ZERO)
			.withThrowableThat()
			.withCauseInstanceOf(QuorumUnavailableException.class);
	}

	@Test
	void singleAttemptLetsABlockedProcessLeaveEvenIfAnAnnouncementCausesAnEarlyRound() {
		this.reservedForBlockedProcess = true;
		CompletableFuture<Lease> once = singleAttempt(locks(Runnable::run));
		announce();
		assertThat(this.calls).filteredOn("acquire"::equals).hasSize(2);
		this.granting = true;
		announce();
		assertThat(once).isCompleted();
	}

	@Test
	void immediateRetryDoesNotQueueBehindTheFailedAttempt() {
		QuorumLocks locks = locks(Runnable::run);
		CompletableFuture<Lease> first = acquire(locks);
		CompletableFuture<Lease> second = first.exceptionallyCompose((failure) -> {
			this.granting = true;
			return singleAttempt(locks);
		});
		this.nanos += 2 * WAIT.toNanos();
		this.scheduled.get(this.scheduled.size() - 1).run();
		assertThat(second.join().isValid()).isTrue();
	}

	@Test
	void releasesTheLockIfNoThreadCanCompleteTheAcquisition() {
		this.granting = true;
		AtomicBoolean refusing = new AtomicBoolean(true);
		QuorumLocks locks = locks(rejectingWhile(refusing));
		CompletableFuture<Lease> refused = acquire(locks);
		assertThat(refused).isCompletedExceptionally();
		assertThat(this.calls).containsExactly("acquire", "release");
		assertThat(locks.held()).isEmpty();
		refusing.set(false);
		assertThat(acquire(locks).join().isValid()).isTrue();
	}

	@Test
	void releasesTheLockWithoutAThreadIfTheCallerHasCompletedItsFuture() {
		this.granting = true;
		CompletableFuture<Object> future = new CompletableFuture<>();
		QuorumLocks locks = locks((task) -> {
			future.complete("the default after a timeout");
			throw new RejectedExecutionException("no thread");
		});
		locks.acquireFor(future, List.of("a"), new LockOptions(LEASE, WAIT));
		assertThat(this.calls).containsExactly("acquire", "release");
		assertThat(locks.held()).isEmpty();
	}

	@Test
	void releasesTheLockIfNoThreadCanRunTheTask() {
		this.granting = true;
		QuorumLocks locks = locks((task) -> {
			throw new RejectedExecutionException("no thread");
		});
		LockOptions options = new LockOptions(LEASE, WAIT);
		CompletableFuture<Boolean> called = new QuorumRedLockClient(locks, options).lock("a")
			.callAsync((lease) -> CompletableFuture.completedFuture(true));
		assertThat(called).isCompletedExceptionally();
		assertThat(this.calls).containsExactly("acquire", "release");
		assertThat(locks.held()).isEmpty();
	}

	@Test
	void reportsThatALockWasReleasedOrBrokenEvenWithoutAThread() {
		this.granting = true;
		AtomicBoolean refusing = new AtomicBoolean();
		QuorumLocks locks = locks(rejectingWhile(refusing));
		Lease lease = acquire(locks).join();
		refusing.set(true);
		this.released = new CompletableFuture<>();
		CompletableFuture<Void> closed = lease.closeAsync();
		assertThat(closed).isNotDone();
		this.released.complete(true);
		assertThat(closed).isCompleted();
		assertThat(locks.breakLock("a")).isCompleted();
	}

	@Test
	void reportsALossEvenWithoutAThread() {
		this.granting = true;
		AtomicBoolean refusing = new AtomicBoolean();
		QuorumLocks locks = locks(rejectingWhile(refusing));
		Lease lease = acquire(locks).join();
		AtomicBoolean notified = new AtomicBoolean();
		lease.onLost(() -> notified.set(true));
		refusing.set(true);
		locks.breakLock("a");
		assertThat(notified).isTrue();
		assertThat(lease.isValid()).isFalse();
	}

	@Test
	void holderThatClosesItsLeaseDoesNotPassOnALockThatThisProcessBreaks() {
		this.granting = true;
		QuorumLocks locks = locks(Runnable::run);
		List<CompletableFuture<Lease>> callers = Stream.generate(() -> acquire(locks)).limit(3).toList();
		callers.get(0).join().close();
		this.answered = new CompletableFuture<>();
		locks.breakLock("a");
		this.loopBlocked = true;
		this.answered.complete(null);
		callers.get(1).join().closeAsync();
		this.loopBlocked = false;
		assertThat(acquiresOf(() -> this.blockedTasks.forEach(Runnable::run))).isOne();
		assertThat(callers.get(2)).isCompleted();
	}

	@Test
	void callerAsksAgainIfThisProcessBreaksTheLockOfItsUndecidedRound() {
		this.granting = true;
		QuorumLocks locks = locks(Runnable::run);
		CompletableFuture<Void> granted = new CompletableFuture<>();
		this.answered = granted;
		CompletableFuture<Lease> lease = acquire(locks);
		this.answered = CompletableFuture.completedFuture(null);
		String broken = this.lastOwner;
		assertThat(locks.breakLock("a")).isCompleted();
		granted.complete(null);
		this.scheduled.get(this.delays.lastIndexOf(Simulation.SETTINGS.retryMinDelay())).run();
		assertThat(this.lastOwner).isNotEqualTo(broken);
		assertThat(lease.join().isValid()).isTrue();
	}

	@Test
	void breakFailsIfItsRemovalIsNotConfirmed() {
		this.released = CompletableFuture.failedFuture(new IllegalStateException("Connection reset"));
		assertThat(locks(Runnable::run).breakLock("a")).failsWithin(Duration.ZERO)
			.withThrowableThat()
			.withCauseInstanceOf(QuorumUnavailableException.class)
			.withMessageContaining("may still exist");
	}

	@Test
	void manualRenewalSucceedsAlthoughTheEventLoopIsLate() {
		this.granting = true;
		Lease lease = acquire(locks(Runnable::run)).join();
		this.loopBlocked = true;
		Thread caller = Thread.currentThread();
		CompletableFuture<Void> resumed = CompletableFuture.runAsync(() -> {
			await().during(Simulation.SETTINGS.nodeTimeout().multipliedBy(10))
				.until(() -> caller.getState() == Thread.State.TIMED_WAITING);
			this.loopBlocked = false;
			this.blockedTasks.forEach(Runnable::run);
		});
		lease.renew();
		resumed.join();
		assertThat(this.calls).containsExactly("acquire", "extend");
	}

	@Test
	void shutdownWithdrawsUndeliveredLeasesBeforeItWaitsForTheOthers() {
		this.granting = true;
		Queue<Runnable> callbacks = new ArrayDeque<>();
		QuorumLocks locks = locks(callbacks::add);
		List<CompletableFuture<Lease>> callers = IntStream.range(0, 40)
			.mapToObj((key) -> locks.acquireAsync(List.of("key-" + key), new LockOptions(LEASE, WAIT)))
			.toList();
		IntStream.range(0, 20).forEach((delivered) -> callbacks.remove().run());
		List<Lease> open = callers.subList(0, 20).stream().map(CompletableFuture::join).toList();
		List<Boolean> validAtReleases = new ArrayList<>();
		this.atEachRelease = () -> validAtReleases.add(open.stream().allMatch(Lease::isValid));
		locks.close();
		callbacks.forEach(Runnable::run);
		assertThat(validAtReleases).hasSize(20).containsOnly(true);
		assertThat(open).allMatch(Lease::isLost);
		assertThat(callers.subList(20, 40)).allMatch(CompletableFuture::isCompletedExceptionally);
	}

	@Test
	void reportsALossThatOnlyTheWallClockShows() {
		this.granting = true;
		Lease lease = acquire(locks(Runnable::run)).join();
		AtomicBoolean notified = new AtomicBoolean();
		lease.onLost(() -> notified.set(true));
		assertThat(this.delays).allMatch((delay) -> delay.compareTo(Duration.ofSeconds(2)) < 0);
		this.wallMicros += LEASE.toNanos() / 1000;
		List.copyOf(this.scheduled).forEach(Runnable::run);
		assertThat(notified).isTrue();
	}

	@Test
	void reportsALossEvenIfTheEventLoopIsBlocked() {
		this.granting = true;
		Lease lease = acquire(locks(Runnable::run)).join();
		AtomicBoolean notified = new AtomicBoolean();
		lease.onLost(() -> notified.set(true));
		this.loopBlocked = true;
		this.nanos += LEASE.toNanos();
		List.copyOf(this.scheduled).forEach(Runnable::run);
		assertThat(notified).isTrue();
	}

	@Test
	@Tag("slow")
	void returnsNoLeaseAfterTheShutdownEvenIfTheEventLoopIsLate() {
		this.granting = true;
		QuorumLocks locks = locks(Runnable::run);
		List<CompletableFuture<Lease>> callers = Stream.generate(() -> acquire(locks)).limit(3).toList();
		callers.get(0).join().close();
		this.loopBlocked = true;
		callers.get(1).join().closeAsync();
		locks.close();
		assertThat(acquire(locks)).isCompletedExceptionally();
		this.loopBlocked = false;
		this.blockedTasks.forEach(Runnable::run);
		assertThatExceptionOfType(CompletionException.class).isThrownBy(callers.get(2)::join)
			.withMessageContaining("shutting down");
		assertThat(locks.held()).isEmpty();
	}

	@Test
	void reportsALossEvenIfTheLeaseHasBeenClosed() {
		this.granting = true;
		Lease lease = acquire(locks(Runnable::run)).join();
		this.nanos += LEASE.toNanos();
		lease.close();
		AtomicBoolean notified = new AtomicBoolean();
		lease.onLost(() -> notified.set(true));
		lease.close();
		assertThat(notified).isTrue();
		assertThatExceptionOfType(LeaseLostException.class).isThrownBy(lease::renew).withMessageContaining("was lost");
		assertThat(this.calls).filteredOn("release"::equals).hasSize(1);
	}

	@Test
	void closedLeaseBlocksNoCallerEvenIfItsLossIsStillBeingReported() {
		this.granting = true;
		QuorumLocks locks = locks(Runnable::run);
		Lease lease = acquire(locks).join();
		List<CompletableFuture<Lease>> attempts = new ArrayList<>();
		// the thread that notices the loss cancels a timer before it notifies the loop
		this.atNextCancellation = () -> {
			lease.close();
			attempts.add(singleAttempt(locks));
		};
		this.nanos += LEASE.toNanos();
		((HeldLease) lease).lose();
		assertThat(attempts).singleElement().satisfies((attempt) -> assertThat(attempt).isCompleted());
	}

	@Test
	void handsTheLockOverWithoutAskingTheMasters() {
		QuorumLocks locks = locks(Runnable::run);
		this.holder = "b";
		CompletableFuture<Lease> first = acquire(locks);
		CompletableFuture<Lease> second = acquire(locks);
		this.granting = true;
		announce();
		this.calls.clear();
		first.join().close();
		assertThat(second.join().token()).isGreaterThan(first.join().token());
		assertThat(second.join().remaining()).isEqualTo(QuorumSettings.withoutDrift(LEASE));
		assertThat(this.calls).isEmpty();
		second.join().close();
		assertThat(this.calls).containsOnlyOnce("release");
	}

	@Test
	void callerThatCancelsAsARoundBeginsLeavesTheQueuesOfTheMasters() {
		QuorumLocks locks = locks(Runnable::run);
		this.holder = "b";
		CompletableFuture<Lease> waiting = acquire(locks);
		this.calls.clear();
		this.atNextReading = () -> waiting.cancel(false);
		announce();
		assertThat(waiting).isCancelled();
		assertThat(this.calls).containsExactly("release");
	}

	@Test
	void processKeepsItsTicketUntilItsLastCallerGivesUp() {
		QuorumLocks locks = locks(Runnable::run);
		this.holder = "b";
		List<CompletableFuture<Lease>> callers = Stream.generate(() -> acquire(locks)).limit(3).toList();
		long ticket = this.lastTicket;
		callers.forEach((waiting) -> waiting.cancel(false));
		assertThat(this.lastTicket).as("otherwise, later processes could overtake it").isEqualTo(ticket);
		acquire(locks);
		assertThat(this.lastTicket).as("a late leave would remove the new waiter").isGreaterThan(ticket);
	}

	@Test
	void callerBehindOneThatWaitsLearnsWhoHoldsTheLock() {
		QuorumLocks locks = locks(Runnable::run);
		this.holder = "b";
		acquire(locks);
		acquire(locks);
		assertThat(locks.waiting()).map(LockWaiter::holder).containsExactly("instance b", "instance b");
		assertThat(holderReportedTo(singleAttempt(locks))).isEqualTo("instance b");
		this.granting = true;
		announce();
		assertThat(locks.waiting()).map(LockWaiter::holder).containsExactly("this instance");
		assertThat(holderReportedTo(singleAttempt(locks))).isEqualTo("this instance");
	}

	@Test
	void simultaneousAttemptsAllLearnWhoHoldsTheLock() {
		this.holder = "b";
		List<CompletableFuture<Lease>> attempts = simultaneousAttempts();
		assertThat(attempts).map(QueueTests::holderReportedTo).containsOnly("instance b");
		assertThat(this.calls).filteredOn("acquire"::equals).hasSize(2);
	}

	@Test
	void simultaneousAttemptsAllLearnThatTheQuorumIsMissing() {
		assertThat(simultaneousAttempts()).map((attempt) -> attempt.handle((lease, failure) -> failure).join())
			.hasOnlyElementsOfType(QuorumUnavailableException.class);
	}

	@Test
	void simultaneousAttemptsLearnThatOneOfThemHasWon() {
		this.granting = true;
		List<CompletableFuture<Lease>> attempts = simultaneousAttempts();
		assertThat(attempts.get(0)).isCompleted();
		assertThat(attempts.subList(1, attempts.size())).map(QueueTests::holderReportedTo)
			.containsOnly("this instance");
	}

	@Test
	void attemptDoesNotWaitForAReservationToEnd() {
		QuorumLocks locks = locks(Runnable::run);
		this.reserved = true;
		this.answered = new CompletableFuture<>();
		acquire(locks);
		CompletableFuture<Lease> attempt = singleAttempt(locks);
		this.answered.complete(null);
		assertThat(attempt).failsWithin(Duration.ZERO).withThrowableThat().withMessageContaining("reserved");
	}

	@Test
	void attemptForSeveralKeysDoesNotWaitIfOneOfThemIsKnownToBeHeld() {
		QuorumLocks locks = locks(Runnable::run);
		this.granting = true;
		acquire(locks);
		this.answered = new CompletableFuture<>();
		locks.acquireAsync(List.of("b"), new LockOptions(LEASE, WAIT));
		CompletableFuture<Lease> both = locks.acquireAsync(List.of("a", "b"), new LockOptions(LEASE, Duration.ZERO));
		assertThat(both).as("it would block the first key after its release").isDone();
		assertThat(holderReportedTo(both)).isEqualTo("this instance");
	}

	// all arrive before the master answers the first one
	private List<CompletableFuture<Lease>> simultaneousAttempts() {
		QuorumLocks locks = locks(Runnable::run);
		this.answered = new CompletableFuture<>();
		List<CompletableFuture<Lease>> attempts = Stream.generate(() -> singleAttempt(locks)).limit(1000).toList();
		// the second caller begins a round of its own when the first one leaves
		answerPendingRequests();
		answerPendingRequests();
		assertThat(attempts).allMatch(CompletableFuture::isDone);
		return attempts;
	}

	private void answerPendingRequests() {
		CompletableFuture<Void> pending = this.answered;
		this.answered = new CompletableFuture<>();
		pending.complete(null);
	}

	@Test
	void attemptWaitsOnlyBrieflyForTheRoundOfTheFirstCaller() {
		QuorumLocks locks = locks(Runnable::run);
		this.answered = new CompletableFuture<>();
		acquire(locks);
		CompletableFuture<Lease> attempt = singleAttempt(locks);
		for (int step = 0; step < 2; step++) {
			assertThat(attempt).isNotDone();
			assertThat(this.delays).last().isEqualTo(Simulation.SETTINGS.nodeTimeout());
			this.scheduled.getLast().run();
		}
		assertThat(holderReportedTo(attempt)).isNull();
	}

	@Test
	void callerIsNotShownTheHolderOfAnotherKey() {
		QuorumLocks locks = locks(Runnable::run);
		this.holder = "b";
		locks.acquireAsync(List.of("a", "other"), new LockOptions(LEASE, WAIT));
		assertThat(holderReportedTo(singleAttempt(locks))).isNull();
	}

	@Test
	void callerLearnsTheHolderOfItsKeyAfterOneForSeveralKeysHasLeft() {
		QuorumLocks locks = locks(Runnable::run);
		this.holder = "b";
		CompletableFuture<Lease> both = locks.acquireAsync(List.of("a", "other"), new LockOptions(LEASE, WAIT));
		acquire(locks);
		this.answered = new CompletableFuture<>();
		both.cancel(false);
		CompletableFuture<Lease> attempt = singleAttempt(locks);
		this.answered.complete(null);
		assertThat(holderReportedTo(attempt)).isEqualTo("instance b");
	}

	private static @Nullable String holderReportedTo(CompletableFuture<Lease> attempt) {
		return ((LockBusyException) attempt.handle((lease, failure) -> failure).join()).getHolder();
	}

	@Test
	void nextCallerAsksTheMastersWithoutAwaitingTheRelease() {
		this.granting = true;
		QuorumLocks locks = locks(Runnable::run);
		Lease first = acquire(locks).join();
		CompletableFuture<Lease> second = acquire(locks);
		this.released = new CompletableFuture<>();
		this.nanos += Duration.ofMillis(100).toNanos();
		this.calls.clear();
		first.closeAsync();
		assertThat(this.calls).containsExactly("release", "acquire");
		assertThat(second).isCompleted();
	}

	@Test
	void callerThatArrivesAfterTheGrantJoinsTheBatch() {
		this.granting = true;
		QuorumLocks locks = locks(Runnable::run);
		Lease first = acquire(locks).join();
		CompletableFuture<Lease> second = acquire(locks);
		assertThat(acquiresOf(first::close)).isZero();
		assertThat(second.getNow(null).token()).isEqualTo(first.token() + 1);
	}

	@Test
	void asksTheMastersAgainAfterManyHandOvers() {
		assertThat(callersInARow(Duration.ZERO)).isEqualTo(LockRequest.BATCH_SIZE);
	}

	@Test
	void asksTheMastersAgainAfterALongTime() {
		assertThat(callersInARow(Duration.ofMillis(30))).isEqualTo(4);
	}

	private int callersInARow(Duration work) {
		this.granting = true;
		QuorumLocks locks = locks(Runnable::run);
		List<CompletableFuture<Lease>> all = Stream.generate(() -> acquire(locks)).limit(30).toList();
		int callers = 1;
		for (; callers < all.size(); callers++) {
			this.nanos += work.toNanos();
			if (acquiresOf(all.get(callers - 1).join()::close) > 0) {
				break;
			}
		}
		return callers;
	}

	private void announce() {
		this.announcements.forEach((announcement) -> announcement.accept(KEYS.get(0), 0));
	}

	private long acquiresOf(Runnable action) {
		this.calls.clear();
		action.run();
		return this.calls.stream().filter("acquire"::equals).count();
	}

	private CompletableFuture<Lease> acquire(QuorumLocks locks) {
		return locks.acquireAsync(KEYS, new LockOptions(LEASE, WAIT));
	}

	private CompletableFuture<Lease> singleAttempt(QuorumLocks locks) {
		return locks.acquireAsync(KEYS, new LockOptions(LEASE, Duration.ZERO));
	}

	private static Executor rejectingWhile(AtomicBoolean refusing) {
		return (task) -> {
			if (refusing.get()) {
				throw new RejectedExecutionException("no thread");
			}
			task.run();
		};
	}

	private QuorumLocks locks(Executor callbacks) {
		LockNode master = (LockNode) Proxy.newProxyInstance(LockNode.class.getClassLoader(),
				new Class<?>[] { LockNode.class }, this);
		QuorumLocks locks = new QuorumLocks(List.of(master), Simulation.SETTINGS, this,
				new EventLoop(this::runUnlessBlocked, this::schedule, () -> 0), new Random(1), callbacks::execute,
				List.of(), QuorumObserver.NONE);
		// no regular checks of the master
		this.scheduled.clear();
		this.delays.clear();
		this.calls.clear();
		return locks;
	}

	private void runUnlessBlocked(Runnable task) {
		if (this.loopBlocked) {
			this.blockedTasks.add(task);
		}
		else {
			task.run();
		}
	}

	private Timer.Cancellable schedule(Runnable task, Duration delay) {
		this.scheduled.add(task);
		this.delays.add(delay);
		return () -> {
			Runnable action = this.atNextCancellation;
			this.atNextCancellation = () -> {
			};
			action.run();
		};
	}

	@Override
	public long nanoTime() {
		return this.nanos;
	}

	@Override
	public long wallMicros() {
		Runnable action = this.atNextReading;
		this.atNextReading = () -> {
		};
		action.run();
		return this.wallMicros + this.nanos / 1_000;
	}

	@Override
	public Object invoke(Object proxy, Method method, @Nullable Object[] arguments) throws Throwable {
		if (method.getName().equals("instanceName")) {
			return "this instance";
		}
		if (method.isDefault()) {
			return InvocationHandler.invokeDefault(proxy, method, arguments);
		}
		if (method.getName().equals("name")) {
			return "master";
		}
		this.calls.add(method.getName());
		return switch (method.getName()) {
			case "acquire" -> {
				this.lastTicket = ((LockRequest) arguments[0]).ticket();
				this.lastOwner = ((LockRequest) arguments[0]).owner();
				yield this.answered
					.thenApply((now) -> new TimedReply(reply((LockRequest) arguments[0]), this.nanos / 1000));
			}
			case "inspect" -> this.answered
				.thenApply((now) -> new TimedReply(new Busy(0, null, 0, this.lastOwner, QueueState.NONE, null, false),
						this.nanos / 1000));
			case "release" -> {
				this.atEachRelease.run();
				yield this.released;
			}
			case "breakLock" -> this.released;
			case "ping" -> CompletableFuture.completedStage(null);
			case "confirm", "extend" -> CompletableFuture.completedStage(true);
			case "subscribe" -> subscribe(arguments);
			default -> throw new UnsupportedOperationException(method.getName());
		};
	}

	private AcquireReply reply(LockRequest request) {
		if (this.granting) {
			return new Granted(1000);
		}
		if (this.reserved || this.reservedForBlockedProcess) {
			return new Reserved(this.reserved ? LEASE : null, QueueState.NONE);
		}
		return (this.holder != null) ? new Busy(request.keys().size() - 1, null, 0, this.holder, QueueState.NONE,
				"instance " + this.holder, false) : new NotAsked("it is away", Duration.ZERO);
	}

	@SuppressWarnings("unchecked")
	private Object subscribe(@Nullable Object[] arguments) {
		this.announcements.add((ObjIntConsumer<String>) arguments[2]);
		((Runnable) arguments[1]).run();
		return this;
	}

}
