/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.protection;

import javax.sql.DataSource;

import io.github.redlock.support.Balances;
import io.r2dbc.spi.ConnectionFactory;
import jakarta.persistence.Entity;
import jakarta.persistence.EntityManagerFactory;
import jakarta.persistence.Id;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

import org.springframework.beans.factory.BeanFactory;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.orm.jpa.SharedEntityManagerCreator;
import org.springframework.r2dbc.core.DatabaseClient;
import org.springframework.transaction.annotation.Transactional;

/** Reads and writes a balance with one {@link Store}, and lets a test act in between. */
class Accounts implements Balances {

	private final Store store;

	private final BeanFactory beans;

	private volatile Runnable afterRead;

	Accounts(Store store, BeanFactory beans) {
		this.store = store;
		this.beans = beans;
	}

	public void afterRead(Runnable action) {
		this.afterRead = action;
	}

	@Override
	public long getBalance(long id) {
		long balance = (this.store == Store.JPA) ? entity(id).balance
				: jdbc().queryForObject("SELECT balance FROM account WHERE id = ?", Long.class, id);
		this.afterRead.run();
		return balance;
	}

	@Override
	public void setBalance(long id, long balance) {
		if (this.store == Store.JPA) {
			entity(id).balance = balance;
		}
		else {
			jdbc().update("UPDATE account SET balance = ? WHERE id = ?", balance, id);
		}
	}

	@Transactional
	public long withdrawOne() {
		setBalance(1, getBalance(1) - 1);
		return 1;
	}

	@Transactional("r2dbc")
	public Mono<Long> withdrawOneReactively() {
		DatabaseClient client = DatabaseClient.create(this.beans.getBean(ConnectionFactory.class));
		return client.sql("SELECT balance FROM account")
			.mapValue(Long.class)
			.one()
			.publishOn(Schedulers.boundedElastic())
			.doOnNext((balance) -> this.afterRead.run())
			.flatMap((balance) -> client.sql("UPDATE account SET balance = " + (balance - 1)).fetch().rowsUpdated());
	}

	private JdbcTemplate jdbc() {
		return new JdbcTemplate(this.beans.getBean(DataSource.class));
	}

	private Account entity(long id) {
		return SharedEntityManagerCreator.createSharedEntityManager(this.beans.getBean(EntityManagerFactory.class))
			.find(Account.class, id);
	}

	@Entity(name = "account")
	static class Account {

		@Id
		long id;

		long balance;

	}

}
