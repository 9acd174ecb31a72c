/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

/**
 * Synchronizers that are built on locks: {@code Lock} objects, semaphores and leader
 * elections.
 * <p>
 * This group may use {@code scope} and {@code core}. Start with
 * {@link io.github.redlock.internal.recipe.DefaultLock}.
 */
@NullMarked
package io.github.redlock.internal.recipe;

import org.jspecify.annotations.NullMarked;
