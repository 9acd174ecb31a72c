/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.boot.nodes;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

import io.github.redlock.RedlockConfigurationException;
import io.github.redlock.autoconfigure.RedlockConnectionDetails;
import io.github.redlock.autoconfigure.RedlockProperties;
import io.github.redlock.autoconfigure.RedlockProperties.Credentials;
import io.github.redlock.internal.boot.properties.CurrentProperties;
import io.github.redlock.internal.boot.properties.NodeCredentials;
import io.github.redlock.internal.boot.properties.NodeListSources;
import io.github.redlock.internal.redis.driver.AddressMistakes;
import io.github.redlock.internal.redis.driver.RedisUrl;
import org.jspecify.annotations.Nullable;

import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.ssl.DefaultSslBundleRegistry;
import org.springframework.boot.ssl.NoSuchSslBundleException;
import org.springframework.boot.ssl.SslBundle;
import org.springframework.boot.ssl.SslBundles;
import org.springframework.context.ApplicationContext;
import org.springframework.core.env.Environment;
import org.springframework.util.StringUtils;

/**
 * {@link RedlockConnectionDetails} backed by configuration properties. The nodes are
 * bound and validated on each call, so that changed properties and reloaded SSL bundles
 * take effect.
 */
public final class PropertiesRedlockConnectionDetails implements RedlockConnectionDetails {

	private static final int DEFAULT_SENTINEL_PORT = 26379;

	private static final Pattern HOST_WITH_PORT = Pattern.compile("[\\w.-]+:\\d{1,5}");

	private final String property;

	private final Environment environment;

	private final Function<Binder, List<RedlockProperties.Node>> configured;

	private final SslBundles sslBundles;

	public PropertiesRedlockConnectionDetails(String property, ApplicationContext context,
			Function<Binder, List<RedlockProperties.Node>> configured) {
		this.property = property;
		this.environment = context.getEnvironment();
		this.configured = configured;
		this.sslBundles = context.getBeanProvider(SslBundles.class).getIfAvailable(DefaultSslBundleRegistry::new);
		NodeListSources.check(this.environment, property);
		getNodes();
	}

	@Override
	public List<Node> getNodes() {
		Binder binder = Binder.get(this.environment);
		List<RedlockProperties.Node> configured = this.configured.apply(binder);
		Map<String, Credentials> credentials = CurrentProperties.credentials(binder);
		return IntStream.range(0, configured.size())
			.mapToObj((i) -> node(this.property + "[" + i + "]", configured.get(i), credentials))
			.toList();
	}

	private Node node(String property, RedlockProperties.Node node, Map<String, Credentials> credentials) {
		Topology topology = topology(property, node);
		RedisUrl address;
		String kind = "";
		if (topology instanceof Sentinel sentinel) {
			address = RedisUrl.of(sentinel.nodes().getFirst().host(), sentinel.nodes().getFirst().port());
			kind = sentinel.master() + "@";
		}
		else if (topology instanceof Cluster cluster) {
			address = RedisUrl.of(cluster.nodes().getFirst().host(), cluster.nodes().getFirst().port());
			kind = "cluster@";
		}
		else {
			address = address(property, node);
		}
		RedisUrl.checkPort(property, address.port());
		String name = StringUtils.hasText(node.name()) ? node.name() : kind + address.host() + ":" + address.port();
		Credentials separate = NodeCredentials.find(credentials, name);
		String username = merge(property + ".username", node.username(), address.username());
		String password = merge(property + ".password", node.password(), address.password());
		Integer database = merge(property + ".database", node.database(), address.database());
		rejectIf(database != null && database < 0, property + ".database = " + database + " is negative.",
				"Use a database index of 0 or greater.");
		Integer replicas = node.waitForReplicas();
		rejectIf(replicas != null && replicas < 0, property + ".wait-for-replicas = " + replicas + " is negative.",
				"Use zero or more, or remove the property.");
		return new Node(name, address.host(), address.port(),
				merge("redlock.credentials." + name + ".username", separate.username(), username),
				merge("redlock.credentials." + name + ".password", separate.password(), password),
				(database != null) ? database : 0, sslBundle(property, node.ssl(), address.tls()), topology, replicas);
	}

	private static Topology topology(String property, RedlockProperties.Node node) {
		RedlockProperties.Sentinel sentinel = node.sentinel();
		boolean hasMaster = StringUtils.hasText(sentinel.master());
		boolean hasSentinel = hasMaster || !sentinel.nodes().isEmpty();
		boolean hasCluster = !node.cluster().nodes().isEmpty();
		if (!hasSentinel && !hasCluster) {
			return new Server();
		}
		String kind = hasSentinel ? "sentinel" : "cluster";
		rejectIf(StringUtils.hasText(node.host()) || StringUtils.hasText(node.url()) || node.port() != null,
				property + " has both " + kind + " settings and a host, port or URL.",
				"Remove either " + property + "." + kind + " or the host, port and url.");
		if (!hasSentinel) {
			rejectIf(node.database() != null && node.database() != 0, property + ".database = " + node.database()
					+ " is invalid because Redis Cluster supports only database 0.", "Remove the property.");
			return new Cluster(addresses(property + ".cluster.nodes", node.cluster().nodes(), RedisUrl.DEFAULT_PORT));
		}
		rejectIf(hasCluster, property + " has both 'sentinel' and 'cluster' settings.",
				"Configure the Sentinel master and the cluster as separate nodes.");
		rejectIf(!hasMaster || sentinel.nodes().isEmpty(),
				property + ".sentinel." + (hasMaster ? "nodes" : "master") + " is not set.",
				"Set " + property + ".sentinel.master and " + property + ".sentinel.nodes.");
		return new Sentinel(String.valueOf(sentinel.master()),
				addresses(property + ".sentinel.nodes", sentinel.nodes(), DEFAULT_SENTINEL_PORT), sentinel.username(),
				sentinel.password());
	}

	private static List<Address> addresses(String property, List<String> texts, int defaultPort) {
		List<Address> addresses = new ArrayList<>();
		for (String text : texts) {
			RedlockProperties.Node node = RedlockProperties.Node.of(text);
			int port = (node.port() != null) ? node.port() : defaultPort;
			String entry = property + "[" + addresses.size() + "]";
			if (node.host() != null) {
				AddressMistakes.checkHost(entry, node.host(), node.port() != null);
			}
			rejectIf(!RedisUrl.isHost(node.host()) || port < 1 || port > RedisUrl.MAX_PORT,
					entry + " is not a valid address.",
					"Use the format host:port, such as redis1.example.com:" + defaultPort + ".");
			addresses.add(new Address(String.valueOf(node.host()), port));
		}
		return List.copyOf(addresses);
	}

	/**
	 * Return the address of a standalone server from either its URL or its host and port.
	 */
	private static RedisUrl address(String property, RedlockProperties.Node node) {
		boolean hasUrl = StringUtils.hasText(node.url());
		String host = Objects.toString(node.host(), "").trim();
		boolean hasHost = StringUtils.hasText(host);
		rejectIf(hasUrl && (hasHost || node.port() != null),
				property + " has both a URL and " + (hasHost ? "a host" : "a port") + ".",
				"Remove either the URL or the host and port.");
		rejectIf(!hasUrl && node.host() == null, property + " has neither a host nor a URL.", "Set " + property
				+ ".host or " + property + ".url. Spring Boot does not merge lists from different"
				+ " property sources, so use redlock.credentials.<name>.password to set a password separately.");
		if (hasUrl) {
			return RedisUrl.parse(property + ".url", String.valueOf(node.url()));
		}
		rejectIf(HOST_WITH_PORT.matcher(host).matches(), property + ".host must not include a port.",
				"Set the port in " + property + ".port.");
		AddressMistakes.checkHost(property, host, node.port() != null);
		// Do not repeat the value, because a malformed address often contains a password.
		rejectIf(!RedisUrl.isHost(host), property + " does not have a valid host name or IP address.",
				"Use host:port, or a URL such as redis://user:password@host:port. In 'host', give only the name, and"
						+ " use 'port' or 'url' for the rest. Set other options in their own properties.");
		return RedisUrl.of(host, (node.port() != null) ? node.port() : RedisUrl.DEFAULT_PORT);
	}

	/**
	 * Return a value that can be configured in two places, rejecting conflicting values.
	 * The error message omits the values, because they may be passwords.
	 */
	private static <T> @Nullable T merge(String property, @Nullable T explicit, @Nullable T other) {
		rejectIf(explicit != null && other != null && !explicit.equals(other),
				property + " conflicts with another value in the URL or properties of the same node.",
				"Set the value in only one place.");
		return (explicit != null) ? explicit : other;
	}

	private @Nullable SslBundle sslBundle(String property, RedlockProperties.Ssl ssl, boolean tlsUrl) {
		String name = StringUtils.hasText(ssl.bundle()) ? ssl.bundle() : null;
		if (Boolean.FALSE.equals(ssl.enabled())) {
			rejectIf(tlsUrl || name != null,
					property + ".ssl.enabled = false, but "
							+ (tlsUrl ? "the URL begins with rediss://" : property + ".ssl.bundle is set") + ".",
					"Remove one of the conflicting settings.");
			return null;
		}
		if (name == null) {
			return (tlsUrl || ssl.enabled() != null) ? SslBundle.systemDefault() : null;
		}
		try {
			return this.sslBundles.getBundle(name);
		}
		catch (NoSuchSslBundleException ex) {
			throw new RedlockConfigurationException(property + ".ssl.bundle = \"" + name + "\" is not defined.",
					"Define the bundle under spring.ssl.bundle, or correct the name.", ex);
		}
	}

	private static void rejectIf(boolean invalid, String description, String action) {
		if (invalid) {
			throw new RedlockConfigurationException(description, action);
		}
	}

}
