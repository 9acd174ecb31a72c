/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.recipe.election;

import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArraySet;
import java.util.function.BooleanSupplier;

import io.github.redlock.internal.core.event.EventDispatcher;
import io.github.redlock.internal.core.options.MessageValues;

/** The leader elections of one client that have been started. Thread-safe. */
public final class Elections implements DefaultLeaderElection.Registry {

	private final Set<DefaultLeaderElection> started = new CopyOnWriteArraySet<>();

	private final EventDispatcher events;

	private final BooleanSupplier deferred;

	private volatile boolean closed;

	public Elections(EventDispatcher events, BooleanSupplier deferred) {
		this.events = events;
		this.deferred = deferred;
	}

	@Override
	public void add(DefaultLeaderElection election) {
		String name = election.name();
		if (this.started.add(election)) {
			this.events.observe((observer) -> observer.electionStarted(name, () -> isLeader(name)));
		}
		if (this.closed) {
			remove(election);
			throw new IllegalStateException(
					"Cannot start leader election '" + MessageValues.format(name) + "': this Redlock is closed");
		}
	}

	@Override
	public void remove(DefaultLeaderElection election) {
		if (this.started.remove(election)) {
			this.events.observe((observer) -> observer.electionClosed(election.name()));
		}
	}

	private boolean isLeader(String name) {
		return this.started.stream().anyMatch((election) -> election.name().equals(name) && election.isLeader());
	}

	@Override
	public boolean areDeferred() {
		return this.deferred.getAsBoolean();
	}

	public List<DefaultLeaderElection> list() {
		return List.copyOf(this.started);
	}

	/** Close all elections. Their callbacks run concurrently. */
	public void close() {
		this.closed = true;
		this.started.forEach(DefaultLeaderElection::suspend);
		this.started.forEach((election) -> election.awaitReleaseOrAbandon(election.ttl()));
		this.started.forEach(DefaultLeaderElection::close);
	}

}
