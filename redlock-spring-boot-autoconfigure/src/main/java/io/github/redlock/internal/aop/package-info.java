/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

/**
 * The AOP infrastructure that implements
 * {@link io.github.redlock.annotation.DistributedLock} and
 * {@link io.github.redlock.annotation.ScheduledLock}: interception, key expressions, cron
 * tasks, scheduling and startup checks.
 * <p>
 * This group may use every group except {@code boot}, which alone uses it. Start with
 * {@link io.github.redlock.internal.aop.DistributedLockInterceptor}.
 */
@NullMarked
package io.github.redlock.internal.aop;

import org.jspecify.annotations.NullMarked;
