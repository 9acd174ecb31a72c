/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.simulation;

/**
 * The faults that the simulation can inject. Each run enables only a random subset of the
 * faults, because some states are unlikely to be reached when all kinds of faults occur
 * together.
 */
enum Fault {

	/** The latency of a link temporarily exceeds the command timeout or the TTL. */
	SLOW_LINK,

	/** A connection breaks and loses requests or replies. */
	BROKEN_CONNECTION,

	/** A request from a broken connection arrives after later requests. */
	LATE_DELIVERY,

	/** The driver resends unanswered requests after a connection breaks. */
	DUPLICATE_DELIVERY,

	/** A link temporarily blocks all traffic without reporting an error. */
	PARTITION,

	/** A server restarts with its data intact. */
	CRASH,

	/** A server process is temporarily suspended. */
	FREEZE,

	/** A server clears its script cache. */
	SCRIPT_FLUSH,

	/** A server temporarily responds with errors. */
	ERROR_REPLIES,

	/** Clocks drift, but stay within the limit that the algorithm assumes. */
	CLOCK_DRIFT,

	/** The wall clock of a process jumps. */
	WALL_CLOCK_JUMP,

	/** A client process is temporarily suspended. */
	PAUSE,

	/** A client process may pause whenever it reads a clock or sends a request. */
	PAUSE_ANYWHERE,

	/** A caller is interrupted. */
	INTERRUPT,

	/** A future is canceled. */
	CANCEL,

	/** A lock is released by a thread that did not acquire it. */
	FOREIGN_RELEASE,

	/** A {@code Redlock} is closed while it is in use. */
	CLOSE,

	/** A client process is killed. */
	KILL,

	/** A server loses its data. The algorithm assumes that this fault never occurs. */
	DATA_LOSS,

	/** Clocks drift beyond the limit that the algorithm assumes. */
	CLOCK_DRIFT_BEYOND_BOUND,

	/**
	 * The clock of a server jumps. The algorithm assumes that this fault never occurs.
	 */
	SERVER_CLOCK_JUMP;

	/** Return whether this fault voids the guarantee of mutual exclusion. */
	boolean violatesAssumptions() {
		return ordinal() >= DATA_LOSS.ordinal();
	}

	/** Return whether this fault occurs at a specific time rather than continuously. */
	boolean isEvent() {
		return this != CLOCK_DRIFT && this != CLOCK_DRIFT_BEYOND_BOUND && this != PAUSE_ANYWHERE;
	}

	/** Return whether lock operations must succeed despite this fault. */
	boolean isHarmless() {
		return switch (this) {
			case SCRIPT_FLUSH, CLOCK_DRIFT, WALL_CLOCK_JUMP, INTERRUPT, CANCEL, FOREIGN_RELEASE -> true;
			default -> false;
		};
	}

}
