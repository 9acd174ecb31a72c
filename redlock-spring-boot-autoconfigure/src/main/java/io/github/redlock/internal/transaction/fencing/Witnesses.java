/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.transaction.fencing;

import java.sql.Connection;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.stream.Stream;

import io.github.redlock.internal.scope.BoundScopes;
import io.github.redlock.internal.scope.DefaultLockHandle;
import io.github.redlock.internal.scope.LockScope;
import io.github.redlock.internal.scope.Sequence;
import io.github.redlock.internal.transaction.fencing.FencingTable.Row;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Protects what a holder reads before its first fenced transaction. Suppose that A has
 * lost its key, and that B acquires the lock and reads. B has stored no token yet, so A's
 * commit is accepted, and B would overwrite it. B therefore first notes the state of the
 * fencing row, its <em>witness</em>. If another holder has changed the row when B stores
 * its token, B's lock counts as lost.
 * <p>
 * A lock has one witness for each table, until a token of that lock has been committed
 * there. The table then rejects each former holder. This class is thread-safe.
 */
public final class Witnesses {

	private static final Logger logger = LoggerFactory.getLogger(Witnesses.class);

	/** Only an exclusive lock on the whole table can delay the query. */
	private static final Duration TIMEOUT = Duration.ofSeconds(1);

	private static final Witness UNAVAILABLE = new Witness(Map.of(), Long.MAX_VALUE);

	private static final Witness UNNECESSARY = new Witness(Map.of(), 0);

	private Witnesses() {
	}

	/**
	 * {@link #take} the witnesses of a scope that is being entered, and of all outer
	 * ones.
	 */
	public static void takeAtEntry(@Nullable FencingTable table, LockScope scope, Connection connection) {
		if (table != null) {
			take(table, Stream.concat(Stream.of(scope), BoundScopes.ofCurrentThread().innermostFirst()).toList(),
					connection);
		}
	}

	/**
	 * Take the missing witnesses of some scopes, outside a transaction. The read that
	 * follows must not fail because of that, so it goes without a witness if necessary.
	 * @param held a connection that the thread already has, because it could wait forever
	 * for a second one
	 */
	public static void take(FencingTable table, List<LockScope> scopes, @Nullable Connection held) {
		List<DefaultLockHandle> locks = locksWithout(table, scopes);
		if (!locks.isEmpty()) {
			store(table, locks, read(table, FencedLocks.keys(locks), held));
		}
	}

	/** Like {@link #take}, but on MySQL as the first step of the current transaction. */
	static void takeInTransaction(FencingTable table, List<LockScope> scopes) {
		List<DefaultLockHandle> locks = locksWithout(table, scopes);
		store(table, locks, read(() -> table.readUnlessReplica(FencedLocks.keys(locks), TIMEOUT)));
	}

	/** Return the locks of some scopes that still need a witness. */
	static List<DefaultLockHandle> locksWithout(FencingTable table, List<LockScope> scopes) {
		// Another route can lead to another table, whose rows would always differ.
		return !table.direct ? List.of()
				: FencedLocks.of(scopes).stream().filter((lock) -> of(lock, table) == null).toList();
	}

	static void store(FencingTable table, List<DefaultLockHandle> locks, Witness witness) {
		locks.forEach((lock) -> lock.witnesses().putIfAbsent(table, witness));
	}

	static Witness read(FencingTable table, List<String> keys, @Nullable Connection held) {
		return read(() -> {
			try (Connection borrowed = (held == null) ? table.dataSource().getConnection() : null) {
				return table.readCommitted(Objects.requireNonNull((held != null) ? held : borrowed), keys, TIMEOUT);
			}
		});
	}

	private static Witness read(Callable<@Nullable Map<String, Row>> query) {
		try {
			Map<String, Row> rows = query.call();
			return (rows != null) ? new Witness(rows, Sequence.next()) : UNAVAILABLE;
		}
		catch (Exception ex) {
			logger.debug("Failed to read the fencing table before a locked read", ex);
			return UNAVAILABLE;
		}
	}

	private static @Nullable Witness of(DefaultLockHandle lock, FencingTable table) {
		return (Witness) lock.witnesses().get(table);
	}

	/** Return the state in which a lock has first seen a row, if that still matters. */
	static @Nullable Row find(DefaultLockHandle lock, FencingTable table, String key) {
		Witness witness = of(lock, table);
		return (witness != null) ? witness.rows.get(key) : null;
	}

	/** Return the sequence number from which the reads under a lock are protected. */
	static long protectedSince(DefaultLockHandle lock, FencingTable table) {
		return Math.min(Objects.requireNonNullElse(of(lock, table), UNAVAILABLE).since, Sequence.next());
	}

	/**
	 * Return whether another holder has committed since a row was seen. If the row is now
	 * missing, only the cleanup has deleted it. A row with the lock's own token was
	 * committed by one of its other transactions.
	 */
	static boolean isOutdated(Row seen, Row current, long token) {
		return current.token() != 0 && current.token() != token && !current.equals(seen);
	}

	/** Record that a token of the lock has been committed. */
	static void committed(DefaultLockHandle lock, FencingTable table) {
		lock.witnesses().put(table, UNNECESSARY);
	}

	/**
	 * The rows of a lock in one table.
	 *
	 * @param since the sequence number directly after they were read
	 */
	record Witness(Map<String, Row> rows, long since) {
	}

}
