/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

/**
 * Adapters for the {@code LockProvider} of ShedLock and the {@code LockRegistry} of
 * Spring Integration. ShedLock or Spring Integration must be on the classpath only if you
 * use the corresponding adapter.
 * <p>
 * While a thread holds a lock from one of these adapters,
 * {@link io.github.redlock.CurrentLock} returns the handle of that lock, and blocking
 * calls on that thread reenter the lock.
 */
@NullMarked
package io.github.redlock.adapter;

import org.jspecify.annotations.NullMarked;
