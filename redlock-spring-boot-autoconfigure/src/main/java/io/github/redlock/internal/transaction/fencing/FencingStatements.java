/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.transaction.fencing;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Collections;
import java.util.List;

import org.jspecify.annotations.Nullable;

import org.springframework.core.io.ClassPathResource;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.SingleConnectionDataSource;

/** The SQL for one {@link FencingTable}, in the dialect of its database. Immutable. */
final class FencingStatements {

	/**
	 * The update count with which MySQL reports that an upsert has changed an existing
	 * row.
	 * @see <a href="https://dev.mysql.com/doc/refman/8.4/en/insert-on-duplicate.html">The
	 * MySQL reference</a>
	 */
	static final int ROW_CHANGED = 2;

	private static final String COLUMNS = " (resource_key, token, version)";

	/**
	 * The most keys that one scan of a PostgreSQL table returns. They take about 10 MB of
	 * heap. Each scan can start at the first page again, so a smaller number would make a
	 * large backlog expensive.
	 */
	static final int KEYS_PER_SCAN = 50_000;

	/**
	 * The most keys that one query in key order returns. The next query continues after
	 * them.
	 */
	private static final int KEYS_PER_RANGE = 100;

	final FencingDialect dialect;

	final IsolationStamp stamp;

	/** The configured name of the table. */
	final FencingTableName name;

	/** The schema that {@link #in} has added to an unqualified name. */
	final @Nullable String foundIn;

	/** The name as the statements write it. */
	final String table;

	/** Whether {@link #table} means the same whichever schema a connection selects. */
	final boolean qualified;

	/**
	 * Reads and locks the row of a key. A plain query could take the transaction's
	 * snapshot before the application's first query, and so hide later commits from it.
	 */
	final String selectRowForUpdate;

	/**
	 * Inserts or updates the row of a resource, and so locks it. An existing row keeps
	 * the higher of its own token and the given token, and its version is incremented.
	 * The parameters are the key, the token, and the token again. Each database uses its
	 * own upsert, because an {@code UPDATE} followed by an {@code INSERT} deadlocks on
	 * the gap locks of MySQL and MariaDB.
	 */
	final String upsert;

	/**
	 * The upsert for MySQL that stores a token and a given version. If the row already
	 * has a higher token, the statement fails with an arithmetic overflow, in every SQL
	 * mode. That leaves the row unchanged and the transaction open. The update count
	 * could not report a stale token, because the drivers return 1 both for a new row and
	 * for an unchanged one.
	 * @see #storeArguments
	 */
	final String storeUnlessStale;

	/**
	 * The upsert for MySQL and PostgreSQL that stores a token only if the row is new or
	 * has an expected state. Any other row is locked, but not changed.
	 * @see #conditionalArguments
	 */
	final String storeIfUnchanged;

	/**
	 * Identifies the table behind a connection. With a routing data source, two
	 * connections can lead to different fencing tables.
	 */
	final String location;

	/** Updates no row, but fails if the table is missing or not writable. */
	final String check;

	/** Deletes the row of a key. */
	final String delete;

	private final String oldKeys;

	FencingStatements(FencingDialect dialect, FencingTableName name) {
		this(dialect, name, null, IsolationStamp.NONE);
	}

	private FencingStatements(FencingDialect dialect, FencingTableName name, @Nullable String schema,
			IsolationStamp stamp) {
		String table = name.in((schema != null) ? dialect.quote(schema) : null);
		this.foundIn = schema;
		this.dialect = dialect;
		this.stamp = stamp;
		this.name = name;
		this.table = table;
		this.qualified = table.contains(".");
		this.selectRowForUpdate = "SELECT token, version FROM " + table + " WHERE resource_key = ? FOR UPDATE";
		this.upsert = upsert(dialect).formatted(table);
		this.storeUnlessStale = "INSERT INTO " + table + COLUMNS + " VALUES (?, ?, " + stamp.version()
				+ ") ON DUPLICATE KEY UPDATE version = CASE WHEN token > ? THEN token * " + Long.MAX_VALUE + " ELSE "
				+ stamp.version() + " END, token = GREATEST(token, ?)";
		this.storeIfUnchanged = storeIfUnchanged(dialect).formatted(table, stamp.version(), IsolationStamp.UNIT);
		this.location = location(dialect, table, this.qualified);
		this.check = "UPDATE " + table + " SET token = token, version = version WHERE resource_key = ''";
		this.delete = "DELETE FROM " + table + " WHERE resource_key = ?";
		this.oldKeys = "SELECT resource_key FROM " + table
				+ (dialect.findsOldKeysInKeyOrder()
						? " WHERE resource_key > ? AND token < ? ORDER BY resource_key LIMIT " + KEYS_PER_RANGE
						: " WHERE token < ? LIMIT " + KEYS_PER_SCAN);
	}

	/** Return a query for the key, token and version of some rows, which locks none. */
	String select(int keys) {
		return select(this.table, "", keys);
	}

	private static String select(String table, String moreColumns, int keys) {
		return "SELECT resource_key, token, version" + moreColumns + " FROM " + table + " WHERE resource_key "
				+ ((keys == 1) ? "= ?" : "IN (" + parameters(keys) + ")");
	}

	/**
	 * Like {@link #select(int)}, but lock the rows, and add the level for an
	 * {@link IsolationStamp}. For a list of keys, MySQL may scan a small table, and would
	 * then lock all its rows and gaps.
	 * @param schema the schema of the unqualified table, or {@code null} for the current
	 * one
	 */
	String selectForUpdate(@Nullable String schema, int keys) {
		String table = (schema != null) ? this.name.in(this.dialect.quote(schema)) : this.table;
		String level = (this.stamp.variable() != null) ? ", " + this.stamp.position() : "";
		return (this.dialect == FencingDialect.MYSQL && keys > 1)
				? String.join(" UNION ALL ", Collections.nCopies(keys, "(" + select(table, level, 1) + " FOR UPDATE)"))
				: select(table, level, keys) + " FOR UPDATE";
	}

	/**
	 * Like {@link #select(int)}, but add a row with an empty key if the server is a
	 * replica. A proxy could send a separate query to another server.
	 */
	String selectAndMarkReplica(int keys) {
		String replica = switch (this.dialect) {
			case POSTGRESQL -> "pg_is_in_recovery()";
			// MariaDB 12 reports a word, and each word is 0 as a number.
			case MYSQL -> "CONCAT(@@read_only) NOT IN ('0', 'OFF') OR @@innodb_read_only";
			case H2 -> "READONLY()";
		};
		return select(keys) + " UNION ALL SELECT '', 0, 0 FROM (SELECT " + replica + " AS r) s WHERE r";
	}

	private static String parameters(int count) {
		return String.join(", ", Collections.nCopies(count, "?"));
	}

	private static String upsert(FencingDialect dialect) {
		return switch (dialect) {
			case POSTGRESQL -> """
					INSERT INTO %s AS f (resource_key, token, version) VALUES (?, ?, 1)
					ON CONFLICT (resource_key) DO UPDATE SET token = GREATEST(f.token, ?), version = f.version + 1
					RETURNING token, version""";
			case MYSQL -> """
					INSERT INTO %s (resource_key, token, version) VALUES (?, ?, 1)
					ON DUPLICATE KEY UPDATE token = GREATEST(token, ?), version = version + 1""";
			case H2 -> """
					MERGE INTO %s f USING (VALUES (CAST(? AS VARCHAR(64)), CAST(? AS BIGINT))) n (resource_key, token)
					ON f.resource_key = n.resource_key
					WHEN MATCHED THEN UPDATE SET token = GREATEST(f.token, ?), version = f.version + 1
					WHEN NOT MATCHED THEN INSERT (resource_key, token, version) VALUES (n.resource_key, n.token, 1)""";
		};
	}

	/**
	 * In MySQL's second assignment, the version is already the new one, unless MariaDB
	 * has the mode SIMULTANEOUS_ASSIGNMENT. The condition holds in either case.
	 */
	private static String storeIfUnchanged(FencingDialect dialect) {
		return (dialect == FencingDialect.MYSQL) ? """
				INSERT INTO %s (resource_key, token, version) VALUES (?, ?, %2$s) ON DUPLICATE KEY UPDATE
				version = CASE WHEN token = ? AND MOD(version, %3$s) = ? THEN %2$s ELSE version END,
				token = CASE WHEN token = ? AND MOD(version, %3$s) IN (?, ?) THEN ? ELSE token END""" : """
				INSERT INTO %s AS f (resource_key, token, version) VALUES (?, ?, 1)
				ON CONFLICT (resource_key) DO UPDATE SET token = EXCLUDED.token, version = f.version + 1
				WHERE f.token = ? AND f.version = ? RETURNING token, version""";
	}

	/**
	 * The selected schema counts only for an unqualified name. Otherwise, an inner
	 * transaction of another tenant would take the shared table for another one, and wait
	 * for the row that its own caller has locked.
	 */
	private static String location(FencingDialect dialect, String table, boolean qualified) {
		String schema = qualified ? "" : ", " + dialect.currentSchema();
		return switch (dialect) {
			// The start time identifies the server. FOR UPDATE makes Pgpool-II send the
			// query to the primary, because a standby would look like a different server.
			case POSTGRESQL -> "SELECT CONCAT_WS(' ', EXTRACT(EPOCH FROM pg_postmaster_start_time()),"
					+ " current_database(), to_regclass('" + table.replace("'", "''") + "')::oid) FOR UPDATE";
			case MYSQL -> "SELECT CONCAT_WS(' ', @@hostname, @@port" + schema + ")";
			case H2 -> "SELECT CONCAT_WS(' ', DATABASE_PATH(), DATABASE()" + schema + ")";
		};
	}

	/** Return the statements for the unqualified table of the given schema. */
	FencingStatements in(String schema) {
		return new FencingStatements(this.dialect, this.name, schema, this.stamp);
	}

	FencingStatements with(IsolationStamp stamp) {
		return new FencingStatements(this.dialect, this.name, this.foundIn, stamp);
	}

	/** Return the statement that creates the table, on one line. */
	String create() {
		try {
			return new ClassPathResource(this.dialect.schema(), FencingStatements.class.getClassLoader())
				.getContentAsString(StandardCharsets.UTF_8)
				.replaceAll("--.*", "")
				.replaceAll("\\s+", " ")
				.strip()
				.replace(FencingTableName.DEFAULT.value(), this.table);
		}
		catch (IOException ex) {
			throw new UncheckedIOException(ex);
		}
	}

	/** Return a query for the schema in which the unqualified name finds the table. */
	String schema() {
		return (this.dialect == FencingDialect.POSTGRESQL)
				? "SELECT n.nspname FROM pg_class c JOIN pg_namespace n ON n.oid = c.relnamespace"
						+ " WHERE c.oid = to_regclass('" + this.name + "')"
				: "SELECT " + this.dialect.currentSchema();
	}

	static Object[] storeArguments(String key, long token, long version) {
		return new Object[] { key, token, version, token, version, token };
	}

	/** Return the arguments of {@link #storeIfUnchanged} on MySQL. */
	static Object[] conditionalArguments(String key, long token, long version, long expectedToken,
			long expectedVersion) {
		return new Object[] { key, token, version, expectedToken, expectedVersion, version, expectedToken,
				expectedVersion, version, token };
	}

	/**
	 * Find some of the rows whose token is lower than the given one, without locking
	 * them.
	 * @param after the last key of the previous result, or an empty string
	 */
	List<String> findOldKeys(JdbcTemplate jdbc, long token, String after) {
		Object[] arguments = this.dialect.findsOldKeysInKeyOrder() ? new Object[] { after, token }
				: new Object[] { token };
		return jdbc.query(this.oldKeys, (row, _) -> row.getString(1), arguments);
	}

	/**
	 * Return whether to call {@link #findOldKeys} again, given the outcome of its last
	 * result. If all rows of a scan were locked, the next scan could find the same ones.
	 */
	boolean mayHaveMoreOldKeys(int found, int deleted) {
		return this.dialect.findsOldKeysInKeyOrder() ? found == KEYS_PER_RANGE : found == KEYS_PER_SCAN && deleted > 0;
	}

	/**
	 * Return a query that locks the rows of some keys, if their tokens are below the
	 * given one and no other transaction has locked them.
	 */
	String lockUnlocked(int keys, long token) {
		return "SELECT resource_key FROM " + this.table + " WHERE token < " + token + " AND resource_key IN ("
				+ parameters(keys) + ") FOR UPDATE SKIP LOCKED";
	}

	/** Return the schema in which {@link #create} would put the table. */
	@Nullable String schemaIn(Connection connection) throws SQLException {
		if (this.qualified) {
			return (this.foundIn != null) ? this.foundIn : this.name.storedSchema(connection.getMetaData());
		}
		return currentSchema(connection);
	}

	@Nullable String currentSchema(Connection connection) {
		return new JdbcTemplate(new SingleConnectionDataSource(connection, true))
			.queryForObject("SELECT " + this.dialect.currentSchema(), String.class);
	}

}
