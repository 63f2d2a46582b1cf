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

package io.github.redlock.redisson;

import java.util.List;

/**
 * The names of the Redis keys and channels that belong to a lock.
 *
 * @param prefix the prefix for the name of a lock
 * @param tag the hash tag of a cluster, which puts all keys on one shard, or an empty
 * text
 */
record LockKeys(String prefix, String tag) {

	/** Puts all keys of the library on the same shard of a cluster. */
	static final String HASH_TAG = "{redlock}:";

	/** Needs the same permission as the channel of a process, but notifies nobody. */
	static final String REHEARSAL_CHANNEL = processChannel("none");

	/** The prefix of the channels on which Redisson's own locks publish a release. */
	private static final String CHANNEL_PREFIX = "redisson_lock__channel:";

	static LockKeys of(String prefix, boolean shard) {
		return new LockKeys(prefix, shard ? HASH_TAG : "");
	}

	String lock(String name) {
		return this.prefix + this.tag + name;
	}

	/**
	 * Return the channel on which all releases of a lock are published.
	 * @param name the name of the lock
	 * @return the channel, the same as for Redisson's own lock of that name
	 */
	String channel(String name) {
		String lock = lock(name);
		return CHANNEL_PREFIX + (lock.contains("{") ? lock : "{" + lock + "}");
	}

	/**
	 * Return the channel on which a process is notified that locks are free.
	 * @param process the process
	 * @return the channel, the same for all locks
	 */
	static String processChannel(String process) {
		return HASH_TAG + "process:" + process;
	}

	/**
	 * Return the keys that store which run of the server is admitted, in quarantine, or
	 * new, and the replication id of the admitted one.
	 * @return the keys
	 */
	List<String> membership() {
		return List.of("redlock:" + this.tag + "member", "redlock:" + this.tag + "recovery",
				"redlock:" + this.tag + "blank", "redlock:" + this.tag + "replication");
	}

}
