/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.migrate;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;

import io.github.redlock.autoconfigure.TestConnections;
import io.github.redlock.internal.client.DefaultRedlock;
import io.github.redlock.internal.client.DefaultRedlockBuilder;
import io.github.redlock.internal.redis.RedisLockNodes;
import io.github.redlock.support.RedisServer;
import io.github.redlock.support.RedisServers;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Base class for tests that run several application instances against three Redis
 * servers.
 */
abstract class AbstractMigrationIT {

	private static final List<AutoCloseable> opened = new ArrayList<>();

	private static final int ROUNDS = 100;

	protected static RedisServers servers;

	/**
	 * This counter is deliberately neither volatile nor atomic, so that overlapping lock
	 * holders would lose updates.
	 */
	private static int counter;

	@BeforeAll
	static void startServers() {
		servers = new RedisServers(3);
	}

	/** Create a standalone client that represents one application instance. */
	protected static DefaultRedlock instance() {
		List<Integer> ports = servers.servers().stream().map(RedisServer::port).toList();
		Duration ttl = Duration.ofSeconds(3);
		RedisLockNodes nodes = TestConnections.nodes("redlock:");
		for (int port : ports) {
			nodes.add(TestConnections.named("node-" + port), TestConnections.to(port));
		}
		DefaultRedlock redlock = new DefaultRedlockBuilder().owner("")
			.closeTimeout(Duration.ZERO)
			.nodes(nodes.nodes())
			.ttl(ttl)
			.assemble();
		redlock.acquire("warm-up").close();
		opened.add(redlock);
		opened.add(nodes);
		return redlock;
	}

	/**
	 * Increment the counter from two threads per lock and verify that no update is lost.
	 */
	protected static void assertMutualExclusion(Lock first, Lock second) throws Exception {
		counter = 0;
		ExecutorService threads = Executors.newFixedThreadPool(4);
		try {
			List<Future<?>> futures = new ArrayList<>();
			for (Lock lock : List.of(first, second, first, second)) {
				futures.add(threads.submit(() -> count(lock)));
			}
			for (Future<?> future : futures) {
				future.get(60, TimeUnit.SECONDS);
			}
		}
		finally {
			threads.shutdownNow();
		}
		assertThat(counter).isEqualTo(4 * ROUNDS);
	}

	private static void count(Lock lock) {
		for (int i = 0; i < ROUNDS; i++) {
			lock.lock();
			try {
				int read = counter;
				Thread.yield();
				counter = read + 1;
			}
			finally {
				lock.unlock();
			}
		}
	}

	@AfterAll
	static void stopServers() throws Exception {
		for (AutoCloseable each : opened) {
			each.close();
		}
		opened.clear();
		servers.close();
	}

}
