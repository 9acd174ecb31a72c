/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.transaction;

import java.util.Collection;

import io.github.redlock.internal.transaction.fencing.Rollbacks;
import io.github.redlock.internal.transaction.hibernate.HibernateSessions;
import org.jspecify.annotations.Nullable;

/**
 * Runs the last check of one transaction between its flush and its commit, because a lock
 * can be lost during a slow flush. Spring has no callback there. A flush of our own would
 * be the first of two, and Hibernate repeats the update and the callbacks of each entity
 * that always looks changed. The check is therefore handed to Hibernate's commit.
 * <p>
 * Spring reports an unknown outcome unless such a commit fails with one of Hibernate's
 * own exceptions. This class keeps the real {@link #failure()}, for the caller.
 */
final class LastCheck {

	private final Runnable check;

	private boolean handedOver;

	/** The sessions that have yet to flush. A JTA transaction can have several. */
	private int sessions;

	private @Nullable RuntimeException failure;

	LastCheck(Runnable check) {
		this.check = check;
	}

	/**
	 * Let the commit of some bound resources make the check.
	 * @param jta whether this is a JTA transaction, in which the sessions of an outer,
	 * local one are still bound
	 * @return whether any of them is a Hibernate session of this transaction
	 */
	boolean handTo(Collection<?> resources, boolean jta) {
		for (Object resource : resources) {
			if (HibernateSessions.afterLastFlush(resource, jta, this::sessionFlushed)) {
				this.handedOver = true;
				this.sessions++;
			}
		}
		return this.handedOver;
	}

	private void sessionFlushed() {
		if (--this.sessions == 0) {
			try {
				run();
			}
			catch (RuntimeException ex) {
				this.failure = ex;
				throw ex;
			}
		}
	}

	/** Make the check now, unless Hibernate will. */
	void runUnlessHandedOver() {
		if (!this.handedOver) {
			run();
		}
	}

	private void run() {
		if (this.failure != null) {
			throw this.failure;
		}
		Rollbacks.onFailureOf(this.check);
	}

	/** Return whether the commit's flush is running or about to run. */
	boolean awaitsFlush() {
		return this.sessions > 0;
	}

	/** Record that the flush before the check has failed. */
	void fail(RuntimeException failure) {
		this.failure = failure;
	}

	/** Return the exception of the library that has prevented the commit, if any. */
	@Nullable RuntimeException failure() {
		return this.failure;
	}

}
