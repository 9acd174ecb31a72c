/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.transaction.fencing;

import java.util.Collection;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

import io.github.redlock.internal.transaction.fencing.FencingTable.Row;
import org.jspecify.annotations.Nullable;

/**
 * Finds out whether a transaction on MySQL or MariaDB has a snapshot that lacks the last
 * commit under a lock. That is so if a row of the fencing table differs between a plain
 * query and a locking one.
 * <p>
 * The plain query takes the snapshot if the transaction has none yet, so it is followed
 * by the rollback to a {@link SnapshotSavepoint}. If the snapshot stays, the result is
 * still right, because it is then the snapshot that the application will read.
 */
final class SnapshotCheck {

	private final FencingTable table;

	private final Map<String, Row> seen;

	private final @Nullable SnapshotSavepoint savepoint;

	/**
	 * Begin a check, before the rows are locked. A rollback after that could turn the
	 * lock on a new row into a lock on its gap, or unlock a row, so that workers that
	 * share a lock would have to wait for it twice.
	 * @param discardable {@code false} if the transaction is known to have used a table.
	 * The query then waits until the rows are locked, so that its snapshot has whatever
	 * the previous holder commits until then
	 */
	SnapshotCheck(FencingTable table, Collection<String> keys, boolean discardable) {
		this.table = table;
		this.savepoint = discardable ? table.savepoint() : null;
		this.seen = (this.savepoint != null) ? this.savepoint.discardAfter(() -> table.readInSnapshot(keys)) : Map.of();
	}

	/**
	 * Return the keys whose rows are outdated in the snapshot.
	 * @param locked the current rows. They are removed if this method unlocks them
	 */
	Set<String> findOutdated(Map<String, Row> locked) {
		Set<String> keys = new HashSet<>(locked.keySet());
		// Nobody has committed under the lock of a new row within the retention time.
		keys.removeIf((key) -> Row.MISSING.equals(locked.get(key)) || isEqual(this.seen, locked, key));
		if (keys.isEmpty()) {
			return keys;
		}
		Map<String, Row> snapshot = this.table.readInSnapshot(keys);
		keys.removeIf((key) -> isEqual(snapshot, locked, key));
		if (keys.isEmpty() && this.savepoint != null) {
			// The two queries disagree, so the first snapshot was discarded, and the
			// previous holder has committed since. Discard the second one too.
			this.savepoint.rollBack();
			locked.clear();
		}
		return keys;
	}

	private static boolean isEqual(Map<String, Row> first, Map<String, Row> second, String key) {
		return Objects.equals(first.get(key), second.get(key));
	}

}
