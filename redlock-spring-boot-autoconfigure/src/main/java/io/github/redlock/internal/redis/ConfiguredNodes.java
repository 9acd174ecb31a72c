/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.redis;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;

import javax.net.ssl.SSLParameters;

import io.github.redlock.RedlockConfigurationException;
import io.github.redlock.internal.redis.driver.NodeConnection;
import io.github.redlock.internal.redis.driver.NodeDriver;
import io.github.redlock.internal.redis.jedis.JedisDriver;
import io.github.redlock.internal.redis.lettuce.LettuceDriver;
import io.github.redlock.internal.redis.topology.DnsCacheBypass;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import org.springframework.boot.ssl.SslBundle;
import org.springframework.data.redis.connection.RedisConnectionFactory;

/** The Redis nodes that have been configured for one client. Not thread-safe. */
public final class ConfiguredNodes {

	private static final Logger logger = LoggerFactory.getLogger(ConfiguredNodes.class);

	/** The name of this list in messages. */
	private final String property;

	private final List<Dedicated> dedicated = new ArrayList<>();

	private final List<Map.Entry<String, SharedFactory>> factories = new ArrayList<>();

	private final Supplier<NodeDriver> drivers;

	/** Create an empty list whose connections use the default driver. */
	public ConfiguredNodes(String property) {
		this(property, () -> NodeDriver.useJedis(property, null, ConfiguredNodes.class.getClassLoader())
				? new JedisDriver() : new LettuceDriver());
	}

	public ConfiguredNodes(String property, Supplier<NodeDriver> drivers) {
		this.property = property;
		this.drivers = drivers;
	}

	public void add(String url) {
		NodeConnection node = NodeConnection.of("nodes[" + size() + "]", url);
		add(node, () -> node);
	}

	/**
	 * Add a node to which the library opens its own connections.
	 * @param current supplies the settings for each new connection
	 */
	public void add(NodeConnection initial, Supplier<NodeConnection> current) {
		this.dedicated.add(new Dedicated(initial, current));
	}

	public void add(String name, RedisConnectionFactory factory) {
		this.factories.add(Map.entry(name, new SharedFactory(factory)));
	}

	public int size() {
		return this.dedicated.size() + this.factories.size();
	}

	public boolean isEmpty() {
		return size() == 0;
	}

	/**
	 * Return the addresses and the database of each node, without credentials. They are
	 * sorted, because the order of a list does not affect its locks.
	 */
	public List<String> locations() {
		return Stream
			.concat(this.dedicated.stream().map((node) -> NodeLocation.of(node.initial().servers())),
					this.factories.stream().map((node) -> node.getValue().location()))
			.sorted()
			.toList();
	}

	/**
	 * Check this list for duplicates and invalid SSL bundles, and warn about settings
	 * that tolerate fewer failures than they appear to.
	 */
	public void check() {
		if (isEmpty()) {
			throw new RedlockConfigurationException(this.property + " is empty.",
					"Add at least one Redis node. Three or five independent nodes are recommended.");
		}
		List<NodeConnection> nodes = this.dedicated.stream().map(Dedicated::initial).toList();
		checkAddresses(nodes);
		checkNames(
				Stream.concat(nodes.stream().map(NodeConnection::name), this.factories.stream().map(Map.Entry::getKey))
					.toList());
	}

	private void checkAddresses(List<NodeConnection> nodes) {
		Map<String, NodeConnection> addresses = new HashMap<>();
		for (NodeConnection node : nodes) {
			NodeConnection first = addresses.putIfAbsent(node.address(), node);
			if (first != null) {
				throw new RedlockConfigurationException(
						this.property + " contains the address " + node.host() + ":" + node.port() + " twice (nodes '"
								+ first.name() + "' and '" + node.name()
								+ "'), so one server would count twice toward the quorum.",
						"List each independent Redis server only once.");
			}
			checkSsl(node);
		}
	}

	private static void checkSsl(NodeConnection node) {
		SslBundle bundle = node.sslBundle();
		try {
			if (bundle != null) {
				bundle.createSslContext()
					.createSSLEngine()
					.setSSLParameters(new SSLParameters(bundle.getOptions().getCiphers(),
							bundle.getOptions().getEnabledProtocols()));
			}
		}
		catch (IllegalArgumentException ex) {
			throw new RedlockConfigurationException(
					"The SSL bundle of node " + node.name() + " is invalid: " + ex.getMessage() + ".",
					"Use protocols and ciphers that this JVM supports.", ex);
		}
	}

	private void checkNames(List<String> all) {
		Set<String> names = new HashSet<>();
		for (String name : all) {
			if (!names.add(name)) {
				throw new RedlockConfigurationException(this.property + " contains the name " + name + " twice.",
						"Give each node a unique name.");
			}
		}
		if (names.size() % 2 == 0) {
			logger.warn("{} has an even number of nodes ({}). Removing one node would not reduce fault tolerance."
					+ " Use an odd number of nodes.", this.property, names.size());
		}
	}

	/**
	 * Add these nodes to the given set.
	 * @param waitForReplicas the default number of replicas, or {@code null} to detect it
	 * @return the action that releases the driver after the nodes have been closed
	 */
	public Runnable connect(RedisLockNodes target, Duration connectTimeout, @Nullable Integer waitForReplicas) {
		Optional<NodeDriver> driver = this.dedicated.isEmpty() ? Optional.empty() : Optional.of(this.drivers.get());
		for (Dedicated each : this.dedicated) {
			NodeConnection node = each.initial();
			String address = node.address() + ((node.database() != 0) ? "/" + node.database() : "");
			Integer replicas = (node.waitForReplicas() != null) ? node.waitForReplicas() : waitForReplicas;
			target.add(new NodeSettings(node.name(), address, node.topology(), replicas), () -> driver.orElseThrow()
				.create(DnsCacheBypass.withCurrentAddress(each.current().get()), connectTimeout));
		}
		this.factories.forEach((each) -> target.add(each.getKey(), each.getValue(), waitForReplicas));
		return () -> driver.ifPresent(NodeDriver::close);
	}

	private record Dedicated(NodeConnection initial, Supplier<NodeConnection> current) {

	}

}
