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
import java.util.List;

import org.jspecify.annotations.Nullable;

/**
 * The status of a master as seen by this process.
 *
 * @param name the master's name
 * @param condition whether the master votes, and if not, why
 * @param roundTrip the round trip of its answer, or {@code null} if it did not answer
 * @param reason what is wrong with the master, or {@code null} if it is up
 * @param clockAhead how far the clock of the master is ahead of the median of all,
 * negative if it is behind, or {@code null} if it is unknown
 * @since 0.1.0
 */
public record MasterStatus(String name, Condition condition, @Nullable Duration roundTrip, @Nullable String reason,
		@Nullable Duration clockAhead) {

	public static long countVoting(List<MasterStatus> masters) {
		return masters.stream().filter((master) -> master.condition() == Condition.UP).count();
	}

	/**
	 * Whether a master votes, and if not, why.
	 */
	public enum Condition {

		/** The master votes. */
		UP,

		/**
		 * The master may have lost leases, or is a primary without a replica. It grants
		 * no locks for now.
		 */
		RECOVERING,

		/** The master does not answer in time, although the connection has not failed. */
		HUNG,

		/** The master answers with an error, or its clock is wrong. */
		FAILING,

		/** The connection to the master fails. */
		UNREACHABLE

	}

}
