/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.autoconfigure;

import java.util.List;

import org.jspecify.annotations.Nullable;

import org.springframework.boot.autoconfigure.service.connection.ConnectionDetails;
import org.springframework.boot.ssl.SslBundle;
import org.springframework.util.Assert;

/**
 * Supplies the addresses and credentials of the Redis nodes. By default, they are read
 * from {@code redlock.nodes}. Define a bean of this type to supply them programmatically,
 * for example to rotate passwords. <pre class="code">
 * &#64;Bean
 * RedlockConnectionDetails lockNodes(Vault vault) {
 *     return () -&gt; List.of(RedlockConnectionDetails.Node.of("redis1", 6379, "locker", vault.password()));
 * }
 * </pre>
 * <p>
 * Testcontainers and Docker Compose service connections provide such beans automatically.
 *
 * @since 1.0.0
 */
public interface RedlockConnectionDetails extends ConnectionDetails {

	/**
	 * Return the nodes. This method is called at startup and again before each connection
	 * is opened, so changes to the username, password, host, port and SSL bundle apply to
	 * the next connection. You must restart the application to add, remove or rename a
	 * node, to change its topology, database or number of replicas, or to enable or
	 * disable TLS.
	 * <p>
	 * Implementations must be thread-safe. This method may block, but the node that needs
	 * the new connection is unavailable until the method returns. If a call after startup
	 * throws an exception, the last known settings are used.
	 * @return the nodes, or an empty list to use the application's own Redis connection
	 * as the only node
	 */
	List<Node> getNodes();

	/**
	 * The connection settings of one node. A minor release can add components, but keeps
	 * the existing constructors. Do not use this record in record patterns.
	 *
	 * @param name the unique name of the node in logs, events and metrics
	 * @param host the host name or IP address
	 * @param port the port
	 * @param username the ACL username, or {@code null} for the default user
	 * @param password the password, or {@code null} if none is required
	 * @param database the database index
	 * @param sslBundle the SSL bundle, or {@code null} to connect without TLS
	 * @param topology whether the node is a standalone server, a Sentinel-managed master
	 * or a cluster
	 * @param waitForReplicas the number of replicas that must acknowledge a lock, zero or
	 * more, or {@code null} to use {@code redlock.wait-for-replicas}
	 */
	record Node(String name, String host, int port, @Nullable String username, @Nullable String password, int database,
			@Nullable SslBundle sslBundle, Topology topology, @Nullable Integer waitForReplicas) {

		/**
		 * Create the settings for a node that waits for the default number of replicas.
		 * @param name the unique name of the node in logs, events and metrics
		 * @param host the host name or IP address
		 * @param port the port
		 * @param username the ACL username, or {@code null} for the default user
		 * @param password the password, or {@code null} if none is required
		 * @param database the database index
		 * @param sslBundle the SSL bundle, or {@code null} to connect without TLS
		 * @param topology the kind of deployment
		 */
		public Node(String name, String host, int port, @Nullable String username, @Nullable String password,
				int database, @Nullable SslBundle sslBundle, Topology topology) {
			this(name, host, port, username, password, database, sslBundle, topology, null);
		}

		/**
		 * Create the settings for a standalone server.
		 * @param name the unique name of the node in logs, events and metrics
		 * @param host the host name or IP address
		 * @param port the port
		 * @param username the ACL username, or {@code null} for the default user
		 * @param password the password, or {@code null} if none is required
		 * @param database the database index
		 * @param sslBundle the SSL bundle, or {@code null} to connect without TLS
		 */
		public Node(String name, String host, int port, @Nullable String username, @Nullable String password,
				int database, @Nullable SslBundle sslBundle) {
			this(name, host, port, username, password, database, sslBundle, new Server());
		}

		/**
		 * Create the settings for a standalone server that requires no authentication.
		 * The node uses database 0, connects without TLS, and is named {@code host:port}.
		 * @param host the host name or IP address
		 * @param port the port, from 1 to 65535
		 * @return the settings
		 * @throws IllegalArgumentException if the host is blank or the port is out of
		 * range
		 */
		public static Node of(String host, int port) {
			return of(host, port, null, null);
		}

		/**
		 * Create the settings for a standalone server with credentials. The node uses
		 * database 0, connects without TLS, and is named {@code host:port}. If its
		 * address can change while the application runs, use a constructor to give it a
		 * fixed name.
		 * @param host the host name or IP address
		 * @param port the port, from 1 to 65535
		 * @param username the ACL username, or {@code null} for the default user
		 * @param password the password, or {@code null} if none is required
		 * @return the settings
		 * @throws IllegalArgumentException if the host is blank or the port is out of
		 * range
		 */
		public static Node of(String host, int port, @Nullable String username, @Nullable String password) {
			Assert.hasText(host, "host is null or blank; use a host name or an IP address");
			Assert.isTrue(port >= 1 && port <= 65535,
					() -> "port = " + port + " is not a valid port; use a number from 1 to 65535");
			return new Node(host + ":" + port, host, port, username, password, 0, null);
		}

		/**
		 * Return a description that omits the password.
		 */
		@Override
		public String toString() {
			return "Node[name=" + this.name + ", host=" + this.host + ", port=" + this.port + "]";
		}

	}

	/**
	 * The kind of Redis deployment that a node represents. A minor release can add
	 * further kinds, so give a {@code switch} a default branch.
	 */
	sealed interface Topology {

	}

	/**
	 * A standalone Redis server.
	 */
	record Server() implements Topology {
	}

	/**
	 * A master that is managed by Redis Sentinel. The host and port of the {@link Node}
	 * identify the first Sentinel server.
	 *
	 * @param master the name of the master
	 * @param nodes the addresses of all Sentinel servers, including the first one
	 * @param username the ACL username for the Sentinel servers, or {@code null} for the
	 * default user
	 * @param password the password for the Sentinel servers, or {@code null} if none is
	 * required
	 */
	record Sentinel(String master, List<Address> nodes, @Nullable String username,
			@Nullable String password) implements Topology {

		/**
		 * Return a description that omits the password.
		 */
		@Override
		public String toString() {
			return "Sentinel[master=" + this.master + ", nodes=" + this.nodes + "]";
		}

	}

	/**
	 * A Redis Cluster, which counts as a single node in the quorum. The host and port of
	 * the {@link Node} identify the first seed address.
	 *
	 * @param nodes the seed addresses of the cluster, including the first one
	 */
	record Cluster(List<Address> nodes) implements Topology {
	}

	/**
	 * The network address of a server.
	 *
	 * @param host the host name or IP address
	 * @param port the port
	 */
	record Address(String host, int port) {

		@Override
		public String toString() {
			return this.host + ":" + this.port;
		}

	}

}
