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
import java.util.function.Consumer;
import java.util.stream.Collectors;

import io.github.redlock.internal.core.event.RedlockObserver.Fencing;
import io.github.redlock.internal.scope.DefaultLockHandle;
import io.github.redlock.internal.transaction.fencing.FencingTable.Row;

/**
 * The rows that a {@link MySqlFence} has locked, but left unchanged. The row lock keeps
 * other holders out. The token is stored only at the commit, because a transaction reads
 * its own write instead of its snapshot.
 * <p>
 * The {@link #check} of the snapshot waits until outdated data could be committed: by
 * this transaction, or by one that suspends it. It also precedes the rollback to a
 * savepoint that can discard the snapshot. A {@link TransactionMark} reveals whether the
 * database has ended the transaction, and with it the snapshot, before that.
 */
final class DeferredRows {

	final TransactionMark mark = new TransactionMark();

	private final OwnRows rows;

	private final SharedRows shared;

	/** The keys of the rows that lack their tokens, in the order of their locking. */
	private final SequencedSet<String> keys = new LinkedHashSet<>(0);

	/**
	 * The rows to be checked, by key. They outlast the rollback to a savepoint, because
	 * the transaction can go on under their locks.
	 */
	private final Map<String, Unchecked> unchecked = new HashMap<>(0);

	DeferredRows(OwnRows rows, SharedRows shared) {
		this.rows = rows;
		this.shared = shared;
	}

	/** Defer one of the {@link OwnRows}. */
	void add(String key, DefaultLockHandle lock) {
		LockedRow row = row(key);
		this.keys.add(key);
		this.unchecked.put(key, new Unchecked(row, lock));
		this.mark.setIfAbsent(row.place().connection());
	}

	private LockedRow row(String key) {
		return Objects.requireNonNull(this.rows.get(key));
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
			this.mark.forget();
		}
	}

	boolean hasUnchecked() {
		return !this.unchecked.isEmpty();
	}

	/** Fail if the snapshot has another state of a row than the locking statement saw. */
	void check() {
		if (!hasUnchecked()) {
			return;
		}
		Map<String, Row> snapshot = new HashMap<>();
		this.unchecked.values()
			.stream()
			.map(Unchecked::row)
			.collect(Collectors.groupingBy(LockedRow::place, Collectors.mapping(LockedRow::key, Collectors.toList())))
			.forEach((place, keys) -> snapshot.putAll(place.reach().readInSnapshot(keys)));
		this.unchecked.forEach((key, each) -> {
			if (!each.row.state().equals(snapshot.get(key))) {
				each.lock.fenced(Fencing.STALE_SNAPSHOT);
				throw FencingErrors.staleSnapshot(each.lock, null);
			}
		});
		this.unchecked.values().forEach((each) -> each.lock.fenced(Fencing.ACCEPTED));
		this.unchecked.clear();
	}

	/**
	 * Check the rows and store their tokens, directly before a commit.
	 * @param stored receives the key of each such row
	 */
	void store(Consumer<String> stored) {
		if (hasEnded()) {
			throw FencingErrors.endedBeforeCheck();
		}
		check();
		for (String key : this.keys) {
			LockedRow row = row(key);
			// After an unnoticed commit, another holder can have changed the row.
			Row state = row.place()
				.reach()
				.storeIfUnchanged(key, row.token(), row.state(), TimedStatements.UNTIMED)
				.stored();
			if (state == null) {
				throw FencingErrors.endedTooEarly();
			}
			this.rows.put(new LockedRow(row.place(), key, row.token(), state, row.reconnected()));
			stored.accept(key);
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
		if (!this.mark.showsEnd()) {
			return false;
		}
		this.keys.forEach((key) -> this.shared.storeAfterRollback(row(key)));
		return true;
	}

	void clear() {
		this.keys.clear();
		this.unchecked.clear();
		this.mark.forget();
	}

	private record Unchecked(LockedRow row, DefaultLockHandle lock) {
	}

}
