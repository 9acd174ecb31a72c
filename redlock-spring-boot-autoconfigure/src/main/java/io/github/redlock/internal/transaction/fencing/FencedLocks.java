/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.transaction.fencing;

import java.util.List;

import io.github.redlock.LockMode;
import io.github.redlock.internal.scope.DefaultLockHandle;
import io.github.redlock.internal.scope.LockScope;

/** Selects the locks that have rows in the fencing table, and names those rows. */
final class FencedLocks {

	private FencedLocks() {
	}

	/** Return the valid locks of the given scopes whose tokens a transaction stores. */
	static List<DefaultLockHandle> of(List<LockScope> scopes) {
		return scopes.stream()
			.filter((scope) -> scope.claim().isFenced())
			.flatMap((scope) -> scope.locks().stream())
			.filter((lock) -> lock.isValid() && lock.mode() == LockMode.EXCLUSIVE)
			.toList();
	}

	static List<String> keys(DefaultLockHandle lock) {
		String namespace = lock.context().namespace();
		return lock.resources().stream().map((resource) -> FencingTable.key(namespace, resource)).toList();
	}

	static List<String> keys(List<DefaultLockHandle> locks) {
		return locks.stream().flatMap((lock) -> keys(lock).stream()).toList();
	}

}
