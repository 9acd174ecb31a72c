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
import io.github.redlock.LockMode;
import io.github.redlock.LockNotAcquiredException;
import io.github.redlock.LockOptions;
import io.github.redlock.RedlockException;

/**
 * Simulates processes that downgrade locks on one resource. Every third seed runs without
 * faults. The invariants are:
 * <ul>
 * <li>Once a conflicting lock has been granted, an earlier lock is never valid
 * again.</li>
 * <li>Without faults, no lock is lost.</li>
 * <li>All callers finish, and all keys expire.</li>
 * </ul>
 */
public final class DowngradeSimulation implements LongFunction<String> {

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
	 * @param downgrades the number of successful downgrades
	 */
	record Result(String failure, int downgrades) {
	}

	private static final class Run {

		private static final String RESOURCE = "a";

		private static final Duration TTL = Duration.ofSeconds(1);

		/**
		 * Lets brief faults cause timeouts. Every fifth seed uses the default instead.
		 */
		private static final Duration COMMAND_TIMEOUT = Duration.ofMillis(100);

		private static final Duration LATENCY = Duration.ofMillis(10);

		private static final int ACTIONS = 40;

		private static final LockOptions OPTIONS = LockOptions.builder()
			.waitTime(Duration.ofSeconds(1))
			.autoExtend(true)
			.build();

		private final World world = new World(false);

		private final Random random;

		private final boolean faultFree;

		private final List<SimulatedServer> servers = new ArrayList<>();

		private final List<SimulatedProcess> processes = new ArrayList<>();

		private final List<Caller> callers = new ArrayList<>();

		private final List<Grant> grants = new ArrayList<>();

		private int downgrades;

		private Run(long seed) {
			this.random = Scenario.random(seed, "transfer", 0);
			this.faultFree = seed % 3 == 0;
			Scenario scenario = new Scenario(seed, List.of(1, 3, 3, 3, 4, 5).get(this.random.nextInt(6)), 3,
					List.of(RESOURCE), List.of(TTL), EnumSet.of(Fault.KILL), LATENCY,
					(seed % 5 == 2) ? null : COMMAND_TIMEOUT, Duration.ZERO, 0, new int[0], 0, 0, Duration.ZERO, 0);
			for (int i = 0; i < scenario.nodes(); i++) {
				this.servers
					.add(new SimulatedServer(this.world, "node" + i, Scenario.random(seed, "server", i), rate()));
			}
			Oracle oracle = new Oracle(this.world, scenario, this.servers, new Statistics());
			this.servers.forEach((server) -> server.setOracle(oracle));
			for (int i = 0; i < scenario.processes(); i++) {
				SimulatedProcess process = new SimulatedProcess(this.world, "p" + i,
						Scenario.random(seed, "process", i), rate(),
						1_700_000_000_000_000L + this.random.nextInt(5_000_000), 0, Duration.ofMillis(1), (nanos) -> {
						});
				for (SimulatedServer server : this.servers) {
					process.links()
						.add(new Link(this.world, oracle, process, server, Scenario.random(seed, "link " + server, i),
								LATENCY.toNanos(), scenario.timeouts().readTimeout(), 0.3, 0.5));
				}
				process.setRedlock(scenario.assemble(process.builder(oracle)));
				this.processes.add(process);
			}
			this.world.afterStep(this::check);
		}

		private double rate() {
			return 1 + 0.0089 * (this.random.nextDouble() - 0.5);
		}

		private long upTo(long millis) {
			return this.random.nextLong(Duration.ofMillis(millis).toNanos());
		}

		private <T> T anyOf(List<T> candidates) {
			return candidates.get(this.random.nextInt(candidates.size()));
		}

		private Result run() {
			try {
				for (int i = 0; i < ACTIONS; i++) {
					this.world.schedule(upTo(8000), () -> call(this::acquire));
					if (!this.faultFree) {
						this.world.schedule(upTo(8000), this::injectFault);
					}
				}
				this.world.runUntil(Duration.ofSeconds(60).toNanos());
				require(this.callers.stream().allMatch(Caller::hasEnded), "hang: a caller has not finished");
				require(this.servers.stream().allMatch((server) -> server.redis().pttl(RESOURCE) == -2),
						"leak: a lock key has not expired");
				return new Result(this.world.failure(), this.downgrades);
			}
			finally {
				this.callers.forEach(Caller::kill);
			}
		}

		private void injectFault() {
			Link link = anyOf(anyOf(this.processes).links());
			switch (this.random.nextInt(9)) {
				case 0 -> link.slowDown(upTo(300), upTo(500));
				case 1 -> link.block(upTo(1000));
				case 2 -> anyOf(this.servers).crash(true, upTo(300));
				case 3 -> anyOf(this.servers).freeze(upTo(500));
				case 4 -> anyOf(this.servers).redis().scriptFlush();
				case 5 -> anyOf(this.processes).pauseFor(upTo(1500));
				default -> link.breakConnection();
			}
		}

		private void call(Work work) {
			Caller caller = new Caller(this.world, anyOf(this.processes), "caller " + this.callers.size());
			this.callers.add(caller);
			caller.start(() -> {
				try {
					work.run(caller);
				}
				catch (RedlockException | InterruptedException ex) {
					require(!this.faultFree || ex instanceof LockNotAcquiredException, "without a fault: " + ex);
				}
			});
		}

		private void acquire(Caller caller) throws InterruptedException {
			LockOptions options = switch (this.random.nextInt(6)) {
				case 0, 1 -> OPTIONS.toBuilder().mode(LockMode.READ).build();
				case 2 -> OPTIONS.toBuilder().permits(Scenario.PERMITS).build();
				default -> OPTIONS;
			};
			LockHandle lock = caller.process().redlock().acquire(List.of(RESOURCE), options.withTtl(TTL));
			Grant grant = new Grant();
			grant.mode = options.mode().orElse(LockMode.EXCLUSIVE);
			grant.permits = options.permits().orElse(1);
			this.grants.add(grant);
			hold(caller, grant, lock);
		}

		private void hold(Caller caller, Grant grant, LockHandle lock) throws InterruptedException {
			grant.process = caller.process();
			grant.handle = lock;
			try (lock) {
				caller.work(upTo(anyOf(List.of(1, 30, 200))));
				if (grant.isExclusive() && this.random.nextInt(3) == 0) {
					grant.mode = LockMode.READ;
					lock.downgrade();
					this.downgrades++;
					caller.work(upTo(anyOf(List.of(1, 30, 500))));
				}
			}
		}

		private void check() {
			List<Grant> valid = this.grants.stream().filter(Grant::isValid).toList();
			require(valid.stream().filter((grant) -> grant.permits > 1).count() <= Scenario.PERMITS,
					"exclusion: too many permits are held");
			for (Grant grant : valid) {
				require(!grant.superseded, "exclusion: a lock is valid although a conflicting lock has been granted");
				for (Grant other : this.grants) {
					other.superseded |= other != grant && (grant.isExclusive() || other.isExclusive())
							&& other.wasValid;
				}
				grant.wasValid = true;
			}
		}

		private void require(boolean condition, String violation) {
			if (!condition) {
				this.world.fail(violation);
			}
		}

	}

	/**
	 * One acquired lock, which is tracked across its downgrade.
	 */
	private static final class Grant {

		private SimulatedProcess process;

		private LockHandle handle;

		private LockMode mode;

		private int permits;

		private boolean wasValid;

		private boolean superseded;

		private boolean isExclusive() {
			return this.mode == LockMode.EXCLUSIVE && this.permits == 1;
		}

		private boolean isValid() {
			boolean[] valid = new boolean[1];
			this.process.observe(() -> valid[0] = this.handle.isValid());
			return valid[0];
		}

	}

	@FunctionalInterface
	private interface Work {

		void run(Caller caller) throws InterruptedException;

	}

}
