/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.transaction.fencing;

import java.sql.Connection;
import java.sql.DataTruncation;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.SQLSyntaxErrorException;
import java.sql.SQLTimeoutException;
import java.sql.SQLTransientConnectionException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

import javax.sql.DataSource;

import io.github.redlock.LockOptions;
import io.github.redlock.RedlockConfigurationException;
import io.github.redlock.internal.core.concurrent.TimeSource;
import io.github.redlock.internal.scope.DefaultLockHandle;
import io.github.redlock.internal.scope.LockScope;
import io.github.redlock.internal.transaction.fencing.FencingTable.Row;
import io.github.redlock.support.FakeCluster;
import io.github.redlock.support.LogCapture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.NullSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.mockito.Answers;

import org.springframework.dao.DataAccessException;
import org.springframework.dao.OptimisticLockingFailureException;
import org.springframework.dao.QueryTimeoutException;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.transaction.support.TransactionTemplate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.mockito.ArgumentMatchers.any;
import static org.mockito.ArgumentMatchers.anyInt;
import static org.mockito.ArgumentMatchers.anyLong;
import static org.mockito.BDDMockito.given;
import static org.mockito.BDDMockito.then;
import static org.mockito.BDDMockito.willAnswer;
import static org.mockito.BDDMockito.willReturn;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.never;
import static org.mockito.Mockito.spy;
import static org.mockito.Mockito.times;

/**
 * Tests {@link FencingTable} with the update counts and errors of MySQL that H2 does not
 * have. {@code MySqlUpsertIT} uses real servers.
 */
class MySqlRepliesTests {

	private final DataSource dataSource = mock(Answers.RETURNS_DEEP_STUBS);

	/** The only statement, as if a driver or pool had cached it. */
	private final PreparedStatement statement = mock();

	private int queryTimeout;

	@BeforeEach
	void connect() throws SQLException {
		Connection connection = this.dataSource.getConnection();
		given(connection.getMetaData().getDatabaseProductName()).willReturn("MySQL");
		given(connection.prepareStatement(any())).willReturn(this.statement);
		willAnswer((call) -> this.queryTimeout = call.getArgument(0)).given(this.statement).setQueryTimeout(anyInt());
		given(this.statement.getQueryTimeout()).will((call) -> this.queryTimeout);
	}

	@ParameterizedTest
	@MethodSource("overflows")
	void returnsRowOfSuccessorAfterOverflow(SQLException overflow) throws SQLException {
		assertThat(storeWithError(5, 9L, overflow).token()).isEqualTo(9);
	}

	/** Return the errors of Connector/J and of MariaDB's driver. */
	static Stream<SQLException> overflows() {
		return Stream.of(new DataTruncation(0, true, false, 0, 0),
				new SQLSyntaxErrorException("Out of range", "22003", 1690));
	}

	@ParameterizedTest
	@NullSource
	@ValueSource(longs = { 4, 5 })
	void throwsOverflowThatNoHigherTokenExplains(Long stored) {
		assertThatExceptionOfType(DataAccessException.class)
			.isThrownBy(() -> storeWithError(5, stored, new SQLException("Out of range", "22003")));
	}

	private Row storeWithError(long token, Long stored, SQLException error) throws SQLException {
		FencingTable table = open();
		givenRow(stored);
		given(this.statement.executeUpdate()).willThrow(error);
		return new TransactionTemplate(new DataSourceTransactionManager(this.dataSource))
			.execute((status) -> table.store("key", token, null));
	}

	@Test
	void refusesCommitOfStaleTokenIfServerIgnoresOverflow() throws SQLException {
		DefaultLockHandle lock = (DefaultLockHandle) new FakeCluster(1).client().acquire("a");
		FencingTable table = open();
		ResultSet rows = givenRow(lock.fencingToken());
		given(rows.getString(1)).willReturn(FencedLocks.keys(lock).get(0));
		given(rows.getLong(2)).willReturn(lock.fencingToken() + 1);
		new TransactionTemplate(new DataSourceTransactionManager(this.dataSource)).executeWithoutResult((status) -> {
			TransactionFence fence = new TransactionFence(
					new ManagedDatabase(this.dataSource, true, () -> table, () -> null), null, (_) -> false);
			LockScope scope = mock(Answers.RETURNS_DEEP_STUBS);
			given(scope.claim().isFenced()).willReturn(true);
			given(scope.locks()).willReturn(List.of(lock));
			fence.fenceScopes(List.of(scope), false);
			assertThat(fence.failure()).isNull();
			assertThatExceptionOfType(OptimisticLockingFailureException.class).isThrownBy(fence::verifyRows);
			fence.completed();
		});
	}

	@ParameterizedTest
	@CsvSource(textBlock = """
			# the levels when the token is stored and before the commit, where 3 is the default
			3, 3, false
			3, 2, true
			2, 2, false
			2, 3, false
			""")
	void rejectsCommitIfDefaultIsolationIsChangedAfterToken(int stamped, int current, boolean rejected)
			throws SQLException {
		ResultSet variable = this.dataSource.getConnection()
			.createStatement()
			.executeQuery("SHOW VARIABLES LIKE 'tx_isolation'");
		given(variable.next()).willReturn(true);
		given(variable.getString(2)).willReturn("REPEATABLE-READ");
		DefaultLockHandle lock = (DefaultLockHandle) new FakeCluster(1).client().acquire("a");
		FencingTable table = spy(open());
		willReturn(new Row(lock.fencingToken(), 7)).given(table).store(any(), anyLong(), any());
		ResultSet row = givenRow(lock.fencingToken());
		given(row.getString(1)).willReturn(FencedLocks.keys(lock).getFirst());
		given(row.getLong(2)).willReturn(lock.fencingToken());
		given(row.getLong(3)).willReturn(7 + stamped * IsolationStamp.UNIT);
		given(row.getInt(4)).willReturn(current);
		LockScope scope = mock(Answers.RETURNS_DEEP_STUBS);
		given(scope.claim().isFenced()).willReturn(true);
		given(scope.locks()).willReturn(List.of(lock));
		new TransactionTemplate(new DataSourceTransactionManager(this.dataSource)).executeWithoutResult((_) -> {
			TransactionFence fence = new TransactionFence(
					new ManagedDatabase(this.dataSource, true, () -> table, () -> null), null, (_) -> false);
			fence.fenceScopes(List.of(scope), false);
			Throwable failure = catchThrowable(fence::verifyRows);
			fence.completed();
			assertThat(failure).matches((ex) -> rejected ? ex instanceof IllegalStateException : ex == null);
		});
	}

	private ResultSet givenRow(Long token) throws SQLException {
		ResultSet rows = mock();
		given(rows.next()).willReturn(token != null, false);
		given(rows.getLong(1)).willReturn((token != null) ? token : 0);
		given(this.statement.executeQuery()).willReturn(rows);
		return rows;
	}

	@ParameterizedTest
	@ValueSource(ints = { 2, 3 })
	void rejectsTableWhoseRowIsChangedByLockingIt(int count) throws SQLException {
		given(this.statement.executeUpdate()).willReturn(1, count);
		assertThatExceptionOfType(RedlockConfigurationException.class).isThrownBy(this::open)
			.withMessageContaining("changes rows by itself");
	}

	@Test
	void rejectsChangedRowThatOnlyServerCounts() throws SQLException {
		given(this.statement.executeUpdate()).willReturn(1);
		ResultSet count = this.dataSource.getConnection().createStatement().executeQuery("SELECT ROW_COUNT()");
		given(count.next()).willReturn(true);
		given(count.getInt(1)).willReturn(2);
		assertThatExceptionOfType(RedlockConfigurationException.class).isThrownBy(this::open)
			.withMessageContaining("changes rows by itself");
	}

	@ParameterizedTest
	@ValueSource(ints = { 0, 1 })
	void acceptsPlainTableWithoutWarning(int count) throws SQLException {
		given(this.statement.executeUpdate()).willReturn(1, count);
		assertThat(LogCapture.during(this::open)).isEmpty();
	}

	@ParameterizedTest
	@MethodSource
	void skipsBlockedCheckWithWarning(SQLException error) throws SQLException {
		given(this.statement.executeUpdate()).willThrow(error);
		assertThat(LogCapture.during(this::open)).singleElement().asString().contains("not checked for triggers");
		then(this.statement).should().setQueryTimeout(2);
		then(this.dataSource.getConnection()).should(times(2)).rollback();
	}

	static Stream<SQLException> skipsBlockedCheckWithWarning() {
		return Stream.of(new SQLTimeoutException(), new SQLException("Interrupted", "70100", 1317),
				new SQLException("Lock wait timeout", "HY000", 1205), new SQLException("Deadlock", "40001", 1213));
	}

	@ParameterizedTest
	@MethodSource
	void reportsRootCauseOfOtherError(SQLException error) throws SQLException {
		given(this.statement.executeUpdate()).willThrow(error);
		assertThatExceptionOfType(RedlockConfigurationException.class).isThrownBy(this::open)
			.withMessageContaining(": " + error.getMessage());
	}

	static Stream<SQLException> reportsRootCauseOfOtherError() {
		return Stream.of(new SQLSyntaxErrorException("INSERT command denied", "42000", 1142),
				new SQLTransientConnectionException("Connection reset"));
	}

	@ParameterizedTest
	@CsvSource(textBlock = """
			# renewed, kept, maxHold, other timeout, expected
			false, false,     ,  0,  8
			false, false,     , 20,  8
			false, false,     ,  3,  3
			false, false, PT5S,  0,  3
			false, true,  PT1M,  0, 10
			false, true,      ,  0, 10
			true,  false, PT9S,  0,  7
			true,  false, PT1M,  0, 10
			true,  false,     ,  0, 10
			""")
	void waitsForRowForOneTtlOrUntilLockMustEnd(boolean renewed, boolean kept, Duration maxHold, int otherTimeout,
			int expected) throws SQLException {
		FakeCluster cluster = new FakeCluster(1);
		LockOptions.Builder options = LockOptions.builder().ttl(Duration.ofSeconds(10)).autoExtend(renewed);
		Optional.ofNullable(maxHold).ifPresent(options::maxHold);
		DefaultLockHandle lock = (DefaultLockHandle) cluster.client().acquire("a", options.build());
		lock.state().setKept(kept);
		cluster.time().advance(Duration.ofMillis(2500));
		FencingTable table = open();
		List<Integer> timeouts = new ArrayList<>();
		this.queryTimeout = otherTimeout;
		given(this.statement.executeQuery()).willReturn(mock());
		given(this.statement.executeUpdate()).will((call) -> {
			timeouts.add(this.queryTimeout);
			throw new SQLTimeoutException();
		});
		new TransactionTemplate(new DataSourceTransactionManager(this.dataSource)).executeWithoutResult((status) -> {
			TransactionFence fence = new TransactionFence(
					new ManagedDatabase(this.dataSource, true, () -> table, () -> null), null, (_) -> false);
			assertThatExceptionOfType(QueryTimeoutException.class).isThrownBy(() -> fence.fenceHandle(lock))
				.withMessageContaining("former holder");
			fence.completed();
		});
		assertThat(timeouts).containsExactly(expected);
		assertThat(this.queryTimeout).isEqualTo(otherTimeout);
	}

	@Test
	void cleanupLeavesIsolationLevelOfSessionAlone() throws SQLException {
		new FencingTableCleanup(open(), Duration.ofDays(1), mock(TimeSource.class)).start();
		Connection connection = this.dataSource.getConnection();
		then(connection.createStatement()).should().execute("SET TRANSACTION ISOLATION LEVEL READ COMMITTED");
		then(connection).should(never()).setTransactionIsolation(anyInt());
	}

	@Test
	void startupCheckLeavesNoTimeoutOnCachedStatement() {
		open();
		assertThat(this.queryTimeout).isZero();
	}

	@ParameterizedTest
	@ValueSource(ints = { 0, 1 })
	void timeoutOfTransactionAppliesButDoesNotStayOnCachedStatement(int defaultOfPool) throws SQLException {
		FencingTable table = open();
		this.queryTimeout = defaultOfPool;
		given(this.statement.executeUpdate()).will((call) -> {
			assertThat(this.queryTimeout).isBetween(30, 60);
			return 2;
		});
		TransactionTemplate transaction = new TransactionTemplate(new DataSourceTransactionManager(this.dataSource));
		transaction.setTimeout(60);
		transaction.executeWithoutResult((status) -> table.store("key", 5, null));
		assertThat(this.queryTimeout).isEqualTo(defaultOfPool);
	}

	private FencingTable open() {
		return FencingTable.open(this.dataSource, FencingTableName.DEFAULT, (missing) -> false);
	}

}
