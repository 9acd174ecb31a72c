/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.benchmarks;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;

import org.jspecify.annotations.Nullable;
import org.redisson.Redisson;
import org.redisson.RedissonRedLock;
import org.redisson.api.RLock;
import org.redisson.api.RedissonClient;
import org.redisson.config.Config;

/**
 * Redisson with default settings: a {@code RedissonRedLock} for several servers or an
 * {@code RLock} for a single server.
 */
final class RedissonContender implements Contender {

	private final List<RedissonClient> clients;

	RedissonContender(List<Integer> ports, Duration ttl) {
		this(ports.stream().map((port) -> client(port, ttl)).toList());
	}

	private RedissonContender(List<RedissonClient> clients) {
		this.clients = clients;
	}

	/** Create an {@code RLock} implementation for a Redis Cluster. */
	static RedissonContender cluster(List<Integer> ports, Duration ttl) {
		Config config = new Config();
		config.setLockWatchdogTimeout(ttl.toMillis());
		config.useClusterServers().addNodeAddress("redis://" + Nodes.HOST + ":" + ports.get(0));
		return new RedissonContender(List.of(Redisson.create(config)));
	}

	/** Create an {@code RLock} implementation that waits for the replicas of a master. */
	static RedissonContender sentinel(List<Integer> ports, Duration ttl) {
		Config config = new Config();
		config.setLockWatchdogTimeout(ttl.toMillis());
		config.useSentinelServers()
			.setMasterName(Nodes.MASTER)
			.addSentinelAddress(
					ports.stream().map((port) -> "redis://" + Nodes.HOST + ":" + port).toArray(String[]::new));
		return new RedissonContender(List.of(Redisson.create(config)));
	}

	static RedissonClient client(int port, Duration ttl) {
		Config config = new Config();
		config.setLockWatchdogTimeout(ttl.toMillis());
		config.useSingleServer().setAddress("redis://" + Nodes.HOST + ":" + port);
		return Redisson.create(config);
	}

	@SuppressWarnings("deprecation") // Redisson has no other Redlock implementation
	private RLock getLock(String resource) {
		RLock[] locks = this.clients.stream().map((client) -> client.getLock(resource)).toArray(RLock[]::new);
		return (locks.length > 1) ? new RedissonRedLock(locks) : locks[0];
	}

	@Override
	public @Nullable Object lock(String resource) throws InterruptedException {
		RLock lock = getLock(resource);
		return lock.tryLock(WAIT.toMillis(), TimeUnit.MILLISECONDS) ? lock : null;
	}

	@Override
	public void unlock(Object lock) {
		((RLock) lock).unlock();
	}

	@Override
	public void close() {
		this.clients.forEach(RedissonClient::shutdown);
	}

}
