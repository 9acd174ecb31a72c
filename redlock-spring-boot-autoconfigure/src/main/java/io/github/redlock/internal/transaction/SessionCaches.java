/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.transaction;

import java.util.List;

import io.github.redlock.internal.scope.LockScope;
import io.github.redlock.internal.transaction.hibernate.HibernateSessions;
import org.mybatis.spring.SqlSessionHolder;

import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.util.ClassUtils;

/**
 * Keeps the sessions of the current thread from repeating what they have read before a
 * lock.
 */
final class SessionCaches {

	private static final boolean MYBATIS = ClassUtils.isPresent("org.mybatis.spring.SqlSessionHolder",
			SessionCaches.class.getClassLoader());

	private SessionCaches() {
	}

	/**
	 * Update the sessions for those of the given locks that protect data.
	 * @param writing whether a read-write transaction has just fenced those locks
	 */
	static void update(List<LockScope> scopes, boolean writing) {
		long newest = 0;
		boolean fenced = false;
		for (LockScope scope : scopes) {
			if (scope.claim().protectsData()) {
				newest = Math.max(newest, scope.sequence());
				fenced |= writing && scope.claim().usesFencingTable();
			}
		}
		if (newest > 0) {
			update(newest, fenced);
		}
	}

	/** Update the sessions, whenever they have read their data. */
	static void updateAll() {
		update(Long.MAX_VALUE, true);
	}

	private static void update(long lockSequence, boolean afterFencing) {
		// An entity's callback can bind further resources.
		for (Object resource : TransactionSynchronizationManager.getResourceMap().values().toArray()) {
			if (MYBATIS && resource instanceof SqlSessionHolder holder) {
				holder.getSqlSession().clearCache();
			}
			HibernateSessions.update(resource, lockSequence, afterFencing);
		}
	}

}
