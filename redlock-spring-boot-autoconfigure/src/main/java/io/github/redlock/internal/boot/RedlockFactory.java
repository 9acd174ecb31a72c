/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.boot;

import java.time.Duration;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;
import java.util.stream.Stream;

import io.github.redlock.Redlock;
import io.github.redlock.RedlockConfigurationException;
import io.github.redlock.RedlockListener;
import io.github.redlock.autoconfigure.RedlockBuilderCustomizer;
import io.github.redlock.autoconfigure.RedlockConnectionDetails;
import io.github.redlock.autoconfigure.RedlockJedisClientCustomizer;
import io.github.redlock.autoconfigure.RedlockLettuceClientCustomizer;
import io.github.redlock.autoconfigure.RedlockProperties;
import io.github.redlock.autoconfigure.RedlockProperties.ClientType;
import io.github.redlock.autoconfigure.RedlockProperties.Fencing.Jdbc;
import io.github.redlock.autoconfigure.RedlockProperties.NodeSet;
import io.github.redlock.internal.boot.nodes.CurrentNodeSettings;
import io.github.redlock.internal.boot.nodes.NodeTopology;
import io.github.redlock.internal.boot.nodes.PropertiesRedlockConnectionDetails;
import io.github.redlock.internal.boot.nodes.ServiceConnectionDetails;
import io.github.redlock.internal.boot.properties.CurrentProperties;
import io.github.redlock.internal.boot.properties.FencingMode;
import io.github.redlock.internal.boot.properties.RedlockPropertyMapper;
import io.github.redlock.internal.client.DefaultRedlock;
import io.github.redlock.internal.client.DefaultRedlockBuilder;
import io.github.redlock.internal.client.Proxies;
import io.github.redlock.internal.client.RedlockSet;
import io.github.redlock.internal.client.memory.InMemoryNodes;
import io.github.redlock.internal.core.event.RedlockObserver;
import io.github.redlock.internal.redis.ConfiguredNodes;
import io.github.redlock.internal.redis.driver.NodeDriver;
import io.github.redlock.internal.redis.jedis.JedisDriver;
import io.github.redlock.internal.redis.lettuce.LettuceDriver;
import io.micrometer.observation.ObservationRegistry;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.context.LifecycleProperties;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.context.ApplicationContext;
import org.springframework.data.redis.connection.RedisConnectionFactory;
import org.springframework.util.ClassUtils;
import org.springframework.util.function.SingletonSupplier;

/**
 * Creates the {@link Redlock} of each node set from the properties.
 */
public final class RedlockFactory {

	/** The name of this bean. */
	public static final String NAME = "redlockFactory";

	/**
	 * The name of the primary node set, whose nodes are listed in {@code redlock.nodes}.
	 */
	static final String PRIMARY = DefaultRedlockBuilder.DEFAULT_NAME;

	private static final Logger logger = LoggerFactory.getLogger(RedlockFactory.class);

	/**
	 * The maximum time to wait at startup for the initial connections.
	 */
	private static final Duration INITIAL_CONNECT_WAIT = Duration.ofMillis(300);

	private final List<RedlockSet> sets = new CopyOnWriteArrayList<>();

	private final List<RedlockEventPublisher> publishers = new CopyOnWriteArrayList<>();

	private final RedlockProperties properties;

	private final ApplicationContext context;

	private final @Nullable InMemoryNodes inMemoryNodes;

	private volatile boolean started;

	private volatile boolean electionsDeferred = true;

	public RedlockFactory(RedlockProperties properties, ApplicationContext context) {
		this.properties = properties;
		this.context = context;
		this.inMemoryNodes = context.getBeanProvider(InMemoryNodes.class).getIfAvailable();
	}

	/** Return the node sets created so far, starting with the primary set. */
	public List<RedlockSet> sets() {
		return List.copyOf(this.sets);
	}

	/**
	 * Return the clients by the name of their node set, in the order of {@link #sets()}.
	 */
	public Map<String, Redlock> clients() {
		Map<String, Redlock> clients = new LinkedHashMap<>();
		this.sets.forEach((set) -> clients.put(set.name(), set.redlock()));
		return clients;
	}

	/**
	 * Return the auto-configured and user-defined clients, unwrapping any proxies.
	 */
	Collection<DefaultRedlock> allClients() {
		Set<DefaultRedlock> clients = new LinkedHashSet<>();
		this.sets.forEach((set) -> clients.add(set.redlock()));
		for (Redlock bean : this.context.getBeansOfType(Redlock.class, true, false).values()) {
			Proxies.findSingletonClient(bean).ifPresent(clients::add);
		}
		return clients;
	}

	/** Set whether elections that are started from now on wait until they are resumed. */
	void deferElections(boolean deferred) {
		this.electionsDeferred = deferred;
	}

	/**
	 * Connect to the nodes, check their lists, verify that their servers are distinct and
	 * safe, and then start publishing events. This method is called after all singletons
	 * and application listeners exist, so it does not hold the lock of the bean factory.
	 */
	void start() {
		this.sets.forEach((set) -> set.redlock().awaitStartup());
		this.sets.forEach((set) -> set.checkServers(INITIAL_CONNECT_WAIT));
		if (!this.started) {
			this.sets.forEach(RedlockSet::checkSafety);
		}
		this.started = true;
		this.publishers.forEach(RedlockEventPublisher::flush);
	}

	/** Create the client for {@code redlock.nodes}. */
	public DefaultRedlock createPrimary() {
		ConfiguredNodes nodes = nodes(PRIMARY, "redlock.nodes",
				() -> ServiceConnectionDetails.join(this.context.getBeanProvider(RedlockConnectionDetails.class)));
		DefaultRedlockBuilder builder = builder(null, nodes);
		if (!nodes.isEmpty() || this.inMemoryNodes != null) {
			return create(builder, nodes, "");
		}
		if (!ClassUtils.isPresent(NodeDriver.SPRING_DATA, this.context.getClassLoader())) {
			throw noNodes("no Spring Data Redis");
		}
		ObjectProvider<RedisConnectionFactory> factories = this.context.getBeanProvider(RedisConnectionFactory.class);
		RedisConnectionFactory shared = factories.getIfUnique();
		if (shared == null) {
			throw noNodes(factories.iterator().hasNext() ? "several Redis connections, none of them primary"
					: "no Redis connection");
		}
		DefaultRedlock redlock = create(builder.node("spring.data.redis", shared), nodes,
				". redlock.nodes is empty, so the only node is the application's Redis connection");
		this.context.getBean(SharedConnectionLifecycle.class).beforeStopOf(shared, redlock::prepareForDisconnection);
		return redlock;
	}

	/** Create the client for an entry of {@code redlock.sets}. */
	DefaultRedlock createSet(String name) {
		String property = "redlock.sets." + name + ".nodes";
		NodeSet empty = new NodeSet(List.of(), null);
		ConfiguredNodes nodes = nodes(name, property, () -> new PropertiesRedlockConnectionDetails(property,
				this.context, (binder) -> CurrentProperties.sets(binder).getOrDefault(name, empty).nodes()));
		return create(builder(name, nodes), nodes, "");
	}

	/** List the Redis nodes. Their settings are read again for each connection. */
	private ConfiguredNodes nodes(String set, String property, Supplier<RedlockConnectionDetails> source) {
		ConfiguredNodes nodes = new ConfiguredNodes(property, () -> driver(set, property));
		if (this.inMemoryNodes == null) {
			RedlockConnectionDetails details = source.get();
			List<RedlockConnectionDetails.Node> initial = details.getNodes();
			CurrentNodeSettings current = new CurrentNodeSettings(property, details, initial);
			initial
				.forEach((node) -> nodes.add(NodeTopology.of(node), () -> NodeTopology.of(current.get(node.name()))));
		}
		return nodes;
	}

	/**
	 * Create the driver. The customizers are looked up in advance, because they are
	 * called on I/O threads, which cannot safely look up beans while the context starts
	 * or closes.
	 */
	private NodeDriver driver(String set, String property) {
		ClientType type = this.properties.clientType();
		if (NodeDriver.useJedis(property, (type != null) ? type == ClientType.JEDIS : null,
				this.context.getClassLoader())) {
			return JedisDrivers.create(set, beans(RedlockJedisClientCustomizer.class).toList());
		}
		return LettuceDrivers.create(set, beans(RedlockLettuceClientCustomizer.class).toList());
	}

	/**
	 * Create a client.
	 * @param remark the end of the message that says where the client locks
	 */
	private DefaultRedlock create(DefaultRedlockBuilder builder, ConfiguredNodes nodes, String remark) {
		if (this.inMemoryNodes != null) {
			builder.nodes(this.inMemoryNodes.newNodes());
		}
		RedlockSet set = builder.create();
		logLocation(builder, nodes, remark);
		if (this.started) {
			// This is a lazy bean, for which no later step of the startup would wait.
			set.redlock().awaitStartup();
			set.checkServers(INITIAL_CONNECT_WAIT);
			set.checkSafety();
		}
		if (this.inMemoryNodes != null) {
			this.inMemoryNodes.register(set.redlock());
		}
		this.sets.add(set.name().equals(PRIMARY) ? 0 : this.sets.size(), set);
		return set.redlock();
	}

	/**
	 * Log the settings in which all instances must agree. The values come from the
	 * builder, because a customizer can have changed them.
	 */
	private void logLocation(DefaultRedlockBuilder builder, ConfiguredNodes nodes, String remark) {
		Jdbc table = this.properties.fencing().jdbc();
		String fencing = switch (FencingMode.of(table.enabled())) {
			case AUTOMATIC -> "automatic (" + table.tableName() + ")";
			case REQUIRED -> "enabled (" + table.tableName() + ")";
			case DISABLED -> "disabled";
		};
		logger.info("The node set '{}' locks {} with the key prefix '{}', and the fencing table is {}{}",
				builder.name(), (this.inMemoryNodes != null) ? "in memory" : "on " + nodes.locations(),
				builder.keyPrefix(), fencing, remark);
	}

	private static RedlockConfigurationException noNodes(String problem) {
		return new RedlockConfigurationException(
				"No Redis node is configured: redlock.nodes is empty, and the application has " + problem + ".",
				"""
						List the nodes. Three or five independent nodes are recommended:
						    redlock:
						      nodes:
						        - host: redis1.example.com
						        - host: redis2.example.com
						          port: 6380
						        - url: rediss://user:password@redis3.example.com:6379
						Alternatively, configure spring.data.redis.* (requires spring-boot-starter-data-redis) or, if there
						are several connections, mark one RedisConnectionFactory as @Primary. In tests, you can set
						redlock.mode=in-memory.""");
	}

	private DefaultRedlockBuilder builder(@Nullable String set, ConfiguredNodes nodes) {
		String name = Objects.requireNonNullElse(set, PRIMARY);
		DefaultRedlockBuilder builder = new DefaultRedlockBuilder(nodes).name(name)
			.closeTimeout((this.inMemoryNodes != null) ? Duration.ZERO : closeTimeout())
			.observations(SingletonSupplier.of(this::observations))
			.deferElections(() -> this.electionsDeferred);
		new RedlockPropertyMapper(this.properties, this.context.getEnvironment()).applyTo(builder, set);
		beans(RedlockObserver.class).forEach(builder::observer);
		beans(RedlockListener.class).forEach(builder::listener);
		var publisher = new RedlockEventPublisher(this.context, this.properties.lockEvents(), () -> this.started);
		this.publishers.add(publisher);
		builder.listener(publisher);
		beans(RedlockBuilderCustomizer.class).forEach((customizer) -> customizer.customize(name, builder));
		if (!builder.name().equals(name)) {
			throw new RedlockConfigurationException(
					"A RedlockBuilderCustomizer renamed the node set '" + name + "' to '" + builder.name() + "'.",
					"Remove the call to name(). To add a named node set, use redlock.sets.");
		}
		return builder;
	}

	private <T> Stream<T> beans(Class<T> type) {
		return this.context.getBeanProvider(type).orderedStream();
	}

	/**
	 * Return how long {@link Redlock#close()} waits for held locks to be released. This
	 * wait is needed in addition to Spring's shutdown phases, because executors interrupt
	 * their tasks only after those phases have timed out. The interrupted tasks then need
	 * time to release their locks.
	 */
	private Duration closeTimeout() {
		return Collections.min(List.of(DefaultRedlockBuilder.DEFAULT_CLOSE_TIMEOUT, shutdownPhaseTimeout()));
	}

	Duration shutdownPhaseTimeout() {
		return Binder.get(this.context.getEnvironment())
			.bind("spring.lifecycle.timeout-per-shutdown-phase", Duration.class)
			.orElseGet(() -> new LifecycleProperties().getTimeoutPerShutdownPhase())
			.abs();
	}

	/**
	 * Look up the {@link ObservationRegistry}. The lookup is deferred until the registry
	 * is first used, because the registry may depend on many other beans.
	 */
	private ObservationRegistry observations() {
		return this.context.getBeanProvider(ObservationRegistry.class).getIfAvailable(() -> ObservationRegistry.NOOP);
	}

	/**
	 * Keeps Jedis types out of this bean's methods, which Spring inspects even without
	 * Jedis.
	 */
	private static final class JedisDrivers {

		static NodeDriver create(String set, List<RedlockJedisClientCustomizer> customizers) {
			return new JedisDriver(
					(node, builder) -> customizers.forEach((each) -> each.customize(set, node, builder)));
		}

	}

	/** Does the same for Spring Data Redis, which configures Lettuce. */
	private static final class LettuceDrivers {

		static NodeDriver create(String set, List<RedlockLettuceClientCustomizer> customizers) {
			return new LettuceDriver(
					(node, builder) -> customizers.forEach((each) -> each.customize(set, node, builder)));
		}

	}

}
