/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

/**
 * One execution of a cron task: its scheduled time, its retries and the interval of its
 * schedule.
 */
@NullMarked
package io.github.redlock.internal.aop.cron;

import org.jspecify.annotations.NullMarked;
