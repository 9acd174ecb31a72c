/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.aop.validation;

import java.time.Duration;

import io.github.redlock.LockMode;
import io.github.redlock.LockOptions;
import io.github.redlock.annotation.LockFailurePolicy;
import io.github.redlock.annotation.LockLossPolicy;
import io.github.redlock.internal.aop.DistributedLockAttributes;
import io.github.redlock.internal.options.AnnotationSupport;
import io.github.redlock.internal.options.LockRules;
import io.github.redlock.internal.options.LockSettings;
import io.github.redlock.internal.scope.LockClaim;

/** Checks the attributes of an annotation together with the configured properties. */
final class AttributeChecks {

	private AttributeChecks() {
	}

	static void check(DistributedLockAttributes attributes, boolean fencingTable) {
		LockOptions options = checkOptions(attributes);
		checkHoldAtLeast(attributes, options);
		boolean fenced = options.fenced().orElse(true) && options.permits().orElse(1) == 1
				&& options.mode().orElse(null) != LockMode.READ && attributes.policies().onLost() != LockLossPolicy.LOG;
		if (fencingTable && fenced && attributes.policies().mayProceed()) {
			throw attributes.description()
				.invalid("fenced", true,
						"cannot be combined with the PROCEED policy, because a call without the lock would bypass the fencing table",
						"Set fenced = false if the method may run concurrently, or use another policy");
		}
	}

	private static LockOptions checkOptions(DistributedLockAttributes attributes) {
		try {
			LockOptions options = attributes.effectiveOptions();
			if (attributes.redlock().get() instanceof AnnotationSupport support) {
				support.validate(options);
			}
			return options;
		}
		catch (IllegalArgumentException ex) {
			throw attributes.description().incompatible(ex);
		}
	}

	/**
	 * Reject an annotation that uses the {@code SKIP} policy if the wait time is at least
	 * as long as {@code holdAtLeast}. With such settings, a caller that should skip the
	 * method could wait until the lock is released, acquire it and repeat the work.
	 */
	private static void checkHoldAtLeast(DistributedLockAttributes attributes, LockOptions options) {
		Duration holdAtLeast = options.holdAtLeast().orElse(Duration.ZERO);
		if (attributes.policies().onContention() != LockFailurePolicy.SKIP || holdAtLeast.isZero()) {
			return;
		}
		LockOptions defaults = LockClaim.requireStubbed(attributes.redlock().get().defaultOptions())
			.withDefaults(LockSettings.DEFAULTS);
		Duration longestWait = Duration.ofNanos(LockSettings.of(options, defaults).maxWaitNanos());
		if (holdAtLeast.compareTo(longestWait) <= 0) {
			throw attributes.description()
				.invalid("holdAtLeast", holdAtLeast,
						"does not exceed the maximum wait time (" + LockRules.format(longestWait)
								+ "), so a waiting caller could acquire the lock and repeat work that it should skip",
						"Increase 'holdAtLeast' or decrease 'waitTime'");
		}
	}

}
