/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.transaction;

import org.hibernate.FlushMode;
import org.hibernate.Session;
import org.jspecify.annotations.Nullable;

import org.springframework.orm.jpa.EntityManagerHolder;

/**
 * Inspects the session of a transaction. This class requires Hibernate and Spring ORM.
 */
final class HibernateSessions {

	private HibernateSessions() {
	}

	/** Return whether the commit discards the pending changes of a bound resource. */
	static boolean isFlushedManually(@Nullable Object resource) {
		return resource instanceof EntityManagerHolder holder
				&& holder.getEntityManager().getDelegate() instanceof Session session
				&& session.getHibernateFlushMode() == FlushMode.MANUAL;
	}

}
