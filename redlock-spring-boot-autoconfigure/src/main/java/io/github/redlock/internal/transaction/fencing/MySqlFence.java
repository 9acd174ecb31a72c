/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.transaction.fencing;

import java.sql.Connection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.function.IntSupplier;

import io.github.redlock.internal.scope.DefaultLockHandle;
import io.github.redlock.internal.transaction.fencing.FencingTable.Locked;
import io.github.redlock.internal.transaction.fencing.FencingTable.Row;
import io.github.redlock.internal.transaction.fencing.SnapshotCheck.Snapshot;
import org.jspecify.annotations.Nullable;

/**
 * The part of a {@link TransactionFence} that only MySQL and MariaDB need. They let a
 * transaction update a row that has changed since its snapshot, so a late lock must make
 * a {@link SnapshotCheck}.
 */
final class MySqlFence {

	private final OwnRows rows;

	private final TokenStore tokens;

	private final IntSupplier isolation;

	/** The rows that this transaction has seen before it stored the token of a lock. */
	private final Map<DefaultLockHandle, Map<String, Row>> witnesses = new HashMap<>();

	private boolean checksSnapshot;

	/** Whether a {@link SnapshotCheck} has left this transaction with its snapshot. */
	private boolean snapshotTaken;

	private @Nullable Boolean repeatableRead;

	MySqlFence(OwnRows rows, TokenStore tokens, IntSupplier isolation) {
		this.rows = rows;
		this.tokens = tokens;
		this.isolation = isolation;
	}

	boolean checksSnapshot() {
		return this.checksSnapshot;
	}

	/** See {@link TransactionFence#witness(List, boolean)}. */
	void witness(FencingTable table, List<DefaultLockHandle> locks, boolean late) {
		endInheritedSnapshot(table, late);
		Map<String, Row> rows = this.tokens.translate(table,
				() -> table.savepoint().discardAfter(() -> table.readInSnapshot(FencedLocks.keys(locks))));
		locks.forEach((lock) -> this.witnesses.putIfAbsent(lock, rows));
	}

	/** Lock some rows in the order of their keys, and store the tokens of their locks. */
	void lockRows(FencingTable table, SortedMap<String, DefaultLockHandle> missing, boolean late) {
		endInheritedSnapshot(table, late);
		// If the pool disables auto-commit, check whatever isolation level the
		// transaction
		// declares: an earlier query on this connection may already have begun the
		// database transaction at the default level.
		boolean checkSnapshot = late && !missing.isEmpty() && (table.inheritsSnapshots() || isRepeatableRead(table));
		this.checksSnapshot |= checkSnapshot;
		Map<String, Locked> locked = new HashMap<>(0);
		Set<String> outdated = checkSnapshot ? findOutdated(table, missing, locked) : Set.of();
		missing.forEach((key, lock) -> this.tokens.store(table, key, lock, witnessOf(table, key, lock), locked.get(key),
				outdated.contains(key)));
		// Fail only now, so that an inner transaction knows all rows that are locked.
		if (!outdated.isEmpty()) {
			throw Rejections.staleSnapshot(Objects.requireNonNull(missing.get(outdated.iterator().next())), null);
		}
	}

	private @Nullable Row witnessOf(FencingTable table, String key, DefaultLockHandle lock) {
		Row seen = Witnesses.find(lock, table, key);
		return (seen != null) ? seen : this.witnesses.getOrDefault(lock, Map.of()).get(key);
	}

	/**
	 * Without auto-commit, the connection may still have the snapshot of an earlier
	 * query. If this transaction has done no work yet, simply discard that snapshot, and
	 * let the application's first query take a new one.
	 */
	private static void endInheritedSnapshot(FencingTable table, boolean late) {
		if (!late && table.inheritsSnapshots()) {
			table.endSnapshot();
		}
	}

	/**
	 * Return the keys whose rows are outdated in the snapshot, unless they have a higher
	 * token, which loses the lock instead.
	 * @param locked receives the states of the rows that stay locked
	 */
	private Set<String> findOutdated(FencingTable table, SortedMap<String, DefaultLockHandle> locks,
			Map<String, Locked> locked) {
		// At SERIALIZABLE, a query before the rows are locked would lock their gaps.
		Snapshot known = (this.snapshotTaken && isolation() == Connection.TRANSACTION_REPEATABLE_READ) ? Snapshot.TAKEN
				: Snapshot.PERMANENT;
		SnapshotCheck check = this.tokens.translate(table,
				() -> new SnapshotCheck(table, locks.keySet(), this.rows.isEmpty() ? Snapshot.DISCARDABLE : known));
		locks.forEach(
				(key, lock) -> locked.put(key, this.tokens.storeIfUnchanged(table, key, lock, check.expected(key))));
		Set<String> outdated = check.findOutdated(locked);
		this.snapshotTaken = check.isSnapshotTaken();
		outdated.removeIf((key) -> Objects.requireNonNull(locked.get(key)).before().token() > Objects
			.requireNonNull(locks.get(key))
			.fencingToken());
		return outdated;
	}

	/**
	 * A needless check of the snapshot is harmless, whereas a missing one can lose an
	 * update. The server must therefore confirm any other level, once per transaction.
	 */
	private boolean isRepeatableRead(FencingTable table) {
		if (this.repeatableRead == null) {
			this.repeatableRead = isolation() == Connection.TRANSACTION_REPEATABLE_READ || table.isRepeatableRead();
		}
		return this.repeatableRead;
	}

	private int isolation() {
		return this.isolation.getAsInt();
	}

	/**
	 * Record that a rollback to a savepoint has undone rows, and perhaps the snapshot.
	 */
	void rowsUndone() {
		this.snapshotTaken = false;
	}

}
