/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

/**
 * In-memory locks for application tests.
 */
@NullMarked
package io.github.redlock.test;

import org.jspecify.annotations.NullMarked;
