/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.annotation;

/**
 * Determines what happens if a lock cannot be acquired. The annotated method runs only
 * under the {@link #PROCEED} policy.
 *
 * @since 1.0.0
 */
public enum LockFailurePolicy {

	/**
	 * Use {@link #FALLBACK} on contention if a {@link DistributedLock#fallback()
	 * fallback} method is named, and {@link #THROW} in all other cases.
	 */
	DEFAULT,

	/** Throw a {@link io.github.redlock.LockNotAcquiredException}. */
	THROW,

	/**
	 * Return an empty result: {@code null}, an empty {@code Optional}, collection, map,
	 * array or publisher, or a future that is completed with an empty result. This policy
	 * is rejected at startup if the return type has no empty value, such as a primitive,
	 * an RxJava {@code Single} or a non-nullable Kotlin type.
	 */
	SKIP,

	/** Call the {@link DistributedLock#fallback() fallback} method. */
	FALLBACK,

	/**
	 * Run the method without this lock, but with its other locks, its transaction and its
	 * other advice. Use this policy only if the lock merely avoids duplicate work,
	 * because the method can then run concurrently. {@link io.github.redlock.CurrentLock}
	 * does not return the lock, and the call is counted in the {@code redlock.proceeded}
	 * metric. If {@code redlock.fencing.jdbc.enabled} is {@code true}, an exclusive lock
	 * with this policy must set {@link DistributedLock#fenced() fenced} to {@code false}.
	 */
	PROCEED

}
