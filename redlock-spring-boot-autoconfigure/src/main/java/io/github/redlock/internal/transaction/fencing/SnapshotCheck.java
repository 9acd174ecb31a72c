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

import io.github.redlock.internal.transaction.fencing.FencingTable.Locked;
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

	private Snapshot snapshot;

	/**
	 * Begin a check, before the rows are locked. A rollback after that could turn the
	 * lock on a new row into a lock on its gap, or unlock a row, so that workers that
	 * share a lock would have to wait for it twice.
	 */
	SnapshotCheck(FencingTable table, Collection<String> keys, Snapshot snapshot) {
		this.table = table;
		this.snapshot = snapshot;
		this.savepoint = (snapshot == Snapshot.DISCARDABLE) ? table.savepoint() : null;
		if (this.savepoint != null) {
			this.seen = this.savepoint.discardAfter(() -> table.readInSnapshot(keys));
		}
		else {
			this.seen = (snapshot == Snapshot.TAKEN) ? table.readInSnapshot(keys) : Map.of();
		}
	}

	/** Return the state in which a row is certain not to be outdated. */
	Row expected(String key) {
		return this.seen.getOrDefault(key, Row.MISSING);
	}

	/**
	 * Return the keys whose rows are outdated in the snapshot.
	 * @param locked the current rows. They are removed if this method unlocks them
	 */
	Set<String> findOutdated(Map<String, Locked> locked) {
		Set<String> keys = new HashSet<>(locked.keySet());
		// Nobody has committed under the lock of a new row within the retention time.
		keys.removeIf((key) -> had(locked, key, Row.MISSING) || had(locked, key, expected(key)));
		if (keys.isEmpty()) {
			return keys;
		}
		Map<String, Row> rows = this.table.readInSnapshot(keys);
		keys.removeIf((key) -> had(locked, key, rows.get(key)));
		if (this.savepoint == null) {
			this.snapshot = Snapshot.TAKEN;
		}
		else if (keys.isEmpty()) {
			// The two queries disagree, so the first snapshot was discarded, and the
			// previous holder has committed since. Discard the second one too.
			this.savepoint.rollBack();
			locked.clear();
		}
		return keys;
	}

	private static boolean had(Map<String, Locked> locked, String key, @Nullable Row state) {
		return Objects.requireNonNull(locked.get(key)).before().equals(state);
	}

	/** Return whether the transaction is now known to have its snapshot. */
	boolean isSnapshotTaken() {
		return this.snapshot == Snapshot.TAKEN;
	}

	/** What is known about the snapshot of a transaction. */
	enum Snapshot {

		/** The transaction may not have used any table yet. */
		DISCARDABLE,

		/**
		 * The transaction has used a table, so the snapshot of a query would stay. The
		 * query waits until the rows are locked, so that its snapshot has whatever the
		 * previous holder commits until then. A new row needs no query.
		 */
		PERMANENT,

		/** An earlier check has read from the snapshot, so a query changes nothing. */
		TAKEN

	}

}
