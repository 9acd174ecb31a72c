package io.github.redlock.core;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

import org.jspecify.annotations.Nullable;

/**
 * The nodes that a client uses.
 *
 * @param nodes those whose identity is known, sorted by that, and then the others
 */
record Members(List<Node> nodes) {

	private static final String FORBIDDEN = "[|,]";

	/**
	 * Those of this client.
	 * @param names by node
	 * @param identities by node, {@code null} for one that it has not reached lately
	 */
	static Members of(List<String> names, List<@Nullable String> identities) {
		List<Node> nodes = new ArrayList<>();
		for (int i = 0; i < names.size(); i++) {
			String identity = identities.get(i);
			nodes.add(new Node((identity != null) ? identity : "", names.get(i).replaceAll(FORBIDDEN, "_")));
		}
		nodes.sort(Comparator.comparing((Node node) -> node.identity.isEmpty()).thenComparing(Node::identity));
		return new Members(nodes);
	}

	/**
	 * Those of somebody else, as {@link #list} and {@link #names} have described them.
	 */
	static Members parse(String list, String names) {
		String[] each = names.split(",", -1);
		List<Node> nodes = new ArrayList<>();
		for (String identity : list.split(",", -1)) {
			nodes.add(new Node(identity, (nodes.size() < each.length) ? each[nodes.size()] : identity));
		}
		return new Members(nodes);
	}

	/**
	 * What clients with the same nodes have in common.
	 */
	String list() {
		return this.nodes.stream().map(Node::identity).collect(Collectors.joining(","));
	}

	String names() {
		return this.nodes.stream().map(Node::name).collect(Collectors.joining(","));
	}

	/**
	 * Whether clients with these nodes and clients with those exclude each other: every
	 * quorum of the one has a node in common with every quorum of the other. One of these
	 * that is not known does not vote, and so is in no quorum.
	 * @param inDoubt whether one of those that is not known may be any; else it is the
	 * one with the same name
	 */
	boolean goTogetherWith(Members other, boolean inDoubt) {
		int size = this.nodes.size();
		int otherSize = other.nodes.size();
		long common = this.nodes.stream()
			.filter((node) -> node.identity.isEmpty()
					|| other.nodes.stream().anyMatch((each) -> node.isSameAs(each, inDoubt)))
			.count();
		return Quorum.sizeFor(size) + Quorum.sizeFor(otherSize) > size + otherSize - Math.min(common, otherSize);
	}

	/**
	 * Whether a node is one of these, as far as is known.
	 */
	boolean have(String identity) {
		return this.nodes.stream().anyMatch((node) -> node.isSameAs(new Node(identity, ""), false));
	}

	/**
	 * How to get from other nodes to these, one at a time.
	 * @return the lists of names, the first and the last included
	 */
	List<String> stepsFrom(Members other) {
		Set<String> wanted = sorted();
		Set<String> current = new TreeSet<>();
		for (Node node : other.nodes) {
			Optional<Node> own = this.nodes.stream().filter((each) -> each.isSameAs(node, false)).findFirst();
			current.add(own.isPresent() ? own.get().name
					: wanted.contains(node.name) ? node.name + " (another server)" : node.name);
		}
		List<String> steps = new ArrayList<>();
		steps.add(current.toString());
		while (!current.equals(wanted)) {
			Optional<String> missing = wanted.stream().filter((name) -> !current.contains(name)).findFirst();
			Optional<String> surplus = current.stream().filter((name) -> !wanted.contains(name)).findFirst();
			if (missing.isPresent() && (surplus.isEmpty() || current.size() <= wanted.size())) {
				current.add(missing.get());
			}
			else {
				surplus.ifPresent(current::remove);
			}
			steps.add(current.toString());
		}
		return steps;
	}

	private Set<String> sorted() {
		return this.nodes.stream().map(Node::name).collect(Collectors.toCollection(TreeSet::new));
	}

	/**
	 * The names, for people.
	 */
	@Override
	public String toString() {
		return sorted().toString();
	}

	/**
	 * One node.
	 *
	 * @param identity what tells it from all others, empty if unknown: what is written
	 * there, a dot, and which server it is, if that may be asked for
	 * @param name what the client calls it
	 */
	record Node(String identity, String name) {

		private boolean isSameAs(Node other, boolean inDoubt) {
			if (this.identity.isEmpty() || other.identity.isEmpty()) {
				return inDoubt || this.name.equals(other.name);
			}
			boolean unknownServer = this.identity.endsWith(".") || other.identity.endsWith(".");
			return this.identity.equals(other.identity) || (unknownServer && written().equals(other.written()));
		}

		private String written() {
			return this.identity.substring(0, this.identity.indexOf('.') + 1);
		}

	}

}
