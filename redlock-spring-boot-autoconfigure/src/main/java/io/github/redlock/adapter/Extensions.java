/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.adapter;

import java.time.Duration;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;

import io.github.redlock.LockHandle;
import io.github.redlock.RedlockException;

/**
 * Extends locks with a timeout. Without a timeout, an extension during an outage would
 * block the caller until the lock expires.
 */
final class Extensions {

	private Extensions() {
	}

	/**
	 * Extend a lock and wait uninterruptibly for a quorum.
	 * @return {@code false} if the lock was lost or released
	 * @throws RedlockException if no quorum responds in time; the lock keeps its previous
	 * validity, and the extension continues in the background
	 */
	static boolean extend(LockHandle lock, Duration ttl, Duration timeout) {
		try {
			lock.extendAsync(ttl).orTimeout(timeout.toNanos(), TimeUnit.NANOSECONDS).join();
			return true;
		}
		catch (CompletionException ex) {
			if (!lock.isValid()) {
				return false;
			}
			throw new RedlockException("Failed to extend the lock on " + lock.resources()
					+ ": no quorum confirmed the extension within " + timeout.toMillis()
					+ "ms. The lock remains valid for " + lock.remainingValidity().toMillis() + "ms", ex);
		}
	}

}
