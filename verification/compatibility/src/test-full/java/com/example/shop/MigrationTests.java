/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package com.example.shop;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import java.util.Collections;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

import javax.sql.DataSource;

import io.github.redlock.DistributedReentrantLock;
import io.github.redlock.LockNotAcquiredException;
import io.github.redlock.Redlock;
import io.github.redlock.annotation.DistributedLock;
import io.github.redlock.annotation.LockFailurePolicy;
import io.github.redlock.test.AutoConfigureRedlock;
import io.github.redlock.test.InMemoryLocks;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.core.annotation.AliasFor;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.transaction.annotation.EnableTransactionManagement;
import org.springframework.transaction.annotation.Propagation;
import org.springframework.transaction.annotation.Transactional;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

/** Tests a Redisson service with its own aspect, after a migration by the guides. */
@SpringBootTest(classes = MigrationTests.Application.class)
@AutoConfigureRedlock
class MigrationTests {

	@Autowired
	private Coupons coupons;

	@Autowired
	private JdbcTemplate jdbc;

	@ParameterizedTest
	@ValueSource(booleans = { false, true })
	void concurrentCallsAreFencedAndLoseNoUpdate(boolean lease) throws Exception {
		this.jdbc.batchUpdate("DROP TABLE IF EXISTS coupon", "DELETE FROM redlock_fence",
				"CREATE TABLE coupon AS SELECT 1 AS id, 100 AS remaining");
		Callable<Boolean> call = () -> {
			if (lease) {
				this.coupons.issueWithLease(1);
			}
			else {
				this.coupons.issue(1);
			}
			return true;
		};
		ExecutorService threads = Executors.newFixedThreadPool(4);
		for (Future<Boolean> result : threads.invokeAll(Collections.nCopies(100, call))) {
			result.get();
		}
		threads.shutdown();
		assertThat(this.jdbc.queryForObject("SELECT remaining FROM coupon", Integer.class)).isZero();
		assertThat(this.jdbc.queryForObject("SELECT version FROM redlock_fence", Integer.class))
			.as("fenced transactions")
			.isEqualTo(100);
	}

	@Test
	void throwsExceptionOfApplication(@Autowired InMemoryLocks locks) {
		locks.fail();
		assertThatExceptionOfType(CouponBusyException.class).isThrownBy(() -> this.coupons.issue(1));
	}

	@Target(ElementType.METHOD)
	@Retention(RetentionPolicy.RUNTIME)
	@DistributedLock(fallback = "lockNotAcquired", onNoQuorum = LockFailurePolicy.FALLBACK)
	@Transactional(propagation = Propagation.REQUIRES_NEW)
	public @interface RedissonLock {

		@AliasFor(annotation = DistributedLock.class)
		String key();

		@AliasFor(annotation = DistributedLock.class)
		long waitTime() default 5;

		@AliasFor(annotation = DistributedLock.class)
		TimeUnit timeUnit() default TimeUnit.SECONDS;

	}

	public interface LockFailures {

		default <T> T lockNotAcquired(LockNotAcquiredException ex) {
			throw new CouponBusyException(ex);
		}

	}

	static class CouponBusyException extends RuntimeException {

		CouponBusyException(Throwable cause) {
			super(cause);
		}

	}

	static class Coupons implements LockFailures {

		private final Redlock redlock;

		private final JdbcTemplate jdbc;

		Coupons(Redlock redlock, JdbcTemplate jdbc) {
			this.redlock = redlock;
			this.jdbc = jdbc;
		}

		@RedissonLock(key = "'coupon:' + #id")
		public void issue(long id) {
			decrement(id);
		}

		@Transactional
		public void issueWithLease(long id) throws InterruptedException {
			DistributedReentrantLock lock = this.redlock.getLock("coupon:" + id);
			assertThat(lock.tryLock(30, 30, TimeUnit.SECONDS)).isTrue();
			try {
				decrement(id);
			}
			finally {
				lock.unlock();
			}
		}

		private void decrement(long id) {
			int remaining = this.jdbc.queryForObject("SELECT remaining FROM coupon WHERE id = ?", Integer.class, id);
			this.jdbc.update("UPDATE coupon SET remaining = ? WHERE id = ?", remaining - 1, id);
		}

	}

	@EnableTransactionManagement(proxyTargetClass = true)
	@Import(Coupons.class)
	static class Application {

		private final DataSource dataSource = new DriverManagerDataSource(
				"jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1");

		@Bean
		DataSourceTransactionManager transactionManager() {
			return new DataSourceTransactionManager(this.dataSource);
		}

		@Bean
		JdbcTemplate jdbcTemplate() {
			return new JdbcTemplate(this.dataSource);
		}

	}

}
