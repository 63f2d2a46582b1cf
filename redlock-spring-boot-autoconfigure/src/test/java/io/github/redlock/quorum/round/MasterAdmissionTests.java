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
import java.util.List;
import java.util.concurrent.CompletableFuture;

import io.github.redlock.quorum.master.AcquireReply;
import io.github.redlock.quorum.master.AcquireReply.Granted;
import io.github.redlock.quorum.master.AcquireReply.NewMaster;
import io.github.redlock.quorum.master.AcquireReply.NotAsked;
import io.github.redlock.quorum.master.AcquireReply.Unknown;
import io.github.redlock.quorum.master.MasterStatus.Condition;
import io.github.redlock.quorum.time.Clocks;
import io.github.redlock.quorum.time.Timer;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests for the admission of masters without data.
 */
class MasterAdmissionTests {

	private static final Duration SHORT = Duration.ofMillis(1);

	private static final NewMaster SETTLED = new NewMaster(1, Duration.ofMillis(1100));

	private final List<RecordingMaster> masters = List.of(new RecordingMaster(), new RecordingMaster(),
			new RecordingMaster());

	private final List<Runnable> scheduled = new ArrayList<>();

	private final Quorum quorum = quorum(Duration.ofHours(1));

	@Test
	void admitsMastersThatHaveAllBeenNewForASecond() {
		assertThat(settle(SHORT, SETTLED, SETTLED, SETTLED).isImminent()).isTrue();
		assertCalls("admit", "admit", "admit");
	}

	@Test
	void admitsMastersEvenIfLeasesAreShorterThanASecond() {
		assertThat(settle(quorum(Duration.ofMillis(500)), SHORT, SETTLED, SETTLED, SETTLED).isImminent()).isTrue();
		assertCalls("admit", "admit", "admit");
	}

	@Test
	void admitsTheOthersIfTheClockOfOneKeepsJumping() {
		this.masters.get(2).acquired.complete(SETTLED);
		letClockJump(2);
		settle(SHORT, SETTLED, SETTLED, new NewMaster(2, SHORT));
		assertThat(this.masters).map((master) -> master.calls.contains("admit")).containsExactly(true, true, false);
	}

	@Test
	void doesNotAdmitMastersBeforeTheyHaveBeenNewForASecond() {
		assertThat(settle(SHORT, SETTLED, SETTLED, new NewMaster(2, Duration.ofMillis(900))).isImminent()).isTrue();
		assertCalls(null, null, null);
	}

	@Test
	void doesNotAdmitAMasterThatMayHaveLostItsDataWhenAnotherHadBeenAdmitted() {
		assertThat(settle(Duration.ofMillis(1200), SETTLED, SETTLED, SETTLED).isImminent()).isTrue();
		assertCalls(null, null, null);
	}

	@Test
	void doesNotAdmitMastersWhileASlowOneMayKnowOfLeases() {
		settle(SHORT, SETTLED, SETTLED, new Unknown("no answer", Condition.HUNG));
		settle(SHORT, SETTLED, SETTLED, new NotAsked("suspended", Duration.ofMillis(900)));
		assertCalls(null, null, null);
	}

	@Test
	void admitsMastersEvenIfOneIsSilent() {
		settle(SHORT, SETTLED, SETTLED, new NotAsked("suspended", Duration.ofMillis(1100)));
		assertCalls("admit", "admit", null);
	}

	@Test
	void admitsMastersEvenIfOneIsEmptyAndRejectsWrites() {
		settle(SHORT, SETTLED, SETTLED, new Unknown("OOM", Condition.FAILING, false));
		assertCalls("admit", "admit", null);
	}

	@Test
	void admitsMastersEvenIfOneIsUnreachable() {
		settle(SHORT, SETTLED, SETTLED, new Unknown("connection refused", Condition.UNREACHABLE));
		assertCalls("admit", "admit", null);
	}

	@Test
	void quarantinesANewMasterAmongOthersUnlessItIsBeingAdmitted() {
		reportData(0);
		assertThat(settle(SHORT, new Granted(1), SETTLED, SETTLED).isImminent()).isFalse();
		assertCalls(null, null, null);
		this.scheduled.forEach(Runnable::run);
		assertCalls(null, "quarantine", "quarantine");
	}

	@Test
	void doesNotAdmitMastersIfAnotherOneHadDataBeforeItDied() {
		reportData(0);
		assertThat(
				settle(SHORT, new Unknown("connection refused", Condition.UNREACHABLE), SETTLED, SETTLED).isImminent())
			.isFalse();
		this.scheduled.forEach(Runnable::run);
		assertCalls(null, "quarantine", "quarantine");
	}

	@Test
	void decidesNothingWhileAnotherMasterIsLoadingItsData() {
		assertThat(settle(SHORT, SETTLED, SETTLED, new Unknown("LOADING", Condition.FAILING, true)).isImminent())
			.isFalse();
		assertThat(this.scheduled).isEmpty();
		assertCalls(null, null, null);
	}

	@Test
	void decidesNothingAboutOldEmptyMastersBecauseOfOneLateAnswer() {
		NewMaster old = new NewMaster(1, Duration.ofHours(2));
		assertThat(settle(SHORT, old, old, new Unknown("no answer", Condition.HUNG)).isImminent()).isTrue();
		assertThat(this.scheduled).isEmpty();
		assertCalls(null, null, null);
	}

	@Test
	void quarantinesNewMastersIfAnotherOneKeepsRejectingTheLogin() {
		NewMaster old = new NewMaster(1, Duration.ofHours(2));
		assertThat(settle(SHORT, old, old, new Unknown("WRONGPASS", Condition.FAILING, true)).isImminent()).isFalse();
		this.scheduled.forEach(Runnable::run);
		assertCalls("quarantine", "quarantine", null);
	}

	@Test
	void doesNotAdmitMastersIfItHasSeenOneOfThemVote() {
		reportData(1);
		assertThat(settle(SHORT, SETTLED, SETTLED, SETTLED).isImminent()).isFalse();
		this.scheduled.forEach(Runnable::run);
		assertCalls("quarantine", "quarantine", "quarantine");
	}

	@Test
	void objectsAtOnceIfAMasterLosesItsDataRightAfterItsAdmission() {
		reportData(0);
		settle(SHORT, new Granted(1), SETTLED, new Granted(1));
		this.scheduled.clear();
		reportData(1);
		settle(SHORT, new Granted(1), new NewMaster(2, SHORT), new Granted(1));
		this.scheduled.forEach(Runnable::run);
		assertCalls(null, "quarantine", null);
	}

	@Test
	void objectsEvenToMastersWhoseClocksKeepJumping() {
		for (int master = 0; master < 3; master++) {
			reportData(master);
			letClockJump(master);
			this.masters.get(master).calls.clear();
		}
		settle(SHORT, SETTLED, SETTLED, SETTLED);
		this.scheduled.forEach(Runnable::run);
		assertCalls("quarantine", "quarantine", "quarantine");
	}

	private void letClockJump(int master) {
		for (int i = 0; i < 20; i++) {
			this.masters.get(master).millisAhead += 10_000;
			RecordingMaster.inspect(this.quorum, master);
		}
	}

	private void reportData(int master) {
		this.masters.get(master).acquired.complete(new Granted(1));
		RecordingMaster.inspect(this.quorum, master);
	}

	private MasterAdmission settle(Duration age, AcquireReply... replies) {
		return settle(this.quorum, age, replies);
	}

	private static MasterAdmission settle(Quorum quorum, Duration age, AcquireReply... replies) {
		MasterAdmission admission = new MasterAdmission(quorum,
				RecordingMaster.replies(quorum, (index) -> replies[index]));
		CompletableFuture.runAsync(() -> admission.settle(age, MasterAdmission.SETTLING), quorum.loop()).join();
		return admission;
	}

	private void assertCalls(String... calls) {
		for (int i = 0; i < calls.length; i++) {
			List<String> made = this.masters.get(i).calls;
			made.remove("acquire");
			assertThat(made).isEqualTo((calls[i] != null) ? List.of(calls[i]) : List.of());
		}
	}

	private Quorum quorum(Duration maxLease) {
		Duration endless = Duration.ofHours(1);
		QuorumSettings settings = new QuorumSettings(endless, SHORT, SHORT, maxLease);
		return RecordingMaster.quorum(this.masters, settings, Clocks.system(), this::schedule);
	}

	private Timer.Cancellable schedule(Runnable task, Duration delay) {
		if (delay.compareTo(Duration.ofMinutes(1)) < 0) {
			this.scheduled.add(task);
		}
		return () -> {
		};
	}

}
