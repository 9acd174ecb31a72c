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
import java.util.function.Consumer;
import java.util.function.LongFunction;
import java.util.function.LongPredicate;

import io.github.redlock.LockHandle;
import io.github.redlock.LockMode;
import io.github.redlock.LockOptions;
import io.github.redlock.internal.core.node.LockRequest;
import io.github.redlock.internal.core.quorum.CommandTimeout;
import io.github.redlock.internal.redis.ImmediateLockNode;
import io.github.redlock.simulation.Oracle.Holder;
import io.github.redlock.support.Permits;

/**
 * Checks liveness while processes compete for one resource. The simulation limits how
 * often later callers may overtake a waiter, how long looping callers may wait, how long
 * the lock may stay free while callers wait, and how many script executions each
 * acquisition may need. {@link Oracle} checks safety.
 */
public final class ContentionSimulation implements LongFunction<String> {

	/**
	 * Run a simulation.
	 * @param seed selects the {@link Situation}, the latencies and the timing
	 * @return a description of the violation, or {@code null} if there is none
	 */
	@Override
	public String apply(long seed) {
		Situation situation = Situation.of(seed);
		String failure = new Run(seed).run(situation);
		return (failure != null) ? failure + " (" + situation + ")" : null;
	}

	/** As a predicate, a situation matches the seeds that select it. */
	enum Situation implements LongPredicate {

		ONE_LOCK, READERS_WITH_SLOW_CLOCKS, PERMITS, NODE_DOWN, DEAD_WAITERS, IMPATIENT_WAITERS, CLIENT_THAT_CANNOT_WIN,
		SIMULTANEOUS_CALLERS, MANY_THREADS, NESTED_LOCKS, SLOW_POLLERS, FOREIGN_KEY_ON_ONE_NODE, PERMIT_HANDOFF,
		PERMITS_WITH_PARTITIONS, LOOPING_PAIRS, LONG_WRITES, LONG_PERMITS, LONG_PERMITS_WITHOUT_NOTIFICATIONS,
		LONG_PERMITS_WITH_CRASH;

		static Situation of(long seed) {
			return values()[(int) (seed % values().length)];
		}

		@Override
		public boolean test(long seed) {
			return of(seed) == this;
		}

	}

	private static final class Run {

		private static final String RESOURCE = "a";

		private static final Duration TTL = Duration.ofSeconds(10);

		private static final Duration READ_TIMEOUT = CommandTimeout.of(null, 3).readTimeout();

		private static final long LATENCY = ms(2);

		/** The time that the nodes need to add a new caller to their wait queues. */
		private static final long ENQUEUE_TIME = 10 * LATENCY;

		private static final long WARM_UP = ms(500);

		private static final LockOptions EXCLUSIVE = LockOptions.builder()
			.waitTime(Duration.ofSeconds(4))
			.autoExtend(true)
			.build();

		private static final LockOptions READ = EXCLUSIVE.toBuilder().mode(LockMode.READ).build();

		private static final LockOptions PERMIT = EXCLUSIVE.toBuilder().permits(Scenario.PERMITS).build();

		/** Enough permits that most waiters of a process can skip polls. */
		private static final int MANY_PERMITS = 8;

		private static final LockOptions LONG_PERMIT = EXCLUSIVE.toBuilder()
			.permits(MANY_PERMITS)
			.waitTime(Duration.ofSeconds(12))
			.build();

		private static final LockOptions NO_WAIT = EXCLUSIVE.toBuilder().waitTime(Duration.ZERO).build();

		private final World world = new World(false);

		private final long seed;

		private final Random random;

		private final Oracle oracle;

		private final List<SimulatedServer> servers = new ArrayList<>();

		/** The waiting calls that must be treated fairly. */
		private final List<Waiter> waiters = new ArrayList<>();

		private int maxOvertakes;

		private long minHold = 1;

		private long maxWait = Long.MAX_VALUE;

		/**
		 * The longest time that the lock may stay free while a caller waits. The limit is
		 * well below the shortest poll interval, so a lost notification causes a failure.
		 */
		private long maxIdle = ms(50);

		private int maxScriptsPerGrant = 8;

		private boolean idle;

		private long idleSince;

		private int processes;

		private int grants;

		private Run(long seed) {
			this.seed = seed;
			this.random = Scenario.random(seed, "contention", 0);
			Scenario scenario = new Scenario(seed, 3 + 2 * this.random.nextInt(2), 0, List.of(RESOURCE), List.of(TTL),
					EnumSet.of(Fault.KILL), Duration.ofNanos(LATENCY), null, Duration.ZERO, 0, new int[0], 0, 0,
					Duration.ZERO, 0);
			for (int i = 0; i < scenario.nodes(); i++) {
				this.servers.add(new SimulatedServer(this.world, "node" + i, Scenario.random(seed, "server", i), 1));
			}
			this.oracle = new Oracle(this.world, scenario, this.servers, new Statistics());
			this.servers.forEach((server) -> server.setOracle(this.oracle));
			this.world.afterStep(() -> {
				this.oracle.check();
				checkIdleTime();
			});
		}

		private static long ms(long millis) {
			return Duration.ofMillis(millis).toNanos();
		}

		private String run(Situation situation) {
			arrange(situation);
			this.world.runUntil(ms(switch (situation) {
				case LONG_WRITES, LONG_PERMITS, LONG_PERMITS_WITHOUT_NOTIFICATIONS, LONG_PERMITS_WITH_CRASH -> 15_000;
				case SLOW_POLLERS, DEAD_WAITERS -> 5000;
				default -> 2000;
			}));
			long scripts = this.servers.stream().mapToLong(SimulatedServer::scripts).max().orElseThrow();
			if (this.grants == 0 || scripts > (long) this.maxScriptsPerGrant * this.grants) {
				this.world.fail("cost: " + scripts + " scripts on one node for " + this.grants + " grants");
			}
			return this.world.failure();
		}

		private void arrange(Situation situation) {
			switch (situation) {
				case ONE_LOCK -> startWorkers(6, EXCLUSIVE);
				case READERS_WITH_SLOW_CLOCKS -> {
					startWorkers(2, EXCLUSIVE);
					for (int i = 0; i < 5; i++) {
						work(start(-4_000_000), READ, 30);
					}
				}
				case PERMITS -> {
					startWorkers(8, PERMIT);
					// Allow a few callers to overtake a waiter, because they can acquire
					// other permits while the waiter is still looking for the index of a
					// free permit.
					this.maxOvertakes = 3;
				}
				case NODE_DOWN -> {
					this.servers.get(this.random.nextInt(this.servers.size())).crash(true, ms(60_000));
					startWorkers(6, EXCLUSIVE);
				}
				case DEAD_WAITERS -> {
					startWorkers(3, EXCLUSIVE);
					this.world.schedule(ms(1000), this::killWaiter);
					this.world.schedule(ms(2500), this::killWaiter);
					this.maxIdle = ms(900);
				}
				case IMPATIENT_WAITERS -> {
					startWorkers(4, EXCLUSIVE);
					disturb(start(0), EXCLUSIVE.toBuilder().waitTime(Duration.ofMillis(15)).build());
					disturb(start(0), NO_WAIT);
					this.maxScriptsPerGrant = 12;
				}
				case CLIENT_THAT_CANNOT_WIN -> {
					startWorkers(3, EXCLUSIVE);
					// Crash a minority of the nodes so that the other processes need
					// every remaining node for a quorum. The isolated process can reach
					// only one of the remaining nodes.
					this.servers.stream()
						.skip(this.servers.size() / 2 + 1)
						.forEach((server) -> server.crash(true, ms(60_000)));
					SimulatedProcess isolated = start(0);
					isolated.links().stream().skip(1).forEach(Link::close);
					disturb(isolated, EXCLUSIVE);
				}
				case SIMULTANEOUS_CALLERS -> {
					race(List.of(start(0), start(0), start(0), start(0), start(0)), 0);
					this.maxScriptsPerGrant = 30;
				}
				case MANY_THREADS -> {
					// Set the fencing counter far ahead of the clocks. The clients then
					// reserve token ranges that follow each other without gaps.
					this.servers
						.forEach((server) -> server.redis().setFence(ImmediateLockNode.fenceKey(RESOURCE), 1L << 52));
					for (SimulatedProcess process : List.of(start(0), start(0))) {
						for (int i = 0; i < 8; i++) {
							work(process, EXCLUSIVE, 2);
						}
					}
					// Each of the two processes can hand off one lock value to as many as
					// 16
					// holders. Each of those holders may overtake a waiter.
					this.maxOvertakes = 32;
					this.maxScriptsPerGrant = 1;
				}
				case LOOPING_PAIRS -> {
					for (int i = 0; i < 6; i++) {
						SimulatedProcess process = start(0);
						work(process, EXCLUSIVE, 10);
						work(process, EXCLUSIVE, 10);
					}
					this.maxOvertakes = Integer.MAX_VALUE;
					// Each process adds its handoffs, one more hold, and two round trips.
					this.maxWait = 6 * (ms(20) + ms(10) + 4 * LATENCY);
				}
				case LONG_WRITES -> {
					// The readers wait long enough to skip polls.
					LockOptions patient = EXCLUSIVE.toBuilder().waitTime(Duration.ofSeconds(12)).build();
					LockOptions read = patient.toBuilder().mode(LockMode.READ).build();
					work(start(0), patient, 5000);
					work(start(0), patient, 5000);
					SimulatedProcess process = start(0);
					for (int i = 0; i < 20; i++) {
						// Without a pause, a reader could join the lock of a slower one.
						repeat(process, (next) -> workOnce(process, read, 30, () -> process.schedule(ms(100), next)));
					}
					this.maxScriptsPerGrant = 30;
				}
				case LONG_PERMITS -> exhaustPermits(ms(50));
				case LONG_PERMITS_WITHOUT_NOTIFICATIONS ->
					// A rejection answers the polls of 100ms, and a pause takes up to
					// 300ms.
					exhaustPermits(ms(450))
						.forEach((process) -> process.links().forEach((link) -> link.losingNotifications = true));
				case LONG_PERMITS_WITH_CRASH -> {
					SimulatedProcess victim = start(0);
					for (int i = 0; i < MANY_PERMITS; i++) {
						victim.schedule(ms(200), () -> acquire(victim, List.of(RESOURCE), LONG_PERMIT,
								(lock) -> require(false, "a waiter has ended before its crash")));
					}
					this.world.schedule(ms(2500), victim::end);
					// Each turn of a crashed waiter lasts until the first poll after
					// 500ms.
					exhaustPermits(ms(900));
				}
				case NESTED_LOCKS -> {
					nest(start(0));
					SimulatedProcess process = start(0);
					repeat(process, (next) -> acquire(process, List.of(RESOURCE, "b"), EXCLUSIVE,
							(lock) -> hold(process, lock, ms(5), next)));
					this.maxScriptsPerGrant = 12;
				}
				case SLOW_POLLERS -> {
					LockOptions slow = EXCLUSIVE.toBuilder().retryDelay(Duration.ofSeconds(2)).build();
					for (int i = 0; i < 6; i++) {
						work(start(0), (i % 2 == 0) ? slow : EXCLUSIVE, 300);
					}
					this.maxScriptsPerGrant = 30;
				}
				case PERMIT_HANDOFF -> {
					for (SimulatedProcess process : List.of(start(0), start(0), start(0))) {
						work(process, PERMIT, 10);
						work(process, PERMIT, 10);
					}
					this.maxOvertakes = 80;
				}
				case PERMITS_WITH_PARTITIONS -> {
					for (int i = 0; i < 6; i++) {
						SimulatedProcess process = start(0);
						process.links().get(i % this.servers.size()).close();
						disturb(process, PERMIT);
					}
					this.maxScriptsPerGrant = 30;
				}
				case FOREIGN_KEY_ON_ONE_NODE -> {
					this.servers.get(0).redis().set(RESOURCE, "foreign", 60_000);
					startWorkers(5, EXCLUSIVE);
				}
			}
		}

		/** Start a process with a different latency to each node. */
		private SimulatedProcess start(long clockOffsetMicros) {
			int number = this.processes++;
			SimulatedProcess process = new SimulatedProcess(this.world, "p" + number,
					Scenario.random(this.seed, "process", number), 1, 1_700_000_000_000_000L + clockOffsetMicros, 0,
					Duration.ofNanos(100_000), (nanos) -> {
					});
			for (SimulatedServer server : this.servers) {
				process.links()
					.add(new Link(this.world, this.oracle, process, server,
							Scenario.random(this.seed, "link " + server, number), 1 + this.random.nextLong(LATENCY),
							READ_TIMEOUT, 0, 0));
			}
			process.setRedlock(process.builder(this.oracle).assemble());
			return process;
		}

		/**
		 * Let one process hold all permits for three seconds, and two others compete for
		 * them. Their callers wait long enough to skip polls.
		 */
		private List<SimulatedProcess> exhaustPermits(long maxIdle) {
			SimulatedProcess first = start(0);
			List<SimulatedProcess> others = List.of(start(0), start(0));
			this.minHold = ms(3000);
			for (int i = 0; i < MANY_PERMITS; i++) {
				first.execute(() -> acquire(first, List.of(RESOURCE), LONG_PERMIT,
						(lock) -> hold(first, lock, this.minHold, () -> work(first, LONG_PERMIT, 1000))));
				for (SimulatedProcess process : others) {
					process.schedule(WARM_UP + this.random.nextLong(ms(1000)), () -> work(process, LONG_PERMIT, 1000));
				}
			}
			this.maxIdle = maxIdle;
			// Each permit serves two other callers first.
			this.maxWait = 2 * (this.minHold + ms(1000)) + 3 * maxIdle;
			// Without skipped polls, a grant costs about 45 scripts.
			this.maxScriptsPerGrant = 38;
			return others;
		}

		private void startWorkers(int count, LockOptions options) {
			for (int i = 0; i < count; i++) {
				work(start(0), options, 20);
			}
		}

		private void repeat(SimulatedProcess process, Consumer<Runnable> step) {
			process.execute(() -> step.accept(() -> repeat(process, step)));
		}

		/** Acquire the resource repeatedly, and expect fair treatment. */
		private void work(SimulatedProcess process, LockOptions options, long maxHoldMillis) {
			repeat(process, (next) -> workOnce(process, options, maxHoldMillis, next));
		}

		private void workOnce(SimulatedProcess process, LockOptions options, long maxHoldMillis, Runnable next) {
			Waiter waiter = new Waiter(process, Permits.of(options), this.world.now());
			this.waiters.add(waiter);
			acquire(process, List.of(RESOURCE), options, (lock) -> {
				this.waiters.remove(waiter);
				require(lock != null, "starvation: a waiter of " + process + " has timed out");
				long waited = this.world.now() - waiter.since;
				require(waiter.since < WARM_UP || waited <= this.maxWait,
						"long wait: a caller of " + process + " has waited for " + waited / ms(1) + " ms");
				checkOvertaking(waiter);
				hold(process, lock, this.minHold + this.random.nextLong(ms(maxHoldMillis)), next);
			});
		}

		/**
		 * Try to acquire the resource repeatedly in order to disturb the other callers.
		 * These attempts are allowed to fail.
		 */
		private void disturb(SimulatedProcess process, LockOptions options) {
			repeat(process, (next) -> acquire(process, List.of(RESOURCE), options,
					(lock) -> hold(process, lock, ms(5), () -> process.schedule(ms(10), next))));
		}

		/** Lock a second resource while holding the first. */
		private void nest(SimulatedProcess process) {
			repeat(process, (next) -> acquire(process, List.of(RESOURCE), EXCLUSIVE,
					(outer) -> process.schedule(ms(10), () -> acquire(process, List.of("b"), EXCLUSIVE, (inner) -> {
						require(inner != null, "deadlock: a waiter for both resources blocks a nested lock");
						hold(process, inner, ms(1), () -> hold(process, outer, ms(1), next));
					}))));
		}

		/**
		 * Make several callers request the same free resource simultaneously, each
		 * without a wait time.
		 */
		private void race(List<SimulatedProcess> callers, int round) {
			String resource = "race" + round;
			List<LockHandle> winners = new ArrayList<>();
			callers.forEach((process) -> acquire(process, List.of(resource), NO_WAIT, (lock) -> {
				if (lock != null) {
					winners.add(lock);
					hold(process, lock, ms(250), () -> {
					});
				}
			}));
			this.world.schedule(ms(200), () -> {
				require(winners.size() == 1, "race: " + winners.size() + " winners");
				require(this.servers.stream().allMatch((server) -> server.redis().get(resource) != null),
						"bare quorum: the winner of a race has not been repaired");
				race(callers, round + 1);
			});
		}

		private void killWaiter() {
			SimulatedProcess victim = start(0);
			acquire(victim, List.of(RESOURCE), EXCLUSIVE.toBuilder().retryDelay(Duration.ofSeconds(3)).build(),
					(lock) -> hold(victim, lock, 0, () -> {
					}));
			// Pause the waiting process before it can acquire the lock. If the process
			// were paused while holding the lock, the other callers would be blocked for
			// a full TTL.
			this.world.schedule(LATENCY / 2, () -> victim.pauseFor(ms(60_000)));
		}

		private void acquire(SimulatedProcess process, List<String> resources, LockOptions options,
				Consumer<LockHandle> lockOrNull) {
			process.redlock()
				.acquireAsync(resources, options.withTtl(TTL))
				.whenComplete((lock, error) -> lockOrNull.accept(lock));
		}

		private void hold(SimulatedProcess process, LockHandle lock, long nanos, Runnable next) {
			if (lock == null) {
				next.run();
				return;
			}
			this.grants++;
			this.idle = false;
			Holder holder = this.oracle.granted(process, null, lock, true);
			require(Permits.of(lock) != MANY_PERMITS || this.oracle.holders().size() <= MANY_PERMITS,
					"more holders than permits");
			process.schedule(nanos, () -> {
				this.oracle.releasing(holder);
				lock.releaseAsync().thenRun(next);
			});
		}

		private void checkOvertaking(Waiter winner) {
			List<Waiter> passed = this.waiters.stream()
				.filter((waiter) -> waiter.permits != LockRequest.SHARED || winner.permits != LockRequest.SHARED)
				.filter((waiter) -> winner.since > WARM_UP && winner.since > waiter.since + ENQUEUE_TIME)
				.toList();
			if (winner.permits == MANY_PERMITS && this.oracle.holders().size() + passed.size() < MANY_PERMITS) {
				// The winner has left a free permit for each earlier waiter.
				return;
			}
			for (Waiter waiter : passed) {
				require(++waiter.overtakes <= this.maxOvertakes,
						"overtaking: " + waiter.overtakes + " later callers passed a waiter of " + waiter.process);
			}
		}

		private void checkIdleTime() {
			long now = this.world.now();
			long holders = this.oracle.holders().size();
			boolean usable = this.waiters.stream()
				.anyMatch((waiter) -> holders < ((waiter.permits != LockRequest.SHARED) ? waiter.permits : 1));
			require(now < WARM_UP || now - this.idleSince <= this.maxIdle || !this.idle,
					"idle: the lock was free for " + (now - this.idleSince) / ms(1) + " ms while callers waited");
			if (!usable || !this.idle || now < WARM_UP) {
				this.idleSince = now;
			}
			this.idle = usable;
		}

		private void require(boolean condition, String violation) {
			if (!condition) {
				this.world.fail(violation);
			}
		}

	}

	private static final class Waiter {

		private final SimulatedProcess process;

		private final int permits;

		private final long since;

		private int overtakes;

		private Waiter(SimulatedProcess process, int permits, long since) {
			this.process = process;
			this.permits = permits;
			this.since = since;
		}

	}

}
