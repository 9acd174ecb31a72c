/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

/**
 * Connects locks to reactive transactions, which keep their locks and roll back after a
 * loss, but are not fenced. Only this package of its group requires Reactor.
 */
@NullMarked
package io.github.redlock.internal.transaction.reactive;

import org.jspecify.annotations.NullMarked;
