/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.requests;

import javax.sql.DataSource;

import com.zaxxer.hikari.HikariDataSource;
import io.github.redlock.support.DatabaseServer;
import io.github.redlock.support.requests.RequestsContract;
import org.junit.jupiter.api.Tag;

/** Runs the generated requests on a database server. */
@Tag("long")
abstract class AbstractServerContract extends RequestsContract {

	AbstractServerContract(Class<?> test) {
		super(500, "./mvnw test -Plong -pl verification/database-tests -am -Dsurefire.failIfNoSpecifiedTests=false"
				+ " -Dtest=" + test.getSimpleName());
	}

	/** The application context closes the pool. */
	@Override
	protected DataSource createPool(String url) {
		HikariDataSource pool = new HikariDataSource();
		pool.setJdbcUrl(url);
		pool.setUsername(DatabaseServer.USER);
		return pool;
	}

}
