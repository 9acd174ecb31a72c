/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.database;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.Statement;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.locks.Lock;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import javax.sql.DataSource;

import io.github.redlock.CurrentLock;
import io.github.redlock.LockHandle;
import org.aopalliance.intercept.MethodInterceptor;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

import org.springframework.aop.framework.ProxyFactory;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.support.GenericApplicationContext;

import static org.assertj.core.api.Assertions.assertThat;

/** Counts the statements of each form of fencing that the performance page lists. */
@Tag("long")
class FencingCostIT {

	private static final Pattern ROW = Pattern.compile("^\\| (.+) \\| (\\d+) \\| (\\d+) \\|$", Pattern.MULTILINE);

	abstract static class Contract extends AbstractFencingContract {

		private final List<String> statements = new CopyOnWriteArrayList<>();

		/** Return the number of the table's column for this database. */
		abstract int column();

		@Override
		SpringApplicationBuilder application() {
			return super.application().initializers((context) -> ((GenericApplicationContext) context)
				.registerBean(DataSource.class, () -> (DataSource) observe(this.admin.getDataSource(), "")));
		}

		/** Wrap a JDBC object, and each connection and statement that it returns. */
		private Object observe(Object target, String sql) {
			ProxyFactory proxy = new ProxyFactory(
					Stream.of(DataSource.class, Connection.class, Statement.class, PreparedStatement.class)
						.filter((type) -> type.isInstance(target))
						.toArray(Class<?>[]::new));
			proxy.setTarget(target);
			proxy.addAdvice((MethodInterceptor) (call) -> {
				String text = (call.getArguments().length > 0 && call.getArguments()[0] instanceof String first) ? first
						: sql;
				if (call.getMethod().getName().matches("execute.*|setSavepoint|rollback")) {
					this.statements.add(text);
				}
				Object result = call.proceed();
				return (call.getMethod().getName().matches("getConnection|createStatement|prepareStatement"))
						? observe(result, text) : result;
			});
			return proxy.getProxy();
		}

		Stream<Arguments> documentedForms() throws IOException {
			String page = Files.readString(Path.of("../../docs/design/performance.md"));
			return ROW.matcher(page.substring(page.indexOf("| Form | PostgreSQL | MySQL |")).split("\\R\\R")[0])
				.results()
				.map((row) -> Arguments.of(row.group(1), Integer.parseInt(row.group(column()))));
		}

		@ParameterizedTest
		@MethodSource("documentedForms")
		void sendsDocumentedNumberOfStatements(String form, int expected) {
			stock().locked(stock()::read);
			this.statements.clear();
			run(form, () -> this.statements.add("work"));
			assertThat(this.statements).containsOnlyOnce("work").hasSize(expected + 1);
		}

		private void run(String form, Runnable work) {
			switch (form) {
				case "`@DistributedLock` with `@Transactional`" -> stock().locked(work);
				case "`@DistributedLock` with `REQUIRES_NEW`" ->
					stock().transaction(() -> stock().lockedInNewTransaction(work));
				case "A callback around a transaction" -> this.redlock.run("item", (lock) -> stock().transaction(work));
				case "A `Lock` around a transaction" -> {
					Lock lock = this.redlock.getLock("item");
					lock.lock();
					stock().transaction(work);
					lock.unlock();
				}
				case "A read-only transaction, and then a read-write one" -> stock().lockedWithoutTransaction(() -> {
					stock().readOnly(work);
					stock().transaction(CurrentLock::get);
				});
				case "A lock inside a transaction" -> stock().transaction(() -> stock().locked(work));
				case "`fenceTransaction()`" -> {
					try (LockHandle lock = this.redlock.acquire("item")) {
						stock().transaction(() -> {
							lock.fenceTransaction();
							work.run();
						});
					}
				}
				default -> throw new IllegalArgumentException("Add the form to this test: " + form);
			}
		}

	}

	@Nested
	class PostgreSql extends Contract implements OnDatabase.PostgreSql {

		@Override
		int column() {
			return 2;
		}

	}

	@Nested
	class MySql extends Contract implements OnDatabase.MySql {

		@Override
		int column() {
			return 3;
		}

	}

}
