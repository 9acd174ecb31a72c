/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.core.lock;

import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;

import io.github.redlock.internal.core.node.LockRequest;

/**
 * Proposes fencing tokens from a hybrid logical clock. A token is higher than every token
 * that this client has issued or seen, and is at least the wall clock time in
 * microseconds.
 * <p>
 * Tokens increase from holder to holder because any two quorums share a node, and a node
 * accepts only a token that exceeds its fencing counter. If the counters are lost, the
 * wall clock still orders the tokens, provided that the clients' clocks differ by less
 * than the time between two consecutive acquisitions.
 * <p>
 * Two simpler designs are not sufficient. A counter on one server would be a single point
 * of failure. Incrementing a counter on every node and using the highest result could
 * give a later holder the same token or a lower one. Suppose that the counters of nodes
 * 1, 2 and 3 were at 7, 5 and 5. A would lock nodes 1 and 2, receive 8 and 6, and use 8.
 * Later, B would lock nodes 2 and 3, receive 7 and 6, and use 7, which is lower than A's
 * token.
 * <p>
 * Many resources share one fencing counter, so other clients keep raising that counter.
 * If the local clock is behind, the nodes would therefore reject most proposed tokens,
 * even for idle resources. To avoid these rejections, the generator tracks how far its
 * clock is behind and adds that offset to each clock reading.
 * 
 * @see <a href="https://cse.buffalo.edu/tech-reports/2014-04.pdf">Logical Physical Clocks
 * and Consistent Snapshots in Globally Distributed Databases</a>
 */
public final class FencingTokenGenerator {

	/**
	 * The largest integer that Lua numbers represent exactly. The wall clock time in
	 * microseconds reaches this value in the year 2255.
	 */
	static final long MAX_TOKEN = (1L << 53) - 1;

	private static final long MAX_AHEAD_MICROS = 1000;

	private final LongSupplier wallClockMicros;

	private final AtomicLong highest = new AtomicLong();

	/**
	 * How far the local clock is known to be behind the clocks of other clients, in
	 * microseconds.
	 */
	private final AtomicLong behind = new AtomicLong();

	public FencingTokenGenerator(LongSupplier wallClockMicros) {
		this.wallClockMicros = wallClockMicros;
	}

	/**
	 * Reserve a block of tokens and return the last one.
	 * @throws IllegalStateException if the token would exceed {@link #MAX_TOKEN}
	 */
	long next(int block) {
		long now = this.wallClockMicros.getAsLong() + this.behind.get();
		long token = this.highest.updateAndGet((last) -> Math.max(last + 1, now) + block - 1);
		if (token > MAX_TOKEN) {
			throw new IllegalStateException("The next fencing token (" + token + ") exceeds the maximum of " + MAX_TOKEN
					+ ", probably because the clock of a client was far in the future. Correct that clock, delete the fencing"
					+ " counters (<prefix>fence:*) on all nodes while no lock is held, and restart the clients");
		}
		return token;
	}

	/**
	 * Return how many tokens to reserve. If this client's tokens are already far ahead of
	 * the clock, only one token is reserved. Reserving more would push the fencing
	 * counters further ahead, and the nodes would keep rejecting the tokens of other
	 * clients.
	 */
	int affordable(int wanted) {
		boolean farAhead = wanted > 1
				&& this.highest.get() - this.behind.get() - this.wallClockMicros.getAsLong() > MAX_AHEAD_MICROS;
		return farAhead ? 1 : wanted;
	}

	/** Return the given request with a proposal of up to the wanted number of tokens. */
	LockRequest propose(LockRequest request, int wanted) {
		int block = affordable(wanted);
		return request.withTokens(next(block), block);
	}

	/**
	 * Ensure that all tokens proposed later exceed the given token. A value of
	 * {@link #MAX_TOKEN} or more is ignored, because no valid token could exceed it.
	 */
	public void learn(long token) {
		if (token < MAX_TOKEN) {
			this.highest.accumulateAndGet(token, Math::max);
			this.behind.accumulateAndGet(token - this.wallClockMicros.getAsLong(), Math::max);
		}
	}

}
