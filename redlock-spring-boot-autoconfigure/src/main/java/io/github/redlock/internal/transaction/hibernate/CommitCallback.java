/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.transaction.hibernate;

import org.hibernate.engine.spi.SessionImplementor;
import org.hibernate.engine.spi.SharedSessionContractImplementor;
import org.hibernate.engine.spi.TransactionCompletionCallbacks.BeforeCompletionCallback;

/**
 * Runs an action as the last step before Hibernate commits. The commit first flushes, and
 * then runs its callbacks in the order of their registration. The flush itself registers
 * some, such as that of Envers, so this one goes to the end of the queue once.
 */
record CommitCallback(Runnable action, boolean last) implements BeforeCompletionCallback {

	static boolean register(Object entityManager, boolean jta, Runnable action) {
		if (entityManager instanceof SessionImplementor session && session.isJoinedToTransaction()
				&& session.getTransactionCoordinator().getTransactionCoordinatorBuilder().isJta() == jta) {
			session.getTransactionCompletionCallbacks().registerCallback(new CommitCallback(action, false));
			return true;
		}
		return false;
	}

	@Override
	public void doBeforeTransactionCompletion(SharedSessionContractImplementor session) {
		if (this.last) {
			this.action.run();
		}
		else {
			session.getTransactionCompletionCallbacks().registerCallback(new CommitCallback(this.action, true));
		}
	}

}
