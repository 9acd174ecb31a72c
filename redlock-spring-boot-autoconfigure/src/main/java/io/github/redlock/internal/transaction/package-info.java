/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

/**
 * Connects locks to Spring transactions. A transaction keeps the locks that protect it,
 * and rolls back if one of them is lost.
 */
@NullMarked
package io.github.redlock.internal.transaction;

import org.jspecify.annotations.NullMarked;
