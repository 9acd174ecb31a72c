/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.core.quorum;

import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * The number of nodes that must agree, and the number that are currently available. The
 * quorum size depends on the configured nodes rather than the reachable ones, so that at
 * most one side of a network partition can form a quorum. Thread-safe.
 */
public final class Quorum {

	/**
	 * The node names. A node is identified by its index in this list.
	 */
	final List<String> nodes;

	public final int size;

	/**
	 * The number of nodes that can fail or reject a request without preventing a quorum.
	 */
	public final int tolerated;

	/**
	 * The number of available nodes, maintained by {@link NodeHealth}.
	 */
	final AtomicInteger available;

	public final String name;

	public Quorum(String name, List<String> nodes) {
		if (nodes.isEmpty()) {
			throw new IllegalArgumentException("nodes must not be empty");
		}
		this.name = name;
		this.nodes = nodes;
		this.size = sizeFor(nodes.size());
		this.tolerated = nodes.size() - this.size;
		this.available = new AtomicInteger(nodes.size());
	}

	/**
	 * Return the quorum size for the given number of nodes. The quorum is a strict
	 * majority, so any two quorums share a node.
	 */
	public static int sizeFor(int nodes) {
		return nodes / 2 + 1;
	}

	/**
	 * Return whether a quorum of nodes is currently considered available.
	 */
	public boolean isAvailable() {
		return this.available.get() >= this.size;
	}

	@Override
	public String toString() {
		return this.name + ": " + this.available + " of " + this.nodes.size() + " nodes available, quorum " + this.size;
	}

}
