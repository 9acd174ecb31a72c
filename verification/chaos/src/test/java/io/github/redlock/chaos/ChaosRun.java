/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.chaos;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.github.redlock.chaos.Event.Type;
import io.github.redlock.support.DatabaseServer;
import io.github.redlock.support.Jvm;
import io.github.redlock.support.RedisReplica;
import io.github.redlock.support.RedisServer;
import io.github.redlock.support.Signals;
import io.github.redlock.support.TcpProxy;
import org.awaitility.core.ConditionTimeoutException;
import redis.clients.jedis.Jedis;

import static org.awaitility.Awaitility.await;

/**
 * Injects faults into three application JVMs and five persistent Redis nodes. The nodes
 * run behind proxies, and a majority of them has a replica. The seed determines the
 * faults, but not the scheduling of threads.
 */
final class ChaosRun implements AutoCloseable {

	private final Path directory;

	private final Random random;

	private final List<RedisServer> servers = new ArrayList<>();

	/** The replica of each of the first nodes. */
	private final List<RedisServer> replicas = new ArrayList<>();

	/** The proxy through which each replica reaches its master. */
	private final List<TcpProxy> replicationLinks = new ArrayList<>();

	private final List<TcpProxy> proxies = new ArrayList<>();

	private final Application[] applications = new Application[3];

	private final List<Path> histories = new ArrayList<>();

	private final Set<String> killed = new HashSet<>();

	/** The keys of single calls whose release a failover may have lost. */
	private final Set<String> inheritedKeys = new HashSet<>();

	private final List<Event> events = new ArrayList<>();

	private final List<String> properties;

	/**
	 * Create a run.
	 * @param database the database of the {@link Ledger}
	 * @param fenced whether the applications use the fencing table
	 */
	ChaosRun(Path directory, long seed, DatabaseServer database, boolean fenced) {
		this.directory = directory;
		this.random = new Random(seed);
		this.properties = new ArrayList<>(List.of(database.properties()));
		this.properties.add("spring.datasource.hikari.maximum-pool-size=3");
		if (!fenced) {
			this.properties.add("redlock.fencing.jdbc.enabled=false");
		}
	}

	/** Inject faults that the lock must tolerate, and return the history. */
	List<Event> run(Duration duration) throws Exception {
		startAll();
		long end = System.nanoTime() + duration.toNanos();
		// Start every run by restarting a Redis server and then immediately replacing an
		// application, as a deployment would.
		inject(NodeFault.RESTART, List.of(0), ApplicationFault.NONE);
		inject(ApplicationFault.KILL);
		sleep(HistoryChecker.RECOVERY);
		for (int episode = 0; end - System.nanoTime() > 0; episode++) {
			switch (episode % 6) {
				case 0 -> failOver(episode % 12 != 0);
				case 1 -> restartOneByOne();
				default -> runEpisode();
			}
			sleep(HistoryChecker.RECOVERY);
		}
		return stopAll();
	}

	/**
	 * Break the assumptions of the lock, and return the history. All nodes lose their
	 * keys several times per second, and applications are paused for longer than the TTL.
	 */
	List<Event> runBeyondAssumptions(Duration duration) throws Exception {
		startAll();
		long end = System.nanoTime() + duration.toNanos();
		while (end - System.nanoTime() > 0) {
			for (int i = 0; i < 50; i++) {
				for (RedisServer server : this.servers) {
					try (Jedis jedis = server.connect()) {
						jedis.flushAll();
					}
				}
				sleep(Duration.ofMillis(this.random.nextInt(200)));
			}
			pause(anyOf(this.applications), ChaosApplication.TTL.plusMillis(this.random.nextInt(1500)));
		}
		return stopAll();
	}

	private void startAll() throws IOException {
		for (int i = 0; i < HistoryChecker.NODES; i++) {
			this.servers.add(startServer(HistoryChecker.nodeName(i)));
			this.proxies.add(new TcpProxy(this.servers.get(i).port()));
		}
		for (int i = 0; i < HistoryChecker.REPLICATED_NODES; i++) {
			this.replicas.add(startServer("replica" + i));
			this.replicationLinks.add(new TcpProxy(this.servers.get(i).port()));
			attachReplica(i);
		}
		for (int i = 0; i < this.applications.length; i++) {
			start(i);
		}
	}

	private RedisServer startServer(String name) throws IOException {
		Path data = Files.createDirectory(this.directory.resolve(name));
		return new RedisServer("--appendonly", "yes", "--appendfsync", "always", "--repl-diskless-sync-delay", "0",
				"--dir", data.toString());
	}

	private void attachReplica(int node) {
		TcpProxy link = this.replicationLinks.get(node);
		link.setTarget(this.servers.get(node).port());
		link.blackHole(false);
		RedisReplica.follow(this.servers.get(node), link.port(), this.replicas.get(node));
	}

	/**
	 * Fail over a majority of the nodes at once, after their replication has stalled. In
	 * a planned failover, the former masters keep accepting writes for a while.
	 */
	private void failOver(boolean planned) {
		long start = System.nanoTime();
		this.replicationLinks.forEach((link) -> link.blackHole(true));
		sleep(Duration.ofMillis(this.random.nextInt(100, 1000)));
		for (int node = 0; node < HistoryChecker.REPLICATED_NODES; node++) {
			RedisServer master = this.servers.get(node);
			RedisServer replica = this.replicas.get(node);
			if (!planned) {
				master.kill();
			}
			try (Jedis jedis = replica.connect()) {
				jedis.replicaofNoOne();
				this.inheritedKeys.addAll(jedis.keys("redlock:jedis*"));
				this.inheritedKeys.addAll(jedis.keys("redlock:lettuce*"));
			}
			this.proxies.get(node).setTarget(replica.port());
			this.servers.set(node, replica);
			this.replicas.set(node, master);
		}
		sleep(Duration.ofSeconds(2));
		for (int node = 0; node < HistoryChecker.REPLICATED_NODES; node++) {
			if (!planned) {
				this.replicas.get(node).start();
			}
			attachReplica(node);
			record(start, Type.NODE_FAULT, HistoryChecker.nodeName(node), planned ? "PLANNED_FAILOVER" : "FAILOVER");
		}
	}

	/** Restart each node in turn, and keep it down for longer than the TTL. */
	private void restartOneByOne() {
		for (int node = 0; node < HistoryChecker.NODES; node++) {
			long start = System.nanoTime();
			this.servers.get(node).kill();
			sleep(ChaosApplication.TTL.plusMillis(1200));
			this.servers.get(node).start();
			record(start, Type.NODE_FAULT, HistoryChecker.nodeName(node), "ROLLING_RESTART");
		}
	}

	private List<Event> stopAll() throws Exception {
		stop();
		for (Path history : this.histories) {
			String text = Files.readString(history);
			// A killed process can leave an incomplete last line.
			text.substring(0, text.lastIndexOf('\n') + 1).lines().map(Event::parse).forEach(this.events::add);
		}
		return this.events;
	}

	/**
	 * Inject several faults into the same nodes, usually a minority.
	 */
	private void runEpisode() throws Exception {
		int count = (this.random.nextInt(6) == 0) ? 3 : 1 + this.random.nextInt(2);
		List<Integer> targets = this.random.ints(0, HistoryChecker.NODES).distinct().limit(count).boxed().toList();
		for (int i = 0; i < 3; i++) {
			inject(anyOf(NodeFault.values()), targets, anyOf(ApplicationFault.values()));
			sleep(Duration.ofMillis(this.random.nextInt(1000)));
		}
	}

	private <T> T anyOf(T[] values) {
		return values[this.random.nextInt(values.length)];
	}

	private void inject(NodeFault fault, List<Integer> targets, ApplicationFault concurrentFault) throws Exception {
		long start = System.nanoTime();
		List<Runnable> repairs = targets.stream()
			.map((node) -> begin(fault, this.servers.get(node), this.proxies.get(node)))
			.toList();
		sleep(Duration.ofMillis(this.random.nextInt(2000)));
		inject(concurrentFault);
		repairs.forEach(Runnable::run);
		targets.forEach((node) -> record(start, Type.NODE_FAULT, HistoryChecker.nodeName(node), fault.name()));
	}

	/** Start a fault and return the action that ends it. */
	private Runnable begin(NodeFault fault, RedisServer server, TcpProxy proxy) {
		return switch (fault) {
			case PAUSE -> {
				server.freeze();
				yield server::thaw;
			}
			case RESTART -> {
				server.kill();
				yield server::start;
			}
			case CUT -> {
				proxy.cut();
				yield proxy::cut;
			}
			case DELAY -> {
				proxy.delay(Duration.ofMillis(1 + this.random.nextInt(60)));
				yield () -> proxy.delay(Duration.ZERO);
			}
			case BLACK_HOLE -> {
				proxy.blackHole(true);
				yield () -> proxy.blackHole(false);
			}
			case FLUSH_SCRIPTS -> () -> {
				try (Jedis jedis = server.connect()) {
					jedis.scriptFlush();
				}
			};
		};
	}

	private void inject(ApplicationFault fault) throws Exception {
		int index = this.random.nextInt(this.applications.length);
		Application application = this.applications[index];
		long start = System.nanoTime();
		if (fault == ApplicationFault.PAUSE) {
			pause(application, Duration.ofMillis(this.random.nextLong(ChaosApplication.TTL.toMillis() * 3 / 2)));
		}
		else if (fault == ApplicationFault.KILL) {
			application.process.destroyForcibly().waitFor();
			record(start, Type.ENDED, application.name, "killed");
			this.killed.add(application.name);
			start(index);
		}
	}

	private void pause(Application application, Duration duration) throws Exception {
		long start = System.nanoTime();
		Signals.send("STOP", application.process);
		sleep(duration);
		Signals.send("CONT", application.process);
		record(start, Type.PAUSED, application.name, "");
	}

	private void start(int index) throws IOException {
		String driver = (index == 0 || (index == 2 && this.random.nextBoolean())) ? "jedis" : "lettuce";
		String name = driver + this.histories.size();
		Path history = Files.createFile(this.directory.resolve(name + ".history"));
		this.histories.add(history);
		List<String> command = Jvm.command(ChaosApplication.class, "-Xmx128m", "-XX:TieredStopAtLevel=1",
				"-XX:+UseSerialGC", "-Dtest.log.level=INFO");
		command.addAll(List.of(name, history.toString(), Long.toString(this.random.nextLong()),
				"redlock.client-type=" + driver,
				"redlock.nodes=" + this.proxies.stream()
					.map((proxy) -> "127.0.0.1:" + proxy.port())
					.collect(Collectors.joining(","))));
		command.addAll(this.properties);
		this.applications[index] = new Application(name,
				new ProcessBuilder(command).redirectErrorStream(true)
					.redirectOutput(this.directory.resolve(name + ".log").toFile())
					.start());
		await("startup of " + name).atMost(Duration.ofMinutes(1)).until(() -> Files.size(history) > 0);
	}

	/** Stop the workload, check for leaked keys and connections, and shut down. */
	private void stop() throws Exception {
		for (Application application : this.applications) {
			application.process.getOutputStream().write(0);
			application.process.getOutputStream().flush();
		}
		for (int i = 0; i < this.servers.size(); i++) {
			String node = HistoryChecker.nodeName(i);
			try (Jedis jedis = this.servers.get(i).connect()) {
				remaining(() -> jedis.keys("redlock:*").stream().filter(this::isLeftover).toList())
					.forEach((key) -> record(System.nanoTime(), Type.LEFTOVER, node, key));
				remaining(() -> jedis.clientList()
					.lines()
					.filter((client) -> client.contains("user=default"))
					.skip(this.applications.length)
					.toList()).forEach((client) -> record(System.nanoTime(), Type.LEAK, node, "connection " + client));
			}
		}
		for (Application application : this.applications) {
			application.process.getOutputStream().close();
			boolean clean = application.process.waitFor(1, TimeUnit.MINUTES) && application.process.exitValue() == 0;
			record(System.nanoTime(), clean ? Type.ENDED : Type.ERROR, application.name, "shutdown");
		}
	}

	private boolean isLeftover(String key) {
		return !key.startsWith("redlock:fence:") && !this.killed.contains(key.split(":")[1])
				&& !this.inheritedKeys.contains(key);
	}

	private void record(long start, Type type, String source, String text) {
		this.events.add(new Event(start, type, source, 0, System.nanoTime(), text));
	}

	/**
	 * Wait for a list to become empty and return any elements that remain after the
	 * timeout.
	 */
	static List<String> remaining(Callable<List<String>> list) throws Exception {
		try {
			return await().atMost(Duration.ofSeconds(30)).until(list, List::isEmpty);
		}
		catch (ConditionTimeoutException ex) {
			return list.call();
		}
	}

	/** Block for the duration of a fault or of simulated work. */
	static void sleep(Duration duration) {
		long end = System.nanoTime() + duration.toNanos();
		while (end - System.nanoTime() > 0) {
			LockSupport.parkNanos(end - System.nanoTime());
		}
	}

	@Override
	public void close() {
		Stream.of(this.applications)
			.filter(Objects::nonNull)
			.forEach((application) -> application.process.destroyForcibly());
		this.proxies.forEach(TcpProxy::close);
		this.replicationLinks.forEach(TcpProxy::close);
		this.servers.forEach(RedisServer::close);
		this.replicas.forEach(RedisServer::close);
	}

	private enum NodeFault {

		PAUSE, RESTART, CUT, DELAY, BLACK_HOLE, FLUSH_SCRIPTS

	}

	private enum ApplicationFault {

		NONE, PAUSE, KILL

	}

	private record Application(String name, Process process) {
	}

}
