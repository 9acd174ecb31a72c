/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

/**
 * Lock options: their defaults, overrides and validation.
 */
@NullMarked
package io.github.redlock.internal.core.options;

import org.jspecify.annotations.NullMarked;
