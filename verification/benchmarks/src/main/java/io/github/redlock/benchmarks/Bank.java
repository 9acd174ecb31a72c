/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.benchmarks;

import java.util.ArrayList;
import java.util.List;

import io.github.redlock.annotation.DistributedLock;
import jakarta.persistence.CollectionTable;
import jakarta.persistence.ElementCollection;
import jakarta.persistence.Entity;
import jakarta.persistence.EntityManager;
import jakarta.persistence.EntityManagerFactory;
import jakarta.persistence.Id;
import jakarta.persistence.JoinColumn;
import org.jspecify.annotations.Nullable;

import org.springframework.data.jpa.repository.JpaRepository;
import org.springframework.data.jpa.repository.Query;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.orm.jpa.EntityManagerHolder;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * The application code that each {@link Form} calls. The same code runs under this
 * library and under Redisson.
 */
class Bank {

	static final String JDBC_MANAGER = "jdbcTransactionManager";

	private static final String KEY = "'account:' + #id";

	private final JdbcTemplate jdbc;

	private final EntityManagerFactory sessions;

	private final Accounts accounts;

	private final Service service;

	Bank(JdbcTemplate jdbc, EntityManagerFactory sessions, Accounts accounts, Service service) {
		this.jdbc = jdbc;
		this.sessions = sessions;
		this.accounts = accounts;
		this.service = service;
	}

	@DistributedLock(key = KEY)
	@Transactional(JDBC_MANAGER)
	public void depositWithJdbc(int id) {
		readAndUpdate(id, "");
	}

	@Transactional(JDBC_MANAGER)
	public void depositWithRowLock(int id) {
		readAndUpdate(id, " FOR UPDATE");
	}

	private void readAndUpdate(int id, String lockingClause) {
		Integer balance = this.jdbc.queryForObject("SELECT balance + 1 FROM account WHERE id = ?" + lockingClause,
				Integer.class, id);
		this.jdbc.update("UPDATE account SET balance = ? WHERE id = ?", balance, id);
	}

	@DistributedLock(key = KEY)
	@Transactional
	public void deposit(int id) {
		this.accounts.findById(id).orElseThrow().balance++;
	}

	@DistributedLock(key = KEY)
	public void depositThroughFacade(int id) {
		this.service.deposit(id);
	}

	@DistributedLock(key = KEY)
	public void findAndSave(int id) {
		Account account = this.accounts.findById(id).orElseThrow();
		account.balance++;
		this.accounts.save(account);
	}

	@DistributedLock(key = KEY)
	public void queryAndSave(int id, int queries) {
		for (int i = 1; i < queries; i++) {
			this.accounts.findByIdBetween(id, id);
		}
		Account account = this.accounts.findByIdBetween(id, id).getFirst();
		account.balance++;
		this.accounts.save(account);
	}

	@Transactional
	public void inTransaction(Runnable work) {
		work.run();
	}

	/** Share one session, as Spring's interceptor for open-in-view does. */
	public void inView(Runnable request) {
		try (EntityManager session = this.sessions.createEntityManager()) {
			TransactionSynchronizationManager.bindResource(this.sessions, new EntityManagerHolder(session));
			request.run();
		}
		finally {
			TransactionSynchronizationManager.unbindResource(this.sessions);
		}
	}

	public List<Account> load(int first, int last, boolean collections) {
		return collections ? this.accounts.findWithCards(first, last) : this.accounts.findByIdBetween(first, last);
	}

	static class Service {

		private final Accounts accounts;

		Service(Accounts accounts) {
			this.accounts = accounts;
		}

		@Transactional
		public void deposit(int id) {
			this.accounts.findById(id).orElseThrow().balance++;
		}

	}

	interface Accounts extends JpaRepository<Account, Integer> {

		List<Account> findByIdBetween(int first, int last);

		@Query("FROM account a LEFT JOIN FETCH a.cards WHERE a.id BETWEEN :first AND :last")
		List<Account> findWithCards(int first, int last);

	}

	@Entity(name = "account")
	static class Account {

		@Id
		@Nullable Integer id;

		int balance;

		@ElementCollection
		@CollectionTable(name = "card", joinColumns = @JoinColumn(name = "account"))
		List<Integer> cards = new ArrayList<>();

	}

}
