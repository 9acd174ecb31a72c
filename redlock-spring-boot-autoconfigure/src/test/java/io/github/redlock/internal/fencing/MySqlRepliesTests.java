/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.fencing;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.SQLSyntaxErrorException;
import java.sql.SQLTimeoutException;
import java.sql.SQLTransientConnectionException;
import java.util.stream.Stream;

import javax.sql.DataSource;

import io.github.redlock.RedlockConfigurationException;
import io.github.redlock.support.LogCapture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.mockito.Answers;

import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.transaction.support.TransactionTemplate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.mockito.ArgumentMatchers.any;
import static org.mockito.BDDMockito.given;
import static org.mockito.BDDMockito.then;
import static org.mockito.Mockito.mock;

/**
 * Tests {@link FencingTable} with the update counts and errors of MySQL that H2 does not
 * have. {@code MySqlUpsertIT} uses real servers.
 */
class MySqlRepliesTests {

	private final DataSource dataSource = mock(Answers.RETURNS_DEEP_STUBS);

	private final PreparedStatement statement = mock();

	@BeforeEach
	void connect() throws SQLException {
		Connection connection = this.dataSource.getConnection();
		given(connection.getMetaData().getDatabaseProductName()).willReturn("MySQL");
		given(connection.prepareStatement(any())).willReturn(this.statement);
	}

	@ParameterizedTest
	@CsvSource({ "0, 9", "1, 9", "2, 5", "3, 9" })
	void readsRowUnlessUpdateCountProvesChange(int count, long expectedToken) throws SQLException {
		FencingTable table = open();
		ResultSet successor = mock();
		given(successor.next()).willReturn(true, false);
		given(successor.getLong(1)).willReturn(9L);
		given(this.statement.executeQuery()).willReturn(successor);
		given(this.statement.executeUpdate()).willReturn(count);
		new TransactionTemplate(new DataSourceTransactionManager(this.dataSource))
			.executeWithoutResult((status) -> assertThat(table.store("key", 5, null).token()).isEqualTo(expectedToken));
	}

	@ParameterizedTest
	@ValueSource(ints = { 2, 3 })
	void rejectsTableWhoseRowIsChangedByStaleToken(int count) throws SQLException {
		given(this.statement.executeUpdate()).willReturn(1, count);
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
	}

	static Stream<SQLException> skipsBlockedCheckWithWarning() {
		return Stream.of(new SQLTimeoutException(), new SQLException("Lock wait timeout", "HY000", 1205),
				new SQLException("Deadlock", "40001", 1213));
	}

	@ParameterizedTest
	@MethodSource
	void reportsRootCauseOfOtherError(SQLException error) throws SQLException {
		given(this.statement.executeUpdate()).willThrow(error);
		assertThatExceptionOfType(RedlockConfigurationException.class).isThrownBy(this::open)
			.withMessageContaining("not writable: " + error.getMessage());
	}

	static Stream<SQLException> reportsRootCauseOfOtherError() {
		return Stream.of(new SQLSyntaxErrorException("INSERT command denied", "42000", 1142),
				new SQLTransientConnectionException("Connection reset"));
	}

	private FencingTable open() {
		return FencingTable.open(this.dataSource, (embedded) -> false);
	}

}
