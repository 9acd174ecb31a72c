/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.transaction;

import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

import io.github.redlock.LockLostException;
import io.github.redlock.internal.scope.DefaultLockHandle;
import io.github.redlock.internal.scope.LockScope;
import org.jspecify.annotations.Nullable;

/**
 * The scopes that one blocking or reactive transaction retains until it completes. This
 * class is thread-safe.
 */
final class TransactionLocks {

	private final Map<Use, LockScope> kept = new LinkedHashMap<>();

	private boolean drained;

	/**
	 * Retain a scope. A transaction can reenter a lock any number of times, so a scope is
	 * skipped if an equivalent one is already retained.
	 */
	synchronized void keep(LockScope scope) {
		Use use = new Use(scope.locks(), scope.claim().isRead(), scope.claim().guardsCommit());
		if (!this.drained && !this.kept.containsKey(use) && scope.addReference()) {
			this.kept.put(use, scope);
		}
	}

	synchronized boolean isEmpty() {
		return this.kept.isEmpty();
	}

	synchronized List<LockScope> scopes() {
		return List.copyOf(this.kept.values());
	}

	/**
	 * Return the retained scopes, most recent first. The caller must release each of
	 * them. Later calls return an empty list.
	 */
	synchronized List<LockScope> drain() {
		List<LockScope> scopes = new ArrayList<>(this.kept.values());
		Collections.reverse(scopes);
		this.kept.clear();
		this.drained = true;
		return scopes;
	}

	/**
	 * Return the exception with which to roll back a transaction that runs under the
	 * given scopes, or {@code null} if none of the required locks is lost.
	 */
	static @Nullable LockLostException recordRollbackIfLost(List<LockScope> scopes) {
		for (LockScope scope : scopes) {
			LockLostException loss = scope.claim().guardsCommit() ? scope.detectLoss() : null;
			if (loss != null) {
				boolean committed = scopes.stream()
					.flatMap((each) -> each.locks().stream())
					.anyMatch(DefaultLockHandle::isCommitted);
				if (!committed) {
					scopes.forEach((each) -> each.locks().forEach(DefaultLockHandle::markRolledBack));
				}
				return new LockLostException(loss.getResources(),
						loss.getMessage() + ". The current transaction was rolled back", loss.getCause(), !committed);
			}
		}
		return null;
	}

	/** Record that a transaction under the given scopes is about to commit. */
	static void markCommitted(List<LockScope> scopes) {
		scopes.forEach((scope) -> scope.locks().forEach(DefaultLockHandle::markCommitted));
	}

	/**
	 * Record the commit of an inner transaction for the locks that are only kept. Running
	 * scopes guard the inner transaction themselves, unless it is deliberately unguarded.
	 */
	void markKeptCommitted() {
		markCommitted(scopes().stream().filter((scope) -> !scope.isRunning()).toList());
	}

	private record Use(List<DefaultLockHandle> locks, boolean read, boolean guardsCommit) {
	}

}
