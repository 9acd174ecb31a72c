/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.database;

import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

import javax.sql.DataSource;

import io.github.redlock.LockHandle;
import io.github.redlock.LockLostException;
import io.github.redlock.Redlock;
import io.github.redlock.database.JpaIT.Item;
import io.github.redlock.support.LogCapture;
import jakarta.persistence.Entity;
import jakarta.persistence.EntityManager;
import jakarta.persistence.Id;
import jakarta.persistence.Table;
import org.apache.ibatis.annotations.Select;
import org.apache.ibatis.annotations.Update;
import org.hibernate.annotations.Cache;
import org.hibernate.annotations.CacheConcurrencyStrategy;
import org.jooq.DSLContext;
import org.jooq.impl.DSL;
import org.jooq.tools.jdbc.JDBCUtils;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.mybatis.spring.SqlSessionFactoryBean;
import org.mybatis.spring.SqlSessionTemplate;

import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.dao.OptimisticLockingFailureException;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.jdbc.datasource.TransactionAwareDataSourceProxy;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.support.TransactionTemplate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.junit.jupiter.api.Named.named;

/**
 * Tests what the fencing table does and does not protect with JDBC, JPA, MyBatis and
 * jOOQ.
 */
class DataAccessIT {

	@EnableAutoConfiguration
	@Import(Stock.class)
	static class Application {

		@Bean
		ItemMapper itemMapper(DataSource dataSource) throws Exception {
			SqlSessionFactoryBean factory = new SqlSessionFactoryBean();
			factory.setDataSource(dataSource);
			SqlSessionTemplate sessions = new SqlSessionTemplate(factory.getObject());
			sessions.getConfiguration().addMapper(ItemMapper.class);
			return sessions.getMapper(ItemMapper.class);
		}

		/** Hides the bean type, which would disable the auto-configured JPA manager. */
		@Bean(defaultCandidate = false)
		Object jdbcTransactions(DataSource dataSource) {
			return new DataSourceTransactionManager(dataSource);
		}

	}

	interface ItemMapper {

		@Select("SELECT sold FROM item")
		long read();

		@Update("UPDATE item SET sold = #{sold}")
		void write(long sold);

	}

	@Entity(name = "cached_item")
	@Table(name = "item")
	@Cache(usage = CacheConcurrencyStrategy.READ_WRITE)
	static class CachedItem {

		@Id
		long id;

		long sold;

	}

	/** Reads and writes the number of sales with one library. */
	record Sales(LongSupplier reader, LongConsumer writer) {

		void sell() {
			sell(() -> {
			});
		}

		void sell(Runnable betweenReadAndWrite) {
			long sold = this.reader.getAsLong();
			betweenReadAndWrite.run();
			this.writer.accept(sold + 1);
		}

	}

	abstract static class Contract extends AbstractDatabaseContract {

		/** Another instance, which does not queue behind this one's holders. */
		private Redlock rival;

		@Override
		SpringApplicationBuilder application() {
			return new SpringApplicationBuilder(Application.class).web(WebApplicationType.NONE)
				.properties(WITHOUT_R2DBC, "spring.jpa.hibernate.ddl-auto=none");
		}

		@BeforeEach
		void startRival() {
			this.rival = newRival();
		}

		@AfterEach
		void stopRival() {
			this.rival.close();
		}

		private Stock stock() {
			return this.context.getBean(Stock.class);
		}

		private EntityManager entities() {
			return this.context.getBean(EntityManager.class);
		}

		private Sales myBatis() {
			ItemMapper mapper = this.context.getBean(ItemMapper.class);
			return new Sales(mapper::read, mapper::write);
		}

		Stream<Named<Sales>> libraries() {
			DSLContext jooq = DSL.using(new TransactionAwareDataSourceProxy(this.context.getBean(DataSource.class)),
					JDBCUtils.dialect(this.database.url()));
			return Stream.of(named("JDBC", new Sales(stock()::read, stock()::write)),
					named("JPA",
							new Sales(() -> entities().find(Item.class, 1L).sold,
									(sold) -> entities().find(Item.class, 1L).sold = sold)),
					named("MyBatis", myBatis()),
					named("jOOQ", new Sales(() -> jooq.fetchSingle("SELECT sold FROM item").get(0, Long.class),
							(sold) -> jooq.execute("UPDATE item SET sold = ?", sold))));
		}

		private void sellAsSuccessor(Sales sales) {
			this.redis.flushAll();
			inBackground(() -> this.rival.run("item", (lock) -> stock().transaction(sales::sell))).join();
		}

		@ParameterizedTest
		@MethodSource("libraries")
		void formerHolderCannotCommitAfterItsSuccessor(Sales sales) {
			LogCapture.during(() -> assertThatExceptionOfType(LockLostException.class)
				.isThrownBy(() -> stock().lockedWithoutTransaction(() -> {
					sellAsSuccessor(sales);
					stock().transaction(sales::sell);
				}))
				.matches(LockLostException::isRolledBack));
			assertThat(sold()).isOne();
		}

		@ParameterizedTest
		@MethodSource("libraries")
		void eachSuccessfulCallIsRecordedOnceWhileRedisKeepsLosingItsKeys(Sales sales) {
			AtomicInteger calls = new AtomicInteger();
			AtomicInteger successes = new AtomicInteger();
			LogCapture.during(() -> callConcurrently(() -> {
				if (calls.incrementAndGet() % 2 == 0) {
					stock().locked(() -> sales.sell(this.redis::flushAll));
					successes.incrementAndGet();
				}
				else {
					this.rival.run("item", (lock) -> {
						stock().transaction(sales::sell);
						successes.incrementAndGet();
					});
				}
			}, LockLostException.class));
			assertThat(sold()).isPositive().isEqualTo(successes.get());
		}

		/**
		 * Inside a JPA transaction, such a template ends the transaction of its
		 * connection.
		 */
		private TransactionTemplate jdbcTransaction(ConfigurableApplicationContext context) {
			return new TransactionTemplate(context.getBean("jdbcTransactions", PlatformTransactionManager.class));
		}

		@Test
		void transactionIsRolledBackIfCommitOfOtherManagerHasLetSuccessorIn() {
			Runnable inner = () -> jdbcTransaction(this.context).executeWithoutResult((status) -> stock().read());
			stock().locked(inner);
			LogCapture.during(() -> assertThatExceptionOfType(OptimisticLockingFailureException.class)
				.isThrownBy(() -> stock().locked(() -> {
					inner.run();
					sellAsSuccessor(myBatis());
					stock().write(100);
				})));
			assertThat(sold()).isOne();
		}

		@Test
		void lockInsideTransactionsOfTwoManagersOnOneConnectionCommits() {
			LogCapture.during(() -> stock().transaction(() -> jdbcTransaction(this.context)
				.executeWithoutResult((status) -> stock().lockedWithoutTransaction(stock()::sell))));
			assertThat(sold()).isOne();
		}

		@Test
		void transactionOfOtherManagerDoesNotCommitWorkOnSharedConnection() {
			try (ConfigurableApplicationContext other = run(
					application().properties("spring.datasource.hikari.auto-commit=false"))) {
				Stock stock = other.getBean(Stock.class);
				assertThatIllegalStateException().isThrownBy(() -> stock.locked(() -> {
					stock.sell();
					jdbcTransaction(other).executeWithoutResult((status) -> {
						throw new IllegalStateException();
					});
				}));
			}
			assertThat(sold()).isZero();
		}

		@ParameterizedTest
		@ValueSource(strings = { "HOLD", "RELEASE_AFTER_TRANSACTION" })
		void innerCommitIsRecordedAfterRollbackOfJpaTransaction(String handling) {
			this.admin.execute("DELETE FROM redlock_fence");
			try (ConfigurableApplicationContext other = run(application().properties(
					"spring.jpa.properties.hibernate.connection.handling_mode=DELAYED_ACQUISITION_AND_" + handling))) {
				Stock stock = other.getBean(Stock.class);
				assertThatIllegalStateException().isThrownBy(() -> stock.locked(() -> {
					stock.audit("attempted");
					throw new IllegalStateException();
				}));
			}
			assertThat(this.admin.queryForList("SELECT * FROM redlock_fence")).hasSize(1);
		}

		@ParameterizedTest
		@MethodSource("libraries")
		void readInEarlierTransactionIsNotProtected(Sales sales) {
			long sold = sales.reader.getAsLong();
			sellAsSuccessor(sales);
			stock().locked(() -> sales.writer.accept(sold + 1));
			assertThat(sold()).isOne();
		}

		@Test
		void writeOutsideFencedTransactionIsNotProtected() {
			Sales sales = myBatis();
			Runnable sell = () -> sales.sell(() -> sellAsSuccessor(sales));
			LogCapture.during(() -> {
				assertThatExceptionOfType(LockLostException.class)
					.isThrownBy(() -> stock().lockedWithoutTransaction(sell));
				LockHandle lock = this.redlock.acquire("item");
				stock().transaction(sell);
				assertThat(lock.release()).isFalse();
			});
			assertThat(sold()).as("two of four sales").isEqualTo(2);
		}

		@Test
		void localSecondLevelCacheIsNotProtected() {
			Runnable sell = () -> stock().locked(() -> entities().find(CachedItem.class, 1L).sold++);
			sell.run();
			sellAsSuccessor(myBatis());
			sell.run();
			assertThat(sold()).as("two of three sales").isEqualTo(2);
		}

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
