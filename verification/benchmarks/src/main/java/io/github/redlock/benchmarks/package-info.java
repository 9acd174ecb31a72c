/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

/**
 * Benchmarks that compare this library with other lock implementations on real Redis
 * servers. Only results from the same run are comparable. {@code Benchmarks} is the entry
 * point.
 */
@NullMarked
package io.github.redlock.benchmarks;

import org.jspecify.annotations.NullMarked;
