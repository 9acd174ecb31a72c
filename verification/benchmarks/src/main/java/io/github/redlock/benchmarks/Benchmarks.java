/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.benchmarks;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

import org.openjdk.jmh.infra.BenchmarkParams;
import org.openjdk.jmh.profile.GCProfiler;
import org.openjdk.jmh.results.Result;
import org.openjdk.jmh.results.RunResult;
import org.openjdk.jmh.runner.Runner;
import org.openjdk.jmh.runner.RunnerException;
import org.openjdk.jmh.runner.options.ChainedOptionsBuilder;
import org.openjdk.jmh.runner.options.OptionsBuilder;
import org.openjdk.jmh.runner.options.TimeValue;

import org.springframework.boot.SpringBootVersion;

/**
 * Runs the benchmarks and writes the report.
 * <p>
 * Because the machine load varies over time, the lock implementations take turns. Each
 * implementation runs once per round. Only results from the same round are used to
 * calculate a ratio.
 */
final class Benchmarks {

	private static final List<String> ENCRYPTED = List.of("redlock", "redlock-tls");

	private static final List<String> CONTENDED = List.of("redlock", "redisson-redlock", "redisson-rlock",
			"spring-integration-spin", "spring-integration-pubsub");

	private final Path directory;

	private final int rounds;

	private final Report report;

	private Benchmarks(Path directory, int rounds) {
		this.directory = directory;
		this.rounds = rounds;
		this.report = new Report(header());
	}

	/**
	 * Run the selected benchmarks.
	 * @param args the report directory, the number of rounds, and a comma-separated list
	 * of scenarios
	 */
	public static void main(String[] args) throws Exception {
		Benchmarks benchmarks = new Benchmarks(Path.of(args[0]), Integer.parseInt(args[1]));
		for (Scenario scenario : Arrays.stream(args[2].split(",")).map(benchmarks::scenario).toList()) {
			scenario.run();
			benchmarks.write();
		}
	}

	private static String header() {
		String redis;
		try (Nodes nodes = new Nodes(1)) {
			redis = nodes.version();
		}
		return "# Benchmarks\n\n" + LocalDate.now(ZoneOffset.UTC) + ", " + Runtime.getRuntime().availableProcessors()
				+ " processors shared by clients and servers, " + System.getProperty("os.name") + " "
				+ System.getProperty("os.arch") + ", Java " + Runtime.version() + ", Redis " + redis + " ("
				+ Nodes.CONDITIONS + "), " + "Spring Boot " + SpringBootVersion.getVersion() + ", Redisson "
				+ org.redisson.Version.class.getPackage().getImplementationVersion()
				+ ".\n\nValues are medians of interleaved rounds, with their range in parentheses. Compare values only within a table.\n";
	}

	private Scenario scenario(String name) {
		return switch (name) {
			case "transactions" -> () -> LockedTransactions.run(this.report, this.rounds);
			case "locks" -> () -> this.report.addWithChart(UncontendedLocks.standalone(this.rounds));
			case "replica" -> () -> this.report.add(UncontendedLocks.replicated(this.rounds));
			case "cluster" -> () -> this.report.add(UncontendedLocks.cluster(this.rounds));
			case "interfaces" -> () -> Interfaces.run(this.report, this.rounds);
			case "contention" -> () -> Contention.run(this.report, "Contention", Contention.LOCK_TYPES, this.rounds);
			case "contention-faults" ->
				() -> Contention.run(this.report, "Contention with faults", Contention.FAULTS, this.rounds);
			case "five-nodes" -> () -> measureLocks("1 thread, 5 nodes, distinct resources", 1, 5,
					List.of("redlock", "redisson-redlock", "redisson-rlock"));
			case "shared" -> () -> measureLocks(
					"64 threads, 3 nodes, exclusive locks on distinct resources and read locks on one resource", 64, 3,
					List.of("redlock", "redlock-read"));
			case "tls" -> () -> {
				measureLocks("Plaintext and TLS, 1 thread, 3 nodes, distinct resources", 1, 3, ENCRYPTED);
				measureLocks("Plaintext and TLS, 64 threads, 3 nodes, distinct resources", 64, 3, ENCRYPTED);
			};
			case "node-failure" -> () -> addLatencyTable("1 thread, 3 nodes, one node unavailable",
					rounds(new OptionsBuilder().include(LockBenchmark.class.getName()).threads(1), "nodeFault",
							List.of("none", "frozen", "killed")),
					1);
			case "annotation" -> () -> addLatencyTable("Annotation and API, 1 thread, 3 nodes",
					rounds(new OptionsBuilder().include(AnnotationBenchmark.class.getName()).threads(1), "style",
							List.of("api", "annotation")),
					1);
			case "observed" -> () -> ObservedCalls.run(this.report, this.rounds);
			case "many" -> this::measureManyInFlight;
			case "hot" -> () -> {
				Duration slice = Duration.ofSeconds(2);
				new HotKey(1, 16, Duration.ZERO, slice).run(this.report, "One lock, 16 threads in one process",
						CONTENDED, this.rounds);
				new HotKey(4, 4, Duration.ZERO, slice).run(this.report, "One lock, 4 threads in each of 4 processes",
						CONTENDED, this.rounds);
			};
			case "long" -> () -> new HotKey(4, 13, Duration.ofMillis(100), Duration.ofSeconds(20)).run(this.report,
					"One lock, held for 100ms, 13 threads in each of 4 processes", List.of("redlock"), this.rounds);
			case "keep-alive" -> () -> {
				new KeepAlive(20_000, Duration.ofSeconds(6), Duration.ofSeconds(30)).run(this.report,
						"Renewal of 20,000 locks, TTL 6s", List.of("redlock", "redisson-rlock"), 1);
				new KeepAlive(100_000, Duration.ofSeconds(30), Duration.ofSeconds(60)).run(this.report,
						"Renewal of 100,000 locks, TTL 30s", List.of("redlock"), 1);
			};
			case "startup" -> () -> StartupTime.run(this.report);
			default -> throw new IllegalArgumentException("Unknown scenario '" + name
					+ "' in 'benchmarks.only'. Use the names in verification/benchmarks/README.md");
		};
	}

	/**
	 * Write the results collected so far, so that the completed tables are not lost if
	 * the run is interrupted.
	 */
	private void write() throws IOException {
		this.report.write(this.directory);
		System.out.println("Report written to " + this.directory);
	}

	private void measureLocks(String title, int threads, int nodes, List<String> contenders) throws RunnerException {
		Map<String, List<RunResult>> results = rounds(new OptionsBuilder().include(LockBenchmark.class.getName())
			.threads(threads)
			.param("nodes", String.valueOf(nodes)), "contender", contenders);
		addLatencyTable(title, results, threads);
	}

	private void addLatencyTable(String title, Map<String, List<RunResult>> results, int threads) {
		Report.Table table = this.report.table(title, "locks/s", "p50, us", "p99, us", "p99.99, us",
				"bytes allocated per lock");
		results.forEach((name, runs) -> table.add(name,
				runs.stream().map((run) -> threads * 1e6 / run.getPrimaryResult().getScore()).toList(),
				List.of(percentile(runs, 50), percentile(runs, 99), percentile(runs, 99.99), allocation(runs))));
	}

	private static String percentile(List<RunResult> runs, double percent) {
		return Report
			.spread(runs.stream().map((run) -> run.getPrimaryResult().getStatistics().getPercentile(percent)).toList());
	}

	private static String allocation(List<RunResult> runs) {
		return Report.spread(runs.stream().map((run) -> {
			Result<?> allocated = run.getSecondaryResults().get("gc.alloc.rate.norm");
			return (allocated != null) ? allocated.getScore() : Double.NaN;
		}).toList());
	}

	private void measureManyInFlight() throws RunnerException {
		List<String> kinds = List.of("futures", "virtual-threads");
		Map<String, List<Double>> rates = new LinkedHashMap<>();
		for (int round = 0; round < this.rounds; round++) {
			run(new OptionsBuilder().include(LockBenchmark.class.getName()).threads(64), "contender",
					List.of("redlock"))
				.forEach((name, result) -> rates.computeIfAbsent("64 platform threads", (key) -> new ArrayList<>())
					.add(64 * 1e6 / result.getPrimaryResult().getScore()));
			run(new OptionsBuilder().include(ManyInFlightBenchmark.class.getName()).threads(2), "kind", kinds)
				.forEach((name, result) -> rates.computeIfAbsent("1000 " + name, (key) -> new ArrayList<>())
					.add(result.getPrimaryResult().getScore()));
		}
		Report.Table table = this.report.table("Many locks in flight, 3 nodes, distinct resources", "locks/s");
		rates.forEach((name, all) -> table.add(name, all, List.of()));
	}

	private Map<String, List<RunResult>> rounds(ChainedOptionsBuilder options, String parameter, List<String> values)
			throws RunnerException {
		Map<String, List<RunResult>> results = new LinkedHashMap<>();
		for (int round = 0; round < this.rounds; round++) {
			run(options, parameter, values)
				.forEach((value, result) -> results.computeIfAbsent(value, (key) -> new ArrayList<>()).add(result));
		}
		return results;
	}

	private static Map<String, RunResult> run(ChainedOptionsBuilder options, String parameter, List<String> values)
			throws RunnerException {
		ChainedOptionsBuilder complete = new OptionsBuilder().parent(options.build())
			.param(parameter, values.toArray(String[]::new))
			.forks(1)
			.jvmArgsAppend("-Xmx512m")
			// A shorter warm-up favors the libraries that have less code to compile.
			.warmupIterations(5)
			.warmupTime(TimeValue.seconds(5))
			.measurementIterations(2)
			.measurementTime(new TimeValue(2, TimeUnit.SECONDS))
			.addProfiler(GCProfiler.class)
			.shouldFailOnError(true);
		Collection<RunResult> runs = new Runner(complete.build()).run();
		Map<String, RunResult> results = new LinkedHashMap<>();
		for (RunResult run : runs) {
			BenchmarkParams params = run.getParams();
			results.put(params.getParam(parameter), run);
		}
		return results;
	}

	@FunctionalInterface
	private interface Scenario {

		void run() throws Exception;

	}

}
