/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.transaction.fencing;

import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.SequencedMap;

import org.jspecify.annotations.Nullable;

/**
 * The rows of the {@link FencingTable} that one transaction has locked itself. A rollback
 * to a savepoint undoes the later ones, which must then be stored again.
 */
final class OwnRows {

	/** The rows by {@linkplain FencingTable#key key}, in the order of their locking. */
	private final SequencedMap<String, LockedRow> rows = new LinkedHashMap<>();

	/** For each savepoint, the number of rows that were locked before it. */
	private final Map<Object, Integer> savepoints = new HashMap<>();

	void put(LockedRow row) {
		this.rows.put(row.key(), row);
	}

	@Nullable LockedRow get(String key) {
		return this.rows.get(key);
	}

	boolean contains(String key) {
		return this.rows.containsKey(key);
	}

	boolean isEmpty() {
		return this.rows.isEmpty();
	}

	Collection<LockedRow> all() {
		return this.rows.values();
	}

	/** Return the place of the first row, which must exist. */
	LockedRow.Place first() {
		return this.rows.firstEntry().getValue().place();
	}

	void savepoint(Object savepoint) {
		if (!this.rows.isEmpty()) {
			this.savepoints.put(savepoint, this.rows.size());
		}
	}

	/** Return whether a savepoint has followed one of the rows. */
	boolean hasSavepoint() {
		return !this.savepoints.isEmpty();
	}

	/** Forget the rows that followed a savepoint, and return whether there were any. */
	boolean rollBackTo(Object savepoint) {
		int count = this.savepoints.getOrDefault(savepoint, 0);
		boolean undone = count < this.rows.size();
		while (count < this.rows.size()) {
			this.rows.pollLastEntry();
		}
		return undone;
	}

	void clear() {
		this.rows.clear();
	}

}
