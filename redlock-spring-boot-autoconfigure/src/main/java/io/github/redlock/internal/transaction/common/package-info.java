/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

/**
 * Classes that blocking and reactive transactions share: the locks that one of them
 * keeps, and the warnings about code that can lose updates.
 */
@NullMarked
package io.github.redlock.internal.transaction.common;

import org.jspecify.annotations.NullMarked;
