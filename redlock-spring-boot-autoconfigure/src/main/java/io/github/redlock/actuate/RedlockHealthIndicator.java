/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.actuate;

import io.github.redlock.Redlock;

import org.springframework.boot.health.contributor.AbstractHealthIndicator;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.Status;

/**
 * Health indicator for a {@link Redlock}. The status is {@code UP} while a quorum of
 * nodes is available, unless locked transactions cannot be fenced. See
 * {@link RedlockHealth} for the details.
 *
 * @since 1.0.0
 */
public final class RedlockHealthIndicator extends AbstractHealthIndicator {

	private final Redlock redlock;

	/**
	 * Create an indicator.
	 * @param redlock the instance to check
	 */
	public RedlockHealthIndicator(Redlock redlock) {
		super("Redlock health check failed");
		this.redlock = redlock;
	}

	@Override
	protected void doHealthCheck(Health.Builder builder) {
		RedlockHealth health = RedlockHealth.of(this.redlock);
		builder.status(health.up() ? Status.UP : Status.DOWN).withDetails(health.details());
	}

}
