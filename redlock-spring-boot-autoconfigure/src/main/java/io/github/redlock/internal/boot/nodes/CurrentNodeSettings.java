/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.boot.nodes;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Collectors;

import io.github.redlock.autoconfigure.RedlockConnectionDetails;
import io.github.redlock.autoconfigure.RedlockConnectionDetails.Node;
import io.github.redlock.internal.core.concurrent.BackgroundLogger;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Reads the settings of a node from the connection details each time a connection is
 * opened. The list of nodes is fixed at startup, because the quorum depends on it. If the
 * connection details no longer list a node or cannot be read, the node keeps its last
 * known settings. This class is thread-safe.
 */
public final class CurrentNodeSettings {

	private static final Logger logger = BackgroundLogger.of(CurrentNodeSettings.class);

	private final String property;

	private final RedlockConnectionDetails connectionDetails;

	private final Set<String> names;

	private final Map<String, Node> known = new ConcurrentHashMap<>();

	/**
	 * The most recently logged problem. It is remembered so that the same warning is not
	 * repeated for each new connection.
	 */
	private final AtomicReference<@Nullable String> problem = new AtomicReference<>();

	public CurrentNodeSettings(String property, RedlockConnectionDetails connectionDetails, List<Node> nodes) {
		this.property = property;
		this.connectionDetails = connectionDetails;
		this.names = names(nodes);
		nodes.forEach((node) -> this.known.put(node.name(), node));
	}

	/**
	 * Return the current settings of a node that was listed at startup.
	 */
	public Node get(String name) {
		Node last = Objects.requireNonNull(this.known.get(name), name);
		Node current = current(last);
		if (current.database() != last.database() || (current.sslBundle() == null) != (last.sslBundle() == null)
				|| current.topology().getClass() != last.topology().getClass()) {
			throw new IllegalStateException("The topology, database index or TLS setting of node " + name
					+ " has changed; restart the application to apply this change. If the database or server differs, stop all"
					+ " instances first, or a lock can have two holders");
		}
		this.known.put(name, current);
		return current;
	}

	private Node current(Node last) {
		List<Node> nodes;
		try {
			nodes = this.connectionDetails.getNodes();
		}
		catch (RuntimeException ex) {
			warn("Failed to read the connection details of " + this.property + " (" + ex
					+ "); using the last known settings", ex);
			return last;
		}
		if (names(nodes).equals(this.names)) {
			this.problem.set(null);
		}
		else {
			warn("The nodes in " + this.property + " changed from " + this.names + " to " + names(nodes)
					+ ". The original nodes remain in use; restart the application to add or remove nodes, only one per"
					+ " rolling update, and wait until the locks of the old list have ended before the next update",
					null);
		}
		return nodes.stream().filter((node) -> node.name().equals(last.name())).findFirst().orElse(last);
	}

	private void warn(String message, @Nullable Throwable cause) {
		if (!message.equals(this.problem.getAndSet(message))) {
			logger.warn(message, cause);
		}
	}

	private static Set<String> names(List<Node> nodes) {
		return nodes.stream().map(Node::name).collect(Collectors.toCollection(LinkedHashSet::new));
	}

}
