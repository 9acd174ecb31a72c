/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.transaction.fencing;

import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;

import javax.sql.DataSource;

import io.github.redlock.LockHandle;
import io.github.redlock.internal.core.concurrent.TimeSource;
import io.github.redlock.internal.scope.DefaultLockHandle;
import io.github.redlock.test.InMemoryLocks;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.mockito.Answers;
import org.postgresql.PGConnection;

import org.springframework.dao.OptimisticLockingFailureException;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.transaction.support.TransactionTemplate;

import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.mockito.ArgumentMatchers.any;
import static org.mockito.ArgumentMatchers.anyInt;
import static org.mockito.ArgumentMatchers.endsWith;
import static org.mockito.BDDMockito.given;
import static org.mockito.BDDMockito.then;
import static org.mockito.BDDMockito.willAnswer;
import static org.mockito.BDDMockito.willThrow;
import static org.mockito.Mockito.clearInvocations;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.never;
import static org.mockito.Mockito.times;

/**
 * Tests what {@link FencingTable} does only on PostgreSQL, with a mocked connection.
 * {@code PoolerIT} uses real servers.
 */
class PostgreSqlRepliesTests {

	private final DataSource dataSource = mock(Answers.RETURNS_DEEP_STUBS);

	private final Statement statement = mock();

	private Connection connection;

	private FencingTable table;

	@BeforeEach
	void open() throws SQLException {
		this.connection = this.dataSource.getConnection();
		given(this.connection.getMetaData().getDatabaseProductName()).willReturn("PostgreSQL");
		given(this.connection.createStatement()).willReturn(this.statement);
		given(this.statement.executeQuery(any())).will((call) -> oneRow());
		given(this.connection.prepareStatement(any()).executeQuery()).will((call) -> oneRow());
		this.table = FencingTable.open(this.dataSource, FencingTableName.DEFAULT, (missing) -> false);
	}

	private static ResultSet oneRow() throws SQLException {
		ResultSet row = mock(Answers.RETURNS_DEEP_STUBS);
		given(row.next()).willReturn(true, false);
		given(row.getMetaData().getColumnCount()).willReturn(1);
		return row;
	}

	@Test
	void asksPrimaryForLocationOfTable() throws SQLException {
		this.table.location(this.connection);
		then(this.statement).should().executeQuery(endsWith(" FOR UPDATE"));
	}

	@ParameterizedTest
	@CsvSource({ "false,", "true, 25001", "true," })
	void cleanupSetsIsolationOnlyForItsTransaction(boolean rejected, String state) throws SQLException {
		if (rejected) {
			given(this.statement.execute(any()))
				.willThrow(new SQLException("In a subtransaction, or forbidden by a filter", state));
		}
		clearInvocations(this.connection);
		new FencingTableCleanup(this.table, Duration.ofDays(1), mock(TimeSource.class)).start();
		then(this.connection).should().prepareStatement(endsWith(" SKIP LOCKED"));
		then(this.statement).should().execute("SET TRANSACTION ISOLATION LEVEL READ COMMITTED");
		then(this.connection).should(times(rejected ? 1 : 0)).rollback();
		then(this.connection).should(never()).setTransactionIsolation(anyInt());
	}

	@Test
	void rejectsCommitOnlyAfterConnectionOfDriverWasReplaced() throws SQLException {
		AtomicReference<PGConnection> session = new AtomicReference<>(mock(PGConnection.class));
		given(this.connection.isWrapperFor(PGConnection.class)).willReturn(true);
		willAnswer((call) -> session.get()).given(this.connection).unwrap(PGConnection.class);
		fenced((fence) -> {
			fence.verifyRows();
			session.set(mock(PGConnection.class));
			assertThatExceptionOfType(OptimisticLockingFailureException.class).isThrownBy(fence::verifyRows);
		});
	}

	@Test
	void commitsIfConnectionOfDriverCannotBeIdentified() throws SQLException {
		fenced(TransactionFence::verifyRows);
		given(this.connection.isWrapperFor(PGConnection.class)).willReturn(true);
		willAnswer((call) -> mock(PGConnection.class)).given(this.connection).unwrap(PGConnection.class);
		fenced(TransactionFence::verifyRows);
		willThrow(new SQLException()).given(this.connection).unwrap(PGConnection.class);
		fenced(TransactionFence::verifyRows);
	}

	private void fenced(Consumer<TransactionFence> work) {
		try (InMemoryLocks locks = InMemoryLocks.create(); LockHandle lock = locks.getRedlock().acquire("a")) {
			new TransactionTemplate(new DataSourceTransactionManager(this.dataSource))
				.executeWithoutResult((status) -> {
					TransactionFence fence = new TransactionFence(
							new ManagedDatabase(this.dataSource, true, () -> this.table, () -> null), null,
							(_) -> false);
					fence.fenceHandle((DefaultLockHandle) lock);
					work.accept(fence);
					fence.completed();
				});
		}
	}

}
