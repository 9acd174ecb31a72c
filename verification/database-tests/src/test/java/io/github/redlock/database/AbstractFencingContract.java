/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.database;

import io.github.redlock.Redlock;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;

import org.springframework.batch.infrastructure.support.transaction.ResourcelessTransactionManager;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.support.AbstractPlatformTransactionManager;
import org.springframework.transaction.support.TransactionTemplate;

/**
 * Runs an application with the fencing table and a JDBC transaction manager. A test that
 * only interleaves two callers belongs in {@code scenarios.yaml} instead.
 */
abstract class AbstractFencingContract extends AbstractDatabaseContract {

	/** Another instance, which does not queue behind this one's holders. */
	Redlock rival;

	@Override
	SpringApplicationBuilder application() {
		return new SpringApplicationBuilder(Application.class).web(WebApplicationType.NONE).properties(WITHOUT_JPA);
	}

	/** Return the name of the fencing table. */
	String table() {
		return "redlock_fence";
	}

	@BeforeEach
	void startRival() {
		this.admin.execute("DELETE FROM " + table());
		this.rival = newRival();
	}

	@AfterEach
	void stopRival() {
		this.rival.close();
	}

	Stock stock() {
		return this.context.getBean(Stock.class);
	}

	TransactionTemplate transaction(int propagation, int isolation) {
		TransactionTemplate template = new TransactionTemplate(this.context.getBean(PlatformTransactionManager.class));
		template.setPropagationBehavior(propagation);
		template.setIsolationLevel(isolation);
		return template;
	}

	void sellAsRival() {
		this.rival.run("item", (lock) -> stock().transaction(stock()::sell));
	}

	@EnableAutoConfiguration
	@Import(Stock.class)
	static class Application {

		@Bean(defaultCandidate = false)
		PlatformTransactionManager messaging() {
			ResourcelessTransactionManager manager = new ResourcelessTransactionManager();
			manager.setTransactionSynchronization(AbstractPlatformTransactionManager.SYNCHRONIZATION_NEVER);
			return manager;
		}

	}

}
