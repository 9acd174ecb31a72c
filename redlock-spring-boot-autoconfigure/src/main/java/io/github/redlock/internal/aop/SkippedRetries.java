/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.aop;

import java.lang.reflect.Method;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

import io.github.redlock.annotation.LockFailurePolicy;
import io.github.redlock.internal.core.options.MessageValues;
import io.github.redlock.internal.scope.CriticalSection;
import io.github.redlock.internal.scope.LockScope;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Warns that a failed method cannot be retried from outside. Suppose that a job with
 * {@code holdAtLeast} also has Spring Framework's {@code @Retryable}. The retry meets the
 * job's own hold and is skipped. A skipped call returns normally, so nothing else would
 * report the failure.
 * <p>
 * The library cannot know whether a retry will follow, so each method is reported only
 * once. Thread-safe.
 */
final class SkippedRetries {

	private static final Logger logger = LoggerFactory.getLogger(SkippedRetries.class);

	private final Set<Method> reported = ConcurrentHashMap.newKeySet();

	/** Check a call whose method has just failed, before its locks are released. */
	void check(LockedCall call, CriticalSection section, Throwable failure) {
		if (section.stack().scopes().stream().anyMatch((scope) -> skipsRetry(call, scope))
				&& this.reported.add(call.method().method())) {
			logger
				.warn("{} has failed with {}. A retry from outside, such as by @Retryable on this method, is skipped until"
						+ " holdAtLeast has elapsed, and looks like a success. If you need retries, put @Retryable on another"
						+ " bean that this method calls. This warning is logged once per method", call.method(),
						MessageValues.describe(failure));
		}
	}

	/**
	 * A lost lock has no minimum hold time, and a reentered one lets the retry reenter
	 * too.
	 */
	private static boolean skipsRetry(LockedCall call, LockScope scope) {
		DistributedLockAttributes lock = call.declared().get(call.claims().indexOf(scope.claim()));
		return lock.policies().onContention() == LockFailurePolicy.SKIP
				&& !scope.claim().options().holdAtLeast().orElse(Duration.ZERO).isZero() && scope.handle().isValid()
				&& !scope.isReentered();
	}

}
