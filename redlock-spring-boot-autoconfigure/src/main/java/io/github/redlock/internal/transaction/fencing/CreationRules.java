/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.transaction.fencing;

import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.atomic.LongAccumulator;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;

import io.github.redlock.internal.core.concurrent.Nanos;
import io.github.redlock.internal.core.options.MessageValues;
import org.jspecify.annotations.Nullable;

/**
 * Decides when the attempts of a {@link TableOpening} create a missing table. Besides the
 * application's setting, two things postpone that:
 * <ul>
 * <li>A migration or a restore may be running, whose own {@code CREATE TABLE} would then
 * fail. An attempt for which no caller waits therefore wants to see the same number of
 * tables as the previous one.</li>
 * <li>A lost table may have had the token that rejects a former holder. That holder can
 * store its own token only while it takes its lock for valid, which is at most one TTL
 * after its successor began. The table is therefore created again only after the longest
 * TTL that this instance has fenced, or the retention time if that is shorter.</li>
 * </ul>
 * This class is thread-safe.
 */
final class CreationRules {

	private static final int UNKNOWN = -1;

	private final AtomicInteger tables = new AtomicInteger(UNKNOWN);

	private final LongAccumulator longestTtl = new LongAccumulator(Math::max, 0);

	private final Predicate<MissingTable> setting;

	private final Supplier<Map<String, Object>> jpaProperties;

	private final long retentionNanos;

	private final LongSupplier clock;

	/** When an attempt first found that the open table was gone. */
	private final AtomicReference<@Nullable Long> lostAt = new AtomicReference<>();

	CreationRules(Predicate<MissingTable> setting, Supplier<Map<String, Object>> jpaProperties, Duration retention,
			LongSupplier clock) {
		this.setting = setting;
		this.jpaProperties = jpaProperties;
		this.retentionNanos = Nanos.of(retention);
		this.clock = clock;
	}

	void protect(Duration ttl) {
		this.longestTtl.accumulate(Nanos.of(ttl));
	}

	/**
	 * Return {@code true} if a table is to be created now.
	 * @param awaited whether a caller waits for the table
	 * @throws FencingObstacle otherwise
	 */
	boolean mayCreate(MissingTable missing, boolean awaited) {
		missing.besideEntities(this.jpaProperties.get());
		int count = missing.countTables();
		int earlier = this.tables.getAndSet(count);
		if (!this.setting.test(missing)) {
			throw missing.obstacle();
		}
		if (!awaited && earlier != UNKNOWN && earlier != count) {
			throw missing.postponed("once the number of tables in its schema has stopped changing");
		}
		return true;
	}

	/** Like {@link #mayCreate}, but for a table that has been open. */
	boolean mayCreateAgain(MissingTable missing) {
		long now = this.clock.getAsLong();
		this.lostAt.compareAndSet(null, now);
		long wait = Math.min(this.longestTtl.get(), this.retentionNanos);
		if (mayCreate(missing, false) && now - Objects.requireNonNullElse(this.lostAt.get(), now) < wait) {
			throw missing.postponed("again after " + MessageValues.format(Duration.ofNanos(wait))
					+ ", when each holder that its tokens would have rejected has expired");
		}
		return true;
	}

	/** Record that the table exists. */
	void reset() {
		this.tables.set(UNKNOWN);
		this.lostAt.set(null);
	}

}
