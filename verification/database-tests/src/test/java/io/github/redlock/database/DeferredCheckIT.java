/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.database;

import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.concurrent.atomic.AtomicInteger;

import com.zaxxer.hikari.HikariDataSource;
import io.github.redlock.LockHandle;
import org.aopalliance.intercept.MethodInterceptor;
import org.aopalliance.intercept.MethodInvocation;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import org.springframework.aop.framework.ProxyFactory;
import org.springframework.dao.OptimisticLockingFailureException;
import org.springframework.jdbc.datasource.ConnectionHolder;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

/** Tests that a late lock on MySQL and MariaDB loses no update by checking later. */
@Tag("long")
class DeferredCheckIT {

	/** Claims that no transaction has begun, as ProxySQL 3.0.12 does. */
	public static class Answering extends HikariDataSource {

		@Override
		public Connection getConnection() throws SQLException {
			return proxy(Connection.class, super.getConnection(), (call) -> {
				Object result = call.proceed();
				return call.getMethod().getName().equals("createStatement")
						? proxy(Statement.class, (Statement) result, Answering::answer) : result;
			});
		}

		private static Object answer(MethodInvocation call) throws Throwable {
			Object[] arguments = call.getArguments();
			if (arguments.length > 0 && arguments[0] instanceof String sql) {
				arguments[0] = sql.replace("SET TRANSACTION READ WRITE", "DO 0").replace("@@in_transaction", "0");
			}
			return call.proceed();
		}

		private static <T> T proxy(Class<T> type, T target, MethodInterceptor interceptor) {
			ProxyFactory factory = new ProxyFactory(type, interceptor);
			factory.setTarget(target);
			return type.cast(factory.getProxy());
		}

	}

	abstract static class Contract extends AbstractItemContract {

		/** Give the resource a row, because a new one is not compared. */
		@BeforeEach
		void storeToken() {
			stock().locked(stock()::read);
		}

		private void afterRival(Runnable read, Runnable work) {
			stock().transaction(() -> {
				read.run();
				inBackground(() -> stock().locked(stock()::sell)).join();
				stock().locked(work);
			});
		}

		private DataSourceTransactionManager jdbcManager() {
			DataSourceTransactionManager manager = new DataSourceTransactionManager(jdbc().getDataSource());
			this.context.getAutowireCapableBeanFactory().initializeBean(manager, "jdbcManager");
			return manager;
		}

		private static void assertRejected(String cause, Runnable call) {
			assertThatExceptionOfType(OptimisticLockingFailureException.class).isThrownBy(call::run)
				.withMessageContaining(cause);
		}

		@Test
		void rollsBackOutdatedCallBehindAnyPool() {
			Runnable test = () -> assertRejected("predates", () -> afterRival(stock()::read, () -> stock().write(9)));
			test.run();
			with(behindWall(), test);
			with(application().properties("spring.datasource.type=" + Answering.class.getName()), test);
			assertThat(sold()).isEqualTo(3);
		}

		@Test
		void rejectsCallBeforeItsMethodIfEntityShowsSnapshot() {
			AtomicInteger runs = new AtomicInteger();
			assertRejected("predates", () -> afterRival(this::item, runs::incrementAndGet));
			assertThat(runs).hasValue(0);
		}

		@Test
		void rejectsOutdatedCallBeforeItsInnerTransaction() {
			assertRejected("predates", () -> afterRival(stock()::read, () -> stock().audit("outdated")));
			assertThat(audit()).isEmpty();
		}

		@Test
		void failsCallThatTruncatesBeforeCheck() {
			assertThatIllegalStateException().isThrownBy(() -> afterRival(stock()::read, () -> {
				stock().sell();
				jdbc().execute("TRUNCATE audit");
			})).withMessageContainingAll("DDL", "do not retry");
		}

		@Test
		void laterHolderNoticesWorkThatTruncateHasCommittedBeforeRollback() {
			Runnable rival = () -> assertThatExceptionOfType(ArithmeticException.class)
				.isThrownBy(() -> stock().transaction(() -> {
					stock().read();
					stock().locked(() -> {
						stock().sell();
						jdbc().execute("TRUNCATE audit");
						throw new ArithmeticException();
					});
				}));
			assertRejected("predates", () -> stock().transaction(() -> {
				stock().read();
				inBackground(rival).join();
				stock().locked(stock()::sell);
			}));
		}

		@Test
		void truncatesAsWithoutLockIfLockIsFirstStep() {
			stock().transaction(() -> stock().locked(() -> {
				jdbc().execute("TRUNCATE audit");
				stock().sell();
			}));
			assertThat(sold()).isOne();
		}

		@Test
		void storesTokenInTenantThatTransactionHasLeft() {
			this.admin.batchUpdate("CREATE DATABASE tenant", "CREATE TABLE tenant.redlock_fence LIKE redlock_fence",
					"INSERT INTO tenant.redlock_fence SELECT * FROM redlock_fence");
			String home = this.admin.queryForObject("SELECT DATABASE()", String.class);
			with(application().properties("redlock.fencing.jdbc.routed-before-transaction=true"), () -> {
				try (LockHandle lock = this.redlock.acquire("item")) {
					stock().transaction(() -> {
						jdbc().execute("USE tenant");
						lock.fenceTransaction();
						jdbc().execute("USE " + home);
						((ConnectionHolder) TransactionSynchronizationManager.getResource(jdbc().getDataSource()))
							.setTimeoutInMillis(-1);
					});
					assertThat(this.admin.queryForObject("SELECT token FROM tenant.redlock_fence", Long.class))
						.isEqualTo(lock.fencingToken());
				}
			});
		}

		@Test
		void storesTokenBeforeOtherManagerCommitsSameConnection() {
			DataSourceTransactionManager other = jdbcManager();
			stock().transaction(() -> {
				stock().read();
				stock().locked(() -> new TransactionTemplate(other).executeWithoutResult((_) -> stock().sell()));
			});
			stock().transaction(() -> {
				stock().read();
				new TransactionTemplate(other).executeWithoutResult((_) -> stock().locked(stock()::sell));
			});
			assertThat(sold()).isEqualTo(2);
		}

		@Test
		void rejectsOutdatedReadAlthoughRollbackToSavepointDiscardsSnapshot() {
			DataSourceTransactionManager manager = jdbcManager();
			assertRejected("predates", () -> new TransactionTemplate(manager).executeWithoutResult((status) -> {
				Object savepoint = status.createSavepoint();
				stock().read();
				inBackground(() -> stock().locked(stock()::sell)).join();
				stock().lockedWithoutTransaction(() -> {
					long sold = stock().read();
					status.rollbackToSavepoint(savepoint);
					stock().write(sold + 1);
				});
			}));
		}

	}

	@Nested
	class MySql extends Contract implements OnDatabase.MySql {

	}

	@Nested
	class MariaDb extends Contract implements OnDatabase.MariaDb {

	}

}
