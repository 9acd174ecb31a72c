/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.scope;

import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;

import io.github.redlock.LockNotAcquiredException;
import io.github.redlock.LockNotAcquiredException.Reason;
import io.github.redlock.LockOptions;
import io.github.redlock.internal.core.concurrent.Nanos;

/**
 * Limits a wait inside a transaction to one TTL if the options set no limit. A
 * transaction keeps its locks until it completes, so two transactions can deadlock: A
 * keeps lock 1 and waits for lock 2, while B keeps lock 2 and waits for lock 1, or for a
 * database row that A has updated. Neither Redis nor the database can detect that cycle.
 */
public final class BoundedWait {

	private BoundedWait() {
	}

	/** Return whether a caller with the given options would wait indefinitely. */
	public static boolean isEndless(LockOptions options, LockOptions defaults) {
		return options.waitTime()
			.or(defaults::waitTime)
			.map((waitTime) -> Nanos.of(waitTime) >= Nanos.FOREVER)
			.orElseGet(() -> options.retryCount().or(defaults::retryCount).orElse(0) < 0);
	}

	/** Return the given options with a wait time of one TTL. */
	public static LockOptions limit(LockOptions options, LockOptions defaults) {
		return options.toBuilder().waitTime(options.ttl().or(defaults::ttl).orElseThrow()).build();
	}

	/**
	 * Acquire the lock of a reactive call inside a transaction. An endless wait is
	 * limited if the transaction already keeps a lock, or will keep this one.
	 * @param keepsLock tests whether the transaction already keeps a lock
	 */
	public static CompletableFuture<LockScope> acquireAsync(LockClaim claim, BooleanSupplier keepsLock) {
		LockOptions defaults = claim.defaults();
		return (isEndless(claim.options(), defaults) && (claim.isKeptByTransaction() || keepsLock.getAsBoolean()))
				? LockScope.acquireAsync(claim, limit(claim.options(), defaults), BoundedWait::explain)
				: LockScope.acquireAsync(claim);
	}

	/**
	 * If the wait has timed out because the lock was held, add an explanation of the
	 * limit of one TTL to the exception.
	 */
	public static LockNotAcquiredException explain(LockNotAcquiredException error) {
		if (error.getReason() != Reason.HELD) {
			return error;
		}
		return LockNotAcquiredException.of(error.getResources(), error.getReason(), error.getAttempts(), error
			.getMessage() + ". Inside a transaction, a caller waits for at most one TTL, because transactions"
				+ " keep their locks and can deadlock. Acquire the locks in a fixed order, or all in one call before"
				+ " the transaction. If the holder is merely slow, set a wait time. " + LockClaim.NO_DATA_ADVICE,
				error.getOwner().orElse(null), error.getCause());
	}

}
