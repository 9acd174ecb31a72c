/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.core.lock;

import java.time.Duration;
import java.util.Collections;
import java.util.List;

import io.github.redlock.internal.core.concurrent.Nanos;
import io.github.redlock.internal.core.node.Vote;
import io.github.redlock.internal.core.quorum.VotingRound;
import io.github.redlock.internal.core.waiting.Backoff;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether a caller keeps trying although its wait time is over. Simultaneous
 * callers can split the votes on a free resource so that none has a quorum. If all of
 * them gave up, the work would run nowhere. They therefore retry with a queue ticket
 * during a short grace period, and the order of the tickets determines the winner.
 * <p>
 * The losers would inherit the lock if it became free during that period. A winner with a
 * minimum hold time therefore keeps the lock until the period has ended. Not thread-safe.
 */
final class SplitVote {

	private static final long MIN_GRACE_NANOS = Duration.ofMillis(50).toNanos();

	/**
	 * The length of the grace period in round trips. A split vote is usually resolved
	 * after five: one for the split, one to queue, one for the rollbacks and their
	 * notification, and up to two for the attempt that wins.
	 */
	private static final int GRACE_ROUND_TRIPS = 8;

	/**
	 * How many times the grace period includes the wait for a silent node: for the
	 * attempt that was split, and for the next one. The node then counts as unavailable.
	 */
	private static final int TIMEOUTS = 2;

	private final Backoff backoff;

	private final int quorum;

	private final Duration maxRoundTrip;

	/** The time that a quorum needed for its first response, or -1. */
	private long roundTrip = -1;

	/** The duration of the first rejected attempt. */
	private long rejectedAfter;

	/** The length of the grace period, which the first rejected attempt determines. */
	private long graceNanos;

	/** The voting round that has entitled the caller to the grace period, if any. */
	private @Nullable VotingRound split;

	SplitVote(Backoff backoff, int quorum, Duration maxRoundTrip) {
		this.backoff = backoff;
		this.quorum = quorum;
		this.maxRoundTrip = maxRoundTrip;
	}

	/** Record that a quorum has responded, although other nodes may still be silent. */
	void quorumResponded(VotingRound round, long now) {
		if (this.roundTrip < 0) {
			this.roundTrip = elapsed(round, now);
		}
	}

	private long elapsed(VotingRound round, long now) {
		// A longer time includes a stall of the server, or the time to connect.
		return Math.min(now - round.start, Nanos.of(this.maxRoundTrip));
	}

	/** Decide whether a rejected attempt entitles the caller to the grace period. */
	Decision resolve(VotingRound rejected, long now) {
		if (this.graceNanos == 0) {
			quorumResponded(rejected, now);
			this.rejectedAfter = elapsed(rejected, now);
			long silence = Math.max(this.rejectedAfter - this.roundTrip, 0);
			this.graceNanos = Math.max(GRACE_ROUND_TRIPS * this.roundTrip, MIN_GRACE_NANOS) + TIMEOUTS * silence;
		}
		if (!this.backoff.isExhausted(now) || graceEnd() - now <= 0 || hasOtherWinner(rejected)) {
			return Decision.NO_GRACE;
		}
		// Check for missing votes first, because a vote can arrive at any time.
		boolean complete = rejected.isComplete();
		if (rejected.countEligible() > 0) {
			this.split = rejected;
			return Decision.EXTEND_WAIT;
		}
		return complete ? Decision.NO_GRACE : Decision.AWAIT_VOTES;
	}

	long graceNanos() {
		return this.graceNanos;
	}

	long graceEnd() {
		return this.backoff.startedAt + this.graceNanos;
	}

	/**
	 * Return whether late votes have shown that the vote was not split after all. That
	 * winner has seen no split, and does not keep its lock for the grace period.
	 */
	boolean hadWinner() {
		return this.split != null && hasOtherWinner(this.split);
	}

	/**
	 * Return how much longer the losers of a split vote can reach the nodes, or zero if
	 * there was no split. A loser's round trip is at most twice this caller's, which is
	 * the detour through this caller. Its last attempt takes one more round trip.
	 */
	long nanosUntilLosersGiveUp(long now) {
		long roundTrip = Math.min(2 * Math.max(this.rejectedAfter, MIN_GRACE_NANOS / GRACE_ROUND_TRIPS),
				Nanos.of(this.maxRoundTrip));
		long end = this.backoff.startedAt + Math.max(GRACE_ROUND_TRIPS * roundTrip, MIN_GRACE_NANOS) + roundTrip;
		return (this.split != null) ? Math.max(end - now, 0) : 0;
	}

	/** Return whether a quorum of nodes reports one and the same other holder. */
	private boolean hasOtherWinner(VotingRound rejected) {
		List<String> holders = rejected.votesOf(Vote.Held.class).stream().map(Vote.Held::holder).toList();
		return holders.stream()
			.anyMatch((holder) -> !holder.isEmpty() && Collections.frequency(holders, holder) >= this.quorum);
	}

	enum Decision {

		/**
		 * The vote was not split, the caller still has time to wait, or its grace period
		 * is over.
		 */
		NO_GRACE,

		/**
		 * A node was free for this caller, which may now wait until the grace period
		 * ends.
		 */
		EXTEND_WAIT,

		/** All votes so far are rejections, but a missing vote could show a split. */
		AWAIT_VOTES

	}

}
