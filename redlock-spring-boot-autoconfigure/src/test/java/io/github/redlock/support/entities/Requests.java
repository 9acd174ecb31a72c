/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.support.entities;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

import javax.sql.DataSource;

import io.github.redlock.LockHandle;
import io.github.redlock.Redlock;
import io.github.redlock.annotation.DistributedLock;
import io.github.redlock.support.entities.Program.Form;
import io.github.redlock.support.entities.Program.Start;
import jakarta.persistence.EntityManager;
import jakarta.persistence.EntityManagerFactory;
import org.hibernate.Session;
import org.hibernate.SessionFactory;
import org.hibernate.stat.Statistics;

import org.springframework.beans.BeanUtils;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.orm.jpa.EntityManagerHolder;
import org.springframework.orm.jpa.JpaTransactionManager;
import org.springframework.orm.jpa.SharedEntityManagerCreator;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

/** Runs a {@link Program} with and without open-in-view. */
final class Requests {

	private final EntityManagerFactory factory;

	private final EntityManager shared;

	private final TransactionTemplate transaction;

	private final JdbcTemplate jdbc;

	private final Redlock redlock;

	private final Service service;

	private final List<String> tables;

	Requests(BeanFactory beans) {
		this.factory = beans.getBean(EntityManagerFactory.class);
		this.shared = SharedEntityManagerCreator.createSharedEntityManager(this.factory);
		this.transaction = new TransactionTemplate(beans.getBean(JpaTransactionManager.class));
		this.jdbc = new JdbcTemplate(beans.getBean(DataSource.class));
		this.redlock = beans.getBean(Redlock.class);
		this.service = beans.getBean(Service.class);
		this.tables = this.jdbc.queryForList("SELECT table_name FROM information_schema.tables"
				+ " WHERE table_schema = 'PUBLIC' AND table_name <> 'REDLOCK_FENCE' ORDER BY 1", String.class);
	}

	/** Return what the locked code reads and stores if it has a session of its own. */
	List<String> withoutView(Program program) {
		Object key = reset(program);
		if (program.start() == Start.EARLIER_LOCKED_CALL) {
			this.service.locked(() -> change(find(program, key), List.of(program.early()), 100, this.shared));
		}
		rival(program, key);
		List<String> outcome = new ArrayList<>();
		this.service.locked(() -> {
			Row row = find(program, key);
			if (program.start() == Start.PENDING_CHANGE) {
				change(row, List.of(program.early()), 100, this.shared);
			}
			work(program, key, outcome);
		});
		return withRows(outcome);
	}

	/** Return what the locked code reads and stores in the session of its request. */
	List<String> withView(Program program) {
		Object key = reset(program);
		List<String> outcome = new ArrayList<>();
		try (EntityManager view = this.factory.createEntityManager()) {
			TransactionSynchronizationManager.bindResource(this.factory, new EntityManagerHolder(view));
			filter(program);
			Row row = (Row) switch (program.start()) {
				case REFERENCE -> view.getReference(program.mapping(), key);
				case READ_ONLY -> view.find(program.mapping(), key, Map.of("org.hibernate.readOnly", true));
				default -> view.find(program.mapping(), key);
			};
			program.touched().forEach(row::read);
			if (program.start() == Start.EARLIER_LOCKED_CALL) {
				this.service.locked(() -> change(row, List.of(program.early()), 100, view));
			}
			else if (program.start() == Start.PENDING_CHANGE) {
				change(row, List.of(program.early()), 100, view);
			}
			rival(program, key);
			Statistics statistics = this.factory.unwrap(SessionFactory.class).getStatistics();
			statistics.clear();
			lock(program.form(), () -> work(program, key, outcome));
			if (program.onlyReads() && statistics.getEntityUpdateCount() + statistics.getCollectionUpdateCount() > 0) {
				outcome.add("A call that only reads has written");
			}
		}
		finally {
			TransactionSynchronizationManager.unbindResource(this.factory);
		}
		return withRows(outcome);
	}

	private void lock(Form form, Runnable work) {
		switch (form) {
			case ANNOTATED -> this.service.locked(work);
			case CALLBACK -> this.redlock.run("row", (lock) -> inTransaction(work));
			case INSIDE_TRANSACTION -> inTransaction(() -> this.service.locked(work));
			case NO_TRANSACTION -> this.redlock.run("row", (lock) -> work.run());
			case HANDLE -> {
				try (LockHandle lock = this.redlock.acquire("row")) {
					inTransaction(() -> {
						lock.fenceTransaction();
						work.run();
					});
				}
			}
		}
	}

	private void work(Program program, Object key, List<String> outcome) {
		Row row = program.query()
				? (Row) this.shared.createQuery("FROM " + program.mapping().getName(), program.mapping())
					.getSingleResult()
				: find(program, key);
		row.attributes().forEach((attribute) -> outcome.add(attribute + " was " + row.read(attribute)));
		change(row, program.locked(), 300, this.shared);
	}

	private Row find(Program program, Object key) {
		filter(program);
		return (Row) this.shared.find(program.mapping(), key);
	}

	private void filter(Program program) {
		if (program.filtered()) {
			this.shared.unwrap(Session.class).enableFilter("visible").setParameter("hidden", -1);
		}
	}

	private static void change(Row row, List<String> attributes, int firstNumber, EntityManager entities) {
		for (int i = 0; i < attributes.size(); i++) {
			row.change(attributes.get(i), firstNumber + i, entities);
		}
	}

	private void rival(Program program, Object key) {
		elsewhere((entities) -> change((Row) entities.find(program.mapping(), key), program.rival(), 200, entities));
	}

	private Object reset(Program program) {
		this.jdbc.execute("SET REFERENTIAL_INTEGRITY FALSE");
		this.tables.forEach((table) -> this.jdbc.execute("TRUNCATE TABLE " + table + " RESTART IDENTITY"));
		this.jdbc.execute("SET REFERENTIAL_INTEGRITY TRUE");
		this.jdbc.update("INSERT INTO target (id, name) SELECT x, 'target' || x FROM SYSTEM_RANGE(1, ?)",
				Mappings.TARGETS);
		this.factory.unwrap(SessionFactory.class).getCache().evictAllRegions();
		Row row = (Row) BeanUtils.instantiateClass(program.mapping());
		row.assignId();
		elsewhere((entities) -> {
			change(row, program.history(), 1, entities);
			entities.persist(row);
		});
		return row.key();
	}

	private void elsewhere(Consumer<EntityManager> work) {
		try (EntityManager entities = this.factory.createEntityManager()) {
			entities.getTransaction().begin();
			work.accept(entities);
			entities.getTransaction().commit();
		}
	}

	private void inTransaction(Runnable work) {
		this.transaction.executeWithoutResult((status) -> work.run());
	}

	private List<String> withRows(List<String> outcome) {
		for (String table : this.tables) {
			this.jdbc.queryForList("SELECT * FROM " + table)
				.stream()
				.map((row) -> table + row)
				.sorted()
				.forEach(outcome::add);
		}
		return outcome;
	}

	public static class Service {

		@DistributedLock("row")
		@Transactional
		public void locked(Runnable work) {
			work.run();
		}

	}

}
