/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

/**
 * Annotations that run methods of Spring beans under a distributed lock:
 * {@link io.github.redlock.annotation.DistributedLock} for general use and
 * {@link io.github.redlock.annotation.ScheduledLock} for scheduled tasks. Both
 * annotations are enabled by auto-configuration and validated at startup.
 */
@NullMarked
package io.github.redlock.annotation;

import org.jspecify.annotations.NullMarked;
