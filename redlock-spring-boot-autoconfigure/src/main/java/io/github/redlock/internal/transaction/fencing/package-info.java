/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

/**
 * The fencing table, and the rows that a transaction locks in it. No other package uses
 * JDBC or SQL.
 */
@NullMarked
package io.github.redlock.internal.transaction.fencing;

import org.jspecify.annotations.NullMarked;
