/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.transaction;

import java.sql.Connection;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;

import io.github.redlock.internal.scope.BoundScopes;
import io.github.redlock.internal.scope.LockScope;
import io.github.redlock.internal.transaction.fencing.ManagedDatabase;
import io.github.redlock.internal.transaction.fencing.TransactionFence;
import io.github.redlock.internal.transaction.hibernate.BoundSession;
import org.jspecify.annotations.Nullable;

import org.springframework.transaction.ConfigurableTransactionManager;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionExecutionListener;
import org.springframework.transaction.TransactionManager;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * Moves the {@linkplain BoundSession#update update of a session's entities} from the lock
 * of a method into the transaction of that same method, which saves the update a
 * transaction of its own:
 * <ul>
 * <li>On H2, the update follows the token. No former holder can commit by then, so it
 * needs no witness.</li>
 * <li>On MySQL, it would then take the application's snapshot. It therefore precedes the
 * token, together with its witness, and a commit discards that snapshot.</li>
 * <li>On PostgreSQL, it is {@linkplain ManagedDatabase#allowsQueryAtBegin never
 * postponed}.</li>
 * </ul>
 * No code of the application may run in between. Advice, such as a security check, would
 * see the old values, and the commit would include the work of a listener. The update is
 * therefore postponed only with Spring's own classes, and otherwise made by the lock.
 * <p>
 * An instance belongs to one call, and is used only by its thread.
 */
public final class PostponedUpdate {

	private static final ScopedValue<PostponedUpdate> CURRENT = ScopedValue.newInstance();

	private final Supplier<@Nullable TransactionManager> manager;

	private @Nullable BoundSession session;

	/** The database of the manager that was checked. */
	private @Nullable ManagedDatabase database;

	/** The sequence number of the newest lock that has left its update to this one. */
	private long sequence;

	private boolean begun;

	private PostponedUpdate(Supplier<@Nullable TransactionManager> manager) {
		this.manager = manager;
	}

	/**
	 * Acquire the fenced locks of a method, and invoke it.
	 * @param manager supplies the manager that begins a read-write transaction directly
	 * after those locks, at the default level or {@code READ COMMITTED}, if that is
	 * certain
	 */
	public static @Nullable Object allowIn(Supplier<@Nullable TransactionManager> manager,
			ScopedValue.CallableOp<@Nullable Object, Throwable> call) throws Throwable {
		// Inside a synchronization, the method would join a transaction or suspend the
		// session. An outer lock needs its witness before the update hides what was read.
		boolean nested = TransactionSynchronizationManager.isSynchronizationActive()
				|| !BoundScopes.ofCurrentThread().isEmpty();
		return nested ? call.call() : ScopedValue.where(CURRENT, new PostponedUpdate(manager)).call(call);
	}

	/** Accept the update of a session for a lock, unless that lock must make it now. */
	static boolean accept(LockScope scope, BoundSession session) {
		PostponedUpdate update = CURRENT.isBound() ? CURRENT.get() : null;
		if (update == null || update.begun || !update.isSafe(session)) {
			return false;
		}
		update.session = session;
		update.sequence = scope.sequence();
		return true;
	}

	private boolean isSafe(BoundSession session) {
		if (!(this.manager.get() instanceof PlatformTransactionManager manager
				&& manager instanceof ConfigurableTransactionManager configurable)) {
			return false;
		}
		List<TransactionExecutionListener> listeners = List.copyOf(configurable.getTransactionExecutionListeners());
		this.database = (listeners.size() == 1 && listeners.getFirst() instanceof Listener own) ? own.database() : null;
		Connection connection = session.connectionIfBegunPlainlyBy(manager);
		return this.database != null && connection != null && this.database.allowsQueryAtBegin(connection);
	}

	/** Return the update that waits for the transaction that has just begun, if any. */
	static @Nullable PostponedUpdate take() {
		PostponedUpdate update = CURRENT.isBound() ? CURRENT.get() : null;
		if (update == null || update.begun) {
			return null;
		}
		update.begun = true;
		return (update.session != null) ? update : null;
	}

	/**
	 * Return whether the update must precede the tokens. If XML has named another manager
	 * than the expected one, its transaction must not be committed early.
	 */
	boolean precedesTokensOf(TransactionFence fence) {
		return fence.isOnMySql(Objects.requireNonNull(this.database));
	}

	void run() {
		Objects.requireNonNull(this.session).updateOlderThan(this.sequence);
	}

	/** The library's own listener of a manager. */
	interface Listener extends TransactionExecutionListener {

		/** Return the database in which a transaction would be fenced if it began now. */
		@Nullable ManagedDatabase database();

	}

}
