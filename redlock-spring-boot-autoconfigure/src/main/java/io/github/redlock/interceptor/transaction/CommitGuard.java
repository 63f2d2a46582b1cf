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

import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.WeakHashMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

import io.github.redlock.Lease;
import io.github.redlock.LeaseLostException;
import io.github.redlock.LeaseScope;
import org.jspecify.annotations.Nullable;

import org.springframework.transaction.ReactiveTransaction;
import org.springframework.transaction.TransactionException;
import org.springframework.transaction.TransactionExecution;
import org.springframework.transaction.TransactionExecutionListener;
import org.springframework.transaction.TransactionManager;
import org.springframework.transaction.support.AbstractTransactionStatus;

/**
 * Prevents the commit of a transaction that began under a lease which has since been
 * lost. The transaction is rolled back, and its caller receives a
 * {@link LeaseLostException}.
 * <p>
 * The lease is checked immediately before the commit, and again after the final flush if
 * Hibernate commits. The guard does not detect a process pause after this check, or a
 * commit that takes longer than the remaining lease.
 * <p>
 * A cancellation closes the leases, but does not stop a reactive commit. The guard
 * therefore {@linkplain Lease#deferRelease defers} their release until the commit has
 * ended.
 *
 * @since 0.1.0
 */
public final class CommitGuard implements TransactionExecutionListener {

	private static final Duration POLL_INTERVAL = Duration.ofMillis(100);

	private static final Executor nextPoll = CompletableFuture.delayedExecutor(POLL_INTERVAL.toMillis(),
			TimeUnit.MILLISECONDS, Runnable::run);

	/** The scope of the next transaction, if it is not that of the thread. */
	private static final ThreadLocal<@Nullable LeaseScope> nextScope = new ThreadLocal<>();

	private final Map<TransactionExecution, Leases> begunUnder = Collections.synchronizedMap(new WeakHashMap<>());

	/** The losses that were found after a flush, until their transactions have ended. */
	private final Map<TransactionExecution, LeaseLostException> lostInFlush = Collections
		.synchronizedMap(new WeakHashMap<>());

	private final TransactionManager manager;

	/**
	 * Create a guard.
	 * @param manager the transaction manager that calls it
	 */
	public CommitGuard(TransactionManager manager) {
		this.manager = manager;
	}

	/**
	 * Attribute the first transaction that an action begins to a scope. The action itself
	 * runs outside that scope, since it may also continue the work of other subscribers.
	 * This relies on Spring calling {@link #beforeBegin} during the subscription. The
	 * scope is forgotten when it has been used, when the action returns, and before the
	 * action runs code of other subscribers.
	 * @param scope the scope in the Reactor context
	 * @param action subscribes to the transaction
	 */
	static void beginUnder(LeaseScope scope, Runnable action) {
		nextScope.set(scope);
		try {
			action.run();
		}
		finally {
			forgetScope();
		}
	}

	/**
	 * Attribute no further transaction on this thread to the scope of
	 * {@link #beginUnder}.
	 */
	static void forgetScope() {
		nextScope.remove();
	}

	// recorded here, since a reactive transaction may continue on another thread
	@Override
	public void beforeBegin(TransactionExecution transaction) {
		LeaseScope scope = nextScope.get();
		forgetScope();
		try (LeaseScope _ = (scope != null) ? LeaseScope.resume(scope) : null) {
			recordLeases(transaction);
		}
	}

	private void recordLeases(TransactionExecution transaction) {
		Leases leases = new Leases(LeaseScope.requiredLeases(), LeaseScope.openLeases(), new CompletableFuture<>());
		if (!leases.open.isEmpty()) {
			this.begunUnder.put(transaction, leases);
		}
	}

	@Override
	public void beforeCommit(TransactionExecution transaction) {
		Leases leases = this.begunUnder.get(transaction);
		// first, so that a concurrent release either waits or fails the check
		if (leases != null && transaction instanceof ReactiveTransaction) {
			leases.open.forEach((lease) -> lease.deferRelease(leases.transactionEnded));
			pollForEnd(transaction, leases, System.nanoTime());
		}
		check(transaction, leases);
		HibernateCommit.afterFlush(this.manager, transaction, () -> checkAfterFlush(transaction, leases));
	}

	private void checkAfterFlush(TransactionExecution transaction, @Nullable Leases leases) {
		try {
			check(transaction, leases);
		}
		catch (LeaseLostException ex) {
			this.lostInFlush.put(transaction, ex);
			throw ex;
		}
	}

	private static void check(TransactionExecution transaction, @Nullable Leases leases) {
		if (leases != null) {
			check(transaction, leases.required, Lease::isValid);
			check(transaction, leases.open, (lease) -> !lease.isLost());
		}
		check(transaction, LeaseScope.boundLeases(), Lease::isValid);
	}

	@Override
	public void afterBegin(TransactionExecution transaction, @Nullable Throwable beginFailure) {
		if (beginFailure != null) {
			ended(transaction);
		}
	}

	@Override
	public void afterCommit(TransactionExecution transaction, @Nullable Throwable commitFailure) {
		ended(transaction);
		throwIfLostInFlush(transaction);
	}

	@Override
	public void afterRollback(TransactionExecution transaction, @Nullable Throwable rollbackFailure) {
		ended(transaction);
		if (rollbackFailure == null) {
			throwIfLostInFlush(transaction);
		}
	}

	/**
	 * Replace the exception in which Hibernate and Spring have wrapped a loss. Spring
	 * reports a rollback if it can translate that exception, and a failed commit
	 * otherwise.
	 */
	private void throwIfLostInFlush(TransactionExecution transaction) {
		LeaseLostException lost = this.lostInFlush.remove(transaction);
		if (lost != null) {
			throw lost;
		}
	}

	private void ended(TransactionExecution transaction) {
		Leases leases = this.begunUnder.remove(transaction);
		if (leases != null) {
			leases.transactionEnded.complete(null);
		}
	}

	/**
	 * Notice the end of a commit even if Spring skips the listeners, as it does when a
	 * synchronization fails or the surrounding transaction is cancelled.
	 * @param knownExpiry when the leases expire, by {@link System#nanoTime()}. It is
	 * passed from poll to poll, since a lease no longer reports that once it is closed.
	 */
	private void pollForEnd(TransactionExecution transaction, Leases leases, long knownExpiry) {
		long now = System.nanoTime();
		long left = leases.open.stream()
			.mapToLong((lease) -> lease.remaining().toNanos())
			.reduce(knownExpiry - now, Math::max);
		if (transaction.isCompleted() || left <= 0) {
			ended(transaction);
		}
		else {
			nextPoll.execute(() -> pollForEnd(transaction, leases, now + left));
		}
	}

	private static void check(TransactionExecution transaction, List<Lease> leases, Predicate<Lease> condition) {
		for (Lease lease : leases) {
			if (!condition.test(lease)) {
				String name = transaction.getTransactionName();
				LeaseLostException lost = new LeaseLostException(
						("The transaction%s is rolled back: the lock on %s, under which it ran, is no longer "
								+ "held, and others may have held it meanwhile")
							.formatted(name.isEmpty() ? "" : " '" + name + "'", lease.keys()),
						lease.keys());
				rollBackToSavepoint(transaction, lost);
				throw lost;
			}
		}
	}

	// Spring would keep the nested changes and only mark the outer transaction for
	// rollback. With globalRollbackOnParticipationFailure off, they would be committed.
	private static void rollBackToSavepoint(TransactionExecution transaction, LeaseLostException lost) {
		try {
			if (transaction instanceof AbstractTransactionStatus status && status.hasSavepoint()) {
				status.rollbackToHeldSavepoint();
			}
		}
		catch (TransactionException ex) {
			// if this were thrown, Spring would not mark the outer transaction either
			lost.addSuppressed(ex);
		}
	}

	/**
	 * The leases under which a transaction began.
	 *
	 * @param required the leases that must be held until the commit
	 * @param open these leases, and those that the caller of an asynchronous task may
	 * release, but not lose, before the commit
	 * @param transactionEnded completes after the commit or the rollback
	 */
	private record Leases(List<Lease> required, List<Lease> open, CompletableFuture<@Nullable Void> transactionEnded) {

	}

}
