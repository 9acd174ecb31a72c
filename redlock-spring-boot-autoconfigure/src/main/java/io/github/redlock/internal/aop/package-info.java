/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

/**
 * The AOP infrastructure that implements
 * {@link io.github.redlock.annotation.DistributedLock}.
 */
@NullMarked
package io.github.redlock.internal.aop;

import org.jspecify.annotations.NullMarked;
