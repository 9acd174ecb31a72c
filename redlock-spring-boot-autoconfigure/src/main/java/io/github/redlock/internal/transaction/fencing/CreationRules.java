/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.transaction.fencing;

import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Decides whether an attempt of a {@link TableOpening} creates a missing table. A
 * migration or a restore may be running, whose own {@code CREATE TABLE} would then fail.
 * An attempt for which no caller waits therefore wants to see the same number of tables
 * as the previous one. This class is thread-safe.
 */
final class CreationRules {

	private static final int UNKNOWN = -1;

	private final AtomicInteger tables = new AtomicInteger(UNKNOWN);

	private final Predicate<MissingTable> setting;

	private final Supplier<Map<String, Object>> jpaProperties;

	CreationRules(Predicate<MissingTable> setting, Supplier<Map<String, Object>> jpaProperties) {
		this.setting = setting;
		this.jpaProperties = jpaProperties;
	}

	/**
	 * Return {@code true} if a table is to be created now.
	 * @param awaited whether a caller waits for the table
	 * @param inUse whether the application already runs transactions, and may soon have
	 * no connection left for a second look
	 * @throws FencingObstacle otherwise
	 */
	boolean mayCreate(MissingTable missing, boolean awaited, boolean inUse) {
		missing.besideEntities(this.jpaProperties.get());
		int count = missing.countTables();
		int earlier = this.tables.getAndSet(count);
		if (!this.setting.test(missing)) {
			throw missing.obstacle();
		}
		if (!awaited && earlier != count && !(inUse && earlier == UNKNOWN)) {
			throw missing.postponed();
		}
		return true;
	}

	/** Record that the table exists. */
	void reset() {
		this.tables.set(UNKNOWN);
	}

}
