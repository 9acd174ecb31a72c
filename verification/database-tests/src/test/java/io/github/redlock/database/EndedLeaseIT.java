/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.database;

import java.sql.SQLException;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

import javax.sql.DataSource;

import io.github.redlock.DistributedReentrantLock;
import io.github.redlock.LockLostException;
import io.github.redlock.LockOptions;
import io.github.redlock.Redlock;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.InitializingBean;
import org.springframework.boot.LazyInitializationBeanFactoryPostProcessor;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.support.AbstractPlatformTransactionManager;

import static io.github.redlock.database.DefaultApplications.embeddedDatabase;
import static io.github.redlock.database.DefaultApplications.library;
import static io.github.redlock.database.DefaultApplications.withoutLocks;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.awaitility.Awaitility.await;
import static org.mockito.BDDMockito.given;
import static org.mockito.Mockito.RETURNS_DEEP_STUBS;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.verify;

/**
 * Tests the transactions that follow the first lease of an application, which has ended
 * before any fencing table was used.
 */
class EndedLeaseIT {

	private static final Duration LEASE = Duration.ofMillis(200);

	private static final LockOptions DEFAULTS = LockOptions.builder().build();

	private final DataSource database = embeddedDatabase();

	private final ApplicationContextRunner runner = withoutLocks(this.database);

	@Test
	void failsIfRedlockIsInjected() {
		this.runner.withBean(FencingStartupIT.Client.class).run(EndedLeaseIT::assertFailsUntilUnlocked);
	}

	@Test
	void failsIfRedlockIsLookedUp() {
		this.runner.run(EndedLeaseIT::assertFailsUntilUnlocked);
	}

	@Test
	void failsIfAllBeansAreLazy() {
		lazy(this.runner).run(EndedLeaseIT::assertFailsUntilUnlocked);
	}

	@Test
	void failsDuringStartupBeforeManagerExists() {
		library().withBean(Initializer.class)
			.withBean(JdbcTransactionManager.class, this.database)
			.run((context) -> assertThat(context).hasNotFailed());
	}

	@Test
	void failsIfRedlockBelongsToParentContext() {
		library().run((parent) -> this.runner.withParent(parent).run((context) -> {
			assertThat(context.getBean(Redlock.class)).isSameAs(parent.getBean(Redlock.class));
			assertFailsUntilUnlocked(context);
		}));
	}

	@Test
	void commitsIfFencingIsDisabled() {
		this.runner.withPropertyValues("redlock.fencing.jdbc.enabled=false").run(EndedLeaseIT::assertCommits);
	}

	@Test
	void commitsIfDatabaseTurnsOutToBeUnsupported() throws SQLException {
		DataSource oracle = mock(RETURNS_DEEP_STUBS);
		given(oracle.getConnection().getMetaData().getDatabaseProductName()).willReturn("Oracle");
		withoutLocks(oracle).run(EndedLeaseIT::assertCommits);
	}

	@ParameterizedTest
	@ValueSource(booleans = { false, true })
	void commitsIfManagerCannotBeFenced(boolean lazy) {
		ApplicationContextRunner unfenceable = library().withBean(JdbcTransactionManager.class, () -> {
			JdbcTransactionManager manager = new JdbcTransactionManager(this.database);
			manager.setTransactionSynchronization(AbstractPlatformTransactionManager.SYNCHRONIZATION_NEVER);
			return manager;
		});
		(lazy ? lazy(unfenceable) : unfenceable).run(EndedLeaseIT::assertCommits);
	}

	@Test
	void isForgottenWithoutTransactionManager() {
		library().run((context) -> {
			DistributedReentrantLock lock = leaseUntilEnded(context, DEFAULTS);
			assertThat(lock.getHoldCount()).isZero();
			assertThatExceptionOfType(LockLostException.class).isThrownBy(lock::unlock);
		});
	}

	@Test
	void throttleThatProtectsNoDataFailsNoTransaction() {
		LockOptions noData = LockOptions.builder().fenced(false).releaseAfterTransaction(false).build();
		this.runner.run((context) -> {
			Wirings.inTransaction(manager(context), () -> leaseUntilEnded(context, noData));
			commit(context);
			assertThatExceptionOfType(LockLostException.class)
				.isThrownBy(context.getBean(Redlock.class).getLock("seat", noData)::unlock);
		});
	}

	@Test
	void throttleWithHoldAtLeastFailsNoTransaction() {
		Duration minute = Duration.ofMinutes(1);
		this.runner.run((context) -> {
			DistributedReentrantLock lock = context.getBean(Redlock.class)
				.getLock("seat", LockOptions.builder().holdAtLeast(minute).build());
			assertThat(lock.tryLock(0, 1, TimeUnit.MINUTES)).isTrue();
			lock.unlock();
			commit(context);
			assertThat(lock.tryLock(0, 1, TimeUnit.MINUTES)).isFalse();
		});
	}

	private static ApplicationContextRunner lazy(ApplicationContextRunner runner) {
		return runner.withInitializer(
				(context) -> context.addBeanFactoryPostProcessor(new LazyInitializationBeanFactoryPostProcessor()));
	}

	private static void assertFailsUntilUnlocked(BeanFactory beans) {
		DistributedReentrantLock lock = leaseUntilEnded(beans, DEFAULTS);
		try {
			assertThatExceptionOfType(LockLostException.class).isThrownBy(() -> commit(beans))
				.withMessageContainingAll("[seat]", "holdAtLeast", "both fenced and releaseAfterTransaction");
			assertThat(lock.getHoldCount()).isOne();
		}
		finally {
			assertThatExceptionOfType(LockLostException.class).isThrownBy(lock::unlock);
		}
		commit(beans);
	}

	private static void assertCommits(BeanFactory beans) {
		DistributedReentrantLock lock = leaseUntilEnded(beans, DEFAULTS);
		try {
			commit(beans);
		}
		finally {
			assertThatExceptionOfType(LockLostException.class).isThrownBy(lock::unlock);
		}
	}

	private static DistributedReentrantLock leaseUntilEnded(BeanFactory beans, LockOptions options) {
		Redlock redlock = beans.getBean(Redlock.class);
		DistributedReentrantLock lock = redlock.getLock("seat", options);
		lock.lock(LEASE.toMillis(), TimeUnit.MILLISECONDS);
		await().until(() -> redlock.status().held().isEmpty());
		return lock;
	}

	private static void commit(BeanFactory beans) {
		Runnable work = mock();
		Wirings.inTransaction(manager(beans), work);
		verify(work).run();
	}

	private static PlatformTransactionManager manager(BeanFactory beans) {
		return beans.getBean(PlatformTransactionManager.class);
	}

	record Initializer(BeanFactory beans) implements InitializingBean {

		@Override
		public void afterPropertiesSet() {
			assertFailsUntilUnlocked(this.beans);
		}

	}

}
