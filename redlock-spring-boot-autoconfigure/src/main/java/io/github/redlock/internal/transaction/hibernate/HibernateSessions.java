/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.transaction.hibernate;

import java.util.stream.Stream;

import org.hibernate.FlushMode;
import org.hibernate.Session;
import org.hibernate.engine.spi.SessionFactoryImplementor;
import org.jspecify.annotations.Nullable;

import org.springframework.orm.jpa.EntityManagerFactoryInfo;
import org.springframework.orm.jpa.EntityManagerHolder;
import org.springframework.util.ClassUtils;

/**
 * Inspects and updates the session of a transaction, and its factory. This class can be
 * used without Hibernate.
 */
public final class HibernateSessions {

	private static final boolean PRESENT = Stream
		.of("org.hibernate.Session", "org.springframework.orm.jpa.EntityManagerHolder")
		.allMatch((name) -> ClassUtils.isPresent(name, HibernateSessions.class.getClassLoader()));

	private HibernateSessions() {
	}

	/**
	 * Bring the session of a bound resource up to date, if it has one. An entity is read
	 * at most once for a lock, and once more if a transaction is fenced only later,
	 * because a former holder can commit until then.
	 * @param lockSequence the sequence number of the newest lock
	 * @param afterFencing whether the current transaction has stored its tokens
	 * @throws org.springframework.dao.OptimisticLockingFailureException if an entity
	 * cannot be updated
	 */
	public static void update(Object resource, long lockSequence, boolean afterFencing) {
		if (PRESENT && resource instanceof EntityManagerHolder holder && holder.getEntityManager().isOpen()) {
			EntityListener.update(holder.getEntityManager().getDelegate(), lockSequence, afterFencing);
		}
	}

	/** Return whether the commit discards the pending changes of a bound resource. */
	public static boolean isFlushedManually(@Nullable Object resource) {
		return PRESENT && resource instanceof EntityManagerHolder holder
				&& holder.getEntityManager().getDelegate() instanceof Session session
				&& session.getHibernateFlushMode() == FlushMode.MANUAL;
	}

	/**
	 * Return whether a session factory takes its connections from a
	 * {@code MultiTenantConnectionProvider} instead of its data source.
	 */
	public static boolean connectsByTenant(@Nullable Object factory) {
		return PRESENT && factory instanceof EntityManagerFactoryInfo info
				&& info.getNativeEntityManagerFactory() instanceof SessionFactoryImplementor sessions
				&& sessions.getSessionFactoryOptions().isMultiTenancyEnabled();
	}

}
