package io.github.redlock.autoconfigure;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Collectors;

import io.github.redlock.autoconfigure.RedlockConnectionDetails.Node;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What the connection details say of each node at the moment when a connection to it is
 * opened. Which nodes there are was decided at start-up: votes are counted from them. A
 * node that the details do not name any more, or cannot be asked for, keeps the settings
 * that were last known.
 * <p>
 * Thread-safe.
 */
final class CurrentNodeSettings {

	private static final Logger logger = LoggerFactory.getLogger(CurrentNodeSettings.class);

	private final String property;

	private final RedlockConnectionDetails connectionDetails;

	private final Set<String> names;

	private final Map<String, Node> known = new ConcurrentHashMap<>();

	/** The last problem that was warned of, until there is none or another one. */
	private final AtomicReference<@Nullable String> problem = new AtomicReference<>();

	/**
	 * Begin with what the details said at start-up.
	 * @param property where the nodes are listed
	 * @param connectionDetails asked for each connection
	 * @param nodes checked, each with a name of its own
	 */
	CurrentNodeSettings(String property, RedlockConnectionDetails connectionDetails, List<Node> nodes) {
		this.property = property;
		this.connectionDetails = connectionDetails;
		this.names = names(nodes);
		nodes.forEach((node) -> this.known.put(node.name(), node));
	}

	/**
	 * What a connection is opened with now.
	 * @param name the name of a node that the details named at start-up
	 */
	Node get(String name) {
		Node last = Objects.requireNonNull(this.known.get(name), name);
		Node current = current(last);
		if (current.database() != last.database() || (current.sslBundle() == null) != (last.sslBundle() == null)) {
			throw new IllegalStateException("The database or the use of TLS has changed for node " + name
					+ "; restart the application to apply this change");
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
			warn("They cannot be asked: " + ex, "Connections are opened with what they said before", ex);
			return last;
		}
		if (names(nodes).equals(this.names)) {
			this.problem.set(null);
		}
		else {
			warn("They name " + names(nodes) + ", and " + this.names + " at start-up",
					"Nodes that are gone keep their last settings; restart the application to add or remove nodes",
					null);
		}
		return nodes.stream().filter((node) -> node.name().equals(last.name())).findFirst().orElse(last);
	}

	/**
	 * Once, and not for each connection.
	 */
	private void warn(String what, String consequence, @Nullable Throwable cause) {
		if (!what.equals(this.problem.getAndSet(what))) {
			logger.warn("The connection details of {} have changed in a way that cannot be followed. {}. {}.",
					this.property, what, consequence, cause);
		}
	}

	private static Set<String> names(List<Node> nodes) {
		return nodes.stream().map(Node::name).collect(Collectors.toCollection(LinkedHashSet::new));
	}

}
