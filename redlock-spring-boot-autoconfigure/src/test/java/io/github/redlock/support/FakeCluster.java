/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.support;

import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.stream.IntStream;

import io.github.redlock.RedlockListener;
import io.github.redlock.event.LockAcquiredEvent;
import io.github.redlock.event.LockExtendedEvent;
import io.github.redlock.event.LockLostEvent;
import io.github.redlock.event.LockNotAcquiredEvent;
import io.github.redlock.event.LockReleaseFailedEvent;
import io.github.redlock.event.LockReleasedEvent;
import io.github.redlock.event.NodeDownEvent;
import io.github.redlock.event.NodeErrorEvent;
import io.github.redlock.event.NodeUpEvent;
import io.github.redlock.event.QuorumLostEvent;
import io.github.redlock.event.QuorumRegainedEvent;
import io.github.redlock.event.RedlockEvent;
import io.github.redlock.internal.client.DefaultRedlock;
import io.github.redlock.internal.client.DefaultRedlockBuilder;

/**
 * A set of {@link FakeLockNode fake nodes} that share one {@link VirtualTime}.
 */
public final class FakeCluster {

	/** The default time after which a request to a frozen node fails. */
	public static final Duration COMMAND_TIMEOUT = Duration.ofSeconds(2);

	private final VirtualTime time = new VirtualTime();

	private final List<FakeLockNode> nodes;

	private int nextSeed = 42;

	public FakeCluster(int size) {
		this.nodes = IntStream.range(0, size).mapToObj((i) -> new FakeLockNode("node" + i, this.time)).toList();
	}

	public VirtualTime time() {
		return this.time;
	}

	public FakeLockNode node(int index) {
		return this.nodes.get(index);
	}

	public List<FakeLockNode> nodes() {
		return this.nodes;
	}

	/**
	 * Create a client. All clients of this cluster share its nodes and its clock, but
	 * each client tracks node health separately.
	 */
	public DefaultRedlock client() {
		return client((builder) -> {
		});
	}

	public DefaultRedlock client(Consumer<DefaultRedlockBuilder> customizer) {
		DefaultRedlockBuilder builder = TestClients.builder()
			.nodes(this.nodes)
			.time(this.time)

			.random(new Random(this.nextSeed++));
		customizer.accept(builder);
		DefaultRedlock redlock = builder.assemble();
		this.time.advance(Duration.ZERO);
		return redlock;
	}

	/** Count the nodes on which the resource is locked with the given value. */
	public long holding(String resource, String value) {
		return this.nodes.stream().filter((node) -> value.equals(node.valueOf(resource))).count();
	}

	/** Count the nodes on which the resource is locked. */
	public long holding(String resource) {
		return this.nodes.stream().filter((node) -> node.valueOf(resource) != null).count();
	}

	/** Clear the command log of every node. */
	public void clearLogs() {
		this.nodes.forEach((node) -> node.log().clear());
	}

	/** A listener that records a short description of each event. */
	public static class Recorder implements RedlockListener {

		private final List<String> events = new CopyOnWriteArrayList<>();

		public List<String> events() {
			return this.events;
		}

		/** Return the recorded events that start with the given prefix. */
		public List<String> events(String kind) {
			return this.events.stream().filter((event) -> event.startsWith(kind)).toList();
		}

		@Override
		public void onEvent(RedlockEvent event) {
			this.events.add(describe(event));
		}

		public static String describe(RedlockEvent event) {
			if (event instanceof LockAcquiredEvent e) {
				return "acquired " + e.resources();
			}
			if (event instanceof LockNotAcquiredEvent e) {
				return "acquireFailed " + e.resources() + " " + e.error().getReason();
			}
			if (event instanceof LockExtendedEvent e) {
				return "extended " + e.resources();
			}
			if (event instanceof LockLostEvent e) {
				return "lost " + e.resources();
			}
			if (event instanceof LockReleasedEvent e) {
				return "released " + e.resources() + " " + e.wasValid();
			}
			if (event instanceof LockReleaseFailedEvent e) {
				return "releaseFailed " + e.resources();
			}
			if (event instanceof NodeErrorEvent e) {
				return "nodeError " + e.node();
			}
			if (event instanceof NodeDownEvent e) {
				return "nodeDown " + e.node();
			}
			if (event instanceof NodeUpEvent e) {
				return "nodeUp " + e.node();
			}
			if (event instanceof QuorumLostEvent e) {
				return "quorumLost " + e.availableNodes() + " of " + e.quorum();
			}
			if (event instanceof QuorumRegainedEvent e) {
				return "quorumRegained " + e.availableNodes() + " of " + e.quorum();
			}
			return "nodesConflict";
		}

	}

}
