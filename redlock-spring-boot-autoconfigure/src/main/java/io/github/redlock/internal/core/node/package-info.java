/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

/**
 * The contract between the algorithm and one node: requests, votes and optional
 * capabilities.
 */
@NullMarked
package io.github.redlock.internal.core.node;

import org.jspecify.annotations.NullMarked;
