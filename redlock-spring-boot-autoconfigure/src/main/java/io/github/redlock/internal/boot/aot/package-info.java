/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

/**
 * Registers the hints that a native image needs for the application's locked methods.
 */
@NullMarked
package io.github.redlock.internal.boot.aot;

import org.jspecify.annotations.NullMarked;
