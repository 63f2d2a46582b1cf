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

import java.time.Duration;
import java.util.Arrays;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.function.Function;

import io.github.redlock.KeyRules;
import io.github.redlock.Lease;
import io.github.redlock.LockBusyException;
import io.github.redlock.LockHolder;
import io.github.redlock.RedLockClient;
import io.github.redlock.RedLockException;
import org.jspecify.annotations.Nullable;

/**
 * A {@link RedLockClient} that acquires its locks through {@link QuorumLocks}.
 *
 * @since 0.1.0
 */
public final class QuorumRedLockClient implements RedLockClient {

	private static final int MAX_KEYS = 1000;

	private final QuorumLocks locks;

	private final LockOptions defaults;

	public QuorumRedLockClient(QuorumLocks locks, LockOptions defaults) {
		this.locks = locks;
		this.defaults = defaults;
	}

	@Override
	public LockSpec lock(String... keys) {
		return lock(Arrays.asList(notNull(keys, "keys")));
	}

	@Override
	public LockSpec lock(Collection<String> keys) {
		if (notNull(keys, "keys").isEmpty()) {
			throw new IllegalArgumentException("'keys' must not be empty: name what to lock");
		}
		keys.forEach(KeyRules::checkLockable);
		List<String> distinct = List.copyOf(new LinkedHashSet<>(keys));
		if (distinct.size() > MAX_KEYS) {
			throw new IllegalArgumentException(
					"'keys' must not contain more than %d keys, but has %d; use one key that stands for all of them"
						.formatted(MAX_KEYS, distinct.size()));
		}
		return new Spec(this.locks, distinct, this.defaults);
	}

	@Override
	public Optional<LockHolder> inspect(String key) {
		KeyRules.checkLockable(key);
		try {
			return Optional.ofNullable(this.locks.inspect(key).get());
		}
		catch (InterruptedException ex) {
			Thread.currentThread().interrupt();
			throw new RedLockException("Interrupted while asking who holds the lock on '" + key + "'", List.of(key),
					ex);
		}
		catch (ExecutionException ex) {
			throw LockFailures.rethrowable(ex.getCause(), List.of(key), "inspected");
		}
	}

	private static <T> T notNull(@Nullable T value, String name) {
		if (value == null) {
			throw new IllegalArgumentException("'" + name + "' must not be null");
		}
		return value;
	}

	private static final class Spec implements LockSpec {

		private final QuorumLocks locks;

		private final List<String> keys;

		private LockOptions options;

		private boolean waitForSet;

		private Spec(QuorumLocks locks, List<String> keys, LockOptions options) {
			this.locks = locks;
			this.keys = keys;
			this.options = options;
		}

		@Override
		public LockSpec lease(Duration lease) {
			this.options = this.options.withLease(notNull(lease, "lease"))
				.requireWithin(this.locks.settings().maxLease());
			return this;
		}

		@Override
		public LockSpec waitFor(Duration waitFor) {
			this.options = this.options.withWaitFor(notNull(waitFor, "waitFor"));
			this.waitForSet = true;
			return this;
		}

		@Override
		public LockSpec renew(boolean renew) {
			this.options = this.options.withRenew(renew);
			return this;
		}

		@Override
		public LockSpec atLeast(Duration atLeast) {
			this.options = this.options.withAtLeast(notNull(atLeast, "atLeast"));
			return this;
		}

		@Override
		public LockSpec maxHold(Duration maxHold) {
			this.options = this.options.withMaxHold(notNull(maxHold, "maxHold"));
			return this;
		}

		@Override
		public LockSpec name(String name) {
			this.options = this.options.withName(KeyRules.checkCharacters("A name", notNull(name, "name")));
			return this;
		}

		@Override
		public void run(Runnable task) {
			call(Executors.callable(notNull(task, "task")));
		}

		@Override
		public <T extends @Nullable Object> T call(Callable<T> task) {
			return new GuardedTask(this.locks, this.keys, this.options).call(notNull(task, "task"));
		}

		@Override
		public <T extends @Nullable Object> CompletableFuture<T> callAsync(
				Function<Lease, ? extends CompletionStage<T>> task) {
			return new GuardedTask(this.locks, this.keys, this.options).callAsync(notNull(task, "task"));
		}

		@Override
		public Lease acquire() {
			return this.locks.acquire(this.keys, this.options);
		}

		@Override
		public Optional<Lease> tryAcquire() {
			LockOptions once = this.waitForSet ? this.options : this.options.withWaitFor(Duration.ZERO);
			try {
				return Optional.of(this.locks.acquire(this.keys, once));
			}
			catch (LockBusyException ex) {
				return Optional.empty();
			}
		}

		@Override
		public CompletableFuture<Lease> acquireAsync() {
			return this.locks.acquireAsync(this.keys, this.options);
		}

	}

}
