/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

/**
 * {@code Lock} objects and semaphores, which acquire their locks through the public API.
 */
@NullMarked
package io.github.redlock.internal.recipe;

import org.jspecify.annotations.NullMarked;
