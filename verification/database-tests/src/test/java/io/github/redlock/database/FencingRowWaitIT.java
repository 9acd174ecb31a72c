/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.database;

import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;

import io.github.redlock.LockHandle;
import io.github.redlock.LockLostException;
import io.github.redlock.LockOptions;
import io.github.redlock.support.LogCapture;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.dao.CannotAcquireLockException;
import org.springframework.dao.QueryTimeoutException;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.support.TransactionTemplate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatRuntimeException;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

/** Tests the wait of successors and workers for a fencing row, and its timeouts. */
class FencingRowWaitIT {

	abstract static class Contract extends AbstractFencingContract {

		@Test
		void databaseTimeoutEndsOpenTransactionOfPausedHolder() {
			assumeFalse(this.database.url().contains("h2"), "H2 does not end idle transactions");
			LogCapture.during(() -> assertThatRuntimeException().isThrownBy(() -> stock().locked(() -> {
				this.context.getBean(JdbcTemplate.class).execute(switch (this.database.url().split(":")[1]) {
					case "postgresql" -> "SET idle_in_transaction_session_timeout = '1s'";
					case "mysql" -> "SET wait_timeout = 1";
					default -> "SET idle_transaction_timeout = 1";
				});
				this.redis.flushAll();
				assertThat(inBackground(this::sellAsRival)).succeedsWithin(TIMEOUT);
				stock().write(100);
			})));
			assertThat(sold()).isOne();
		}

		@ParameterizedTest
		@CsvSource({ "false, PT1M, -1", "true, PT3S, 100", "true, PT1M, 1", "true, P1D, -1" })
		void waitForRowEndsWithTtlOrLockOrTransaction(boolean renewed, Duration maxHold, int transactionTimeout)
				throws SQLException {
			LockOptions options = WAIT.toBuilder()
				.ttl(Duration.ofSeconds(3))
				.autoExtend(renewed)
				.maxHold(maxHold)
				.build();
			TransactionTemplate template = transaction(TransactionDefinition.PROPAGATION_REQUIRED,
					TransactionDefinition.ISOLATION_DEFAULT);
			template.setTimeout(transactionTimeout);
			try (Connection former = lockRowOfItem()) {
				assertThat(inBackground(() -> this.redlock.run("item", options, (lock) -> template.executeWithoutResult(
						(status) -> this.context.getBean(JdbcTemplate.class).update("UPDATE item SET sold = 9")))))
					.failsWithin(TIMEOUT)
					.withThrowableThat()
					.withMessageContainingAll("former holder's transaction may still be open", "resource_key");
				former.rollback();
			}
			assertThat(sold()).isOne();
		}

		@ParameterizedTest
		@ValueSource(strings = { "annotation", "template" })
		void explainsLockTimeoutOfDatabase(String form) throws SQLException {
			String limit = this.database.url().contains("postgresql") ? "lock_timeout = 200"
					: "innodb_lock_wait_timeout = 1";
			try (Connection former = lockRowOfItem();
					ConfigurableApplicationContext limited = run(
							application().properties("spring.datasource.hikari.connection-init-sql=SET " + limit))) {
				Stock stock = limited.getBean(Stock.class);
				PlatformTransactionManager manager = limited.getBean(PlatformTransactionManager.class);
				TransactionTemplate template = new TransactionTemplate(manager);
				template.setIsolationLevel(TransactionDefinition.ISOLATION_READ_COMMITTED);
				Runnable sale = form.equals("annotation") ? () -> stock.locked(stock::sell) : () -> stock
					.lockedWithoutTransaction(() -> template.executeWithoutResult((status) -> stock.sell()));
				assertThatExceptionOfType(CannotAcquireLockException.class).isThrownBy(sale::run)
					.withMessageContainingAll("former holder's transaction may still be open", "resource_key");
				former.rollback();
				sale.run();
			}
			assertThat(sold()).isEqualTo(2);
		}

		@Test
		void successorContinuesIfFormerHolderEndsWithinTtl() throws SQLException {
			try (Connection former = lockRowOfItem()) {
				CompletableFuture<Void> sale = inBackground(
						() -> this.redlock.run("item", (lock) -> stock().transaction(stock()::sell)));
				assertThat(sale).failsWithin(Duration.ofSeconds(2)).withThrowableOfType(TimeoutException.class);
				former.rollback();
				assertThat(sale).succeedsWithin(TIMEOUT);
			}
			assertThat(sold()).isEqualTo(2);
		}

		/** Keep the row locked, as the hung transaction of a former holder does. */
		private Connection lockRowOfItem() throws SQLException {
			assumeFalse(this.database.url().contains("h2"), "H2 applies only its own lock timeout");
			sellAsRival();
			Connection connection = this.admin.getDataSource().getConnection();
			connection.setAutoCommit(false);
			connection.createStatement().executeUpdate("UPDATE redlock_fence SET version = version + 1");
			connection.createStatement().executeUpdate("UPDATE item SET sold = sold + 1");
			return connection;
		}

		@Test
		void timeoutForRowDoesNotApplyToLaterQueries() {
			JdbcTemplate jdbc = this.context.getBean(JdbcTemplate.class);
			String url = this.database.url();
			this.redlock.run("item", WAIT.toBuilder().ttl(Duration.ofSeconds(2)).autoExtend(false).build(),
					(lock) -> stock().transaction(() -> {
						lock.extend(TIMEOUT);
						assertThat(jdbc.<Integer>execute(Statement::getQueryTimeout)).isZero();
						if (!url.contains("h2")) {
							assertThat(jdbc.queryForObject(
									url.contains("postgresql") ? "SELECT 0 FROM pg_sleep(2.2)" : "SELECT SLEEP(2.2)",
									Integer.class))
								.isZero();
						}
					}));
		}

		@ParameterizedTest
		@ValueSource(ints = { 24, 25, 3650 })
		void acceptsMaxHoldBeyondRangeOfQueryTimeouts(int days) {
			this.redlock.run("item", WAIT.toBuilder().maxHold(Duration.ofDays(days)).build(),
					(lock) -> stock().transaction(stock()::sell));
			assertThat(sold()).isOne();
		}

		@Test
		void workersOfOneLockTakeTurns() {
			this.redlock.run("item", (lock) -> assertThat(callConcurrently(() -> stock().transaction(() -> {
				lock.fenceTransaction();
				stock().sell();
			}), LockLostException.class)).isEqualTo(60));
			assertThat(sold()).isEqualTo(60);
		}

		@ParameterizedTest
		@ValueSource(booleans = { false, true })
		void workerFailsIfTransactionOfHolderWaitsForIt(boolean scoped) {
			assumeFalse(this.database.url().contains("h2"), "H2 applies only its own lock timeout");
			Consumer<LockHandle> holder = (lock) -> stock().transaction(() -> {
				lock.fenceTransaction();
				assertThat(asWorker(lock, stock()::sell)).failsWithin(TIMEOUT)
					.withThrowableThat()
					.withMessageContaining("the holder's own transaction is still open");
				stock().sell();
			});
			LockOptions options = WAIT.toBuilder().ttl(Duration.ofSeconds(2)).autoExtend(true).build();
			if (scoped) {
				this.redlock.run("item", options, holder::accept);
			}
			else {
				try (LockHandle lock = this.redlock.acquire("item", options)) {
					holder.accept(lock);
				}
			}
			assertThat(sold()).isOne();
		}

		@Test
		void workerWaitsForAnotherWorkerWithoutLimit() {
			assumeFalse(this.database.url().contains("h2"), "H2 applies only its own lock timeout");
			this.redlock.run("item", WAIT.withTtl(Duration.ofSeconds(2)), (lock) -> {
				stock().transaction(stock()::sell);
				CompletableFuture<CompletableFuture<Void>> second = new CompletableFuture<>();
				asWorker(lock, () -> {
					second.complete(asWorker(lock, stock()::sell));
					assertThat(second.join()).failsWithin(Duration.ofSeconds(3))
						.withThrowableOfType(TimeoutException.class);
					stock().sell();
				}).join();
				second.join().join();
			});
			assertThat(sold()).isEqualTo(3);
		}

		@Test
		void noWorkerWaitsForFormerHolderWithoutLimit() throws SQLException {
			assumeFalse(this.database.url().contains("h2"), "H2 applies only its own lock timeout");
			try (Connection former = lockRowOfItem()) {
				this.redlock.run("item", WAIT.withTtl(Duration.ofSeconds(2)),
						(lock) -> assertThat(List.of(asWorker(lock, stock()::sell), asWorker(lock, stock()::sell)))
							.allSatisfy((worker) -> assertThat(worker).failsWithin(TIMEOUT)
								.withThrowableThat()
								.withCauseInstanceOf(QueryTimeoutException.class)));
				former.rollback();
			}
		}

		private CompletableFuture<Void> asWorker(LockHandle lock, Runnable work) {
			return inBackground(() -> stock().transaction(() -> {
				lock.fenceTransaction();
				work.run();
			}));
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
	class MariaDb extends Contract implements OnDatabase.MariaDb {

	}

	@Nested
	@Tag("long")
	class MySql extends Contract implements OnDatabase.MySql {

	}

}
