/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.docs;

import io.github.redlock.LockLostException;
import io.github.redlock.annotation.DistributedLock;
import io.github.redlock.test.AutoConfigureRedlock;
import jakarta.persistence.Entity;
import jakarta.persistence.Id;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.autoconfigure.AutoConfigurationPackage;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.hibernate.autoconfigure.HibernateJpaAutoConfiguration;
import org.springframework.boot.jdbc.autoconfigure.DataSourceAutoConfiguration;
import org.springframework.boot.jdbc.autoconfigure.JdbcTemplateAutoConfiguration;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.boot.transaction.autoconfigure.TransactionAutoConfiguration;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.data.jpa.repository.JpaRepository;
import org.springframework.data.jpa.repository.config.EnableJpaRepositories;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.test.annotation.DirtiesContext;
import org.springframework.test.annotation.DirtiesContext.ClassMode;
import org.springframework.test.context.bean.override.mockito.MockitoSpyBean;
import org.springframework.test.context.jdbc.Sql;
import org.springframework.transaction.annotation.Transactional;

import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.mockito.Mockito.clearInvocations;
import static org.mockito.Mockito.verifyNoInteractions;

/**
 * The test from the testing guide with which an application checks its own setup, against
 * a correct method. {@link UnfencedMethodTests} runs it against a wrong one.
 */
@Sql(statements = "INSERT INTO account (id, balance) VALUES (1, 0)")
@SpringBootTest
@AutoConfigureRedlock
@DirtiesContext(classMode = ClassMode.AFTER_EACH_TEST_METHOD)
class FencingTests {

	@MockitoSpyBean
	private AccountService accounts;

	@Autowired
	private JdbcTemplate jdbc;

	@Test
	void rejectsFormerHolder() {
		this.accounts.deposit(1, 100);
		clearInvocations(this.accounts);

		// Tokens count microseconds, so this is the token of a holder one minute later.
		this.jdbc.update("UPDATE redlock_fence SET token = token + 60000000");

		assertThatThrownBy(() -> this.accounts.deposit(1, 100)).isInstanceOf(LockLostException.class);
		verifyNoInteractions(this.accounts);
	}

	@AfterEach
	void deleteTokens() {
		this.jdbc.update("DELETE FROM redlock_fence");
	}

	@Configuration(proxyBeanMethods = false)
	@AutoConfigurationPackage
	@ImportAutoConfiguration({ DataSourceAutoConfiguration.class, HibernateJpaAutoConfiguration.class,
			JdbcTemplateAutoConfiguration.class, TransactionAutoConfiguration.class })
	@EnableJpaRepositories(considerNestedRepositories = true)
	@Import(TransactionalAccountService.class)
	static class Application {

	}

	@Entity(name = "account")
	static class Account {

		@Id
		long id;

		long balance;

	}

	/** Like many data access objects, this one also reads in a read-write transaction. */
	@Transactional
	interface AccountRepository extends JpaRepository<Account, Long> {

	}

	/**
	 * Lacks {@code @Transactional}, so each call of the repository is fenced separately.
	 */
	static class AccountService {

		@Autowired
		private AccountRepository repository;

		@DistributedLock(name = "account", key = "#id")
		public void deposit(long id, long amount) {
			Account account = this.repository.findById(id).orElseThrow();
			account.balance += amount;
			this.repository.save(account);
		}

	}

	static class TransactionalAccountService extends AccountService {

		@Override
		@DistributedLock(name = "account", key = "#id")
		@Transactional
		public void deposit(long id, long amount) {
			super.deposit(id, amount);
		}

	}

}
