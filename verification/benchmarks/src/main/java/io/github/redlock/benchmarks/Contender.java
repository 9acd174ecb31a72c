/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.benchmarks;

import java.time.Duration;
import java.util.List;

import io.github.redlock.internal.core.node.LockRequest;
import org.jspecify.annotations.Nullable;

/**
 * A lock implementation to benchmark, configured as its documentation recommends.
 */
interface Contender extends AutoCloseable {

	/** The TTL of the lock keys. */
	Duration TTL = Duration.ofSeconds(30);

	/** The maximum time to wait for a lock. */
	Duration WAIT = Duration.ofSeconds(30);

	/**
	 * Acquire a lock, with automatic renewal if the library supports it.
	 * @return the lock, or {@code null} if it was not acquired in time
	 */
	@Nullable Object lock(String resource) throws Exception;

	void unlock(Object lock) throws Exception;

	@Override
	void close();

	/**
	 * Create a lock implementation and connect it to the servers.
	 * @param name the name of the implementation
	 * @param ports the server ports; single-node implementations use the first port
	 * @param ttl the TTL of automatically renewed locks
	 */
	static Contender create(String name, List<Integer> ports, Duration ttl) {
		return switch (name) {
			case "redlock" -> new RedlockContender(ports, ttl);
			case "redlock-read" -> new RedlockContender(ports, ttl, LockRequest.SHARED);
			case "redlock-tls" -> new RedlockContender(RedlockContender.nodes(ports, true), ttl, 1);
			case "redlock-cluster-jedis" ->
				new RedlockContender(RedlockContender.cluster(ports, false, RedlockContender.PREFIX), ttl, 1);
			case "redlock-cluster-one-slot" ->
				new RedlockContender(RedlockContender.cluster(ports, false, "{redlock}:"), ttl, 1);
			case "redlock-cluster-lettuce" ->
				new RedlockContender(RedlockContender.cluster(ports, true, RedlockContender.PREFIX), ttl, 1);
			case "redlock-sentinel" -> new RedlockContender(RedlockContender.sentinel(ports), ttl, 1);
			case "redisson-sentinel" -> RedissonContender.sentinel(ports, ttl);
			case "redisson-cluster" -> RedissonContender.cluster(ports, ttl);
			case "redisson-redlock" -> new RedissonContender(ports, ttl);
			case "redisson-rlock" -> new RedissonContender(ports.subList(0, 1), ttl);
			case "spring-integration-spin" -> new SpringIntegrationContender(ports.get(0), false, ttl);
			case "spring-integration-pubsub" -> new SpringIntegrationContender(ports.get(0), true, ttl);
			case "shedlock" -> new ShedLockContender(ports.get(0));
			default -> throw new IllegalArgumentException("Unknown contender: " + name);
		};
	}

}
