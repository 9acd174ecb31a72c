/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.support;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;

import redis.clients.jedis.Jedis;
import redis.clients.jedis.args.ClusterResetType;

import static org.assertj.core.api.Assertions.assertThatNoException;
import static org.awaitility.Awaitility.await;

/** A master with one replica, which clients reach in one of three ways. */
public abstract class RedisDeployment implements AutoCloseable {

	private final Deque<AutoCloseable> opened = new ArrayDeque<>();

	protected RedisServer master;

	protected RedisServer replica;

	/** Return the properties of {@code redlock.nodes[0]}. */
	public abstract String[] properties();

	/** Promote the replica as an operator would, and wait until it is the master. */
	public abstract void failOver();

	/** Return the number of connections that the library has open to all servers. */
	public long connections() {
		return countConnections(this.master.connect()) + countConnections(this.replica.connect());
	}

	static long countConnections(Jedis server) {
		try (server) {
			return server.clientList().lines().filter((client) -> client.contains("name=redlock")).count();
		}
	}

	public RedisServer master() {
		return this.master;
	}

	/** Close the given resource together with this deployment. */
	public <T extends AutoCloseable> T own(T resource) {
		this.opened.push(resource);
		return resource;
	}

	@Override
	public void close() {
		this.opened.forEach((resource) -> assertThatNoException().isThrownBy(resource::close));
	}

	/** One address that leads new connections to the master, as on a managed service. */
	public static final class Endpoint extends RedisDeployment {

		private final TcpProxy address;

		public Endpoint() {
			this.master = own(new RedisServer());
			this.replica = own(new RedisReplica(this.master)).server();
			this.address = own(new TcpProxy(this.master.port()));
		}

		@Override
		public String[] properties() {
			return new String[] { "redlock.nodes[0].url=redis://127.0.0.1:" + this.address.port() };
		}

		@Override
		public void failOver() {
			RedisReplica.awaitUptime(this.replica);
			try (Jedis jedis = this.replica.connect()) {
				jedis.replicaofNoOne();
			}
			this.address.setTarget(this.replica.port());
		}

	}

	/** A master that one Sentinel manages, with Sentinel's default timeouts. */
	public static final class Sentinel extends RedisDeployment {

		private final RedisSentinel sentinel = own(new RedisSentinel());

		public Sentinel() {
			this.master = this.sentinel.first();
			this.replica = this.sentinel.second();
			try (Jedis jedis = connect()) {
				jedis.sentinelSet(RedisSentinel.MASTER,
						Map.of("down-after-milliseconds", "30000", "failover-timeout", "180000"));
			}
		}

		private Jedis connect() {
			return new Jedis("127.0.0.1", this.sentinel.port());
		}

		@Override
		public String[] properties() {
			return new String[] { "redlock.nodes[0].sentinel.master=" + RedisSentinel.MASTER,
					"redlock.nodes[0].sentinel.nodes=127.0.0.1:" + this.sentinel.port() };
		}

		@Override
		public void failOver() {
			this.sentinel.failOver();
			this.sentinel.awaitPromotion();
		}

		@Override
		public long connections() {
			return super.connections() + countConnections(connect());
		}

	}

	/** The second shard of a {@link RedisCluster}, with the default node timeout. */
	public static final class Cluster extends RedisDeployment {

		private final RedisCluster cluster = own(new RedisCluster());

		private RedisServer added;

		public Cluster() {
			this.master = this.cluster.server(1);
			this.replica = this.cluster.server(2);
			forEachServer((server) -> server.configSet("cluster-node-timeout", "15000"));
		}

		private void forEachServer(Consumer<Jedis> action) {
			for (int i = 0; i < 3; i++) {
				try (Jedis jedis = this.cluster.server(i).connect()) {
					action.accept(jedis);
				}
			}
		}

		@Override
		public String[] properties() {
			return new String[] { "redlock.nodes[0].cluster.nodes=127.0.0.1:" + this.cluster.server(0).port() };
		}

		@Override
		public void failOver() {
			try (Jedis jedis = this.replica.connect()) {
				jedis.clusterFailover();
				await().until(() -> jedis.info("replication").contains("role:master"));
			}
		}

		public void moveToOtherShard(Set<Integer> slots) {
			move(slots, this.master, this.cluster.server(0));
		}

		public void addShard(Set<Integer> slots) {
			this.added = this.cluster.addShard();
			move(slots, this.master, this.added);
		}

		/**
		 * Empty the added shard and remove it as redis-cli does, which leaves it running.
		 */
		public void removeShard(Set<Integer> slots) {
			move(slots, this.added, this.master);
			try (Jedis removed = this.added.connect()) {
				String id = removed.clusterMyId();
				forEachServer((server) -> server.clusterForget(id));
				removed.clusterReset(ClusterResetType.SOFT);
			}
		}

		private void move(Set<Integer> slots, RedisServer source, RedisServer target) {
			slots.forEach((slot) -> this.cluster.migrateSlot(slot, source, target, () -> {
			}));
		}

		@Override
		public long connections() {
			return super.connections() + countConnections(this.cluster.server(0).connect())
					+ ((this.added != null) ? countConnections(this.added.connect()) : 0);
		}

	}

}
