/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.integration;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

import io.github.redlock.LockHandle;
import io.github.redlock.LockOptions;
import io.github.redlock.internal.client.DefaultRedlock;
import io.github.redlock.support.FakeCluster.Recorder;
import io.github.redlock.support.RedisServer;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.args.ClientType;
import redis.clients.jedis.params.ClientKillParams;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests the wait queue in Redis and the notification of waiters against real servers.
 */
@Timeout(value = 2, unit = TimeUnit.MINUTES)
class FairWaitingIT extends AbstractQuorumIT {

	private static final Duration TTL = Duration.ofSeconds(30);

	/**
	 * Options with a very long polling interval. With these options, a test times out
	 * unless the waiter receives a notification.
	 */
	private static final LockOptions RARE_POLL = LockOptions.builder()
		.waitTime(Duration.ofMinutes(10))
		.retryDelay(Duration.ofMinutes(5))
		.retryJitter(Duration.ZERO)
		.build();

	private long subscribers(int server) {
		try (Jedis jedis = this.servers.server(server).connect()) {
			return jedis.pubsubChannels("redlock:waiters:*").size();
		}
	}

	private void awaitSubscribers(int server, long subscribers) {
		Awaitility.await().atMost(Duration.ofSeconds(20)).until(() -> subscribers(server) == subscribers);
	}

	/**
	 * Start waiting for the lock, and return once the client has subscribed to
	 * notifications.
	 */
	private CompletableFuture<LockHandle> waitFor(DefaultRedlock redlock) {
		CompletableFuture<LockHandle> waiting = redlock.acquireAsync(List.of("a"), RARE_POLL.withTtl(TTL));
		awaitSubscribers(this.servers.servers().size() - 1, 1);
		return waiting;
	}

	private static <T> T within(CompletableFuture<T> future) throws Exception {
		return future.get(20, TimeUnit.SECONDS);
	}

	@Test
	void releaseWakesWaiterOfAnotherClient() throws Exception {
		start(3);
		LockHandle held = client().acquire("a", TTL);
		CompletableFuture<LockHandle> waiting = waitFor(client());
		assertThat(held.release()).isTrue();
		LockHandle lock = within(waiting);
		assertThat(lock.isValid()).isTrue();
		assertThat(lock.fencingToken()).isGreaterThan(held.fencingToken());
		assertThat(lock.release()).isTrue();
	}

	@Test
	void waiterIsNotifiedAfterForcedRelease() throws Exception {
		start(1);
		this.servers.holdAll("redlock:a", "theirs", Duration.ofMinutes(10).toMillis());
		CompletableFuture<LockHandle> waiting = waitFor(client());
		assertThat(client().forceRelease("a")).isTrue();
		assertThat(within(waiting).isValid()).isTrue();
	}

	@Test
	@Tag("long")
	void waiterAcquiresLockWhenMinimumHoldTimeEnds() throws Exception {
		start(3);
		LockOptions atLeast = LockOptions.builder().holdAtLeast(Duration.ofSeconds(2)).build();
		LockHandle held = client().acquire("a", atLeast.withTtl(TTL));
		CompletableFuture<LockHandle> waiting = waitFor(client());
		assertThat(held.release()).isTrue();
		assertThat(within(waiting).isValid()).isTrue();
	}

	@ParameterizedTest
	@ValueSource(booleans = { false, true })
	void clientsAreServedInOrderOfArrival(boolean denyTime) throws Exception {
		start(3);
		for (RedisServer server : this.servers.servers()) {
			try (Jedis jedis = server.connect()) {
				jedis.aclSetUser("default", denyTime ? "-time" : "+time");
			}
		}
		LockHandle held = client().acquire("a", TTL);
		List<Integer> order = new CopyOnWriteArrayList<>();
		List<CompletableFuture<Boolean>> all = new ArrayList<>();
		for (int i = 0; i < 5; i++) {
			int client = i;
			all.add(client().acquireAsync(List.of("a"), RARE_POLL.withTtl(TTL)).thenCompose((lock) -> {
				order.add(client);
				return lock.releaseAsync();
			}));
			awaitSubscribers(2, i + 1);
		}
		held.release();
		within(CompletableFuture.allOf(all.toArray(CompletableFuture<?>[]::new)));
		assertThat(order).containsExactly(0, 1, 2, 3, 4);
		try (Jedis jedis = this.servers.server(0).connect()) {
			Awaitility.await().until(() -> jedis.keys("redlock:lock-queue:*").isEmpty());
		}
	}

	@Test
	void subscribesOnFirstWaitAndUnsubscribesWhenPaused() throws Exception {
		start(1);
		DefaultRedlock redlock = client();
		redlock.acquire("a", TTL).close();
		try (Jedis jedis = this.servers.server(0).connect()) {
			assertThat(jedis.clientList(ClientType.PUBSUB)).isEmpty();
			LockHandle held = client().acquire("a", TTL);
			CompletableFuture<LockHandle> waiting = waitFor(redlock);
			held.release();
			within(waiting).release();
			redlock.pause();
			Awaitility.await()
				.atMost(Duration.ofSeconds(20))
				.until(() -> jedis.clientList(ClientType.PUBSUB).isEmpty());
		}
	}

	@Test
	void waiterIsNotifiedWhileOneNodeIsDown() throws Exception {
		start(3);
		Recorder recorder = new Recorder();
		DefaultRedlock holder = client((builder) -> builder.listener(recorder));
		DefaultRedlock waiter = client((builder) -> builder.listener(recorder));
		LockHandle held = holder.acquire("a", TTL);
		this.servers.server(2).kill();
		assertThat(holder.tryAcquire("a")).isEmpty();
		assertThat(waiter.tryAcquire("a")).isEmpty();
		Awaitility.await().until(() -> recorder.events("nodeDown").size() == 2);
		CompletableFuture<LockHandle> waiting = waiter.acquireAsync(List.of("a"), RARE_POLL.withTtl(TTL));
		awaitSubscribers(1, 1);
		held.release();
		assertThat(within(waiting).isValid()).isTrue();
	}

	@Test
	@Tag("long")
	void resubscribesAfterConnectionLoss() throws Exception {
		start(1);
		LockHandle held = client().acquire("a", TTL);
		CompletableFuture<LockHandle> waiting = waitFor(client());
		try (Jedis jedis = this.servers.server(0).connect()) {
			// Redis removes the subscription before it replies, so a later one is new.
			assertThat(jedis.clientKill(new ClientKillParams().type(ClientType.PUBSUB))).isOne();
		}
		awaitSubscribers(0, 1);
		held.release();
		assertThat(within(waiting).isValid()).isTrue();
	}

	@Test
	void pollsWhenPubSubIsDenied() throws Exception {
		start(1);
		try (Jedis jedis = this.servers.server(0).connect()) {
			jedis.aclSetUser("default", "-subscribe", "-publish");
		}
		LockHandle held = client().acquire("a", TTL);
		CompletableFuture<LockHandle> waiting = client().acquireAsync(List.of("a"),
				LockOptions.builder().ttl(TTL).waitTime(Duration.ofMinutes(1)).build());
		assertThat(held.release()).isTrue();
		assertThat(within(waiting).release()).isTrue();
	}

	@Test
	void onlyOneOfManyLocalWaitersPolls() throws Exception {
		start(1);
		LockHandle held = client().acquire("a", TTL);
		DefaultRedlock redlock = client();
		LockOptions options = LockOptions.builder()
			.autoExtend(true)
			.waitTime(Duration.ofMinutes(1))
			.retryDelay(Duration.ofMillis(50))
			.retryJitter(Duration.ofMillis(10))
			.build();
		List<CompletableFuture<Boolean>> all = new ArrayList<>();
		for (int i = 0; i < 50; i++) {
			all.add(redlock.acquireAsync(List.of("a"), options.withTtl(TTL)).thenCompose(LockHandle::releaseAsync));
		}
		awaitSubscribers(0, 1);
		try (Jedis jedis = this.servers.server(0).connect()) {
			long before = calls(jedis);
			long start = System.nanoTime();
			Awaitility.await().until(() -> calls(jedis) - before >= 8);
			// If only one waiter polls, consecutive polls are at least 40ms apart.
			assertThat(System.nanoTime() - start).as("duration of eight polls").isGreaterThan(120_000_000);
		}
		held.release();
		within(CompletableFuture.allOf(all.toArray(CompletableFuture<?>[]::new)));
	}

	private static long calls(Jedis jedis) {
		return jedis.info("commandstats")
			.lines()
			.filter((line) -> line.startsWith("cmdstat_evalsha:"))
			.mapToLong((line) -> Long.parseLong(line.replaceAll("[^=]*calls=(\\d+),.*", "$1")))
			.sum();
	}

	@Test
	void competingClientsBothMakeProgress() throws Exception {
		start(3);
		Map<DefaultRedlock, AtomicInteger> turns = new ConcurrentHashMap<>();
		AtomicInteger total = new AtomicInteger();
		AtomicInteger inside = new AtomicInteger();
		AtomicInteger violations = new AtomicInteger();
		LockOptions options = LockOptions.builder().autoExtend(true).waitTime(Duration.ofMinutes(1)).build();
		List<CompletableFuture<Void>> workers = new ArrayList<>();
		for (int i = 0; i < 2; i++) {
			DefaultRedlock redlock = client();
			turns.put(redlock, new AtomicInteger());
			for (int j = 0; j < 3; j++) {
				workers.add(CompletableFuture.runAsync(() -> {
					while (total.incrementAndGet() <= 2000) {
						LockHandle lock = redlock.acquire("a", options.withTtl(TTL));
						violations.addAndGet(inside.incrementAndGet() - 1);
						turns.get(redlock).incrementAndGet();
						inside.decrementAndGet();
						lock.release();
					}
				}, (task) -> new Thread(task).start()));
			}
		}
		CompletableFuture.allOf(workers.toArray(CompletableFuture<?>[]::new)).get(1, TimeUnit.MINUTES);
		assertThat(violations).hasValue(0);
		assertThat(turns.values()).allSatisfy((number) -> assertThat(number.get()).isGreaterThan(400));
	}

}
