/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.benchmarks;

import java.sql.DatabaseMetaData;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

import com.zaxxer.hikari.HikariDataSource;
import io.github.redlock.annotation.DistributedLock;

import org.springframework.boot.Banner;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Import;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.jdbc.support.JdbcUtils;
import org.springframework.jdbc.support.MetaDataAccessException;
import org.springframework.transaction.annotation.EnableTransactionManagement;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.util.Assert;

/**
 * Compares ways to protect a transactional method that reads and updates one row, on
 * PostgreSQL and MySQL. The run fails if an update is lost.
 */
final class LockedTransactions implements AutoCloseable {

	private static final int ROWS = 10_000;

	private static final int THREADS = 16;

	private static final Workload MANY_THREADS = new Workload("16 threads", THREADS, ROWS);

	private static final List<Workload> WORKLOADS = List.of(new Workload("1 thread", 1, ROWS), MANY_THREADS,
			new Workload("16 threads on one row", THREADS, 1));

	private static final String FENCED = Report.LIBRARY + " with the fencing table";

	private static final String UNFENCED = Report.LIBRARY + " without the fencing table";

	private static final String REDISSON = "Redisson `RLock`";

	private final Nodes nodes = new Nodes(1);

	private final Contender redisson = Contender.create("redisson-rlock", this.nodes.ports(), Contender.TTL);

	private final HikariDataSource pool = new HikariDataSource();

	private final List<ConfigurableApplicationContext> applications = new ArrayList<>();

	private final AtomicLong deposits = new AtomicLong();

	static List<Comparison<?>> run(int rounds) throws Exception {
		try (Database mysql = Database.mysql();
				Database postgresql = Database.postgresql();
				LockedTransactions onPostgresql = new LockedTransactions();
				LockedTransactions onMysql = new LockedTransactions()) {
			List<Comparison<Workload>> comparisons = List.of(onPostgresql.prepare(postgresql), onMysql.prepare(mysql));
			// The databases share this JVM, so each provides half of the warm-up.
			// Both libraries get two turns. Redisson's turns also warm up the code of the
			// row lock.
			for (Comparison<Workload> comparison : comparisons) {
				comparison.warmUp(List.of(FENCED, REDISSON, UNFENCED, REDISSON), MANY_THREADS,
						Comparison.WARM_UP.dividedBy(2));
			}
			for (Comparison<Workload> comparison : comparisons) {
				comparison.measure(WORKLOADS, rounds);
			}
			return List.copyOf(comparisons);
		}
	}

	private Comparison<Workload> prepare(Database database) throws MetaDataAccessException {
		this.pool.setJdbcUrl(database.url());
		this.pool.setMaximumPoolSize(THREADS);
		JdbcTemplate jdbc = new JdbcTemplate(this.pool);
		jdbc.execute("CREATE TABLE account (id INT PRIMARY KEY, balance INT NOT NULL)");
		jdbc.execute("INSERT INTO account VALUES "
				+ IntStream.range(0, ROWS).mapToObj((id) -> "(" + id + ", 0)").collect(Collectors.joining(",")));
		Accounts fenced = start(withLibrary());
		Accounts unfenced = start(withLibrary().properties("redlock.fencing.jdbc.enabled=false"));
		Accounts plain = start(new SpringApplicationBuilder());
		fenced.depositLocked(0);
		this.deposits.incrementAndGet();
		Assert.state(query("SELECT COUNT(*) FROM redlock_fence") == 1, "The fencing table is not used");

		Comparison<Workload> comparison = new Comparison<>(
				"Locked transaction on "
						+ JdbcUtils.extractDatabaseMetaData(this.pool,
								(DatabaseMetaData server) -> server.getDatabaseProductName() + " "
										+ server.getDatabaseMajorVersion() + "." + server.getDatabaseMinorVersion()),
				REDISSON);
		add(comparison, FENCED, fenced::depositLocked);
		add(comparison, UNFENCED, unfenced::depositLocked);
		add(comparison, REDISSON, (id) -> {
			Object lock = Objects.requireNonNull(this.redisson.lock("redisson:" + id));
			try {
				plain.deposit(id, "");
			}
			finally {
				this.redisson.unlock(lock);
			}
		});
		add(comparison, "`SELECT ... FOR UPDATE`", (id) -> plain.deposit(id, " FOR UPDATE"));
		return comparison;
	}

	private static SpringApplicationBuilder withLibrary() {
		return new SpringApplicationBuilder(StartupTime.Application.class).properties("redlock.wait-time=30s");
	}

	private Accounts start(SpringApplicationBuilder builder) {
		ConfigurableApplicationContext application = builder.sources(Transactions.class)
			.web(WebApplicationType.NONE)
			.bannerMode(Banner.Mode.OFF)
			.initializers((GenericApplicationContext context) -> {
				context.registerBean(JdbcTemplate.class, () -> new JdbcTemplate(this.pool));
				context.registerBean(JdbcTransactionManager.class, () -> new JdbcTransactionManager(this.pool));
			})
			.run(this.nodes.properties().toArray(String[]::new));
		this.applications.add(application);
		return application.getBean(Accounts.class);
	}

	private void add(Comparison<Workload> comparison, String name, Call call) {
		comparison.add(name, (Workload workload, Duration duration) -> {
			double rate = Comparison.repeat(() -> {
				call.deposit(ThreadLocalRandom.current().nextInt(workload.rows()));
				this.deposits.incrementAndGet();
			}, workload.threads(), duration);
			long lost = this.deposits.get() - query("SELECT SUM(balance) FROM account");
			Assert.state(lost == 0,
					() -> "%s, %s: %s lost %d updates".formatted(comparison.title(), workload, name, lost));
			return rate;
		});
	}

	private long query(String sql) {
		return Objects.requireNonNull(new JdbcTemplate(this.pool).queryForObject(sql, Long.class));
	}

	@Override
	public void close() {
		this.applications.forEach(ConfigurableApplicationContext::close);
		this.pool.close();
		this.redisson.close();
		this.nodes.close();
	}

	private record Workload(String heading, int threads, int rows) {

		@Override
		public String toString() {
			return this.heading;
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
		public void depositLocked(int id) {
			deposit(id, "");
		}

		public void deposit(int id, String lockingClause) {
			Integer balance = this.jdbc.queryForObject("SELECT balance + 1 FROM account WHERE id = ?" + lockingClause,
					Integer.class, id);
			this.jdbc.update("UPDATE account SET balance = ? WHERE id = ?", balance, id);
		}

	}

}
