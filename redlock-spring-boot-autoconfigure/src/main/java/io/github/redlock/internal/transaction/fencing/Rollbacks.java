/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.transaction.fencing;

import org.springframework.dao.DataAccessResourceFailureException;
import org.springframework.dao.QueryTimeoutException;
import org.springframework.transaction.TransactionException;
import org.springframework.transaction.TransactionTimedOutException;

/**
 * Makes Spring roll back after a failure that directly precedes the commit. Spring 7.1
 * takes a {@link TransactionException} from a {@code beforeCommit} callback for a failure
 * of the commit itself, and does not expect a checked exception there. In both cases, it
 * skips the rollback. Restoring auto-commit on the connection then commits the work.
 */
public final class Rollbacks {

	private Rollbacks() {
	}

	/** Run the work of a {@code beforeCommit} callback. */
	public static void onFailureOf(Runnable callback) {
		try {
			callback.run();
		}
		catch (Exception ex) {
			throw triggeredBy(ex);
		}
	}

	/** Return the given failure as an exception for which Spring rolls back. */
	static RuntimeException triggeredBy(Exception failure) {
		if (failure instanceof TransactionTimedOutException) {
			return new QueryTimeoutException(failure.getMessage(), failure);
		}
		if (failure instanceof RuntimeException unchecked && !(failure instanceof TransactionException)) {
			return unchecked;
		}
		return new DataAccessResourceFailureException(
				"The transaction was rolled back, because the work before its commit failed: " + failure, failure);
	}

}
