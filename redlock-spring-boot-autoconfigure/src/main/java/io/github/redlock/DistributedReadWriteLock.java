/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock;

import java.util.concurrent.locks.ReadWriteLock;

/**
 * A fair {@link ReadWriteLock} that admits either any number of readers or one writer,
 * across all instances of an application. Use it for data that is read often and replaced
 * rarely. <pre class="code">
 * Lock lock = redlock.getReadWriteLock("report").readLock();
 * lock.lock();
 * try {
 *     reports.print();
 * }
 * finally {
 *     lock.unlock();
 * }
 * </pre>
 * <p>
 * Readers that arrive after a waiting writer wait behind it, so that they cannot keep it
 * out forever. Instances are thread-safe.
 * <p>
 * If an instance crashes while its readers have been waiting for more than a second,
 * their places in the queue remain for up to 3.6 seconds, or longer if it had more than
 * 200 polling callers or a longer {@code retry.delay}. A writer can be delayed during
 * that time.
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
