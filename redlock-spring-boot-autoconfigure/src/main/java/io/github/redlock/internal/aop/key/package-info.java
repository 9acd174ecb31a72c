/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

/**
 * Evaluation of the key expressions of annotated methods.
 */
@NullMarked
package io.github.redlock.internal.aop.key;

import org.jspecify.annotations.NullMarked;
