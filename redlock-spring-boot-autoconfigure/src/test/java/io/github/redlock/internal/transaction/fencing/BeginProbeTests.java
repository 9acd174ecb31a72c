/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.transaction.fencing;

import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;

import javax.sql.DataSource;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.mockito.Answers;

import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.jdbc.datasource.SingleConnectionDataSource;
import org.springframework.transaction.support.TransactionTemplate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.BDDMockito.given;
import static org.mockito.BDDMockito.then;
import static org.mockito.BDDMockito.willThrow;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.times;

/** Tests that a {@link BeginProbe} is used only if the server itself answers it. */
class BeginProbeTests {

	private static final String SET = "SET TRANSACTION READ WRITE";

	private final SQLException begun = new SQLException("A transaction is in progress", "25001", 1568);

	private final Connection connection = mock(Answers.RETURNS_DEEP_STUBS);

	private BeginProbe choose() throws SQLException {
		return BeginProbe.choose(this.connection,
				new FencingStatements(FencingDialect.MYSQL, FencingTableName.DEFAULT));
	}

	@Test
	void trustsServerThatRejectsStatementAfterQuery() throws SQLException {
		given(this.connection.createStatement().execute(SET)).willThrow(this.begun);
		assertThat(choose()).isEqualTo(BeginProbe.SET_TRANSACTION);
	}

	/** With several routes, the table keeps its unqualified name. */
	@Test
	void tableUsesProbeOnlyWithOneRoute() {
		DataSource dataSource = new SingleConnectionDataSource(this.connection, true);
		FencingTable table = new FencingTable(dataSource,
				new FencingTableInitializer.Traits(
						new FencingStatements(FencingDialect.MYSQL, FencingTableName.DEFAULT), true, "shop",
						BeginProbe.SET_TRANSACTION));
		new TransactionTemplate(new DataSourceTransactionManager(dataSource)).executeWithoutResult((_) -> {
			assertThat(table.hasBegun()).isEmpty();
			assertThat(table.qualified(false).hasBegun()).contains(false);
		});
	}

	@Test
	void distrustsProxyThatAcceptsStatement() throws SQLException {
		assertThat(choose()).isNull();
	}

	@Test
	void survivesProxyThatSendsStatementLater() throws SQLException {
		willThrow(this.begun).willDoNothing().given(this.connection).rollback();
		assertThat(choose()).isNull();
		then(this.connection).should(times(2)).rollback();
	}

	@Test
	void distrustsFilterThatAlwaysRejectsStatement() throws SQLException {
		given(this.connection.createStatement().execute(SET)).willThrow(new SQLException("not allowed"));
		assertThat(choose()).isNull();
	}

	@ParameterizedTest
	@CsvSource({ "1, VARIABLE", "0," })
	void trustsVariableOfMariaDbOnlyIfItShowsTransaction(String value, BeginProbe expected) throws SQLException {
		given(this.connection.getMetaData().getDatabaseProductVersion()).willReturn("10.11.14-MariaDB");
		ResultSet row = this.connection.createStatement().executeQuery("SELECT @@in_transaction");
		given(row.next()).willReturn(true);
		given(row.getString(1)).willReturn(value);
		assertThat(choose()).isEqualTo(expected);
	}

}
