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
 * The queue that a master keeps for a lock, as a process sees it.
 *
 * @param others how many other processes wait in it
 * @param lastTicket the largest ticket in the queue, or zero if it is empty
 * @since 0.1.0
 */
public record QueueState(int others, long lastTicket) {

	/** There is no queue. */
	public static final QueueState NONE = new QueueState(0, 0);

}
