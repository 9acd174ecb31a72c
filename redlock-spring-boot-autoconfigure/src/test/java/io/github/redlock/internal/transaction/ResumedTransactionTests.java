/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.transaction;

import java.util.List;
import java.util.concurrent.locks.Lock;

import javax.sql.DataSource;

import io.github.redlock.LockLostException;
import io.github.redlock.Redlock;
import io.github.redlock.annotation.DistributedLock;
import io.github.redlock.support.LogCapture;
import io.github.redlock.test.AutoConfigureRedlock;
import org.junit.jupiter.api.Test;

import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.jdbc.datasource.embedded.EmbeddedDatabaseBuilder;
import org.springframework.jdbc.datasource.embedded.EmbeddedDatabaseType;
import org.springframework.test.annotation.DirtiesContext;
import org.springframework.test.annotation.DirtiesContext.MethodMode;
import org.springframework.test.context.junit.jupiter.SpringJUnitConfig;
import org.springframework.test.context.transaction.AfterTransaction;
import org.springframework.test.context.transaction.BeforeTransaction;
import org.springframework.test.context.transaction.TestTransaction;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.TransactionStatus;
import org.springframework.transaction.annotation.EnableTransactionManagement;
import org.springframework.transaction.annotation.Propagation;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.support.DefaultTransactionDefinition;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatNoException;
import static org.awaitility.Awaitility.await;

/**
 * Tests which locks of a {@code REQUIRES_NEW} method prevent the commit of its caller.
 * The caller's transaction is that of Spring's test framework, as in an application's
 * tests.
 */
@SpringJUnitConfig
@AutoConfigureRedlock
@Transactional
class ResumedTransactionTests {

	private static final TransactionDefinition REQUIRES_NEW = new DefaultTransactionDefinition(
			TransactionDefinition.PROPAGATION_REQUIRES_NEW);

	@Autowired
	private Redlock redlock;

	@Autowired
	private PlatformTransactionManager manager;

	@Autowired
	private Helper helper;

	private JdbcTemplate jdbc;

	private Lock lock;

	@BeforeTransaction
	void resetTables(@Autowired DataSource dataSource) {
		this.jdbc = new JdbcTemplate(dataSource);
		this.jdbc.batchUpdate("DROP TABLE IF EXISTS booking", "CREATE TABLE booking (writer VARCHAR(10))",
				"DELETE FROM redlock_fence");
		this.lock = this.redlock.getLock("seat");
	}

	@AfterTransaction
	void noLockRemains() {
		await().untilAsserted(() -> assertThat(this.redlock.status().held()).isEmpty());
	}

	/** The warning is logged only once per minute, so this test needs a new context. */
	@Test
	@DirtiesContext(methodMode = MethodMode.BEFORE_METHOD)
	void transactionThatRollsBackGetsOnlyWarning() {
		List<String> warnings = LogCapture.during(() -> this.helper.withoutTransaction(this.lock::lock));
		this.helper.inNewTransaction(this.lock::unlock);
		assertThat(warnings).singleElement().asString().contains("[seat]", "while this transaction was suspended");
		assertThatNoException().isThrownBy(TestTransaction::end);
	}

	@Test
	void refusesCommitUnderLockOfHelperWhoseWorkStaysCommitted() {
		this.helper.inNewTransaction(() -> {
			this.lock.lock();
			book("helper");
		});
		book("caller");
		this.lock.unlock();
		assertThatIllegalStateException().isThrownBy(this::commit)
			.withMessageContainingAll("Do not retry", "before the transaction begins", "in the same transaction",
					"both fenced and releaseAfterTransaction");
		assertThat(bookings()).containsExactly("helper");
	}

	@Test
	void refusesCommitIfLockOutlivesLockedMethodThatItHasReentered() {
		this.helper.lockedInNewTransaction(this.lock::lock);
		this.lock.unlock();
		assertThatIllegalStateException().isThrownBy(this::commit);
	}

	@Test
	void refusesCommitIfProgrammaticTransactionBeginsBeforeLock() {
		TransactionStatus inner = this.manager.getTransaction(REQUIRES_NEW);
		this.lock.lock();
		this.manager.commit(inner);
		this.lock.unlock();
		assertThatIllegalStateException().isThrownBy(this::commit)
			.withMessageContainingAll("unlock() before commit()", "lock() before the outermost getTransaction()");
	}

	@Test
	void programmaticTransactionThatUnlocksBeforeItsCommitStoresItsOwnToken() {
		TransactionStatus inner = this.manager.getTransaction(REQUIRES_NEW);
		this.lock.lock();
		book("helper");
		this.lock.unlock();
		this.manager.commit(inner);
		this.helper
			.withoutTransaction(() -> assertThat(this.jdbc.queryForList("SELECT * FROM redlock_fence")).hasSize(1));
		commit();
		assertThat(bookings()).containsExactly("helper");
	}

	/**
	 * This form is not refused, although writing protected data in it breaks rule 1 of
	 * the guarantee.
	 */
	@Test
	void commitsIfProgrammaticTransactionBeginsAfterLock() {
		this.lock.lock();
		TransactionStatus inner = this.manager.getTransaction(REQUIRES_NEW);
		book("helper");
		this.manager.commit(inner);
		this.lock.unlock();
		commit();
		assertThat(bookings()).containsExactly("helper");
	}

	@Test
	void commitsIfHelperOnlyReentersLockOfCaller() {
		this.redlock.run("seat", (held) -> this.helper.inNewTransaction(this.lock::lock));
		book("caller");
		this.lock.unlock();
		commit();
		assertThat(bookings()).containsExactly("caller");
	}

	@Test
	void fencesMethodThatLocksFirstAndThenRequiresNewTransaction() {
		this.helper.lockedInNewTransaction(() -> book("helper"));
		this.helper.withoutTransaction(() -> this.jdbc.update("UPDATE redlock_fence SET token = token + 3600000000"));
		assertThatExceptionOfType(LockLostException.class)
			.isThrownBy(() -> this.helper.lockedInNewTransaction(() -> book("stale")))
			.withMessageContaining("higher token");
		book("caller");
		commit();
		assertThat(bookings()).containsExactlyInAnyOrder("helper", "caller");
	}

	private void book(String writer) {
		this.jdbc.update("INSERT INTO booking VALUES (?)", writer);
	}

	private List<String> bookings() {
		return this.jdbc.queryForList("SELECT writer FROM booking", String.class);
	}

	private void commit() {
		TestTransaction.flagForCommit();
		TestTransaction.end();
	}

	static class Helper {

		@Transactional(propagation = Propagation.REQUIRES_NEW)
		public void inNewTransaction(Runnable work) {
			work.run();
		}

		@Transactional(propagation = Propagation.NOT_SUPPORTED)
		public void withoutTransaction(Runnable work) {
			work.run();
		}

		@DistributedLock("seat")
		@Transactional(propagation = Propagation.REQUIRES_NEW)
		public void lockedInNewTransaction(Runnable work) {
			work.run();
		}

	}

	@Configuration(proxyBeanMethods = false)
	@EnableTransactionManagement
	@Import(Helper.class)
	static class Application {

		@Bean
		DataSource dataSource() {
			return new EmbeddedDatabaseBuilder().setType(EmbeddedDatabaseType.H2).generateUniqueName(true).build();
		}

		@Bean
		PlatformTransactionManager transactionManager(DataSource dataSource) {
			return new DataSourceTransactionManager(dataSource);
		}

	}

}
