/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.transaction.hibernate;

import java.util.stream.Stream;

import org.hibernate.FlushMode;
import org.hibernate.Session;
import org.jspecify.annotations.Nullable;

import org.springframework.orm.jpa.EntityManagerHolder;
import org.springframework.util.ClassUtils;

/**
 * Inspects the session of a transaction. This class can be used without Hibernate.
 */
public final class HibernateSessions {

	private static final boolean PRESENT = Stream
		.of("org.hibernate.Session", "org.springframework.orm.jpa.EntityManagerHolder")
		.allMatch((name) -> ClassUtils.isPresent(name, HibernateSessions.class.getClassLoader()));

	private HibernateSessions() {
	}

	/** Return whether the commit discards the pending changes of a bound resource. */
	public static boolean isFlushedManually(@Nullable Object resource) {
		return PRESENT && resource instanceof EntityManagerHolder holder
				&& holder.getEntityManager().getDelegate() instanceof Session session
				&& session.getHibernateFlushMode() == FlushMode.MANUAL;
	}

}
