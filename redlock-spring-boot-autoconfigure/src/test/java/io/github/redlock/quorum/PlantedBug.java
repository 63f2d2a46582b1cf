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

import io.github.redlock.quorum.Simulation.Setting;

/**
 * Bugs that the simulation must find.
 */
enum PlantedBug {

	/** Half of the masters form a quorum. */
	QUORUM_OF_HALF("S1"),

	/** Some lists contain a different master. */
	MASTER_REPLACED("S1", Setting.TWO_LISTS),

	/** No process detects that the clock of a master was set. */
	CLOCK_STEP_NOT_DETECTED("S1"),

	/**
	 * The process that detects a clock step does not quarantine the master for others.
	 */
	CLOCK_STEP_NOT_SHARED("S1"),

	/** The wall clock, which alone runs while a machine sleeps, is ignored. */
	MONOTONIC_CLOCK_ONLY("S1"),

	/** The leases do not age by a pause that only the clocks of the masters show. */
	PAUSE_NOT_COUNTED("S1", Setting.PAUSED_MACHINES),

	/** The readings of the clocks that measure the validity never change. */
	NO_VALIDITY_CHECK("S2"),

	/** The largest token is used, but not written back. */
	TOKEN_WITHOUT_WRITE_BACK("S3", Setting.FAST_MASTERS),

	/** The token is written back to any master that is asked. */
	TOKEN_WITH_UNCONDITIONAL_WRITE_BACK("S3", Setting.FAST_MASTERS),

	/** The token is written back although another owner has the lock. */
	TOKEN_WITHOUT_HOLDER_CHECK("S3", Setting.FAST_MASTERS),

	/** The token is written back although a larger one is stored. */
	TOKEN_WITHOUT_BOUND("S3", Setting.FAST_MASTERS),

	/** A master forgets the last token, so that the clocks of the callers decide. */
	TOKEN_FORGOTTEN("S3"),

	/** An acquire that arrives after its release is granted. */
	NO_TOMBSTONE("S4"),

	/** A release is confirmed, but nothing is released. */
	RELEASE_WITHOUT_EFFECT("S4"),

	/** A release removes the lock of any owner. */
	RELEASE_WITHOUT_OWNER_CHECK("S5"),

	/** A late request to break a lock removes that of the next holder. */
	BREAK_WITHOUT_OWNER_CHECK("S1", Setting.BROKEN_LOCKS),

	/** Losses are not reported. */
	LOSS_NOT_REPORTED("S7"),

	/** A master that has lost its data votes at once. */
	NO_QUARANTINE("S8"),

	/** A master votes again after nine tenths of its quarantine. */
	SHORT_QUARANTINE("S8"),

	/** Waiters wait for a second longer than requested. */
	LONG_WAIT("L3"),

	/** A free lock is granted to any process, regardless of the queue. */
	QUEUE_IGNORED("L4", Setting.CALM),

	/** A process that was overtaken does not return to the queue. */
	OVERTAKEN_NOT_QUEUED("L4", Setting.CALM),

	/** A process that finds the lock reserved waits without having entered the queue. */
	WAITS_OUTSIDE_THE_QUEUE("L4", Setting.CALM),

	/** A free key is not reserved for a process that also waits for a held one. */
	FREE_KEY_NOT_RESERVED("L4", Setting.MIXED),

	/** An acquire that arrives after its release puts its process into the queue. */
	LATE_ACQUIRE_QUEUED("L4"),

	/** A renewal is sent after the acquisitions that are already waiting. */
	RENEWALS_LAST("L5", Setting.LOADED),

	/** The timeout of an acquisition includes the time in the queue. */
	TIMEOUT_FROM_QUEUEING("L5", Setting.LOADED),

	/** The limiter does not see the backlog of the event loop, so it sheds nobody. */
	NO_SHEDDING("L3", Setting.BACKLOGS),

	/** An acquisition needs the grants of all masters. */
	QUORUM_OF_ALL("progress");

	private final String promise;

	private final Setting setting;

	PlantedBug(String promise) {
		this(promise, Setting.USUAL);
	}

	PlantedBug(String promise, Setting setting) {
		this.promise = promise;
		this.setting = setting;
	}

	/**
	 * Return the promise that it breaks.
	 * @return a part of the message of the violation
	 */
	String promise() {
		return this.promise;
	}

	/**
	 * Return the setting that reveals it.
	 * @return the setting
	 */
	Setting setting() {
		return this.setting;
	}

}
