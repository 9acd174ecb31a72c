/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.transaction;

import org.hibernate.FlushMode;
import org.hibernate.Session;

import org.springframework.orm.jpa.EntityManagerHolder;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * Inspects the session of a transaction. This class requires Hibernate and Spring ORM.
 */
final class HibernateSessions {

	private HibernateSessions() {
	}

	/** Return whether the commit of the current transaction discards pending changes. */
	static boolean isFlushedManually(Object entityManagerFactory) {
		return TransactionSynchronizationManager.getResource(entityManagerFactory) instanceof EntityManagerHolder holder
				&& holder.getEntityManager().getDelegate() instanceof Session session
				&& session.getHibernateFlushMode() == FlushMode.MANUAL;
	}

}
