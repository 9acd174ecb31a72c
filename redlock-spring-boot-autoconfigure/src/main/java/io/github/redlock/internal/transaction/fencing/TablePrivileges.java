/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.transaction.fencing;

import java.sql.Connection;
import java.sql.SQLException;

import io.github.redlock.internal.core.options.MessageValues;
import org.jspecify.annotations.Nullable;

import org.springframework.dao.DataAccessException;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.SingleConnectionDataSource;

/** Finds out who must let the application write an existing {@link FencingTable}. */
final class TablePrivileges {

	private TablePrivileges() {
	}

	/**
	 * Return the remedy as a sentence, or {@code null} if the table is not known to
	 * exist. MySQL hides a table on which the user has no privilege.
	 */
	static @Nullable String describeGrant(Connection connection, FencingStatements sql) {
		JdbcTemplate jdbc = new JdbcTemplate(new SingleConnectionDataSource(connection, true));
		try {
			return switch (sql.dialect) {
				case POSTGRESQL -> onPostgreSql(jdbc, sql);
				case MYSQL -> onMySql(jdbc, sql, sql.schemaIn(connection));
				case H2 -> null;
			};
		}
		catch (SQLException | DataAccessException _) {
			// The table is missing, or the user may not even look into its schema.
			return null;
		}
	}

	static String grant(String table, String user) {
		return "GRANT SELECT, INSERT, UPDATE, DELETE ON " + MessageValues.format(table) + " TO "
				+ MessageValues.format(user) + ";";
	}

	private static String onPostgreSql(JdbcTemplate jdbc, FencingStatements sql) {
		return jdbc.queryForObject(
				"SELECT pg_get_userbyid(relowner), quote_ident(current_user), quote_ident(n.nspname) || '.' || quote_ident(relname), relrowsecurity"
						+ " FROM pg_class c JOIN pg_namespace n ON n.oid = c.relnamespace WHERE c.oid = to_regclass(?)",
				(row, _) -> "As its owner, " + MessageValues.format(row.getString(1)) + ", run: "
						+ grant(row.getString(3), row.getString(2))
						+ (row.getBoolean(4) ? " Also disable its row-level security." : ""),
				sql.table);
	}

	private static String onMySql(JdbcTemplate jdbc, FencingStatements sql, @Nullable String schema) {
		return jdbc.queryForObject(
				"SELECT CURRENT_USER(), TABLE_SCHEMA, TABLE_NAME FROM INFORMATION_SCHEMA.TABLES WHERE TABLE_SCHEMA = ? AND TABLE_NAME = ?",
				(row, _) -> {
					String user = row.getString(1);
					int at = user.lastIndexOf('@');
					return "As an administrator, run: " + grant(
							sql.dialect.quote(row.getString(2)) + "." + row.getString(3),
							sql.dialect.quote(user.substring(0, at)) + "@" + sql.dialect.quote(user.substring(at + 1)));
				}, schema, sql.name.unqualified());
	}

}
