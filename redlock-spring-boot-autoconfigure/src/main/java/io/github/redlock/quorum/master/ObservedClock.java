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

package io.github.redlock.quorum.master;

import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.concurrent.TimeUnit;

import org.jspecify.annotations.Nullable;

/**
 * A wall clock, of a master or of this process, compared with the monotonic clock of this
 * process. Detects when it was set. As in Cristian's algorithm, each reply bounds the
 * <i>offset</i> between the two clocks by its round trip. Both run at nearly the same
 * rate. A larger change between two replies is therefore a <i>step</i>: the wall clock
 * was set, or the monotonic clock stood still. The <i>shift</i> is the whole change since
 * the clock was last accepted as correct.
 */
public final class ObservedClock {

	/**
	 * The maximum drift between two clocks: 1 %. The validity of a lease allows for it.
	 */
	public static final int DRIFT_DIVISOR = 100;

	/** A smaller step does not matter: the validity of a lease allows for it. */
	private static final long TOLERATED_MICROS = 2_000;

	/**
	 * Steps of this total length need no explanation, since locks outlive their leases on
	 * the masters. They may be a short pause of this machine, or mere drift.
	 */
	private static final long TOLERATED_DISTANCE_MICROS = 10_000;

	/**
	 * How long a reading stays usable. Later, the tolerated drift could hide a suspension
	 * of more than half a second.
	 */
	private static final long MAX_SILENCE_MICROS = TimeUnit.MINUTES.toMicros(1);

	/** A clock is erratic after this many steps without a calm period between them. */
	private static final int ERRATIC_STEPS = 10;

	private static final long CALM_NANOS = TimeUnit.SECONDS.toNanos(2);

	/** The offset at {@link #lastSent}, narrowed by all replies since the last step. */
	private MicrosRange estimatedOffset = MicrosRange.ZERO;

	/**
	 * The offset according to the last reply alone. This wider range includes steps that
	 * its round trip may hide.
	 */
	private MicrosRange lastOffset = MicrosRange.ZERO;

	/** The estimate when this clock was last accepted. The shift counts from here. */
	private MicrosRange acceptedOffset = MicrosRange.ZERO;

	/** When this clock was last accepted, by the monotonic clock in us. */
	private long acceptedAt;

	/** Whether it has not been accepted since its first reply. */
	private boolean unchecked;

	/** Whether it has missed a suspension since it was last accepted. */
	private boolean missedSuspension;

	/** When the last answered request was sent, by the monotonic clock in us. */
	private @Nullable Long lastSent;

	/** The largest step since this clock was last accepted, in us. */
	private long step;

	/** The sum of these steps forward, less the suspensions that it missed, in us. */
	private long forward;

	/**
	 * The sum of the steps back, in us. Either sum is negative while a step in its
	 * direction is expected.
	 */
	private long backward;

	/** When the last step was detected, even an accepted one, by the monotonic clock. */
	private @Nullable Long detected;

	/** The steps since the last calm period that no suspension has explained. */
	private long recentSteps;

	/**
	 * Record the time in a reply.
	 * @param sent when the request was sent, by the monotonic clock
	 * @param received when the reply arrived, by the monotonic clock
	 * @param time the time in the reply, in microseconds since the epoch
	 */
	public void replied(long sent, long received, long time) {
		if (!hasSteppedSince(received - CALM_NANOS)) {
			this.recentSteps = 0;
		}
		// the clocks drift apart while a request waits, for instance for a hung master
		long latest = micros(received) + drift(micros(sent), micros(received));
		this.lastOffset = new MicrosRange(time - latest - 1, time - micros(sent) + 1);
		if (this.lastSent == null) {
			this.estimatedOffset = this.lastOffset;
			this.lastSent = micros(sent);
			// only a baseline: no other clock has confirmed it
			accept();
			this.unchecked = true;
		}
		else {
			MicrosRange expected = this.estimatedOffset.widen(drift(this.lastSent, micros(sent)));
			long gap = expected.gapTo(this.lastOffset);
			boolean stepped = Math.abs(gap) > TOLERATED_MICROS;
			if (stepped) {
				recordStep(gap, received);
			}
			// a reply that is read late shows little of a step: the next one shows the
			// rest, compared with what was known before
			this.estimatedOffset = stepped ? this.lastOffset : this.lastOffset.clampTo(expected);
		}
		this.lastSent = micros(sent);
	}

	private void recordStep(long micros, long now) {
		if (Math.abs(micros) > Math.abs(this.step)) {
			this.step = micros;
		}
		this.forward += Math.max(0, micros);
		this.backward += Math.max(0, -micros);
		this.detected = now;
		this.recentSteps++;
	}

	private static long drift(long from, long to) {
		return Math.abs(to - from) / DRIFT_DIVISOR;
	}

	private static long micros(long nanos) {
		return Math.floorDiv(nanos, 1000);
	}

	/**
	 * Return the largest step since this clock was last accepted.
	 * @return the step, negative if this clock was set back, or zero
	 */
	public Duration step() {
		return Duration.of(this.step, ChronoUnit.MICROS);
	}

	/**
	 * Return by how much this clock was set, compared with the others.
	 * @param suspension for how long the monotonic clock stood still
	 * @return the difference, or the largest step if they have cancelled each other out
	 */
	public Duration stepBeyond(MicrosRange suspension) {
		long difference = shift().middle() - suspension.middle();
		return Duration.of((Math.abs(difference) > TOLERATED_MICROS) ? difference : this.step, ChronoUnit.MICROS);
	}

	/**
	 * Return whether this clock has made a step since it was last accepted.
	 */
	public boolean hasStepped() {
		return this.step != 0;
	}

	/**
	 * Return whether this clock has neither been accepted nor moved since its first
	 * reply. A suspension may then have ended before that reply.
	 */
	public boolean isNew() {
		return this.unchecked && !hasStepped() && isExplainedBy(MicrosRange.ZERO);
	}

	/**
	 * Return by how much the offset has changed since this clock was last accepted.
	 * @return the bounds of the sum of all steps
	 */
	public MicrosRange shift() {
		long drift = (this.lastSent != null) ? drift(this.acceptedAt, this.lastSent) : 0;
		return withDrift(this.lastOffset.minus(this.acceptedOffset)).widen(drift);
	}

	// clocks drift apart during a suspension, too: each by half of the maximum
	private static MicrosRange withDrift(MicrosRange suspension) {
		return suspension.widen(suspension.magnitude() / DRIFT_DIVISOR / 2);
	}

	/**
	 * Return whether a suspension of this process explains all steps, so that this clock
	 * was never set.
	 * @param suspension for how long the monotonic clock stood still; negative if most
	 * clocks were set back
	 */
	public boolean isExplainedBy(MicrosRange suspension) {
		MicrosRange possible = withDrift(suspension);
		return shift().widen(TOLERATED_MICROS).overlaps(suspension)
				&& this.forward <= possible.forward() + TOLERATED_DISTANCE_MICROS
				&& this.backward <= possible.backward() + TOLERATED_DISTANCE_MICROS;
	}

	/**
	 * Return whether a step was detected after a given time.
	 * @param nanos the time by the monotonic clock
	 */
	public boolean hasSteppedSince(long nanos) {
		return this.detected != null && this.detected - nanos > 0;
	}

	/**
	 * Return whether a step after a given time may be a suspension, which other clocks
	 * have yet to show.
	 */
	public boolean suggestsSuspensionSince(long nanos) {
		return hasSteppedSince(nanos) && !isErratic();
	}

	/**
	 * Return whether this clock keeps jumping, so that nobody should wait until it is
	 * steady.
	 */
	public boolean isErratic() {
		return this.recentSteps >= ERRATIC_STEPS;
	}

	/**
	 * Forget the steps so far, and compare further replies with the current offset.
	 */
	public void accept() {
		this.acceptedOffset = this.estimatedOffset;
		this.acceptedAt = (this.lastSent != null) ? this.lastSent : 0;
		this.unchecked = false;
		this.missedSuspension = false;
		this.step = 0;
		this.forward = 0;
		this.backward = 0;
	}

	/**
	 * Forget the steps so far, since this clock was right while the monotonic clock stood
	 * still.
	 * @param suspension for how long it stood still; zero if it did not
	 */
	public void acceptAfter(MicrosRange suspension) {
		if (hasStepped()) {
			this.recentSteps = 0;
		}
		if (this.lastSent != null) {
			// replies during the suspension are less accurate
			this.estimatedOffset = this.lastOffset
				.clampTo(this.acceptedOffset.plus(withDrift(suspension)).widen(drift(this.acceptedAt, this.lastSent)));
		}
		accept();
	}

	/**
	 * Expect a step, because the monotonic clock has stood still and this clock could not
	 * be compared. Its steps so far may be a part of it, and later replies show the rest.
	 * @param suspension for how long the monotonic clock stood still
	 */
	public void expect(MicrosRange suspension) {
		this.missedSuspension |= !suspension.equals(MicrosRange.ZERO);
		MicrosRange possible = withDrift(suspension);
		this.acceptedOffset = this.acceptedOffset.plus(possible);
		this.forward -= possible.forward();
		this.backward -= possible.backward();
	}

	/**
	 * Return the time by this clock.
	 * @param now the monotonic clock of this process
	 * @return microseconds since the epoch, or {@code null} if the master has not replied
	 * in the last minute, or has yet to show a suspension that it has missed
	 */
	public @Nullable Long at(long now) {
		boolean recent = (this.lastSent != null && micros(now) - this.lastSent <= MAX_SILENCE_MICROS);
		boolean outdated = this.missedSuspension && !isExplainedBy(MicrosRange.ZERO);
		return (recent && !outdated) ? micros(now) + this.estimatedOffset.middle() : null;
	}

}
