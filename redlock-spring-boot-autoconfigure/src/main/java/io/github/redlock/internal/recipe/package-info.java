/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

/**
 * The APIs that are built on the core: lock handles, {@code Lock}, semaphores, leader
 * elections, detached locks and inspection.
 */
@NullMarked
package io.github.redlock.internal.recipe;

import org.jspecify.annotations.NullMarked;
