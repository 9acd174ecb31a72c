/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.transaction;

import javax.sql.DataSource;

import io.github.redlock.LockHandle;
import io.github.redlock.Redlock;
import io.github.redlock.autoconfigure.DistributedLockAutoConfiguration;
import io.github.redlock.autoconfigure.RedlockAutoConfiguration;
import io.github.redlock.support.AutoCloseExtension;
import io.github.redlock.support.DatabaseServer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.dao.QueryTimeoutException;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.ConnectionHolder;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

/** Tests that a failure of this library's work before a commit rolls back. */
class FailureBeforeCommitTests {

	@RegisterExtension
	private final AutoCloseExtension opened = new AutoCloseExtension();

	private final JdbcTemplate jdbc = this.opened.add(DatabaseServer.h2()).jdbc();

	private final DataSource dataSource = this.jdbc.getDataSource();

	private final TransactionTemplate transaction = new TransactionTemplate(
			new DataSourceTransactionManager(this.dataSource));

	private final ApplicationContextRunner runner = new ApplicationContextRunner()
		.withConfiguration(
				AutoConfigurations.of(RedlockAutoConfiguration.class, DistributedLockAutoConfiguration.class))
		.withPropertyValues("redlock.mode=in-memory")
		.withBean(DataSourceTransactionManager.class,
				() -> (DataSourceTransactionManager) this.transaction.getTransactionManager());

	@Test
	void timeoutOfManualFencingInCallbackRollsBack() {
		this.jdbc.execute("CREATE TABLE debit (amount INT)");
		this.runner.run((context) -> {
			try (LockHandle lock = context.getBean(Redlock.class).acquire("a")) {
				assertThatExceptionOfType(RuntimeException.class)
					.isThrownBy(() -> this.transaction.executeWithoutResult((status) -> {
						this.jdbc.update("INSERT INTO debit VALUES (10)");
						beforeCommit(() -> {
							((ConnectionHolder) TransactionSynchronizationManager.getResource(this.dataSource))
								.setTimeoutInMillis(-1);
							lock.fenceTransaction();
						});
					}))
					.satisfies((ex) -> assertThat(this.jdbc.queryForList("SELECT * FROM debit")).isEmpty())
					.isInstanceOf(QueryTimeoutException.class);
			}
		});
	}

	private static void beforeCommit(Runnable callback) {
		TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {

			@Override
			public void beforeCommit(boolean readOnly) {
				callback.run();
			}

		});
	}

}
