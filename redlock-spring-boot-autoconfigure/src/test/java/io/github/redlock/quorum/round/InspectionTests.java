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
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;

import io.github.redlock.LockHolder;
import io.github.redlock.quorum.master.AcquireReply;
import io.github.redlock.quorum.master.AcquireReply.Busy;
import io.github.redlock.quorum.master.AcquireReply.Granted;
import io.github.redlock.quorum.master.ErrorReplyException;
import io.github.redlock.quorum.master.QueueState;
import io.github.redlock.quorum.time.Clocks;
import io.github.redlock.quorum.time.Timer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests for {@link Inspection}.
 */
class InspectionTests {

	private static final QuorumSettings SETTINGS = new QuorumSettings(Duration.ofMillis(50), Duration.ofMillis(5),
			Duration.ofMillis(100), Duration.ofMinutes(1));

	private static final Timer NEVER = (task, delay) -> () -> {
	};

	private static final Granted FREE = new Granted(1);

	private static final Busy HELD = new Busy(0, Duration.ofSeconds(5), 1, "owner", QueueState.NONE, "owner", false);

	private static final LockHolder HOLDER = HELD.asHolderOf("a");

	@Test
	void reportsTheHolderEvenIfAMasterIsMissing() {
		assertThat(inspect(failing(), answering(HELD), answering(FREE))).isCompletedWithValue(HOLDER);
	}

	@Test
	void namesNoInstanceIfTheRepliesFitSeveralHolders() {
		LockHolder unknown = new LockHolder("a", null, null, HELD.remaining(), HELD.token(), 0);
		assertThat(inspect(failing(), heldBy("holder"), heldBy("orphan"))).isCompletedWithValue(unknown);
		assertThat(inspect(failing(), failing(), heldBy("holder"), heldBy("orphan"), heldBy("orphan")))
			.isCompletedWithValue(unknown);
		assertThat(inspect(heldBy("one"), heldBy("two"), heldBy("three"))).isCompletedWithValue(unknown);
	}

	@Test
	void reportsTheLargestFiguresOfSeveralPossibleHolders() {
		Busy brief = new Busy(0, Duration.ofSeconds(1), 7, "other", new QueueState(3, 1), "other", false);
		assertThat(inspect(failing(), answering(brief), answering(HELD)))
			.isCompletedWithValue(new LockHolder("a", null, null, HELD.remaining(), 7, 3));
		Busy endless = new Busy(0, null, 0, "a:1", QueueState.NONE, "the Redisson client a:1", true);
		assertThat(inspect(failing(), answering(HELD), answering(endless)))
			.isCompletedWithValue(new LockHolder("a", null, null, null, 1, 0));
	}

	@Test
	void namesTheOnlyOwnerThatCanHaveAMajority() {
		assertThat(inspect(failing(), heldBy("contender"), answering(HELD), answering(HELD), answering(FREE)))
			.isCompletedWithValue(HOLDER);
	}

	@Test
	void reportsNoHolderIfAMajorityIsFree() {
		assertThat(inspect(answering(HELD), answering(FREE), answering(FREE))).isCompletedWithValue(null);
	}

	@Test
	void ignoresATokenThatOnlyOneMasterHasStored() {
		assertThat(inspect(heldWith(1000), answering(HELD), answering(HELD))).isCompletedWithValue(HOLDER);
		assertThat(inspect(heldWith(0), answering(HELD), answering(HELD))).isCompletedWithValue(HOLDER);
		assertThat(inspect(heldWith(1000), answering(HELD), answering(FREE))).isCompletedWithValue(HOLDER);
	}

	@Test
	void reportsARedissonRedLockRatherThanAContenderThatHasAMinority() {
		Busy first = new Busy(0, HELD.remaining(), 0, "a:1", QueueState.NONE, "the Redisson client a:1", true);
		Busy second = new Busy(0, HELD.remaining(), 0, "b:1", QueueState.NONE, "the Redisson client b:1", true);
		Busy third = new Busy(0, HELD.remaining(), 0, "c:1", QueueState.NONE, "the Redisson client c:1", true);
		assertThat(inspect(answering(HELD), answering(HELD), answering(first), answering(second), answering(third)))
			.isCompletedWithValueMatching((holder) -> String.valueOf(holder.instance()).contains("Redisson"));
		assertThat(inspect(failing(), failing(), answering(first), answering(second), answering(FREE)))
			.isCompletedWithValue(first.asHolderOf("a"));
	}

	@Test
	void reportsTheForeignOwnerThatHasAMajority() {
		Busy holder = new Busy(0, HELD.remaining(), 0, "a:1", QueueState.NONE, "the Redisson client a:1", true);
		Busy contender = new Busy(0, HELD.remaining(), 0, "b:1", QueueState.NONE, "the Redisson client b:1", true);
		assertThat(inspect(answering(holder), answering(contender), answering(holder)))
			.isCompletedWithValue(holder.asHolderOf("a"));
	}

	@Test
	void ignoresWaitersThatOnlyOneMasterReports() {
		Busy crowded = new Busy(0, HELD.remaining(), HELD.token(), HELD.owner(), new QueueState(4, 1), null, false);
		assertThat(inspect(answering(HELD), answering(crowded), answering(HELD))).isCompletedWithValue(HOLDER);
		assertThat(inspect(answering(crowded), answering(HELD), answering(FREE))).isCompletedWithValue(HOLDER);
	}

	@ParameterizedTest
	@CsvSource({ "1, 5, 5", "5, 1, 5", "5, 5, 1", "9, 5, 5", "5, 9, 5", "5, 5, 9", "5, 9, 1" })
	void reportsHowLongAMajorityKeepsTheLock(int first, int second, int third) {
		assertThat(inspect(heldFor(first), heldFor(second), heldFor(third))).isCompletedWithValue(HOLDER);
	}

	@Test
	void reportsTheLargerFiguresIfAMissingMasterCouldConfirmThem() {
		LockHolder larger = figures(5).asHolderOf("a");
		assertThat(inspect(reporting(1), reporting(5), failing())).isCompletedWithValue(larger);
		assertThat(inspect(reporting(9), reporting(5), reporting(1), failing(), answering(FREE)))
			.isCompletedWithValue(larger);
	}

	@Test
	void reportsNoExpiryOnlyIfAMajorityHasNone() {
		Busy endless = new Busy(0, null, HELD.token(), HELD.owner(), QueueState.NONE, HELD.instance(), false);
		assertThat(inspect(answering(HELD), answering(endless), answering(HELD))).isCompletedWithValue(HOLDER);
		assertThat(inspect(answering(endless), answering(HELD), answering(endless)))
			.isCompletedWithValue(endless.asHolderOf("a"));
	}

	@Test
	void namesTheInstanceEvenIfAMasterLacksItsName() {
		assertThat(inspect(answering(HELD), heldWith(HELD.token()), answering(HELD))).isCompletedWithValue(HOLDER);
	}

	@Test
	void findsAnOwnerThatMayHoldTheLockOnTheMissingMasters() {
		assertThat(owners(failing(), failing(), heldBy("holder"), heldBy("orphan"), heldBy("orphan")))
			.containsOnly("holder", "orphan");
	}

	@Test
	void ignoresAnOwnerThatCannotHaveAMajority() {
		assertThat(owners(failing(), heldBy("contender"), heldBy("holder"), heldBy("holder"), answering(FREE)))
			.containsOnly("holder");
	}

	private static RecordingMaster failing() {
		RecordingMaster master = new RecordingMaster();
		master.acquired.completeExceptionally(new ErrorReplyException("OOM"));
		return master;
	}

	private static RecordingMaster heldBy(String owner) {
		return answering(new Busy(0, HELD.remaining(), HELD.token(), owner, QueueState.NONE, owner, false));
	}

	private static RecordingMaster heldWith(long token) {
		return answering(new Busy(0, HELD.remaining(), token, HELD.owner(), QueueState.NONE, null, false));
	}

	private static RecordingMaster heldFor(int seconds) {
		return answering(new Busy(0, Duration.ofSeconds(seconds), HELD.token(), HELD.owner(), QueueState.NONE,
				HELD.instance(), false));
	}

	private static RecordingMaster reporting(int secondsAndWaiters) {
		return answering(figures(secondsAndWaiters));
	}

	private static Busy figures(int secondsAndWaiters) {
		return new Busy(0, Duration.ofSeconds(secondsAndWaiters), HELD.token(), HELD.owner(),
				new QueueState(secondsAndWaiters, 1), HELD.instance(), false);
	}

	private static RecordingMaster answering(AcquireReply reply) {
		return RecordingMaster.answering(reply);
	}

	private static CompletableFuture<@Nullable LockHolder> inspect(RecordingMaster... masters) {
		Quorum quorum = RecordingMaster.quorum(List.of(masters), SETTINGS, Clocks.system(), NEVER);
		return quorum.loop().submit(() -> new Inspection(quorum).holder("a"));
	}

	private static Collection<String> owners(RecordingMaster... masters) {
		Quorum quorum = RecordingMaster.quorum(List.of(masters), SETTINGS, Clocks.system(), NEVER);
		List<String> owners = new ArrayList<>();
		quorum.loop().submit(() -> new Inspection(quorum).breakLock("a", owners::addAll)).join();
		return owners;
	}

}
