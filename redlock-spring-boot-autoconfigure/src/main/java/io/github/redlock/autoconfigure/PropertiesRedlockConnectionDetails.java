package io.github.redlock.autoconfigure;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.IntStream;

import org.jspecify.annotations.Nullable;

import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.ssl.DefaultSslBundleRegistry;
import org.springframework.boot.ssl.NoSuchSslBundleException;
import org.springframework.boot.ssl.SslBundle;
import org.springframework.boot.ssl.SslBundles;
import org.springframework.core.env.Environment;
import org.springframework.util.StringUtils;

import io.github.redlock.RedlockConfigurationException;
import io.github.redlock.autoconfigure.RedlockProperties.Credentials;

/**
 * The nodes as the properties have them, each checked on its own. They are read anew
 * whenever somebody asks: a property may have changed, or an SSL bundle been reloaded.
 */
final class PropertiesRedlockConnectionDetails implements RedlockConnectionDetails {

	private static final int DEFAULT_SENTINEL_PORT = 26379;

	private static final int MAX_PORT = 65535;

	private final String property;

	private final Environment environment;

	private final Function<Binder, List<RedlockProperties.Node>> configured;

	private final SslBundles sslBundles;

	/**
	 * Create the details, and check them.
	 * @param property where the nodes are listed
	 * @param environment has the properties as they are at the moment
	 * @param configured reads what is listed there
	 * @param sslBundles the bundles, where there are any
	 */
	PropertiesRedlockConnectionDetails(String property, Environment environment,
			Function<Binder, List<RedlockProperties.Node>> configured, ObjectProvider<SslBundles> sslBundles) {
		this.property = property;
		this.environment = environment;
		this.configured = configured;
		this.sslBundles = sslBundles.getIfAvailable(DefaultSslBundleRegistry::new);
		NodeListSources.check(environment, property);
		getNodes();
	}

	@Override
	public List<Node> getNodes() {
		Binder binder = Binder.get(this.environment);
		List<RedlockProperties.Node> configured = this.configured.apply(binder);
		Map<String, Credentials> credentials = RedlockProperties.currentCredentials(binder);
		return IntStream.range(0, configured.size())
			.mapToObj((i) -> node(this.property + "[" + i + "]", configured.get(i), credentials, this.sslBundles))
			.toList();
	}

	/** Validate and convert a node that is specified only by a URL. */
	static Node node(String label, String url) {
		return node(label, RedlockProperties.Node.at(null, null, url), Map.of(), new DefaultSslBundleRegistry());
	}

	private static Node node(String property, RedlockProperties.Node node, Map<String, Credentials> credentials,
			SslBundles bundles) {
		Topology topology = topology(property, node);
		RedisUrl address;
		String kind = "";
		if (topology instanceof Sentinel sentinel) {
			address = RedisUrl.of(sentinel.nodes().get(0));
			kind = sentinel.master() + "@";
		}
		else if (topology instanceof Cluster cluster) {
			address = RedisUrl.of(cluster.nodes().get(0));
			kind = "cluster@";
		}
		else {
			address = address(property, node);
		}
		refuse(address.port() < 1 || address.port() > MAX_PORT,
				property + ".port = " + address.port() + " is not a port.", "Use a number from 1 to 65535.");
		String name = StringUtils.hasText(node.name()) ? node.name() : kind + address.host() + ":" + address.port();
		Credentials apart = NodeCredentials.find(credentials, name);
		String username = one(property + ".username", node.username(), address.username());
		String password = one(property + ".password", node.password(), address.password());
		Integer database = one(property + ".database", node.database(), address.database());
		refuse(database != null && database < 0, property + ".database = " + database + " is negative.",
				"Use 0 or more.");
		return new Node(name, address.host(), address.port(),
				one("redlock.credentials." + name + ".username", apart.username(), username),
				one("redlock.credentials." + name + ".password", apart.password(), password),
				(database != null) ? database : 0, sslBundle(property, node.ssl(), address.tls(), bundles), topology);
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
		refuse(StringUtils.hasText(node.host()) || StringUtils.hasText(node.url()) || node.port() != null,
				property + " has a " + kind + " and also an address of its own.",
				"Keep either " + property + "." + kind + " or the host or url.");
		if (!hasSentinel) {
			refuse(node.database() != null && node.database() != 0,
					property + ".database = " + node.database() + ", but a Redis Cluster has database 0 only.",
					"Leave it out.");
			return new Cluster(addresses(property + ".cluster.nodes", node.cluster().nodes(), RedisUrl.DEFAULT_PORT));
		}
		refuse(hasCluster, property + " has both a sentinel and a cluster.",
				"Keep one of them, and give the other an entry of its own.");
		refuse(!hasMaster || sentinel.nodes().isEmpty(),
				property + ".sentinel has no " + (hasMaster ? "nodes." : "name of a master."),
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
			refuse(!StringUtils.hasText(node.host()) || port < 1 || port > MAX_PORT,
					property + "[" + addresses.size() + "] is no address.",
					"Write host:port, such as redis1.example.com:" + defaultPort + ".");
			addresses.add(new Address(String.valueOf(node.host()), port));
		}
		return List.copyOf(addresses);
	}

	/**
	 * Where a single server is, which its URL or its host says.
	 */
	private static RedisUrl address(String property, RedlockProperties.Node node) {
		boolean hasUrl = StringUtils.hasText(node.url());
		boolean hasHost = StringUtils.hasText(node.host());
		refuse(hasUrl && (hasHost || node.port() != null),
				property + " has a url and also " + (hasHost ? "a host" : "a port") + ".",
				"Keep either " + property + ".url or " + property + ".host and .port.");
		refuse(!hasUrl && !hasHost, property + " has neither a host nor a url.",
				"Set " + property + ".host, or " + property
						+ ".url. Lists of several property sources are not merged: to give a secret apart, set"
						+ " redlock.credentials.<name of the node>.password.");
		if (hasUrl) {
			return RedisUrl.parse(property + ".url", String.valueOf(node.url()));
		}
		String host = String.valueOf(node.host()).trim();
		String[] parts = host.split(":", -1);
		refuse(parts.length == 2, property + ".host = " + host + " has a port in it.", "Set " + property + ".host="
				+ parts[0] + " and " + property + ".port=" + parts[parts.length - 1] + ".");
		return RedisUrl.of(new Address(host, (node.port() != null) ? node.port() : RedisUrl.DEFAULT_PORT));
	}

	/**
	 * A value that may come from a property of its own or from the URL, but not from both
	 * with different results. The values are not shown: one of them is the password.
	 */
	private static <T> @Nullable T one(String property, @Nullable T own, @Nullable T other) {
		refuse(own != null && other != null && !own.equals(other),
				property + " and the url or the entry of the same node say different things.", "Keep one of them.");
		return (own != null) ? own : other;
	}

	private static @Nullable SslBundle sslBundle(String property, RedlockProperties.Ssl ssl, boolean tlsUrl,
			SslBundles bundles) {
		String name = StringUtils.hasText(ssl.bundle()) ? ssl.bundle() : null;
		if (Boolean.FALSE.equals(ssl.enabled())) {
			refuse(tlsUrl || name != null,
					property + ".ssl.enabled = false, but "
							+ (tlsUrl ? "the url begins with rediss://" : property + ".ssl.bundle is set") + ".",
					"Remove one of them.");
			return null;
		}
		if (name == null) {
			return (tlsUrl || ssl.enabled() != null) ? SslBundle.systemDefault() : null;
		}
		try {
			return bundles.getBundle(name);
		}
		catch (NoSuchSslBundleException ex) {
			throw new RedlockConfigurationException(property + ".ssl.bundle = \"" + name + "\" is not defined.",
					"Define it under spring.ssl.bundle, or correct the name.", ex);
		}
	}

	private static void refuse(boolean wrong, String description, String action) {
		if (wrong) {
			throw new RedlockConfigurationException(description, action);
		}
	}

}
