/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.database;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicReference;

import javax.sql.DataSource;

import ch.qos.logback.classic.Level;
import io.github.redlock.Redlock;
import io.github.redlock.RedlockConfigurationException;
import io.github.redlock.actuate.RedlockHealth;
import io.github.redlock.autoconfigure.DistributedLockAutoConfiguration;
import io.github.redlock.autoconfigure.RedlockAutoConfiguration;
import io.github.redlock.database.WiringIT.Shop;
import io.github.redlock.support.LogCapture;

import org.springframework.beans.factory.BeanFactory;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.assertj.AssertableApplicationContext;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.context.runner.ContextConsumer;
import org.springframework.boot.transaction.autoconfigure.TransactionAutoConfiguration;
import org.springframework.dao.DataAccessResourceFailureException;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.embedded.EmbeddedDatabaseBuilder;
import org.springframework.jdbc.datasource.embedded.EmbeddedDatabaseType;
import org.springframework.jdbc.support.JdbcTransactionManager;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.awaitility.Awaitility.await;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.verify;
import static org.mockito.Mockito.verifyNoInteractions;

/** Starts small applications with in-memory locks, and checks how they are fenced. */
final class DefaultApplications {

	static final String OPT_OUT = "set redlock.fencing.jdbc.enabled=false.";

	private DefaultApplications() {
	}

	/** Return an application that has the library, but neither locks nor a database. */
	static ApplicationContextRunner library() {
		return new ApplicationContextRunner()
			.withConfiguration(AutoConfigurations.of(RedlockAutoConfiguration.class,
					DistributedLockAutoConfiguration.class, TransactionAutoConfiguration.class))
			.withPropertyValues("redlock.mode=in-memory");
	}

	static ApplicationContextRunner withoutLocks(DataSource dataSource) {
		return library().withBean("transactionManager", JdbcTransactionManager.class,
				() -> new JdbcTransactionManager(dataSource));
	}

	/** Return an application with a locked transactional method. */
	static ApplicationContextRunner shop(DataSource dataSource) {
		return withoutLocks(dataSource).withBean(Shop.class);
	}

	static DataSource embeddedDatabase() {
		return new EmbeddedDatabaseBuilder().setType(EmbeddedDatabaseType.H2).generateUniqueName(true).build();
	}

	/** Run an application, and return the library's log as one text. */
	static String log(ApplicationContextRunner runner, ContextConsumer<AssertableApplicationContext> test) {
		return String.join("\n", LogCapture.during(Level.INFO, () -> runner.run(test)));
	}

	/** Return the library's description of a failed startup, with its remedy. */
	static String startupFailure(ApplicationContextRunner runner) {
		AtomicReference<Throwable> failure = new AtomicReference<>();
		runner.run((context) -> failure.set(context.getStartupFailure()));
		assertThat(failure.get()).isInstanceOf(RedlockConfigurationException.class);
		return failure.get().getLocalizedMessage();
	}

	/** Call the locked method, and check that it runs. */
	static void book(BeanFactory beans) {
		Runnable work = mock();
		beans.getBean(Shop.class).book(work);
		verify(work).run();
	}

	/** Check that the locked method fails without running. */
	static void assertBookingFails(BeanFactory beans, String... parts) {
		Runnable work = mock();
		assertThatExceptionOfType(DataAccessResourceFailureException.class)
			.isThrownBy(() -> beans.getBean(Shop.class).book(work))
			.withMessageContainingAll(parts);
		verifyNoInteractions(work);
	}

	static RedlockHealth health(BeanFactory beans) {
		return RedlockHealth.of(beans.getBean(Redlock.class));
	}

	/** Wait until the health indicator is down, and names a cause. */
	static void awaitDown(BeanFactory beans, String... parts) {
		await().untilAsserted(() -> {
			RedlockHealth health = health(beans);
			assertThat(health.up()).isFalse();
			assertThat(health.details().get("fencing")).asString().contains(parts);
		});
	}

	static void awaitUp(BeanFactory beans) {
		await().atMost(Duration.ofSeconds(30)).until(() -> health(beans).up());
	}

	static int tokens(DataSource dataSource, String table) {
		return new JdbcTemplate(dataSource).queryForList("SELECT * FROM " + table).size();
	}

	static void assertFenced(ApplicationContextRunner runner, DataSource dataSource, String table) {
		assertThat(log(runner, DefaultApplications::book)).contains("are fenced in the table");
		assertThat(tokens(dataSource, table)).isOne();
	}

}
