/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

/**
 * Connects locks to Spring transactions. A transaction keeps the locks that protect it,
 * stores their tokens in the fencing table, and rolls back if one of them is lost.
 * <p>
 * This group may use {@code scope} and {@code core}. Start with
 * {@link io.github.redlock.internal.transaction.GuardedTransaction}.
 */
@NullMarked
package io.github.redlock.internal.transaction;

import org.jspecify.annotations.NullMarked;
