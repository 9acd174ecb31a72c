/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

/**
 * Finds the calls of a bean to its own locked methods, which bypass the proxy, by reading
 * its class files. Start with
 * {@link io.github.redlock.internal.aop.selfinvocation.SelfInvocationCheck}.
 */
@NullMarked
package io.github.redlock.internal.aop.selfinvocation;

import org.jspecify.annotations.NullMarked;
