/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.transaction.common;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

import io.github.redlock.LockLostException;
import io.github.redlock.internal.scope.DefaultLockHandle;
import io.github.redlock.internal.scope.LockScope;
import io.github.redlock.internal.scope.RetryEvidence;
import org.jspecify.annotations.Nullable;

/**
 * The scopes that one blocking or reactive transaction keeps until it completes. This
 * class is thread-safe.
 */
public final class TransactionLocks {

	private final Map<Use, LockScope> kept = new LinkedHashMap<>();

	/** The kept scopes that {@link #markKeptCommitted} has not marked yet. */
	private final List<LockScope> unmarked = new ArrayList<>(1);

	private boolean drained;

	/** Whether {@link #recordLoss()} has found a loss since the last scope was added. */
	private boolean lossRecorded;

	/**
	 * Keep a scope, unless a scope with the same locks, the same mode and the same effect
	 * on the commit is already kept. A loop in one transaction can reenter a lock a
	 * million times, and keeping all those scopes would fill the memory.
	 * @return whether the scope was added
	 */
	public synchronized boolean keep(LockScope scope) {
		Use use = new Use(scope.locks(), scope.claim().isRead(), scope.claim().guardsCommit());
		if (this.drained || this.kept.containsKey(use) || !scope.addReference()) {
			return false;
		}
		try {
			this.kept.put(use, scope);
			this.unmarked.add(scope);
		}
		catch (OutOfMemoryError ex) {
			scope.orphanLocks();
			throw ex;
		}
		this.lossRecorded = false;
		return true;
	}

	/** Return whether all work under one of the kept locks has ended. */
	public synchronized boolean hasOnlyKeptLock() {
		return this.kept.values()
			.stream()
			.flatMap((scope) -> scope.locks().stream())
			.anyMatch(DefaultLockHandle::isOnlyKept);
	}

	public synchronized boolean isEmpty() {
		return this.kept.isEmpty();
	}

	public synchronized List<LockScope> scopes() {
		return List.copyOf(this.kept.values());
	}

	/**
	 * Remove and return the kept scopes, most recent first. The caller must release each
	 * of them. No scope is kept after this call.
	 */
	public synchronized List<LockScope> drain() {
		List<LockScope> scopes = List.copyOf(this.kept.values()).reversed();
		this.kept.clear();
		this.unmarked.clear();
		this.drained = true;
		return scopes;
	}

	/**
	 * Check the scopes of a transaction for a lost lock that must prevent its commit. If
	 * there is one, and nothing has committed under these locks, also mark them as rolled
	 * back, so that {@code unlock()} can tell its caller that a retry is safe.
	 * @return the exception with which to roll back, or {@code null} if no such lock is
	 * lost
	 */
	public static @Nullable LockLostException recordRollbackIfLost(List<LockScope> scopes) {
		for (LockScope scope : scopes) {
			LockLostException loss = scope.claim().guardsCommit() ? scope.detectLoss() : null;
			if (loss != null) {
				boolean committed = scopes.stream()
					.flatMap((each) -> each.locks().stream())
					.anyMatch(DefaultLockHandle::isCommitted);
				if (!committed) {
					scopes.forEach((each) -> each.locks().forEach(DefaultLockHandle::markRolledBack));
				}
				return RetryEvidence.undoneByRollback(new LockLostException(loss.getResources(),
						loss.getMessage() + ". The current transaction was rolled back", loss.getCause(), !committed));
			}
		}
		return null;
	}

	/**
	 * Apply {@link #recordRollbackIfLost} to the kept scopes. After an outage, each
	 * {@code unlock()} calls this method, so it does not repeat that work.
	 */
	public synchronized void recordLoss() {
		this.lossRecorded = this.lossRecorded || recordRollbackIfLost(scopes()) != null;
	}

	/** Record that a transaction under the given scopes is about to commit. */
	public static void markCommitted(List<LockScope> scopes) {
		scopes.forEach((scope) -> scope.locks().forEach(DefaultLockHandle::markCommitted));
	}

	/**
	 * Set the committed flag of each lock that is still kept after its locked method has
	 * ended, because a transaction is about to commit. The committing transaction can be
	 * an inner one, such as a {@code REQUIRES_NEW} transaction. If such a lock is lost
	 * later, the {@link LockLostException} then warns that a retry could repeat committed
	 * work. The committing transaction marks the locks of running methods separately. The
	 * flag is never reset, so each scope is marked only once.
	 */
	public synchronized void markKeptCommitted() {
		this.unmarked.removeIf((scope) -> {
			boolean ended = !scope.isRunning();
			if (ended) {
				markCommitted(List.of(scope));
			}
			return ended;
		});
	}

	private record Use(List<DefaultLockHandle> locks, boolean read, boolean guardsCommit) {
	}

}
