/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.benchmarks;

import java.sql.DatabaseMetaData;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntConsumer;
import java.util.function.ToDoubleFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import com.zaxxer.hikari.HikariDataSource;

import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.support.JdbcUtils;
import org.springframework.jdbc.support.MetaDataAccessException;
import org.springframework.util.Assert;

/**
 * Compares each {@link Form} with the same code under Redisson, on PostgreSQL and MySQL.
 * The run fails if an update is lost.
 */
final class LockedTransactions implements AutoCloseable {

	private static final Threads ONE = new Threads(1);

	private static final Threads MANY = new Threads(16);

	/** There are about fifty comparisons, so each gets shorter turns. */
	private static final Duration SLICE = Comparison.SLICE.dividedBy(2);

	/** The JIT compiler needs longer for Hibernate than for a lock. */
	private static final int WARM_UPS = 3;

	private static final String REDISSON = "Redisson `RLock`";

	private final Nodes nodes = new Nodes(1);

	private final Contender redisson = Contender.create("redisson-rlock", this.nodes.ports(), Contender.TTL);

	private final HikariDataSource pool = new HikariDataSource();

	private final Database database;

	private final String product;

	private final ConfigurableApplicationContext ours;

	private final ConfigurableApplicationContext theirs;

	/** The first ID of each range of accounts that no request is using. */
	private final Queue<Integer> ranges = new ConcurrentLinkedQueue<>();

	private final Map<Cell, List<Cost>> costs = new HashMap<>();

	private long deposits;

	private LockedTransactions(Database database) throws MetaDataAccessException {
		this.database = database;
		this.pool.setJdbcUrl(database.url());
		this.pool.setMaximumPoolSize(MANY.count());
		this.product = JdbcUtils.extractDatabaseMetaData(this.pool, DatabaseMetaData::getDatabaseProductName);
		JdbcTemplate jdbc = new JdbcTemplate(this.pool);
		jdbc.execute("CREATE TABLE account (id INT PRIMARY KEY, balance INT NOT NULL)");
		jdbc.execute("CREATE TABLE card (account INT, cards INT, PRIMARY KEY (account, cards))");
		jdbc.execute("INSERT INTO account VALUES " + IntStream.range(0, MANY.count() * Form.ROWS)
			.mapToObj((id) -> "(" + id + ", 0)")
			.collect(Collectors.joining(",")));
		IntStream.range(0, 3).forEach((card) -> jdbc.update("INSERT INTO card SELECT id, ? FROM account", card));
		IntStream.range(0, MANY.count()).forEach((range) -> this.ranges.add(range * Form.ROWS));
		this.ours = BankApplication.withLibrary(this.pool, this.nodes);
		this.theirs = BankApplication.withPeer(this.pool, this.redisson);
	}

	static void run(Report report, int rounds) throws Exception {
		List<Form> forms = Comparison.select(Form.ALL, Form::heading);
		try (Database mysql = Database.mysql();
				Database postgresql = Database.postgresql();
				LockedTransactions onPostgresql = new LockedTransactions(postgresql);
				LockedTransactions onMysql = new LockedTransactions(mysql)) {
			onPostgresql.warmUp(forms);
			onMysql.warmUp(forms);
			List<List<String>> rows = new ArrayList<>();
			rows.add(List.of("Form", "Database", "Database round trips", ONE.toString(), "CPU, ms", MANY.toString(),
					"CPU, ms"));
			for (Form form : forms) {
				rows.add(onPostgresql.measure(form, rounds, report));
				rows.add(onMysql.measure(form, rounds, report));
			}
			report.add("Forms of a locked request (" + REDISSON + " = 1.00)", rows);
		}
	}

	/** Give each account its row in the fencing table, and then run each form. */
	private void warmUp(List<Form> forms) throws Exception {
		compare(Form.batch(Form.ROWS)).warmUp(List.of(Report.LIBRARY, REDISSON), MANY, Duration.ZERO);
		Assert.state(query("SELECT COUNT(*) FROM redlock_fence") == query("SELECT COUNT(*) FROM account"),
				"The fencing table is not used");
		for (Form form : forms) {
			compare(form).warmUp(List.of(Report.LIBRARY, REDISSON), MANY,
					Comparison.WARM_UP.multipliedBy(WARM_UPS).dividedBy(forms.size()));
		}
	}

	private Comparison<Threads> compare(Form form) {
		Comparison<Threads> comparison = new Comparison<>("Locked transaction on " + this.product, REDISSON);
		Bank ours = this.ours.getBean(Bank.class);
		Bank theirs = this.theirs.getBean(Bank.class);
		add(comparison, form, Report.LIBRARY, (first) -> form.request().accept(ours, first));
		add(comparison, form, REDISSON, (first) -> form.request().accept(theirs, first));
		if (form.equals(Form.JDBC)) {
			add(comparison, form, "`SELECT ... FOR UPDATE`", (first) -> theirs.depositWithRowLock(Form.any(first)));
		}
		return comparison;
	}

	private void add(Comparison<Threads> comparison, Form form, String name, IntConsumer request) {
		comparison.add(name, (Threads threads, Duration duration) -> {
			AtomicLong requests = new AtomicLong();
			long roundTrips = this.database.roundTrips();
			ClientCpu cpu = new ClientCpu();
			double rate = Comparison.repeat(() -> {
				int first = this.ranges.remove();
				request.accept(first);
				this.ranges.add(first);
				requests.incrementAndGet();
			}, threads.count(), duration);
			this.costs.computeIfAbsent(new Cell(form, name, threads), (cell) -> new ArrayList<>())
				.add(new Cost((this.database.roundTrips() - roundTrips) / requests.doubleValue(),
						cpu.elapsedNanos() / 1e6 / requests.get()));
			this.deposits += requests.get() * form.deposits();
			long lost = this.deposits - query("SELECT SUM(balance) FROM account");
			Assert.state(lost == 0, () -> "%s on %s, %s: %s lost %d updates".formatted(form.heading(), this.product,
					threads, name, lost));
			return rate;
		});
	}

	/** Measure a form, and return its row of the table. */
	private List<String> measure(Form form, int rounds, Report report) throws Exception {
		Comparison<Threads> comparison = compare(form);
		comparison.measure(List.of(ONE, MANY), rounds, SLICE);
		if (form.equals(Form.JDBC)) {
			report.addWithChart(comparison);
		}
		List<String> row = new ArrayList<>(
				List.of(form.heading(), this.product, both(comparison, form, ONE, Cost::roundTrips, "%,.0f")));
		for (Threads threads : List.of(ONE, MANY)) {
			row.add(Report.spread(comparison.ratios(threads.toString(), Report.LIBRARY)));
			row.add(both(comparison, form, threads, Cost::cpuMillis, (form.deposits() > 1) ? "%.0f" : "%.2f"));
		}
		return row;
	}

	/** Format the median costs of this library and of Redisson, without the warm-up. */
	private String both(Comparison<?> comparison, Form form, Threads threads, ToDoubleFunction<Cost> part,
			String format) {
		int rounds = comparison.rates(threads.toString(), REDISSON).size();
		return Stream.of(Report.LIBRARY, REDISSON)
			.map((name) -> Objects.requireNonNull(this.costs.get(new Cell(form, name, threads))))
			.map((all) -> String.format(Locale.ROOT, format,
					Report.median(all.stream().skip((long) all.size() - rounds).map(part::applyAsDouble).toList())))
			.collect(Collectors.joining(" / "));
	}

	private long query(String sql) {
		return Objects.requireNonNull(new JdbcTemplate(this.pool).queryForObject(sql, Long.class));
	}

	@Override
	public void close() {
		this.ours.close();
		this.theirs.close();
		this.pool.close();
		this.redisson.close();
		this.nodes.close();
	}

	private record Cell(Form form, String implementation, Threads threads) {
	}

	/** What one request has cost on average during a slice. */
	private record Cost(double roundTrips, double cpuMillis) {
	}

}
