/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.connection;

import java.time.Duration;
import java.util.function.BiConsumer;

import javax.net.ssl.SSLParameters;

import io.github.redlock.internal.redis.driver.JedisDriverConnection;

import org.springframework.boot.ssl.SslBundle;
import org.springframework.data.redis.connection.RedisConnectionFactory;
import org.springframework.data.redis.connection.jedis.JedisClientConfiguration;
import org.springframework.data.redis.connection.jedis.JedisClientConfiguration.JedisClientConfigurationBuilder;

/**
 * Creates Jedis connection factories. This class is loaded only if Jedis is in use.
 */
public final class JedisDriver implements NodeDriver {

	private final BiConsumer<String, JedisClientConfigurationBuilder> customizer;

	/**
	 * Create a driver.
	 * @param customizer receives the name of a node and the builder of its client
	 */
	public JedisDriver(BiConsumer<String, JedisClientConfigurationBuilder> customizer) {
		this.customizer = customizer;
	}

	@Override
	public RedisConnectionFactory create(NodeConnection node, Duration connectTimeout) {
		// A connection uses the connect timeout as its read timeout during the handshake,
		// and switches to the shorter read timeout afterward.
		JedisClientConfigurationBuilder builder = JedisClientConfiguration.builder()
			.clientName("redlock")
			.connectTimeout(connectTimeout)
			.readTimeout(connectTimeout);
		if (node.sslBundle() != null) {
			applySsl(node.sslBundle(), builder);
		}
		this.customizer.accept(node.name(), builder);
		return JedisDriverConnection.createFactory(node.servers(), builder.build());
	}

	private static void applySsl(SslBundle bundle, JedisClientConfigurationBuilder builder) {
		SSLParameters parameters = new SSLParameters(bundle.getOptions().getCiphers(),
				bundle.getOptions().getEnabledProtocols());
		// Enable host name verification explicitly, because some Jedis versions do not
		// enable it by default.
		parameters.setEndpointIdentificationAlgorithm("HTTPS");
		builder.useSsl().sslSocketFactory(bundle.createSslContext().getSocketFactory()).sslParameters(parameters);
	}

}
