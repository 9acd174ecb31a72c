/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.faultinjection;

import java.nio.file.Path;
import java.security.KeyStore;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;

import io.github.redlock.LockHandle;
import io.github.redlock.LockOptions;
import io.github.redlock.RedlockException;
import io.github.redlock.autoconfigure.TestConnections;
import io.github.redlock.internal.client.DefaultRedlock;
import io.github.redlock.internal.redis.RedisLockNodes;
import io.github.redlock.support.RedisServer;
import io.github.redlock.support.TestClients;
import io.github.redlock.support.TlsServers;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import redis.clients.jedis.Jedis;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Overflows the stack of a thread while the thread is acquiring or releasing a lock.
 * Other threads must not be affected.
 */
@Tag("long")
class StackOverflowIT {

	/**
	 * Options that enable automatic extension. A leaked lock then never expires, so the
	 * test can detect the leak.
	 */
	private static final LockOptions AUTO_EXTEND = LockOptions.builder().autoExtend(true).build();

	private static final int STACK_BYTES = 256 * 1024;

	private static final int CALLS = Integer.getInteger("fault.calls", 2000);

	private static final int CALLS_PER_MEASUREMENT = 50;

	private final List<RedisServer> servers = new ArrayList<>();

	private final RedisLockNodes nodes = TestConnections.nodes("redlock:");

	private DefaultRedlock redlock;

	private final AtomicInteger overflows = new AtomicInteger();

	private final AtomicInteger granted = new AtomicInteger();

	private final Queue<String> violations = new ConcurrentLinkedQueue<>();

	private void start(boolean encrypted, Path directory) throws Exception {
		TlsServers tls = new TlsServers(directory);
		KeyStore keyStore = tls.certificateFor("ip:127.0.0.1");
		for (int i = 0; i < 3; i++) {
			int tlsPort = TlsServers.freePort();
			RedisServer server = tls.startWithPlaintextPort(tlsPort, keyStore);
			this.servers.add(server);
			this.nodes.add(TestConnections.named("node" + i), TestConnections.to(encrypted ? tlsPort : server.port(),
					null, null, 0, encrypted ? TestConnections.trustBundle(keyStore) : null));
		}
		this.redlock = TestClients.builder().nodes(this.nodes.nodes()).assemble();
	}

	/** Run the action at the given stack depth. */
	private static int descend(int depth, Runnable action) {
		if (depth == 0) {
			action.run();
			return 0;
		}
		return descend(depth - 1, action) + 1;
	}

	private static int maxDepth() {
		int low = 0;
		int high = 1 << 16;
		while (low < high) {
			int middle = (low + high + 1) / 2;
			try {
				descend(middle, () -> {
				});
				low = middle;
			}
			catch (StackOverflowError ex) {
				high = middle - 1;
			}
		}
		return low;
	}

	private void lockNearStackLimit(long seed) {
		Random random = new Random(seed);
		int maxDepth = 0;
		for (int i = 0; i < CALLS; i++) {
			if (i % CALLS_PER_MEASUREMENT == 0) {
				// Measure the maximum stack depth again, because JIT compilation makes
				// stack frames smaller over time.
				maxDepth = maxDepth();
			}
			int depth = Math.max(0, maxDepth - random.nextInt(1000));
			try {
				descend(depth, () -> {
					Optional<LockHandle> lock = this.redlock.tryAcquire(List.of("overflowing" + random.nextInt(100)),
							AUTO_EXTEND.withTtl(Duration.ofSeconds(2)));
					lock.ifPresent(LockHandle::release);
				});
			}
			catch (StackOverflowError ex) {
				this.overflows.incrementAndGet();
			}
			catch (RedlockException ex) {
				// If a stack overflow interrupted an earlier release, the resource may
				// still be locked for a short time.
			}
		}
	}

	private void lockAndVerifyQuorum(int number, AtomicBoolean stop) {
		List<Jedis> connections = this.servers.stream().map(RedisServer::connect).toList();
		for (int i = 0; !stop.get(); i++) {
			String resource = "healthy" + number + "-" + i % 1000;
			try (LockHandle lock = this.redlock.acquire(resource, Duration.ofSeconds(20))) {
				long holding = connections.stream()
					.filter((jedis) -> lock.value().equals(jedis.get("redlock:" + resource)))
					.count();
				if (holding < 2) {
					this.violations.add(resource + " is held on " + holding + " of 3 nodes, valid: " + lock.isValid());
				}
				this.granted.incrementAndGet();
			}
			catch (RedlockException ex) {
				this.violations.add(resource + ": " + ex);
			}
		}
		connections.forEach(Jedis::close);
	}

	@ParameterizedTest(name = "encrypted: {0}")
	@ValueSource(booleans = { false, true })
	@Timeout(300)
	void stackOverflowDoesNotAffectOtherCallers(boolean encrypted, @TempDir Path directory) throws Exception {
		start(encrypted, directory);
		AtomicBoolean stop = new AtomicBoolean();
		List<Thread> healthy = new ArrayList<>();
		for (int i = 0; i < 4; i++) {
			int number = i;
			healthy.add(started(new Thread(() -> lockAndVerifyQuorum(number, stop), "healthy" + i)));
		}
		List<Thread> overflowing = new ArrayList<>();
		for (int i = 0; i < 2; i++) {
			int seed = i;
			overflowing.add(started(new Thread(null, () -> lockNearStackLimit(seed), "overflowing" + i, STACK_BYTES)));
		}
		for (Thread thread : overflowing) {
			thread.join();
		}
		int before = this.granted.get();
		assertThat(before).as("locks granted to healthy callers").isPositive();
		assertThat(this.overflows).as("overflows").hasPositiveValue();
		org.awaitility.Awaitility.await()
			.atMost(20, TimeUnit.SECONDS)
			.untilAsserted(() -> assertThat(this.granted).as("locks granted after the overflows")
				.hasValueGreaterThan(before + 100));
		stop.set(true);
		for (Thread thread : healthy) {
			thread.join();
		}
		assertThat(this.violations).isEmpty();
		assertThat(this.redlock.active().whenIdle().toCompletableFuture()).succeedsWithin(Duration.ofSeconds(20));
		this.redlock.close();
		this.nodes.close();
		this.servers.forEach(RedisServer::close);
	}

	private static Thread started(Thread thread) {
		thread.setDaemon(true);
		thread.start();
		return thread;
	}

}
