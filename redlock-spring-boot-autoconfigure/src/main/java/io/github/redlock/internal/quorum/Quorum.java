package io.github.redlock.internal.quorum;

import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * How many of the nodes have to agree, and how many vote at the moment. The size depends
 * on the configured nodes, not on the reachable ones: two halves of a split network must
 * never both find a quorum. Thread-safe.
 */
public final class Quorum {

	/** The names of the nodes. A node is known by its index in this list. */
	final List<String> nodes;

	public final int size;

	/** How many nodes may be against. For an even N, half of them are too many. */
	public final int tolerated;

	/** How many nodes are not marked down; {@code NodeHealth} counts them. */
	final AtomicInteger voting;

	private final String client;

	public Quorum(String client, List<String> nodes) {
		if (nodes.isEmpty()) {
			throw new IllegalArgumentException("nodes must not be empty");
		}
		this.client = client;
		this.nodes = nodes;
		this.size = sizeFor(nodes.size());
		this.tolerated = nodes.size() - this.size;
		this.voting = new AtomicInteger(nodes.size());
	}

	/**
	 * The smallest number of nodes of which any two sets overlap.
	 */
	public static int sizeFor(int nodes) {
		return nodes / 2 + 1;
	}

	/**
	 * Whether a quorum of the nodes votes, as far as is known.
	 */
	public boolean isVoting() {
		return this.voting.get() >= this.size;
	}

	@Override
	public String toString() {
		return this.client + ": " + this.voting + " of " + this.nodes.size() + " nodes left, quorum " + this.size;
	}

}
