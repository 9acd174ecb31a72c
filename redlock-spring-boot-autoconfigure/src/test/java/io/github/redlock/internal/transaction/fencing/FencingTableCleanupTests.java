/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.transaction.fencing;

import java.sql.SQLException;
import java.time.Duration;

import javax.sql.DataSource;

import io.github.redlock.support.DatabaseServer;
import io.github.redlock.support.LogCapture;
import io.github.redlock.support.VirtualTime;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.BDDMockito.willThrow;
import static org.mockito.Mockito.spy;

/**
 * Tests the decisions of the {@link FencingTableCleanup}. The database tests run it on
 * each database.
 */
class FencingTableCleanupTests {

	private static final FencingStatements POSTGRESQL = new FencingStatements(FencingDialect.POSTGRESQL,
			FencingTableName.DEFAULT);

	private static final FencingStatements MYSQL = new FencingStatements(FencingDialect.MYSQL,
			FencingTableName.DEFAULT);

	@ParameterizedTest
	@ValueSource(classes = { SQLException.class, InternalError.class })
	void nextRunDeletesRowsAfterFailure(Class<? extends Throwable> failure) throws SQLException {
		try (DatabaseServer database = DatabaseServer.h2()) {
			VirtualTime time = new VirtualTime();
			DataSource dataSource = spy(database.jdbc().getDataSource());
			new FencingTableCleanup(FencingTable.open(dataSource, FencingTableName.DEFAULT, (missing) -> true),
					Duration.ofDays(1), time)
				.start();
			database.jdbc().update("INSERT INTO redlock_fence VALUES ('old', 1, 1)");
			willThrow(failure).willCallRealMethod().given(dataSource).getConnection();
			assertThat(LogCapture.during(() -> time.advance(Duration.ofHours(2)))).singleElement()
				.asString()
				.contains("retrying later");
			assertThat(database.jdbc().queryForList("SELECT * FROM redlock_fence")).isEmpty();
		}
	}

	@Test
	void runsAlthoughDatabaseWasUnavailableAtStart() throws SQLException {
		try (DatabaseServer database = DatabaseServer.h2()) {
			VirtualTime time = new VirtualTime();
			DataSource dataSource = spy(database.jdbc().getDataSource());
			FencingTable table = FencingTable.open(dataSource, FencingTableName.DEFAULT, (missing) -> true);
			database.jdbc().update("INSERT INTO redlock_fence VALUES ('old', 1, 1)");
			willThrow(SQLException.class).willCallRealMethod().given(dataSource).getConnection();
			new FencingTableCleanup(table, Duration.ofDays(1), time).start();
			time.advance(Duration.ofHours(1));
			assertThat(database.jdbc().queryForList("SELECT * FROM redlock_fence")).isEmpty();
		}
	}

	@Test
	void postgreSqlFindsOldKeysInOrderOfStorage() {
		try (DatabaseServer database = DatabaseServer.h2()) {
			database.jdbc()
				.batchUpdate("CREATE TABLE redlock_fence (resource_key VARCHAR(64), token BIGINT)",
						"INSERT INTO redlock_fence VALUES ('c', 1), ('d', 5), ('a', 4), ('b', 1)");
			assertThat(POSTGRESQL.findOldKeys(database.jdbc(), 5, "a")).containsExactly("c", "a", "b");
			assertThat(MYSQL.findOldKeys(database.jdbc(), 5, "a")).containsExactly("b", "c");
		}
	}

	@Test
	void cleanupContinuesOnlyIfItCanFindOtherRows() {
		int full = FencingStatements.KEYS_PER_SCAN;
		assertThat(POSTGRESQL.mayHaveMoreOldKeys(full, 1)).isTrue();
		assertThat(POSTGRESQL.mayHaveMoreOldKeys(full, 0)).isFalse();
		assertThat(POSTGRESQL.mayHaveMoreOldKeys(full - 1, full - 1)).isFalse();
		assertThat(MYSQL.mayHaveMoreOldKeys(100, 0)).isTrue();
	}

}
