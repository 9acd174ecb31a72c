/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.autoconfigure;

import java.security.KeyStore;
import java.time.Duration;
import java.util.function.Consumer;
import java.util.function.Supplier;

import io.github.redlock.autoconfigure.RedlockConnectionDetails.Node;
import io.github.redlock.internal.boot.RedlockFactory;
import io.github.redlock.internal.boot.nodes.NodeTopology;
import io.github.redlock.internal.client.DefaultRedlockBuilder;
import io.github.redlock.internal.core.quorum.CommandTimeout;
import io.github.redlock.internal.redis.NodeSettings;
import io.github.redlock.internal.redis.RedisLockNodes;
import io.github.redlock.internal.redis.ServerPolicy;
import io.github.redlock.internal.redis.driver.ConnectionSource;
import io.github.redlock.internal.redis.driver.NodeConnection;
import io.github.redlock.internal.redis.driver.Topology;
import io.github.redlock.internal.redis.jedis.JedisDriver;
import io.github.redlock.support.TlsServers;

import org.springframework.boot.ssl.SslBundle;
import org.springframework.boot.ssl.SslStoreBundle;
import org.springframework.context.ApplicationContext;
import org.springframework.data.redis.connection.RedisStandaloneConfiguration;
import org.springframework.data.redis.connection.jedis.JedisClientConfiguration;
import org.springframework.data.redis.connection.jedis.JedisConnectionFactory;

/**
 * Creates Jedis connection sources for local servers, as the auto-configuration does.
 */
public final class TestConnections {

	public static final ServerPolicy DEFAULT_POLICY = new ServerPolicy(null, Duration.ofSeconds(30), false);

	private TestConnections() {
	}

	public static Supplier<ConnectionSource> to(int port) {
		return to(port, null, null, 0, null);
	}

	public static Supplier<ConnectionSource> to(int port, String username, String password, int database,
			SslBundle ssl) {
		NodeConnection node = NodeTopology.of(new Node("test", "127.0.0.1", port, username, password, database, ssl));
		return () -> new JedisDriver().create(node, Duration.ofSeconds(1));
	}

	/** Create a started factory whose connections expose their sockets. */
	public static JedisConnectionFactory factory(RedisStandaloneConfiguration server, JedisClientConfiguration client) {
		JedisConnectionFactory factory = new JedisConnectionFactory(server, client);
		factory.setUseUnifiedJedis(false);
		factory.afterPropertiesSet();
		return factory;
	}

	public static JedisConnectionFactory factory(int port) {
		return factory(new RedisStandaloneConfiguration("127.0.0.1", port),
				JedisClientConfiguration.defaultConfiguration());
	}

	public static SslBundle trustBundle(KeyStore server) throws Exception {
		return SslBundle.of(SslStoreBundle.of(null, null, TlsServers.trustStore(server)));
	}

	/** Return a customizer for settings that the public builder does not offer. */
	public static RedlockBuilderCustomizer internal(Consumer<DefaultRedlockBuilder> customizer) {
		return (set, builder) -> customizer.accept((DefaultRedlockBuilder) builder);
	}

	/** Return the Redis nodes of the primary node set. */
	public static RedisLockNodes nodes(ApplicationContext context) {
		return context.getBean(RedlockFactory.class).sets().get(0).nodes();
	}

	/** Create an empty set of nodes with the default timeouts for three nodes. */
	public static RedisLockNodes nodes(String keyPrefix) {
		return nodes(keyPrefix, DEFAULT_POLICY);
	}

	public static RedisLockNodes nodes(String keyPrefix, Duration restartQuarantine) {
		return nodes(keyPrefix, new ServerPolicy(restartQuarantine, restartQuarantine, false));
	}

	private static RedisLockNodes nodes(String keyPrefix, ServerPolicy policy) {
		return new RedisLockNodes(keyPrefix, policy, Duration.ofSeconds(1), CommandTimeout.of(null, 3).readTimeout(),
				Duration.ofSeconds(1));
	}

	/** Return the default settings of a standalone node. */
	public static NodeSettings named(String name) {
		return new NodeSettings(name, name, Topology.DIRECT, null);
	}

}
