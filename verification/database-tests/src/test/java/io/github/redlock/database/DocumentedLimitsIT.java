/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.database;

import java.util.concurrent.CompletableFuture;

import io.github.redlock.LockHandle;
import io.github.redlock.Redlock;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.dao.OptimisticLockingFailureException;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.support.TransactionTemplate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

/**
 * Shows lost updates that the manual covers, and for which the explorer has no words. In
 * each test, two callers sell one item each. An update is lost if both commit, but only
 * one sale is counted. If one of these tests changes, so must that page.
 */
class DocumentedLimitsIT {

	abstract static class Contract extends AbstractFencingContract {

		@Test
		void fencingOnlyInRolledBackNestedBlockLosesUpdate() {
			// Create the fencing row, because an undone insert can leave a gap lock.
			this.rival.run("item", (lock) -> stock().transaction(stock()::read));
			LockHandle lock = this.redlock.acquire("item");
			stock().transaction(() -> {
				transaction(TransactionDefinition.PROPAGATION_NESTED, TransactionDefinition.ISOLATION_DEFAULT)
					.executeWithoutResult((status) -> {
						lock.fenceTransaction();
						status.setRollbackOnly();
					});
				long sold = stock().read();
				this.redis.flushAll();
				inBackground(this::sellAsRival).join();
				stock().write(sold + 1);
			});
			assertThat(lock.release()).as("still held").isFalse();
			assertThat(sold()).isOne();
		}

		/**
		 * Let two workers share one lock. The first ignores a deadlock, and the second
		 * commits between the read and the write of the first.
		 */
		void sellWithTwoWorkers(ConfigurableApplicationContext application, int isolation) {
			Stock stock = application.getBean(Stock.class);
			TransactionTemplate transaction = new TransactionTemplate(
					application.getBean(PlatformTransactionManager.class));
			transaction.setIsolationLevel(isolation);
			try (LockHandle lock = application.getBean(Redlock.class).acquire("item")) {
				transaction.executeWithoutResult((first) -> {
					lock.fenceTransaction();
					// This statement has the effect of a deadlock.
					application.getBean(JdbcTemplate.class).execute("ROLLBACK");
					long sold = stock.read();
					inBackground(() -> transaction.executeWithoutResult((second) -> {
						lock.fenceTransaction();
						stock.sell();
					})).join();
					stock.write(sold + 1);
				});
			}
		}

	}

	abstract static class InnoDbContract extends Contract {

		@ParameterizedTest
		@ValueSource(ints = { TransactionDefinition.ISOLATION_DEFAULT, TransactionDefinition.ISOLATION_READ_COMMITTED })
		void workerThatIgnoresDeadlockIsRejected(int isolation) {
			assertFirstWorkerIsRejected(this.context, isolation);
		}

		@Test
		void workerThatIgnoresDeadlockIsRejectedAtReadCommittedWithoutAutoCommit() {
			try (ConfigurableApplicationContext other = run(
					application().properties("spring.datasource.hikari.auto-commit=false"))) {
				assertFirstWorkerIsRejected(other, TransactionDefinition.ISOLATION_READ_COMMITTED);
			}
		}

		/**
		 * Each store writes a random version, so the second token cannot pass for the
		 * first.
		 */
		private void assertFirstWorkerIsRejected(ConfigurableApplicationContext application, int isolation) {
			assertThatExceptionOfType(OptimisticLockingFailureException.class)
				.isThrownBy(() -> sellWithTwoWorkers(application, isolation))
				.withMessageContaining("has ended too early");
			assertThat(sold()).isOne();
		}

	}

	@Nested
	class H2 extends Contract implements OnDatabase.H2 {

		@Test
		void workerThatIgnoresDeadlockLosesUpdateAtDefaultIsolation() {
			sellWithTwoWorkers(this.context, TransactionDefinition.ISOLATION_DEFAULT);
			assertThat(sold()).isOne();
		}

	}

	/** The test server has no system tables, so it cannot store a procedure. */
	@Nested
	@Tag("long")
	class MariaDb extends InnoDbContract implements OnDatabase.MariaDb {

	}

	@Nested
	@Tag("long")
	class MySql extends InnoDbContract implements OnDatabase.MySql {

		@BeforeAll
		void createProcedures() {
			this.admin
				.execute("CREATE PROCEDURE with_commit() BEGIN START TRANSACTION; DELETE FROM audit; COMMIT; END");
			this.admin.execute("CREATE PROCEDURE without_commit() DELETE FROM audit");
		}

		@Test
		void procedureThatCommitsLosesUpdate() {
			sellWithSnapshotFromAfterCall("with_commit");
			assertThat(sold()).isOne();
		}

		@Test
		void procedureThatDoesNotCommitLetsSnapshotBeRejected() {
			assertThatExceptionOfType(OptimisticLockingFailureException.class)
				.isThrownBy(() -> sellWithSnapshotFromAfterCall("without_commit"))
				.withMessageContaining("The snapshot of this transaction");
		}

		/**
		 * Let a holder call a procedure and then sell. Between these two steps, another
		 * transaction takes its snapshot. It sells after the holder has committed.
		 */
		private void sellWithSnapshotFromAfterCall(String procedure) {
			CompletableFuture<Void> called = new CompletableFuture<>();
			CompletableFuture<Void> snapshotTaken = new CompletableFuture<>();
			CompletableFuture<Void> holder = inBackground(() -> stock().locked(() -> {
				this.context.getBean(JdbcTemplate.class).execute("CALL " + procedure + "()");
				called.complete(null);
				snapshotTaken.join();
				stock().sell();
			}));
			CompletableFuture.anyOf(called, holder).join();
			stock().transaction(() -> {
				stock().read();
				snapshotTaken.complete(null);
				holder.join();
				stock().locked(stock()::sell);
			});
		}

	}

}
