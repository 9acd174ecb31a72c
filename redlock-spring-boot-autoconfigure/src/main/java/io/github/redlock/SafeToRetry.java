/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock;

import java.lang.reflect.Method;

import io.github.redlock.internal.scope.RetryEvidence;

import org.springframework.resilience.retry.MethodRetryPredicate;

/**
 * Decides whether a failed locked call can be repeated without repeating committed work.
 * Call {@link #after}, or pass this class to Spring Framework's {@code @Retryable}:
 *
 * <pre>
 * &#64;Retryable(predicate = SafeToRetry.class)
 * &#64;DistributedLock(name = "account", key = "#id")
 * &#64;Transactional
 * public void deposit(long id, long amount) {
 *     this.accounts.setBalance(id, this.accounts.getBalance(id) + amount);
 * }
 * </pre>
 *
 * A retry is safe only if the library knows that the call has committed nothing. That can
 * be the case after a lock that was not acquired, a lost lock whose transaction was
 * rolled back, an entity or a snapshot that the library has rejected as outdated, and a
 * timeout at a row of the fencing table. It is not the case if an inner or earlier
 * transaction has committed under the lock, or while the transaction in which the work
 * has failed is still open.
 * <p>
 * The answer covers only the locked call, and only the transactions that see its lock. A
 * retry still repeats remote calls, writes outside a transaction, transactions on other
 * threads or outside Spring, and whatever a DDL statement or a stored procedure has
 * committed. A safe retry can fail again, so limit the number of attempts or pause
 * between them.
 * <p>
 * This class is thread-safe.
 *
 * @since 1.0.0
 */
public final class SafeToRetry implements MethodRetryPredicate {

	/** Create the predicate, which Spring does for {@code @Retryable}. */
	public SafeToRetry() {
	}

	/**
	 * Return whether a retry is safe after the given failure. Pass the exception in the
	 * JVM in which it was thrown, because a serialized copy lacks what the library knows.
	 * @param failure the exception of a locked call, or one that has it among its causes
	 * @return {@code false} if the call, or a lock or transaction around it, may have
	 * committed something, or if the failure is not one of those listed above
	 */
	public static boolean after(Throwable failure) {
		return RetryEvidence.permitsRetry(failure, null);
	}

	/**
	 * Like {@link #after}, but if the retried method is itself locked and blocking,
	 * ignore what its callers have committed, because the retry does not repeat that.
	 * @param method the method that would be called again
	 * @param failure the exception of that method
	 * @return whether a retry is safe
	 */
	@Override
	public boolean shouldRetry(Method method, Throwable failure) {
		return RetryEvidence.permitsRetry(failure, method);
	}

}
