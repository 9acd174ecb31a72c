package io.github.redlock.autoconfigure;

import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;

import io.github.redlock.LockOptions;
import io.github.redlock.RedlockConfigurationException;
import io.github.redlock.RedlockListener;
import io.github.redlock.actuate.RedlockSet;
import io.github.redlock.aop.ObservedUsing;
import io.github.redlock.autoconfigure.RedlockConnectionDetails.Cluster;
import io.github.redlock.autoconfigure.RedlockConnectionDetails.Node;
import io.github.redlock.autoconfigure.RedlockProperties.ClientType;
import io.github.redlock.autoconfigure.RedlockProperties.NodeSet;
import io.github.redlock.autoconfigure.RedlockProperties.OnConflictingNodes;
import io.github.redlock.core.DefaultRedlock;
import io.github.redlock.core.RedlockBuilder;
import io.github.redlock.memory.InMemoryLocks;
import io.github.redlock.redis.RedisLockNodes;
import io.github.redlock.spi.LockNode;
import io.github.redlock.spi.RedlockObserver;
import io.micrometer.observation.ObservationRegistry;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.ssl.SslBundles;
import org.springframework.core.env.Environment;
import org.springframework.data.redis.connection.RedisConnectionFactory;
import org.springframework.util.ClassUtils;
import org.springframework.util.function.SingletonSupplier;

/**
 * Makes locks as the properties say, for one set of nodes or another, and closes their
 * nodes after them.
 */
final class RedlockFactory implements AutoCloseable {

	private static final Logger logger = LoggerFactory.getLogger(RedlockFactory.class);

	/** The name of the lock on {@code redlock.nodes}. */
	static final String PRIMARY = "redlock";

	/** A class whose presence shows that the driver is there. */
	static final String JEDIS = "redis.clients.jedis.Connection";

	private static final String LETTUCE = "io.lettuce.core.RedisClient";

	/** How long the start waits for connections that are being opened. */
	private static final Duration FIRST_CONNECTIONS = Duration.ofMillis(300);

	private static final Duration MAX_CLOSE_TIMEOUT = Duration.ofSeconds(5);

	private final List<RedisLockNodes> made = new CopyOnWriteArrayList<>();

	private final List<RedlockSet> sets = new CopyOnWriteArrayList<>();

	private final List<Runnable> onClose = new CopyOnWriteArrayList<>();

	private final RedlockProperties properties;

	private final ObjectProvider<RedlockListener> listeners;

	private final ObjectProvider<RedlockBuilderCustomizer> customizers;

	private final ObjectProvider<RedlockObserver> observers;

	private final Environment environment;

	private final BeanFactory beanFactory;

	private final @Nullable InMemoryLocks inMemoryLocks;

	/**
	 * Create a factory.
	 * @param properties checked before
	 * @param environment has the properties as they are at the moment
	 * @param beanFactory has customizers of clients
	 * @param inMemoryLocks makes the nodes instead, {@code null} for real ones
	 */
	RedlockFactory(RedlockProperties properties, ObjectProvider<RedlockListener> listeners,
			ObjectProvider<RedlockObserver> observers, ObjectProvider<RedlockBuilderCustomizer> customizers,
			Environment environment, BeanFactory beanFactory, @Nullable InMemoryLocks inMemoryLocks) {
		this.properties = properties;
		this.listeners = listeners;
		this.observers = observers;
		this.customizers = customizers;
		this.environment = environment;
		this.beanFactory = beanFactory;
		this.inMemoryLocks = inMemoryLocks;
	}

	/**
	 * The clients that were made so far, the primary one first.
	 */
	List<RedlockSet> sets() {
		return List.copyOf(this.sets);
	}

	/**
	 * Close the connections of locks that nobody holds or waits for, now or as soon as
	 * that is so.
	 */
	void disconnectIdle() {
		for (RedlockSet set : this.sets) {
			RedisLockNodes nodes = set.nodes();
			if (nodes != null) {
				Runnable disconnect = () -> {
					set.redlock().pause();
					nodes.disconnect();
				};
				if (set.redlock().countHeld() + set.redlock().countWaiting() == 0) {
					disconnect.run();
				}
				else {
					set.redlock().whenIdle().thenRun(disconnect);
				}
			}
		}
	}

	/**
	 * Find two nodes that are one server, where that is known by now or within a short
	 * time. A node that is down is not waited for; later, the log says it.
	 * @throws RedlockConfigurationException if there are two
	 */
	void checkServers() {
		for (RedisLockNodes nodes : this.made) {
			nodes.findSharedServer(FIRST_CONNECTIONS).ifPresent((problem) -> {
				throw new RedlockConfigurationException(
						"The nodes cannot be a quorum of independent servers: " + problem + ".",
						"List each independent Redis server once, under one of its names.");
			});
		}
	}

	/**
	 * Nodes of our own.
	 * @param set the name of their set
	 * @param property where they are listed
	 * @param connectionDetails asked again for each connection
	 * @param configured what they say now
	 * @param keyPrefix {@code null} for that of the properties
	 */
	RedisLockNodes nodes(String set, String property, RedlockConnectionDetails connectionDetails, List<Node> configured,
			@Nullable String keyPrefix) {
		RedlockSettingsValidator.check(property, configured);
		if (!this.properties.restartQuarantine().isZero()
				&& configured.stream().anyMatch((node) -> node.topology() instanceof Cluster)) {
			logger.warn("redlock.restart-quarantine does not hold for a Redis Cluster in {}: its masters vote as soon"
					+ " as they run. Let them persist (appendfsync always).", property);
		}
		Function<Node, RedisConnectionFactory> driver = driver(set, clientType(property));
		RedisLockNodes nodes = newNodes(keyPrefix);
		CurrentNodeSettings settings = new CurrentNodeSettings(property, connectionDetails, configured);
		for (Node node : configured) {
			String address = RedlockSettingsValidator.address(node)
					+ ((node.database() != 0) ? "/" + node.database() : "");
			nodes.add(node.name(), address, () -> driver.apply(settings.get(node.name())));
		}
		return nodes;
	}

	private RedisLockNodes newNodes(@Nullable String keyPrefix) {
		RedisLockNodes nodes = new RedisLockNodes((keyPrefix != null) ? keyPrefix : this.properties.keyPrefix(),
				this.properties.restartQuarantine(), this.properties.connectTimeout(),
				this.properties.commandTimeout());
		this.made.add(nodes);
		return nodes;
	}

	private ClientType clientType(String property) {
		boolean hasJedis = ClassUtils.isPresent(JEDIS, null);
		boolean hasLettuce = ClassUtils.isPresent(LETTUCE, null);
		ClientType wanted = this.properties.clientType();
		if (wanted == ClientType.LETTUCE && !hasLettuce) {
			throw new RedlockConfigurationException(property + " is set, but Lettuce is not on the class path.",
					"Add io.lettuce:lettuce-core, or leave redlock.client-type out.");
		}
		if (!hasJedis && (wanted == ClientType.JEDIS || !hasLettuce)) {
			throw new RedlockConfigurationException(property + " is set, but Jedis is not on the class path.",
					"Depend on io.github.redlock:redlock-spring-boot-starter, or add redis.clients:jedis.");
		}
		return (wanted != null) ? wanted : hasJedis ? ClientType.JEDIS : ClientType.LETTUCE;
	}

	/**
	 * Return a function that creates connection factories. The customizers are resolved
	 * now, because the function runs on I/O threads while the context starts and closes.
	 */
	private Function<Node, RedisConnectionFactory> driver(String set, ClientType clientType) {
		Duration connectTimeout = this.properties.connectTimeout();
		if (clientType == ClientType.JEDIS) {
			var customizers = this.beanFactory.getBeanProvider(RedlockJedisClientCustomizer.class)
				.orderedStream()
				.toList();
			return (node) -> JedisNodeFactory.create(node, connectTimeout,
					this.properties.commandTimeout().multipliedBy(2),
					(builder) -> customizers.forEach((each) -> each.customize(set, node.name(), builder)));
		}
		var customizers = this.beanFactory.getBeanProvider(RedlockLettuceClientCustomizer.class)
			.orderedStream()
			.toList();
		LettuceNodeFactory lettuce = new LettuceNodeFactory();
		this.onClose.add(lettuce::close);
		return (node) -> lettuce.create(node, connectTimeout,
				(builder) -> customizers.forEach((each) -> each.customize(set, node.name(), builder)));
	}

	/**
	 * The application's own connection as the only node.
	 */
	RedisLockNodes nodes(ObjectProvider<RedisConnectionFactory> connectionFactory) {
		RedisConnectionFactory own = connectionFactory.getIfUnique();
		if (own == null) {
			boolean several = connectionFactory.stream().findAny().isPresent();
			throw new RedlockConfigurationException(
					"No Redis node is configured: redlock.nodes is empty, and the application has "
							+ (several ? "several Redis connections, none of them primary." : "no Redis connection."),
					"""
							List the nodes, best three or five independent ones:

							    redlock:
							      nodes:
							        - host: redis1.example.com
							        - host: redis2.example.com
							          port: 6380
							        - url: rediss://user:password@redis3.example.com:6379

							or give the application a connection of its own (spring.data.redis.* needs
							spring-boot-starter-data-redis), or, in tests, use redlock.mode=in-memory, or switch the lock off with redlock.enabled=false.""");
		}
		logger.warn("redlock.nodes is empty: the application's own Redis connection is used as the only node. One node"
				+ " is no quorum, and its failure or restart can break a lock.");
		RedisLockNodes nodes = newNodes(null);
		nodes.add("spring.data.redis", own);
		return nodes;
	}

	/**
	 * Make the lock on one of the sets under {@code redlock.sets}.
	 */
	DefaultRedlock createSet(String name) {
		if (this.inMemoryLocks != null) {
			return create(name, null);
		}
		String property = "redlock.sets." + name + ".nodes";
		NodeSet empty = new NodeSet(List.of(), null);
		RedlockConnectionDetails connectionDetails = new PropertiesRedlockConnectionDetails(property, this.environment,
				(binder) -> RedlockProperties.currentSets(binder).getOrDefault(name, empty).nodes(),
				this.beanFactory.getBeanProvider(SslBundles.class));
		List<Node> configured = connectionDetails.getNodes();
		if (configured.isEmpty()) {
			throw new RedlockConfigurationException(property + " is empty.",
					"List the nodes, best three or five independent ones, or take the entry away.");
		}
		String keyPrefix = this.properties.sets().getOrDefault(name, empty).keyPrefix();
		return create(name, nodes(name, property, connectionDetails, configured, keyPrefix));
	}

	/**
	 * Make a lock.
	 * @param name of its set of nodes
	 * @param redisNodes its nodes, {@code null} where they are in memory
	 */
	DefaultRedlock create(String name, @Nullable RedisLockNodes redisNodes) {
		List<? extends LockNode> nodes = (redisNodes != null) ? redisNodes.nodes() : List.of();
		DefaultRedlock redlock = build(name, (this.inMemoryLocks != null) ? this.inMemoryLocks.newNodes() : nodes);
		if (this.inMemoryLocks != null) {
			this.inMemoryLocks.register(redlock);
		}
		awaitNodeListCheck(redlock);
		this.sets.add(name.equals(PRIMARY) ? 0 : this.sets.size(), new RedlockSet(name, redlock, redisNodes));
		return redlock;
	}

	private static void awaitNodeListCheck(DefaultRedlock redlock) {
		redlock.startupConflict().toCompletableFuture().join().ifPresent((conflict) -> {
			redlock.close();
			throw new RedlockConfigurationException(conflict + ".",
					"Correct the node list, and add or remove only one node per rolling update. Give unrelated"
							+ " applications different values of redlock.key-prefix. To start anyway, set"
							+ " redlock.on-conflicting-nodes=warn.");
		});
	}

	/**
	 * Executors interrupt their tasks only after the shutdown phases have timed out.
	 * Those tasks then need some more time to release their locks.
	 */
	private Duration closeTimeout() {
		Duration phase = Binder.get(this.environment)
			.bind("spring.lifecycle.timeout-per-shutdown-phase", Duration.class)
			.orElseGet(() -> MAX_CLOSE_TIMEOUT);
		return Collections.min(List.of(MAX_CLOSE_TIMEOUT, phase.abs()));
	}

	private DefaultRedlock build(String name, List<? extends LockNode> nodes) {
		RedlockBuilder builder = new RedlockBuilder().nodes(nodes)
			.name(name)
			.owner(this.properties.ownerInValues() ? ProcessName.of(this.environment) : "")
			.defaultTtl(this.properties.ttl())
			.commandTimeout(this.properties.commandTimeout())
			.extendAfter(this.properties.autoExtend().after())
			.fencing(this.properties.fencing().enabled())
			.releaseHeldOnClose(this.properties.releaseHeldOnClose())
			.closeTimeout((this.inMemoryLocks != null) ? Duration.ZERO : closeTimeout())
			.failOnConflict(this.properties.onConflictingNodes() == OnConflictingNodes.FAIL)
			.interceptor(new ObservedUsing(SingletonSupplier.of(this::observations)))
			.defaults(defaults());
		this.listeners.orderedStream().map(RedlockFactory::ofOneSet).forEach(builder::listener);
		this.observers.orderedStream().forEach(builder::observer);
		this.customizers.orderedStream().forEach((customizer) -> customizer.customize(builder));
		try {
			return builder.build();
		}
		catch (IllegalArgumentException ex) {
			// Everything else was checked before.
			throw new RedlockConfigurationException(
					"redlock.ttl = " + this.properties.ttl() + ": " + ex.getMessage() + ".",
					"Use a ttl of some seconds, such as 30s.", ex);
		}
	}

	/**
	 * Asked for when the first block runs, because much of an application may hang on it.
	 */
	private ObservationRegistry observations() {
		return this.beanFactory.getBeanProvider(ObservationRegistry.class)
			.getIfAvailable(() -> ObservationRegistry.NOOP);
	}

	private static RedlockListener ofOneSet(RedlockListener listener) {
		return (listener instanceof RedlockEventPublisher publisher) ? publisher.forAnotherSet() : listener;
	}

	private LockOptions defaults() {
		LockOptions.Builder options = LockOptions.builder()
			.retryCount(this.properties.retry().count())
			.retryDelay(this.properties.retry().delay())
			.retryJitter(this.properties.retry().jitter())
			.driftFactor(this.properties.driftFactor())
			.asyncRelease(this.properties.asyncRelease())
			.autoExtend(this.properties.autoExtend().enabled());
		Optional.ofNullable(this.properties.waitTime()).ifPresent(options::waitTime);
		Optional.ofNullable(this.properties.maxHold()).ifPresent(options::maxHold);
		return options.build();
	}

	@Override
	public void close() {
		this.made.forEach(RedisLockNodes::close);
		this.onClose.forEach(Runnable::run);
	}

}
