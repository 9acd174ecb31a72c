/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.database;

import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;

import io.github.redlock.CurrentLock;
import io.github.redlock.LockHandle;
import io.github.redlock.LockOptions;
import io.github.redlock.Redlock;
import jakarta.persistence.LockModeType;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import org.springframework.jdbc.datasource.ConnectionHolder;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.support.TransactionSynchronizationManager;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Named.named;

/**
 * Tests that the statements of the library leave a transaction's snapshot to the
 * application. On MySQL and MariaDB, that relies on behavior that no manual promises.
 */
@Tag("long")
class SnapshotIT {

	abstract static class InnoDbContract extends AbstractItemContract {

		/** Give each resource a row, because a new one is not compared. */
		@BeforeEach
		void storeTokens() {
			this.redlock.run(List.of("item", "other"), WAIT, (lock) -> stock().transaction(stock()::read));
		}

		/** Fail if the transaction has a snapshot. */
		private void seesLaterCommit() {
			this.admin.update("INSERT INTO audit VALUES ('later')");
			assertThat(jdbc().queryForList("SELECT message FROM audit")).hasSameSizeAs(audit());
		}

		private Runnable afterLoad(Runnable request) {
			return () -> inView(() -> {
				readOnly(this::item);
				request.run();
			});
		}

		private Runnable inTransaction(Runnable work) {
			return () -> stock().transaction(work);
		}

		private Runnable lateLock(Runnable work) {
			return inTransaction(() -> stock().locked(() -> {
				work.run();
				seesLaterCommit();
			}));
		}

		private Runnable lockAfter(Runnable work) {
			return inTransaction(() -> {
				work.run();
				stock().locked(this::seesLaterCommit);
			});
		}

		private void write() {
			stock().write(1);
		}

		Stream<Named<Runnable>> forms() {
			return Stream.of(named("lock after a write", lockAfter(this::write)),
					named("lock after a native row lock",
							lockAfter(() -> entities().createNativeQuery("SELECT * FROM item FOR UPDATE", Item.class)
								.getResultList())),
					named("lock after another lock",
							() -> stock().locked(() -> this.redlock.run("other", (lock) -> seesLaterCommit()))),
					named("lock after a load", afterLoad(() -> stock().locked(this::seesLaterCommit))),
					named("late lock", inTransaction(() -> stock().locked(this::seesLaterCommit))),
					named("late lock on two resources", inTransaction(
							() -> this.redlock.run(List.of("item", "other"), WAIT, (lock) -> seesLaterCommit()))),
					named("late lock on a new resource after another lock",
							() -> stock().locked(
									() -> this.redlock.run(UUID.randomUUID().toString(), (lock) -> seesLaterCommit()))),
					named("fenceTransaction()", () -> {
						try (LockHandle lock = this.redlock.acquire("item")) {
							stock().transaction(() -> {
								lock.fenceTransaction();
								seesLaterCommit();
							});
						}
					}), named("late lock that finds an older entity", afterLoad(lateLock(this::item))),
					named("late lock that writes an older entity", afterLoad(lateLock(() -> {
						item().sold++;
						entities().flush();
					}))),
					named("late lock that locks the row of an older entity",
							afterLoad(lateLock(
									() -> entities().createNativeQuery("SELECT * FROM item FOR UPDATE", Item.class)
										.getResultList()))),
					named("read-only transaction", () -> stock().readOnly(this::seesLaterCommit)),
					named("load between lock and transaction",
							() -> inView(() -> stock().lockedWithoutTransaction(() -> {
								item();
								stock().transaction(this::seesLaterCommit);
							}))));
		}

		@ParameterizedTest
		@MethodSource("forms")
		void takesNoSnapshot(Runnable form) {
			form.run();
			assertThat(audit()).hasSize(1);
		}

		@Test
		void takesNoSnapshotBehindWallFilterOrWithoutAutoCommit() {
			Stream.of(behindWall(), application().properties("spring.datasource.hikari.auto-commit=false"))
				.forEach((application) -> with(application, () -> forms().forEach((form) -> form.getPayload().run())));
			assertThat(audit()).hasSize(2 * (int) forms().count());
		}

		@Test
		void lateLockInReadOnlyTransactionTakesNoSnapshotAndWorksBehindWallFilter() {
			afterLoad(() -> readOnly(() -> stock().locked(() -> {
				item();
				seesLaterCommit();
			}))).run();
			with(behindWall(), afterLoad(() -> readOnly(() -> stock().locked(() -> assertThat(item().sold).isZero()))));
		}

		@Test
		void takesNoSnapshotIfFormerHolderCommitsDuringWait() {
			AtomicReference<CompletableFuture<Void>> next = new AtomicReference<>();
			try (Redlock rival = newRival()) {
				stock().locked(() -> {
					stock().sell();
					this.redis.flushAll();
					next.set(inBackground(inTransaction(() -> rival.run("item", (lock) -> {
						seesLaterCommit();
						stock().sell();
					}))));
					await().until(() -> !this.admin
						.queryForList("SELECT id FROM information_schema.processlist"
								+ " WHERE id <> CONNECTION_ID() AND info LIKE '%INSERT INTO%redlock_fence%'")
						.isEmpty());
				});
				next.get().join();
			}
			assertThat(sold()).isEqualTo(2);
		}

		@Test
		void keepsEarlierWriteAndSnapshotOfApplication() {
			stock().transaction(() -> {
				stock().sell();
				this.admin.update("INSERT INTO audit VALUES ('later')");
				stock().locked(() -> assertThat(jdbc().queryForList("SELECT message FROM audit")).isEmpty());
			});
			assertThat(sold()).isOne();
		}

		/** The wall filter cannot parse Hibernate's locking query. */
		@Test
		void lockAfterRowLockOfEntityTakesNoSnapshot() {
			lockAfter(() -> entities().find(Item.class, 1L, LockModeType.PESSIMISTIC_WRITE)).run();
			assertThat(audit()).hasSize(1);
		}

		/** Behind the wall filter, MySQL cannot be asked whether a table was used. */
		@Test
		void lockAfterWriteTakesNoSnapshotForUnusedOlderEntity() {
			afterLoad(lockAfter(this::write)).run();
			assertThat(audit()).hasSize(1);
		}

		/** The manual states this limit, and these two remedies. */
		@Test
		void suspensionTakesSnapshotUnlessLockPrecedesTransactionOrReadsCommittedData() {
			Runnable work = () -> {
				stock().write(1);
				stock().locked(() -> {
					stock().audit("inner");
					seesLaterCommit();
				});
			};
			assertThatExceptionOfType(AssertionError.class).isThrownBy(() -> stock().transaction(work));
			stock().locked(work);
			transaction((template) -> template.setIsolationLevel(TransactionDefinition.ISOLATION_READ_COMMITTED), work);
		}

	}

	@Nested
	class MySql extends InnoDbContract implements OnDatabase.MySql {

	}

	@Nested
	class MariaDb extends InnoDbContract implements OnDatabase.MariaDb {

	}

	@Nested
	class PostgreSql extends AbstractItemContract implements OnDatabase.PostgreSql {

		private void repeatableRead(Runnable work) {
			transaction((template) -> template.setIsolationLevel(TransactionDefinition.ISOLATION_REPEATABLE_READ),
					work);
		}

		private void lockTableAndSell() {
			jdbc().execute("LOCK TABLE item IN EXCLUSIVE MODE");
			stock().sell();
		}

		@Test
		void rejectsTableLockAfterTokenAtRepeatableRead() {
			Stream
				.<Runnable>of(() -> stock().lockedWithoutTransaction(() -> repeatableRead(this::lockTableAndSell)),
						() -> repeatableRead(() -> stock().locked(this::lockTableAndSell)))
				.forEach((call) -> assertThatIllegalStateException().isThrownBy(call::run)
					.withMessageContainingAll("table item", "READ COMMITTED", "fenceTransaction()"));
			assertThat(sold()).isZero();
		}

		@Test
		void rejectsWeakestTableLockThatExcludesItself() {
			assertThatIllegalStateException().isThrownBy(() -> stock().lockedWithoutTransaction(
					() -> repeatableRead(() -> jdbc().execute("LOCK TABLE item IN SHARE UPDATE EXCLUSIVE MODE"))));
		}

		@Test
		void commitsAfterTimeoutOfTransactionAsWithoutLock() {
			stock().lockedWithoutTransaction(() -> repeatableRead(() -> {
				stock().sell();
				((ConnectionHolder) TransactionSynchronizationManager.getResource(jdbc().getDataSource()))
					.setTimeoutInMillis(-1);
			}));
			assertThat(sold()).isOne();
		}

		@Test
		void ignoresTableLockOfAnotherTransaction() throws SQLException {
			try (Connection other = Objects.requireNonNull(this.admin.getDataSource()).getConnection();
					Statement statement = other.createStatement()) {
				other.setAutoCommit(false);
				statement.execute("LOCK TABLE audit");
				stock().lockedWithoutTransaction(() -> repeatableRead(stock()::sell));
			}
			assertThat(sold()).isOne();
		}

		@Test
		void acceptsTableLockAtReadCommittedOrBeforeToken() {
			stock().locked(this::lockTableAndSell);
			this.redlock.run("item", LockOptions.builder().fenced(false).build(), (lock) -> repeatableRead(() -> {
				jdbc().execute("LOCK TABLE item IN EXCLUSIVE MODE");
				CurrentLock.get().fenceTransaction();
				stock().sell();
			}));
			assertThat(sold()).isEqualTo(2);
		}

		@Test
		void acceptsTruncatedAndNewTablesAtRepeatableRead() {
			stock().lockedWithoutTransaction(() -> repeatableRead(() -> {
				jdbc().execute("TRUNCATE audit");
				jdbc().execute("CREATE TABLE scratch (id INT PRIMARY KEY)");
				stock().sell();
			}));
			with(behindWall(), () -> stock().lockedWithoutTransaction(() -> repeatableRead(stock()::sell)));
			assertThat(sold()).isEqualTo(2);
		}

	}

}
