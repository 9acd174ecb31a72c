package io.github.redlock.autoconfigure;

import java.time.Duration;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;
import java.util.stream.Stream;

import io.github.redlock.LockOptions;
import io.github.redlock.Redlock;
import io.github.redlock.RedlockConfigurationException;
import io.github.redlock.RedlockListener;
import io.github.redlock.autoconfigure.RedlockProperties.NodeSet;
import io.github.redlock.autoconfigure.RedlockProperties.OnConflictingNodes;
import io.github.redlock.internal.aop.ObservedUsing;
import io.github.redlock.internal.event.RedlockObserver;
import io.github.redlock.internal.lock.DefaultRedlock;
import io.github.redlock.internal.memory.InMemoryNodes;
import io.github.redlock.internal.redis.RedisLockNodes;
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
import org.springframework.util.function.SingletonSupplier;

/**
 * Creates the {@link Redlock} of each node set from the properties.
 */
final class RedlockFactory {

	/** The name of the node set under {@code redlock.nodes}. */
	static final String PRIMARY = "redlock";

	private static final Logger logger = LoggerFactory.getLogger(RedlockFactory.class);

	/**
	 * The maximum time to wait at startup for the initial connections.
	 */
	private static final Duration INITIAL_CONNECT_WAIT = Duration.ofMillis(300);

	private final List<RedlockSet> sets = new CopyOnWriteArrayList<>();

	private final RedlockProperties properties;

	private final Environment environment;

	private final BeanFactory beanFactory;

	private final @Nullable InMemoryNodes inMemoryNodes;

	RedlockFactory(RedlockProperties properties, Environment environment, BeanFactory beanFactory,
			@Nullable InMemoryNodes inMemoryNodes) {
		this.properties = properties;
		this.environment = environment;
		this.beanFactory = beanFactory;
		this.inMemoryNodes = inMemoryNodes;
	}

	/** Return the node sets created so far, starting with the primary set. */
	List<RedlockSet> sets() {
		return List.copyOf(this.sets);
	}

	/**
	 * Return the clients by the name of their node set, in the order of {@link #sets()}.
	 */
	Map<String, Redlock> clients() {
		Map<String, Redlock> clients = new LinkedHashMap<>();
		this.sets.forEach((set) -> clients.put(set.name(), set.redlock()));
		return clients;
	}

	/** Close the connections of each node set as soon as it has no holders or waiters. */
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

	/** Fail if two nodes of a set are the same server. */
	void checkServers() {
		this.sets.forEach((set) -> DefaultRedlockBuilder.checkServers(set, INITIAL_CONNECT_WAIT));
	}

	/** Create the client for {@code redlock.nodes}. */
	DefaultRedlock createPrimary() {
		DefaultRedlockBuilder builder = builder(PRIMARY, "redlock.nodes", null,
				() -> ServiceConnectionDetails.join(this.beanFactory.getBeanProvider(RedlockConnectionDetails.class)));
		if (!builder.hasNodes()) {
			builder.node("spring.data.redis", applicationConnectionFactory());
		}
		return start(builder);
	}

	/** Create the client for an entry of {@code redlock.sets}. */
	DefaultRedlock createSet(String name) {
		String property = "redlock.sets." + name + ".nodes";
		NodeSet empty = new NodeSet(List.of(), null);
		return start(builder(name, property, this.properties.sets().getOrDefault(name, empty).keyPrefix(),
				() -> new PropertiesRedlockConnectionDetails(property, this.environment,
						(binder) -> RedlockProperties.currentSets(binder).getOrDefault(name, empty).nodes(),
						this.beanFactory.getBeanProvider(SslBundles.class))));
	}

	private DefaultRedlock start(DefaultRedlockBuilder builder) {
		RedlockSet set = builder.start();
		if (this.inMemoryNodes != null) {
			this.inMemoryNodes.register(set.redlock());
		}
		this.sets.add(set.name().equals(PRIMARY) ? 0 : this.sets.size(), set);
		return set.redlock();
	}

	private RedisConnectionFactory applicationConnectionFactory() {
		ObjectProvider<RedisConnectionFactory> factories = this.beanFactory
			.getBeanProvider(RedisConnectionFactory.class);
		RedisConnectionFactory factory = factories.getIfUnique();
		if (factory == null) {
			boolean several = factories.stream().findAny().isPresent();
			throw new RedlockConfigurationException(
					"No Redis node is configured: redlock.nodes is empty, and the application has "
							+ (several ? "several Redis connections, none of them primary." : "no Redis connection."),
					"""
							List the nodes. Three or five independent nodes are recommended:

							    redlock:
							      nodes:
							        - host: redis1.example.com
							        - host: redis2.example.com
							          port: 6380
							        - url: rediss://user:password@redis3.example.com:6379

							Alternatively, configure spring.data.redis.* (requires spring-boot-starter-data-redis), set
							redlock.mode=in-memory in tests, or disable locking with redlock.enabled=false.""");
		}
		logger.info("redlock.nodes is empty; using the application's Redis connection as the only node");
		return factory;
	}

	private DefaultRedlockBuilder builder(String name, String property, @Nullable String keyPrefix,
			Supplier<RedlockConnectionDetails> details) {
		DefaultRedlockBuilder builder = new DefaultRedlockBuilder();
		builder.beans = this.beanFactory;
		builder.clientType = this.properties.clientType();
		if (this.inMemoryNodes != null) {
			builder.inMemoryNodes = this.inMemoryNodes.newNodes();
		}
		else {
			builder.nodes(property, details.get());
		}
		builder.name(name)
			.keyPrefix((keyPrefix != null) ? keyPrefix : this.properties.keyPrefix())
			.owner(this.properties.ownerInValues() ? ProcessName.of(this.environment) : "")
			.defaultTtl(this.properties.ttl())
			.defaultOptions(defaults())
			.connectTimeout(this.properties.connectTimeout())
			.commandTimeout(this.properties.commandTimeout())
			.restartQuarantine(this.properties.restartQuarantine())
			.extendAfter(this.properties.autoExtend().after())
			.fencing(this.properties.fencing().enabled())
			.releaseHeldOnClose(this.properties.releaseHeldOnClose())
			.closeTimeout((this.inMemoryNodes != null) ? Duration.ZERO : closeTimeout())
			.failOnConflictingNodes(this.properties.onConflictingNodes() == OnConflictingNodes.FAIL);
		builder.core.interceptor(new ObservedUsing(SingletonSupplier.of(this::observations)));
		beans(RedlockObserver.class).forEach(builder.core::observer);
		beans(RedlockListener.class).map(RedlockFactory::ofOneSet).forEach(builder::listener);
		beans(RedlockBuilderCustomizer.class).forEach((customizer) -> customizer.customize(builder));
		if (!builder.name.equals(name)) {
			throw new RedlockConfigurationException(
					"A RedlockBuilderCustomizer renamed the node set '" + name + "' to '" + builder.name + "'.",
					"Remove the call to name(). To add a named node set, use redlock.sets.");
		}
		return builder;
	}

	private <T> Stream<T> beans(Class<T> type) {
		return this.beanFactory.getBeanProvider(type).orderedStream();
	}

	/**
	 * Return how long closing a client waits for its locks to be released. Executors
	 * interrupt their tasks only after the shutdown phases have timed out, and those
	 * tasks then need additional time to release their locks.
	 */
	private Duration closeTimeout() {
		Duration phase = Binder.get(this.environment)
			.bind("spring.lifecycle.timeout-per-shutdown-phase", Duration.class)
			.orElseGet(() -> DefaultRedlockBuilder.DEFAULT_CLOSE_TIMEOUT);
		return Collections.min(List.of(DefaultRedlockBuilder.DEFAULT_CLOSE_TIMEOUT, phase.abs()));
	}

	/**
	 * Look up the registry. This is deferred until first use, because the registry may
	 * depend on many other beans.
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

}
