/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.redis.driver;

import java.util.Locale;
import java.util.Objects;
import java.util.Set;

import io.github.redlock.RedlockConfigurationException;
import io.github.redlock.internal.redis.driver.Servers.Credentials;
import org.jspecify.annotations.Nullable;

import org.springframework.boot.ssl.SslBundle;

/**
 * The settings with which the library connects to one node.
 *
 * @param name the unique name of the node
 * @param host the host of the server, or of the first Sentinel server or cluster seed
 * @param port the port of that server
 * @param servers the topology, the credentials and the database
 * @param sslBundle the SSL bundle, or {@code null} to connect without TLS
 * @param waitForReplicas the number of replicas that must acknowledge a lock, or
 * {@code null} for the default
 */
public record NodeConnection(String name, String host, int port, Servers servers, @Nullable SslBundle sslBundle,
		@Nullable Integer waitForReplicas) {

	private static final Set<String> LOOPBACK_HOSTS = Set.of("localhost", "127.0.0.1", "::1", "0:0:0:0:0:0:0:1");

	/**
	 * Create the settings of a standalone server from its URL.
	 * @param label the name of the URL in messages
	 * @throws RedlockConfigurationException if the URL is invalid
	 */
	public static NodeConnection of(String label, String text) {
		RedisUrl url = RedisUrl.parse(label + ".url", text);
		RedisUrl.checkPort(label, url.port());
		Servers server = new Servers.Standalone(new Address(url.host(), url.port()),
				Objects.requireNonNullElse(url.database(), 0), Credentials.of(url.username(), url.password()));
		return new NodeConnection(url.host() + ":" + url.port(), url.host(), url.port(), server,
				url.tls() ? SslBundle.systemDefault() : null, null);
	}

	public Topology topology() {
		return (this.servers instanceof Servers.Cluster) ? Topology.CLUSTER
				: (this.servers instanceof Servers.Sentinel) ? Topology.SENTINEL : Topology.DIRECT;
	}

	public int database() {
		return this.servers.database();
	}

	/**
	 * Return a normalized address for detecting duplicates. Loopback addresses are
	 * treated as equal. Other host names are not resolved, so that startup does not
	 * depend on DNS. The master name is included for a Sentinel node, because the same
	 * Sentinel address can serve several masters.
	 */
	public String address() {
		String master = (this.servers instanceof Servers.Sentinel sentinel) ? sentinel.master() + "@" : "";
		String lowerCase = this.host.toLowerCase(Locale.ROOT);
		return master + (LOOPBACK_HOSTS.contains(lowerCase) ? "localhost" : lowerCase) + ":" + this.port;
	}

	/** Return a description that omits the password. */
	@Override
	public String toString() {
		return "NodeConnection[name=" + this.name + ", host=" + this.host + ", port=" + this.port + "]";
	}

}
