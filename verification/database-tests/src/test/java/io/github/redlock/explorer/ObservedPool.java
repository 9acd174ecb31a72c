/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.explorer;

import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;

import com.zaxxer.hikari.HikariDataSource;
import io.github.redlock.support.DatabaseServer;

import org.springframework.aop.support.AopUtils;
import org.springframework.transaction.annotation.Isolation;

/**
 * Reports each statement, commit and rollback to the current {@link Actor} before it is
 * sent. A schedule can therefore also stop an actor between the library's own statements.
 */
class ObservedPool extends HikariDataSource {

	ObservedPool(Setup setup, DatabaseServer server) {
		setJdbcUrl(server.url());
		setUsername(DatabaseServer.USER);
		setMinimumIdle(2);
		setAutoCommit(!setup.has(Setup.Option.NO_AUTO_COMMIT));
		Isolation isolation = setup.hasSnapshots() ? setup.database().snapshotIsolation() : Isolation.READ_COMMITTED;
		setTransactionIsolation("TRANSACTION_" + isolation);
	}

	@Override
	public Connection getConnection() throws SQLException {
		Connection connection = super.getConnection();
		return Actor.current().map((actor) -> observe(connection, actor)).orElse(connection);
	}

	private Connection observe(Connection connection, Actor actor) {
		return (Connection) Proxy.newProxyInstance(getClass().getClassLoader(), new Class<?>[] { Connection.class },
				(proxy, method, arguments) -> {
					switch (method.getName()) {
						case "prepareStatement" -> actor.beforeSql(connection, (String) arguments[0]);
						case "rollback" ->
							actor.beforeSql(connection, (arguments != null) ? "ROLLBACK TO SAVEPOINT" : "ROLLBACK");
						case "commit" -> actor.beforeCommit(connection);
					}
					Object result = AopUtils.invokeJoinpointUsingReflection(connection, method, arguments);
					if (result instanceof Statement statement) {
						actor.created(statement);
					}
					return result;
				});
	}

}
