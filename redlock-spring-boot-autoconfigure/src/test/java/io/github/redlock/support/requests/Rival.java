/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.support.requests;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.function.Consumer;

import javax.sql.DataSource;

import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.SingleConnectionDataSource;

/**
 * Another writer, which relies on row locks and takes none of the library's locks. It
 * commits on its own connection just before the request locks the same row. For the
 * request, that is the same as waiting for the row, so no second thread is needed. If the
 * request already has the row, the rival does nothing.
 */
final class Rival {

	private final DataSource dataSource;

	Rival(DataSource dataSource) {
		this.dataSource = dataSource;
	}

	boolean book() {
		return withRow("event", 1, (jdbc) -> jdbc.update("INSERT INTO booking (id) VALUES (?)",
				jdbc.queryForObject("SELECT COUNT(*) + 1 FROM booking", Long.class)));
	}

	boolean debit(long account) {
		return withRow("account", account,
				(jdbc) -> jdbc.update("UPDATE account SET balance = balance - 1 WHERE id = ?", account));
	}

	private boolean withRow(String table, long id, Consumer<JdbcTemplate> work) {
		// Spring's transactions would share their state with the request's thread.
		try (Connection connection = this.dataSource.getConnection()) {
			connection.setAutoCommit(false);
			JdbcTemplate jdbc = new JdbcTemplate(new SingleConnectionDataSource(connection, true));
			boolean free = !jdbc.queryForList("SELECT id FROM " + table + " WHERE id = ? FOR UPDATE SKIP LOCKED", id)
				.isEmpty();
			if (free) {
				work.accept(jdbc);
			}
			connection.commit();
			return free;
		}
		catch (SQLException ex) {
			throw new IllegalStateException(ex);
		}
	}

}
