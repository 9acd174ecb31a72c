/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.redis.lettuce;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;

import io.github.redlock.internal.redis.driver.ConnectionSource;
import io.github.redlock.internal.redis.driver.NodeConnection;
import io.github.redlock.internal.redis.driver.NodeDriver;
import io.github.redlock.internal.redis.driver.SpringDataServers;
import io.github.redlock.internal.redis.driver.Topology;
import io.lettuce.core.ClientOptions;
import io.lettuce.core.SocketOptions;
import io.lettuce.core.SslOptions;
import io.lettuce.core.TimeoutOptions;
import io.lettuce.core.resource.ClientResources;
import io.lettuce.core.resource.Transports;
import org.jspecify.annotations.Nullable;

import org.springframework.boot.ssl.SslBundle;
import org.springframework.data.redis.connection.lettuce.LettuceClientConfiguration;
import org.springframework.data.redis.connection.lettuce.LettuceClientConfiguration.LettuceClientConfigurationBuilder;
import org.springframework.data.redis.connection.lettuce.LettuceConnectionFactory;

/**
 * Creates Lettuce connection factories. This class is loaded only if Lettuce is in use.
 */
public final class LettuceDriver implements NodeDriver {

	/**
	 * The client resources that all connections share. The I/O threads of these resources
	 * run only until this factory is closed.
	 */
	private final ClientResources resources = ClientResources.create();

	private final @Nullable BiConsumer<String, LettuceClientConfigurationBuilder> customizer;

	/** Create a driver with the default settings. */
	public LettuceDriver() {
		this(null);
	}

	/**
	 * Create a driver.
	 * @param customizer receives the name of a node and the builder of its client, or
	 * {@code null} for the default settings
	 */
	public LettuceDriver(@Nullable BiConsumer<String, LettuceClientConfigurationBuilder> customizer) {
		this.customizer = customizer;
		// Lettuce 7.8.0 stops the I/O threads when their last client shuts down, which
		// Netty logs as an error after each failed connection attempt. Keep a reference.
		this.resources.eventLoopGroupProvider().allocate(Transports.eventLoopGroupClass());
	}

	@Override
	public ConnectionSource create(NodeConnection node, Duration connectTimeout) {
		LettuceClientConfigurationBuilder builder = LettuceClientConfiguration.builder()
			.clientName("redlock")
			.clientResources(this.resources)
			// This timeout applies to the connection handshake. Lock commands have a
			// separate timeout.
			.commandTimeout(connectTimeout)
			.shutdownQuietPeriod(Duration.ZERO)
			.clientOptions(options(node, connectTimeout));
		if (node.sslBundle() != null) {
			builder.useSsl();
		}
		if (this.customizer != null) {
			this.customizer.accept(node.name(), builder);
		}
		// A factory for Sentinel or a Redis Cluster only supplies the settings.
		return LettuceFactorySource.dedicated((node.topology() == Topology.DIRECT)
				? DedicatedLettuceFactory.start(SpringDataServers.toSettings(node.servers()), builder)
				: new LettuceConnectionFactory(SpringDataServers.toSettings(node.servers()), builder.build()));
	}

	private static ClientOptions options(NodeConnection node, Duration connectTimeout) {
		ClientOptions.Builder options = ClientOptions.builder()
			.socketOptions(SocketOptions.builder().connectTimeout(connectTimeout).build())
			// Disable Lettuce's command timeout, because Lettuce would mistake a pause of
			// this process for an unresponsive server.
			.timeoutOptions(TimeoutOptions.create());
		Optional.ofNullable(node.sslBundle()).map(LettuceDriver::ssl).ifPresent(options::sslOptions);
		return options.build();
	}

	private static SslOptions ssl(SslBundle bundle) {
		SslOptions.Builder options = SslOptions.builder()
			.jdkSslProvider()
			.keyManager(bundle.getManagers().getKeyManagerFactory())
			.trustManager(bundle.getManagers().getTrustManagerFactory());
		Optional.ofNullable(bundle.getOptions().getCiphers()).ifPresent(options::cipherSuites);
		Optional.ofNullable(bundle.getOptions().getEnabledProtocols()).ifPresent(options::protocols);
		return options.build();
	}

	@Override
	public void close() {
		this.resources.shutdown(0, 2, TimeUnit.SECONDS).awaitUninterruptibly(2, TimeUnit.SECONDS);
	}

}
