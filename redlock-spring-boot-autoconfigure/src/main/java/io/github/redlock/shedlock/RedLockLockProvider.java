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

package io.github.redlock.shedlock;

import java.time.Duration;
import java.util.Optional;

import io.github.redlock.QuorumUnavailableException;
import io.github.redlock.RedLockClient;
import io.github.redlock.RedLockClient.LockSpec;
import net.javacrumbs.shedlock.core.ExtensibleLockProvider;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.LockProvider;
import net.javacrumbs.shedlock.core.SimpleLock;

/**
 * A {@link LockProvider} of ShedLock whose locks are held by a majority of the Redis
 * masters.
 * <p>
 * A lock is renewed while its job runs, until {@code lockAtMostFor} has passed. If the
 * process ends, the lock expires after the property {@code redlock.lease}, or after
 * {@code lockAtLeastFor} if that is longer. A {@code lockAtMostFor} of several hours is
 * therefore safe.
 * <p>
 * A job is skipped only if its lock is held or reserved. If no quorum is available for
 * five seconds, {@link #lock} throws a {@link QuorumUnavailableException}.
 *
 * @since 0.1.0
 */
public class RedLockLockProvider implements ExtensibleLockProvider {

	private static final String KEY_PREFIX = "shedlock:";

	/** A shorter lease would expire while it is being acquired. */
	private static final Duration MIN_HOLD = Duration.ofMillis(10);

	private static final Duration WAIT_FOR_QUORUM = Duration.ofSeconds(5);

	private static final Duration RETRY_DELAY = Duration.ofMillis(50);

	private final RedLockClient client;

	/**
	 * Create a provider.
	 * @param client acquires the locks
	 */
	public RedLockLockProvider(RedLockClient client) {
		this.client = client;
	}

	@Override
	public Optional<SimpleLock> lock(LockConfiguration configuration) {
		long start = System.nanoTime();
		LockSpec lock = this.client.lock(KEY_PREFIX + configuration.getName())
			.name(configuration.getName())
			.atLeast(configuration.getLockAtLeastFor())
			.maxHold(maxHold(configuration));
		while (true) {
			try {
				return lock.tryAcquire().map((lease) -> new JobLock(configuration, lease));
			}
			catch (QuorumUnavailableException ex) {
				if (System.nanoTime() - start > WAIT_FOR_QUORUM.toNanos()) {
					throw new QuorumUnavailableException(
							"The job '%s' cannot run, since no lock could be acquired for %d s; last attempt: %s"
								.formatted(configuration.getName(), WAIT_FOR_QUORUM.toSeconds(), ex.getMessage()),
							ex.getKeys(), ex.getAnswers(), ex.getReason());
				}
				if (!pause()) {
					throw ex;
				}
			}
		}
	}

	private static boolean pause() {
		try {
			Thread.sleep(RETRY_DELAY.toMillis());
			return true;
		}
		catch (InterruptedException ex) {
			Thread.currentThread().interrupt();
			return false;
		}
	}

	static Duration maxHold(LockConfiguration configuration) {
		Duration atMost = configuration.getLockAtMostFor();
		return (atMost.compareTo(MIN_HOLD) > 0) ? atMost : MIN_HOLD;
	}

	/**
	 * Return a provider that acquires the locks of both this provider and another one.
	 * Use it for a rolling migration, while some instances still use only the other
	 * provider.
	 * @param former the provider of the other instances
	 * @return a provider that requires both locks; to extend a lock, the other provider
	 * must be able to do so, too
	 */
	public ExtensibleLockProvider alongside(LockProvider former) {
		return new TransitionLockProvider(this, former);
	}

}
