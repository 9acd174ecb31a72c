/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

/**
 * Startup checks that reject lock annotations that are invalid or would have no effect.
 * {@link io.github.redlock.internal.aop.validation.DistributedLockValidator} and
 * {@link io.github.redlock.internal.aop.validation.ProxyValidator} decide when to check,
 * and each class of checks has one subject.
 */
@NullMarked
package io.github.redlock.internal.aop.validation;

import org.jspecify.annotations.NullMarked;
