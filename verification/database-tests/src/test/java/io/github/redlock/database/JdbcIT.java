/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.database;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.Lock;

import javax.sql.DataSource;

import io.github.redlock.CurrentLock;
import io.github.redlock.LockHandle;
import io.github.redlock.LockLostException;
import io.github.redlock.LockNotAcquiredException;
import io.github.redlock.LockOptions;
import io.github.redlock.support.LogCapture;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.mybatis.spring.SqlSessionFactoryBean;
import org.mybatis.spring.SqlSessionTemplate;

import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.annotation.Import;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.support.TransactionTemplate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

/** Tests locks in JDBC transactions, without the fencing table. */
class JdbcIT {

	@EnableAutoConfiguration
	@Import(Stock.class)
	static class Application {

	}

	abstract static class Contract extends AbstractDatabaseContract {

		@Override
		SpringApplicationBuilder application() {
			return new SpringApplicationBuilder(Application.class).web(WebApplicationType.NONE).properties(WITHOUT_JPA);
		}

		Stock stock() {
			return this.context.getBean(Stock.class);
		}

		private void locked(String api, Runnable body) {
			switch (api) {
				case "annotation" -> stock().locked(body);
				case "run" -> this.redlock.run("item", (lock) -> body.run());
				default -> withLock(this.redlock.getLock("item"), body);
			}
		}

		private static void withLock(Lock lock, Runnable body) {
			lock.lock();
			try {
				body.run();
			}
			finally {
				lock.unlock();
			}
		}

		@ParameterizedTest
		@ValueSource(strings = { "annotation", "run", "Lock" })
		void lockInsideTransactionLosesNoUpdate(String api) {
			LogCapture.during(() -> assertThat(callConcurrently(() -> stock().transaction(() -> {
				locked(api, stock()::sell);
				// Give the next holder time to read before the commit.
				this.admin.execute("SELECT 1");
			}), LockLostException.class)).isEqualTo(60));
			assertThat(sold()).isEqualTo(60);
		}

		@ParameterizedTest
		@ValueSource(strings = { "annotation", "run", "Lock" })
		void transactionInsideLostLockIsRolledBack(String api) {
			assertThatExceptionOfType(LockLostException.class)
				.isThrownBy(() -> locked(api, () -> stock().transaction(() -> {
					stock().sell();
					lose(CurrentLock.get());
				})));
			assertThat(sold()).isZero();
		}

		@Test
		void auditRecordIsCommittedOnlyIfUnguarded() {
			assertThatExceptionOfType(LockLostException.class).isThrownBy(() -> stock().locked(() -> {
				stock().sell();
				lose(CurrentLock.get());
				assertThatExceptionOfType(LockLostException.class).isThrownBy(() -> stock().audit("guarded"));
				CurrentLock.unguarded(() -> stock().audit("unguarded"));
			})).matches(LockLostException::isRolledBack);
			assertThat(audit()).containsExactly("unguarded");
			assertThat(sold()).isZero();
		}

		@Test
		void doesNotClaimRollbackAfterCommitUnderKeptLock() {
			LogCapture.during(() -> assertThatExceptionOfType(LockLostException.class)
				.isThrownBy(() -> stock().transaction(() -> {
					LockHandle kept = this.redlock.using("item", (lock) -> lock);
					stock().audit("committed");
					lose(kept);
				}))
				.matches((ex) -> !ex.isRolledBack()));
		}

		@Test
		void resumedTransactionKeepsLockThatWasAcquiredDuringItsSuspension() {
			Lock lock = this.redlock.getLock("item", LockOptions.builder().fenced(false).build());
			LogCapture.during(() -> stock().transaction(() -> {
				stock().newTransaction(lock::lock);
				stock().sell();
				lock.unlock();
				assertThat(this.redlock.status().held()).hasSize(1);
			}));
			assertThat(sold()).isOne();
		}

		@Test
		void lockIsKeptByOpenTransactionOfEachManager() {
			TransactionTemplate other = new TransactionTemplate(
					new DataSourceTransactionManager(this.admin.getDataSource()));
			LogCapture.during(() -> stock().transaction(() -> {
				other.executeWithoutResult((status) -> stock().locked(stock()::sell));
				assertThat(this.redlock.status().held()).hasSize(1);
			}));
		}

		@Test
		@Tag("long")
		void deadlockBetweenKeptLockAndRowEndsAfterOneTtl() {
			Lock lock = this.redlock.getLock("item", LockOptions.defaults().withTtl(Duration.ofSeconds(2)));
			CompletableFuture<Void> kept = new CompletableFuture<>();
			CompletableFuture<Void> written = new CompletableFuture<>();
			CompletableFuture<Void> keeper = inBackground(() -> stock().transaction(() -> {
				this.redlock.run("item", LockHandle::ensureValid);
				kept.complete(null);
				written.join();
				stock().write(1);
			}));
			assertThatExceptionOfType(LockNotAcquiredException.class).isThrownBy(() -> stock().transaction(() -> {
				stock().write(2);
				written.complete(null);
				kept.join();
				lock.lock();
			})).withMessageContaining("releaseAfterTransaction");
			assertThat(keeper).succeedsWithin(TIMEOUT);
			assertThat(sold()).isOne();
		}

		@Test
		void warnsOncePerMethodAboutLockInsideTransaction() {
			Runnable call = () -> stock().transaction(() -> stock().exempt(stock()::sell));
			assertThat(LogCapture.during(call)).singleElement()
				.asString()
				.contains("Stock.exempt(Runnable)", "[item]", "before the transaction begins", "@Version");
			assertThat(LogCapture.during(call)).isEmpty();
		}

		@Test
		void lockInsideTransactionClearsSessionCacheOfMyBatis() throws Exception {
			SqlSessionFactoryBean factory = new SqlSessionFactoryBean();
			factory.setDataSource(this.context.getBean(DataSource.class));
			SqlSessionTemplate sessions = new SqlSessionTemplate(factory.getObject());
			sessions.getConfiguration().addMapper(DataAccessIT.ItemMapper.class);
			DataAccessIT.ItemMapper mapper = sessions.getMapper(DataAccessIT.ItemMapper.class);
			TransactionTemplate transaction = new TransactionTemplate(
					this.context.getBean(PlatformTransactionManager.class));
			transaction.setIsolationLevel(TransactionDefinition.ISOLATION_READ_COMMITTED);
			LogCapture.during(() -> transaction.executeWithoutResult((status) -> {
				mapper.read();
				this.admin.update("UPDATE item SET sold = 1");
				assertThat(mapper.read()).as("the cached result").isZero();
				stock().locked(() -> mapper.write(mapper.read() + 1));
			}));
			assertThat(sold()).isEqualTo(2);
		}

		@Test
		void doesNotWarnAboutLockThatPrecedesTransaction() {
			assertThat(LogCapture.during(() -> this.redlock.run("item",
					(lock) -> stock().transaction(() -> stock().tolerant(stock()::sell)))))
				.isEmpty();
		}

		@Test
		void doesNotWarnAboutLockedMethodWithItsOwnTransaction() {
			assertThat(
					LogCapture.during(() -> stock().transaction(() -> stock().lockedInNewTransaction(stock()::sell))))
				.isEmpty();
		}

	}

	@Nested
	class H2 extends Contract implements OnDatabase.H2 {

	}

	@Nested
	@Tag("long")
	class PostgreSql extends Contract implements OnDatabase.PostgreSql {

	}

	@Nested
	@Tag("long")
	class MariaDb extends Contract implements OnDatabase.MariaDb {

	}

	@Nested
	@Tag("long")
	class MySql extends Contract implements OnDatabase.MySql {

	}

}
