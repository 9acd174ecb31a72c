/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

/**
 * Detaches a held lock into a reference, and resumes it in any instance.
 */
@NullMarked
package io.github.redlock.internal.detach;

import org.jspecify.annotations.NullMarked;
