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
import io.github.redlock.internal.core.options.LockSettings;
import io.github.redlock.internal.core.quorum.VotingRound;
import io.github.redlock.internal.core.waiting.Backoff;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether a caller keeps trying although its wait time is over. Simultaneous
 * callers can split the votes on a free resource so that none has a quorum. If all of
 * them gave up, the work would run nowhere. They therefore retry with a queue ticket
 * during a short grace period, and the order of the tickets determines the winner.
 * <p>
 * The losers would inherit the lock if it became free during that period. A winner that
 * has seen the split and has a minimum hold time therefore keeps the lock until the
 * period has ended.
 * <p>
 * An attempt is <em>contested</em> if a quorum has responded without agreeing. Suppose
 * that node 1 has granted it, node 2 has denied it, and node 3 is silent. The caller
 * cannot tell two cases apart:
 * <ul>
 * <li>Node 3 hangs, and a simultaneous caller has node 2. Both must retry soon, because
 * their tickets would expire while they waited for the command timeout.</li>
 * <li>Node 2 has a leftover key, and node 3 is about to grant the lock. It is late
 * because it is connecting, waiting for a replica or far away, or because this process
 * was paused. Giving up would report a free resource as held.</li>
 * </ul>
 * A call therefore gives up its first two contested attempts after 200ms, provided that
 * it can still retry. These <em>early retries</em> resolve the first case. Any other
 * attempt waits longer unless the silent nodes are stalled, which resolves the second
 * case. A retry that corrects a permit index or a token is not counted.
 * <p>
 * With an explicit command timeout, node 3 can be so far away that early retries overtake
 * its first vote. That <em>late vote</em> may show that another caller has won nodes 2
 * and 3. A caller with a minimum hold time must not repeat that caller's work, so it
 * waits for the vote before it uses the lock. The grace period covers that wait, because
 * the apparent winner may have retried early too, and must then still be there to take
 * the lock.
 * <p>
 * Not thread-safe.
 */
final class SplitVote {

	/**
	 * How long a contested attempt waits for the remaining nodes before an early retry.
	 * This time is well below the shortest lifetime of a queue entry, whatever the
	 * command timeout.
	 */
	static final long PATIENCE_NANOS = Duration.ofMillis(200).toNanos();

	/** Exceeds the round trip between any two regions. */
	private static final long MAX_LATE_VOTE_NANOS = Duration.ofSeconds(1).toNanos();

	private static final long MIN_GRACE_NANOS = Duration.ofMillis(50).toNanos();

	/**
	 * The length of the grace period in round trips. A split vote is usually resolved
	 * after five: one for the split, one to queue, one for the rollbacks and their
	 * notification, and up to two for the attempt that wins.
	 */
	private static final int GRACE_ROUND_TRIPS = 8;

	/**
	 * The number of attempts that wait for a silent node before the tickets take effect:
	 * the attempt that was split, and the one that enters the queues.
	 */
	private static final int SPLIT_ATTEMPTS = 2;

	private final Backoff backoff;

	private final LockSettings settings;

	private final int quorum;

	private final Duration maxRoundTrip;

	/** The time that a quorum needed for its first response, or -1. */
	private long roundTrip = -1;

	/** The duration of the first rejected attempt. */
	private long rejectedAfter;

	/** The length of the grace period, or zero before the first rejected attempt. */
	private long graceNanos;

	/** The voting round that has entitled the caller to the grace period, if any. */
	private @Nullable VotingRound split;

	/** The latest voting round that was contested, if any. */
	private @Nullable VotingRound contested;

	private long contestedSince;

	private int earlyRetries;

	SplitVote(Backoff backoff, LockSettings settings, int quorum, Duration maxRoundTrip) {
		this.backoff = backoff;
		this.settings = settings;
		this.quorum = quorum;
		this.maxRoundTrip = maxRoundTrip;
	}

	/** Record that a round is contested, and return since when it has been. */
	long contestedSince(VotingRound round, long now) {
		if (this.contested != round) {
			this.contested = round;
			this.contestedSince = now;
			quorumResponded(round, now);
		}
		return this.contestedSince;
	}

	/**
	 * Count an early retry of a contested attempt, and return whether it is allowed. The
	 * grace period then leaves time for that retry, even if the timer was late. This
	 * extends the period to at most 1.6s, so that a loser does not retry after a long
	 * pause.
	 */
	boolean tryEarlyRetry(Attempt attempt, long now) {
		if (this.earlyRetries == SPLIT_ATTEMPTS) {
			return false;
		}
		// A correction takes no ticket, so it does not help to resolve a split.
		if (!attempt.isCorrectable()) {
			this.earlyRetries++;
		}
		startGracePeriod(attempt.firstRound, now);
		long needed = Math.max(now - this.backoff.startedAt(), lateVoteNanos()) + nanosToResolve(this.roundTrip);
		this.graceNanos = Math.max(this.graceNanos, Math.min(needed, nanosToResolve(PATIENCE_NANOS)));
		if (this.split != null) {
			this.backoff.extendTo(this.graceNanos);
		}
		return !this.backoff.isExhausted(now) || graceEnd() - now > 0;
	}

	private void startGracePeriod(VotingRound round, long now) {
		if (this.graceNanos == 0) {
			quorumResponded(round, now);
			this.rejectedAfter = elapsed(round, now);
			long silence = Math.max(this.rejectedAfter - this.roundTrip, 0);
			this.graceNanos = nanosToResolve(this.roundTrip) + SPLIT_ATTEMPTS * silence;
		}
	}

	private static long nanosToResolve(long roundTrip) {
		return Math.max(GRACE_ROUND_TRIPS * roundTrip, MIN_GRACE_NANOS);
	}

	private void quorumResponded(VotingRound round, long now) {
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
		startGracePeriod(rejected, now);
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
		return this.backoff.startedAt() + this.graceNanos;
	}

	/**
	 * Return whether late votes have shown that the vote was not split after all. That
	 * winner may have seen no split, and then does not keep its lock for the grace
	 * period.
	 */
	boolean hadWinner() {
		return this.split != null && hasOtherWinner(this.split);
	}

	/**
	 * Return how long a caller that has won a retry must wait before it uses the lock.
	 */
	long nanosToAwaitLateVotes(long now) {
		return (this.split != null && !this.split.isComplete() && this.earlyRetries > 0)
				? Math.max(this.backoff.startedAt() + lateVoteNanos() - now, 0) : 0;
	}

	/**
	 * Return for how long after the start of the call a late vote is awaited. That is at
	 * most a third of the TTL, because the lock is not renewed during the wait.
	 */
	private long lateVoteNanos() {
		long farthest = Math.min(Nanos.of(this.maxRoundTrip), MAX_LATE_VOTE_NANOS);
		return this.settings.holdAtLeast().isZero() ? 0 : Math.min(farthest, Nanos.of(this.settings.ttl()) / 3);
	}

	/**
	 * Return how much longer the losers of a split vote can reach the nodes, or zero if
	 * there was no split. A loser's round trip is at most twice this caller's, which is
	 * the detour through this caller. Its last attempt takes one more round trip.
	 */
	long nanosUntilLosersGiveUp(long now) {
		// An early retry has not waited for the farthest node, so assume the worst.
		long own = (this.earlyRetries > 0) ? Math.max(this.rejectedAfter, lateVoteNanos()) : this.rejectedAfter;
		long roundTrip = Math.min(2 * Math.max(own, MIN_GRACE_NANOS / GRACE_ROUND_TRIPS), Nanos.of(this.maxRoundTrip));
		long end = this.backoff.startedAt() + nanosToResolve(roundTrip) + roundTrip;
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
