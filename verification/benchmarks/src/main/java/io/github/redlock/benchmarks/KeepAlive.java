/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.benchmarks;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * Measures the cost of renewing many held locks and counts the keys that expire.
 */
final class KeepAlive {

	private final int locks;

	private final Duration ttl;

	private final Duration hold;

	/**
	 * Create a workload.
	 * @param hold the duration of the measurement, which should be several times the TTL
	 */
	KeepAlive(int locks, Duration ttl, Duration hold) {
		this.locks = locks;
		this.ttl = ttl;
		this.hold = hold;
	}

	/**
	 * Measure one lock implementation after another. The implementations do not take
	 * turns, because each measurement must span several TTLs.
	 */
	void run(Report report, String title, List<String> contenders, int rounds) throws InterruptedException {
		Report.Table table = report.table(title, "locks sustained per core", "% of a core", "time to acquire all, s",
				"heap per lock, bytes", "keys lost on all nodes");
		for (String contender : contenders) {
			List<Double> perSecond = new ArrayList<>();
			List<Double> load = new ArrayList<>();
			List<Double> acquireSeconds = new ArrayList<>();
			List<Double> heap = new ArrayList<>();
			long lost = 0;
			for (int round = 0; round < rounds; round++) {
				try (Nodes nodes = new Nodes(3);
						WorkerProcess worker = new WorkerProcess(contender, nodes, this.ttl, "-Xmx1g")) {
					worker.send("KEEP kept- " + this.locks);
					List<String> response = worker.readResponse();
					acquireSeconds.add(Long.parseLong(response.get(0)) / 1e3);
					heap.add((double) Long.parseLong(response.get(1)));
					// Skip the first renewals to measure the steady state.
					Thread.sleep(this.ttl.toMillis());
					long keys = nodes.keys();
					double before = cpuSeconds(worker);
					Thread.sleep(this.hold.toMillis());
					double used = cpuSeconds(worker) - before;
					load.add(100 * used / this.hold.toSeconds());
					perSecond.add(this.locks * this.hold.toSeconds() / used);
					lost += keys - nodes.keys();
				}
			}
			table.add(contender, perSecond, List.of(Report.spread(load), Report.spread(acquireSeconds),
					Report.spread(heap), String.valueOf(lost)));
		}
	}

	private static double cpuSeconds(WorkerProcess worker) {
		worker.send("CPU");
		return Long.parseLong(worker.readResponse().get(0)) / 1e9;
	}

}
