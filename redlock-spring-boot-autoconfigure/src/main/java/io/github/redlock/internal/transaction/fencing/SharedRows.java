/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.transaction.fencing;

import java.sql.SQLException;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;

import io.github.redlock.internal.core.options.MessageValues;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import org.springframework.dao.DataAccessException;

/**
 * The rows of the {@link FencingTable} that one transaction shares with others of its
 * thread. A {@code REQUIRES_NEW} transaction cannot lock a row that the suspended one has
 * locked, so it <em>relies</em> on that row, which the outer transaction <em>lends</em>.
 */
final class SharedRows {

	private static final Logger logger = LoggerFactory.getLogger(SharedRows.class);

	private final OwnRows own;

	/** The instance of the suspended transaction, if any. */
	private final @Nullable SharedRows outer;

	/** The rows on which this transaction relies, by key. */
	private final Map<String, LockedRow> outerRows = new HashMap<>();

	/** The rows that this transaction has lent, by key. */
	private final Map<String, LockedRow> lentRows = new HashMap<>();

	private @Nullable String location;

	SharedRows(OwnRows own, @Nullable SharedRows outer) {
		this.own = own;
		this.outer = outer;
	}

	boolean reliesOn(String key) {
		return this.outerRows.containsKey(key);
	}

	boolean reliesOnAny() {
		return !this.outerRows.isEmpty();
	}

	/**
	 * Return whether the suspended transaction may have a row on which this one does not
	 * rely, for example because a failed statement has aborted it on PostgreSQL. That row
	 * is still locked if the driver sets savepoints automatically.
	 */
	boolean mayBeLockedByOuter(String key) {
		return this.outer != null && this.outer.own.contains(key);
	}

	/**
	 * Return whether a suspended outer transaction has locked the row, and if so, record
	 * that this transaction relies on it. Locking the row again would wait forever, and
	 * is unnecessary, because it already keeps other holders out. The row must be in the
	 * same table, which is not certain with several data sources or tenants.
	 */
	boolean relyOnOuterRow(FencingTable table, String key) {
		for (SharedRows each = this.outer; each != null; each = each.outer) {
			LockedRow row = each.own.get(key);
			if (row != null && each.keepsRow(row, location(table))) {
				this.outerRows.put(key, row);
				each.lentRows.put(key, row);
				return true;
			}
		}
		return false;
	}

	private String location(FencingTable table) {
		if (this.location == null) {
			this.location = table.location(table.currentConnection());
		}
		return this.location;
	}

	/**
	 * Return whether an inner transaction can rely on the given row, which this suspended
	 * transaction has locked. The row must be in the fencing table at {@code location},
	 * which the inner transaction uses, and an error must not have aborted this
	 * transaction. The inner transaction checks again before its commit that the row is
	 * still locked (see {@link #verify}).
	 */
	private boolean keepsRow(LockedRow row, String location) {
		try {
			this.location = row.place().table().location(row.place().connection());
			return this.location.equals(location);
		}
		catch (DataAccessException ex) {
			// On PostgreSQL, a statement of this suspended transaction has failed, and
			// the application continues with REQUIRES_NEW, for example to record the
			// failure. Unless there is a savepoint, the error has unlocked our rows, so
			// the inner transaction must lock them itself.
			if (!this.own.hasSavepoint() && FencingDialect.isAborted(ex)) {
				return false;
			}
			throw ex;
		}
	}

	/**
	 * Fail if the database has ended an outer transaction, for example for being idle.
	 */
	void verify() {
		LockedRow.verify(this.outerRows.values(), (_) -> true, FencingTable.NO_INSPECTION);
	}

	/** Treat a row as lent, because work under it has been committed in another way. */
	void storeAfterRollback(LockedRow row) {
		location(row.place().table());
		this.lentRows.put(row.key(), row);
	}

	void committed(Set<String> keys) {
		this.lentRows.keySet().removeAll(keys);
	}

	/**
	 * Record that the transaction has ended. Suppose that an inner transaction has
	 * committed while relying on one of our rows, and that this transaction is then
	 * rolled back. The table would show no trace of the inner commit, so a later holder
	 * would not notice that its snapshot lacks it. Such rows are therefore stored again.
	 */
	void completed() {
		try {
			for (LockedRow row : this.lentRows.values()) {
				LockedRow.Place place = row.place();
				place.table()
					.storeAfterRollback(place.connection(), String.valueOf(this.location), row.key(), row.token());
			}
		}
		catch (DataAccessException | SQLException ex) {
			logger.warn(
					"Failed to record an inner transaction in the fencing table. A transaction that has read its data before acquiring the lock may overwrite that update, so acquire locks before their transactions begin: {}",
					MessageValues.describe(ex));
		}
	}

}
