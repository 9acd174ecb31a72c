/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.aop;

import java.lang.reflect.Method;
import java.time.Duration;
import java.util.List;

import io.github.redlock.LockOptions;
import io.github.redlock.internal.core.options.LockSettings;
import io.github.redlock.internal.scope.LockClaim;
import org.aopalliance.intercept.MethodInvocation;

import org.springframework.context.event.EventListener;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * Extends the default wait of a call whose failure no caller would receive. If an
 * {@code @Async} method is {@code void} or an event listener, Spring only logs its
 * exception, so a failed acquisition drops the work. All other calls keep the short wait,
 * because their waiting threads and connections delay unrelated requests.
 * <p>
 * A wait time or retry count applies to its own lock. A policy or a minimum hold time
 * keeps the short wait for all locks of the call: it is meant to reject a duplicate,
 * which could otherwise outwait the first call at one of the other locks.
 */
final class BackgroundWait {

	/** Outlasts the lock of a crashed holder, which has a TTL of 30s by default. */
	private static final Duration WAIT_TIME = Duration.ofMinutes(1);

	private BackgroundWait() {
	}

	/**
	 * Return whether Spring would only log a failure of the method if it is asynchronous.
	 * A scheduled method does not count, because its next run does the same work.
	 */
	static boolean isCandidate(Method method) {
		return (method.getReturnType() == void.class
				|| AnnotatedElementUtils.hasAnnotation(method, EventListener.class))
				&& LockAnnotations.schedules(method).isEmpty();
	}

	/**
	 * Return the claims of a call, with the longer wait if the call runs in the
	 * background. A synchronous or saturated executor can run it on the thread of its
	 * caller, whose transaction would then keep a connection during the wait.
	 * @param declared the annotations that apply to the call
	 */
	static List<LockClaim> apply(MethodInvocation invocation, List<DistributedLockAttributes> declared,
			List<LockClaim> claims, AsyncAdvice async) {
		boolean background = declared.stream().allMatch(DistributedLockAttributes::mayWaitInBackground)
				&& !TransactionSynchronizationManager.isActualTransactionActive() && async.submits(invocation)
				&& claims.stream().allMatch((claim) -> settings(claim).holdAtLeast().isZero());
		return background ? claims.stream().map(BackgroundWait::extend).toList() : claims;
	}

	private static LockClaim extend(LockClaim claim) {
		// With a long retry delay, the default retries already take longer.
		if (!LockSettings.hasDefaultWait(claim.options(), claim.defaults())
				|| settings(claim).maxWaitNanos() > WAIT_TIME.toNanos()) {
			return claim;
		}
		LockOptions options = claim.options().toBuilder().waitTime(WAIT_TIME).build();
		return new LockClaim(claim.redlock(), claim.context(), claim.resources(), options, claim.onLost(),
				claim.method(), claim.suspendsTransaction());
	}

	private static LockSettings settings(LockClaim claim) {
		return LockSettings.of(claim.options(), claim.defaults());
	}

}
