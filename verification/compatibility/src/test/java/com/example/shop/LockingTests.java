/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package com.example.shop;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

import com.example.shop.Shops.Driver;
import io.github.redlock.LockHandle;
import io.github.redlock.LockOptions;
import io.github.redlock.Redlock;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import org.springframework.context.ConfigurableApplicationContext;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * Tests two application instances that use the same Redis servers.
 */
class LockingTests {

	private static final Duration TTL = Duration.ofSeconds(20);

	private final Shops shops = new Shops();

	@TempDir
	private Path directory;

	static Stream<Driver> drivers() {
		return Shops.hasLettuce() ? Stream.of(Driver.values()) : Stream.of(Driver.DEFAULT);
	}

	static Stream<String> clientTypes() {
		return Shops.hasLettuce() ? Stream.of("jedis", "lettuce") : Stream.of();
	}

	@AfterEach
	void close() throws Exception {
		this.shops.close();
	}

	@ParameterizedTest
	@MethodSource("drivers")
	void locksOverPlaintextConnections(Driver driver) throws Exception {
		this.shops.onServers(driver);
		assertMutualExclusion(3);
	}

	@ParameterizedTest
	@MethodSource("drivers")
	void locksOverTlsConnections(Driver driver) throws Exception {
		this.shops.onTlsServers(driver, this.directory);
		assertMutualExclusion(3);
	}

	@ParameterizedTest(allowZeroInvocations = true)
	@MethodSource("clientTypes")
	void locksOverApplicationConnection(String clientType) throws Exception {
		this.shops.onApplicationConnection(clientType);
		assertMutualExclusion(1);
	}

	/**
	 * The retry delay exceeds the wait time, so only a notification can wake the waiter.
	 */
	@Test
	void waiterIsNotifiedWhenLockIsReleased() throws Exception {
		this.shops.onServers(Driver.DEFAULT).with("redlock.retry.delay=1m", "redlock.retry.jitter=0s");
		Redlock holder = this.shops.start().getBean(Redlock.class);
		Redlock waiter = this.shops.start().getBean(Redlock.class);
		LockHandle held = holder.acquire("a", TTL);
		CompletableFuture<LockHandle> waiting = waiter.acquireAsync(List.of("a"),
				LockOptions.builder().ttl(TTL).waitTime(Duration.ofSeconds(40)).build());
		await().atMost(Duration.ofSeconds(20)).until(() -> subscribers() > 0);
		held.release();
		assertThat(waiting.get(20, TimeUnit.SECONDS).release()).isTrue();
	}

	private long subscribers() {
		return this.shops.subscribers("redlock:waiters:*");
	}

	private void assertMutualExclusion(int nodes) throws Exception {
		ConfigurableApplicationContext first = this.shops.start();
		ConfigurableApplicationContext second = this.shops.start();
		assertAnnotatedMethodExcludesOtherInstance(first.getBean(Stock.class), second, nodes);
		assertLockCanBeExtendedAndReleased(first.getBean(Redlock.class), second.getBean(Redlock.class));
		assertLockIsHeldUntilFutureCompletes(first.getBean(Stock.class), second.getBean(Stock.class));
		assertNoLostUpdates(first.getBean(Stock.class), second.getBean(Stock.class));
	}

	private static void assertAnnotatedMethodExcludesOtherInstance(Stock stock, ConfigurableApplicationContext other,
			int nodes) throws Exception {
		CountDownLatch inside = new CountDownLatch(1);
		CountDownLatch end = new CountDownLatch(1);
		CompletableFuture<String> holder = CompletableFuture.supplyAsync(() -> stock.take("a", () -> {
			inside.countDown();
			awaitLatch(end);
			return "taken";
		}));
		awaitLatch(inside);
		assertThat(other.getBean(Stock.class).reserve("a")).isEqualTo("held by another caller");
		assertThat(other.getBean(Redlock.class).status().nodes()).hasSize(nodes);
		await().atMost(TTL).until(() -> other.getBean(Redlock.class).inspect("stock:a").isPresent());
		end.countDown();
		assertThat(holder.get(20, TimeUnit.SECONDS)).isEqualTo("taken");
		assertThat(other.getBean(Stock.class).reserve("a")).isEqualTo("reserved");
	}

	private static void assertLockCanBeExtendedAndReleased(Redlock redlock, Redlock other) {
		LockHandle lock = redlock.acquire("b", TTL);
		assertThat(other.tryAcquire("b", LockOptions.defaults().withTtl(TTL))).isEmpty();
		assertThat(lock.extend(TTL.multipliedBy(2)).remainingValidity()).isGreaterThan(TTL);
		assertThat(lock.release()).isTrue();
		LockHandle next = await().atMost(TTL).until(() -> other.tryAcquire("b", LockOptions.defaults().withTtl(TTL)), Optional::isPresent).get();
		assertThat(next.fencingToken()).isGreaterThan(lock.fencingToken());
		assertThat(next.release()).isTrue();
	}

	private static void assertLockIsHeldUntilFutureCompletes(Stock stock, Stock other) throws Exception {
		CompletableFuture<String> delivery = new CompletableFuture<>();
		CompletableFuture<String> order = stock.order("c", delivery);
		await().atMost(TTL).until(() -> other.reserve("c").startsWith("held"));
		delivery.complete("delivered");
		assertThat(order.get(20, TimeUnit.SECONDS)).isEqualTo("delivered");
		await().atMost(TTL).until(() -> other.reserve("c").equals("reserved"));
	}

	private static void assertNoLostUpdates(Stock... stocks) throws Exception {
		int[] count = new int[1];
		List<CompletableFuture<Void>> workers = new ArrayList<>();
		for (Stock stock : stocks) {
			for (int worker = 0; worker < 2; worker++) {
				workers.add(CompletableFuture.runAsync(() -> {
					for (int i = 0; i < 25; i++) {
						stock.take("d", () -> count[0]++);
					}
				}));
			}
		}
		CompletableFuture.allOf(workers.toArray(CompletableFuture[]::new)).get(2, TimeUnit.MINUTES);
		assertThat(count[0]).isEqualTo(100);
	}

	private static void awaitLatch(CountDownLatch latch) {
		try {
			assertThat(latch.await(20, TimeUnit.SECONDS)).isTrue();
		}
		catch (InterruptedException ex) {
			throw new IllegalStateException(ex);
		}
	}

}
