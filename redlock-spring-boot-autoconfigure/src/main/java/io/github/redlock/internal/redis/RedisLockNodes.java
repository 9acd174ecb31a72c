package io.github.redlock.internal.redis;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

import io.github.redlock.internal.concurrent.DaemonThreads;
import io.github.redlock.internal.node.LockNode;
import io.github.redlock.internal.options.LockRules;
import io.github.redlock.internal.redis.driver.LettuceDriverConnection;
import io.github.redlock.internal.redis.driver.NodeConnector;
import io.github.redlock.internal.redis.script.LockKeys;

import org.springframework.data.redis.connection.RedisConnectionFactory;
import org.springframework.data.redis.connection.lettuce.LettuceConnectionFactory;

/**
 * The nodes of one client. Their connections are deliberately not made by beans: Spring
 * Boot configures an application's own Redis connection only as long as there is no other
 * bean of type {@link RedisConnectionFactory}.
 *
 * @since 0.1.0
 */
public final class RedisLockNodes implements AutoCloseable {

	/** Connecting, and the handshake with the login, each with that timeout. */
	private static final int STEPS_OF_A_CONNECT = 2;

	private final LockKeys keys;

	private final List<RedisLockNode> nodes = new ArrayList<>();

	private final ServerIdentities identities = new ServerIdentities();

	private final ServerCheck check;

	private final ServerCheck standaloneCheck;

	private final Duration connectTimeout;

	private final Duration readTimeout;

	/**
	 * Create an empty set of nodes with no restart quarantine, a connect timeout of 1s
	 * and a command timeout of 200ms.
	 * @param keyPrefix the prefix of all keys
	 */
	public RedisLockNodes(String keyPrefix) {
		this(keyPrefix, Duration.ZERO, Duration.ofSeconds(1), Duration.ofMillis(200));
	}

	/**
	 * Create an empty set of nodes.
	 * @param keyPrefix the prefix of all keys
	 * @param restartQuarantine the minimum uptime of a server before it is used, or zero
	 * @param connectTimeout the time allowed for connecting, and again for the handshake
	 * @param commandTimeout the command timeout of the lock; a connection that is silent
	 * for twice as long is replaced
	 */
	public RedisLockNodes(String keyPrefix, Duration restartQuarantine, Duration connectTimeout,
			Duration commandTimeout) {
		this.keys = new LockKeys(keyPrefix);
		this.connectTimeout = LockRules.require("connectTimeout", connectTimeout, LockRules::timeout);
		this.readTimeout = LockRules.require("commandTimeout", commandTimeout, LockRules::timeout).multipliedBy(2);
		// Compute the hash tags in the background rather than during the first lock call.
		DaemonThreads.create("redlock-keys", () -> this.keys.fenceKey(0)).start();
		RestartQuarantine quarantine = new RestartQuarantine(restartQuarantine);
		this.check = new ServerCheck(quarantine, this.identities, false);
		this.standaloneCheck = new ServerCheck(quarantine, this.identities, true);
	}

	/**
	 * The nodes.
	 * @return the nodes in the order in which they were added
	 */
	public List<LockNode> nodes() {
		return List.copyOf(this.nodes);
	}

	/**
	 * Add a node that uses an existing connection factory. The caller remains responsible
	 * for destroying the factory. For Lettuce with Sentinel, the node opens dedicated
	 * connections with the factory's settings so that it can follow a failover.
	 * @param name the unique node name
	 * @param connectionFactory a started factory for any driver and topology
	 */
	public void add(String name, RedisConnectionFactory connectionFactory) {
		if (connectionFactory instanceof LettuceConnectionFactory lettuce && lettuce.isRedisSentinelAware()) {
			add(name, () -> LettuceDriverConnection.dedicatedCopy(lettuce, this.connectTimeout));
		}
		else {
			add(new NodeConnector(name, () -> connectionFactory, false, this.readTimeout), name, this.check);
		}
	}

	/**
	 * Add a node that creates a connection factory for each connection and destroys it
	 * with that connection. Addresses, credentials and certificates can therefore change
	 * while locks are in use.
	 * @param name the unique node name
	 * @param connectionFactories creates a started factory; must be thread-safe and may
	 * block; an exception counts as a failure to connect
	 */
	public void add(String name, Supplier<? extends RedisConnectionFactory> connectionFactories) {
		add(name, name, connectionFactories);
	}

	/**
	 * Add a node whose name is not its address. Otherwise equivalent to
	 * {@link #add(String, Supplier)}.
	 * @param name the unique node name
	 * @param address identifies the server when node lists are compared; instances must
	 * not use the same address for different servers
	 * @param connectionFactories creates a started factory for each connection
	 */
	public void add(String name, String address, Supplier<? extends RedisConnectionFactory> connectionFactories) {
		add(new NodeConnector(name, connectionFactories, true, this.readTimeout), address, this.standaloneCheck);
	}

	private void add(NodeConnector connector, String address, ServerCheck check) {
		this.identities.expect(connector.node());
		this.nodes.add(new RedisLockNode(connector, address, this.keys, check,
				this.connectTimeout.multipliedBy(STEPS_OF_A_CONNECT)));
	}

	/**
	 * Two nodes that are one server, or a server that cannot be a node. What is known of
	 * that grows with the connections.
	 * @param patience how long to wait until each node has been tried once
	 * @return what is wrong, in words, if anything is
	 */
	public Optional<String> findSharedServer(Duration patience) {
		return this.identities.problem(patience.toMillis());
	}

	/**
	 * Ask all nodes who has a resource. Blocks for a round trip, or for the connect
	 * timeouts of a node that is down; an interrupt does not end that.
	 * @param resource the name of the resource
	 * @return what each node says, in their order
	 */
	public List<LockKeyReport> inspect(String resource) {
		return inspect(this.nodes, resource, false);
	}

	/**
	 * Delete the lock of a resource on all nodes, whoever has it, by order of an
	 * operator. Its holder is not asked: it learns of that when it extends or releases
	 * the lock, and may work on until then beside the next holder. Blocks as
	 * {@link #inspect} does.
	 * @param resource the name of the resource
	 * @return what was on each node before
	 */
	public List<LockKeyReport> free(String resource) {
		return inspect(this.nodes, resource, true);
	}

	/**
	 * Read the lock of a resource on each Redis node, and optionally delete it. Blocks as
	 * {@link #inspect(String)} does.
	 * @param nodes the nodes; other kinds of nodes are ignored
	 * @param resource the resource name
	 * @param free whether to delete the lock
	 * @return the state of each Redis node before the call
	 */
	public static List<LockKeyReport> inspect(List<? extends LockNode> nodes, String resource, boolean free) {
		List<CompletableFuture<LockKeyReport>> reports = nodes.stream()
			.filter(RedisLockNode.class::isInstance)
			.map((node) -> ((RedisLockNode) node).inspect(resource, free))
			.toList();
		return reports.stream().map(CompletableFuture::join).toList();
	}

	/**
	 * Close the connections, and wait a short time for that: for a process of which a
	 * snapshot is taken, for instance. The next request to a node opens another one.
	 */
	public void disconnect() {
		this.nodes.forEach(RedisLockNode::closeConnection);
	}

	/**
	 * Close the nodes. A connection factory that was handed in stays open. Closing twice
	 * is harmless.
	 */
	@Override
	public void close() {
		this.nodes.forEach(LockNode::close);
	}

}
