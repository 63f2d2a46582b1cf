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

package io.github.redlock.benchmarks;

import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;

import io.github.redlock.RedLockClient;
import io.github.redlock.test.RedisMasters;

/**
 * Executes the library's script with the same keys and arguments, but without queue,
 * timer, retry, renewal and listeners. Not thread-safe.
 */
abstract class ScriptPeer implements AutoCloseable {

	/** Far longer than a reply takes, even on a busy machine. */
	static final long NODE_TIMEOUT_MILLIS = 5000;

	private static final String TOKEN_RETENTION = "86400000";

	private static final List<String> SETTINGS = List.of("benchmark", "run_id 60602 60602 1 0");

	private static final List<String> ACQUIRED_KEYS = List.of("redlock:member", "redlock:replication");

	private final SecureRandom random = new SecureRandom();

	private String script = "";

	private final int majority;

	/**
	 * Acquire a first lock, so that the new masters are admitted and vote.
	 * @param masters the masters of a new installation
	 */
	ScriptPeer(RedisMasters masters) {
		this.majority = masters.size() / 2 + 1;
		try (RedLockPeer peer = new RedLockPeer(masters)) {
			peer.client().lock("first").run(() -> {
			});
		}
	}

	final int majority() {
		return this.majority;
	}

	/**
	 * Load the script. Must be called before the first lock is acquired.
	 * @throws Exception if that fails
	 */
	final void loadScript() throws Exception {
		this.script = load(text("locks.lua"));
	}

	private static String text(String name) throws IOException {
		try (InputStream script = RedLockClient.class.getResourceAsStream("redisson/" + name)) {
			if (script == null) {
				throw new FileNotFoundException(name);
			}
			return new String(script.readAllBytes(), StandardCharsets.UTF_8);
		}
	}

	/**
	 * Acquire a lock on a majority of the masters, and release it.
	 * @param name the key, without prefix
	 * @param lease the lease duration
	 * @return whether the lease was valid
	 * @throws Exception if a master fails, or answers anything else than expected
	 */
	final boolean acquireAndRelease(String name, Duration lease) throws Exception {
		long start = System.nanoTime();
		String key = "lock:" + name;
		String owner = newOwner();
		String millis = Long.toString(lease.toMillis());
		long token = ChronoUnit.MICROS.between(Instant.EPOCH, Instant.now());
		acquire(words(ACQUIRED_KEYS, key, "acquire", owner, millis, Long.toString(token), TOKEN_RETENTION,
				Long.toString(token), "1"));
		boolean valid = System.nanoTime() - start < lease.toNanos() / 100 * 99 - 2_000_000;
		release(words(List.of(), key, "release", owner, "0", millis, "0", "0"),
				words(List.of(), key, "release", owner, "1", millis, "0", "0"));
		return valid;
	}

	private String[] words(List<String> furtherKeys, String key, String operation, String... arguments) {
		List<String> words = new ArrayList<>(
				List.of("EVALSHA", this.script, Integer.toString(1 + furtherKeys.size()), key));
		words.addAll(furtherKeys);
		words.add(operation + "\0" + 1 + "\0" + String.join("\0", arguments) + "\0".repeat(7 - arguments.length));
		if (!furtherKeys.isEmpty()) {
			words.addAll(SETTINGS);
		}
		return words.toArray(String[]::new);
	}

	private String newOwner() {
		byte[] bytes = new byte[16];
		this.random.nextBytes(bytes);
		return HexFormat.of().formatHex(bytes);
	}

	/**
	 * Load a script on all masters.
	 * @param text the script
	 * @return its digest
	 * @throws Exception if that fails
	 */
	abstract String load(String text) throws Exception;

	/**
	 * Request the lock from all masters, and wait for their replies.
	 * @param command the words of the command
	 * @throws Exception if a master fails, or answers anything else
	 */
	abstract void acquire(String... command) throws Exception;

	/**
	 * Release the lock on all masters, and wait for their replies.
	 * @param answered the words of the command for a master that has granted
	 * @param unanswered the same for one that has not answered yet
	 * @throws Exception if a master fails, or has released nothing
	 */
	abstract void release(String[] answered, String[] unanswered) throws Exception;

}
