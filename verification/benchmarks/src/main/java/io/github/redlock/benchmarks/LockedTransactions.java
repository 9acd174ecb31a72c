/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.benchmarks;

import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ThreadLocalRandom;

import com.zaxxer.hikari.HikariDataSource;
import io.github.redlock.annotation.DistributedLock;

import org.springframework.boot.WebApplicationType;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Import;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.transaction.annotation.EnableTransactionManagement;
import org.springframework.transaction.annotation.Transactional;

/**
 * Compares ways to protect a transactional method that reads and updates one row. The
 * {@code benchmarks.postgresql} system property must contain the JDBC URL of a PostgreSQL
 * database on the local machine.
 */
final class LockedTransactions {

	private static final int ROWS = 10_000;

	private static final int THREADS = 16;

	private static final Duration WARM_UP = Duration.ofSeconds(10);

	private static final Duration SLICE = Duration.ofSeconds(2);

	private final Map<String, Call> calls = new LinkedHashMap<>();

	private final Report report;

	private final int rounds;

	private LockedTransactions(Accounts accounts, Contender redisson, Report report, int rounds) {
		this.calls.put("redlock, fencing table", accounts::depositFenced);
		this.calls.put("redlock, no fencing table", accounts::depositUnfenced);
		this.calls.put("redisson-rlock", (id) -> {
			Object lock = Objects.requireNonNull(redisson.lock("redisson:" + id));
			try {
				accounts.deposit(id, "");
			}
			finally {
				redisson.unlock(lock);
			}
		});
		this.calls.put("SELECT ... FOR UPDATE", (id) -> accounts.deposit(id, " FOR UPDATE"));
		this.report = report;
		this.rounds = rounds;
	}

	static void run(Report report, int rounds) throws Exception {
		String url = System.getProperty("benchmarks.postgresql", "");
		if (url.isEmpty()) {
			System.out.println("Skipping the transaction benchmark, because benchmarks.postgresql is not set");
			return;
		}
		int port = URI.create(url.substring("jdbc:".length())).getPort();
		try (Nodes nodes = new Nodes(1);
				DelayProxy proxy = new DelayProxy(port, Nodes.DELAY_MICROS * 1000L);
				HikariDataSource pool = new HikariDataSource();
				Contender redisson = Contender.create("redisson-rlock", nodes.ports(), Contender.TTL)) {
			pool.setJdbcUrl(url.replace(":" + port, ":" + proxy.port()));
			pool.setMaximumPoolSize(THREADS);
			JdbcTemplate jdbc = new JdbcTemplate(pool);
			jdbc.execute("CREATE TABLE benchmark_account (id INT PRIMARY KEY, balance INT NOT NULL)");
			try (ConfigurableApplicationContext context = start(nodes, jdbc, new DataSourceTransactionManager(pool))) {
				jdbc.update("INSERT INTO benchmark_account SELECT id, 0 FROM generate_series(0, ?) id", ROWS - 1);
				new LockedTransactions(context.getBean(Accounts.class), redisson, report, rounds).run();
			}
			finally {
				jdbc.execute("DROP TABLE benchmark_account");
			}
		}
	}

	private static ConfigurableApplicationContext start(Nodes nodes, JdbcTemplate jdbc,
			DataSourceTransactionManager manager) {
		return new SpringApplicationBuilder(StartupTime.Application.class, Transactions.class)
			.web(WebApplicationType.NONE)
			.initializers((GenericApplicationContext context) -> {
				context.registerBean(JdbcTemplate.class, () -> jdbc);
				context.registerBean(DataSourceTransactionManager.class, () -> manager);
			})
			.properties("redlock.fencing.jdbc.enabled=true", "redlock.fencing.jdbc.initialize-schema=always",
					"redlock.command-timeout=2s", "redlock.wait-time=30s")
			.run(nodes.properties().toArray(String[]::new));
	}

	private void run() throws Exception {
		for (Call call : this.calls.values()) {
			measure(call, THREADS, ROWS, WARM_UP);
		}
		compare("Locked transaction, 1 thread, many rows", 1, ROWS);
		compare("Locked transaction, 16 threads, many rows", THREADS, ROWS);
		compare("Locked transaction, 16 threads, one row", THREADS, 1);
	}

	private void compare(String title, int threads, int rows) throws Exception {
		Map<String, List<Double>> rates = new LinkedHashMap<>();
		for (int round = 0; round < this.rounds; round++) {
			for (Map.Entry<String, Call> call : this.calls.entrySet()) {
				rates.computeIfAbsent(call.getKey(), (name) -> new ArrayList<>())
					.add(measure(call.getValue(), threads, rows, SLICE));
			}
		}
		Report.Table table = this.report.table(title, "transactions/s");
		rates.forEach((name, values) -> table.add(name, values, List.of()));
	}

	/** Return the number of calls per second. */
	private static double measure(Call call, int threads, int rows, Duration duration) throws Exception {
		long start = System.nanoTime();
		Callable<Long> caller = () -> {
			long count = 0;
			for (; System.nanoTime() - start < duration.toNanos(); count++) {
				call.deposit(ThreadLocalRandom.current().nextInt(rows));
			}
			return count;
		};
		ExecutorService executor = Executors.newFixedThreadPool(threads);
		try {
			long total = 0;
			for (Future<Long> count : executor.invokeAll(Collections.nCopies(threads, caller))) {
				total += count.get();
			}
			return total * 1e9 / (System.nanoTime() - start);
		}
		finally {
			executor.shutdown();
		}
	}

	@FunctionalInterface
	private interface Call {

		void deposit(int id) throws Exception;

	}

	@EnableTransactionManagement
	@Import(Accounts.class)
	static class Transactions {

	}

	@Transactional
	static class Accounts {

		private final JdbcTemplate jdbc;

		Accounts(JdbcTemplate jdbc) {
			this.jdbc = jdbc;
		}

		@DistributedLock(key = "'account:' + #id")
		public void depositFenced(int id) {
			deposit(id, "");
		}

		@DistributedLock(key = "'account:' + #id", fenced = false)
		public void depositUnfenced(int id) {
			deposit(id, "");
		}

		public void deposit(int id, String lockingClause) {
			Integer balance = this.jdbc.queryForObject(
					"SELECT balance + 1 FROM benchmark_account WHERE id = ?" + lockingClause, Integer.class, id);
			this.jdbc.update("UPDATE benchmark_account SET balance = ? WHERE id = ?", balance, id);
		}

	}

}
