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

import java.time.Duration;

import io.github.redlock.quorum.LeaseState.Delivery;
import io.github.redlock.quorum.LeaseState.Phase;
import io.github.redlock.quorum.round.Grant;
import io.github.redlock.quorum.time.Clocks;
import io.github.redlock.quorum.time.Moment;
import io.github.redlock.quorum.time.SteadyClocks;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests for {@link LeaseState}, with a thread that pauses while another one acts.
 */
class LeaseStateTests implements Clocks {

	private static final Duration LEASE = Duration.ofSeconds(10);

	private long nanos;

	private int readingsUntilPause;

	private @Nullable Runnable duringPause;

	private final SteadyClocks clocks = new SteadyClocks(this);

	private final Moment start = this.clocks.now();

	private final Grant grant = new Grant(null, this.start, 1, this.start, LEASE);

	private final Grant renewed = this.grant.withValidity(this.start, LEASE.multipliedBy(2));

	private final LeaseState state = new LeaseState(this.clocks, this.grant, new LockOptions(LEASE, Duration.ZERO));

	@Test
	void lateRenewalDoesNotReviveALeaseThatWasSeenToHaveExpired() {
		pauseAfterNextMoment(this::expire);
		assertThat(this.state.extend(this.renewed)).isFalse();
		assertThat(this.state.remaining()).isZero();
	}

	@Test
	void leaseThatWasSeenToHaveExpiredIsLostRatherThanClosed() {
		pauseAfterNextMoment(this::expire);
		assertThat(this.state.close()).isFalse();
		assertThat(this.state.lose()).isTrue();
		assertThat(this.state.lose()).isFalse();
	}

	@Test
	void renewalDoesNotUndoAClose() {
		pauseAfterNextMoment(this.state::close);
		assertThat(this.state.extend(this.renewed)).isFalse();
		assertThat(this.state.lose()).isFalse();
		assertThat(this.state.phase()).isEqualTo(Phase.CLOSED);
	}

	@Test
	void concurrentChangesAreBothKept() {
		pauseAfterNextMoment(() -> this.state.extend(this.renewed));
		assertThat(this.state.changeOptions((options) -> options.withLease(LEASE.dividedBy(2)))).isTrue();
		assertThat(this.state.grant()).isSameAs(this.renewed);
		assertThat(this.state.options().lease()).isEqualTo(LEASE.dividedBy(2));
	}

	@Test
	void leaseIsNotDeliveredOnceTheShutdownHasRefusedIt() {
		pauseAfterNextMoment(() -> this.state.settleDelivery(Delivery.REFUSED));
		this.state.settleDelivery(Delivery.WITH_EVENTS);
		assertThat(this.state.delivery()).isEqualTo(Delivery.REFUSED);
	}

	private void expire() {
		this.nanos += LEASE.toNanos();
		assertThat(this.state.remaining()).isZero();
	}

	// a moment takes two readings of the monotonic clock
	private void pauseAfterNextMoment(Runnable otherThread) {
		this.readingsUntilPause = 2;
		this.duringPause = otherThread;
	}

	@Override
	public long nanoTime() {
		long reading = this.nanos;
		if (--this.readingsUntilPause == 0) {
			this.duringPause.run();
		}
		return reading;
	}

	@Override
	public long wallMicros() {
		return this.nanos / 1000;
	}

}
