/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.simulation;

import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Random;
import java.util.function.LongFunction;

import io.github.redlock.LockHandle;
import io.github.redlock.LockOptions;

/**
 * Simulates a rolling restart while one process holds a renewed lock and another one
 * keeps trying to acquire it. In every second run, the release of the lock is forced on a
 * quorum of nodes just before one of them stops. The invariants are:
 * <ul>
 * <li>Without a forced release, the lock stays valid and has no second holder.</li>
 * <li>After a forced release, the lock is never extended again, even if the other process
 * has held and released it in the meantime.</li>
 * <li>After its release, the lock is not restored on any node.</li>
 * </ul>
 */
public final class RestartSimulation implements LongFunction<String> {

	@Override
	public String apply(long seed) {
		return run(seed).failure();
	}

	static Result run(long seed) {
		return new Run(seed).run();
	}

	/**
	 * The result of a run.
	 *
	 * @param failure the first violated invariant, or {@code null} if there is none
	 * @param otherHolders how often the other process has acquired the lock
	 */
	record Result(String failure, int otherHolders) {
	}

	private static final class Run {

		private static final String RESOURCE = "a";

		private static final Duration TTL = Duration.ofSeconds(9);

		/**
		 * Lets brief faults cause timeouts. Every fifth seed uses the default instead.
		 */
		private static final Duration TIMEOUT = Duration.ofMillis(100);

		private static final Duration LATENCY = Duration.ofMillis(10);

		private final World world = new World(false);

		private final Random random;

		private final boolean forces;

		private final List<SimulatedServer> servers = new ArrayList<>();

		private final List<SimulatedProcess> processes = new ArrayList<>();

		private LockHandle lock;

		private long forcedAt = -1;

		private int otherHolders;

		private Run(long seed) {
			this.random = Scenario.random(seed, "restart", 0);
			this.forces = seed % 2 == 1;
			Scenario scenario = new Scenario(seed, 3, 2, List.of(RESOURCE), List.of(TTL), EnumSet.of(Fault.KILL),
					LATENCY, (seed % 5 == 2) ? null : TIMEOUT, Duration.ZERO, 0, new int[0], 0, 0, Duration.ZERO, 0);
			for (int i = 0; i < scenario.nodes(); i++) {
				this.servers.add(new SimulatedServer(this.world, "node" + i, Scenario.random(seed, "server", i), 1));
			}
			Oracle oracle = new Oracle(this.world, scenario, this.servers, new Statistics());
			this.servers.forEach((server) -> server.setOracle(oracle));
			for (int i = 0; i < scenario.processes(); i++) {
				SimulatedProcess process = new SimulatedProcess(this.world, "p" + i,
						Scenario.random(seed, "process", i), 1, 1_700_000_000_000_000L, 0, Duration.ofMillis(1),
						(nanos) -> {
						});
				for (SimulatedServer server : this.servers) {
					process.links()
						.add(new Link(this.world, oracle, process, server, Scenario.random(seed, "link " + server, i),
								LATENCY.toNanos(), scenario.timeouts().readTimeout(), 0.3, 0));
				}
				process.setRedlock(scenario.assemble(process.builder(oracle)));
				this.processes.add(process);
			}
		}

		private Result run() {
			LockOptions options = LockOptions.builder().ttl(TTL).autoExtend(true).build();
			this.processes.get(0)
				.redlock()
				.acquireAsync(List.of(RESOURCE), options)
				.thenAccept((held) -> this.lock = held);
			advance(Duration.ofSeconds(1).toNanos());
			tryOtherProcess();
			int forcedStep = this.forces ? this.random.nextInt(1, 6) : -1;
			for (int step = 0; step < 6; step++) {
				SimulatedServer next = this.servers.get(step % 3);
				if (step == forcedStep) {
					forceRelease(List.of(this.servers.get((step - 1) % 3), next));
					advance(this.random.nextLong(Duration.ofSeconds(1).toNanos()));
				}
				long downtime = TTL.toNanos() + this.random.nextLong(TTL.toNanos());
				next.crash(true, downtime);
				advance(downtime + 1 + this.random.nextLong(Duration.ofSeconds(2).toNanos()));
				checkValidity();
			}
			this.lock.releaseAsync();
			advance(Duration.ofSeconds(3).toNanos());
			if (this.servers.stream().anyMatch((server) -> this.lock.value().equals(server.redis().get(RESOURCE)))) {
				this.world.fail("leak: a key remains after the release");
			}
			return new Result(this.world.failure(), this.otherHolders);
		}

		private void advance(long nanos) {
			this.world.runUntil(this.world.now() + nanos);
		}

		private void forceRelease(List<SimulatedServer> quorum) {
			this.forcedAt = this.world.now();
			quorum.forEach((server) -> server.forceRelease(RESOURCE, this.lock.value(), TTL.multipliedBy(2)));
		}

		private void tryOtherProcess() {
			this.processes.get(1)
				.redlock()
				.tryAcquireAsync(List.of(RESOURCE), LockOptions.defaults().withTtl(TTL))
				.whenComplete((other, error) -> {
					if (error == null && other.isPresent()) {
						this.otherHolders++;
						if (this.forcedAt < 0 && this.lock.isValid()) {
							this.world.fail("exclusion: the lock has a second holder");
						}
						other.get().releaseAsync();
					}
					this.world.schedule(Duration.ofMillis(300).toNanos(), this::tryOtherProcess);
				});
		}

		private void checkValidity() {
			if (this.forcedAt < 0 && !this.lock.isValid()) {
				this.world.fail("loss: the lock was lost although a quorum was always available");
			}
			if (this.forcedAt >= 0 && this.lock.isValid()) {
				this.world.fail("revival: the lock is valid one TTL after its forced release");
			}
		}

	}

}
