/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

/**
 * Finds the nodes in the properties, in Docker Compose and in Testcontainers.
 */
@NullMarked
package io.github.redlock.internal.boot.nodes;

import org.jspecify.annotations.NullMarked;
