/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.scope;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

import io.github.redlock.LockHandle;
import io.github.redlock.internal.core.options.MessageValues;

/**
 * The scopes that enclose the running code. A reactive pipeline stores an instance in its
 * Reactor context, with this class as the key.
 *
 * @param scopes the scopes, innermost first
 */
public record ScopeStack(List<LockScope> scopes) {

	public static final ScopeStack EMPTY = new ScopeStack(List.of());

	/** Return a stack in which the given scopes are nested inside those of this stack. */
	public ScopeStack push(ScopeStack inner) {
		List<LockScope> all = new ArrayList<>(inner.scopes);
		all.addAll(this.scopes);
		return new ScopeStack(all);
	}

	/** Return the locks of all scopes, innermost first. */
	public List<DefaultLockHandle> locks() {
		return this.scopes.isEmpty() ? List.of()
				: this.scopes.stream().flatMap((scope) -> scope.locks().stream()).toList();
	}

	/** Return the lock of the innermost scope, if any. */
	public Optional<LockHandle> current() {
		return this.scopes.isEmpty() ? Optional.empty() : Optional.of(this.scopes.getFirst().handle());
	}

	/** Record that work is about to commit without these scopes seeing it. */
	public void forbidRetry() {
		this.scopes.forEach(LockScope::forbidRetry);
	}

	boolean covers(List<String> resources) {
		return DefaultLockHandle.cover(locks(), resources);
	}

	/**
	 * Implement {@code CurrentLock.assertLocked}. Check that this stack has valid locks
	 * on the given resources, or that the innermost lock is valid if no resources are
	 * given.
	 */
	public void assertLocked(List<String> expected) {
		if (!covers(expected)) {
			throw new IllegalStateException(
					"Expected a lock on " + MessageValues.format(expected) + ", but the caller holds "
							+ MessageValues
								.format(locks().stream().flatMap((lock) -> lock.resources().stream()).toList())
							+ ". Self-invocation may have bypassed the proxy");
		}
		assertValid(expected);
	}

	/** Check the locks of resources that this stack {@link #covers}. */
	void assertValid(List<String> expected) {
		List<DefaultLockHandle> held = locks();
		List<DefaultLockHandle> covering = expected.isEmpty() ? held.subList(0, 1)
				: held.stream().filter((lock) -> expected.stream().anyMatch(lock.resources()::contains)).toList();
		for (LockHandle lock : covering) {
			if (!lock.isValid()) {
				throw new IllegalStateException("The lock on " + lock.resources() + " is no longer valid");
			}
		}
	}

}
