/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.transaction.fencing;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

import io.github.redlock.internal.core.concurrent.DaemonThreads;
import io.github.redlock.internal.scope.DefaultLockHandle;
import io.github.redlock.internal.scope.LockScope;
import org.jspecify.annotations.Nullable;

import org.springframework.jdbc.datasource.ConnectionHolder;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * Takes the {@link Witnesses} for a query that has no transaction, without disturbing
 * that query. How depends on the connection that the thread already has:
 * <ul>
 * <li>One in auto-commit mode is reused, because it can be the last of its pool.</li>
 * <li>With any other, the query goes without a witness. The connection can have an old
 * snapshot, and a commit would close its cursors and include its pending writes.</li>
 * <li>If there is none, another thread borrows one, because JDBC cannot limit that wait.
 * With an exhausted pool, the query would otherwise wait for the pool's timeout twice.
 * The caller gives up after a second. Later queries under its locks do not try again, but
 * a read-only transaction does.</li>
 * </ul>
 * This class is thread-safe.
 */
public final class QueryWitnesses {

	/** Its threads end after an idle second, so it needs no shutdown. */
	private static final ExecutorService READERS = new ThreadPoolExecutor(0, Integer.MAX_VALUE, 1, TimeUnit.SECONDS,
			new SynchronousQueue<>(), (task) -> DaemonThreads.create("redlock-fencing-read", task));

	private QueryWitnesses() {
	}

	/**
	 * Take the missing witnesses of some scopes.
	 * @param ofSession the connection that the thread's Hibernate session keeps, if any
	 */
	public static void take(FencingTable table, List<LockScope> scopes, @Nullable Connection ofSession) {
		List<DefaultLockHandle> locks = Witnesses.locksWithout(table, scopes)
			.stream()
			.filter((lock) -> !lock.witnesses().containsKey(new Overdue(table)))
			.toList();
		if (locks.isEmpty()) {
			return;
		}
		Connection held = (ofSession != null) ? ofSession : boundConnection(table);
		if (held == null) {
			takeOnOtherThread(table, locks);
		}
		else if (isAutoCommit(held)) {
			Witnesses.take(table, scopes, held);
		}
	}

	private static void takeOnOtherThread(FencingTable table, List<DefaultLockHandle> locks) {
		List<String> keys = FencedLocks.keys(locks);
		try {
			Witnesses.store(table, locks,
					READERS.submit(() -> Witnesses.read(table, keys, null)).get(1, TimeUnit.SECONDS));
		}
		catch (InterruptedException _) {
			Thread.currentThread().interrupt();
		}
		catch (TimeoutException | ExecutionException | OutOfMemoryError _) {
			// The error means that the process cannot start another thread.
			locks.forEach((lock) -> lock.witnesses().put(new Overdue(table), true));
		}
	}

	/** Return the connection that a scope such as {@code SUPPORTS} keeps, if any. */
	private static @Nullable Connection boundConnection(FencingTable table) {
		return (TransactionSynchronizationManager.getResource(table.dataSource()) instanceof ConnectionHolder holder
				&& holder.getConnectionHandle() != null) ? holder.getConnection() : null;
	}

	private static boolean isAutoCommit(Connection connection) {
		try {
			return connection.getAutoCommit();
		}
		catch (SQLException _) {
			// The application's query reports the broken connection.
			return false;
		}
	}

	/** The key under which a lock records that a table has not answered in time. */
	private record Overdue(FencingTable table) {
	}

}
