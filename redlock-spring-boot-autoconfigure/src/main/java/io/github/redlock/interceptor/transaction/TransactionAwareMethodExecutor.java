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

import java.lang.reflect.Method;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

import io.github.redlock.Lease;
import io.github.redlock.LeaseLostException;
import io.github.redlock.LeaseScope;
import io.github.redlock.RedLockClient.LockSpec;
import io.github.redlock.interceptor.LockedMethodExecutor;
import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;
import org.jspecify.annotations.Nullable;

import org.springframework.transaction.IllegalTransactionStateException;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.interceptor.TransactionAttribute;
import org.springframework.transaction.interceptor.TransactionAttributeSource;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.util.ClassUtils;
import org.springframework.util.function.SingletonSupplier;

/**
 * Executes locked methods that may be called inside a transaction.
 * {@link OnActiveTransaction} determines what happens if the transaction commits after
 * the method has ended.
 *
 * @since 0.1.0
 */
public final class TransactionAwareMethodExecutor implements LockedMethodExecutor {

	private static final Log logger = LogFactory.getLog(TransactionAwareMethodExecutor.class);

	private final OnActiveTransaction onActive;

	private final Supplier<List<TransactionAttributeSource>> attributes;

	private final Set<String> warned = ConcurrentHashMap.newKeySet();

	/**
	 * Create an instance.
	 * @param onActive what to do inside a transaction
	 * @param attributes supplies, on first use, the sources of the transaction attributes
	 * of methods whose own transaction begins after the lock is acquired
	 */
	public TransactionAwareMethodExecutor(OnActiveTransaction onActive,
			Supplier<List<TransactionAttributeSource>> attributes) {
		this.onActive = onActive;
		this.attributes = SingletonSupplier.of(attributes);
	}

	@Override
	public @Nullable Object execute(Method method, Class<?> targetClass, List<String> keys, LockSpec lock,
			Callable<@Nullable Object> task) throws Exception {
		// includes leases that are hidden from this call chain, whose keys are still
		// missing
		List<Lease> held = LeaseScope.boundLeases()
			.stream()
			.filter((lease) -> !Collections.disjoint(lease.keys(), keys))
			.toList();
		held.forEach(TransactionAwareMethodExecutor::requireValid);
		List<String> missingKeys = missingKeys(keys);
		if (!missingKeys.isEmpty() && !held.isEmpty()) {
			throw conflict(held.stream().map(Lease::keys).flatMap(Collection::stream).toList(), keys, missingKeys);
		}
		if (!missingKeys.isEmpty() && isInsideTransaction(method, targetClass)) {
			switch (this.onActive) {
				case AFTER_COMPLETION -> TransactionBoundLease.acquire(lock, missingKeys);
				case FAIL -> throw new IllegalTransactionStateException(describe(method, targetClass));
				case WARN -> warnOnce(method, targetClass);
				case ALLOW -> {
				}
			}
		}
		return lock.call(task);
	}

	private static IllegalTransactionStateException conflict(List<String> held, List<String> keys,
			List<String> missingKeys) {
		if (!Collections.disjoint(held, missingKeys)) {
			return new IllegalTransactionStateException(
					"The lock on %s cannot be acquired: the transaction of this thread holds it for another call chain; "
						.formatted(keys) + "call the method on another thread, or after the commit");
		}
		return new IllegalTransactionStateException(
				"The transaction already holds the lock on %s, and cannot atomically acquire the one on %s: "
					.formatted(held, keys) + "let its first @RedLocked method lock all of the keys");
	}

	/**
	 * Return the keys that the call chain does not hold yet.
	 * @param keys the keys to lock
	 * @return the keys that no valid lease of the current scope covers
	 */
	private static List<String> missingKeys(List<String> keys) {
		LeaseScope chain = LeaseScope.current();
		return keys.stream().filter((key) -> chain == null || chain.covering(key, Lease::isValid) == null).toList();
	}

	private static void requireValid(Lease lease) {
		if (!lease.isValid()) {
			throw new LeaseLostException(
					"The lock on " + lease.keys()
							+ ", kept for the transaction, is no longer held: others may have held it meanwhile",
					lease.keys());
		}
	}

	private boolean isInsideTransaction(Method method, Class<?> targetClass) {
		// a transaction is still reported as active during its completion callbacks
		return TransactionSynchronizationManager.isActualTransactionActive()
				&& TransactionSynchronizationManager.isSynchronizationActive() && !CommitPhase.isReached()
				&& !willSuspendTransaction(method, targetClass);
	}

	private boolean willSuspendTransaction(Method method, Class<?> targetClass) {
		return this.attributes.get().stream().anyMatch((source) -> {
			TransactionAttribute attribute = source.getTransactionAttribute(method, targetClass);
			return attribute != null && suspendsTransaction(attribute.getPropagationBehavior());
		});
	}

	private static boolean suspendsTransaction(int propagationBehavior) {
		return propagationBehavior == TransactionDefinition.PROPAGATION_REQUIRES_NEW
				|| propagationBehavior == TransactionDefinition.PROPAGATION_NOT_SUPPORTED;
	}

	private void warnOnce(Method method, Class<?> targetClass) {
		if (this.warned.add(targetClass.getName() + "." + method)) {
			logger.warn(describe(method, targetClass));
		}
	}

	private static String describe(Method method, Class<?> targetClass) {
		String transaction = TransactionSynchronizationManager.getCurrentTransactionName();
		return ("@RedLocked method %s is called inside %s: its lock is released before that transaction commits, "
				+ "so the next holder does not see what was written under it. Acquire the lock outside the "
				+ "transaction, or run the method in a new transaction (REQUIRES_NEW). Or set "
				+ "'redlock.transaction.on-active=after-completion' to hold the lock until the transaction "
				+ "completes, or 'allow' if that does not matter.")
			.formatted(ClassUtils.getQualifiedMethodName(method, targetClass),
					(transaction != null) ? "the transaction '" + transaction + "'" : "a transaction");
	}

}
