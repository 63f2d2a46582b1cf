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

/**
 * A reply with the time at which the master gave it.
 *
 * @param reply the reply
 * @param time the master's wall clock, in microseconds since the epoch
 * @param server a name that changes when another server with its own clock takes over
 * @since 0.1.0
 */
public record TimedReply(AcquireReply reply, long time, String server) {

	public TimedReply(AcquireReply reply, long time) {
		this(reply, time, "");
	}

}
