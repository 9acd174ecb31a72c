/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.aop.validation;

import java.time.Duration;

import io.github.redlock.LockOptions;
import io.github.redlock.annotation.LockFailurePolicy;
import io.github.redlock.internal.aop.DistributedLockAttributes;
import io.github.redlock.internal.client.Proxies;
import io.github.redlock.internal.core.options.LockSettings;
import io.github.redlock.internal.core.options.MessageValues;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Checks the attributes of an annotation together with the configured properties. */
final class AttributeChecks {

	private static final Logger logger = LoggerFactory.getLogger(AttributeChecks.class);

	private AttributeChecks() {
	}

	static void check(DistributedLockAttributes attributes, boolean fencingRequired) {
		if (Proxies.findClient(attributes.redlock().get()).isEmpty()) {
			// A test that mocks the bean must still start, because it may never call this
			// method.
			logger.warn(
					"Calls to {} will fail, because the Redlock bean is a mock or a custom implementation."
							+ " In a test, use the in-memory locks of @AutoConfigureRedlock instead",
					attributes.description());
			return;
		}
		checkHoldAtLeast(attributes, checkOptions(attributes));
		if (fencingRequired && attributes.isFenced() && attributes.policies().mayProceed()) {
			throw attributes.description()
				.invalid("fenced", true,
						"cannot be combined with the PROCEED policy, because a call without the lock would bypass the fencing table",
						"Set fenced = false if the method may run concurrently, or use another policy");
		}
	}

	private static LockOptions checkOptions(DistributedLockAttributes attributes) {
		try {
			LockOptions options = attributes.effectiveOptions();
			attributes.client().validate(options);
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
		LockOptions defaults = attributes.client().defaultOptions();
		Duration longestWait = Duration.ofNanos(LockSettings.of(options, defaults).maxWaitNanos());
		if (holdAtLeast.compareTo(longestWait) <= 0) {
			throw attributes.description()
				.invalid("holdAtLeast", holdAtLeast,
						"does not exceed the maximum wait time (" + MessageValues.format(longestWait)
								+ "), so a waiting caller could acquire the lock and repeat work that it should skip",
						"Set waitTime = 0, or make 'holdAtLeast' exceed the wait time plus the time by which an instance can lag");
		}
	}

}
