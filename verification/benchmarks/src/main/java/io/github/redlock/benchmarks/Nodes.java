/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.benchmarks;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.ToLongFunction;

import redis.clients.jedis.Jedis;
import redis.clients.jedis.Protocol;
import redis.clients.jedis.exceptions.JedisConnectionException;
import redis.embedded.RedisExecProvider;
import redis.embedded.RedisServer;
import redis.embedded.RedisServerBuilder;

import org.springframework.util.Assert;
import org.springframework.util.FileSystemUtils;

/**
 * Independent local Redis servers. By default, they have network delay and no
 * persistence.
 */
final class Nodes implements AutoCloseable {

	static final String HOST = "127.0.0.1";

	static final String MASTER = "locks";

	static final int DELAY_MICROS = Integer.getInteger("benchmarks.rtt", 500);

	private static final int SLOTS = 16_384;

	private static final String FSYNC = System.getProperty("benchmarks.fsync", "off");
	static final String CONDITIONS = DELAY_MICROS + " us added to each round trip, appendfsync " + FSYNC;

	private final List<DelayProxy> proxies = new ArrayList<>();

	private final List<Path> directories = new ArrayList<>();

	private final List<RedisServer> servers = new ArrayList<>();

	private final List<Integer> ports = new ArrayList<>();

	private final List<Integer> tlsPorts = new ArrayList<>();

	private final List<Long> pids = new ArrayList<>();

	private final List<Process> sentinels = new ArrayList<>();

	private final List<Integer> sentinelPorts = new ArrayList<>();

	Nodes(int count) {
		this(count, false, false);
	}

	/**
	 * Start the servers.
	 * @param tls whether each server also listens on a TLS port
	 * @param cluster whether the servers are the shards of one Redis Cluster
	 */
	Nodes(int count, boolean tls, boolean cluster) {
		List<Integer> busPorts = new ArrayList<>();
		for (int i = 0; i < count; i++) {
			int port = freePort();
			RedisServerBuilder builder = RedisServer.builder().port(port).setting("save \"\"");
			if (!FSYNC.equals("off")) {
				builder.setting("appendonly yes").setting("appendfsync " + FSYNC);
			}
			builder.setting("dir " + newDirectory());
			int publicPort = delayed(port);
			if (cluster) {
				// Announce the port of the proxy, so that clients cannot bypass the
				// delay.
				busPorts.add(freePort());
				builder.setting("cluster-enabled yes")
					.setting("cluster-port " + busPorts.get(i))
					.setting("cluster-announce-port " + publicPort);
			}
			if (tls) {
				int tlsPort = freePort();
				this.tlsPorts.add(delayed(tlsPort));
				Certificate.INSTANCE.settings(tlsPort).forEach(builder::setting);
			}
			RedisServer server = builder.build();
			server.start();
			this.servers.add(server);
			this.ports.add(publicPort);
			try (Jedis jedis = connect(i)) {
				this.pids.add(Long.valueOf(field(jedis.info("server"), "process_id")));
			}
		}
		if (cluster) {
			formCluster(busPorts);
		}
	}

	/** Start a Redis Cluster with three shards. */
	static Nodes cluster() {
		return new Nodes(3, false, true);
	}

	private void formCluster(List<Integer> busPorts) {
		int count = this.ports.size();
		for (int i = 0; i < count; i++) {
			try (Jedis jedis = connect(i)) {
				jedis.clusterAddSlotsRange(i * SLOTS / count, (i + 1) * SLOTS / count - 1);
				jedis.sendCommand(Protocol.Command.CLUSTER, "MEET", HOST, this.ports.get(0).toString(),
						busPorts.get(0).toString());
			}
		}
		await("The cluster",
				() -> sum((jedis) -> field(jedis.clusterInfo(), "cluster_state").equals("ok") ? 1 : 0) == count);
	}

	/**
	 * Start a master, a replica and three Sentinels. Replication has the network delay
	 * too.
	 */
	static Nodes replicated() throws IOException {
		Nodes nodes = new Nodes(2);
		try (Jedis replica = nodes.connect(1)) {
			replica.configSet("replica-announce-port", nodes.ports.get(1).toString());
			replica.replicaof(HOST, nodes.ports.get(0));
			await("The replica", () -> field(replica.info("replication"), "master_link_status").equals("up"));
		}
		for (int i = 0; i < 3; i++) {
			nodes.startSentinel();
		}
		await("Sentinel", () -> nodes.sentinelPorts.stream().allMatch(Nodes::knowsAllServers));
		return nodes;
	}

	private void startSentinel() throws IOException {
		int port = freePort();
		Path configuration = Files.write(newDirectory().resolve("sentinel.conf"), List.of("port " + port,
				"bind " + HOST, "sentinel monitor " + MASTER + " " + HOST + " " + this.ports.get(0) + " 2"));
		this.sentinels.add(new ProcessBuilder(RedisExecProvider.defaultProvider().get().getPath(),
				configuration.toString(), "--sentinel")
			.redirectOutput(ProcessBuilder.Redirect.DISCARD)
			.start());
		this.sentinelPorts.add(port);
	}

	private static boolean knowsAllServers(int sentinelPort) {
		try (Jedis sentinel = new Jedis(HOST, sentinelPort)) {
			return sentinel.info("sentinel").contains("slaves=1,sentinels=3");
		}
		catch (JedisConnectionException ex) {
			return false;
		}
	}

	private static void await(String subject, BooleanSupplier ready) {
		long deadline = System.nanoTime() + TimeUnit.MINUTES.toNanos(1);
		while (!ready.getAsBoolean()) {
			Assert.state(System.nanoTime() - deadline < 0, subject + " was not ready within a minute");
			LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(100));
		}
	}

	private Path newDirectory() {
		try {
			Path directory = Files.createTempDirectory("redlock-benchmark");
			this.directories.add(directory);
			return directory;
		}
		catch (IOException ex) {
			throw new UncheckedIOException(ex);
		}
	}

	private int delayed(int port) {
		if (DELAY_MICROS == 0) {
			return port;
		}
		DelayProxy proxy = new DelayProxy(port, TimeUnit.MICROSECONDS.toNanos(DELAY_MICROS));
		this.proxies.add(proxy);
		return proxy.port();
	}

	static int freePort() {
		try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
			return socket.getLocalPort();
		}
		catch (IOException ex) {
			throw new UncheckedIOException(ex);
		}
	}

	/** Return the ports with which a client is configured. */
	List<Integer> ports() {
		return this.sentinelPorts.isEmpty() ? this.ports : this.sentinelPorts;
	}

	/**
	 * Start one proxy per server and return the ports of the proxies. Each proxy adds the
	 * given delay to every round trip.
	 */
	List<Integer> distantPorts(Duration delay) {
		List<DelayProxy> added = this.ports.stream().map((port) -> new DelayProxy(port, delay.toNanos())).toList();
		this.proxies.addAll(added);
		return added.stream().map(DelayProxy::port).toList();
	}

	List<Integer> tlsPorts() {
		return this.tlsPorts;
	}

	/**
	 * Return the command-line arguments that configure an application to use these
	 * servers.
	 */
	List<String> properties() {
		List<String> properties = new ArrayList<>();
		for (int i = 0; i < this.ports.size(); i++) {
			properties.add("--redlock.nodes[" + i + "].host=" + HOST);
			properties.add("--redlock.nodes[" + i + "].port=" + this.ports.get(i));
		}
		return properties;
	}

	private Jedis connect(int index) {
		return new Jedis(HOST, this.ports.get(index));
	}

	private static String field(String info, String name) {
		return info.lines()
			.filter((line) -> line.startsWith(name + ":"))
			.map((line) -> line.substring(name.length() + 1).strip())
			.findFirst()
			.orElseThrow();
	}

	String version() {
		try (Jedis jedis = connect(0)) {
			return field(jedis.info("server"), "redis_version");
		}
	}

	/**
	 * Return the number of commands executed on all servers, including commands in
	 * scripts.
	 */
	long commandsProcessed() {
		return sum((jedis) -> Long.parseLong(field(jedis.info("stats"), "total_commands_processed")));
	}

	/**
	 * Return the number of keys on all servers. The number includes the fencing counters,
	 * which do not expire during a measurement.
	 */
	long keys() {
		return sum(Jedis::dbSize);
	}

	private long sum(ToLongFunction<Jedis> query) {
		long sum = 0;
		for (int i = 0; i < this.ports.size(); i++) {
			try (Jedis jedis = connect(i)) {
				sum += query.applyAsLong(jedis);
			}
		}
		return sum;
	}

	void kill(int index) {
		signal(index, "KILL");
	}

	void freeze(int index) {
		signal(index, "STOP");
	}

	private void signal(int index, String signal) {
		try {
			String command = "kill -" + signal + " " + this.pids.get(index);
			int code = new ProcessBuilder("sh", "-c", command).start().waitFor();
			Assert.state(code == 0, () -> "'" + command + "' failed with exit code " + code);
		}
		catch (IOException ex) {
			throw new UncheckedIOException(ex);
		}
		catch (InterruptedException ex) {
			Thread.currentThread().interrupt();
			throw new IllegalStateException("Interrupted while sending a signal", ex);
		}
	}

	@Override
	public void close() {
		this.sentinels.forEach((sentinel) -> sentinel.destroyForcibly().onExit().join());
		for (int i = 0; i < this.servers.size(); i++) {
			// A frozen server would not respond to a request to stop.
			ProcessHandle.of(this.pids.get(i)).ifPresent(ProcessHandle::destroyForcibly);
			this.servers.get(i).stop();
		}
		this.proxies.forEach(DelayProxy::close);
		this.directories.forEach((directory) -> FileSystemUtils.deleteRecursively(directory.toFile()));
	}

}
