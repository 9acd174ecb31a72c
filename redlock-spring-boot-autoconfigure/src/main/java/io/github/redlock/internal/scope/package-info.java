/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

/**
 * Holds locks around work. Annotated methods, callbacks and {@code Lock} objects all use
 * a {@link io.github.redlock.internal.scope.LockScope}, which provides reentrancy, the
 * current lock, and the connection to transactions.
 * <p>
 * This group may use only {@code core}. Start with
 * {@link io.github.redlock.internal.scope.CriticalSection}.
 */
@NullMarked
package io.github.redlock.internal.scope;

import org.jspecify.annotations.NullMarked;
