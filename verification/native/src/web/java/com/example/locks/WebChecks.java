/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package com.example.locks;

import io.github.redlock.Redlock;
import io.github.redlock.annotation.DistributedLock;

import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.dao.OptimisticLockingFailureException;
import org.springframework.data.redis.connection.RedisStandaloneConfiguration;
import org.springframework.data.redis.connection.jedis.JedisConnectionFactory;
import org.springframework.data.redis.core.StringRedisTemplate;
import org.springframework.stereotype.Component;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.support.TransactionTemplate;

/** Checks JPA, Reactor, shared connection factories and a second node set. */
@Component
class WebChecks extends Checks {

	@Autowired
	private Redlock redlock;

	@Autowired
	private StringRedisTemplate redis;

	@Autowired
	private AccountRepository accounts;

	@Autowired
	private Counter counter;

	@Autowired
	private PlatformTransactionManager transactionManager;

	@Autowired
	private ReservationController reservations;

	@Autowired
	private Work work;

	@Value("${spring.data.redis.port:6379}")
	private int port;

	@Override
	void run() {
		returns("locks share the Lettuce factory", true, () -> isVisibleToApplication(this.redlock));
		returns("locks share a Jedis factory", true, this::shareJedisFactory);
		returns("second node set", "second", this.work::inSecondSet);
		returns("Mono", "seat:7", () -> this.reservations.reserve("7").block());
		returns("#entity.id", "account:1", () -> this.work.withEntity(this.accounts.findById(1L).orElseThrow()));
		returns("stale entity is rejected", true, this::rejectsEarlierEntity);
		returns("unchanged entity is accepted", 1, () -> updateEarlierEntity(false));
	}

	private boolean isVisibleToApplication(Redlock client) {
		return client.using("shared", (lock) -> lock.value().equals(this.redis.opsForValue().get("redlock:shared")));
	}

	private boolean shareJedisFactory() {
		JedisConnectionFactory factory = new JedisConnectionFactory(
				new RedisStandaloneConfiguration("localhost", this.port));
		factory.afterPropertiesSet();
		try (Redlock client = Redlock.builder().node("shared", factory).build()) {
			return isVisibleToApplication(client);
		}
		finally {
			factory.destroy();
		}
	}

	private boolean rejectsEarlierEntity() {
		try {
			updateEarlierEntity(true);
			return false;
		}
		catch (OptimisticLockingFailureException ex) {
			return true;
		}
	}

	/** Update an entity that was loaded before the lock, and return the difference. */
	private long updateEarlierEntity(boolean changedMeanwhile) {
		TransactionTemplate transaction = new TransactionTemplate(this.transactionManager);
		// With MySQL's default, the check of the snapshot would reject the call first.
		transaction.setIsolationLevel(TransactionDefinition.ISOLATION_READ_COMMITTED);
		long before = this.counter.get();
		transaction.executeWithoutResult((status) -> {
			Account account = this.accounts.findById(1L).orElseThrow();
			if (changedMeanwhile) {
				incrementAsOtherCaller();
			}
			this.redlock.run("counter", (lock) -> account.setBalance(account.getBalance() + 1));
		});
		return this.counter.get() - before;
	}

	private void incrementAsOtherCaller() {
		try {
			Thread.startVirtualThread(this.counter::increment).join();
		}
		catch (InterruptedException ex) {
			Thread.currentThread().interrupt();
		}
	}

	@Component("webWork")
	static class Work {

		@DistributedLock(name = "second", redlock = "second")
		public String inSecondSet() {
			return held();
		}

		@DistributedLock(name = "account", key = "#account.id")
		public String withEntity(Account account) {
			return held();
		}

	}

}
