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

package io.github.redlock.autoconfigure;

import java.io.File;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

import io.github.redlock.test.RedisMaster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * Conditions in which a running master answers lock requests with an error.
 */
public enum Refusal {

	/** The memory is full. */
	OOM {

		@Override
		public void begin(RedisMaster master) {
			set(master, "maxmemory", "1");
		}

		@Override
		public void end(RedisMaster master) {
			set(master, "maxmemory", "0");
		}

	},

	/** The master has become a replica. */
	READONLY {

		@Override
		public void begin(RedisMaster master) {
			MasterProbe.of(master).command("REPLICAOF", "127.0.0.1", "1");
		}

		@Override
		public void end(RedisMaster master) {
			MasterProbe.of(master).command("REPLICAOF", "NO", "ONE");
		}

	},

	/** Snapshots cannot be written. */
	MISCONF {

		@Override
		public void begin(RedisMaster master) {
			// Redis 7 refuses to change 'dir', but no file can replace a directory
			File snapshot = snapshot(master);
			snapshot.delete();
			assertThat(snapshot.mkdir()).isTrue();
			set(master, "save", "1 1000000");
			await().pollInterval(Duration.ofMillis(20)).until(() -> {
				MasterProbe.of(master).command("BGSAVE");
				return MasterProbe.of(master).command("SET", "redlock:any", "1", "PX", "1").contains("MISCONF");
			});
		}

		@Override
		public void end(RedisMaster master) {
			set(master, "save", "");
			assertThat(snapshot(master).delete()).isTrue();
		}

		private File snapshot(RedisMaster master) {
			return new File("/proc/" + master.pid() + "/cwd/dump.rdb");
		}

	},

	/** Writes require replicas, and there are none. */
	NOREPLICAS {

		@Override
		public void begin(RedisMaster master) {
			set(master, "min-replicas-to-write", "1");
		}

		@Override
		public void end(RedisMaster master) {
			set(master, "min-replicas-to-write", "0");
		}

	},

	/** The script of another client does not end. */
	BUSY {

		@Override
		public void begin(RedisMaster master) {
			set(master, "lua-time-limit", "1");
			CompletableFuture.runAsync(() -> {
				try {
					MasterProbe.of(master).command("EVAL", "while true do end", "0");
				}
				catch (UncheckedIOException ex) {
					// it does not answer while the script runs
				}
			});
			await().pollInterval(Duration.ofMillis(20))
				.until(() -> MasterProbe.of(master).command("GET", "any").contains("BUSY"));
		}

		@Override
		public void end(RedisMaster master) {
			MasterProbe.of(master).command("SCRIPT", "KILL");
		}

	},

	/** The user has lost a permission. */
	NOPERM {

		@Override
		public void begin(RedisMaster master) {
			MasterProbe.of(master).command("ACL", "SETUSER", "default", "-hset");
		}

		@Override
		public void end(RedisMaster master) {
			MasterProbe.of(master).command("ACL", "SETUSER", "default", "+hset");
		}

	};

	private static void set(RedisMaster master, String setting, String value) {
		MasterProbe.of(master).command("CONFIG", "SET", setting, value);
	}

	/**
	 * Make a master refuse locks.
	 * @param master the master
	 */
	public abstract void begin(RedisMaster master);

	/**
	 * Make a master grant locks again.
	 * @param master the master
	 */
	public abstract void end(RedisMaster master);

}
