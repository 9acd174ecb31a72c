/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.core.membership;

import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Predicate;

import io.github.redlock.internal.core.concurrent.TimeSource;
import io.github.redlock.internal.core.node.MembershipStore;
import org.jspecify.annotations.Nullable;

/**
 * Decides when fencing counters must be copied between nodes. Each node stores a
 * synchronization marker. The marker names the node list for which the node's counters
 * were last synchronized. The counters must be copied if a marker is outdated, invalid or
 * missing. Markers are invalidated while instances use different node lists, and a marker
 * is missing if its node is new or has lost its data.
 * <p>
 * Thread-safe.
 */
final class FencingCounterSync {

	private static final String INVALID = "-";

	private static final int REQUIRED_HEARTBEATS = 2;

	private final TimeSource time;

	private final String list;

	/** The synchronization markers to write to the nodes with the next heartbeat. */
	private final Map<MembershipStore, String> pendingMarkers = new HashMap<>();

	/**
	 * The number of consecutive heartbeats in which a quorum responded and no instance
	 * used a different node list.
	 */
	private int quietHeartbeats;

	/**
	 * Identifies the copy operation in progress, or is {@code null} if none is running or
	 * its result must be ignored.
	 */
	private @Nullable Object transfer;

	FencingCounterSync(TimeSource time, String list) {
		this.time = time;
		this.list = list;

	}

	synchronized String takeMarker(MembershipStore store) {
		return Objects.requireNonNullElse(this.pendingMarkers.remove(store), "");
	}

	/**
	 * Record that another instance uses a different node list, and invalidate the
	 * synchronization markers on the given nodes.
	 */
	synchronized void invalidate(Collection<MembershipStore> stores) {
		interrupt();
		mark(stores, INVALID);
	}

	/**
	 * Discard all synchronization progress, because another instance may be using a
	 * different node list.
	 */
	synchronized void interrupt() {
		this.quietHeartbeats = 0;
		this.transfer = null;
		this.pendingMarkers.clear();
	}

	/**
	 * Record a heartbeat in which a quorum responded and no instance used a different
	 * node list. If necessary, this method also starts copying the fencing counters.
	 * @param markers the marker of each node that responded
	 * @param aliases the node lists of the other instances. These lists refer to the same
	 * servers as this instance's list, possibly by other addresses
	 * @param responsible whether this instance should copy the counters
	 * @return the reason why the node list must not be changed again yet, if there is one
	 */
	synchronized Optional<String> advance(Map<MembershipStore, String> markers, List<String> aliases,
			boolean responsible) {
		Predicate<String> current = (marker) -> marker.equals(this.list) || aliases.contains(marker);
		boolean quiet = ++this.quietHeartbeats >= REQUIRED_HEARTBEATS;
		if (markers.values().stream().allMatch(current)) {
			return quiet ? Optional.empty() : Optional.of("waiting for a second heartbeat");
		}
		if (markers.values().stream().allMatch(String::isEmpty)) {
			// No node has a synchronization marker, so all nodes are new and have no
			// counters to copy.
			mark(markers.keySet(), this.list);
		}
		else if (quiet && responsible && this.transfer == null && this.pendingMarkers.isEmpty()) {
			copy(List.copyOf(markers.keySet()));
		}
		// Invalidate markers that name an old node list, so that the counters are also
		// copied if the instances later return to that list.
		markers.forEach((store, marker) -> {
			if (!marker.isEmpty() && !marker.equals(INVALID) && !current.test(marker)) {
				this.pendingMarkers.putIfAbsent(store, INVALID);
			}
		});
		return Optional.of("the fencing counters are being synchronized");
	}

	private void copy(List<MembershipStore> stores) {
		Object started = new Object();
		this.transfer = started;

		new FencingCounterCopy(this.time, stores, (success) -> copied(started, success ? stores : List.of())).begin();
	}

	private synchronized void copied(Object started, List<MembershipStore> stores) {
		if (started.equals(this.transfer)) {
			this.transfer = null;
			mark(stores, this.list);
		}
	}

	private void mark(Collection<MembershipStore> stores, String marker) {
		stores.forEach((store) -> this.pendingMarkers.put(store, marker));
	}

}
