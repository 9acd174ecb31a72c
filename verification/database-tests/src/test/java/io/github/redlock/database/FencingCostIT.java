/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.database;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.locks.Lock;
import java.util.function.BiConsumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import javax.sql.DataSource;

import com.zaxxer.hikari.HikariDataSource;
import io.github.redlock.LockHandle;
import io.github.redlock.annotation.DistributedLock;
import io.github.redlock.support.DatabaseServer;
import jakarta.persistence.CollectionTable;
import jakarta.persistence.ElementCollection;
import jakarta.persistence.Entity;
import jakarta.persistence.FetchType;
import jakarta.persistence.Id;
import jakarta.persistence.JoinColumn;
import jakarta.persistence.ManyToOne;
import jakarta.persistence.OneToMany;
import org.aopalliance.intercept.MethodInterceptor;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import org.springframework.aop.framework.ProxyFactory;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.orm.jpa.persistenceunit.PersistenceManagedTypes;
import org.springframework.transaction.annotation.Propagation;
import org.springframework.transaction.annotation.Transactional;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Pins what a lock adds to each form of request, compared with the same request without
 * the lock. A statement is any call of the driver that can need a round trip. The columns
 * are for H2, PostgreSQL and MySQL.
 */
class FencingCostIT {

	abstract static class Contract extends AbstractItemContract {

		private static final int CARTS = 1000;

		private final HikariDataSource pool = new HikariDataSource();

		/** Only those of the test's thread, because the cleanup has its own. */
		private final ThreadLocal<List<String>> statements = ThreadLocal.withInitial(ArrayList::new);

		private boolean locks;

		abstract int select(int h2, int postgresql, int mysql);

		@Override
		SpringApplicationBuilder application() {
			this.pool.setJdbcUrl(this.database.url());
			this.pool.setUsername(DatabaseServer.USER);
			return super.application().sources(Shop.class).initializers((GenericApplicationContext context) -> {
				context.registerBean(DataSource.class, () -> (DataSource) observe(this.pool, ""));
				context.registerBean("carts", PersistenceManagedTypes.class,
						() -> PersistenceManagedTypes.of(Cart.class.getName(), Line.class.getName()),
						(bean) -> bean.setPrimary(true));
			});
		}

		/** Wrap a JDBC object, and each connection and statement that it returns. */
		private Object observe(Object target, String sql) {
			ProxyFactory proxy = new ProxyFactory(
					Stream.of(DataSource.class, Connection.class, Statement.class, PreparedStatement.class)
						.filter((type) -> type.isInstance(target))
						.toArray(Class<?>[]::new));
			proxy.setTarget(target);
			proxy.addAdvice((MethodInterceptor) (call) -> {
				String name = call.getMethod().getName();
				String text = (call.getArguments().length > 0 && call.getArguments()[0] instanceof String first) ? first
						: sql;
				if (name.matches("execute.*|.*Savepoint|rollback|commit|setAutoCommit|getTransactionIsolation")) {
					this.statements.get().add(name + " " + text);
				}
				Object result = call.proceed();
				return name.matches("getConnection|createStatement|prepareStatement") ? observe(result, text) : result;
			});
			return proxy.getProxy();
		}

		@BeforeAll
		void createCarts() {
			this.admin.batchUpdate("CREATE TABLE costed_cart (id INT PRIMARY KEY, total INT)",
					"CREATE TABLE costed_line (id INT PRIMARY KEY, cart INT)",
					"CREATE TABLE costed_tag (cart INT, tags INT)",
					"INSERT INTO costed_cart VALUES "
							+ String.join(",", IntStream.range(0, CARTS).mapToObj("(%d, 0)"::formatted).toList()),
					"INSERT INTO costed_line SELECT id, id FROM costed_cart",
					"INSERT INTO costed_tag SELECT id, 1 FROM costed_cart");
		}

		@AfterAll
		void closePool() {
			this.pool.close();
		}

		@ParameterizedTest(name = "{0}")
		@CsvSource(textBlock = """
				both annotations,           3, 1, 2
				REQUIRES_NEW,               3, 1, 2
				facade,                     3, 1, 2
				callback,                   3, 1, 2
				Lock,                       3, 1, 2
				find and save,              6, 2, 3
				lock inside a transaction,  3, 1, 3
				lock after a load,          3, 1, 3
				lock after SQL,             3, 1, 7
				fenceTransaction(),         3, 1, 3
				""")
		void singleLock(String form, int h2, int postgresql, int mysql) {
			assertAdds(select(h2, postgresql, mysql), () -> run(form));
		}

		private void run(String form) {
			Runnable transaction = () -> stock().transaction(() -> buy(0));
			switch (form) {
				case "both annotations" -> lockedPurchase(0);
				case "REQUIRES_NEW" -> stock()
					.transaction(() -> withOrWithout(Shop::lockedNewTransaction, Stock::newTransaction, () -> buy(0)));
				case "facade" -> facade(transaction);
				case "callback" -> withOrWithout((shop, work) -> this.redlock.run("0", (lock) -> work.run()),
						(stock, work) -> work.run(), transaction);
				case "Lock" -> withOrWithout((shop, work) -> {
					Lock lock = this.redlock.getLock("0");
					lock.lock();
					try {
						work.run();
					}
					finally {
						lock.unlock();
					}
				}, (stock, work) -> work.run(), transaction);
				case "find and save" -> facade(() -> {
					List<Cart> found = new ArrayList<>();
					readOnly(() -> found.add(entities().find(Cart.class, 0)));
					found.get(0).total++;
					stock().transaction(() -> entities().merge(found.get(0)));
				});
				case "lock inside a transaction" -> stock().transaction(() -> lockedPurchase(0));
				case "lock after a load" -> stock().transaction(() -> {
					entities().find(Cart.class, 1);
					lockedPurchase(0);
				});
				case "lock after SQL" -> stock().transaction(() -> {
					stock().read();
					lockedPurchase(0);
				});
				case "fenceTransaction()" -> withOrWithout((shop, work) -> {
					try (LockHandle lock = this.redlock.acquire("0")) {
						stock().transaction(() -> {
							lock.fenceTransaction();
							work.run();
						});
					}
				}, Stock::transaction, () -> buy(0));
				default -> throw new IllegalArgumentException(form);
			}
		}

		/** Each type of entity and each collection role adds one query. */
		@ParameterizedTest(name = "{0} entities, collections: {1}")
		@CsvSource(textBlock = """
				1,   false,  4, 5, 5
				20,  false,  4, 5, 5
				200, false,  4, 5, 5
				1,   true,   7, 8, 8
				20,  true,   7, 8, 8
				200, true,   7, 8, 8
				""")
		void openInView(int count, boolean collections, int h2, int postgresql, int mysql) {
			assertAdds(select(h2, postgresql, mysql), () -> inView(() -> {
				readOnly(() -> entities()
					.createQuery("FROM costed_cart c " + (collections ? "JOIN FETCH c.lines JOIN FETCH c.tags " : "")
							+ "WHERE c.id >= 0 AND c.id < " + count, Cart.class)
					.getResultList());
				lockedPurchase(0);
			}));
		}

		@Test
		void openInViewWithOneEmptyCollection() {
			this.admin.execute("INSERT INTO costed_cart VALUES (-1, 0)");
			assertAdds(select(5, 6, 6), () -> inView(() -> {
				entities().find(Cart.class, 0);
				assertThat(entities().find(Cart.class, -1).tags).isEmpty();
				lockedPurchase(0);
			}));
		}

		@ParameterizedTest(name = "in one transaction: {0}")
		@CsvSource(textBlock = """
				true,  203, 102, 203
				false, 300, 100, 200
				""")
		void batchOf100(boolean together, int h2, int postgresql, int mysql) {
			assertAdds(select(h2, postgresql, mysql), () -> batch(100, together));
		}

		@Tag("long")
		@ParameterizedTest(name = "in one transaction: {0}")
		@CsvSource(textBlock = """
				true,  2012, 1002, 2012
				false, 3000, 1000, 2000
				""")
		void batchOf1000(boolean together, int h2, int postgresql, int mysql) {
			assertAdds(select(h2, postgresql, mysql), () -> batch(CARTS, together));
		}

		@ParameterizedTest(name = "{0} new resources")
		@CsvSource(textBlock = """
				1,   3,   1,   3
				100, 203, 102, 302
				""")
		void newResourcesInsideTransaction(int count, int h2, int postgresql, int mysql) {
			assertAdds(select(h2, postgresql, mysql), () -> {
				this.admin.execute("DELETE FROM redlock_fence");
				batch(count, true);
			});
		}

		private void batch(int count, boolean together) {
			Runnable all = () -> IntStream.range(0, count).forEach(this::lockedPurchase);
			if (together) {
				stock().transaction(all);
			}
			else {
				all.run();
			}
		}

		private void lockedPurchase(int id) {
			withOrWithout((shop, work) -> shop.lockedTransaction(id, work), Stock::transaction, () -> buy(id));
		}

		private void facade(Runnable body) {
			withOrWithout(Shop::locked, (stock, work) -> work.run(), body);
		}

		private void withOrWithout(BiConsumer<Shop, Runnable> with, BiConsumer<Stock, Runnable> without,
				Runnable work) {
			if (this.locks) {
				with.accept(this.context.getBean(Shop.class), work);
			}
			else {
				without.accept(stock(), work);
			}
		}

		private void buy(int id) {
			entities().find(Cart.class, id).total++;
		}

		private void assertAdds(int expected, Runnable request) {
			// The first run creates the rows of the fencing table.
			record(true, request);
			int without = record(false, request).size();
			assertThat(record(true, request)).hasSize(without + expected);
		}

		private List<String> record(boolean locks, Runnable request) {
			this.locks = locks;
			this.statements.remove();
			request.run();
			return this.statements.get();
		}

	}

	static class Shop {

		@DistributedLock(key = "#id")
		@Transactional
		public void lockedTransaction(int id, Runnable work) {
			work.run();
		}

		@DistributedLock("0")
		@Transactional(propagation = Propagation.REQUIRES_NEW)
		public void lockedNewTransaction(Runnable work) {
			work.run();
		}

		@DistributedLock("0")
		public void locked(Runnable work) {
			work.run();
		}

	}

	@Entity(name = "costed_cart")
	static class Cart {

		@Id
		int id;

		int total;

		@OneToMany(mappedBy = "cart")
		Set<Line> lines;

		@ElementCollection
		@CollectionTable(name = "costed_tag", joinColumns = @JoinColumn(name = "cart"))
		Set<Integer> tags;

	}

	@Entity(name = "costed_line")
	static class Line {

		@Id
		int id;

		@ManyToOne(fetch = FetchType.LAZY)
		@JoinColumn(name = "cart")
		Cart cart;

	}

	@Nested
	class H2 extends Contract implements OnDatabase.H2 {

		@Override
		int select(int h2, int postgresql, int mysql) {
			return h2;
		}

	}

	@Nested
	@Tag("long")
	class PostgreSql extends Contract implements OnDatabase.PostgreSql {

		@Override
		int select(int h2, int postgresql, int mysql) {
			return postgresql;
		}

	}

	@Nested
	@Tag("long")
	class MySql extends Contract implements OnDatabase.MySql {

		@Override
		int select(int h2, int postgresql, int mysql) {
			return mysql;
		}

	}

}
