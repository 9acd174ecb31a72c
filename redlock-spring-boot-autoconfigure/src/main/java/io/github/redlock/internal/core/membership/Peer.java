/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.core.membership;

import java.time.Duration;
import java.util.List;

import io.github.redlock.internal.core.quorum.Quorum;

/**
 * An application instance, as described by the heartbeat records that were read from the
 * nodes.
 *
 * @param id the instance ID
 * @param heartbeat the peer's most recent heartbeat
 * @param age the age of that heartbeat
 * @param sharedNodes the number of this instance's nodes that store a heartbeat of the
 * peer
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
	 * Return whether the peer uses exactly the given nodes, possibly under other
	 * addresses.
	 */
	boolean uses(List<String> addresses) {
		List<String> own = this.heartbeat.addresses();
		return own.equals(addresses) || (own.size() == addresses.size() && this.sharedNodes == own.size());
	}

	/**
	 * Return whether it is possible that every quorum of the peer's nodes overlaps every
	 * quorum of the given nodes. Different addresses can refer to the same server, so a
	 * node that either instance cannot read is assumed to be shared.
	 * @param unknown the number of given nodes whose heartbeat records could not be read
	 * or were lost
	 */
	boolean mayBeCompatibleWith(List<String> addresses, int unknown) {
		int size = this.heartbeat.addresses().size();
		int possible = this.sharedNodes + unknown + size - this.heartbeat.reached();
		long shared = Math.max(addresses.stream().filter(this.heartbeat.addresses()::contains).count(),
				Math.min(possible, Math.min(size, addresses.size())));
		return Quorum.sizeFor(size) + Quorum.sizeFor(addresses.size()) > size + addresses.size() - shared;
	}
}
