/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.support;

import java.util.Comparator;
import java.util.List;
import java.util.stream.IntStream;

import redis.clients.jedis.Jedis;
import redis.clients.jedis.params.SetParams;

/** A group of independent Redis servers that are started and stopped together. */
public final class RedisServers implements AutoCloseable {

	private final List<RedisServer> servers;

	/**
	 * Start the given number of servers, each with the same additional arguments.
	 */
	public RedisServers(int size, String... arguments) {
		this.servers = IntStream.range(0, size)
			.mapToObj((i) -> new RedisServer(arguments))
			.sorted(Comparator.comparing(RedisServers::runId))
			.toList();
	}

	private static String runId(RedisServer server) {
		try (Jedis jedis = server.connect()) {
			return jedis.info("server").lines().filter((line) -> line.startsWith("run_id:")).findFirst().orElseThrow();
		}
	}

	public RedisServer server(int index) {
		return this.servers.get(index);
	}

	public List<RedisServer> servers() {
		return this.servers;
	}

	/**
	 * Return the {@code redlock.nodes[i].host} and {@code redlock.nodes[i].port}
	 * properties for all servers.
	 */
	public String[] properties() {
		return IntStream.range(0, this.servers.size())
			.boxed()
			.flatMap((i) -> java.util.stream.Stream.of("redlock.nodes[" + i + "].host=127.0.0.1",
					"redlock.nodes[" + i + "].port=" + server(i).port()))
			.toArray(String[]::new);
	}

	/** Count the servers on which the key exists. */
	public long holding(String key) {
		return this.servers.stream().filter((server) -> {
			try (Jedis jedis = server.connect()) {
				return jedis.exists(key);
			}
		}).count();
	}

	/** Set the key on every server on behalf of another client. */
	public void holdAll(String key, String value, long millis) {
		for (RedisServer server : this.servers) {
			try (Jedis jedis = server.connect()) {
				jedis.set(key, value, SetParams.setParams().px(millis));
			}
		}
	}

	/** Delete all keys on every server. Cached scripts are kept. */
	public void flushAll() {
		for (RedisServer server : this.servers) {
			try (Jedis jedis = server.connect()) {
				jedis.flushAll();
			}
		}
	}

	@Override
	public void close() {
		this.servers.forEach(RedisServer::close);
	}

}
