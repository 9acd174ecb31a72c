/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.simulation;

import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.LongPredicate;
import java.util.stream.IntStream;

import io.github.redlock.internal.client.DefaultRedlock;
import io.github.redlock.internal.client.DefaultRedlockBuilder;
import io.github.redlock.internal.core.quorum.CommandTimeout;

/**
 * The parameters of a run, all derived from the seed.
 *
 * @param seed the random seed
 * @param nodes the number of servers
 * @param processes the number of concurrent processes
 * @param resources the resources that the processes compete for
 * @param ttls the TTLs to choose from
 * @param faults the faults to inject
 * @param latency the maximum latency of a message without faults
 * @param commandTimeout the command timeout, or {@code null} for the default. Most
 * scenarios use a short one, so that their brief faults cause timeouts
 * @param threadDelay the maximum time that a task waits for a thread
 * @param actions the number of API calls and faults
 * @param useWeights the relative frequency of each kind of API call
 * @param useShare the fraction of actions that are API calls
 * @param shortHoldShare the fraction of locks that are held only briefly
 * @param shortHold the maximum duration of a brief hold
 * @param pauseChance the probability of a pause at each point that permits one
 */
record Scenario(long seed, int nodes, int processes, List<String> resources, List<Duration> ttls, Set<Fault> faults,
		Duration latency, Duration commandTimeout, Duration threadDelay, int actions, int[] useWeights, double useShare,
		double shortHoldShare, Duration shortHold, double pauseChance) {

	private static final int USES = 7;

	private static final int TIMEOUTS_PER_LONG_TTL = 10;

	private static final Duration SHORT_HOLD = Duration.ofMillis(100);

	static final Duration LONGEST_TTL = Duration.ofSeconds(30);

	private static final int[] NODES = { 1, 3, 3, 3, 4, 5, 5 };

	/** The first seed whose scenario includes read locks and permits. */
	static final long FIRST_SHARED = 1_000_000_000;

	/**
	 * The first seed whose scenario has the default timeouts. Add {@link #FIRST_SHARED}
	 * to include read locks and permits.
	 */
	static final long FIRST_WITH_DEFAULT_TIMEOUTS = 500_000_000;

	/** The size of the semaphores. */
	static final int PERMITS = 2;

	static Scenario of(long seed) {
		Random random = random(seed, "scenario", 0);
		Scenario scenario = Kind.choose(random).factory.apply(seed, random);
		return (seed % FIRST_SHARED >= FIRST_WITH_DEFAULT_TIMEOUTS) ? scenario.withDefaultTimeouts() : scenario;
	}

	private Scenario withDefaultTimeouts() {
		return new Scenario(this.seed, this.nodes, this.processes, this.resources, this.ttls, this.faults, this.latency,
				null, this.threadDelay, this.actions, this.useWeights, this.useShare, this.shortHoldShare,
				this.shortHold, this.pauseChance);
	}

	/** Return the timeouts that the clients derive from this scenario. */
	CommandTimeout timeouts() {
		return CommandTimeout.of(this.commandTimeout, this.nodes);
	}

	/** Create a client with the command timeout of this scenario. */
	DefaultRedlock assemble(DefaultRedlockBuilder builder) {
		return ((this.commandTimeout != null) ? builder.commandTimeout(this.commandTimeout) : builder).assemble();
	}

	/** Return a predicate that matches the seeds whose scenario has the given fault. */
	static LongPredicate having(Fault fault) {
		return (seed) -> of(seed).has(fault);
	}

	static boolean hasLongHoldsWithoutFaults(long seed) {
		Scenario scenario = of(seed);
		return scenario.isFaultFree() && scenario.shortHoldShare() < 0.5;
	}

	static boolean hasEvenNumberOfNodes(long seed) {
		return of(seed).nodes() % 2 == 0;
	}

	boolean isShared() {
		return this.seed >= FIRST_SHARED;
	}

	private static Scenario mixed(long seed, Random random) {
		Set<Fault> faults = EnumSet.noneOf(Fault.class);
		boolean assumptionsHold = random.nextInt(4) > 0;
		double density = random.nextDouble();
		for (Fault fault : Fault.values()) {
			if (random.nextDouble() < density && !(assumptionsHold && fault.violatesAssumptions())) {
				faults.add(fault);
			}
		}
		Duration shortTtl = Duration.ofMillis(List.of(250, 400, 1000).get(random.nextInt(3)));
		Duration longTtl = Duration.ofSeconds(List.of(2, 5, 30).get(random.nextInt(3)));
		List<Duration> ttls = switch (random.nextInt(3)) {
			case 0 -> List.of(shortTtl);
			case 1 -> List.of(longTtl);
			default -> List.of(shortTtl, longTtl, Duration.ofSeconds(1));
		};
		// Choose the latency so that, without faults, ten consecutive messages take no
		// longer than the command timeout.
		int latency = 1 + random.nextInt(20);
		int commandTimeout = (latency <= 6 && random.nextBoolean()) ? 60 : 200;
		return new Scenario(seed, NODES[random.nextInt(NODES.length)], 1 + random.nextInt(4),
				random.nextBoolean() ? List.of("a") : List.of("{x}a", "{x}b"), ttls, faults, Duration.ofMillis(latency),
				Duration.ofMillis(commandTimeout),
				Duration.ofNanos(List.of(20_000, 5_000_000, 40_000_000).get(random.nextInt(3))),
				20 + random.nextInt(60), useWeights(random), 0.4 + 0.4 * random.nextDouble(), random.nextDouble(),
				SHORT_HOLD, faults.contains(Fault.PAUSE_ANYWHERE) ? 0.02 * Math.pow(random.nextDouble(), 3) : 0);
	}

	/**
	 * Create a scenario in which callers wait for automatically renewed locks and servers
	 * lose the keys of those locks.
	 */
	private static Scenario dataLoss(long seed, Random random) {
		return new Scenario(seed, 3, 3, List.of("a"), List.of(Duration.ofSeconds(1), Duration.ofSeconds(3)),
				EnumSet.of(Fault.DATA_LOSS, Fault.PARTITION), Duration.ofMillis(5), Duration.ofMillis(60),
				Duration.ofMillis(1), 80, new int[] { 4, 1, 1, 1, 0, 0, 0 }, 0.5, 0.7, SHORT_HOLD, 0);
	}

	/**
	 * Create a scenario in which long and short TTLs alternate while connections break.
	 */
	private static Scenario changingTtls(long seed, Random random) {
		Set<Fault> faults = EnumSet.of(Fault.LATE_DELIVERY,
				random.nextBoolean() ? Fault.FREEZE : Fault.BROKEN_CONNECTION,
				random.nextBoolean() ? Fault.DUPLICATE_DELIVERY : Fault.SLOW_LINK);
		if (random.nextBoolean()) {
			faults.add(Fault.CRASH);
		}
		return new Scenario(seed, random.nextBoolean() ? 1 : 3, 1 + random.nextInt(2), List.of("a"),
				List.of(Duration.ofMillis(300), Duration.ofSeconds(3)), faults, Duration.ofMillis(40),
				Duration.ofMillis(200), Duration.ofMillis(1), 80, new int[] { 2, 0, 1, 0, 0, 0, 6 }, 0.7, 0, SHORT_HOLD,
				0);
	}

	/**
	 * Create a scenario in which servers clear their script caches while requests queue
	 * up on slow links.
	 */
	private static Scenario flushedScripts(long seed, Random random) {
		return new Scenario(seed, 3, 1 + random.nextInt(2), List.of("a", "b", "c", "d", "e", "f"),
				List.of(Duration.ofSeconds(30)), EnumSet.of(Fault.SCRIPT_FLUSH, Fault.SLOW_LINK, Fault.CANCEL),
				Duration.ofMillis(20), Duration.ofMillis(200), Duration.ofMillis(1), 80,
				new int[] { 4, 4, 1, 1, 0, 0, 0 }, 0.6, 1, Duration.ofMillis(10), 0);
	}

	/** Create a scenario in which callers cancel their requests at random times. */
	private static Scenario canceledRequests(long seed, Random random) {
		return new Scenario(seed, 3, 2, List.of("a", "b"), List.of(Duration.ofSeconds(30)),
				EnumSet.of(Fault.CANCEL, Fault.INTERRUPT), Duration.ofMillis(20), Duration.ofMillis(200),
				Duration.ofMillis(40), 80, new int[] { 5, 1, 2, 1, 2, 1, 0 }, 0.5, 1, SHORT_HOLD, 0);
	}

	/**
	 * Create a scenario in which many locks are extended concurrently while keys are lost
	 * and messages are delayed.
	 */
	private static Scenario extendedTogether(long seed, Random random) {
		return new Scenario(seed, 3, 2, List.of("a", "b", "{x}c", "{x}d", "{x}e", "{x}f"),
				List.of(Duration.ofSeconds(30)),
				EnumSet.of(Fault.DATA_LOSS, random.nextBoolean() ? Fault.PARTITION : Fault.SLOW_LINK),
				Duration.ofMillis(20), Duration.ofMillis(200), Duration.ofMillis(1), 160,
				new int[] { 6, 1, 1, 1, 0, 0, 0 }, 0.8, 0.2, SHORT_HOLD, 0);
	}

	/**
	 * Create a scenario in which many callers compete for one resource and hold it
	 * briefly.
	 */
	private static Scenario highContention(long seed, Random random) {
		Set<Fault> faults = switch (random.nextInt(5)) {
			case 0 -> EnumSet.of(Fault.BROKEN_CONNECTION, Fault.LATE_DELIVERY, Fault.CANCEL);
			case 1 -> EnumSet.of(Fault.PARTITION, Fault.SLOW_LINK, Fault.SCRIPT_FLUSH);
			case 2 -> EnumSet.of(Fault.DATA_LOSS, Fault.CANCEL, Fault.INTERRUPT);
			case 3 -> EnumSet.of(Fault.PAUSE, Fault.PAUSE_ANYWHERE, Fault.CLOCK_DRIFT, Fault.FREEZE);
			default -> EnumSet.of(Fault.CANCEL, Fault.INTERRUPT);
		};
		List<Duration> ttls = switch (random.nextInt(3)) {
			case 0 -> List.of(Duration.ofMillis(400));
			case 1 -> List.of(Duration.ofSeconds(3));
			default -> List.of(Duration.ofMillis(400), Duration.ofSeconds(3));
		};
		return new Scenario(seed, 3 + 2 * random.nextInt(2), 1 + random.nextInt(3), List.of("a"), ttls, faults,
				Duration.ofMillis(1 + random.nextInt(10)), Duration.ofMillis(60), Duration.ofMillis(1), 100,
				new int[] { 6, 1, 3, 2, 2, 2, random.nextInt(2) }, 0.9, 0.9,
				Duration.ofMillis(random.nextBoolean() ? 10 : 100),
				faults.contains(Fault.PAUSE_ANYWHERE) ? 0.01 * random.nextDouble() : 0);
	}

	/**
	 * Create a scenario in which a response can arrive after the TTL has elapsed, but
	 * before the command timeout.
	 */
	private static Scenario slowResponses(long seed, Random random) {
		return new Scenario(seed, random.nextBoolean() ? 1 : 3, 2, List.of("a", "b", "c"),
				List.of(Duration.ofMillis(250)), EnumSet.of(Fault.SLOW_LINK, Fault.FREEZE), Duration.ofMillis(5),
				Duration.ofMillis(600), Duration.ofMillis(1), 40, new int[] { 4, 1, 2, 1, 0, 0, 0 }, 0.7, 1, SHORT_HOLD,
				0);
	}

	/**
	 * Create a scenario in which locks are lost long before their remaining keys expire.
	 */
	private static Scenario earlyLoss(long seed, Random random) {
		return new Scenario(seed, 3, 1, List.of("a", "b", "c", "d", "e", "f"), List.of(LONGEST_TTL),
				EnumSet.of(Fault.DATA_LOSS), Duration.ofMillis(5), Duration.ofMillis(60), Duration.ofMillis(1), 40,
				new int[] { 2, 0, 1, 0, 0, 0, 4 }, 0.9, 1, Duration.ofSeconds(10), 0);
	}

	private static int[] useWeights(Random random) {
		int[] weights = new int[USES];
		for (int i = 0; i < USES; i++) {
			weights[i] = (random.nextInt(3) > 0) ? 1 + random.nextInt(10) : 0;
		}
		// Ensure that at least some locks are acquired.
		weights[0]++;
		return weights;
	}

	int anyUse(Random random) {
		int number = random.nextInt(IntStream.of(this.useWeights).sum());
		int kind = 0;
		while (number >= this.useWeights[kind]) {
			number -= this.useWeights[kind++];
		}
		return kind;
	}

	/**
	 * Create a random number generator for a single purpose. With separate generators,
	 * skipping one action does not change the random choices of the other actions.
	 */
	static Random random(long seed, String purpose, int number) {
		long mixed = (seed * 0x9E3779B97F4A7C15L) ^ (purpose.hashCode() * 0xC2B2AE3D27D4EB4FL)
				^ (number * 0x165667B19E3779F9L);
		mixed = (mixed ^ (mixed >>> 32)) * 0xD6E8FEB86659FD93L;
		return new Random(mixed ^ (mixed >>> 32));
	}

	boolean has(Fault fault) {
		return this.faults.contains(fault);
	}

	/**
	 * Return whether this scenario satisfies the algorithm's assumptions about clocks and
	 * persistence.
	 */
	boolean assumptionsHold() {
		return this.faults.stream().noneMatch(Fault::violatesAssumptions);
	}

	/** Return whether a node can lose a fencing counter prematurely. */
	boolean countersMayBeLost() {
		return has(Fault.DATA_LOSS) || has(Fault.SERVER_CLOCK_JUMP);
	}

	/**
	 * Return whether this scenario requires lock operations to succeed despite its
	 * faults.
	 */
	boolean isFaultFree() {
		return this.faults.stream().allMatch(Fault::isHarmless);
	}

	int quorum() {
		return this.nodes / 2 + 1;
	}

	@Override
	public String toString() {
		return "seed " + this.seed + ": " + this.nodes + " nodes, " + this.processes + " processes, resources "
				+ this.resources + ", ttls " + this.ttls + ", latency " + this.latency + ", command timeout "
				+ timeouts() + ", faults " + this.faults;
	}

	/**
	 * The kinds of scenarios. As a predicate, a kind matches the seeds that select it.
	 */
	enum Kind implements LongPredicate {

		DATA_LOSS(Scenario::dataLoss),

		CHANGING_TTLS(Scenario::changingTtls),

		FLUSHED_SCRIPTS(Scenario::flushedScripts),

		CANCELED_REQUESTS(Scenario::canceledRequests),

		EXTENDED_TOGETHER(Scenario::extendedTogether),

		HIGH_CONTENTION(Scenario::highContention),

		SLOW_RESPONSES(Scenario::slowResponses),

		EARLY_LOSS(Scenario::earlyLoss),

		MIXED(Scenario::mixed);

		private final BiFunction<Long, Random, Scenario> factory;

		Kind(BiFunction<Long, Random, Scenario> factory) {
			this.factory = factory;
		}

		/** Choose a kind. {@link #MIXED} is five times as likely as each other kind. */
		private static Kind choose(Random random) {
			return values()[Math.min(random.nextInt(values().length + 4), MIXED.ordinal())];
		}

		@Override
		public boolean test(long seed) {
			return choose(random(seed, "scenario", 0)) == this;
		}

	}

}
