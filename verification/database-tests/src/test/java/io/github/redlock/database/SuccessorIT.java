/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.database;

import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

import io.github.redlock.LockLostException;
import io.github.redlock.annotation.DistributedLock;
import org.aspectj.lang.JoinPoint;
import org.aspectj.lang.annotation.AfterReturning;
import org.aspectj.lang.annotation.Aspect;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.annotation.Import;
import org.springframework.core.Ordered;
import org.springframework.core.annotation.Order;
import org.springframework.transaction.annotation.Isolation;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests that the next holder starts only after all work of a fenced method. Redis stays
 * healthy, so every call must succeed and count.
 */
class SuccessorIT {

	@EnableAutoConfiguration
	@Import({ Stock.class, Service.class, AfterTransaction.class })
	static class Application {

	}

	static class Service {

		@DistributedLock("item")
		@Transactional(isolation = Isolation.REPEATABLE_READ)
		public void repeatable(Runnable body) {
			body.run();
		}

		@DistributedLock("item")
		@Transactional
		public void advised(Runnable afterTransaction) {
		}

	}

	/** Runs inside the lock and after the transaction, as a cache eviction can. */
	@Aspect
	@Order(Ordered.LOWEST_PRECEDENCE - 1)
	static class AfterTransaction {

		@AfterReturning("execution(* io.github.redlock.database.SuccessorIT.Service.advised(..))")
		public void run(JoinPoint call) {
			((Runnable) call.getArgs()[0]).run();
		}

	}

	abstract static class Contract extends AbstractDatabaseContract {

		@Override
		SpringApplicationBuilder application() {
			return new SpringApplicationBuilder(Application.class).web(WebApplicationType.NONE).properties(WITHOUT_JPA);
		}

		private Stock stock() {
			return this.context.getBean(Stock.class);
		}

		@Test
		void fencedSuccessor() {
			assertEveryCallCounts(stock()::locked);
		}

		@Test
		void successorWithRepeatableRead() {
			assertEveryCallCounts(this.context.getBean(Service.class)::repeatable);
		}

		@Test
		void successorWithoutTransaction() {
			AtomicInteger calls = new AtomicInteger();
			assertEveryCallCounts((sale) -> {
				if (calls.incrementAndGet() % 2 == 0) {
					stock().locked(sale);
				}
				else {
					stock().lockedWithoutTransaction(sale);
				}
			});
		}

		@Test
		void newTransactionInCommitCallback() {
			assertEveryCallCounts((sale) -> stock().locked(() -> afterCommit(() -> stock().newTransaction(sale))));
		}

		/** Only the reset of the connection commits such a write. */
		@Test
		void writeOnSameConnectionInCommitCallback() {
			assertEveryCallCounts((sale) -> stock().locked(() -> afterCommit(sale)));
		}

		@Test
		void adviceBetweenLockAndTransaction() {
			assertEveryCallCounts(this.context.getBean(Service.class)::advised);
		}

		private static void afterCommit(Runnable work) {
			TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {

				@Override
				public void afterCommit() {
					work.run();
				}

			});
		}

		private void assertEveryCallCounts(Consumer<Runnable> call) {
			assertThat(callConcurrently(() -> call.accept(() -> {
				long sold = stock().read();
				// Give the next holder time to read before the write.
				this.admin.execute("SELECT 1");
				stock().write(sold + 1);
			}), LockLostException.class)).isEqualTo(60);
			assertThat(sold()).isEqualTo(60);
		}

	}

	@Nested
	class H2 extends Contract implements OnDatabase.H2 {

	}

	@Nested
	@Tag("long")
	class PostgreSql extends Contract implements OnDatabase.PostgreSql {

	}

	@Nested
	@Tag("long")
	class MySql extends Contract implements OnDatabase.MySql {

	}

}
