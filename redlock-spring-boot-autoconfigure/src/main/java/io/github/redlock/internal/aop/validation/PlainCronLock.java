/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.aop.validation;

import java.lang.reflect.Method;
import java.util.List;
import java.util.stream.Stream;

import io.github.redlock.LockMode;
import io.github.redlock.LockOptions;
import io.github.redlock.annotation.DistributedLock;
import io.github.redlock.internal.aop.DistributedLockAttributes;
import io.github.redlock.internal.aop.LockAnnotations;
import io.github.redlock.internal.core.options.LockSettings;

import org.springframework.core.annotation.MergedAnnotation;
import org.springframework.core.annotation.MergedAnnotations;
import org.springframework.core.annotation.MergedAnnotations.SearchStrategy;

/**
 * Rejects a cron job whose only protection is a plain {@code @DistributedLock}. All
 * instances start such a job together, and each of them runs it if the previous one ends
 * within the default wait. A job is accepted if any setting suggests that its author
 * expects several runs, or prevents them in another way.
 */
final class PlainCronLock {

	private static final String SHEDLOCK = "net.javacrumbs.shedlock.spring.annotation.SchedulerLock";

	private PlainCronLock() {
	}

	/**
	 * Check the locks of a cron job that has neither a {@code @ScheduledLock} nor a hold.
	 * @throws io.github.redlock.RedlockConfigurationException if they are all plain
	 */
	static void reject(Method method, Class<?> type, List<DistributedLockAttributes> locks) {
		if (locks.stream().allMatch((lock) -> isConstant(lock) && isPlain(lock))
				&& LockAnnotations.findEffective(method, type).stream().noneMatch(PlainCronLock::hasPlaceholder)
				&& !MergedAnnotations.from(method, SearchStrategy.TYPE_HIERARCHY).isPresent(SHEDLOCK)) {
			throw locks.getFirst()
				.description()
				.unsupported(
						"it is a cron job with a plain @DistributedLock, which only prevents overlaps, so each instance can"
								+ " run it in turn for the same scheduled time",
						"Use @ScheduledLock with a name of its own to run it on only one instance at each scheduled time."
								+ " Keep @DistributedLock too if other code uses that lock, and during the rolling update."
								+ " If each instance may run the job, set waitTime in @DistributedLock");
		}
	}

	private static boolean isConstant(DistributedLockAttributes lock) {
		return lock.condition() == null && lock.keys().stream().allMatch((key) -> key.constant().isPresent());
	}

	/** A placeholder such as {@code ${HOSTNAME}} can give each instance its own lock. */
	private static boolean hasPlaceholder(MergedAnnotation<DistributedLock> annotation) {
		return Stream.concat(Stream.of(annotation.getString("name")), Stream.of(annotation.getStringArray("key")))
			.anyMatch((text) -> text.contains("${"));
	}

	private static boolean isPlain(DistributedLockAttributes lock) {
		LockOptions options = lock.effectiveOptions();
		return options.permits().orElse(1) == 1 && options.mode().orElse(LockMode.EXCLUSIVE) == LockMode.EXCLUSIVE
				&& options.waitTime().isEmpty() && options.retryCount().isEmpty() && options.holdAtLeast().isEmpty()
				&& !waitsOrHolds(lock.client().defaultOptions());
	}

	/** A job that waits in turn can rely on {@code redlock.wait-time} or on retries. */
	private static boolean waitsOrHolds(LockOptions defaults) {
		return defaults.waitTime().filter((wait) -> !wait.isZero()).isPresent()
				|| maxWaitNanos(defaults) > maxWaitNanos(LockSettings.DEFAULTS)
				|| !defaults.holdAtLeast().orElseThrow().isZero();
	}

	private static long maxWaitNanos(LockOptions defaults) {
		return LockSettings.of(LockOptions.builder().build(), defaults).maxWaitNanos();
	}

}
