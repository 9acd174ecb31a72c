/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.transaction.fencing;

import java.sql.SQLException;
import java.util.Objects;

import javax.sql.DataSource;

import io.github.redlock.RedlockConfigurationException;
import io.github.redlock.internal.core.options.MessageValues;
import org.jspecify.annotations.Nullable;

import org.springframework.core.NestedExceptionUtils;
import org.springframework.dao.DataAccessResourceFailureException;
import org.springframework.util.ClassUtils;
import org.springframework.util.StringUtils;

/** The reason why a {@link FencingTable} cannot be used, with its remedy. */
public final class FencingObstacle extends RedlockConfigurationException {

	private static final long serialVersionUID = 1L;

	private static final String OPT_OUT = " To do without this protection against lost updates, set"
			+ " redlock.fencing.jdbc.enabled=false.";

	private static final String NOT_REQUIRED = " To accept unfenced transactions, do not set redlock.fencing.jdbc.enabled=true. To"
			+ " fence no database at all, set redlock.fencing.jdbc.enabled=false.";

	private static final String CHECK_DATABASE = "Check the data source, that the database is running, and that the pool"
			+ " has a free connection.";

	private final Kind kind;

	private FencingObstacle(Kind kind, String description, String action, @Nullable Throwable cause) {
		super(description, action + ((kind == Kind.UNSUPPORTED) ? NOT_REQUIRED : OPT_OUT), cause);
		this.kind = kind;
	}

	public Kind kind() {
		return this.kind;
	}

	/**
	 * Return the exception for a running application, whose log and error handlers may
	 * show only the message.
	 */
	DataAccessResourceFailureException forTransaction() {
		return new DataAccessResourceFailureException(getLocalizedMessage(), getCause());
	}

	static FencingObstacle unsupported(String description, String action) {
		return new FencingObstacle(Kind.UNSUPPORTED, description, action, null);
	}

	static FencingObstacle unsupportedDatabase(@Nullable String product) {
		return unsupported("The fencing table does not support the database " + MessageValues.format(product) + ".",
				"To stop a paused holder, store the fencing token in the protected row before you read it, and check it"
						+ " in each update (see Fencing reference in the reference documentation).");
	}

	static FencingObstacle routing(DataSource dataSource) {
		return new FencingObstacle(Kind.PERMANENT,
				"The transactions on the data source " + ClassUtils.getUserClass(dataSource).getName()
						+ " may be routed to several databases or tenants. A locked transaction connects and stores its"
						+ " fencing token as soon as it begins, so a route that is chosen inside it would be ignored.",
				"Check that there is only one route, that the route depends only on the read-only flag, or that it is"
						+ " chosen before each locked transaction begins. If there are several, create the fencing table in"
						+ " each database or schema that is written to (see Fencing reference in the reference documentation)."
						+ " Then set redlock.fencing.jdbc.routed-before-transaction=true.",
				null);
	}

	static FencingObstacle unreachable(Exception cause) {
		boolean unrouted = SqlErrors.find(cause) == null;
		String action = unrouted
				? "Check the data source. If it needs a current tenant, give each tenant a fencing table, and set"
						+ " redlock.fencing.jdbc.routed-before-transaction=true (see Fencing reference in the reference documentation)."
				: CHECK_DATABASE;
		return new FencingObstacle(unrouted ? Kind.UNROUTED : Kind.TEMPORARY,
				"Cannot connect to the database of the fencing table: " + firstLine(cause) + ".", action, cause);
	}

	static FencingObstacle unanswered(Exception cause) {
		return new FencingObstacle(Kind.TEMPORARY, "The database has not opened the fencing table in time.",
				CHECK_DATABASE + " Also check whether another session, such as a backup, has locked the table.", cause);
	}

	static FencingObstacle readOnly(FencingStatements sql, Exception cause) {
		return new FencingObstacle(Kind.TEMPORARY,
				"The fencing table " + sql.table + " cannot be written, because the database or the connection is"
						+ " read-only: " + firstLine(cause) + ".",
				"Connect to a writable database. If the locked method only reads, give it"
						+ " @Transactional(readOnly = true), which needs no token.",
				cause);
	}

	static FencingObstacle denied(FencingStatements sql, String grant, Exception cause) {
		return new FencingObstacle(Kind.PERMANENT,
				"The fencing table " + sql.table + " exists, but is not writable: " + firstLine(cause) + ".", grant,
				cause);
	}

	/** Ask for a qualified name, because the default schema is no place for the table. */
	static FencingObstacle needsName(FencingStatements sql, String problem, String schema) {
		return new FencingObstacle(Kind.PERMANENT, "The fencing table " + sql.table + " " + problem + ".",
				"Qualify its name with the schema of the application's tables, as in redlock.fencing.jdbc.table-name="
						+ MessageValues.format(sql.name.in(schema))
						+ ". If that schema's name needs quotes, connect to it by default instead.",
				null);
	}

	/** Explain why a transaction could not use a table that was open. */
	static FencingObstacle ofOpenTable(FencingStatements sql, Exception failure) {
		// MySQL also denies access to a missing table.
		return (SqlErrors.isDenied(SqlErrors.find(failure)) && sql.dialect == FencingDialect.POSTGRESQL) ? denied(sql,
				"As its owner, grant SELECT, INSERT, UPDATE and DELETE on it to the transaction's user or role.",
				failure) : of(sql, failure);
	}

	/** Explain the failure of a statement that checks, creates or writes the table. */
	static FencingObstacle of(FencingStatements sql, Exception failure) {
		SQLException error = SqlErrors.find(failure);
		if (SqlErrors.isReadOnly(error)) {
			return readOnly(sql, failure);
		}
		if (SqlErrors.isDisconnection(error)) {
			return unreachable(failure);
		}
		if (SqlErrors.isTimeout(error)) {
			return unanswered(failure);
		}
		return needsTable(Kind.PERMANENT, sql, "is missing or not writable: " + firstLine(failure),
				(sql.dialect == FencingDialect.POSTGRESQL && SqlErrors.isDenied(error))
						? " It also needs USAGE on the schema. If the table exists, only grant those privileges." : "",
				failure);
	}

	/**
	 * Ask for the table as it must be.
	 * @param problem continues the sentence that begins with the table's name
	 * @param advice any further sentences of the remedy, each with a leading space
	 */
	static FencingObstacle needsTable(Kind kind, FencingStatements sql, String problem, String advice,
			@Nullable Exception cause) {
		return new FencingObstacle(kind, "The fencing table " + sql.table + " " + problem + ".",
				"Add this table to your migrations: " + sql.create() + " The application's database user needs the"
						+ " SELECT, INSERT, UPDATE and DELETE privileges on it." + advice
						+ " To use another name or schema, set redlock.fencing.jdbc.table-name, for example to"
						+ " shop.redlock_fence.",
				cause);
	}

	private static String firstLine(Exception failure) {
		Throwable root = NestedExceptionUtils.getMostSpecificCause(failure);
		return MessageValues.format(Objects.toString(root.getMessage(), "")
			.lines()
			.filter(StringUtils::hasText)
			.findFirst()
			.orElse(root.getClass().getName()));
	}

	/** What an obstacle means for the application. */
	public enum Kind {

		/** Transactions run unfenced. The startup fails if it requires fencing. */
		UNSUPPORTED,

		/**
		 * The obstacle can end by itself, so the application starts. Its locked
		 * transactions fail until then.
		 */
		TEMPORARY,

		/**
		 * Like {@link #TEMPORARY}, but the data source seems to need a current tenant.
		 */
		UNROUTED,

		/** The startup fails or, if it is over, each locked transaction does. */
		PERMANENT

	}

}
