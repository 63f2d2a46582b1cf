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

import org.springframework.transaction.TransactionExecution;
import org.springframework.transaction.TransactionExecutionListener;
import org.springframework.transaction.TransactionManager;
import org.springframework.transaction.support.DefaultTransactionStatus;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * Marks transactions that are being committed, since Spring still reports them as active
 * while it calls {@link TransactionSynchronization#afterCommit()}. The mark is itself a
 * synchronization of the transaction, so that it is suspended, resumed and removed with
 * it.
 *
 * @since 0.1.0
 */
public final class CommitPhase implements TransactionExecutionListener {

	private static final TransactionSynchronization MARK = new TransactionSynchronization() {
	};

	private final TransactionManager manager;

	/**
	 * Create a listener.
	 * @param manager the transaction manager that calls it
	 */
	public CommitPhase(TransactionManager manager) {
		this.manager = manager;
	}

	// called after beforeCommit and beforeCompletion of the synchronizations
	@Override
	public void beforeCommit(TransactionExecution transaction) {
		if (transaction instanceof DefaultTransactionStatus status && status.isNewTransaction()
				&& status.isNewSynchronization()) {
			Runnable mark = () -> TransactionSynchronizationManager.registerSynchronization(MARK);
			// the callbacks of entities still write in this transaction
			if (!HibernateCommit.afterFlush(this.manager, transaction, mark)) {
				mark.run();
			}
		}
	}

	/**
	 * Return whether the commit of the current transaction has begun.
	 * @return whether only completion callbacks remain to run
	 */
	static boolean isReached() {
		return TransactionSynchronizationManager.getSynchronizations().contains(MARK);
	}

}
