/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.transaction.fencing;

import javax.sql.DataSource;

import io.github.redlock.support.AutoCloseExtension;
import io.github.redlock.support.DatabaseServer;
import org.junit.jupiter.api.extension.RegisterExtension;

import org.springframework.jdbc.core.JdbcTemplate;

/**
 * Runs MySQL's upsert on H2, so that the default build covers it. {@code MySqlUpsertIT}
 * uses real servers.
 */
class MySqlUpsertTests extends MySqlUpsertContract {

	@RegisterExtension
	private final AutoCloseExtension opened = new AutoCloseExtension();

	private final JdbcTemplate jdbc = this.opened.add(DatabaseServer.h2()).jdbc();

	@Override
	DataSource dataSource() {
		this.jdbc.execute("SET MODE MySQL");
		return this.jdbc.getDataSource();
	}

	@Override
	JdbcTemplate rival() {
		return this.jdbc;
	}

}
