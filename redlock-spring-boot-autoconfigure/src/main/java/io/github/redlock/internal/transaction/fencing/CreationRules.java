/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.transaction.fencing;

import java.time.Duration;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;

import org.jspecify.annotations.Nullable;

/**
 * Decides whether an attempt of a {@link TableOpening} creates a missing table. A
 * migration or a restore may be running, whose own {@code CREATE TABLE} would then fail.
 * An attempt for which no caller waits therefore needs the number of tables to have
 * stayed the same for a while. This class is thread-safe.
 */
final class CreationRules {

	private static final long QUIET_NANOS = Duration.ofSeconds(5).toNanos();

	private final AtomicReference<@Nullable Count> tables = new AtomicReference<>();

	private final LongSupplier clock;

	private final Predicate<MissingTable> setting;

	private final Supplier<Map<String, Object>> jpaProperties;

	CreationRules(Predicate<MissingTable> setting, Supplier<Map<String, Object>> jpaProperties, LongSupplier clock) {
		this.clock = clock;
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
		long now = this.clock.getAsLong();
		Count earlier = this.tables
			.getAndUpdate((known) -> (known != null && known.tables == count) ? known : new Count(count, now));
		boolean quiet = (earlier == null) ? inUse : earlier.tables == count && now - earlier.since >= QUIET_NANOS;
		if (!this.setting.test(missing)) {
			throw missing.obstacle();
		}
		if (!awaited && !quiet) {
			throw missing.postponed();
		}
		return true;
	}

	/** Record that the table exists. */
	void reset() {
		this.tables.set(null);
	}

	private record Count(int tables, long since) {
	}

}
