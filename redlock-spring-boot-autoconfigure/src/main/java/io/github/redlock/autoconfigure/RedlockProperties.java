package io.github.redlock.autoconfigure;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

import org.jspecify.annotations.Nullable;

import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * The properties under {@code redlock}.
 *
 * @param enabled Whether there is a Redlock bean and annotated methods are locked.
 * @param mode Where the locks are kept: on the Redis nodes, or, for tests of an
 * application, in its own memory.
 * @param nodes Independent Redis nodes, best an odd number of them. Without any, the
 * application's own Redis connection serves as the only node.
 * @param keyPrefix Put in front of every resource to make its key in Redis. Leave it
 * empty to exclude clients of other Redlock implementations that use the bare names.
 * @param ttl How long the nodes keep a lock where neither call nor annotation says so.
 * Whole milliseconds.
 * @param driftFactor Share of the ttl that is given up for clocks of different speed,
 * from 0 to 0.5.
 * @param waitTime How long an acquisition waits, whatever the retry count says. Zero
 * means a single attempt. Not set, the retry settings bound the waiting.
 * @param connectTimeout How long to wait for a connection to a node.
 * @param commandTimeout How long to wait for the answer of a node. Far below the ttl.
 * @param restartQuarantine How long a server must have been running before it votes. A
 * server that was restarted without its data may have forgotten who holds its locks; a
 * nonzero value must be at least the longest configured or annotated TTL. Zero disables
 * the quarantine.
 * @param clientType The driver for the nodes. By default Jedis, or Lettuce where only
 * that is there.
 * @param ownerInValues Whether the value of a lock names its owner in front of its random
 * part: the application, in containers with the name of the pod, and the process number.
 * @param lockEvents Whether to publish an application event for each acquisition,
 * extension and release. Failures and node events are always published.
 * @param asyncRelease Whether a release returns without waiting for the nodes, which
 * saves one round trip. A loss that only the release reveals is then reported as an event
 * instead of an exception.
 * @param releaseHeldOnClose Whether locks that are still held at the end of a context are
 * released, although their holders may still be at work and may then have others beside
 * them.
 * @param onConflictingNodes Whether to fail the startup or only raise an alarm if a
 * running instance has an incompatible node list.
 * @param maxHold The longest that a lock is held: auto-extension ends there, and the lock
 * is lost. Without limit if not set.
 * @param sets Further sets of nodes by name. Each makes a Redlock bean with that name as
 * its qualifier.
 * @param credentials Logins by the name of the node, for those that are not to stand
 * beside its address.
 * @param annotation Annotated methods.
 * @param metrics Meters.
 * @param retry What happens after a failed attempt.
 * @param autoExtend Extension of locks that are in use.
 * @param fencing Fencing tokens.
 * @since 0.1.0
 */
@ConfigurationProperties("redlock")
public record RedlockProperties(@DefaultValue("true") boolean enabled, @DefaultValue("redis") Mode mode,
		@DefaultValue List<Node> nodes, @DefaultValue("redlock:") String keyPrefix, @DefaultValue("30s") Duration ttl,
		@DefaultValue("0.01") double driftFactor, @Nullable Duration waitTime,
		@DefaultValue("1s") Duration connectTimeout, @DefaultValue("200ms") Duration commandTimeout,
		@DefaultValue("0s") Duration restartQuarantine, @Nullable ClientType clientType,
		@DefaultValue("true") boolean ownerInValues, @DefaultValue("false") boolean lockEvents,
		@DefaultValue("false") boolean asyncRelease, @DefaultValue("false") boolean releaseHeldOnClose,
		@DefaultValue("fail") OnConflictingNodes onConflictingNodes, @Nullable Duration maxHold,
		@DefaultValue Map<String, NodeSet> sets, @DefaultValue Map<String, Credentials> credentials,
		@DefaultValue Annotation annotation, @DefaultValue Metrics metrics, @DefaultValue Retry retry,
		@DefaultValue AutoExtend autoExtend, @DefaultValue Fencing fencing) {

	/**
	 * The nodes as they are listed now: those of the bean stay what they were at the
	 * start. Only what is asked for is read, because it is read for each connection, the
	 * first ones while the application starts.
	 */
	static List<Node> currentNodes(Binder binder) {
		return binder.bind("redlock.nodes", Bindable.listOf(Node.class)).orElseGet(List::of);
	}

	/**
	 * The further sets of nodes as they are now.
	 */
	static Map<String, NodeSet> currentSets(Binder binder) {
		return binder.bind("redlock.sets", Bindable.mapOf(String.class, NodeSet.class)).orElseGet(Map::of);
	}

	/**
	 * The credentials as they are now.
	 */
	static Map<String, Credentials> currentCredentials(Binder binder) {
		return binder.bind("redlock.credentials", Bindable.mapOf(String.class, Credentials.class)).orElseGet(Map::of);
	}

	/**
	 * Where the locks are kept.
	 */
	public enum Mode {

		/** On the Redis nodes. */
		REDIS,

		/** In the memory of the application, for tests: it excludes nobody else. */
		IN_MEMORY

	}

	/**
	 * What happens at the start beside applications with conflicting nodes.
	 */
	public enum OnConflictingNodes {

		/** The application fails to start. */
		FAIL,

		/** There is an alarm, and locks may have two holders. */
		WARN

	}

	/**
	 * What connects to nodes.
	 */
	public enum ClientType {

		/** Jedis. */
		JEDIS,

		/** Lettuce. */
		LETTUCE

	}

	/**
	 * A further set of nodes.
	 *
	 * @param nodes Independent Redis nodes, as under redlock.nodes.
	 * @param keyPrefix Put in front of every resource to make its key. As
	 * redlock.key-prefix if not set.
	 */
	public record NodeSet(@DefaultValue List<Node> nodes, @Nullable String keyPrefix) {
	}

	/**
	 * Annotated methods.
	 *
	 * @param order Order of the advice around annotated methods. Less than that of
	 * transactions, so that the commit comes before the release.
	 * @param onUnadvisable What happens at start-up if no proxy can intercept an
	 * annotated method, because it is private for instance.
	 */
	public record Annotation(@DefaultValue(DEFAULT_ORDER) int order,
			@DefaultValue("fail") OnUnadvisable onUnadvisable) {

		/**
		 * {@value io.github.redlock.internal.aop.DistributedLockAdvisor#ORDER}, as text.
		 */
		static final String DEFAULT_ORDER = "2147483547";

		/**
		 * What happens if no proxy can intercept an annotated method.
		 */
		public enum OnUnadvisable {

			/** The application does not start. */
			FAIL,

			/** A warning is logged, and the method runs without a lock. */
			WARN

		}

	}

	/**
	 * One node: a host, a URL, a master that Sentinel manages, or a whole cluster.
	 *
	 * @param name Name in statistics, events and logs. Host and port by default.
	 * @param host Host name or address. Excludes url.
	 * @param port Port, 6379 by default. Excludes url.
	 * @param url Address as a URL: redis://user:password@host:port/database, or rediss://
	 * for TLS. Excludes host and port.
	 * @param username User of the access control list. The default user if not set.
	 * @param password Password.
	 * @param database Database number, 0 by default.
	 * @param ssl TLS.
	 * @param sentinel The Sentinel that knows the master, if it has a name.
	 * @param cluster The cluster, if it has nodes.
	 */
	public record Node(@Nullable String name, @Nullable String host, @Nullable Integer port, @Nullable String url,
			@Nullable String username, @Nullable String password, @Nullable Integer database, @DefaultValue Ssl ssl,
			@DefaultValue Sentinel sentinel, @DefaultValue Cluster cluster) {

		/** An address of version 6 is in brackets where a port follows. */
		private static final Pattern HOST_AND_PORT = Pattern.compile("([^:]+|\\[.*]):(\\d{1,5})");

		/**
		 * A node without an entry of its own: {@code host:port}, {@code host} or a URL.
		 * Spring Boot binds {@code redlock.nodes=a:1,b:2} by it.
		 * @param address the address
		 * @return a node with nothing but its address
		 */
		public static Node of(String address) {
			String text = address.trim();
			Matcher hostAndPort = HOST_AND_PORT.matcher(text);
			if (text.contains("://")) {
				return at(null, null, text);
			}
			return hostAndPort.matches()
					? at(hostAndPort.group(1).replaceAll("[\\[\\]]", ""), Integer.valueOf(hostAndPort.group(2)), null)
					: at(text, null, null);
		}

		/** Leaves the password out. */
		@Override
		public String toString() {
			return "Node[name=" + this.name + ", host=" + this.host + ", port=" + this.port + "]";
		}

		static Node at(@Nullable String host, @Nullable Integer port, @Nullable String url) {
			return new Node(null, host, port, url, null, null, null, new Ssl(null, null),
					new Sentinel(null, List.of(), null, null), new Cluster(List.of()));
		}

	}

	/**
	 * TLS of one node.
	 *
	 * @param enabled Whether to use TLS. On by default if a bundle is set or the URL
	 * begins with rediss://.
	 * @param bundle Name of the SSL bundle with certificates and keys. The system's trust
	 * store if not set.
	 */
	public record Ssl(@Nullable Boolean enabled, @Nullable String bundle) {
	}

	/**
	 * What happens after a failed attempt.
	 *
	 * @param count How many more attempts follow a failed one, or, once a release has
	 * ended a pause early, the time that they would take. -1 for no limit.
	 * @param delay How long to pause before the next attempt. Longer while the
	 * application waits for hundreds of resources.
	 * @param jitter The most by which a pause is made longer or shorter, at random.
	 */
	public record Retry(@DefaultValue("3") int count, @DefaultValue("200ms") Duration delay,
			@DefaultValue("100ms") Duration jitter) {
	}

	/**
	 * Extension of locks that are in use.
	 *
	 * @param enabled Whether annotated methods and blocks extend their lock while they
	 * run.
	 * @param after Share of the ttl after which the extension begins, above 0 and at most
	 * 0.9. A third by default, so that two thirds are left for trying again.
	 */
	public record AutoExtend(@DefaultValue("true") boolean enabled, @DefaultValue("0.3333333333333333") double after) {
	}

	/**
	 * Fencing tokens.
	 *
	 * @param enabled Whether locks carry fencing tokens. All clients of a resource must
	 * agree on it.
	 */
	public record Fencing(@DefaultValue("true") boolean enabled) {
	}

	/**
	 * The login at one node.
	 *
	 * @param username User of the node's access control list. Without it, its default
	 * user.
	 * @param password Password of that user.
	 */
	public record Credentials(@Nullable String username, @Nullable String password) {

		/** Leaves the password out. */
		@Override
		public String toString() {
			return "Credentials[username=" + this.username + "]";
		}

	}

	/**
	 * A node that is whatever server Sentinel says is the master. Excludes host, url and
	 * cluster.
	 *
	 * @param master Name of the master.
	 * @param nodes Addresses of the Sentinel servers, as host:port; the port is 26379 by
	 * default.
	 * @param username User of the access control list of the Sentinel servers.
	 * @param password Password of the Sentinel servers.
	 */
	public record Sentinel(@Nullable String master, @DefaultValue List<String> nodes, @Nullable String username,
			@Nullable String password) {

		/** Leaves the password out. */
		@Override
		public String toString() {
			return "Sentinel[master=" + this.master + ", nodes=" + this.nodes + "]";
		}

	}

	/**
	 * A node that is a whole Redis Cluster, with one vote. Excludes host, url and
	 * sentinel.
	 *
	 * @param nodes Addresses of some of its servers, as host:port; the others are found
	 * by them.
	 */
	public record Cluster(@DefaultValue List<String> nodes) {
	}

	/**
	 * Meters.
	 *
	 * @param enabled Whether locks and nodes are measured, where there is a
	 * MeterRegistry.
	 */
	public record Metrics(@DefaultValue("true") boolean enabled) {
	}

}
