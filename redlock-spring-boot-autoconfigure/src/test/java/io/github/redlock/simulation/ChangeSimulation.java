/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.simulation;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletionStage;

import io.github.redlock.LockHandle;
import io.github.redlock.LockOptions;
import io.github.redlock.NodeConflictPolicy;
import io.github.redlock.event.NodeListConflictEvent;
import io.github.redlock.internal.core.lock.LockFixtures;
import io.github.redlock.internal.core.node.MembershipStore;
import io.github.redlock.internal.core.quorum.CommandTimeout;

/**
 * Simulates rolling updates of the node list while processes acquire locks and network
 * links fail. Each update starts as soon as a process reports that the previous update is
 * complete. The update starts even if some processes have not been restarted yet.
 */
final class ChangeSimulation {

	private static final int[][][] CHANGES = {
			{ { 0, 1, 2 }, { 0, 1, 2, 3 }, { 0, 1, 3 }, { 0, 1, 3, 4 }, { 1, 3, 4 }, { 1, 2, 3, 4 } },
			{ { 0 }, { 0, 1 }, { 0, 1, 2 }, { 0, 1, 2, 3 }, { 1, 2, 3 } },
			{ { 0, 1, 2 }, { 0, 1, 2, 3 }, { 0, 1, 2, 3, 4 }, { 1, 2, 3, 4 }, { 2, 3, 4 } },
			{ { 0, 1, 2 }, { 1, 2 }, { 1, 2, 3 }, { 1, 2 }, { 0, 1, 2 } } };

	/** Each character is the name of one resource. */
	private static final String RESOURCES = "abc";

	private static final Duration TTL = Duration.ofSeconds(2);

	private static final Duration LATENCY = Duration.ofMillis(5);

	private static final Duration READ_TIMEOUT = CommandTimeout.of(null, 3).readTimeout();

	private static final int ONCE = -1;

	private static final long AHEAD_MICROS = 3_600_000_000L;

	private static final Duration START = Duration.ofSeconds(3);

	/**
	 * The time limit for one change of the node list. The limit allows for the 25s
	 * lifetime of a membership record and for the time that processes need to detect
	 * changes.
	 */
	private static final int MAX_SECONDS = 300;

	private static final LockOptions OPTIONS = LockOptions.builder()
		.waitTime(Duration.ofSeconds(3))
		.autoExtend(false)
		.build();

	private final World world = new World(false);

	private final Random random;

	private final long seed;

	private final int[][] lists;

	/**
	 * Whether the simulation also tries to start instances that have an incompatible node
	 * list.
	 */
	private final boolean startsIncompatibleInstances;

	private final Oracle oracle;

	private final List<SimulatedServer> servers = new ArrayList<>();

	private final List<SimulatedProcess> processes = new ArrayList<>();

	private final Map<SimulatedProcess, Long> startedAt = new IdentityHashMap<>();

	private int number;

	private ChangeSimulation(long seed) {
		this.seed = seed;
		this.random = Scenario.random(seed, "change", 0);
		this.lists = listsOf(seed);
		this.startsIncompatibleInstances = startsIncompatibleInstances(seed);
		int smallest = Integer.MAX_VALUE;
		for (int[] list : this.lists) {
			smallest = Math.min(smallest, list.length);
		}
		Scenario scenario = new Scenario(seed, smallest, 3, List.of("a", "b", "c"), List.of(TTL),
				EnumSet.of(Fault.PARTITION, Fault.KILL), LATENCY, null, Duration.ofMillis(1), 0, new int[7], 0, 0,
				Duration.ZERO, 0);
		for (int i = 0; i < 5; i++) {
			this.servers.add(new SimulatedServer(this.world, "node" + i, Scenario.random(seed, "server", i), 1));
		}
		this.oracle = new Oracle(this.world, scenario, this.servers, new Statistics());
		this.servers.forEach((server) -> server.setOracle(this.oracle));
		this.world.afterStep(this.oracle::check);
	}

	/**
	 * Run a simulation.
	 * @return a description of the violation, or {@code null} if there is none
	 */
	static String run(long seed) {
		return new ChangeSimulation(seed).run();
	}

	private static int[][] listsOf(long seed) {
		return CHANGES[(int) (seed % CHANGES.length)];
	}

	/** Return whether a run also tries to start instances with an incompatible list. */
	static boolean startsIncompatibleInstances(long seed) {
		return seed % 3 == 0;
	}

	/** Return whether the last node list of a run has no node of the first list. */
	static boolean replacesAllNodes(long seed) {
		int[][] lists = listsOf(seed);
		return Arrays.stream(lists[0])
			.noneMatch((first) -> Arrays.stream(lists[lists.length - 1]).anyMatch((last) -> last == first));
	}

	private String run() {
		SimulatedProcess first = start(this.lists[0], AHEAD_MICROS);
		this.processes.add(first);
		lockOnce(first);
		pass(5);
		first.end();
		this.processes.clear();
		for (int i = 0; i < 3; i++) {
			this.processes.add(startWorker(this.lists[0]));
		}
		pass(10);
		for (int step = 1; step < this.lists.length && !this.world.failed(); step++) {
			if (this.startsIncompatibleInstances) {
				startWithIncompatibleList(this.lists[step - 1]);
			}
			int left = this.random.nextInt(3);
			restart(0, this.processes.size() - left, this.lists[step]);
			if (left > 0 && isFinishedWithin(30)) {
				// A process reports that the node list change is complete, so start the
				// next change without restarting the remaining processes.
				continue;
			}
			restart(this.processes.size() - left, this.processes.size(), this.lists[step]);
			if (!isFinishedWithin(MAX_SECONDS) && !this.world.failed()) {
				this.world.fail("hang: the change to " + Arrays.toString(this.lists[step]) + " did not complete: "
						+ this.processes.get(0).redlock().statusOfNodes().membership());
			}
		}
		// Lock the rarely used resource again. The quorum may now consist of nodes that
		// were not involved when the resource was first locked.
		this.processes.forEach(this::lockOnce);
		pass(5);
		return this.world.failure();
	}

	/**
	 * While all nodes are reachable, verify that an instance fails to start if its node
	 * list is incompatible.
	 */
	private void startWithIncompatibleList(int[] current) {
		if (current.length >= 3) {
			long check = Duration.ofSeconds(16).toNanos();
			this.world.runUntil(this.world.now() + check);
			SimulatedProcess wrong = start(new int[] { current[0] }, 0);
			this.world.runUntil(this.world.now() + check);
			if (LockFixtures.startupOf(wrong.redlock()).failure().isEmpty()) {
				this.world.fail("undetected: an instance has started with an incompatible list");
			}
			wrong.end();
		}
	}

	/** Lock a rarely used resource while one node is unreachable. */
	private void lockOnce(SimulatedProcess process) {
		interrupt(process);
		use(process, "c", ONCE);
	}

	private void restart(int from, int to, int[] list) {
		for (int i = from; i < to; i++) {
			restart(i, list);
			pass(this.random.nextInt(12));
		}
	}

	private void restart(int index, int[] list) {
		SimulatedProcess old = this.processes.get(index);
		this.processes.set(index, startWorker(list));
		pass(this.random.nextInt(3));
		if (this.random.nextBoolean()) {
			old.end();
		}
		else {
			old.run(() -> {
				old.markClosed();
				old.redlock().close();
			});
			old.schedule(TTL.toNanos() * 2, old::end);
		}
	}

	/**
	 * Poll the membership status of a restarted process, and return whether the node list
	 * change completes within the given time.
	 */
	private boolean isFinishedWithin(int seconds) {
		for (int i = 0; i < seconds && !this.world.failed(); i++) {
			if (this.processes.get(0).redlock().statusOfNodes().membership().changeBlockedBy().isEmpty()) {
				return true;
			}
			pass(1);
		}
		return false;
	}

	private void pass(int seconds) {
		for (int i = 0; i < seconds * 2; i++) {
			SimulatedProcess process = this.processes.get(this.random.nextInt(this.processes.size()));
			// Do not break the links of a process that is still starting, because the
			// process needs its connections to detect an incompatible node list.
			if (this.random.nextInt(6) == 0 && this.world.now() - this.startedAt.get(process) > START.toNanos()) {
				interrupt(process);
			}
			this.world.runUntil(this.world.now() + Duration.ofMillis(500).toNanos());
		}
	}

	/** Take one link down temporarily and discard its messages. */
	private void interrupt(SimulatedProcess process) {
		Link link = process.links().get(this.random.nextInt(process.links().size()));
		long nanos = Duration.ofMillis(1000 + this.random.nextInt(3000)).toNanos();
		link.block(nanos);
		this.world.schedule(nanos - 1, link::breakConnection);
	}

	private SimulatedProcess startWorker(int[] list) {
		SimulatedProcess process = start(list, 0);
		use(process, "a", 300);
		use(process, "b", 20_000);
		return process;
	}

	private SimulatedProcess start(int[] list, long aheadMicros) {
		int number = this.number++;
		Random random = Scenario.random(this.seed, "process", number);
		long micros = 1_700_000_000_000_000L + aheadMicros;
		SimulatedProcess process = new SimulatedProcess(this.world, "p" + number, random, 1, micros, 0,
				Duration.ofMillis(1), (nanos) -> {
				});
		this.startedAt.put(process, this.world.now());
		for (int server : list) {
			process.links()
				.add(new Member(this.world, this.oracle, process, this.servers.get(server),
						Scenario.random(this.seed, "link" + server, number)));
		}
		process.setRedlock(process.builder(this.oracle).listener((event) -> {
			if (event instanceof NodeListConflictEvent conflict) {
				this.world.fail("false alarm: " + conflict.description());
			}
		}).onConflictingNodes(NodeConflictPolicy.FAIL).assemble());
		return process;
	}

	/** Acquire the resource repeatedly, with random pauses. */
	private void use(SimulatedProcess process, String resource, int pauseMillis) {
		int pause = (pauseMillis == ONCE) ? 0 : this.random.nextInt(pauseMillis);
		process.schedule(Duration.ofMillis(pause).toNanos(), () -> {
			if (process.isClosed()) {
				return;
			}
			CompletionStage<LockHandle> requested = process.redlock()
				.acquireAsync(List.of(resource), OPTIONS.withTtl(TTL));
			requested.whenComplete((lock, error) -> {
				if (lock == null) {
					useAgain(process, resource, pauseMillis);
					return;
				}
				Oracle.Holder holder = this.oracle.granted(process, null, lock, false);
				process.schedule(Duration.ofMillis(this.random.nextInt(300)).toNanos(), () -> {
					this.oracle.releasing(holder);
					lock.releaseAsync();
					useAgain(process, resource, pauseMillis);
				});
			});
		});
	}

	private void useAgain(SimulatedProcess process, String resource, int pauseMillis) {
		if (pauseMillis != ONCE) {
			use(process, resource, pauseMillis);
		}
	}

	/**
	 * A link to a server. This link also supports the membership records in which
	 * instances publish their node lists.
	 */
	private static final class Member extends Link implements MembershipStore {

		private Member(World world, Oracle oracle, SimulatedProcess process, SimulatedServer server, Random random) {
			super(world, oracle, process, server, random, LATENCY.toNanos(), READ_TIMEOUT, 0, 0);
		}

		@Override
		public String address() {
			return name();
		}

		@Override
		public int fences() {
			return RESOURCES.length();
		}

		@Override
		public CompletionStage<Long> raiseFence(int number, long token) {
			return super.raiseFence(fencingCounterOf(RESOURCES.substring(number, number + 1)), token);
		}

	}

}
