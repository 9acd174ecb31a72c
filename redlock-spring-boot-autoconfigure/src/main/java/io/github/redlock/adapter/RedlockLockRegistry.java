/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.adapter;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.Lock;

import io.github.redlock.LockOptions;
import io.github.redlock.Redlock;
import io.github.redlock.internal.client.Proxies;
import io.github.redlock.internal.core.options.LockRules;
import io.github.redlock.internal.scope.ThreadScopes;

import org.springframework.integration.support.locks.DistributedLock;
import org.springframework.integration.support.locks.LockRegistry;
import org.springframework.util.ClassUtils;

/**
 * A Spring Integration {@link LockRegistry} for leader election, aggregators and other
 * components. <pre class="code">
 * &#64;Bean
 * RedlockLockRegistry lockRegistry(Redlock redlock) {
 *     return new RedlockLockRegistry(redlock, "orders");
 * }
 * </pre>
 * <p>
 * The locks of this registry behave like those from {@link Redlock#getLock(String)} and
 * are renewed until they are unlocked. They also implement {@link DistributedLock}. A TTL
 * that is passed to a {@code DistributedLock} method limits how long a resource stays
 * locked after the holder's process dies.
 * <p>
 * Spring Integration's leader election reenters its lock periodically as a heartbeat.
 * Reentering a lock therefore extends the lock on the nodes. A successful extension
 * confirms that the lock is still held. Reentering throws a
 * {@link io.github.redlock.RedlockException} if the lock was lost or no quorum responds
 * within two seconds.
 * <p>
 * This class is thread-safe.
 *
 * @since 1.0.0
 */
public final class RedlockLockRegistry implements LockRegistry<Lock> {

	private final Redlock redlock;

	private final String name;

	/**
	 * Create a registry.
	 * @param redlock the client that acquires the locks
	 * @param name the name of the registry; a key is locked as {@code name:key}
	 */
	public RedlockLockRegistry(Redlock redlock, String name) {
		this.redlock = redlock;
		this.name = name;
	}

	/**
	 * Return the lock for a key.
	 * @param lockKey the key, which must be a string so that it is the same in every
	 * process
	 * @return a new lock object, which is interchangeable with others for the same key
	 * @throws IllegalArgumentException if the key is not a string, or if the resource
	 * name is too long for a {@link Redlock}
	 */
	@Override
	public DistributedLock obtain(Object lockKey) {
		if (!(lockKey instanceof String key)) {
			throw new IllegalArgumentException(
					"The lock key must be a string, but its type is " + ClassUtils.getDescriptiveType(lockKey));
		}
		String resource = this.name + ':' + LockRules.require("lockKey", key, LockRules::length);
		return new ConfirmingLock(this.redlock, resource, LockOptions.defaults());
	}

	/**
	 * A lock that extends itself each time it is reentered. The extension confirms that
	 * the lock is still held on the nodes.
	 */
	private static final class ConfirmingLock implements DistributedLock {

		private static final Duration CONFIRMATION_TIMEOUT = Duration.ofSeconds(2);

		private final Redlock redlock;

		private final String resource;

		private final Lock delegate;

		ConfirmingLock(Redlock redlock, String resource, LockOptions options) {
			this.redlock = redlock;
			this.resource = resource;
			this.delegate = redlock.getLock(resource, options);
		}

		private Lock confirmed() {
			// A leader reenters its lock as a heartbeat, which must fail after an expiry.
			ThreadScopes.get().reportExpiry(this.resource);
			ThreadScopes.get()
				.find(Proxies.getClient(this.redlock).scopeContext(), List.of(this.resource))
				.forEach((lock) -> Extensions.extend(lock, lock.ttl(), CONFIRMATION_TIMEOUT));
			return this.delegate;
		}

		@Override
		public void lock() {
			confirmed().lock();
		}

		@Override
		public void lockInterruptibly() throws InterruptedException {
			confirmed().lockInterruptibly();
		}

		@Override
		public boolean tryLock() {
			return confirmed().tryLock();
		}

		@Override
		public boolean tryLock(long time, TimeUnit unit) throws InterruptedException {
			return confirmed().tryLock(time, unit);
		}

		@Override
		public void lock(Duration ttl) {
			withTtl(ttl).lock();
		}

		@Override
		public boolean tryLock(Duration waitTime, Duration ttl) throws InterruptedException {
			return withTtl(ttl).tryLock(TimeUnit.NANOSECONDS.convert(waitTime), TimeUnit.NANOSECONDS);
		}

		private Lock withTtl(Duration ttl) {
			return new ConfirmingLock(this.redlock, this.resource, LockOptions.defaults().withTtl(ttl));
		}

		@Override
		public void unlock() {
			this.delegate.unlock();
		}

		@Override
		public Condition newCondition() {
			return this.delegate.newCondition();
		}

	}

}
