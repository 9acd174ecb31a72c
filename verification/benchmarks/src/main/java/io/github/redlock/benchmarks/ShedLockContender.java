/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.benchmarks;

import java.time.Duration;
import java.time.Instant;

import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.SimpleLock;
import net.javacrumbs.shedlock.provider.redis.spring.RedisLockProvider;
import org.jspecify.annotations.Nullable;

import org.springframework.data.redis.connection.RedisStandaloneConfiguration;
import org.springframework.data.redis.connection.lettuce.LettuceConnectionFactory;

/**
 * ShedLock on a single server, using Lettuce. ShedLock does not wait for locks, so it is
 * measured only without contention.
 */
final class ShedLockContender implements Contender {

	private final LettuceConnectionFactory connections;

	private final RedisLockProvider provider;

	ShedLockContender(int port) {
		this.connections = connections(port);
		this.provider = new RedisLockProvider(this.connections, "shedlock");
	}

	static LettuceConnectionFactory connections(int port) {
		LettuceConnectionFactory connections = new LettuceConnectionFactory(
				new RedisStandaloneConfiguration(Nodes.HOST, port));
		connections.afterPropertiesSet();
		connections.start();
		return connections;
	}

	@Override
	public @Nullable Object lock(String resource) {
		return this.provider.lock(new LockConfiguration(Instant.now(), resource, TTL, Duration.ZERO)).orElse(null);
	}

	@Override
	public void unlock(Object lock) {
		((SimpleLock) lock).unlock();
	}

	@Override
	public void close() {
		this.connections.destroy();
	}

}
