package io.github.redlock.autoconfigure;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.Supplier;

import io.github.redlock.LockOptions;
import io.github.redlock.Redlock;
import io.github.redlock.RedlockConfigurationException;
import io.github.redlock.RedlockListener;
import io.github.redlock.autoconfigure.RedlockConnectionDetails.Cluster;
import io.github.redlock.autoconfigure.RedlockConnectionDetails.Node;
import io.github.redlock.autoconfigure.RedlockProperties.ClientType;
import io.github.redlock.internal.lock.DefaultRedlock;
import io.github.redlock.internal.lock.RedlockAssembler;
import io.github.redlock.internal.node.LockNode;
import io.github.redlock.internal.options.LockRules;
import io.github.redlock.internal.redis.NodeSettings;
import io.github.redlock.internal.redis.RedisLockNodes;
import io.github.redlock.internal.transaction.ThreadTransactions;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.support.StaticListableBeanFactory;
import org.springframework.core.env.StandardEnvironment;
import org.springframework.data.redis.connection.RedisConnectionFactory;
import org.springframework.util.Assert;
import org.springframework.util.ClassUtils;

/**
 * Default implementation of {@link Redlock.Builder}. The auto-configuration also uses
 * this class, so that nodes are created and validated in one place.
 */
final class DefaultRedlockBuilder implements Redlock.Builder {

	/** The name of a class whose presence indicates that Jedis is on the classpath. */
	static final String JEDIS = "redis.clients.jedis.Connection";

	static final Duration DEFAULT_CLOSE_TIMEOUT = Duration.ofSeconds(5);

	private static final String LETTUCE = "io.lettuce.core.RedisClient";

	private static final Logger logger = LoggerFactory.getLogger(DefaultRedlockBuilder.class);

	final RedlockAssembler core = new RedlockAssembler().failOnConflict(true).closeTimeout(DEFAULT_CLOSE_TIMEOUT);

	String name = RedlockFactory.PRIMARY;

	/** The property name by which log and error messages refer to the node list. */
	String property = "nodes";

	@Nullable ClientType clientType;

	/** The bean factory that provides the Jedis and Lettuce client customizers. */
	BeanFactory beans = new StaticListableBeanFactory();

	/**
	 * The in-memory nodes to use instead of Redis nodes, or {@code null} to use Redis.
	 */
	@Nullable List<? extends LockNode> inMemoryNodes;

	private final List<DedicatedNode> nodes = new ArrayList<>();

	private final List<Map.Entry<String, RedisConnectionFactory>> factories = new ArrayList<>();

	private String keyPrefix = "redlock:";

	private @Nullable String owner;

	private Duration connectTimeout = Duration.ofSeconds(1);

	private Duration commandTimeout = Duration.ofMillis(200);

	private Duration restartQuarantine = Duration.ZERO;

	private @Nullable Integer waitForReplicas;

	@Override
	public Redlock.Builder node(String url) {
		Node node = PropertiesRedlockConnectionDetails.node(
				"nodes[" + (this.nodes.size() + this.factories.size()) + "]",
				Objects.requireNonNull(url, "url must not be null"));
		this.nodes.add(new DedicatedNode(node, () -> node));
		return this;
	}

	@Override
	public Redlock.Builder node(String name, RedisConnectionFactory connectionFactory) {
		Assert.hasText(name, "name must not be blank");
		this.factories
			.add(Map.entry(name, Objects.requireNonNull(connectionFactory, "connectionFactory must not be null")));
		return this;
	}

	/**
	 * Add the given nodes. Their settings are read again each time a connection is
	 * opened.
	 */
	void nodes(String property, RedlockConnectionDetails details) {
		this.property = property;
		List<Node> configured = details.getNodes();
		CurrentNodeSettings settings = new CurrentNodeSettings(property, details, configured);
		configured.forEach((node) -> this.nodes.add(new DedicatedNode(node, () -> settings.get(node.name()))));
	}

	boolean hasNodes() {
		return this.inMemoryNodes != null || !this.nodes.isEmpty() || !this.factories.isEmpty();
	}

	@Override
	public Redlock.Builder name(String name) {
		Assert.hasText(name, "name must not be blank");
		this.name = name;
		return this;
	}

	@Override
	public Redlock.Builder keyPrefix(String keyPrefix) {
		this.keyPrefix = LockRules.require("keyPrefix", keyPrefix, LockRules::keyPrefix);
		return this;
	}

	@Override
	public Redlock.Builder owner(String owner) {
		this.owner = Objects.requireNonNull(owner, "owner must not be null");
		return this;
	}

	@Override
	public Redlock.Builder defaultTtl(Duration defaultTtl) {
		this.core.defaultTtl(LockRules.require("defaultTtl", defaultTtl, LockRules::ttl));
		return this;
	}

	@Override
	public Redlock.Builder defaultOptions(LockOptions options) {
		this.core.defaults(options);
		return this;
	}

	@Override
	public Redlock.Builder connectTimeout(Duration connectTimeout) {
		this.connectTimeout = LockRules.require("connectTimeout", connectTimeout, LockRules::timeout);
		return this;
	}

	@Override
	public Redlock.Builder commandTimeout(Duration commandTimeout) {
		this.core.commandTimeout(commandTimeout);
		this.commandTimeout = commandTimeout;
		return this;
	}

	@Override
	public Redlock.Builder restartQuarantine(Duration quarantine) {
		this.restartQuarantine = LockRules.require("restartQuarantine", quarantine, LockRules::restartQuarantine);
		return this;
	}

	@Override
	public Redlock.Builder waitForReplicas(int replicas) {
		this.waitForReplicas = LockRules.require("waitForReplicas", replicas, LockRules::waitForReplicas);
		return this;
	}

	@Override
	public Redlock.Builder extendAfter(double fraction) {
		this.core.extendAfter(fraction);
		return this;
	}

	@Override
	public Redlock.Builder fencing(boolean fencing) {
		this.core.fencing(fencing);
		return this;
	}

	@Override
	public Redlock.Builder failOnConflictingNodes(boolean fail) {
		this.core.failOnConflict(fail);
		return this;
	}

	@Override
	public Redlock.Builder closeTimeout(Duration closeTimeout) {
		this.core.closeTimeout(closeTimeout);
		return this;
	}

	@Override
	public Redlock.Builder releaseHeldOnClose(boolean release) {
		this.core.releaseHeldOnClose(release);
		return this;
	}

	@Override
	public Redlock.Builder callbackExecutor(Executor executor) {
		this.core.callbackExecutor(executor);
		return this;
	}

	@Override
	public Redlock.Builder listener(RedlockListener listener) {
		this.core.listener(listener);
		return this;
	}

	@Override
	public Redlock build() {
		RedlockSet set = start();
		set.checkServers(this.connectTimeout.multipliedBy(2));
		return set.redlock();
	}

	/**
	 * Create the client and wait until its node list has been compared with the lists of
	 * the running instances.
	 */
	RedlockSet start() {
		List<Runnable> resources = new ArrayList<>();
		Runnable close = () -> resources.forEach(Runnable::run);
		RedisLockNodes redisNodes = null;
		List<? extends LockNode> lockNodes = this.inMemoryNodes;
		if (lockNodes == null) {
			redisNodes = createNodes(resources);
			lockNodes = redisNodes.nodes();
		}
		DefaultRedlock redlock;
		try {
			redlock = this.core.nodes(lockNodes)
				.name(this.name)
				.keyPrefix(this.keyPrefix)
				.transactions(new ThreadTransactions())
				.owner((this.owner != null) ? this.owner : ProcessName.of(new StandardEnvironment()))
				.build(close);
		}
		catch (IllegalArgumentException ex) {
			close.run();
			throw new RedlockConfigurationException(
					"The default TTL (redlock.ttl) is invalid: " + ex.getMessage() + ".",
					"Use a TTL of several seconds, such as 30s, that does not exceed the restart quarantine.", ex);
		}
		redlock.startupConflict().toCompletableFuture().join().ifPresent((conflict) -> {
			redlock.close();
			throw new RedlockConfigurationException(conflict + ".",
					"Correct the node list, and add or remove only one node per rolling update. Give unrelated"
							+ " applications different key prefixes (redlock.key-prefix). To start anyway, set"
							+ " redlock.on-conflicting-nodes=warn or call failOnConflictingNodes(false) on the builder.");
		});
		return new RedlockSet(this.name, redlock, redisNodes);
	}

	private RedisLockNodes createNodes(List<Runnable> resources) {
		if (!hasNodes()) {
			throw new RedlockConfigurationException(this.property + " is empty.",
					"Add at least one Redis node. Three or five independent nodes are recommended.");
		}
		List<Node> configured = this.nodes.stream().map(DedicatedNode::initial).toList();
		RedlockSettingsValidator.check(this.property, configured,
				this.factories.stream().map(Map.Entry::getKey).toList());
		if (!this.restartQuarantine.isZero()
				&& configured.stream().anyMatch((node) -> node.topology() instanceof Cluster)) {
			logger
				.warn("redlock.restart-quarantine does not apply to the Redis Cluster in {}: its primaries grant locks"
						+ " as soon as they start. Enable persistence with 'appendfsync always'.", this.property);
		}
		RedisLockNodes result = new RedisLockNodes(this.keyPrefix, this.restartQuarantine, this.connectTimeout,
				this.commandTimeout);
		resources.add(result::close);
		if (!this.nodes.isEmpty()) {
			Function<Node, RedisConnectionFactory> driver = driver(resources);
			for (DedicatedNode each : this.nodes) {
				Node node = each.initial();
				String address = RedlockSettingsValidator.address(node)
						+ ((node.database() != 0) ? "/" + node.database() : "");
				Integer replicas = (node.waitForReplicas() != null) ? node.waitForReplicas() : this.waitForReplicas;
				result.add(new NodeSettings(node.name(), address, node.topology() instanceof Cluster, replicas),
						() -> driver.apply(HostNames.withCurrentAddress(each.current().get())));
			}
		}
		this.factories.forEach((each) -> result.add(each.getKey(), each.getValue(), this.waitForReplicas));
		return result;
	}

	/**
	 * Return a function that creates connection factories. The customizer beans are
	 * looked up in advance, because the function runs on I/O threads. Those threads
	 * cannot safely look up beans while the application context is starting or closing.
	 */
	private Function<Node, RedisConnectionFactory> driver(List<Runnable> resources) {
		String set = this.name;
		Duration connect = this.connectTimeout;
		Duration read = this.commandTimeout.multipliedBy(2);
		if (useJedis()) {
			var customizers = this.beans.getBeanProvider(RedlockJedisClientCustomizer.class).orderedStream().toList();
			return (node) -> JedisNodeFactory.create(node, connect, read,
					(builder) -> customizers.forEach((each) -> each.customize(set, node.name(), builder)));
		}
		var customizers = this.beans.getBeanProvider(RedlockLettuceClientCustomizer.class).orderedStream().toList();
		LettuceNodeFactory lettuce = new LettuceNodeFactory();
		resources.add(lettuce::close);
		return (node) -> lettuce.create(node, connect,
				(builder) -> customizers.forEach((each) -> each.customize(set, node.name(), builder)));
	}

	private boolean useJedis() {
		boolean hasJedis = ClassUtils.isPresent(JEDIS, null);
		boolean hasLettuce = ClassUtils.isPresent(LETTUCE, null);
		if (this.clientType == ClientType.LETTUCE && !hasLettuce) {
			throw new RedlockConfigurationException(this.property + " is set, but Lettuce is not on the classpath.",
					"Add io.lettuce:lettuce-core, or remove redlock.client-type.");
		}
		if (!hasJedis && (this.clientType == ClientType.JEDIS || !hasLettuce)) {
			throw new RedlockConfigurationException(this.property + " is set, but Jedis is not on the classpath.",
					"Add io.github.redlock:redlock-spring-boot-starter or redis.clients:jedis.");
		}
		return hasJedis && this.clientType != ClientType.LETTUCE;
	}

	private record DedicatedNode(Node initial, Supplier<Node> current) {
	}

}
