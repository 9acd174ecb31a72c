/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

/**
 * Micrometer meters for locks and nodes.
 */
@NullMarked
package io.github.redlock.internal.client.metrics;

import org.jspecify.annotations.NullMarked;
