/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

import org.jspecify.annotations.Nullable;

/**
 * A semaphore that limits the number of concurrent holders across all instances.
 * <pre>{@code
 * redlock.getSemaphore("partner", 5).run((permit) -> partner.call());
 * }</pre>
 * <p>
 * Each call of {@code acquire} or {@code tryAcquire} takes a separate permit, even if the
 * calling thread already holds a permit. A permit is represented by a {@link LockHandle},
 * which any thread can release. The permit is renewed until it is released, and it
 * expires after its TTL if the process dies. Permits are granted in the order in which
 * they were requested, except that an instance can pass a permit on among its own callers
 * for up to 100ms. Permits have no fencing token, unless the semaphore has only one
 * permit. Only the permit of a callback is visible through {@link CurrentLock} and can be
 * reentered.
 * <p>
 * Instances are immutable and thread-safe.
 * <p>
 * Applications do not implement this interface, and a minor release can add methods to
 * it.
 *
 * @since 1.0.0
 * @see Redlock#getSemaphore(String, int, LockOptions)
 */
public interface DistributedSemaphore {

	/**
	 * Acquire a permit. This method waits indefinitely, even during an outage, unless the
	 * options of this semaphore specify a wait time or
	 * {@link LockOptions.Builder#failFastAfter failFastAfter} is set. Inside a
	 * transaction, the wait can end after one TTL, because it could be a deadlock.
	 * @return the permit
	 * @throws LockNotAcquiredException if the wait time elapses, the client is closed, or
	 * the thread is interrupted, in which case its interrupt flag remains set
	 */
	LockHandle acquire();

	/**
	 * Acquire a permit if one is available now.
	 * @return the permit, or empty if all permits are in use or reserved for waiters
	 * @throws LockNotAcquiredException if the acquisition fails for a reason other than
	 * contention, such as a missing quorum
	 */
	Optional<LockHandle> tryAcquire();

	/**
	 * Acquire a permit if one becomes available within the given time.
	 * @param waitTime the maximum time to wait, zero or more
	 * @return the permit, or empty if none became available
	 * @throws LockNotAcquiredException if the acquisition fails for a reason other than
	 * contention, such as a missing quorum or an interrupt
	 */
	Optional<LockHandle> tryAcquire(Duration waitTime);

	/**
	 * Run a callback without a result under a permit. See {@link #using(LockCallback)}.
	 * @param callback the work
	 */
	default void run(LockRunnable<RuntimeException> callback) {
		runChecked(callback);
	}

	/**
	 * Like {@link #run(LockRunnable)}, but the callback may throw a checked exception.
	 * @param callback the work
	 * @param <X> the exception that the callback may throw
	 * @throws X if the callback throws it
	 */
	<X extends Throwable> void runChecked(LockRunnable<X> callback) throws X;

	/**
	 * Compute a result under a permit, which is released afterwards. This method waits
	 * like {@link #acquire()}. A nested call on the same thread reenters the permit. If
	 * the semaphore has only one permit, a caller's transaction
	 * {@linkplain LockOptions.Builder#releaseAfterTransaction keeps} it like an ordinary
	 * lock, so later calls in that transaction reenter it too.
	 * @param callback the work
	 * @param <T> the result type
	 * @return the result of the callback
	 * @throws LockNotAcquiredException if no permit was acquired; the callback did not
	 * run
	 * @throws LockLostException if the call detects that the permit was lost
	 * @throws IllegalStateException if the callback returns a publisher or an incomplete
	 * future
	 */
	default <T extends @Nullable Object> T using(LockCallback<T, RuntimeException> callback) {
		return usingChecked(callback);
	}

	/**
	 * Like {@link #using(LockCallback)}, but the callback may throw a checked exception.
	 * @param callback the work
	 * @param <T> the result type
	 * @param <X> the exception that the callback may throw
	 * @return the result of the callback
	 * @throws X if the callback throws it
	 */
	<T extends @Nullable Object, X extends Throwable> T usingChecked(LockCallback<T, X> callback) throws X;

	/**
	 * Run an asynchronous callback under a permit, without blocking.
	 * @param callback the work
	 * @param <T> the result type
	 * @return a future that completes after the release, as described for
	 * {@link Redlock#usingAsync(java.util.Collection, LockOptions, AsyncLockCallback)}
	 */
	<T extends @Nullable Object> CompletableFuture<T> usingAsync(AsyncLockCallback<T> callback);

	/**
	 * Return the number of unused permits, for monitoring. This method queries the nodes,
	 * and the result can be out of date immediately.
	 * <p>
	 * It reads all holders from Redis, with one round trip for each 1,000, so do not call
	 * it for each request.
	 * @return the number of permits that no instance holds; 0 while the resource is
	 * locked exclusively or for reading
	 * @throws RedlockException if no quorum of nodes responds
	 */
	int availablePermits();

}
