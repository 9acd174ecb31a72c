/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

/**
 * Nodes that keep their locks in memory, for tests and local development.
 */
@NullMarked
package io.github.redlock.internal.client.memory;

import org.jspecify.annotations.NullMarked;
