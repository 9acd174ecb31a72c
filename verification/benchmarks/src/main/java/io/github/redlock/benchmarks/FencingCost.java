/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.benchmarks;

import java.lang.reflect.Proxy;
import java.net.URI;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.LongAdder;

import javax.sql.DataSource;

import com.zaxxer.hikari.HikariDataSource;
import io.github.redlock.LockOptions;
import io.github.redlock.Redlock;

import org.springframework.aop.support.AopUtils;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.jdbc.datasource.DelegatingDataSource;
import org.springframework.transaction.support.TransactionTemplate;

/**
 * Measures what the fencing table adds to a locked transaction that reads and updates one
 * row. The {@code benchmarks.postgresql} system property must contain the JDBC URL of a
 * PostgreSQL database on the local machine.
 */
final class FencingCost {

	private static final Duration SLICE = Duration.ofSeconds(5);

	private final LongAdder statements = new LongAdder();

	private FencingCost() {
	}

	static void run(Report report, int rounds) {
		String url = System.getProperty("benchmarks.postgresql", "");
		if (url.isEmpty()) {
			System.out.println("Skipping the fencing benchmark, because benchmarks.postgresql is not set");
			return;
		}
		int port = URI.create(url.substring("jdbc:".length())).getPort();
		try (Nodes nodes = new Nodes(3);
				DelayProxy proxy = new DelayProxy(port, Nodes.DELAY_MICROS * 1000L);
				HikariDataSource pool = new HikariDataSource()) {
			pool.setJdbcUrl(url.replace(":" + port, ":" + proxy.port()));
			new FencingCost().run(report, rounds, nodes, pool);
		}
	}

	private void run(Report report, int rounds, Nodes nodes, DataSource pool) {
		DataSource dataSource = counting(pool);
		DataSourceTransactionManager manager = new DataSourceTransactionManager(dataSource);
		JdbcTemplate jdbc = new JdbcTemplate(dataSource);
		jdbc.execute("CREATE TABLE benchmark_account AS SELECT id, 0 AS balance FROM generate_series(1, 10) id");
		try (ConfigurableApplicationContext context = new SpringApplicationBuilder(StartupTime.Application.class)
			.web(WebApplicationType.NONE)
			.initializers((GenericApplicationContext each) -> each.registerBean(DataSourceTransactionManager.class,
					() -> manager))
			.properties("redlock.fencing.jdbc.enabled=true", "redlock.fencing.jdbc.initialize-schema=always",
					"redlock.command-timeout=2s")
			.run(nodes.properties().toArray(String[]::new))) {
			Map<String, List<Double>> rates = new LinkedHashMap<>();
			Map<String, Long> statements = new LinkedHashMap<>();
			// The first two rounds only warm up the JVM.
			for (int round = -2; round < rounds; round++) {
				for (boolean fenced : List.of(false, true)) {
					String name = fenced ? "With the fencing table" : "Without the fencing table";
					this.statements.reset();
					long calls = measure(context.getBean(Redlock.class), new TransactionTemplate(manager), jdbc,
							fenced);
					statements.put(name, this.statements.sum() / calls);
					if (round >= 0) {
						rates.computeIfAbsent(name, (key) -> new ArrayList<>()).add((double) calls / SLICE.toSeconds());
					}
				}
			}
			Report.Table table = report.table("Locked transactions on PostgreSQL, 1 thread, 3 nodes", "transactions/s",
					"time per call, ms", "statements");
			rates.forEach((name, values) -> table.add(name, values,
					List.of(Report.spread(values.stream().map((rate) -> 1000 / rate).toList()),
							String.valueOf(statements.get(name)))));
		}
		finally {
			jdbc.execute("DROP TABLE benchmark_account");
		}
	}

	private static long measure(Redlock redlock, TransactionTemplate transaction, JdbcTemplate jdbc, boolean fenced) {
		LockOptions options = LockOptions.builder().fenced(fenced).build();
		long calls = 0;
		for (long start = System.nanoTime(); System.nanoTime() - start < SLICE.toNanos(); calls++) {
			long id = 1 + calls % 10;
			redlock.run("account:" + id, options, (lock) -> transaction.executeWithoutResult((status) -> {
				Integer balance = jdbc.queryForObject("SELECT balance + 1 FROM benchmark_account WHERE id = ?",
						Integer.class, id);
				jdbc.update("UPDATE benchmark_account SET balance = ? WHERE id = ?", balance, id);
			}));
		}
		return calls;
	}

	/** Return a data source that counts the statements of its connections. */
	private DataSource counting(DataSource pool) {
		return new DelegatingDataSource(pool) {

			@Override
			public Connection getConnection() throws SQLException {
				Connection connection = super.getConnection();
				return (Connection) Proxy.newProxyInstance(getClass().getClassLoader(),
						new Class<?>[] { Connection.class }, (proxy, method, arguments) -> {
							if (method.getName().endsWith("Statement")) {
								FencingCost.this.statements.increment();
							}
							return AopUtils.invokeJoinpointUsingReflection(connection, method, arguments);
						});
			}

		};
	}

}
