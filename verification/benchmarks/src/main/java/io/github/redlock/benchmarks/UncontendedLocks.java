/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.benchmarks;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * Compares the throughput of acquiring and releasing locks on distinct resources. Each
 * implementation has its own JVM and its own Redis servers.
 */
final class UncontendedLocks implements AutoCloseable {

	private static final Threads MANY = new Threads(64);

	private final List<Nodes> servers = new ArrayList<>();

	private final List<WorkerProcess> workers = new ArrayList<>();

	private final Comparison<Threads> comparison;

	private UncontendedLocks(String title, String baseline) {
		this.comparison = new Comparison<>(title, baseline);
	}

	static Comparison<?> standalone(int rounds) throws Exception {
		try (UncontendedLocks locks = new UncontendedLocks("Lock and release", Report.ONE_NODE)) {
			locks.add(Report.ONE_NODE, "redlock", new Nodes(1));
			locks.add(Report.THREE_NODES, "redlock", new Nodes(3));
			locks.add("Redisson `RLock`, one node", "redisson-rlock", new Nodes(1));
			locks.add("ShedLock, one node", "shedlock", new Nodes(1));
			locks.add("Spring Integration, one node", "spring-integration-spin", new Nodes(1));
			return locks.measure(rounds);
		}
	}

	static Comparison<?> replicated(int rounds) throws Exception {
		String baseline = "Redisson `RLock`";
		try (UncontendedLocks locks = new UncontendedLocks("Lock and release on a master with a replica", baseline)) {
			locks.add(Report.LIBRARY, "redlock-sentinel", Nodes.replicated());
			locks.add(baseline, "redisson-sentinel", Nodes.replicated());
			return locks.measure(rounds);
		}
	}

	static Comparison<?> cluster(int rounds) throws Exception {
		String baseline = Report.LIBRARY + " with Jedis";
		try (UncontendedLocks locks = new UncontendedLocks("Lock and release on a Redis Cluster", baseline)) {
			locks.add(baseline, "redlock-cluster-jedis", Nodes.cluster());
			locks.add(baseline + ", one hash slot", "redlock-cluster-one-slot", Nodes.cluster());
			locks.add(Report.LIBRARY + " with Lettuce", "redlock-cluster-lettuce", Nodes.cluster());
			locks.add("Redisson `RLock`", "redisson-cluster", Nodes.cluster());
			return locks.measure(rounds);
		}
	}

	private void add(String name, String contender, Nodes nodes) {
		this.servers.add(nodes);
		WorkerProcess worker = new WorkerProcess(contender, nodes, Contender.TTL, "-Xms1g", "-Xmx1g");
		this.workers.add(worker);
		this.comparison.add(name, (Threads threads, Duration duration) -> {
			worker.send("RATE " + threads.count() + " " + duration.toMillis());
			return Double.parseDouble(worker.readResponse().get(0));
		});
	}

	private Comparison<?> measure(int rounds) throws Exception {
		this.comparison.warmUp(this.comparison.names(), MANY, Comparison.WARM_UP);
		this.comparison.measure(List.of(new Threads(1), MANY), rounds);
		return this.comparison;
	}

	@Override
	public void close() {
		this.workers.forEach(WorkerProcess::close);
		this.servers.forEach(Nodes::close);
	}

}
