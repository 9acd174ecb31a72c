/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.benchmarks;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

import io.github.redlock.benchmarks.Worker.Hold;

/**
 * Measures contention for a single lock among the threads of one or more processes.
 */
final class HotKey {

	private static final Duration WARM_UP = Duration.ofSeconds(15);

	private final int processes;

	private final int threads;

	private final Duration work;

	private final Duration slice;

	/**
	 * Create a workload.
	 * @param threads the number of threads per process
	 * @param work how long each thread holds the lock
	 * @param slice the duration of each measurement
	 */
	HotKey(int processes, int threads, Duration work, Duration slice) {
		this.processes = processes;
		this.threads = threads;
		this.work = work;
		this.slice = slice;
	}

	/**
	 * Measure the lock implementations in turn. Each implementation uses its own Redis
	 * servers.
	 */
	void run(Report report, String title, List<String> contenders, int rounds) {
		Map<String, Deployment> deployments = new LinkedHashMap<>();
		try {
			contenders.forEach((name) -> deployments.put(name, new Deployment(name)));
			deployments.values().forEach((deployment) -> deployment.slice(WARM_UP));
			for (int round = 0; round < rounds; round++) {
				deployments.values().forEach((deployment) -> deployment.results.add(deployment.slice(this.slice)));
			}
		}
		finally {
			deployments.values().forEach(Deployment::close);
		}
		Report.Table table = report.table(title, "handoffs/s", "p50 wait, ms", "p99 wait, ms", "max wait, ms",
				"grants per thread relative to mean, min..max", "p50 handoff gap, ms", "p99 handoff gap, ms",
				"commands/s on all nodes", "timeouts", "overlapping holders");
		deployments.forEach((name, deployment) -> table.add(name,
				deployment.results.stream().map(Result::perSecond).toList(), deployment.columns()));
	}

	private static double millis(double nanos) {
		return nanos / 1e6;
	}

	/**
	 * The worker processes and servers of one implementation.
	 */
	private final class Deployment implements AutoCloseable {

		private final Nodes nodes = new Nodes(3);

		private final List<WorkerProcess> workers = new ArrayList<>();

		private final List<Result> results = new ArrayList<>();

		private int slices;

		private Deployment(String contender) {
			for (int i = 0; i < HotKey.this.processes; i++) {
				this.workers.add(new WorkerProcess(contender, this.nodes, Contender.TTL, "-Xmx384m"));
			}
		}

		private Result slice(Duration time) {
			String command = "RUN hot-" + this.slices++ + " " + HotKey.this.threads + " " + time.toMillis() + " "
					+ HotKey.this.work.toMillis();
			long before = this.nodes.commandsProcessed();
			this.workers.forEach((worker) -> worker.send(command));
			Map<String, List<Hold>> holds = new HashMap<>();
			for (int i = 0; i < this.workers.size(); i++) {
				int process = i;
				this.workers.get(i)
					.readResponse()
					.stream()
					.map(Hold::parse)
					.forEach((hold) -> holds.computeIfAbsent(process + "-" + hold.thread(), (key) -> new ArrayList<>())
						.add(hold));
			}
			return new Result(holds, time, this.nodes.commandsProcessed() - before);
		}

		private List<String> columns() {
			Samples waits = new Samples();
			Samples gaps = new Samples();
			Samples shares = new Samples();
			this.results.forEach((result) -> result.collect(waits, gaps, shares));
			double commands = this.results.stream().mapToDouble(Result::commandsPerSecond).average().orElse(0);
			return List.of(Report.number(millis(waits.quantile(0.5))), Report.number(millis(waits.quantile(0.99))),
					Report.number(millis(waits.quantile(1))),
					Report.number(shares.quantile(0)) + ".." + Report.number(shares.quantile(1)),
					Report.number(millis(gaps.quantile(0.5))), Report.number(millis(gaps.quantile(0.99))),
					Report.number(commands), String.valueOf(this.results.stream().mapToLong(Result::timeouts).sum()),
					String.valueOf(this.results.stream().mapToLong(Result::overlaps).sum()));
		}

		@Override
		public void close() {
			this.workers.forEach(WorkerProcess::close);
			this.nodes.close();
		}

	}

	/**
	 * The result of one measurement.
	 *
	 * @param holds the lock attempts, grouped by thread
	 * @param time the duration of the measurement
	 * @param commands the number of commands that the servers executed
	 */
	private record Result(Map<String, List<Hold>> holds, Duration time, long commands) {

		private List<Hold> inOrder() {
			return this.holds.values()
				.stream()
				.flatMap(List::stream)
				.filter(Hold::isGranted)
				.sorted(Comparator.comparingLong(Hold::granted))
				.toList();
		}

		private double perSecond() {
			List<Hold> all = inOrder();
			if (all.size() < 2) {
				return 0;
			}
			return (all.size() - 1) * 1e9 / (all.get(all.size() - 1).granted() - all.get(0).granted());
		}

		private double commandsPerSecond() {
			return this.commands * 1e9 / this.time.toNanos();
		}

		private long timeouts() {
			return this.holds.values().stream().flatMap(List::stream).filter((hold) -> !hold.isGranted()).count();
		}

		/**
		 * Count the locks that were granted before the previous holder started to
		 * release.
		 */
		private long overlaps() {
			List<Hold> all = inOrder();
			long overlaps = 0;
			for (int i = 1; i < all.size(); i++) {
				overlaps += (all.get(i).granted() - all.get(i - 1).releasing() < 0) ? 1 : 0;
			}
			return overlaps;
		}

		private void collect(Samples waits, Samples gaps, Samples shares) {
			List<Hold> all = inOrder();
			all.forEach((hold) -> waits.add((double) (hold.granted() - hold.requested())));
			// After the measurement period, ignore the idle time between lock holders.
			// At that point, the processes stop one at a time and no longer compete.
			long end = all.stream().mapToLong(Hold::requested).min().orElse(0) + this.time.toNanos();
			for (int i = 1; i < all.size(); i++) {
				long releasing = all.get(i - 1).releasing();
				if (all.get(i).requested() - releasing < 0 && releasing - end < 0) {
					gaps.add((double) (all.get(i).granted() - releasing));
				}
			}
			double mean = (double) all.size() / this.holds.size();
			this.holds.values()
				.forEach((threadHolds) -> shares.add(threadHolds.stream().filter(Hold::isGranted).count() / mean));
		}

	}

}
