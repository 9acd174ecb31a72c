/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.simulation;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import java.util.stream.IntStream;

import io.github.redlock.LockHandle;
import io.github.redlock.LockOptions;
import io.github.redlock.Redlock;
import io.github.redlock.internal.client.DefaultRedlockBuilder;
import io.github.redlock.internal.core.node.LockNode;
import io.github.redlock.support.DistantNode;
import io.github.redlock.support.FakeCluster;
import io.github.redlock.support.FakeLockNode;
import io.github.redlock.support.TestClients;
import io.github.redlock.support.VirtualTime;

/**
 * Starts a short job on three instances within one millisecond, and checks that it runs
 * exactly once. Each instance is nearest to different nodes, so the vote is often split.
 * A minority of the nodes is slow or hangs. The seed selects one of the
 * {@value #COMBINATIONS} combinations of that fault, the command timeout and the number
 * of nodes.
 */
public final class SplitVoteSimulation implements LongFunction<String> {

	static final int COMBINATIONS = 30;

	/** The command timeouts, of which {@code null} is the default. */
	private static final Duration[] TIMEOUTS = { null, Duration.ofSeconds(1), Duration.ofSeconds(5) };

	private static final int INSTANCES = 3;

	private static final LockOptions JOB = LockOptions.builder().holdAtLeast(Duration.ofMillis(300)).build();

	/** Return the violation, or {@code null} if there is none. */
	@Override
	public String apply(long seed) {
		Random random = Scenario.random(seed, "split vote", 0);
		Minority minority = Minority.values()[(int) (seed % Minority.values().length)];
		Duration timeout = TIMEOUTS[(int) (seed % TIMEOUTS.length)];
		int size = (seed % 2 == 0) ? 3 : 5;
		FakeCluster cluster = new FakeCluster(size);
		VirtualTime time = cluster.time();
		List<Redlock> instances = IntStream.range(0, INSTANCES)
			.mapToObj((i) -> connect(cluster, i, timeout, random))
			.toList();
		time.advance(Duration.ofSeconds(1));
		cluster.nodes().subList(size / 2 + 1, size).forEach(minority.fault);
		if (random.nextBoolean()) {
			instances.forEach((instance) -> lockOtherResources(instance, time, random));
			time.advance(Duration.ofMillis(random.nextInt(1000)));
		}
		AtomicInteger runs = new AtomicInteger();
		instances.forEach((instance) -> time.schedule(random.nextInt(1_000_000), () -> runJob(instance, runs)));
		time.advance(Duration.ofSeconds(3));
		return (runs.get() == 1) ? null : "split vote: " + runs + " runs with " + size + " nodes, minority " + minority
				+ " and timeout " + timeout;
	}

	private static Redlock connect(FakeCluster cluster, int instance, Duration timeout, Random random) {
		List<LockNode> nodes = new ArrayList<>();
		for (int i = 0; i < cluster.nodes().size(); i++) {
			long oneWayNanos = ((i % INSTANCES == instance) ? 100_000 : 600_000) + random.nextInt(300_000);
			nodes.add(new DistantNode(cluster.node(i), cluster.time(), oneWayNanos));
		}
		DefaultRedlockBuilder builder = TestClients.builder()
			.nodes(nodes)
			.time(cluster.time())
			.random(new Random(random.nextLong()));
		Optional.ofNullable(timeout).ifPresent(builder::commandTimeout);
		return builder.assemble();
	}

	/** Each response to these requests restarts the command timeout of a slow node. */
	private static void lockOtherResources(Redlock instance, VirtualTime time, Random random) {
		time.schedule(random.nextInt(200_000_000), () -> {
			instance.acquireAsync("other" + random.nextInt(1000)).thenAccept(LockHandle::releaseAsync);
			lockOtherResources(instance, time, random);
		});
	}

	private static void runJob(Redlock instance, AtomicInteger runs) {
		instance.tryAcquireAsync("job", JOB).thenAccept((result) -> result.ifPresent((lock) -> {
			runs.incrementAndGet();
			lock.releaseAsync();
		}));
	}

	private enum Minority {

		HEALTHY((node) -> node.latency(Duration.ZERO, Duration.ZERO)),

		SLOW((node) -> node.latency(Duration.ofMillis(150), Duration.ofMillis(150))),

		VERY_SLOW((node) -> node.latency(Duration.ofMillis(300), Duration.ofMillis(300))),

		HUNG(FakeLockNode::freeze),

		/** An idle instance has closed the silent connection, and must open a new one. */
		HUNG_WHILE_CONNECTING((node) -> node.freeze().connecting(true));

		private final Consumer<FakeLockNode> fault;

		Minority(Consumer<FakeLockNode> fault) {
			this.fault = fault;
		}

	}

}
