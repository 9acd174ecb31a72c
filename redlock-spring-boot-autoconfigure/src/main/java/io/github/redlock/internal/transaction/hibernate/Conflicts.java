/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.transaction.hibernate;

import io.github.redlock.internal.core.options.MessageValues;
import org.hibernate.engine.spi.EntityEntry;
import org.hibernate.exception.SQLGrammarException;

import org.springframework.dao.InvalidDataAccessResourceUsageException;
import org.springframework.orm.ObjectOptimisticLockingFailureException;

/** Creates the failures of a call whose entities cannot be brought up to date. */
final class Conflicts {

	private Conflicts() {
	}

	static RuntimeException bothChanged(EntityEntry entry, String attribute) {
		return of(entry, "its attribute '" + attribute + "' has since been changed both in the database and by the"
				+ " application. Change the entity only under the lock. A trigger, a rounded value and your own SQL count as changes in the database");
	}

	/**
	 * Report a changed row that cannot be copied safely.
	 * @param reason continues a sentence after "because"
	 */
	static RuntimeException unsafe(EntityEntry entry, String reason) {
		return of(entry, "it now differs from the database. It cannot be updated, because " + reason
				+ ". Load it only under the lock, or detach it first");
	}

	static RuntimeException replaced(EntityEntry entry, String attribute) {
		return of(entry, "the application has changed a former value of its attribute '" + attribute
				+ "', which the lock had replaced with a newer one. Get that value from the entity under the lock");
	}

	static RuntimeException unreadable(EntityEntry entry, SQLGrammarException cause) {
		return new InvalidDataAccessResourceUsageException("Cannot read the " + entry.getEntityName()
				+ " entity again, which was loaded before the lock was acquired. If it only holds the result of a native"
				+ " query, detach it before the lock, or use a projection instead", cause);
	}

	static RuntimeException deleted(EntityEntry entry) {
		return of(entry, "its row has since been deleted. Retry the request, or load the entity only under the lock");
	}

	private static RuntimeException of(EntityEntry entry, String problem) {
		return new ObjectOptimisticLockingFailureException(entry.getEntityName(), entry.getId(),
				"The " + entry.getEntityName() + " entity with ID " + MessageValues.format(entry.getId().toString())
						+ " was loaded before the lock was acquired, and " + problem,
				null);
	}

}
