/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.transaction.fencing;

import java.sql.Connection;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.function.IntSupplier;
import java.util.function.Predicate;

import io.github.redlock.internal.core.event.RedlockObserver.Fencing;
import io.github.redlock.internal.scope.DefaultLockHandle;
import io.github.redlock.internal.transaction.fencing.FencingTable.Locked;
import io.github.redlock.internal.transaction.fencing.FencingTable.Row;
import org.jspecify.annotations.Nullable;

/**
 * The part of a {@link TransactionFence} that only MySQL and MariaDB need. At
 * {@code REPEATABLE READ}, they let a transaction update a row that has changed since its
 * snapshot. A late lock must therefore check that its row is the same in a plain query as
 * in a locking one.
 * <p>
 * The plain query takes the snapshot if there is none. Suppose that the application goes
 * on to wait in a {@code SELECT ... FOR UPDATE}, and then counts the bookings of that
 * row. With our snapshot, it would miss the booking for which it has waited. A late lock
 * therefore takes one of three ways:
 * <ul>
 * <li>If the transaction has not used a table, it has no snapshot to check.</li>
 * <li>If it is known to have its snapshot, the check is made immediately.</li>
 * <li>Otherwise, the row is {@linkplain DeferredRows locked, and checked later}.</li>
 * </ul>
 */
final class MySqlFence {

	/** How many locks ask for a known query. Each visits all entities of the session. */
	private static final int MAX_SEARCHES = 8;

	final DeferredRows deferred;

	private final OwnRows rows;

	private final TokenStore tokens;

	private final IntSupplier isolation;

	private final Predicate<Connection> hasQueried;

	/**
	 * The rows that this transaction has seen before it stored the token of a lock. Its
	 * snapshot is either the one that has shown them, or a later one.
	 */
	private final Map<DefaultLockHandle, Map<String, Row>> witnesses = new HashMap<>();

	private boolean checksSnapshot;

	private boolean snapshotTaken;

	private int searches;

	private @Nullable Boolean repeatableRead;

	MySqlFence(OwnRows rows, SharedRows shared, TokenStore tokens, IntSupplier isolation,
			Predicate<Connection> hasQueried) {
		this.rows = rows;
		this.tokens = tokens;
		this.isolation = isolation;
		this.hasQueried = hasQueried;
		this.deferred = new DeferredRows(rows, shared);
	}

	boolean checksSnapshot() {
		return this.checksSnapshot;
	}

	/** See {@link TransactionFence#witness(List, boolean)}. */
	boolean witness(FencingTable table, List<DefaultLockHandle> locks, boolean late) {
		if (late && table.hasBegun().orElse(false)) {
			return false;
		}
		endInheritedSnapshot(table, late);
		Map<String, Row> rows = this.tokens.translate(table,
				() -> table.savepoint().discardAfter(() -> table.readInSnapshot(FencedLocks.keys(locks))));
		locks.forEach((lock) -> this.witnesses.putIfAbsent(lock, rows));
		return true;
	}

	/** Lock some rows in the order of their keys, for the tokens of their locks. */
	void lockRows(FencingTable table, SortedMap<String, DefaultLockHandle> locks, boolean late) {
		endInheritedSnapshot(table, late);
		// If the pool disables auto-commit, check whatever isolation level the
		// transaction
		// declares: an earlier query on this connection may already have begun the
		// database transaction at the default level.
		boolean checked = late && !locks.isEmpty() && (table.inheritsSnapshots() || isRepeatableRead(table));
		this.checksSnapshot |= checked;
		locks.keySet().forEach(this.deferred::forget);
		if (checked && isSnapshotTaken(table)) {
			checkAndStore(table, locks);
		}
		else if (checked && (!this.rows.isEmpty() || !this.witnesses.isEmpty() || table.hasBegun().orElse(true))) {
			locks.forEach((key, lock) -> storeOrDefer(table, key, lock));
		}
		else {
			locks.forEach((key, lock) -> this.tokens.store(table, key, lock, witnessOf(table, key, lock)));
		}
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
	 * A needless check of the snapshot is harmless, whereas a missing one can lose an
	 * update. The server must therefore confirm any other level, once per transaction.
	 */
	private boolean isRepeatableRead(FencingTable table) {
		if (this.repeatableRead == null) {
			this.repeatableRead = this.isolation.getAsInt() == Connection.TRANSACTION_REPEATABLE_READ
					|| table.isRepeatableRead();
		}
		return this.repeatableRead;
	}

	private boolean isSnapshotTaken(FencingTable table) {
		if (!this.snapshotTaken && this.searches++ < MAX_SEARCHES) {
			this.snapshotTaken = this.hasQueried.test(table.currentConnection());
		}
		// At SERIALIZABLE, a query before the rows are locked would lock their gaps.
		return this.snapshotTaken && isRepeatableRead(table);
	}

	private void checkAndStore(FencingTable table, SortedMap<String, DefaultLockHandle> locks) {
		Map<String, Row> snapshot = this.tokens.translate(table, () -> table.readInSnapshot(locks.keySet()));
		List<DefaultLockHandle> outdated = new ArrayList<>(0);
		locks.forEach((key, lock) -> {
			Row expected = snapshot.getOrDefault(key, Row.MISSING);
			Locked locked = this.tokens.storeIfUnchanged(table, key, lock, expected);
			boolean stale = isUnexpected(locked, expected, lock);
			if (stale) {
				outdated.add(lock);
			}
			this.tokens.finish(table, key, lock, locked, stale ? null : witnessOf(table, key, lock),
					stale ? Fencing.STALE_SNAPSHOT : Fencing.ACCEPTED);
		});
		// Fail only now, so that an inner transaction knows all rows that are locked.
		if (!outdated.isEmpty()) {
			throw FencingErrors.staleSnapshot(outdated.getFirst(), null);
		}
	}

	private void storeOrDefer(FencingTable table, String key, DefaultLockHandle lock) {
		Row expected = Objects.requireNonNullElse(ownWitness(key, lock), Row.MISSING);
		Locked locked = this.tokens.storeIfUnchanged(table, key, lock, expected);
		Row seen = witnessOf(table, key, lock);
		if (isUnexpected(locked, expected, lock)) {
			this.tokens.keepUnchanged(table, key, lock, locked.before(), seen);
			this.deferred.add(key, lock);
		}
		else {
			this.tokens.finish(table, key, lock, locked, seen, Fencing.ACCEPTED);
		}
	}

	/**
	 * Return whether a row may have a commit that the snapshot lacks. Nobody has
	 * committed under the lock of a new row within the retention time, and a higher token
	 * loses the lock instead.
	 */
	private static boolean isUnexpected(Locked locked, Row expected, DefaultLockHandle lock) {
		Row row = locked.before();
		return !row.equals(Row.MISSING) && !row.equals(expected) && row.token() <= lock.fencingToken();
	}

	private @Nullable Row witnessOf(FencingTable table, String key, DefaultLockHandle lock) {
		Row seen = Witnesses.find(lock, table, key);
		return (seen != null) ? seen : ownWitness(key, lock);
	}

	private @Nullable Row ownWitness(String key, DefaultLockHandle lock) {
		return this.witnesses.getOrDefault(lock, Map.of()).get(key);
	}

	/** Check the deferred rows now, which takes the snapshot. */
	void checkDeferredRows() {
		this.deferred.check();
		this.snapshotTaken = true;
	}

	/**
	 * Record that a rollback to a savepoint is about to undo rows, and perhaps the
	 * snapshot.
	 */
	void rowsUndone() {
		this.snapshotTaken = false;
		this.deferred.rowsUndone();
		// If no table was used before that savepoint, the snapshot is about to be
		// discarded, but the application still has what it has read.
		if (this.rows.isEmpty()) {
			this.deferred.check();
		}
	}

}
