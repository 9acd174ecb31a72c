/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.redis.driver;

import java.util.Collection;
import java.util.List;
import java.util.Objects;

import io.github.redlock.internal.redis.driver.Servers.Credentials;
import org.jspecify.annotations.Nullable;

import org.springframework.data.redis.connection.RedisClusterConfiguration;
import org.springframework.data.redis.connection.RedisConfiguration;
import org.springframework.data.redis.connection.RedisConfiguration.WithAuthentication;
import org.springframework.data.redis.connection.RedisNode;
import org.springframework.data.redis.connection.RedisPassword;
import org.springframework.data.redis.connection.RedisSentinelConfiguration;
import org.springframework.data.redis.connection.RedisStandaloneConfiguration;

/** Converts between {@link Servers} and the settings of Spring Data Redis. */
public final class SpringDataServers {

	private SpringDataServers() {
	}

	public static Servers.@Nullable Sentinel from(@Nullable RedisSentinelConfiguration settings) {
		return (settings == null) ? null
				: new Servers.Sentinel(Objects.requireNonNull(Objects.requireNonNull(settings.getMaster()).getName()),
						addresses(settings.getSentinels()),
						credentials(settings.getSentinelUsername(), settings.getSentinelPassword()),
						settings.getDatabase(), credentials(settings.getUsername(), settings.getPassword()));
	}

	public static Servers.@Nullable Cluster from(@Nullable RedisClusterConfiguration settings) {
		return (settings == null) ? null : new Servers.Cluster(addresses(settings.getClusterNodes()),
				credentials(settings.getUsername(), settings.getPassword()));
	}

	private static List<Address> addresses(Collection<RedisNode> nodes) {
		return nodes.stream()
			.map((node) -> new Address(Objects.requireNonNull(node.getHost()), Objects.requireNonNull(node.getPort())))
			.toList();
	}

	private static Credentials credentials(@Nullable String username, RedisPassword password) {
		return new Credentials(username, password.map(String::new).orElse(null));
	}

	public static RedisConfiguration toSettings(Servers servers) {
		if (servers instanceof Servers.Sentinel sentinel) {
			RedisSentinelConfiguration settings = new RedisSentinelConfiguration().master(sentinel.master());
			sentinel.sentinels().forEach((address) -> settings.sentinel(address.host(), address.port()));
			settings.setSentinelUsername(sentinel.sentinelCredentials().username());
			settings.setSentinelPassword(password(sentinel.sentinelCredentials()));
			settings.setDatabase(sentinel.database());
			return withCredentials(settings, servers);
		}
		if (servers instanceof Servers.Cluster cluster) {
			RedisClusterConfiguration settings = new RedisClusterConfiguration();
			cluster.seeds().forEach((address) -> settings.clusterNode(address.host(), address.port()));
			return withCredentials(settings, servers);
		}
		return toServerSettings((Servers.Standalone) servers);
	}

	public static RedisStandaloneConfiguration toServerSettings(Servers.Standalone server) {
		RedisStandaloneConfiguration settings = new RedisStandaloneConfiguration(server.address().host(),
				server.address().port());
		settings.setDatabase(server.database());
		return withCredentials(settings, server);
	}

	private static <T extends WithAuthentication> T withCredentials(T settings, Servers servers) {
		settings.setUsername(servers.credentials().username());
		settings.setPassword(password(servers.credentials()));
		return settings;
	}

	private static RedisPassword password(Credentials credentials) {
		String password = credentials.password();
		return (password != null) ? RedisPassword.of(password.toCharArray()) : RedisPassword.none();
	}

}
