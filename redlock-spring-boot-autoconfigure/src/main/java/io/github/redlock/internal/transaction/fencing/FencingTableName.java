/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.transaction.fencing;

import java.sql.DatabaseMetaData;
import java.sql.SQLException;
import java.util.Locale;
import java.util.regex.Pattern;

import io.github.redlock.RedlockConfigurationException;
import io.github.redlock.internal.core.options.MessageValues;
import org.jspecify.annotations.Nullable;

/**
 * The name of the {@link FencingTable}. A name cannot be a parameter of a statement, so
 * it becomes part of the SQL. Only unquoted identifiers are accepted, which keeps any
 * other text out of it.
 *
 * @param value a name such as {@code redlock_fence} or {@code shop.redlock_fence}
 */
public record FencingTableName(String value) {

	private static final Pattern FORM = Pattern.compile("([A-Za-z_]\\w*\\.)?[A-Za-z_]\\w*");

	/** The name in the scripts that create the table. */
	public static final FencingTableName DEFAULT = new FencingTableName("redlock_fence");

	public FencingTableName {
		if (!FORM.matcher(value).matches()) {
			throw new RedlockConfigurationException(
					"redlock.fencing.jdbc.table-name = '" + MessageValues.format(value)
							+ "' is not a valid table name.",
					"Use 'name' or 'schema.name', such as shop.redlock_fence. Each part can contain ASCII letters, digits"
							+ " and underscores, and cannot begin with a digit. Quoted identifiers are not supported.");
		}
	}

	/**
	 * Return whether the name includes a schema, so that it means the same table
	 * whichever schema a connection has selected.
	 */
	boolean isQualified() {
		return this.value.contains(".");
	}

	/** Return the schema of a qualified name, in the case that the database stores. */
	String storedSchema(DatabaseMetaData metadata) throws SQLException {
		String schema = this.value.substring(0, this.value.indexOf('.'));
		if (metadata.storesUpperCaseIdentifiers()) {
			return schema.toUpperCase(Locale.ROOT);
		}
		return metadata.storesLowerCaseIdentifiers() ? schema.toLowerCase(Locale.ROOT) : schema;
	}

	String unqualified() {
		return this.value.substring(this.value.indexOf('.') + 1);
	}

	/** Return this name with the given schema in front, if there is one. */
	String in(@Nullable String schema) {
		return (schema != null) ? schema + "." + this.value : this.value;
	}

	@Override
	public String toString() {
		return this.value;
	}

}
