package io.github.redlock.internal.membership;

import java.time.Duration;
import java.util.List;

import io.github.redlock.internal.quorum.Quorum;

/**
 * An instance as seen in one round of heartbeats.
 *
 * @param id the instance id
 * @param heartbeat its most recent record
 * @param age the age of that record
 * @param sharedNodes how many of this instance's nodes have a record of it
 */
record Peer(String id, Heartbeat heartbeat, Duration age, int sharedNodes) {
	static Peer parse(String text) {
		String[] fields = text.split("\\|", 3);
		return new Peer(fields[1], Heartbeat.parse(fields[2]), Duration.ofMillis(Long.parseLong(fields[0])), 1);
	}

	/** Combine the records of the same instance from different nodes. */
	Peer merge(Peer other) {
		Peer newer = (this.age.compareTo(other.age) <= 0) ? this : other;
		return new Peer(this.id, newer.heartbeat, newer.age, this.sharedNodes + other.sharedNodes);
	}

	/**
	 * Return whether the peer uses exactly these nodes, possibly under other addresses.
	 */
	boolean uses(List<String> addresses) {
		List<String> own = this.heartbeat.addresses();
		return own.equals(addresses) || (own.size() == addresses.size() && this.sharedNodes == own.size());
	}

	/**
	 * Return whether every quorum of the peer may intersect every quorum of these nodes.
	 * Addresses can be aliases, so a node that either side cannot read counts as shared.
	 * @param unknown the number of these nodes whose records are unknown
	 */
	boolean mayBeCompatibleWith(List<String> addresses, int unknown) {
		int size = this.heartbeat.addresses().size();
		int possible = this.sharedNodes + unknown + size - this.heartbeat.reached();
		long shared = Math.max(addresses.stream().filter(this.heartbeat.addresses()::contains).count(),
				Math.min(possible, Math.min(size, addresses.size())));
		return Quorum.sizeFor(size) + Quorum.sizeFor(addresses.size()) > size + addresses.size() - shared;
	}
}
