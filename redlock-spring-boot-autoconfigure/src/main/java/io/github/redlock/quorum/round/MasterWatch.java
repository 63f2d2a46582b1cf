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
import java.util.concurrent.CompletableFuture;

import io.github.redlock.quorum.master.Master;
import io.github.redlock.quorum.time.Moment;
import org.jspecify.annotations.Nullable;

/**
 * Runs a checkup of all masters twice a second, even if no locks are requested. The
 * replies show {@link MasterAdmission} which masters are new, and {@link ClockComparison}
 * whose wall clock was set. Also drives {@link Master#maintain()}.
 */
public final class MasterWatch {

	private static final Duration INTERVAL = Duration.ofMillis(500);

	private static final Duration MAINTENANCE_INTERVAL = Duration.ofMillis(200);

	private static final Duration ADMISSION_INTERVAL = Duration.ofMillis(50);

	private static final String ANY_KEY = "checkup";

	private final Quorum quorum;

	private final ClockComparison comparison;

	private boolean checkupScheduled;

	private final CompletableFuture<@Nullable Void> votersKnown = new CompletableFuture<>();

	private Duration settling = MasterAdmission.SETTLING;

	private boolean closed;

	public MasterWatch(Quorum quorum) {
		this.quorum = quorum;
		this.comparison = new ClockComparison(quorum);
	}

	/**
	 * Begin to ask the masters periodically.
	 */
	public void begin() {
		this.quorum.masters()
			.forEach((master) -> master.votingRight().setOnClockStep(() -> checkupAfter(Duration.ZERO)));
		repeat(this::runCheckup, Duration.ZERO, INTERVAL);
		repeat(() -> this.quorum.masters().forEach(Master::maintain), MAINTENANCE_INTERVAL, MAINTENANCE_INTERVAL);
	}

	public void close() {
		this.closed = true;
	}

	private void repeat(Runnable task, Duration delay, Duration interval) {
		this.quorum.loop().schedule(() -> {
			if (!this.closed) {
				repeat(task, interval, interval);
				task.run();
			}
		}, delay);
	}

	private void checkupAfter(Duration delay) {
		if (!this.closed && !this.checkupScheduled) {
			this.quorum.loop().schedule(() -> {
				this.checkupScheduled = false;
				runCheckup();
			}, delay);
			this.checkupScheduled = true;
		}
	}

	/**
	 * Find out when the masters of a new installation have been admitted.
	 * @param neverUsed whether no process can have used the masters before, so that they
	 * can be admitted without delay
	 * @return a future that completes once waiting for that is no longer worthwhile
	 */
	public CompletableFuture<@Nullable Void> whenAdmitted(boolean neverUsed) {
		if (neverUsed) {
			this.settling = Duration.ZERO;
			checkupAfter(Duration.ZERO);
		}
		return this.votersKnown;
	}

	// late replies are assessed, too: a master may always be slower than the node timeout
	private void runCheckup() {
		Moment start = this.comparison.begin();
		this.quorum.askAll((master, callback) -> master.inspect(ANY_KEY, callback), (replies) -> {
			MasterAdmission admission = new MasterAdmission(this.quorum, replies);
			admission.settle(start.until(this.quorum.clocks().now()), this.settling);
			if (admission.isImminent()) {
				checkupAfter(ADMISSION_INTERVAL);
			}
			else {
				this.votersKnown.complete(null);
			}
			this.comparison.compare(replies, start);
		});
	}

}
