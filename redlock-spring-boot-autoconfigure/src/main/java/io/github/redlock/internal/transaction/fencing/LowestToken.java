/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.transaction.fencing;

import java.sql.SQLException;
import java.util.OptionalLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

import org.jspecify.annotations.Nullable;

/**
 * The constraint with which a recreated {@link FencingTable} rejects the tokens from
 * before its creation.
 * <p>
 * The bound comes from the clock of the creating instance. If that clock is an hour fast,
 * the new tokens of the other instances are too low as well. The name of the constraint
 * therefore contains the bound. Each database quotes that name in its error, in any
 * language, so a rejected instance learns which tokens to use without another query.
 * <p>
 * The clock of the database would be a weaker bound, because it would admit the former
 * holders of the fast instance for an hour.
 */
final class LowestToken {

	private static final String PREFIX = "redlock_lowest_token_";

	private static final Pattern NAME = Pattern.compile(PREFIX + "(\\d{1,18})", Pattern.CASE_INSENSITIVE);

	private LowestToken() {
	}

	/** Return the SQL that follows the last column of the table. */
	static String constraint(long token) {
		return ", CONSTRAINT " + PREFIX + token + " CHECK (token <= " + FencingTableCheck.TOKEN + " OR token >= "
				+ token + ")";
	}

	/** Return the bound of the constraint that a statement has violated. */
	static OptionalLong of(@Nullable SQLException violation) {
		Matcher name = NAME.matcher((violation != null) ? String.valueOf(violation.getMessage()) : "");
		return name.find() ? OptionalLong.of(Long.parseLong(name.group(1))) : OptionalLong.empty();
	}

}
