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

import jakarta.transaction.Synchronization;
import org.hibernate.Transaction;

import org.springframework.orm.jpa.EntityManagerHolder;
import org.springframework.transaction.TransactionExecution;
import org.springframework.transaction.TransactionManager;
import org.springframework.transaction.support.ResourceTransactionManager;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.util.ClassUtils;

/**
 * Runs actions between Hibernate's final flush and the commit of the database. Hibernate
 * writes the changes of entities only after Spring has announced the commit, and may wait
 * for row locks then.
 * <p>
 * Flushing earlier would change the application: it would write sessions that are flushed
 * manually, and throw other exceptions.
 */
final class HibernateCommit {

	private static final boolean PRESENT = isPresent("org.hibernate.Transaction")
			&& isPresent("org.springframework.orm.jpa.EntityManagerHolder");

	private HibernateCommit() {
	}

	private static boolean isPresent(String name) {
		return ClassUtils.isPresent(name, HibernateCommit.class.getClassLoader());
	}

	/**
	 * Register an action with a transaction that is about to be committed.
	 * @param manager the manager of the transaction
	 * @param transaction the transaction
	 * @param action runs after the flush; if it fails, Hibernate rolls back and wraps the
	 * exception
	 * @return {@code false} if Hibernate does not commit this transaction, so that the
	 * action never runs
	 */
	static boolean afterFlush(TransactionManager manager, TransactionExecution transaction, Runnable action) {
		return PRESENT && transaction.isNewTransaction() && manager instanceof ResourceTransactionManager local
				&& AfterFlush.register(local, action);
	}

	// a class of its own, which is loaded only if Hibernate is present
	private record AfterFlush(Runnable action) implements Synchronization {

		static boolean register(ResourceTransactionManager manager, Runnable action) {
			Object resource = TransactionSynchronizationManager.getResource(manager.getResourceFactory());
			if (resource instanceof EntityManagerHolder holder
					&& holder.getEntityManager().getTransaction() instanceof Transaction transaction) {
				transaction.registerSynchronization(new AfterFlush(action));
				return true;
			}
			return false;
		}

		@Override
		public void beforeCompletion() {
			this.action.run();
		}

		@Override
		public void afterCompletion(int status) {
		}

	}

}
