/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.connection;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;

import io.lettuce.core.ClientOptions;
import io.lettuce.core.ClientOptions.DisconnectedBehavior;
import io.lettuce.core.SocketOptions;
import io.lettuce.core.SslOptions;
import io.lettuce.core.TimeoutOptions;
import io.lettuce.core.cluster.ClusterClientOptions;
import io.lettuce.core.cluster.ClusterTopologyRefreshOptions;
import io.lettuce.core.resource.ClientResources;
import io.lettuce.core.resource.Transports;

import org.springframework.boot.ssl.SslBundle;
import org.springframework.data.redis.connection.RedisConnectionFactory;
import org.springframework.data.redis.connection.lettuce.LettuceClientConfiguration;
import org.springframework.data.redis.connection.lettuce.LettuceClientConfiguration.LettuceClientConfigurationBuilder;
import org.springframework.data.redis.connection.lettuce.LettuceConnectionFactory;

/**
 * Creates Lettuce connection factories. This class is loaded only if Lettuce is in use.
 * <p>
 * Commands are rejected while a node is disconnected, because Lettuce would otherwise
 * send them after the caller has stopped waiting. Automatic reconnection is disabled,
 * because a restarted server must be checked before it is used again.
 * <p>
 * For Redis Cluster, commands are not rejected and automatic reconnection stays enabled.
 * Lettuce connects to cluster members on demand and, since version 7.8, would reject the
 * first command for a member because the connection is not yet open. Cluster commands are
 * therefore buffered while disconnected.
 */
public final class LettuceDriver implements NodeDriver {

	/**
	 * The interval between periodic refreshes of the cluster topology. Redirects trigger
	 * additional refreshes.
	 */
	private static final Duration TOPOLOGY_REFRESH_INTERVAL = Duration.ofSeconds(2);

	/**
	 * The client resources that all connections share. The I/O threads of these resources
	 * run only until this factory is closed.
	 */
	private final ClientResources resources = ClientResources.create();

	private final BiConsumer<String, LettuceClientConfigurationBuilder> customizer;

	/**
	 * Create a driver.
	 * @param customizer receives the name of a node and the builder of its client
	 */
	public LettuceDriver(BiConsumer<String, LettuceClientConfigurationBuilder> customizer) {
		this.customizer = customizer;
		// Lettuce stops the I/O threads when their last client shuts down, which Netty
		// logs as an error after each failed connection attempt. Keep one reference.
		this.resources.eventLoopGroupProvider().allocate(Transports.eventLoopGroupClass());
	}

	@Override
	public RedisConnectionFactory create(NodeConnection node, Duration connectTimeout, Duration readTimeout) {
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
		this.customizer.accept(node.name(), builder);
		LettuceConnectionFactory factory = new LettuceConnectionFactory(node.servers(), builder.build());
		factory.setShareNativeConnection(false);
		factory.afterPropertiesSet();
		return factory;
	}

	private static ClientOptions options(NodeConnection node, Duration connectTimeout) {
		boolean cluster = node.isCluster();
		ClientOptions.Builder options = cluster ? ClusterClientOptions.builder()
			.topologyRefreshOptions(
					ClusterTopologyRefreshOptions.builder().enablePeriodicRefresh(TOPOLOGY_REFRESH_INTERVAL).build())
				: ClientOptions.builder();
		options
			.disconnectedBehavior(cluster ? DisconnectedBehavior.ACCEPT_COMMANDS : DisconnectedBehavior.REJECT_COMMANDS)
			.autoReconnect(cluster)
			.socketOptions(SocketOptions.builder().connectTimeout(connectTimeout).build())
			// Disable Lettuce's command timeout, because Lettuce would mistake a pause of
			// this process for an unresponsive server.
			.timeoutOptions(TimeoutOptions.create());
		SslBundle bundle = node.sslBundle();
		if (bundle != null) {
			options.sslOptions(ssl(bundle));
		}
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
