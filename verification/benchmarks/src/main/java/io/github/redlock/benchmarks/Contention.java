/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.benchmarks;

import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

import io.github.redlock.LockMode;
import io.github.redlock.LockOptions;
import io.github.redlock.internal.client.DefaultRedlock;
import io.github.redlock.internal.client.DefaultRedlockBuilder;
import io.github.redlock.internal.node.LockRequest;
import org.jspecify.annotations.Nullable;
import org.redisson.Redisson;
import org.redisson.api.RLock;
import org.redisson.api.RPermitExpirableSemaphore;
import org.redisson.api.RedissonClient;
import org.redisson.config.Config;

/**
 * Measures throughput, fairness and wait times when many instances compete for one
 * resource. Each instance is a separate client with one thread. Redlock uses three nodes,
 * and Redisson uses one.
 */
final class Contention {

	private static final int INSTANCES = 32;

	private static final int PERMITS = 4;

	private static final Duration WORK = Duration.ofMillis(10);

	private static final Duration WAIT = Duration.ofSeconds(3);

	private static final Duration EXTRA_LATENCY = Duration.ofMillis(2);

	private static final Duration WARM_UP = Duration.ofSeconds(8);

	private static final Duration SLICE = Duration.ofSeconds(5);

	private final Nodes nodes;

	private final ExecutorService threads;

	private final Map<String, Instance> instances = new LinkedHashMap<>();

	private int slices;

	private Contention(Nodes nodes, ExecutorService threads) {
		this.nodes = nodes;
		this.threads = threads;
	}

	static void run(Report report, int rounds) throws InterruptedException, ExecutionException {
		ExecutorService threads = Executors.newFixedThreadPool(INSTANCES);
		try (Nodes nodes = new Nodes(3)) {
			Contention contention = new Contention(nodes, threads);
			try {
				for (Scenario scenario : Scenario.values()) {
					contention.run(report, scenario, rounds);
				}
			}
			finally {
				contention.instances.values().forEach(Instance::close);
			}
		}
		finally {
			threads.shutdown();
		}
	}

	private void run(Report report, Scenario scenario, int rounds) throws InterruptedException, ExecutionException {
		if (scenario == Scenario.FROZEN_NODE) {
			this.nodes.freeze(2);
		}
		Map<String, List<List<Calls>>> results = new LinkedHashMap<>();
		for (String contender : scenario.contenders()) {
			measure(scenario, contender, (scenario == Scenario.ONE_LOCK) ? WARM_UP : Duration.ofSeconds(2));
		}
		for (int round = 0; round < rounds; round++) {
			for (String contender : scenario.contenders()) {
				results.computeIfAbsent(contender, (key) -> new ArrayList<>()).add(measure(scenario, contender, SLICE));
			}
		}
		Report.Table table = report.table(INSTANCES + " instances, " + scenario.title, "grants/s", "median wait, ms",
				"p99 wait, ms", "min / max grants per instance", "timeouts");
		results.forEach((contender, slices) -> summarize(table, contender, slices));
	}

	private static void summarize(Report.Table table, String contender, List<List<Calls>> slices) {
		List<Calls> all = slices.stream().flatMap(List::stream).toList();
		Samples waits = Samples.of(all.stream().flatMap((calls) -> calls.waitMillis.stream()).toList());
		List<LongSummaryStatistics> grants = slices.stream()
			.map((slice) -> slice.stream().mapToLong(Calls::grants).summaryStatistics())
			.toList();
		table.add(contender, grants.stream().map((each) -> (double) each.getSum() / SLICE.toSeconds()).toList(),
				List.of(Report.number(waits.quantile(0.5)), Report.number(waits.quantile(0.99)),
						Report.spread(grants.stream().map((each) -> (double) each.getMin() / each.getMax()).toList()),
						Long.toString(all.stream().mapToLong(Calls::timeouts).sum())));
		table.addWaitTimes(contender, waits);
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
			List<Integer> ports = distant ? this.nodes.distantPorts(EXTRA_LATENCY) : this.nodes.ports();
			return contender.equals("redlock") ? new RedlockInstance(ports)
					: new RedissonInstance(ports.get(0), contender.equals("redisson-fair"));
		});
	}

	private record Calls(List<Double> waitMillis, int grants, int timeouts) {
	}

	private enum Scenario {

		ONE_LOCK("one lock"), DISTANT_INSTANCES("half with 2ms extra latency"),
		READ_WRITE("25% writers and 75% readers"), SEMAPHORE(PERMITS + " permits"),
		FROZEN_NODE("one of three nodes frozen");

		private final String title;

		Scenario(String title) {
			this.title = title;
		}

		private List<String> contenders() {
			return switch (this) {
				case ONE_LOCK, DISTANT_INSTANCES -> List.of("redlock", "redisson-fair", "redisson");
				case READ_WRITE, SEMAPHORE -> List.of("redlock", "redisson");
				case FROZEN_NODE -> List.of("redlock");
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
			return this.redlock.tryAcquire(resource, options.withTtl(Contender.TTL))
				.<Runnable>map((lock) -> lock::close)
				.orElse(null);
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
