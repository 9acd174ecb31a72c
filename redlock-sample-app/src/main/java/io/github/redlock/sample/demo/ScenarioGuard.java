/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.sample.demo;

import java.time.Duration;

import io.github.redlock.LockHandle;
import io.github.redlock.LockNotAcquiredException;
import io.github.redlock.LockNotAcquiredException.Reason;
import io.github.redlock.LockOptions;
import io.github.redlock.Redlock;

import org.springframework.stereotype.Component;

/**
 * Ensures that only one run of a scenario is active across all instances.
 */
@Component
@ConditionalOnDemo
class ScenarioGuard {

	private static final Duration TTL = Duration.ofSeconds(6);

	/**
	 * These options include a short wait time, because the demo page can show a scenario
	 * as finished just before the scenario releases its lock.
	 */
	private static final LockOptions OPTIONS = LockOptions.builder()
		.ttl(TTL)
		.waitTime(Duration.ofSeconds(1))
		.autoExtend(true)
		.build();

	private final Redlock redlock;

	ScenarioGuard(Redlock redlock) {
		this.redlock = redlock;
	}

	/**
	 * Acquire the lock for a scenario. The lock is renewed until the caller releases it.
	 * @throws DemoConflictException if the scenario is already running
	 */
	LockHandle acquire(String resource, String conflictMessage) {
		try {
			return this.redlock.acquire(resource, OPTIONS);
		}
		catch (LockNotAcquiredException ex) {
			if (ex.getReason() == Reason.HELD) {
				throw new DemoConflictException(conflictMessage);
			}
			throw ex;
		}
	}

}
