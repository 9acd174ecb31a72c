/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.transaction.fencing;

import java.sql.Connection;
import java.sql.DatabaseMetaData;
import java.sql.SQLException;

import io.github.redlock.internal.transaction.fencing.FencingObstacle.Kind;
import org.jspecify.annotations.Nullable;

import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.SingleConnectionDataSource;

/**
 * A {@link FencingTable} that does not exist yet, and the harm that creating it could do.
 * If it were the first table of its schema, a later Flyway job would reject that schema,
 * or take it for a baseline and skip the first migration. If a publication of PostgreSQL
 * included it, each subscriber that lacks the table would stop at its first row.
 */
public final class MissingTable {

	/**
	 * Lists the ordinary tables of PostgreSQL. Like Flyway, it ignores those of
	 * extensions.
	 */
	private static final String POSTGRESQL_TABLES = """
			SELECT 1 FROM pg_class c JOIN pg_namespace n ON n.oid = c.relnamespace WHERE c.relkind IN ('r', 'p')
			AND NOT EXISTS (SELECT 1 FROM pg_depend d WHERE d.objid = c.oid AND d.deptype = 'e')""";

	private final FencingStatements sql;

	private final JdbcTemplate jdbc;

	private final boolean embedded;

	private final int majorVersion;

	/** The schema that would contain the table. */
	private final @Nullable String schema;

	MissingTable(Connection connection, FencingStatements sql) throws SQLException {
		DatabaseMetaData metadata = connection.getMetaData();
		this.sql = sql;
		this.jdbc = new JdbcTemplate(new SingleConnectionDataSource(connection, true));
		this.embedded = sql.dialect.isEmbedded(metadata);
		this.majorVersion = metadata.getDatabaseMajorVersion();
		this.schema = sql.name.isQualified() ? sql.name.storedSchema(metadata) : currentSchema();
	}

	/** Return whether the database is in this JVM's memory, out of any job's reach. */
	public boolean isEmbedded() {
		return this.embedded;
	}

	/** Return whether creating the table disturbs neither migrations nor subscribers. */
	public boolean isSafeToCreate() {
		return this.embedded || (hasTables(this.schema) && !isPublished());
	}

	/** Explain why the table has not been created. */
	FencingObstacle obstacle() {
		if (!this.embedded && !hasTables(this.schema)) {
			// Migrations may still fill an empty database. If the application already has
			// tables elsewhere, this schema will probably stay empty.
			return FencingObstacle.needsTable(hasTablesElsewhere() ? Kind.PERMANENT : Kind.TEMPORARY, this.sql,
					"is missing, and is not created as the first table of its schema, which a later migration would"
							+ " no longer find empty",
					" If your migrations have not run yet, run them. With redlock.fencing.jdbc.initialize-schema=always,"
							+ " the table is created even in an empty schema.",
					null);
		}
		if (isPublished()) {
			return FencingObstacle.needsTable(Kind.PERMANENT, this.sql,
					"is missing, and is not created because a publication would include it",
					" Create it on each subscriber first, because a subscriber stops at a table that it lacks.", null);
		}
		return FencingObstacle.needsTable(Kind.PERMANENT, this.sql, "is missing",
				" Alternatively, remove redlock.fencing.jdbc.initialize-schema, so that the table is created.", null);
	}

	private @Nullable String currentSchema() {
		return this.jdbc.queryForObject("SELECT " + this.sql.dialect.currentSchema(), String.class);
	}

	private boolean hasTables(@Nullable String schema) {
		return schema != null && exists(isPostgreSql() ? POSTGRESQL_TABLES + " AND n.nspname = ?"
				: "SELECT 1 FROM INFORMATION_SCHEMA.TABLES WHERE TABLE_SCHEMA = ?", schema);
	}

	/** On MySQL, the other schemas usually belong to other applications. */
	private boolean hasTablesElsewhere() {
		return isPostgreSql()
				? exists(POSTGRESQL_TABLES + " AND LEFT(n.nspname, 3) <> 'pg_' AND n.nspname <> 'information_schema'"
						+ " AND has_table_privilege(c.oid, 'UPDATE')")
				: hasTables(currentSchema());
	}

	private boolean isPublished() {
		if (!isPostgreSql() || this.schema == null) {
			return false;
		}
		return exists("SELECT 1 FROM pg_publication WHERE puballtables") || (this.majorVersion >= 15 && exists(
				"SELECT 1 FROM pg_publication_namespace p JOIN pg_namespace n ON n.oid = p.pnnspid WHERE n.nspname = ?",
				this.schema));
	}

	private boolean isPostgreSql() {
		return this.sql.dialect == FencingDialect.POSTGRESQL;
	}

	private boolean exists(String query, Object... arguments) {
		return !this.jdbc.queryForList(query + " LIMIT 1", arguments).isEmpty();
	}

}
