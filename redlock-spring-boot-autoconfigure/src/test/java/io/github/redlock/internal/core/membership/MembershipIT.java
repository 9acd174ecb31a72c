/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.core.membership;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.stream.IntStream;

import io.github.redlock.LockHandle;
import io.github.redlock.LockNotAcquiredException;
import io.github.redlock.LockOptions;
import io.github.redlock.RedlockConfigurationException;
import io.github.redlock.RedlockStatus.MembershipStatus;
import io.github.redlock.autoconfigure.RedlockAutoConfiguration;
import io.github.redlock.autoconfigure.TestConnections;
import io.github.redlock.event.NodeListConflictEvent;
import io.github.redlock.internal.client.DefaultRedlock;
import io.github.redlock.internal.client.DefaultRedlockBuilder;
import io.github.redlock.internal.redis.RedisLockNodes;
import io.github.redlock.support.RedisServers;
import io.github.redlock.support.TestClients;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import redis.clients.jedis.Jedis;

import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Integration tests for clients with different node lists, using real Redis servers. The
 * heartbeat period is shortened to keep the tests fast, except for the startup check,
 * whose time limits derive from it.
 */
@Tag("long")
class MembershipIT {

	private static final Duration PERIOD = Duration.ofMillis(500);

	private static final Duration TTL = Duration.ofSeconds(1);

	private static final LockOptions WAITING = LockOptions.builder().waitTime(Duration.ofSeconds(5)).build();

	private final List<AutoCloseable> opened = new CopyOnWriteArrayList<>();

	private final RedisServers servers = new RedisServers(6);

	private final List<String> conflicts = new CopyOnWriteArrayList<>();

	@AfterEach
	void close() throws Exception {
		for (AutoCloseable closeable : this.opened) {
			closeable.close();
		}
		this.servers.close();
	}

	private DefaultRedlock client(Integer... servers) {
		return client((builder) -> {
		}, servers);
	}

	private DefaultRedlock client(Consumer<DefaultRedlockBuilder> customizer, Integer... servers) {
		return client(nodes("redlock:", "s", 0, servers), customizer);
	}

	private DefaultRedlock client(RedisLockNodes nodes) {
		return client(nodes, (builder) -> {
		});
	}

	private RedisLockNodes nodes(String keyPrefix, String name, int database, Integer... servers) {
		RedisLockNodes nodes = TestConnections.nodes(keyPrefix);
		for (int i : servers) {
			nodes.add(TestConnections.named(name + i),
					TestConnections.to(this.servers.server(i - 1).port(), null, null, database, null));
		}
		return nodes;
	}

	private DefaultRedlock client(RedisLockNodes nodes, Consumer<DefaultRedlockBuilder> customizer) {
		DefaultRedlockBuilder builder = TestClients.builder()
			.nodes(nodes.nodes())
			.name("redlock")
			.membershipPeriod(PERIOD)
			.listener((event) -> {
				if (event instanceof NodeListConflictEvent conflict) {
					this.conflicts.add(conflict.description());
				}
			});
		customizer.accept(builder);
		DefaultRedlock redlock = builder.assemble();
		this.opened.add(redlock);
		this.opened.add(nodes);
		return redlock;
	}

	private static MembershipStatus membership(DefaultRedlock redlock) {
		return redlock.statusOfNodes().membership();
	}

	private static void awaitChangeComplete(DefaultRedlock redlock) {
		Awaitility.await()
			.atMost(Duration.ofSeconds(30))
			.untilAsserted(() -> assertThat(membership(redlock).changeBlockedBy()).isEmpty());
	}

	/**
	 * An application that acquires locks continuously, even while its node list changes.
	 */
	private final class Application {

		private final AtomicReference<DefaultRedlock> redlock = new AtomicReference<>();

		private final List<Thread> threads;

		private volatile boolean stopped;

		private Application(ProtectedResource protectedResource, Integer... servers) {
			this.redlock.set(client(servers));
			this.threads = IntStream.range(0, 3).mapToObj((i) -> new Thread(() -> {
				while (!this.stopped) {
					protectedResource.use(this.redlock.get(), "order" + i % 2);
				}
			})).toList();
			this.threads.forEach(Thread::start);
		}

		/**
		 * Simulate a rolling restart by starting the new instance before stopping the old
		 * instance.
		 */
		private void restart(Integer... servers) {
			DefaultRedlock old = this.redlock.getAndSet(client(servers));
			old.active().whenIdle().toCompletableFuture().join();
			old.close();
		}

		private void stop() {
			this.stopped = true;
			this.threads.forEach(MembershipIT::join);
		}

	}

	/**
	 * A resource that is protected by the lock. The resource records a violation if two
	 * holders use it at the same time or if a fencing token does not increase.
	 */
	private static final class ProtectedResource {

		private final Map<String, AtomicInteger> holders = new ConcurrentHashMap<>();

		private final Map<String, AtomicLong> tokens = new ConcurrentHashMap<>();

		private final List<String> violations = new CopyOnWriteArrayList<>();

		private final AtomicInteger uses = new AtomicInteger();

		private final AtomicLong longestWaitNanos = new AtomicLong();

		private void use(DefaultRedlock redlock, String resource) {
			long start = System.nanoTime();
			try (LockHandle lock = redlock.acquire(resource, WAITING.withTtl(TTL))) {
				this.longestWaitNanos.accumulateAndGet(System.nanoTime() - start, Math::max);
				AtomicInteger holders = this.holders.computeIfAbsent(resource, (first) -> new AtomicInteger());
				if (holders.incrementAndGet() > 1 && lock.isValid()) {
					this.violations.add("two concurrent holders: " + lock.attempts());
				}
				long before = this.tokens.computeIfAbsent(resource, (first) -> new AtomicLong())
					.getAndSet(lock.fencingToken());
				if (before >= lock.fencingToken()) {
					this.violations.add("fencing token did not increase: " + lock.fencingToken() + " after " + before);
				}
				this.uses.incrementAndGet();
				holders.decrementAndGet();
			}
			catch (LockNotAcquiredException | IllegalStateException ex) {
				if (!String.valueOf(ex.getMessage()).contains("is closed")) {
					this.violations.add(ex.toString());
				}
			}
		}

	}

	private static void join(Thread thread) {
		try {
			thread.join();
		}
		catch (InterruptedException ex) {
			Thread.currentThread().interrupt();
		}
	}

	private void applyNodeListsUnderLoad(Integer[][] lists) {
		ProtectedResource protectedResource = new ProtectedResource();
		Application first = new Application(protectedResource, 1, 2, 3);
		Application second = new Application(protectedResource, 1, 2, 3);
		try {
			awaitChangeComplete(first.redlock.get());
			for (Integer[] list : lists) {
				first.restart(list);
				second.restart(list);
				awaitChangeComplete(first.redlock.get());
				assertThat(protectedResource.violations).as("violations with node list %s", List.of(list)).isEmpty();
			}
		}
		finally {
			first.stop();
			second.stop();
		}
		assertThat(protectedResource.uses).hasValueGreaterThan(100 * lists.length);
		assertThat(protectedResource.longestWaitNanos.get()).as("the longest wait")
			.isLessThan(TimeUnit.SECONDS.toNanos(1));
		assertThat(this.conflicts).isEmpty();
	}

	@Test
	void replacesOneNodeUnderLoad() {
		applyNodeListsUnderLoad(new Integer[][] { { 1, 2, 3, 4 }, { 1, 2, 4 } });
	}

	@Test
	void replacesAllNodesTwiceUnderLoad() {
		applyNodeListsUnderLoad(
				new Integer[][] { { 1, 2, 3, 4 }, { 2, 3, 4 }, { 2, 3, 4, 5 }, { 3, 4, 5 }, { 3, 4, 5, 6 }, { 4, 5, 6 },
						{ 3, 4, 5, 6 }, { 3, 4, 5 }, { 2, 3, 4, 5 }, { 2, 3, 4 }, { 1, 2, 3, 4 }, { 1, 2, 3 } });
	}

	@Test
	void incompatibleAddressesFailStartupEvenWithEqualNodeNames() {
		application(1, 2, 3).run((running) -> {
			application(1, 2, 4).run((wrong) -> assertThat(wrong.getStartupFailure()).rootCause()
				.isInstanceOf(RedlockConfigurationException.class)
				.hasMessageContaining("is incompatible with"));
			assertThat(membership(running.getBean(DefaultRedlock.class)).conflict()).isEmpty();
			application(1, 2, 4).withPropertyValues("redlock.on-conflicting-nodes=warn")
				.run((warned) -> assertThat(warned).hasNotFailed());
		});
	}

	private ApplicationContextRunner application(int... servers) {
		ApplicationContextRunner runner = new ApplicationContextRunner()
			.withConfiguration(AutoConfigurations.of(RedlockAutoConfiguration.class));
		for (int i = 0; i < servers.length; i++) {
			runner = runner.withPropertyValues("redlock.nodes[" + i + "].name=n" + i,
					"redlock.nodes[" + i + "].url=redis://127.0.0.1:" + this.servers.server(servers[i] - 1).port());
		}
		return runner;
	}

	@Test
	void reportsConflictWhenQuorumsDoNotOverlap() {
		for (Integer[][] lists : new Integer[][][] { { { 1, 2, 3 }, { 1, 2, 4 } }, { { 1 }, { 1, 2, 3 } },
				{ { 1, 2, 3 }, { 1, 2, 3, 4, 5 } } }) {
			this.conflicts.clear();
			DefaultRedlock one = client(lists[0]);
			DefaultRedlock other = client(lists[1]);
			other.acquire("a", TTL).release();
			Awaitility.await()
				.until(() -> membership(one).conflict().isPresent() && membership(other).conflict().isPresent());
			// After a late reply, an instance confirms and reports the conflict again.
			Awaitility.await().until(() -> this.conflicts.size() >= 2);
			assertThat(one.status().availableNodes()).isEqualTo(lists[0].length);
			one.close();
			Awaitility.await().until(() -> membership(other).conflict().isEmpty());
			other.close();
			this.servers.flushAll();
		}
	}

	/**
	 * Fencing counters need to be copied only when the node list changes. The first node
	 * list of a deployment must therefore not trigger a scan of thousands of counters.
	 */
	@Test
	void doesNotCopyFencingCountersForInitialNodeList() {
		DefaultRedlock redlock = client(1, 2, 3);
		awaitChangeComplete(redlock);
		redlock.acquire("a", TTL).release();
		awaitChangeComplete(client(1, 2, 3));
		try (Jedis jedis = this.servers.server(0).connect()) {
			String calls = jedis.info("commandstats")
				.lines()
				.filter((line) -> line.startsWith("cmdstat_evalsha"))
				.findFirst()
				.orElse("");
			assertThat(calls).matches("cmdstat_evalsha:calls=\\d{1,3},.*");
		}
	}

	/**
	 * A node list conflict must not be reported when a server is restarted or flushed,
	 * when a client shuts down, or when clients use different key prefixes or databases.
	 */
	@Test
	void reportsNoConflictDuringNormalOperation() {
		DefaultRedlock one = client(1, 2, 3);
		DefaultRedlock same = client(nodes("redlock:", "server", 0, 3, 2, 1));
		client(nodes("redlock:other:", "s", 0, 1, 4, 5));
		client(nodes("redlock:", "s", 1, 2, 4, 5));
		awaitChangeComplete(one);
		client(1, 2).close();
		this.servers.server(0).kill();
		this.servers.server(0).start();
		client(1, 2, 3).acquire("b", TTL).release();
		this.servers.flushAll();
		List<DefaultRedlock> clients = List.of(one, same, client(1, 2, 3));
		Awaitility.await().during(PERIOD.multipliedBy(8)).atMost(Duration.ofSeconds(20)).untilAsserted(() -> {
			clients.forEach((client) -> client.acquire("a", TTL).release());
			assertThat(this.conflicts).isEmpty();
		});
		awaitChangeComplete(one);
	}

	@Test
	void restoresFencingCountersOnNodeThatLostItsData() {
		DefaultRedlock redlock = client(1, 2, 3);
		awaitChangeComplete(redlock);
		long token;
		try (LockHandle lock = redlock.acquire("a", TTL)) {
			token = lock.fencingToken();
		}
		try (Jedis jedis = this.servers.server(0).connect()) {
			String counterKey = jedis.keys("redlock:fence:{*}").iterator().next();
			jedis.flushAll();
			Awaitility.await()
				.atMost(Duration.ofSeconds(20))
				.untilAsserted(() -> assertThat(jedis.zscore(counterKey, "t")).isEqualTo(token));
		}
	}

}
