package io.github.redlock.internal.membership;

import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Predicate;

import io.github.redlock.internal.concurrent.TimeSource;
import io.github.redlock.internal.node.MembershipStore;
import org.jspecify.annotations.Nullable;

/**
 * Decides when fencing counters must be copied between nodes. Each node stores a marker
 * that names the node list for which its counters are synchronized. The marker is
 * invalidated while different lists are in use, and is missing after a data loss.
 * <p>
 * Thread-safe.
 */
final class FencingCounterSync {

	private static final String INVALID = "-";

	private static final int REQUIRED_HEARTBEATS = 2;

	private final TimeSource time;

	private final String list;

	private final boolean fenced;

	/** The markers to write with the next heartbeat. */
	private final Map<MembershipStore, String> pendingMarkers = new HashMap<>();

	/**
	 * The number of consecutive heartbeats in which a quorum reported no other list.
	 */
	private int quietHeartbeats;

	/** Identifies the running transfer, unless it was interrupted. */
	private @Nullable Object transfer;

	FencingCounterSync(TimeSource time, String list, boolean fenced) {
		this.time = time;
		this.list = list;
		this.fenced = fenced;
	}

	synchronized String takeMarker(MembershipStore store) {
		return Objects.requireNonNullElse(this.pendingMarkers.remove(store), "");
	}

	/** Record that another list is in use. */
	synchronized void invalidate(Collection<MembershipStore> stores) {
		interrupt();
		mark(stores, INVALID);
	}

	/** Record that another list may be in use. */
	synchronized void interrupt() {
		this.quietHeartbeats = 0;
		this.transfer = null;
		this.pendingMarkers.clear();
	}

	/**
	 * Record that a quorum showed no other list.
	 * @param markers the marker of each node that responded
	 * @param aliases the lists of the other instances, which name the same servers
	 * @param responsible whether this instance should copy the counters
	 * @return the reason why the next change must wait, if there is one
	 */
	synchronized Optional<String> advance(Map<MembershipStore, String> markers, List<String> aliases,
			boolean responsible) {
		Predicate<String> current = (marker) -> marker.equals(this.list) || aliases.contains(marker);
		boolean quiet = ++this.quietHeartbeats >= REQUIRED_HEARTBEATS;
		if (markers.values().stream().allMatch(current)) {
			return quiet ? Optional.empty() : Optional.of("waiting for a second heartbeat");
		}
		if (markers.values().stream().allMatch(String::isEmpty)) {
			// The nodes are new, so there is nothing to copy.
			mark(markers.keySet(), this.list);
		}
		else if (quiet && responsible && this.transfer == null && this.pendingMarkers.isEmpty()) {
			copy(List.copyOf(markers.keySet()));
		}
		// Invalidate old markers, so that returning to a previous list also triggers a
		// copy.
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
		if (this.fenced) {
			new FencingCounterCopy(this.time, stores, (success) -> copied(started, success ? stores : List.of()))
				.begin();
		}
		else {
			copied(started, stores);
		}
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
