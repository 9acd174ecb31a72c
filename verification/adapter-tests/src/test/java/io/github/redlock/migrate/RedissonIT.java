/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.migrate;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;
import java.util.function.Consumer;

import io.github.redlock.CurrentLock;
import io.github.redlock.LockHandle;
import io.github.redlock.Redlock;
import io.github.redlock.RedlockConfigurationException;
import io.github.redlock.support.RedisServer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.redisson.Redisson;
import org.redisson.api.RLock;
import org.redisson.api.RedissonClient;
import org.redisson.config.Config;
import org.redisson.spring.data.connection.RedissonConnectionFactory;

import org.springframework.batch.infrastructure.support.transaction.ResourcelessTransactionManager;
import org.springframework.transaction.support.TransactionTemplate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.awaitility.Awaitility.await;

/** Verifies the steps and claims of the Redisson migration guide. */
@Tag("long")
class RedissonIT extends AbstractMigrationIT {

	private static RedisServer server;

	@BeforeAll
	static void startRedisson() {
		server = new RedisServer().permit("+@all", "~*", "&*");
	}

	@AfterAll
	static void stopRedisson() {
		server.close();
	}

	private static RedissonClient redisson() {
		return redisson(server, (config) -> {
		});
	}

	static RedissonClient redisson(RedisServer server, Consumer<Config> customizer) {
		Config config = new Config();
		customizer.accept(config);
		config.useSingleServer().setAddress("redis://127.0.0.1:" + server.port()).setConnectionMinimumIdleSize(1);
		return Redisson.create(config);
	}

	/**
	 * Covers both steps of a rolling migration. First, instances that use the old lock
	 * run alongside instances that acquire both locks. Then, instances that acquire both
	 * locks run alongside instances that use only the new lock.
	 */
	@Test
	void preservesMutualExclusionDuringRollingMigration() throws Exception {
		RedissonClient redisson = redisson();
		try {
			Lock both = new BothLocks(redisson.getLock("a"), instance().getLock("a"));
			assertMutualExclusion(redisson.getLock("a"), both);
			assertMutualExclusion(instance().getLock("a"), both);
		}
		finally {
			redisson.shutdown();
		}
	}

	@Test
	void combinedLockAcquiresBothLocksOrNeither() throws Exception {
		RedissonClient redisson = redisson();
		try {
			RLock old = redisson.getLock("b");
			Redlock redlock = instance();
			Lock both = new BothLocks(old, redlock.getLock("b"));
			LockHandle otherHolder = instance().acquire("b", Duration.ofSeconds(30));
			assertThat(both.tryLock()).isFalse();
			assertThat(both.tryLock(10, TimeUnit.MILLISECONDS)).isFalse();
			assertThat(old.isLocked()).isFalse();
			otherHolder.release();
			both.lockInterruptibly();
			assertThat(old.isLocked()).isTrue();
			assertThat(CurrentLock.get().resources()).containsExactly("b");
			both.unlock();
			assertThat(old.isLocked()).isFalse();
			assertThat(CurrentLock.find()).isEmpty();
		}
		finally {
			redisson.shutdown();
		}
	}

	@Test
	void combinedLockDoesNotDeadlockInTransactionThatLocksTwice() {
		RedissonClient redisson = redisson();
		try {
			Redlock redlock = instance();
			Lock both = new BothLocks(redisson.getLock("d"), redlock.getLock("d"));
			CompletableFuture<Void> other = new TransactionTemplate(new ResourcelessTransactionManager())
				.execute((status) -> {
					Shop.locked(both, Thread::yield);
					CompletableFuture<Void> waiter = CompletableFuture.runAsync(() -> Shop.locked(both, Thread::yield));
					await().until(() -> redlock.inspect("d").orElseThrow().waiters() > 0);
					assertThat(both.tryLock()).isTrue();
					both.unlock();
					return waiter;
				});
			assertThat(other).succeedsWithin(Duration.ofSeconds(20));
		}
		finally {
			redisson.shutdown();
		}
	}

	/** Verifies the behavior that the migration guide describes for Redisson. */
	@Test
	void redissonUnlockThrowsWhenLockWasLost() {
		RedissonClient redisson = redisson();
		try {
			RLock lock = redisson.getLock("c");
			lock.lock();
			redisson.getKeys().delete("c");
			assertThatExceptionOfType(IllegalMonitorStateException.class).isThrownBy(lock::unlock);
		}
		finally {
			redisson.shutdown();
		}
	}

	@Test
	void applicationBehavesTheSameAfterMigration() {
		RedissonClient redisson = redisson();
		try (Redlock first = onSameServer(); Redlock second = onSameServer()) {
			verify(new RedissonShop(redisson), new RedissonShop(redisson));
			verify(new RedlockShop(first), new RedlockShop(second));
		}
		finally {
			redisson.shutdown();
		}
	}

	@Test
	void refusesConnectionFactoryOfRedisson() {
		RedissonClient redisson = redisson();
		try {
			assertThatExceptionOfType(RedlockConfigurationException.class)
				.isThrownBy(() -> Redlock.builder().node("redisson", new RedissonConnectionFactory(redisson)))
				.withMessageContaining("RedissonConnectionFactory");
		}
		finally {
			redisson.shutdown();
		}
	}

	private static void verify(Shop shop, Shop other) {
		List<String> steps = new CopyOnWriteArrayList<>();
		assertWaits(shop::pay, other::pay);
		assertWaits(shop::ship, other::ship);
		assertWaits(shop::browse, other::reprice);
		assertWaits(shop::reprice, other::browse);
		assertWaits((work) -> shop.callPartner(() -> other.callPartner(work)), other::callPartner);
		shop.pay(() -> shop.pay(() -> steps.add("reentered")));
		shop.browse(() -> CompletableFuture.runAsync(() -> other.browse(() -> steps.add("shared"))).join());
		boolean exported = exportUninterrupted(shop, () -> steps.add("second export "
				+ CompletableFuture.supplyAsync(() -> exportUninterrupted(other, steps::clear)).join()));
		assertThat(exported).isTrue();
		assertThat(steps).containsExactly("reentered", "shared", "second export false");
	}

	/** Verify that the second operation starts only after the first one has ended. */
	private static void assertWaits(Consumer<Runnable> first, Consumer<Runnable> second) {
		CompletableFuture<Boolean> entered = new CompletableFuture<>();
		first.accept(() -> {
			new Thread(() -> second.accept(() -> entered.complete(true))).start();
			await().during(Duration.ofMillis(200)).until(() -> !entered.isDone());
		});
		assertThat(entered).succeedsWithin(Duration.ofSeconds(20));
	}

	private static Redlock onSameServer() {
		return Redlock.builder().node("redis://127.0.0.1:" + server.port()).build();
	}

	private static boolean exportUninterrupted(Shop shop, Runnable work) {
		try {
			return shop.export(work);
		}
		catch (InterruptedException ex) {
			throw new IllegalStateException(ex);
		}
	}

}
