/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.database;

import io.github.redlock.LockLostException;
import io.github.redlock.annotation.DistributedLock;
import io.github.redlock.test.AutoConfigureRedlock;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.jdbc.autoconfigure.DataSourceAutoConfiguration;
import org.springframework.boot.jdbc.autoconfigure.DataSourceTransactionManagerAutoConfiguration;
import org.springframework.boot.jdbc.autoconfigure.JdbcTemplateAutoConfiguration;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.boot.transaction.autoconfigure.TransactionAutoConfiguration;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.test.annotation.DirtiesContext;
import org.springframework.test.annotation.DirtiesContext.ClassMode;
import org.springframework.test.context.TestPropertySource;
import org.springframework.test.context.jdbc.Sql;
import org.springframework.transaction.annotation.Transactional;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** The test from the testing guide with which an application checks its own setup. */
@TestPropertySource(properties = "redlock.fencing.jdbc.enabled=true")
@Sql(statements = "CREATE TABLE account AS SELECT 1 AS id, 0 AS balance")
@SpringBootTest
@AutoConfigureRedlock
@DirtiesContext(classMode = ClassMode.AFTER_EACH_TEST_METHOD)
class FencingTests {

	@Autowired
	private AccountService accounts;

	@Autowired
	private JdbcTemplate jdbc;

	@Test
	void rejectsFormerHolder() {
		this.accounts.deposit(1, 100);
		long balance = this.accounts.getBalance(1);

		// Tokens count microseconds, so this is the token of a holder one minute later.
		this.jdbc.update("UPDATE redlock_fence SET token = token + 60000000");

		assertThatThrownBy(() -> this.accounts.deposit(1, 100)).isInstanceOf(LockLostException.class);
		assertThat(this.accounts.getBalance(1)).isEqualTo(balance);
	}

	@AfterEach
	void deleteTokens() {
		this.jdbc.update("DELETE FROM redlock_fence");
	}

	@Configuration(proxyBeanMethods = false)
	@ImportAutoConfiguration({ DataSourceAutoConfiguration.class, DataSourceTransactionManagerAutoConfiguration.class,
			JdbcTemplateAutoConfiguration.class, TransactionAutoConfiguration.class })
	@Import(AccountService.class)
	static class Application {

	}

	static class AccountService {

		@Autowired
		private JdbcTemplate jdbc;

		@DistributedLock(name = "account", key = "#id")
		@Transactional
		public void deposit(long id, long amount) {
			this.jdbc.update("UPDATE account SET balance = ? WHERE id = ?", getBalance(id) + amount, id);
		}

		public long getBalance(long id) {
			return this.jdbc.queryForObject("SELECT balance FROM account WHERE id = ?", Long.class, id);
		}

	}

}
