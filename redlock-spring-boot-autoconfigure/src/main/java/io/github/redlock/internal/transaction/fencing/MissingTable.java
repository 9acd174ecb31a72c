/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.transaction.fencing;

import java.sql.Connection;
import java.sql.DatabaseMetaData;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.Objects;

import io.github.redlock.internal.core.options.MessageValues;
import io.github.redlock.internal.transaction.fencing.FencingObstacle.Kind;
import org.jspecify.annotations.Nullable;

import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.SingleConnectionDataSource;

/**
 * A {@link FencingTable} that does not exist yet, and the harm that creating it could do:
 * <ul>
 * <li>If it were the first table of its schema, a later Flyway job would reject that
 * schema, or take it for a baseline and skip the first migration.</li>
 * <li>If the entities are in another schema, this one can belong to someone else.</li>
 * <li>If it got another owner than its neighbors on PostgreSQL, their owner's
 * {@code pg_dump} and {@code GRANT ON ALL TABLES} would fail.</li>
 * <li>If its neighbors are granted to a role that transactions assume with
 * {@code SET LOCAL ROLE}, the table would pass the checks at startup, but those
 * transactions could not write it.</li>
 * <li>If a publication of PostgreSQL included it, each subscriber that lacks the table
 * would stop at its first row.</li>
 * </ul>
 */
public final class MissingTable {

	/**
	 * The ordinary tables of a schema on PostgreSQL. Like Flyway, it ignores those of
	 * extensions.
	 */
	private static final String POSTGRESQL_TABLES = """
			FROM pg_class c JOIN pg_namespace n ON n.oid = c.relnamespace WHERE c.relkind IN ('r', 'p')
			AND NOT EXISTS (SELECT 1 FROM pg_depend d WHERE d.objid = c.oid AND d.deptype = 'e') AND n.nspname = ?""";

	private final Connection connection;

	private final FencingStatements sql;

	private final JdbcTemplate jdbc;

	private final boolean embedded;

	private final int majorVersion;

	/** The schema that would contain the table. */
	private final @Nullable String schema;

	/** The schema that Hibernate is configured to use instead of the connection's. */
	private @Nullable String entitySchema;

	MissingTable(Connection connection, FencingStatements sql) throws SQLException {
		DatabaseMetaData metadata = connection.getMetaData();
		this.connection = connection;
		this.sql = sql;
		this.jdbc = new JdbcTemplate(new SingleConnectionDataSource(connection, true));
		this.embedded = sql.dialect.isEmbedded(metadata);
		this.majorVersion = metadata.getDatabaseMajorVersion();
		this.schema = sql.schemaIn(connection);
	}

	/** Tell this table where the application's entities are. */
	void besideEntities(Map<String, Object> jpaProperties) {
		String name = Objects.toString(jpaProperties.get(entitySchemaProperty()), "").replaceAll("[`\"]", "").strip();
		this.entitySchema = name.isEmpty() ? null : name;
	}

	private String entitySchemaProperty() {
		return (this.sql.dialect == FencingDialect.MYSQL) ? "hibernate.default_catalog" : "hibernate.default_schema";
	}

	/** Return whether the database is in this JVM's memory, out of any job's reach. */
	public boolean isEmbedded() {
		return this.embedded;
	}

	/** Return whether creating the table does none of the harm above. */
	public boolean isSafeToCreate() {
		return this.embedded || harm() == null;
	}

	/** Explain why the table has not been created. */
	FencingObstacle obstacle() {
		FencingObstacle harm = this.embedded ? null : harm();
		return (harm != null) ? harm : FencingObstacle.needsTable(Kind.PERMANENT, this.sql, "is missing",
				" Alternatively, remove redlock.fencing.jdbc.initialize-schema, so that the table is created.", null);
	}

	/** Explain that the table will be created at a later time. */
	FencingObstacle postponed() {
		return FencingObstacle.needsTable(Kind.TEMPORARY, this.sql,
				"is missing, and is created once the number of tables in its schema has stopped changing", "", null);
	}

	private @Nullable FencingObstacle harm() {
		if (!this.sql.qualified && this.entitySchema != null && !this.entitySchema.equalsIgnoreCase(this.schema)) {
			return FencingObstacle.needsName(this.sql,
					"is missing, and is not created in the connection's default schema, because "
							+ entitySchemaProperty() + " names another one",
					this.entitySchema);
		}
		if (this.schema == null && this.sql.dialect == FencingDialect.MYSQL) {
			return FencingObstacle.needsName(this.sql, "has no database, because the JDBC URL names none", "shop");
		}
		if (countTables() == 0) {
			return firstTable();
		}
		if (isPublished()) {
			return FencingObstacle.needsTable(Kind.PERMANENT, this.sql,
					"is missing, and is not created because a publication would include it",
					" Create it on each subscriber first, because a subscriber stops at a table that it lacks.", null);
		}
		return (isPostgreSql() && this.schema != null) ? wrongPrivileges(this.schema) : null;
	}

	private @Nullable FencingObstacle wrongPrivileges(String schema) {
		List<String> owners = otherOwners();
		if (!owners.isEmpty()) {
			return FencingObstacle.needsTable(Kind.PERMANENT, this.sql,
					"is missing, and is not created because other tables of its schema belong to "
							+ MessageValues.format(owners)
							+ ", whose backups and grants would fail on a table of this user",
					" Run that migration as the owner of those tables.", null);
		}
		List<String> roles = AssumedRoles.withoutAccessToNewTable(this.jdbc, schema, this.majorVersion);
		return roles.isEmpty() ? null : FencingObstacle.needsTable(Kind.PERMANENT, this.sql,
				"is missing, and is not created because other tables of its schema are granted to "
						+ MessageValues.format(roles)
						+ ", which transactions can assume with SET ROLE, and which could not write a new table",
				" In that migration, also run: " + TablePrivileges.grant(this.sql.table, String.join(", ", roles))
						+ " If no locked transaction assumes such a role, you can set"
						+ " redlock.fencing.jdbc.initialize-schema=always instead.",
				null);
	}

	/**
	 * Migrations may still fill an empty schema, unless it was named only for this table.
	 */
	private FencingObstacle firstTable() {
		String own = (this.entitySchema != null) ? this.entitySchema : this.sql.currentSchema(this.connection);
		boolean separate = own != null && !own.equalsIgnoreCase(this.schema) && countTables(own) > 0;
		return FencingObstacle.needsTable(separate ? Kind.PERMANENT : Kind.TEMPORARY, this.sql,
				"is missing, and is not created as the first table of its schema, which a later migration would"
						+ " no longer find empty",
				" If your migrations have not run yet, run them. Only if no migration will use that schema, set"
						+ " redlock.fencing.jdbc.initialize-schema=always instead.",
				null);
	}

	int countTables() {
		return (this.schema != null) ? countTables(this.schema) : 0;
	}

	private int countTables(String schema) {
		return Objects.requireNonNull(this.jdbc.queryForObject("SELECT COUNT(*) "
				+ (isPostgreSql() ? POSTGRESQL_TABLES : "FROM INFORMATION_SCHEMA.TABLES WHERE TABLE_SCHEMA = ?"),
				Integer.class, schema));
	}

	/**
	 * Return the other owners of the schema's tables. If this user owns some too, omit
	 * those who have all its privileges, such as a superuser who has copied a table.
	 */
	private List<String> otherOwners() {
		boolean owns = exists("SELECT 1 " + POSTGRESQL_TABLES + " AND pg_get_userbyid(c.relowner) = current_user",
				String.valueOf(this.schema));
		return this.jdbc.query(
				"SELECT DISTINCT pg_get_userbyid(c.relowner) " + POSTGRESQL_TABLES
						+ (owns ? " AND NOT pg_has_role(c.relowner, current_user, 'USAGE')" : "") + " ORDER BY 1",
				(row, _) -> row.getString(1), this.schema);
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
