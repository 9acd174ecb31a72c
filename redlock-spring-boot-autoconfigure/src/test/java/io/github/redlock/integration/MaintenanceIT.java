/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.integration;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import io.github.redlock.LeaderElection;
import io.github.redlock.LockHandle;
import io.github.redlock.LockOptions;
import io.github.redlock.Redlock;
import io.github.redlock.autoconfigure.RedlockAutoConfiguration;
import io.github.redlock.autoconfigure.RedlockProperties.ClientType;
import io.github.redlock.support.AutoCloseExtension;
import io.github.redlock.support.RedisDeployment;
import io.github.redlock.support.RedisDeployment.Cluster;
import io.github.redlock.support.RedisReplica;
import io.github.redlock.support.RedisServer;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.Pipeline;
import redis.clients.jedis.util.JedisClusterCRC16;

import org.springframework.boot.test.util.TestPropertyValues;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.util.Assert;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * Measures how long routine maintenance interrupts locking, and checks that it loses no
 * lock or leader. Each event is observed by a busy and an idle client of each driver,
 * with the default TTL and timeouts. The logged results are the source of the table in
 * {@code docs/operations/replicas.md}.
 */
@Tag("long")
@Timeout(180)
class MaintenanceIT {

	/** Longer than a client needs to count a new replica and to wait for it in vain. */
	private static final Duration OBSERVATION = Duration.ofMillis(3500);

	private static final Duration NO_FAILED_CALL = Duration.ZERO;

	private static final Duration FAILOVER = Duration.ofSeconds(3);

	private static final Duration DEPARTURE = Duration.ofSeconds(9);

	private static final int CALLERS = 4;

	/** The resources of all clients, which belong to the second shard of a cluster. */
	private static final List<String> RESOURCES = ClusterShardIT.resourcesOfShard(1, "r").limit(20).toList();

	private static final Set<Integer> SLOTS = RESOURCES.stream()
		.map((resource) -> JedisClusterCRC16.getSlot("redlock:" + resource))
		.collect(Collectors.toSet());

	private static final Logger logger = LoggerFactory.getLogger(MaintenanceIT.class);

	@RegisterExtension
	private final AutoCloseExtension opened = new AutoCloseExtension();

	private final Iterator<String> resources = RESOURCES.iterator();

	static Stream<Arguments> events() {
		Event restart = new Event("a replica restarts", DEPARTURE, MaintenanceIT::restart);
		Event failover = new Event("a planned failover", FAILOVER, (redis) -> redis::failOver);
		List<Event> common = List.of(
				new Event("a replica is added", NO_FAILED_CALL,
						(redis) -> () -> redis.own(new RedisReplica(redis.master()))),
				new Event("a replica loads its data", NO_FAILED_CALL, MaintenanceIT::slowLoad),
				new Event("a backup reads the replication stream", NO_FAILED_CALL, (redis) -> () -> backUp(redis)),
				new Event("a replica is 230ms away", NO_FAILED_CALL, (redis) -> {
					RedisReplica replica = redis.own(new RedisReplica(redis.master()));
					return () -> replica.delay(Duration.ofMillis(115));
				}), restart, new Event("a replica is removed", DEPARTURE,
						(redis) -> redis.own(new RedisReplica(redis.master()))::close),
				failover);
		// The same code counts the replicas of every topology.
		List<Event> repeated = Boolean.getBoolean("skip-repetitions") ? List.of(restart, failover) : common;
		List<Event> onCluster = List.of(
				new Event("slots are moved", NO_FAILED_CALL,
						(redis) -> () -> ((Cluster) redis).moveToOtherShard(SLOTS)),
				new Event("a shard is added", NO_FAILED_CALL, 1, (redis) -> () -> ((Cluster) redis).addShard(SLOTS)),
				new Event("a shard is removed", DEPARTURE, -1, (redis) -> {
					((Cluster) redis).addShard(SLOTS);
					return () -> ((Cluster) redis).removeShard(SLOTS);
				}));
		return Stream
			.of(on("endpoint", RedisDeployment.Endpoint::new, common),
					on("Sentinel", RedisDeployment.Sentinel::new, repeated), on("cluster", Cluster::new, repeated),
					on("cluster", Cluster::new, onCluster))
			.flatMap(Function.identity());
	}

	private static Stream<Arguments> on(String name, Supplier<RedisDeployment> deployment, List<Event> events) {
		return events.stream().map((event) -> Arguments.of(Named.of(name, deployment), Named.of(event.name, event)));
	}

	private static Runnable slowLoad(RedisDeployment redis) {
		try (Jedis master = redis.master().connect(); Pipeline pipeline = master.pipelined()) {
			IntStream.range(0, 2000).forEach((i) -> pipeline.set("{redlock:" + RESOURCES.get(0) + "}" + i, "data"));
		}
		return () -> RedisReplica.follow(redis.master(), redis.master().port(), redis
			.own(new RedisServer("--key-load-delay", "2500", "--loading-process-events-interval-bytes", "1024")));
	}

	/** Request a snapshot and the writes that follow it, without acknowledging them. */
	private static void backUp(RedisDeployment redis) {
		Jedis backup = redis.own(redis.master().connect());
		backup.configSet("repl-diskless-sync-delay", "0");
		backup.getConnection().sendCommand(() -> "PSYNC".getBytes(StandardCharsets.US_ASCII), "?", "-1");
		backup.getConnection().getMany(0);
		try (Jedis master = redis.master().connect()) {
			await().until(() -> master.info("replication").contains("state=online,offset=0,"));
		}
	}

	private static Runnable restart(RedisDeployment redis) {
		RedisServer replica = redis.own(new RedisServer());
		RedisReplica.follow(redis.master(), redis.master().port(), replica);
		return () -> {
			replica.kill();
			try (Jedis master = redis.master().connect(); Jedis restarted = replica.start().connect()) {
				// Restore the default, with which a full resynchronization takes five
				// seconds.
				master.configSet("repl-diskless-sync-delay", "5");
				restarted.replicaof("127.0.0.1", redis.master().port());
			}
		};
	}

	@ParameterizedTest(name = "{0}: {1}")
	@MethodSource("events")
	void losesNoLockAndInterruptsLockingOnlyBriefly(Supplier<RedisDeployment> deployment, Event event, TestInfo test) {
		RedisDeployment redis = this.opened.add(deployment.get());
		Runnable action = event.prepare.apply(redis);
		List<Client> idle = Stream.of(ClientType.values()).map((driver) -> new Client(redis, driver)).toList();
		List<BusyClient> busy = Stream.of(ClientType.values()).map((driver) -> new BusyClient(redis, driver)).toList();
		awaitSteadyLocking(busy, Duration.ofSeconds(2));
		long threads = connectionThreads();
		long connections = redis.connections();
		busy.forEach(BusyClient::reset);

		action.run();
		// An emptied shard is briefly a replica, which may pause only an idle client.
		boolean removesShard = event.addedShards < 0;
		awaitSteadyLocking(busy, removesShard ? DEPARTURE : OBSERVATION);

		logger.info("{} | {}", test.getDisplayName(), busy);
		for (BusyClient client : busy) {
			if (event.limit.isZero()) {
				assertThat(client.failures).as("failed calls with %s", client.driver).isEmpty();
			}
			else {
				assertThat(client.longestGap()).as("interruption with %s", client.driver)
					.isLessThanOrEqualTo(event.limit);
			}
			assertThat(client.election.isLeader()).isTrue();
			assertThat(client.revocations).hasValue(0);
		}
		for (Client client : idle) {
			assertThat(client.lockOnce(this.resources.next())).as("first call of an idle client").isTrue();
		}
		Stream.concat(idle.stream(), busy.stream()).forEach((client) -> client.held.extend(Duration.ofSeconds(30)));
		if (removesShard) {
			// A client learns that a slot has left the shard when it uses that slot.
			Stream.concat(idle.stream(), busy.stream()).forEach(Client::useAllSlots);
		}
		// Each client has one connection and two threads for each shard.
		int added = event.addedShards * (idle.size() + busy.size());
		await().untilAsserted(() -> {
			assertThat(redis.connections()).as("connections").isEqualTo(connections + added);
			assertThat(connectionThreads()).as("threads").isLessThanOrEqualTo(threads + 2L * added);
		});
	}

	/** Wait until every caller has succeeded for the given time without a failure. */
	private static void awaitSteadyLocking(List<BusyClient> clients, Duration time) {
		long start = System.nanoTime();
		await().atMost(Duration.ofSeconds(60))
			.until(() -> clients.stream()
				.flatMap((client) -> client.callers.stream())
				.allMatch((caller) -> caller.isSteady(start, time)));
	}

	private static long connectionThreads() {
		return Thread.getAllStackTraces()
			.keySet()
			.stream()
			.filter((thread) -> thread.getName()
				.matches("redlock-(node|writer|sentinel|cluster|subscribe|notices)-.*|MasterListener.*"))
			.count();
	}

	/**
	 * A routine event.
	 *
	 * @param limit the longest acceptable interruption
	 * @param prepare runs before the clients start, and returns the event itself
	 */
	record Event(String name, Duration limit, int addedShards, Function<RedisDeployment, Runnable> prepare) {

		Event(String name, Duration limit, Function<RedisDeployment, Runnable> prepare) {
			this(name, limit, 0, prepare);
		}

	}

	/** An application that holds one renewed lock. */
	private class Client {

		final ClientType driver;

		final Redlock redlock;

		final LockHandle held;

		Client(RedisDeployment redis, ClientType driver) {
			AnnotationConfigApplicationContext context = MaintenanceIT.this.opened
				.add(new AnnotationConfigApplicationContext());
			TestPropertyValues.of(redis.properties())
				.and("redlock.client-type=" + driver, "spring.lifecycle.timeout-per-shutdown-phase=1s")
				.applyTo(context);
			context.register(RedlockAutoConfiguration.class);
			context.refresh();
			this.driver = driver;
			this.redlock = context.getBean(Redlock.class);
			this.held = MaintenanceIT.this.opened.add(this.redlock.acquire(MaintenanceIT.this.resources.next(),
					LockOptions.builder().autoExtend(true).waitTime(Duration.ofSeconds(20)).build()));
		}

		boolean lockOnce(String resource) {
			return this.redlock.tryAcquire(resource).orElseThrow().release();
		}

		void useAllSlots() {
			RESOURCES.forEach((resource) -> this.redlock.tryAcquire(resource).ifPresent(LockHandle::close));
		}

	}

	/** An application that also leads an election, and locks resources continuously. */
	private final class BusyClient extends Client {

		final Queue<RuntimeException> failures = new ConcurrentLinkedQueue<>();

		final AtomicInteger revocations = new AtomicInteger();

		final List<Caller> callers = new ArrayList<>();

		final LeaderElection election;

		BusyClient(RedisDeployment redis, ClientType driver) {
			super(redis, driver);
			this.election = this.redlock.createLeaderElection(MaintenanceIT.this.resources.next())
				.onRevoked(this.revocations::incrementAndGet);
			this.election.start();
			await().until(this.election::isLeader);
			ScheduledExecutorService threads = Executors.newScheduledThreadPool(CALLERS);
			MaintenanceIT.this.opened.add(() -> {
				threads.shutdown();
				assertThat(threads.awaitTermination(30, TimeUnit.SECONDS)).isTrue();
			});
			for (int i = 0; i < CALLERS; i++) {
				Caller caller = new Caller(this, MaintenanceIT.this.resources.next());
				this.callers.add(caller);
				Future<?> unused = threads.scheduleWithFixedDelay(caller, 0, 10, TimeUnit.MILLISECONDS);
			}
		}

		void reset() {
			this.failures.clear();
			this.callers.forEach((caller) -> caller.longestGap.set(0));
		}

		Duration longestGap() {
			return Duration
				.ofNanos(this.callers.stream().mapToLong((caller) -> caller.longestGap.get()).max().orElseThrow());
		}

		@Override
		public String toString() {
			return this.driver + ": " + longestGap().toMillis() + "ms, " + this.failures.size() + " failed calls";
		}

	}

	/**
	 * Locks its own resource again and again. The time between two successes also reveals
	 * a lost release.
	 */
	private static final class Caller implements Runnable {

		final AtomicLong longestGap = new AtomicLong();

		private final BusyClient client;

		private final String resource;

		private volatile long succeededAt = System.nanoTime();

		private volatile long failedAt = this.succeededAt;

		Caller(BusyClient client, String resource) {
			this.client = client;
			this.resource = resource;
		}

		@Override
		public void run() {
			try {
				Assert.state(this.client.lockOnce(this.resource), "The lock was lost");
				long now = System.nanoTime();
				this.longestGap.accumulateAndGet(now - this.succeededAt, Math::max);
				this.succeededAt = now;
			}
			catch (RuntimeException ex) {
				this.failedAt = System.nanoTime();
				this.client.failures.add(ex);
			}
		}

		boolean isSteady(long since, Duration time) {
			return Math.min(this.succeededAt - since, this.succeededAt - this.failedAt) >= time.toNanos();
		}

	}

}
