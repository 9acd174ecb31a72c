/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock;

import java.util.List;
import java.util.Optional;

import io.github.redlock.internal.scope.BoundScopes;
import io.github.redlock.internal.scope.ThreadScopes;

/**
 * Provides access to the lock that the current thread holds. The lock may have been
 * acquired by an annotated method, {@link Redlock#using Redlock.using} or a
 * {@link java.util.concurrent.locks.Lock}. <pre class="code">
 * &#64;DistributedLock(name = "seat", key = "#id")
 * public void book(long id) {
 *     this.seats.book(id, CurrentLock.get().fencingToken());
 * }
 * </pre>
 * <p>
 * The lock is bound to the thread, so pass the {@link LockHandle} explicitly to work that
 * runs on another thread. In a reactive chain or a coroutine, use
 * {@code ReactiveCurrentLock}. This class does not provide access to locks that were
 * obtained from {@link Redlock#acquire(String) acquire}.
 *
 * @since 1.0.0
 */
public final class CurrentLock {

	private CurrentLock() {
	}

	/**
	 * Return the innermost lock of the current thread.
	 * @return the lock
	 * @throws IllegalStateException if the current thread holds no lock
	 */
	public static LockHandle get() {
		return find().orElseThrow(() -> new IllegalStateException(
				"The current thread holds no distributed lock. Possible causes: self-invocation bypassed the proxy"
						+ " of a @DistributedLock method; the code runs on another thread or under the PROCEED policy; it is part of a Mono, a Flux"
						+ " or a coroutine (use ReactiveCurrentLock.get()); or a test slice"
						+ " lacks @AutoConfigureRedlock"));
	}

	/**
	 * Return the innermost lock of the current thread, if any.
	 * @return the lock, or empty if the current thread holds no lock
	 */
	public static Optional<LockHandle> find() {
		return ThreadScopes.get().current();
	}

	/**
	 * Assert that the current thread holds valid locks on the given resources. Call this
	 * method at the start of an annotated method to detect whether self-invocation has
	 * bypassed the proxy.
	 * @param resources the resources, in the form {@code name:key}; if none are given,
	 * any lock satisfies the assertion
	 * @throws IllegalStateException if a resource is not locked or its lock is known to
	 * be lost
	 */
	public static void assertLocked(String... resources) {
		get();
		ThreadScopes.get().assertLocked(List.of(resources));
	}

	/**
	 * Run an action whose transactions do not depend on the locks of the current thread.
	 * Use this method to record a failure, for example in an audit table. A transaction
	 * that begins inside the action commits even if a lock was lost, is not fenced, and
	 * does not affect {@link LockLostException#isRolledBack()}. A later failure of the
	 * locked call is not {@link SafeToRetry}, because a retry would repeat the action.
	 * Inside an existing transaction, the action must use {@code REQUIRES_NEW}
	 * propagation.
	 * <p>
	 * The locks stay held, but {@link #get()} does not return them during the action. Do
	 * not write the data that the locks protect.
	 * @param action the action, whose exceptions are propagated
	 */
	public static void unguarded(Runnable action) {
		BoundScopes.ofCurrentThread().hideDuring(action);
	}

}
