/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

/**
 * Finds out for which scheduled time a cron task is running.
 */
@NullMarked
package io.github.redlock.internal.aop.cron;

import org.jspecify.annotations.NullMarked;
