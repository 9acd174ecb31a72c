/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.transaction.fencing;

import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.time.temporal.ChronoUnit;

import javax.sql.DataSource;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import org.springframework.jdbc.core.ArgumentPreparedStatementSetter;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.core.PreparedStatementCallback;
import org.springframework.jdbc.datasource.DataSourceUtils;

/**
 * Runs statements with a query timeout, and then restores their former timeout. A plain
 * {@link JdbcTemplate} leaves the timeout on the statement. If a driver or pool caches
 * that statement, the timeout would also apply to later transactions. Thread-safe.
 */
final class TimedStatements {

	private static final Logger logger = LoggerFactory.getLogger(TimedStatements.class);

	/**
	 * The longest timeout that this class sets on a statement. A longer one is ignored,
	 * because it would overflow an {@code int} when a driver converts it to milliseconds.
	 */
	private static final Duration MAX_QUERY_TIMEOUT = Duration.ofSeconds(Integer.MAX_VALUE / 1000);

	/**
	 * Exempts a statement that waits for no row from the transaction's timeout. Spring
	 * still commits after that timeout, unless a statement has noticed it.
	 */
	static final Duration UNTIMED = ChronoUnit.FOREVER.getDuration();

	private final DataSource dataSource;

	private final JdbcTemplate jdbc;

	TimedStatements(DataSource dataSource) {
		this.dataSource = dataSource;
		this.jdbc = new JdbcTemplate(dataSource) {

			@Override
			protected void applyStatementSettings(Statement statement) {
				// JdbcTemplate would set the transaction's timeout here. execute() does
				// that instead, after it has saved the statement's original timeout.
			}

		};
	}

	/**
	 * Run a statement.
	 * @param timeout the limit, unless the transaction or the pool sets a shorter one
	 */
	<T> T execute(@Nullable Duration timeout, PreparedStatementCallback<T> execution, String sql, Object... arguments) {
		return this.jdbc.execute(sql, (PreparedStatement statement) -> {
			new ArgumentPreparedStatementSetter(arguments).setValues(statement);
			int original = statement.getQueryTimeout();
			if (!UNTIMED.equals(timeout)) {
				DataSourceUtils.applyTransactionTimeout(statement, this.dataSource);
			}
			int other = statement.getQueryTimeout();
			int seconds = shorter(other, timeout);
			if (seconds != other) {
				statement.setQueryTimeout(seconds);
			}
			try {
				return execution.doInPreparedStatement(statement);
			}
			finally {
				if (seconds != original) {
					restoreTimeout(statement, original);
				}
			}
		});
	}

	/**
	 * Return the shorter of two timeouts in whole seconds. As in JDBC, zero means no
	 * limit.
	 */
	private static int shorter(int seconds, @Nullable Duration timeout) {
		if (timeout == null || timeout.compareTo(MAX_QUERY_TIMEOUT) > 0) {
			return seconds;
		}
		int roundedUp = (int) Math.max(timeout.minusNanos(1).toSeconds() + 1, 1);
		return (seconds > 0) ? Math.min(seconds, roundedUp) : roundedUp;
	}

	private static void restoreTimeout(Statement statement, int seconds) {
		try {
			statement.setQueryTimeout(seconds);
		}
		catch (SQLException ex) {
			logger.debug("Failed to restore a query timeout, probably because the connection is closed", ex);
		}
	}

}
