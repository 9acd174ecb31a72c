/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.database;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import io.github.redlock.LockHandle;
import io.github.redlock.support.DatabaseServer;
import org.hibernate.Session;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.dao.CannotAcquireLockException;
import org.springframework.dao.InvalidDataAccessResourceUsageException;
import org.springframework.jdbc.UncategorizedSQLException;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.core.RowCallbackHandler;
import org.springframework.jdbc.datasource.SingleConnectionDataSource;
import org.springframework.transaction.TransactionDefinition;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.junit.jupiter.api.Named.named;

/**
 * Tests the correct applications that fencing disturbs on MySQL. Each failure must name a
 * remedy, and that remedy must work.
 */
@Tag("long")
class MySqlRemediesIT extends AbstractItemContract {

	@Override
	public DatabaseServer startDatabase() {
		return DatabaseServer.mysqlWithBinaryLog();
	}

	private void stream(int fetchSize, Runnable forEachRow) {
		JdbcTemplate streaming = new JdbcTemplate(jdbc().getDataSource());
		streaming.setFetchSize(fetchSize);
		streaming.query("SELECT id FROM item", (RowCallbackHandler) (row) -> forEachRow.run());
	}

	Stream<Named<IntConsumer>> streamingJobs() {
		return Stream.of(
				named("locked job",
						(size) -> stock().locked(() -> stream(size, () -> stock().newTransaction(stock()::sell)))),
				named("lock for each row",
						(size) -> stock().transaction(() -> stream(size, () -> stock().locked(stock()::read)))),
				named("entities of a view", (size) -> inView(() -> {
					try (Stream<Item> items = entities().unwrap(Session.class)
						.createQuery("FROM sold_item", Item.class)
						.setFetchSize(size)
						.stream()) {
						items.forEach((item) -> this.redlock.run("item", LockHandle::ensureValid));
					}
				})));
	}

	@ParameterizedTest
	@MethodSource("streamingJobs")
	void streamingNeedsCursor(IntConsumer job) {
		this.admin.execute("INSERT INTO item VALUES (2, 0), (3, 0)");
		assertThatExceptionOfType(InvalidDataAccessResourceUsageException.class)
			.isThrownBy(() -> job.accept(Integer.MIN_VALUE))
			.withMessageContaining("useCursorFetch=true");
		assertThat(sold()).isZero();
		with(application().properties("spring.datasource.hikari.data-source-properties.useCursorFetch=true"),
				() -> job.accept(1));
	}

	@Test
	void readOnlyTransactionCanStream() {
		stock().readOnly(() -> stream(Integer.MIN_VALUE, () -> stock().newTransaction(stock()::sell)));
		readOnly(() -> stream(Integer.MIN_VALUE, () -> stock().lockedInNewTransaction(stock()::sell)));
		assertThat(sold()).isEqualTo(2);
	}

	@ParameterizedTest
	@ValueSource(strings = { "MyISAM", "MEMORY" })
	void writeToTableWithoutTransactionsNeedsInnoDbOrNoFencing(String engine) {
		this.admin.execute("ALTER TABLE item ENGINE = " + engine);
		try {
			assertThatExceptionOfType(UncategorizedSQLException.class).isThrownBy(() -> stock().locked(stock()::sell))
				.withMessageContainingAll("ENGINE = InnoDB", "fenced = false");
			assertThatIllegalStateException().isThrownBy(() -> stock().locked(() -> {
				throw new IllegalStateException("The sale has failed", catchThrowable(stock()::sell));
			})).withStackTraceContaining("ENGINE = InnoDB");
			stock().exempt(stock()::sell);
		}
		finally {
			this.admin.execute("ALTER TABLE item ENGINE = InnoDB");
		}
		stock().locked(stock()::sell);
		assertThat(sold()).isEqualTo(2);
	}

	/** Gaps cause such a deadlock only by chance, so this test uses two rows. */
	@Test
	void deadlockOnFencingTableNamesIsolationLevel() throws SQLException {
		this.admin.execute("DELETE FROM redlock_fence");
		stock().locked(stock()::read);
		try (Connection other = Objects.requireNonNull(this.admin.getDataSource()).getConnection()) {
			other.setTransactionIsolation(Connection.TRANSACTION_READ_COMMITTED);
			other.setAutoCommit(false);
			JdbcTemplate rival = new JdbcTemplate(new SingleConnectionDataSource(other, true));
			// The server rolls back the transaction that has written less.
			IntStream.range(0, 50).forEach((i) -> rival.execute("INSERT INTO audit VALUES ('imported')"));
			Runnable lockAllRows = () -> rival.execute("SELECT * FROM redlock_fence FOR UPDATE");
			lockAllRows.run();
			List<CompletableFuture<Void>> waiting = new ArrayList<>();
			assertThatExceptionOfType(CannotAcquireLockException.class)
				.isThrownBy(() -> this.redlock.run("first", (lock) -> stock().transaction(() -> {
					waiting.add(inBackground(lockAllRows));
					stock().locked(stock()::sell);
				})))
				.withMessageContainingAll("deadlock on the fencing table", "READ COMMITTED");
			waiting.forEach(CompletableFuture::join);
		}
	}

	@Test
	void importsOfManyNewResourcesSucceedAtReadCommitted() {
		this.admin.execute("TRUNCATE redlock_fence");
		Stream.of("a", "b")
			.map((prefix) -> inBackground(() -> transaction(
					(template) -> template.setIsolationLevel(TransactionDefinition.ISOLATION_READ_COMMITTED),
					() -> IntStream.range(0, 2000)
						.forEach((i) -> this.redlock.run(prefix + i, LockHandle::ensureValid)))))
			.toList()
			.forEach(CompletableFuture::join);
		assertThat(this.admin.queryForList("SELECT * FROM redlock_fence")).hasSize(4000);
	}

}
