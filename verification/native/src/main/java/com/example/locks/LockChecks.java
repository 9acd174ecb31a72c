/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package com.example.locks;

import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReadWriteLock;

import io.github.redlock.CurrentLock;
import io.github.redlock.DistributedSemaphore;
import io.github.redlock.LockHandle;
import io.github.redlock.LockOptions;
import io.github.redlock.Redlock;
import io.github.redlock.annotation.DistributedLock;
import io.github.redlock.event.LockAcquiredEvent;
import io.github.redlock.event.LockLostEvent;
import io.github.redlock.event.RedlockEvent;
import io.micrometer.core.instrument.MeterRegistry;
import redis.clients.jedis.Jedis;

import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.health.actuate.endpoint.HealthEndpoint;
import org.springframework.context.ApplicationContext;
import org.springframework.context.event.EventListener;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.stereotype.Component;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.support.TransactionTemplate;

/** Checks each kind of lock, transactions, fencing and monitoring. */
@Component
class LockChecks extends Checks {

	private final Set<Class<?>> events = ConcurrentHashMap.newKeySet();

	@Autowired
	private ApplicationContext context;

	@Autowired
	private Redlock redlock;

	@Autowired
	private Work work;

	@Autowired
	private Counter counter;

	@Autowired
	private TransactionTemplate transactions;

	@Value("${redis.ports:}")
	private List<Integer> ports;

	@EventListener
	void on(RedlockEvent event) {
		this.events.add(event.getClass());
	}

	@Override
	void run() {
		returns("programmatic lock", "a", () -> this.redlock.using("a", (lock) -> held()));
		returns("asynchronous lock", true, () -> this.redlock.acquireAsync("b").get().releaseAsync().get());
		returns("method with a future", "future", () -> this.work.future().get());
		returns("inspection", 1, () -> this.redlock.using("inspected",
				(lock) -> this.redlock.findLocks("inspected", 10).size()));
		returns("readers exclude only a writer", "true false", this::readAndWrite);
		returns("semaphore", false, this::acquireThirdPermit);
		returns("release notifies a waiter", true, this::notifyWaiter);
		returns("renewal", true, this.work::outlastTtl);
		fails("lost lock", "LockLostException", () -> this.work.locked(this::loseKeys));
		returns("transaction is fenced", 1, this.work::countOwnFencingRows);
		fails("former holder is rejected", "LockLostException", this::writeAsFormerHolder);
		returns("write of the former holder is absent", 1, this.counter::get);
		returns("lock is kept until the commit", true, () -> this.transactions.execute((status) -> {
			this.redlock.using("kept", (lock) -> 1);
			return this.redlock.inspect("kept").isPresent();
		}));
		returns("events", true, () -> this.events.containsAll(List.of(LockAcquiredEvent.class, LockLostEvent.class)));
		returns("metrics", true, () -> this.context.getBean(MeterRegistry.class).get("redlock.hold").timer() != null);
		returns("health", "UP", () -> this.context.getBean(HealthEndpoint.class).healthForPath("redlock").getStatus());
	}

	private String readAndWrite() throws Exception {
		ReadWriteLock lock = this.redlock.getReadWriteLock("catalog");
		lock.readLock().lock();
		try {
			return asOtherCaller(() -> {
				boolean read = lock.readLock().tryLock();
				lock.readLock().unlock();
				return read + " " + lock.writeLock().tryLock();
			});
		}
		finally {
			lock.readLock().unlock();
		}
	}

	private boolean acquireThirdPermit() {
		DistributedSemaphore permits = this.redlock.getSemaphore("partner", 2);
		try (LockHandle first = permits.acquire(); LockHandle second = permits.acquire()) {
			return permits.tryAcquire().isPresent();
		}
	}

	/** The waiter polls so rarely that only a notification can wake it in time. */
	private boolean notifyWaiter() throws Exception {
		LockHandle first = this.redlock.acquire("busy");
		CompletableFuture<LockHandle> waiter = this.redlock.acquireAsync("busy",
				LockOptions.builder().waitTime(Duration.ofMinutes(1)).retryDelay(Duration.ofSeconds(30)).build());
		try (Jedis server = new Jedis("localhost", this.ports.get(0))) {
			while (server.pubsubChannels().isEmpty() && !waiter.isDone()) {
				Thread.sleep(10);
			}
		}
		first.release();
		return waiter.get(4, TimeUnit.SECONDS).release();
	}

	private Object writeAsFormerHolder() throws Exception {
		return this.redlock.usingChecked("account", (lock) -> {
			loseKeys();
			asOtherCaller(() -> this.redlock.using("account", (next) -> write(1)));
			return write(2);
		});
	}

	private long write(long value) {
		this.transactions.executeWithoutResult((status) -> this.counter.set(value));
		return value;
	}

	private String loseKeys() {
		for (int port : this.ports) {
			try (Jedis server = new Jedis("localhost", port)) {
				server.flushAll();
			}
		}
		return "lost";
	}

	@Component
	static class Work {

		@Autowired
		private JdbcTemplate jdbc;

		@DistributedLock(name = "future")
		public CompletableFuture<String> future() {
			return CompletableFuture.completedFuture(held());
		}

		@DistributedLock(name = "renewed", ttlString = "5s")
		public boolean outlastTtl() throws InterruptedException {
			Thread.sleep(Duration.ofSeconds(6));
			return CurrentLock.get().isValid();
		}

		@DistributedLock(name = "work")
		public Object locked(Callable<?> action) throws Exception {
			return action.call();
		}

		@DistributedLock(name = "fenced")
		@Transactional
		public long countOwnFencingRows() {
			return this.jdbc.queryForObject("SELECT count(*) FROM redlock_fence WHERE token = ?", Long.class,
					CurrentLock.get().fencingToken());
		}

	}

}
