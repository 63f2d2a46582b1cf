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

package io.github.redlock.interceptor.transaction;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;

import io.github.redlock.Lease;
import io.github.redlock.LeaseScope;
import io.github.redlock.RedLockClient.LockSpec;
import io.github.redlock.RedLockException;
import io.github.redlock.support.KeyLists;
import org.jspecify.annotations.Nullable;

import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * A lease that is held until the transaction in which it was acquired has completed. It
 * still belongs to the thread while that transaction is suspended.
 */
final class TransactionBoundLease implements TransactionSynchronization {

	private final Lease lease;

	private final Runnable unbind;

	private final Runnable endTask;

	private TransactionBoundLease(Lease lease, Runnable endTask) {
		this.lease = lease;
		this.unbind = LeaseScope.bind(lease);
		this.endTask = endTask;
	}

	/**
	 * Acquire a lock, and hold it until the current transaction has completed. As an
	 * asynchronous task does, it requests only the keys that the call chain lacks.
	 * @param lock the lock
	 * @param keys the keys that the call chain lacks, for exceptions
	 */
	static void acquire(LockSpec lock, List<String> keys) {
		CompletableFuture<Lease> acquired = new CompletableFuture<>();
		CompletableFuture<@Nullable Void> task = new CompletableFuture<>();
		CompletableFuture<@Nullable Void> guarded = lock.callAsync((lease) -> {
			acquired.complete(lease);
			return task;
		});
		guarded.exceptionally((failure) -> {
			acquired.completeExceptionally(failure);
			return null;
		});
		TransactionSynchronizationManager.registerSynchronization(
				new TransactionBoundLease(await(acquired, guarded, keys), () -> task.complete(null)));
	}

	private static Lease await(CompletableFuture<Lease> acquired, CompletableFuture<?> guarded, List<String> keys) {
		try {
			return acquired.get();
		}
		catch (InterruptedException ex) {
			// also releases a lock that has just been granted
			guarded.cancel(true);
			Thread.currentThread().interrupt();
			throw new RedLockException("Interrupted while waiting for the lock on " + KeyLists.abbreviate(keys), keys,
					ex);
		}
		catch (ExecutionException ex) {
			if (ex.getCause() instanceof RedLockException expected) {
				expected.fillInStackTrace();
				throw expected;
			}
			throw new RedLockException("The lock on " + KeyLists.abbreviate(keys) + " cannot be acquired", keys,
					ex.getCause());
		}
	}

	// listeners must find the lock released, whether they were registered before or after
	@Override
	public int getOrder() {
		return HIGHEST_PRECEDENCE;
	}

	// JTA may report the completion on another thread
	@Override
	public void afterCompletion(int status) {
		this.unbind.run();
		this.lease.close();
		this.endTask.run();
	}

}
