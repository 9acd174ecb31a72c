/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.benchmarks;

import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import io.github.redlock.LockMode;
import io.github.redlock.LockOptions;
import io.github.redlock.NoQuorumException;
import io.github.redlock.internal.client.DefaultRedlock;
import io.github.redlock.internal.client.DefaultRedlockBuilder;
import io.github.redlock.internal.core.node.LockRequest;
import org.jspecify.annotations.Nullable;
import org.redisson.Redisson;
import org.redisson.api.RLock;
import org.redisson.api.RPermitExpirableSemaphore;
import org.redisson.api.RedissonClient;
import org.redisson.config.Config;

/**
 * Measures throughput, fairness and wait times when many instances compete for one
 * resource. Each instance is a separate client with one thread.
 */
final class Contention {

	static final List<Scenario> LOCK_TYPES = List.of(Scenario.ONE_LOCK, Scenario.READ_WRITE, Scenario.SEMAPHORE);

	static final List<Scenario> FAULTS = List.of(Scenario.DISTANT_INSTANCES, Scenario.FROZEN_NODE);

	private static final String REDISSON = "Redisson, one node";

	private static final String REDISSON_FAIR = "Redisson fair lock, one node";

	private static final int INSTANCES = 32;

	private static final int PERMITS = 4;

	private static final Duration WORK = Duration.ofMillis(10);

	private static final Duration WAIT = Duration.ofSeconds(3);

	private static final Duration EXTRA_LATENCY = Duration.ofMillis(2);

	/**
	 * By default, a slice is longer than the wait time, so that starved calls time out.
	 */
	private static final Duration SLICE = Comparison.SLICE.multipliedBy(5);

	/** The slices are long, and the hold time dominates them, so few rounds suffice. */
	private static final int MAX_ROUNDS = 3;

	private final Nodes oneNode;

	private final Nodes threeNodes;

	private final ExecutorService threads;

	private final Map<String, Instance> instances = new LinkedHashMap<>();

	private int slices;

	private Contention(Nodes oneNode, Nodes threeNodes, ExecutorService threads) {
		this.oneNode = oneNode;
		this.threeNodes = threeNodes;
		this.threads = threads;
	}

	static void run(Report report, String title, List<Scenario> scenarios, int rounds)
			throws InterruptedException, ExecutionException {
		ExecutorService threads = Executors.newFixedThreadPool(INSTANCES);
		try (Nodes oneNode = new Nodes(1); Nodes threeNodes = new Nodes(3)) {
			Contention contention = new Contention(oneNode, threeNodes, threads);
			try {
				List<List<String>> rows = new ArrayList<>();
				rows.add(List.of("Scenario", "Implementation", "Relative throughput", "99th percentile wait",
						"Timeouts", "Fairness"));
				for (Scenario scenario : scenarios) {
					Duration warmUp = Comparison.WARM_UP.dividedBy((scenario == scenarios.get(0)) ? 4 : 10);
					rows.addAll(summarize(report, scenario,
							contention.run(scenario, warmUp, Math.min(rounds, MAX_ROUNDS))));
				}
				report.add(title, rows);
			}
			finally {
				contention.instances.values().forEach(Instance::close);
			}
		}
		finally {
			threads.shutdown();
		}
	}

	private Map<String, List<List<Calls>>> run(Scenario scenario, Duration warmUp, int rounds)
			throws InterruptedException, ExecutionException {
		if (scenario == Scenario.FROZEN_NODE) {
			this.threeNodes.freeze(2);
		}
		Map<String, List<List<Calls>>> results = new LinkedHashMap<>();
		for (String contender : scenario.contenders()) {
			measure(scenario, contender, warmUp);
		}
		for (int round = 0; round < rounds; round++) {
			for (String contender : scenario.contenders()) {
				results.computeIfAbsent(contender, (key) -> new ArrayList<>()).add(measure(scenario, contender, SLICE));
			}
		}
		return results;
	}

	/** Return a table row for each implementation, relative to the first one. */
	private static List<List<String>> summarize(Report report, Scenario scenario,
			Map<String, List<List<Calls>>> results) {
		List<Double> baseline = rates(results.values().iterator().next());
		List<List<String>> rows = new ArrayList<>();
		results.forEach((contender, slices) -> {
			List<Calls> all = slices.stream().flatMap(List::stream).toList();
			Samples waits = Samples.of(all.stream().flatMap((calls) -> calls.waitMillis.stream()).toList());
			Samples fairness = Samples
				.of(grants(slices).map((each) -> (double) each.getMin() / each.getMax()).toList());
			rows.add(List.of(rows.isEmpty() ? scenario.title : "", contender,
					rows.isEmpty() ? Report.baseline(baseline) : Report.spread(Report.ratios(rates(slices), baseline)),
					String.format(Locale.ROOT, "%,.0fms", waits.quantile(0.99)),
					Long.toString(all.stream().mapToLong(Calls::timeouts).sum()),
					Report.number(fairness.quantile(0.5))));
			report.addWaitTimes(scenario.title, contender, waits);
		});
		return rows;
	}

	private static List<Double> rates(List<List<Calls>> slices) {
		return grants(slices).map((each) -> each.getSum() * 1e3 / SLICE.toMillis()).toList();
	}

	private static Stream<LongSummaryStatistics> grants(List<List<Calls>> slices) {
		return slices.stream().map((slice) -> slice.stream().mapToLong(Calls::grants).summaryStatistics());
	}

	private List<Calls> measure(Scenario scenario, String contender, Duration duration)
			throws InterruptedException, ExecutionException {
		List<Instance> clients = IntStream.range(0, INSTANCES)
			.mapToObj((i) -> instance(contender, i, scenario == Scenario.DISTANT_INSTANCES && i % 2 == 1))
			.toList();
		String resource = "contended-" + this.slices++;
		long end = System.nanoTime() + duration.toNanos();
		List<Callable<Calls>> workers = IntStream.range(0, INSTANCES)
			.<Callable<Calls>>mapToObj((i) -> () -> work(clients.get(i), resource, scenario.permits(i), scenario, end))
			.toList();
		List<Calls> calls = new ArrayList<>();
		for (Future<Calls> worker : this.threads.invokeAll(workers)) {
			calls.add(worker.get());
		}
		return calls;
	}

	private static Calls work(Instance instance, String resource, int permits, Scenario scenario, long end)
			throws InterruptedException {
		List<Double> waitMillis = new ArrayList<>();
		int grants = 0;
		int timeouts = 0;
		for (long start = System.nanoTime(); end - start > 0; start = System.nanoTime()) {
			Runnable release = instance.acquire(resource, permits, scenario);
			long now = System.nanoTime();
			waitMillis.add((now - start) / 1e6);
			if (release == null) {
				timeouts++;
				continue;
			}
			grants += (end - now > 0) ? 1 : 0;
			Thread.sleep(WORK.toMillis());
			release.run();
		}
		return new Calls(waitMillis, grants, timeouts);
	}

	private Instance instance(String contender, int number, boolean distant) {
		return this.instances.computeIfAbsent(contender + number + distant, (key) -> {
			Nodes nodes = contender.equals(Report.THREE_NODES) ? this.threeNodes : this.oneNode;
			List<Integer> ports = distant ? nodes.distantPorts(EXTRA_LATENCY) : nodes.ports();
			return contender.startsWith(Report.LIBRARY) ? new RedlockInstance(ports)
					: new RedissonInstance(ports.get(0), contender.equals(REDISSON_FAIR));
		});
	}

	private record Calls(List<Double> waitMillis, int grants, int timeouts) {
	}

	enum Scenario {

		ONE_LOCK("Exclusive lock"), DISTANT_INSTANCES("Half with 2ms extra latency"),
		READ_WRITE("25% writers, 75% readers"), SEMAPHORE("Semaphore with " + PERMITS + " permits"),
		FROZEN_NODE("One of three nodes frozen");

		private final String title;

		Scenario(String title) {
			this.title = title;
		}

		private List<String> contenders() {
			return switch (this) {
				case ONE_LOCK, DISTANT_INSTANCES ->
					List.of(Report.ONE_NODE, Report.THREE_NODES, REDISSON_FAIR, REDISSON);
				case READ_WRITE, SEMAPHORE -> List.of(Report.ONE_NODE, Report.THREE_NODES, REDISSON);
				case FROZEN_NODE -> List.of(Report.THREE_NODES);
			};
		}

		private int permits(int instance) {
			return (this == SEMAPHORE) ? PERMITS : (this == READ_WRITE && instance % 4 != 0) ? LockRequest.SHARED : 1;
		}

	}

	private interface Instance {

		/** Return the action that releases the lock, or {@code null} after a timeout. */
		@Nullable Runnable acquire(String resource, int permits, Scenario scenario) throws InterruptedException;

		void close();

	}

	private static final class RedlockInstance implements Instance {

		private final DefaultRedlock redlock;

		private RedlockInstance(List<Integer> ports) {
			this.redlock = new DefaultRedlockBuilder().owner("")
				.closeTimeout(Duration.ZERO)
				.nodes(RedlockContender.nodes(ports, false).nodes())
				.assemble();
		}

		@Override
		public @Nullable Runnable acquire(String resource, int permits, Scenario scenario) {
			LockOptions options = LockOptions.builder()
				.autoExtend(true)
				.waitTime(WAIT)
				.mode((permits == LockRequest.SHARED) ? LockMode.READ : LockMode.EXCLUSIVE)
				.permits((permits == LockRequest.SHARED) ? 1 : permits)
				.build();
			try {
				return this.redlock.tryAcquire(resource, options.withTtl(Contender.TTL))
					.<Runnable>map((lock) -> lock::close)
					.orElse(null);
			}
			catch (NoQuorumException ex) {
				// The nodes of an overloaded machine did not respond within the wait
				// time.
				return null;
			}
		}

		@Override
		public void close() {
			this.redlock.close();
		}

	}

	private static final class RedissonInstance implements Instance {

		private final RedissonClient client;

		private final boolean fair;

		/**
		 * The name of the semaphore whose permit count was most recently initialized.
		 */
		private String initialized = "";

		private RedissonInstance(int port, boolean fair) {
			// Use small thread and connection pools, because Redisson's defaults are too
			// large for 32 clients in one JVM.
			Config config = new Config().setNettyThreads(2).setThreads(2);
			config.useSingleServer().setAddress("redis://" + Nodes.HOST + ":" + port).setConnectionMinimumIdleSize(1);
			this.client = Redisson.create(config);
			this.fair = fair;
		}

		@Override
		public @Nullable Runnable acquire(String resource, int permits, Scenario scenario) throws InterruptedException {
			if (scenario == Scenario.SEMAPHORE) {
				return acquirePermit(resource);
			}
			RLock lock = this.fair ? this.client.getFairLock(resource) : this.client.getLock(resource);
			if (scenario == Scenario.READ_WRITE) {
				lock = (permits == 1) ? this.client.getReadWriteLock(resource).writeLock()
						: this.client.getReadWriteLock(resource).readLock();
			}
			return lock.tryLock(WAIT.toMillis(), TimeUnit.MILLISECONDS) ? lock::unlock : null;
		}

		private @Nullable Runnable acquirePermit(String resource) throws InterruptedException {
			RPermitExpirableSemaphore semaphore = this.client.getPermitExpirableSemaphore(resource);
			if (!resource.equals(this.initialized)) {
				semaphore.trySetPermits(PERMITS);
				this.initialized = resource;
			}
			String permit = semaphore.tryAcquire(WAIT.toMillis(), Contender.TTL.toMillis(), TimeUnit.MILLISECONDS);
			return (permit != null) ? () -> semaphore.release(permit) : null;
		}

		@Override
		public void close() {
			this.client.shutdown();
		}

	}

}
