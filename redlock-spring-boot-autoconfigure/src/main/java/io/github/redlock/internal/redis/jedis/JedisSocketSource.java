/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.redis.jedis;

import java.time.Duration;
import java.util.Objects;
import java.util.function.Consumer;

import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocketFactory;

import io.github.redlock.internal.redis.driver.ConnectionSource;
import io.github.redlock.internal.redis.driver.DriverConnection;
import io.github.redlock.internal.redis.driver.Purpose;
import io.github.redlock.internal.redis.driver.ServerName;
import io.github.redlock.internal.redis.driver.Servers;
import io.github.redlock.internal.redis.script.NodeErrors;
import org.jspecify.annotations.Nullable;
import redis.clients.jedis.ClientSetInfoConfig;
import redis.clients.jedis.DefaultJedisClientConfig;
import redis.clients.jedis.HostAndPort;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.JedisClientConfig;

import org.springframework.boot.ssl.SslBundle;
import org.springframework.util.StringUtils;

/**
 * Opens plain Jedis sockets. Unlike Spring Data's Jedis factory, this needs neither
 * commons-pool2 nor a JSON library, so the starter can leave those out.
 */
final class JedisSocketSource extends ConnectionSource {

	private final Servers servers;

	private final @Nullable SslBundle sslBundle;

	private final @Nullable ServerName name;

	private final Duration connectTimeout;

	private final Consumer<DefaultJedisClientConfig.Builder> customizer;

	/**
	 * Create a source.
	 * @param connectTimeout the timeout for opening a socket, and for the handshake
	 * @param customizer receives the settings of each connection
	 */
	JedisSocketSource(Servers servers, @Nullable SslBundle sslBundle, Duration connectTimeout,
			Consumer<DefaultJedisClientConfig.Builder> customizer) {
		this(servers, sslBundle, null, connectTimeout, customizer);
	}

	private JedisSocketSource(Servers servers, @Nullable SslBundle sslBundle, @Nullable ServerName name,
			Duration connectTimeout, Consumer<DefaultJedisClientConfig.Builder> customizer) {
		this.servers = servers;
		this.sslBundle = sslBundle;
		this.name = name;
		this.connectTimeout = connectTimeout;
		this.customizer = customizer;
	}

	@Override
	public Servers.@Nullable Sentinel sentinels() {
		return (this.servers instanceof Servers.Sentinel sentinels) ? sentinels : null;
	}

	@Override
	public Servers.@Nullable Cluster cluster() {
		return (this.servers instanceof Servers.Cluster cluster) ? cluster : null;
	}

	@Override
	public boolean usesTls() {
		return this.sslBundle != null;
	}

	@Override
	public DriverConnection open(String node, Purpose purpose, Duration readTimeout) {
		Servers.Standalone server = (Servers.Standalone) this.servers;
		DefaultJedisClientConfig.Builder config = DefaultJedisClientConfig.builder()
			.from(new Tls(this.sslBundle, this.name))
			.credentialsProvider(null)
			.autoNegotiateProtocol(false)
			.user(StringUtils.hasText(server.credentials().username()) ? server.credentials().username() : null)
			.password(server.credentials().password())
			.database(server.database())
			// Jedis would discard the error of a full server as the reply to SETINFO.
			.clientSetInfoConfig(ClientSetInfoConfig.DISABLED)
			.timeoutMillis(Math.toIntExact(this.connectTimeout.toMillis()));
		this.customizer.accept(config);
		Jedis jedis = connect(new HostAndPort(server.address().host(), server.address().port()), config.build());
		JedisDriverConnection connection = new JedisDriverConnection(node, jedis, this::release);
		if (purpose == Purpose.SCRIPTS) {
			connection.setReadTimeout(readTimeout);
		}
		return connection;
	}

	/**
	 * Connect, and name the connection. Jedis ignores the replies to its own
	 * {@code CLIENT} commands, which would hide why a server refuses the connection.
	 */
	private static Jedis connect(HostAndPort address, JedisClientConfig config) {
		Jedis jedis = new Jedis(address, config);
		try {
			jedis.clientSetname(Objects.requireNonNullElse(config.getClientName(), "redlock"));
		}
		catch (RuntimeException ex) {
			if (!NodeErrors.mayBeUnsupported(ex)) {
				jedis.close();
				throw ex;
			}
		}
		return jedis;
	}

	@Override
	public ConnectionSource forServer(Servers.Standalone server, @Nullable ServerName name, Purpose purpose,
			Duration connectTimeout) {
		return new JedisSocketSource(server, this.sslBundle, name, connectTimeout, this.customizer);
	}

	/**
	 * The TLS settings of a bundle. Jedis has deprecated socket factories, but their
	 * replacement, {@code SslOptions}, accepts no SSL context.
	 */
	private record Tls(@Nullable SslBundle bundle, @Nullable ServerName name) implements JedisClientConfig {

		@Override
		public boolean isSsl() {
			return this.bundle != null;
		}

		@Override
		@Deprecated
		public @Nullable SSLSocketFactory getSslSocketFactory() {
			return (this.bundle != null) ? this.bundle.createSslContext().getSocketFactory() : null;
		}

		@Override
		@Deprecated
		public @Nullable SSLParameters getSslParameters() {
			if (this.bundle == null) {
				return null;
			}
			SSLParameters parameters = new SSLParameters(this.bundle.getOptions().getCiphers(),
					this.bundle.getOptions().getEnabledProtocols());
			// Jedis verifies the host name by default only if it gets no parameters.
			parameters.setEndpointIdentificationAlgorithm("HTTPS");
			return (this.name != null) ? this.name.addTo(parameters) : parameters;
		}

	}

}
