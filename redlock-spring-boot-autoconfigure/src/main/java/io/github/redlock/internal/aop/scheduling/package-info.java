/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

/**
 * Attaches to Spring's scheduler and to the proxies of jobs, so that a job learns its
 * scheduled time. Reports the runs for which that is not possible.
 */
@NullMarked
package io.github.redlock.internal.aop.scheduling;

import org.jspecify.annotations.NullMarked;
