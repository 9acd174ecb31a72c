/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.scope;

import java.time.Duration;

import io.github.redlock.internal.concurrent.TimeSource.Cancellable;
import io.github.redlock.internal.event.RedlockObserver.Fencing;
import org.jspecify.annotations.Nullable;

/**
 * The operations that scopes and transactions need from a lock, in addition to those of
 * {@code LockHandle}. The handles of custom {@code Redlock} implementations do not offer
 * these operations.
 */
public interface Scopable {

	/**
	 * Mark this lock as belonging to a scope, so that later calls to {@code detach()} are
	 * rejected.
	 */
	void markScoped();

	/**
	 * Release this lock in the background because the work it was acquired for never ran.
	 * The {@code holdAtLeast} option is ignored.
	 */
	void discard();

	/**
	 * Let the release return as soon as it has been sent, because its outcome no longer
	 * affects the caller. A lock with a wait time of zero still waits, because the next
	 * call on another instance would otherwise fail.
	 */
	void skipReleaseConfirmation();

	/** Report this lock as lost and delete its keys, unless the lock has ended. */
	void lose(String reason, @Nullable Throwable cause);

	/**
	 * Return whether this lock has ended as planned, after its TTL or maximum hold time.
	 */
	boolean hasExpired();

	/** Return whether the current thread has requested this lock. */
	boolean isRequestedByCurrentThread();

	/** Run a task on the callback executor after the given delay. */
	Cancellable schedule(Duration delay, Runnable task);

	/**
	 * Return the name of the node set and the key prefix. Locks on the same resource have
	 * comparable fencing tokens only if this value is the same.
	 */
	String namespace();

	/** Ensure that the later fencing tokens of this client exceed the given token. */
	void learnToken(long token);

	/** Record the outcome of storing this lock's token in the fencing table. */
	void fenced(Fencing outcome);

}
