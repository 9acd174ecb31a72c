package io.github.redlock.internal.aop.validation;

import java.time.Duration;
import java.time.temporal.ChronoUnit;

import io.github.redlock.LockMode;
import io.github.redlock.LockOptions;
import io.github.redlock.annotation.LockFailurePolicy;
import io.github.redlock.annotation.LockLossPolicy;
import io.github.redlock.internal.aop.DistributedLockAttributes;
import io.github.redlock.internal.options.AnnotationSupport;
import io.github.redlock.internal.options.LockRules;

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
		Duration longestWait = options.waitTime()
			.or(() -> attributes.defaults().waitTime())
			.orElseGet(() -> longestWait(options, attributes.defaults()));
		if (attributes.policies().onContention() == LockFailurePolicy.SKIP && !holdAtLeast.isZero()
				&& !longestWait.isZero() && holdAtLeast.compareTo(longestWait) <= 0) {
			throw attributes.description()
				.invalid("holdAtLeast", holdAtLeast,
						"does not exceed the maximum wait time (" + LockRules.format(longestWait)
								+ "), so a waiting caller could acquire the lock and repeat work that it should skip",
						"Increase 'holdAtLeast' or decrease 'waitTime'");
		}
	}

	private static Duration longestWait(LockOptions options, LockOptions defaults) {
		int count = options.retryCount().or(defaults::retryCount).orElse(0);
		Duration pause = options.retryDelay()
			.or(defaults::retryDelay)
			.orElse(Duration.ZERO)
			.plus(options.retryJitter().or(defaults::retryJitter).orElse(Duration.ZERO));
		return (count < 0) ? ChronoUnit.FOREVER.getDuration() : pause.multipliedBy(count);
	}

}
