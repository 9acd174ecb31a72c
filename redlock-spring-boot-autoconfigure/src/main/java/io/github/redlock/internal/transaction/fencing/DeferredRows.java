/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.transaction.fencing;

import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Objects;
import java.util.SequencedSet;

import io.github.redlock.internal.core.event.RedlockObserver.Fencing;
import io.github.redlock.internal.scope.DefaultLockHandle;
import io.github.redlock.internal.transaction.fencing.FencingTable.Row;
import org.jspecify.annotations.Nullable;

/**
 * The rows that a {@link MySqlFence} has locked, but left unchanged. The row lock keeps
 * other holders out. The token is stored only at the commit, because a transaction reads
 * its own write instead of its snapshot.
 * <p>
 * The {@link #check} of the snapshot waits until outdated data could be committed: by
 * this transaction, or by one that suspends it. A {@link TransactionMark} reveals whether
 * the database has ended the transaction, and with it the snapshot, before that.
 */
final class DeferredRows {

	private final OwnRows rows;

	private final SharedRows shared;

	/** The keys of the rows that lack their tokens, in the order of their locking. */
	private final SequencedSet<String> keys = new LinkedHashSet<>(0);

	/**
	 * The rows to be checked, by key. They outlast the rollback to a savepoint, because
	 * the transaction can go on under their locks.
	 */
	private final Map<String, Unchecked> unchecked = new HashMap<>(0);

	private @Nullable TransactionMark mark;

	private boolean afterSavepoint;

	DeferredRows(OwnRows rows, SharedRows shared) {
		this.rows = rows;
		this.shared = shared;
	}

	void savepointSet() {
		this.afterSavepoint = true;
	}

	void add(FencingTable table, String key, DefaultLockHandle lock, Row state) {
		this.keys.add(key);
		this.unchecked.put(key, new Unchecked(table, lock, state));
		if (this.mark == null) {
			this.mark = TransactionMark.set(table, lock, this.afterSavepoint);
		}
	}

	/** Drop the check of an undone row, because it is about to be locked again. */
	void forget(String key) {
		this.unchecked.remove(key);
	}

	void rowsUndone() {
		while (!this.keys.isEmpty() && !this.rows.contains(this.keys.getLast())) {
			this.keys.removeLast();
		}
		if (this.keys.isEmpty()) {
			this.mark = null;
		}
	}

	boolean hasUnchecked() {
		return !this.unchecked.isEmpty();
	}

	/** Fail if the snapshot has another state of a row than the locking statement saw. */
	void check() {
		if (hasUnchecked()) {
			FencingTable table = this.unchecked.values().iterator().next().table;
			Map<String, Row> snapshot = table.readInSnapshot(this.unchecked.keySet());
			this.unchecked.forEach((key, row) -> {
				if (!row.state.equals(snapshot.get(key))) {
					row.lock.fenced(Fencing.STALE_SNAPSHOT);
					throw Rejections.staleSnapshot(row.lock, null);
				}
			});
			this.unchecked.values().forEach((row) -> row.lock.fenced(Fencing.ACCEPTED));
			this.unchecked.clear();
		}
	}

	/** Check the rows and store their tokens, directly before a commit. */
	void store() {
		if (hasEnded()) {
			throw Rejections.endedTooEarly();
		}
		check();
		for (String key : this.keys) {
			LockedRow row = Objects.requireNonNull(this.rows.get(key));
			// After an unnoticed commit, another holder can have changed the row.
			Row stored = row.place().table().storeIfUnchanged(key, row.token(), row.state(), null).stored();
			if (stored == null) {
				throw Rejections.endedTooEarly();
			}
			this.rows.put(new LockedRow(row.place(), key, row.token(), stored, row.reconnected()));
		}
		this.keys.clear();
	}

	/** Give the rows up, directly before a rollback. */
	void abandon() {
		hasEnded();
		clear();
	}

	/**
	 * Remove the mark, and return whether it was gone. An implicit commit has then kept
	 * the work without its tokens, so they must be stored even after a rollback. A later
	 * holder would otherwise not notice that its snapshot lacks that work.
	 */
	private boolean hasEnded() {
		TransactionMark mark = this.mark;
		this.mark = null;
		if (mark == null || mark.remove()) {
			return false;
		}
		this.keys.forEach((key) -> this.shared.storeAfterRollback(Objects.requireNonNull(this.rows.get(key))));
		return true;
	}

	void clear() {
		this.keys.clear();
		this.unchecked.clear();
		this.mark = null;
	}

	private record Unchecked(FencingTable table, DefaultLockHandle lock, Row state) {
	}

}
