/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.support.requests;

import javax.sql.DataSource;

import io.github.redlock.support.DatabaseServer;
import io.github.redlock.support.entities.EnhancingLoader;
import org.h2.jdbcx.JdbcConnectionPool;
import org.junit.jupiter.api.Test;

import org.springframework.test.util.ReflectionTestUtils;

/**
 * Runs generated requests without and with their locks, and compares what they read and
 * store. The default database is H2. {@code verification/database-tests/requests.md}
 * describes the programs and the system properties.
 */
public abstract class RequestsContract {

	private final int count;

	private final String command;

	/**
	 * Create the tests.
	 * @param count the number of programs in each test
	 * @param command the command that runs the subclass, for the report of a failure
	 */
	protected RequestsContract(int count, String command) {
		this.count = count;
		this.command = command;
	}

	protected DatabaseServer startDatabase() {
		return DatabaseServer.h2();
	}

	protected DataSource createPool(String url) {
		return JdbcConnectionPool.create(url + ";QUERY_CACHE_SIZE=256", DatabaseServer.USER, "");
	}

	@Test
	void locksKeepResultsWithOrdinaryEntities() throws ClassNotFoundException {
		compare(false);
	}

	@Test
	void locksKeepResultsWithEnhancedEntities() throws ClassNotFoundException {
		compare(true);
	}

	private void compare(boolean enhanced) throws ClassNotFoundException {
		// The classes that use the entities must have the same loader.
		Class<?> comparison = enhanced
				? new EnhancingLoader(Comparison.class.getPackageName()).loadClass(Comparison.class.getName())
				: Comparison.class;
		try (DatabaseServer server = startDatabase()) {
			ReflectionTestUtils.invokeMethod(comparison, "run", createPool(server.url()), enhanced, this.count,
					this.command);
		}
	}

}
