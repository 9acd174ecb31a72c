/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.transaction.fencing;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.Set;
import java.util.UUID;

import io.github.redlock.internal.transaction.fencing.FencingObstacle.Kind;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import org.springframework.dao.DataAccessException;
import org.springframework.jdbc.datasource.SingleConnectionDataSource;

/**
 * Tries the real statements of a fenced transaction on a temporary row, which is rolled
 * back. That reveals a missing privilege, and a table that cannot keep holders apart.
 */
final class FencingTableCheck {

	private static final Logger logger = LoggerFactory.getLogger(FencingTableCheck.class);

	/** The errors ER_LOCK_WAIT_TIMEOUT and ER_LOCK_DEADLOCK of MySQL and MariaDB. */
	private static final Set<Integer> MYSQL_BLOCKED = Set.of(1205, 1213);

	private static final Duration TIMEOUT = Duration.ofSeconds(2);

	/** The highest number that is stored without being a real token. */
	static final long TOKEN = 2;

	private static final long VERSION = 1;

	private final String key = UUID.randomUUID().toString();

	private final Connection connection;

	private final FencingStatements sql;

	private final TimedStatements statements;

	FencingTableCheck(Connection connection, FencingStatements sql) {
		this.connection = connection;
		this.sql = sql;
		this.statements = new TimedStatements(new SingleConnectionDataSource(connection, true));
	}

	/** Run the check on a connection with auto-commit. */
	void run() throws SQLException {
		this.connection.setAutoCommit(false);
		try {
			if (this.sql.dialect.hidesStaleSnapshots()) {
				checkOnMySql();
			}
			else {
				this.statements.execute(null, PreparedStatement::execute, this.sql.upsert, this.key, TOKEN, TOKEN);
			}
		}
		finally {
			this.connection.rollback();
			this.connection.setAutoCommit(true);
		}
		if (countRows() > 0) {
			throw defect("keeps a row after a rollback, as a MyISAM table does", " It must use InnoDB.");
		}
	}

	/**
	 * Check that locking a row leaves it unchanged, as
	 * {@link FencingTable#storeIfUnchanged} requires. A trigger that sets a timestamp on
	 * each update changes the row. The transaction would then read its own write instead
	 * of its snapshot, and miss that the snapshot is stale.
	 */
	private void checkOnMySql() throws SQLException {
		try {
			update(this.sql.storeUnlessStale, FencingStatements.storeArguments(this.key, TOKEN, VERSION));
			// A changed row normally counts as 2. MariaDB's system versioning also counts
			// the history row that it adds, so a higher count also means a change.
			int count = update(this.sql.storeIfUnchanged,
					FencingStatements.conditionalArguments(this.key, TOKEN, VERSION, 0, 0));
			if (Math.max(count, countOfServer()) >= FencingStatements.ROW_CHANGED) {
				throw defect("changes rows by itself, which can hide a stale snapshot",
						" It must have neither a BEFORE UPDATE trigger nor system versioning.");
			}
			if (countRows() > 1) {
				throw defect("accepts two rows for one resource", " Its primary key must be resource_key.");
			}
		}
		catch (DataAccessException ex) {
			boolean blocked = SqlErrors.isTimeout(SqlErrors.find(ex))
					|| (ex.getCause() instanceof SQLException cause && MYSQL_BLOCKED.contains(cause.getErrorCode()));
			if (!blocked) {
				throw ex;
			}
			logger
				.warn("The fencing table {} was not checked for triggers, because another transaction blocks new rows."
						+ " Verify that resource_key is its primary key, and that it has no BEFORE UPDATE trigger or system versioning",
						this.sql.table);
		}
	}

	/** Connector/J reports 1 instead of 2 with compensateOnDuplicateKeyUpdateCounts. */
	private int countOfServer() throws SQLException {
		try (Statement statement = this.connection.createStatement();
				ResultSet row = statement.executeQuery("SELECT ROW_COUNT()")) {
			return row.next() ? row.getInt(1) : 0;
		}
	}

	private int update(String statement, Object... arguments) {
		return this.statements.execute(TIMEOUT, PreparedStatement::executeUpdate, statement, arguments);
	}

	/**
	 * Count with an update, because a proxy can send a query to a replica, which may not
	 * have a new table yet.
	 */
	private int countRows() throws SQLException {
		try (Statement statement = this.connection.createStatement()) {
			return statement.executeUpdate(
					"UPDATE " + this.sql.table + " SET version = version + 1 WHERE resource_key = '" + this.key + "'");
		}
	}

	private FencingObstacle defect(String problem, String advice) {
		return FencingObstacle.needsTable(Kind.PERMANENT, this.sql, problem, advice, null);
	}

}
