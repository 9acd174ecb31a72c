/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.fencing;

import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Locale;
import java.util.Optional;

import javax.sql.DataSource;

import org.jspecify.annotations.Nullable;

import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.support.TransactionTemplate;
import org.springframework.util.ClassUtils;

/**
 * The databases that can contain the {@link FencingTable}. Each database uses its own
 * upsert, because an {@code UPDATE} followed by an {@code INSERT} deadlocks on the gap
 * locks of MySQL and MariaDB.
 */
enum FencingDialect {

	POSTGRESQL("""
			INSERT INTO redlock_fence AS f (resource_key, token, version) VALUES (?, ?, 1)
			ON CONFLICT (resource_key) DO UPDATE SET token = GREATEST(f.token, ?), version = f.version + 1
			RETURNING token, version""",
			// Without FOR UPDATE, Pgpool-II can send the query to a standby.
			"SELECT CONCAT_WS(' ', EXTRACT(EPOCH FROM pg_postmaster_start_time()), current_database(), to_regclass('redlock_fence')::oid) FOR UPDATE") {

		private final @Nullable Class<?> driverType = ClassUtils.isPresent(PG_CONNECTION, null)
				? ClassUtils.resolveClassName(PG_CONNECTION, null) : null;

		@Override
		@Nullable Object session(Connection connection) {
			try {
				if (this.driverType == null || !connection.isWrapperFor(this.driverType)) {
					return null;
				}
				// A wrapper that creates a proxy for each call reveals nothing.
				Object session = connection.unwrap(this.driverType);
				return (session == connection.unwrap(this.driverType)) ? session : null;
			}
			catch (SQLException | RuntimeException ex) {
				// A wrapper hides the driver, or the connection is closed and cannot
				// commit.
				return null;
			}
		}

		/** The driver would change the session, which PgBouncer shares with others. */
		@Override
		TransactionTemplate readCommitted(DataSource dataSource) {
			return new TransactionTemplate(new DataSourceTransactionManager(dataSource) {

				@Override
				protected void prepareTransactionalConnection(Connection connection, TransactionDefinition definition)
						throws SQLException {
					try (Statement statement = connection.createStatement()) {
						statement.execute("SET TRANSACTION ISOLATION LEVEL READ COMMITTED");
					}
					catch (SQLException ex) {
						// With autosave, older drivers begin with a savepoint. The
						// default
						// level then stays, and a conflict postpones the cleanup.
						if (!ACTIVE_TRANSACTION.equals(ex.getSQLState())) {
							throw ex;
						}
					}
				}

			});
		}

	},

	MYSQL("""
			INSERT INTO redlock_fence (resource_key, token, version) VALUES (?, ?, 1)
			ON DUPLICATE KEY UPDATE token = GREATEST(token, ?), version = version + 1""",
			"SELECT CONCAT_WS(' ', @@hostname, @@port, DATABASE())"),

	H2("""
			MERGE INTO redlock_fence f USING (VALUES (CAST(? AS VARCHAR(64)), CAST(? AS BIGINT))) n (resource_key, token)
			ON f.resource_key = n.resource_key
			WHEN MATCHED THEN UPDATE SET token = GREATEST(f.token, ?), version = f.version + 1
			WHEN NOT MATCHED THEN INSERT (resource_key, token, version) VALUES (n.resource_key, n.token, 1)""",
			"SELECT CONCAT_WS(' ', DATABASE_PATH(), DATABASE(), CURRENT_SCHEMA)");

	private static final String PG_CONNECTION = "org.postgresql.PGConnection";

	private static final String ACTIVE_TRANSACTION = "25001";

	/** The statement that locks a row. Its parameters are the key and twice the token. */
	final String upsert;

	/** The query that identifies the table to which the name refers on a connection. */
	final String location;

	FencingDialect(String upsert, String location) {
		this.upsert = upsert;
		this.location = location;
	}

	/** Return the dialect for the product name that a JDBC driver reports. */
	static Optional<FencingDialect> of(String product) {
		return Optional.ofNullable(switch (product) {
			case "PostgreSQL" -> POSTGRESQL;
			case "MySQL", "MariaDB" -> MYSQL;
			case "H2" -> H2;
			default -> null;
		});
	}

	/**
	 * Return the driver's own connection behind all wrappers, if it is known and needed.
	 * A wrapper can replace it during a transaction. MySQL verifies its rows instead.
	 */
	@Nullable Object session(Connection connection) {
		return null;
	}

	/** Return a template for transactions that leave no isolation level behind. */
	TransactionTemplate readCommitted(DataSource dataSource) {
		TransactionTemplate transaction = new TransactionTemplate(new DataSourceTransactionManager(dataSource));
		transaction.setIsolationLevel(TransactionDefinition.ISOLATION_READ_COMMITTED);
		return transaction;
	}

	/** Return the classpath location of the script that creates the table. */
	String schema() {
		return "io/github/redlock/jdbc/schema-" + name().toLowerCase(Locale.ROOT) + ".sql";
	}

}
