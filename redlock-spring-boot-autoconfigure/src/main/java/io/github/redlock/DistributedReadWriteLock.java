/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock;

import java.util.concurrent.locks.ReadWriteLock;

/**
 * A fair {@link ReadWriteLock} that is shared by all instances of an application.
 * Instances are thread-safe.
 * <p>
 * Applications do not implement this interface, and a minor release can add methods to
 * it.
 *
 * @since 1.0.0
 * @see Redlock#getReadWriteLock(String, LockOptions)
 */
public interface DistributedReadWriteLock extends ReadWriteLock {

	@Override
	DistributedReentrantLock readLock();

	@Override
	DistributedReentrantLock writeLock();

}
