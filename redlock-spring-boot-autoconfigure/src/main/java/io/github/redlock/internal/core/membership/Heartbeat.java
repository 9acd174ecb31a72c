/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.core.membership;

import java.util.List;
import java.util.stream.Stream;

/**
 * The record that an instance periodically writes to each of its nodes.
 *
 * @param state the state of the instance
 * @param sequence the sequence number of this heartbeat
 * @param reached how many nodes responded to the previous heartbeat
 * @param addresses the addresses of the instance's nodes, in sorted order
 */
record Heartbeat(State state, long sequence, int reached, List<String> addresses) {

	static Heartbeat parse(String text) {
		String[] fields = text.split("\\|", -1);
		return new Heartbeat(State.parse(fields[0]), Long.parseLong(fields[1]), Integer.parseInt(fields[2]),
				List.of(fields[3].split(",", -1)));
	}

	String format() {
		return this.state + "|" + this.sequence + "|" + this.reached + "|" + list();
	}

	String list() {
		return String.join(",", this.addresses);
	}
	enum State {

		/**
		 * The instance is still checking its node list. Other instances do not report a
		 * conflict with an instance in this state.
		 */
		STARTING,

		/** The instance has completed its startup. */
		RUNNING,

		/**
		 * The instance has stopped, but some of its lock keys may not have expired yet.
		 */
		STOPPED;

		/**
		 * Parse a state. An unknown one comes from a later release, and counts as
		 * running, so that the node list of that instance is still checked.
		 */
		static State parse(String name) {
			return Stream.of(values()).filter((state) -> state.name().equals(name)).findFirst().orElse(RUNNING);
		}

	}
}
