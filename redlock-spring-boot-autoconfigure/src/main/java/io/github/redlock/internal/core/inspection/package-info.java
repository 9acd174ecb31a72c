/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

/**
 * Reads the holders of locks from the nodes, and forces releases.
 */
@NullMarked
package io.github.redlock.internal.core.inspection;

import org.jspecify.annotations.NullMarked;
