/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

/**
 * Updates or rejects entities that were loaded before their lock. No other package uses
 * Hibernate.
 */
@NullMarked
package io.github.redlock.internal.transaction.hibernate;

import org.jspecify.annotations.NullMarked;
