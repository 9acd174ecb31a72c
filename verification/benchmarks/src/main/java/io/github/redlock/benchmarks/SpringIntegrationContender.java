/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.benchmarks;

import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;

import org.jspecify.annotations.Nullable;

import org.springframework.dao.CannotAcquireLockException;
import org.springframework.data.redis.connection.lettuce.LettuceConnectionFactory;
import org.springframework.integration.redis.util.RedisLockRegistry;
import org.springframework.integration.redis.util.RedisLockRegistry.RedisLockType;

/**
 * Spring Integration's lock registry on a single server, using Lettuce.
 */
final class SpringIntegrationContender implements Contender {

	private final LettuceConnectionFactory connections;

	private final RedisLockRegistry registry;

	SpringIntegrationContender(int port, boolean pubSub, Duration ttl) {
		this.connections = ShedLockContender.connections(port);
		this.registry = new RedisLockRegistry(this.connections, "registry", ttl.toMillis());
		// Use a large cache, because each operation uses a new resource and the registry
		// caches one lock per resource.
		this.registry.setCacheCapacity(10_000_000);
		this.registry.setRedisLockType(pubSub ? RedisLockType.PUB_SUB_LOCK : RedisLockType.SPIN_LOCK);
	}

	@Override
	public @Nullable Object lock(String resource) throws InterruptedException {
		while (true) {
			Lock lock = this.registry.obtain(resource);
			try {
				return lock.tryLock(WAIT.toMillis(), TimeUnit.MILLISECONDS) ? lock : null;
			}
			catch (CannotAcquireLockException ex) {
				if (!(ex.getCause() instanceof IllegalStateException)) {
					throw ex;
				}
				// Try again. With many threads, the registry can wrongly report that a
				// lock was evicted from its cache. The error message recommends
				// obtaining the lock again.
			}
		}
	}

	@Override
	public void unlock(Object lock) {
		((Lock) lock).unlock();
	}

	@Override
	public void close() {
		this.registry.destroy();
		this.connections.destroy();
	}

}
