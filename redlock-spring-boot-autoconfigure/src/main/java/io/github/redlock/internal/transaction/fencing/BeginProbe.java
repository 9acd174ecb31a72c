/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.transaction.fencing;

import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;

import org.jspecify.annotations.Nullable;

/**
 * Asks MySQL or MariaDB whether a transaction has used a table yet. If not, it has no
 * snapshot. A proxy can answer in the server's place, as ProxySQL before 3.0.13 does, and
 * Druid's wall filter rejects one of the questions. A probe is therefore
 * {@linkplain #choose tried} when the table is opened.
 */
enum BeginProbe {

	/** MySQL accepts this harmless statement only before a transaction has begun. */
	SET_TRANSACTION {

		@Override
		boolean hasBegun(Statement statement) throws SQLException {
			try {
				statement.execute("SET TRANSACTION READ WRITE");
				return false;
			}
			catch (SQLException ex) {
				if (!"25001".equals(ex.getSQLState())) {
					throw ex;
				}
				return true;
			}
		}

	},

	/** Only MariaDB has this variable. Its driver would log each error as a warning. */
	VARIABLE {

		@Override
		boolean hasBegun(Statement statement) throws SQLException {
			try (ResultSet row = statement.executeQuery("SELECT @@in_transaction")) {
				return !row.next() || !"0".equals(row.getString(1));
			}
		}

	};

	private static final int TIMEOUT_SECONDS = 2;

	abstract boolean hasBegun(Statement statement) throws SQLException;

	/**
	 * Return the probe that reports a transaction after its first query, if there is one.
	 * @param connection a connection with auto-commit
	 */
	static @Nullable BeginProbe choose(Connection connection, FencingStatements sql) throws SQLException {
		BeginProbe probe = String.valueOf(connection.getMetaData().getDatabaseProductVersion()).contains("MariaDB")
				? VARIABLE : SET_TRANSACTION;
		connection.setAutoCommit(false);
		try (Statement statement = connection.createStatement()) {
			statement.setQueryTimeout(TIMEOUT_SECONDS);
			statement.execute("SELECT token FROM " + sql.table + " WHERE resource_key = ''");
			boolean begun = probe.hasBegun(statement);
			// A proxy that has answered can send the statement now, which then fails.
			connection.rollback();
			return begun ? probe : null;
		}
		catch (SQLException _) {
			connection.rollback();
			return null;
		}
		finally {
			connection.setAutoCommit(true);
		}
	}

}
