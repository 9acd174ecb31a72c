package io.github.redlock.internal.lock;

import java.time.Duration;

import io.github.redlock.internal.node.LockRequest;
import io.github.redlock.internal.quorum.Lease;
import io.github.redlock.internal.quorum.VotingRound;

/**
 * An exclusive lock or permit that its holder has released, and that a waiter in the same
 * process can take over without a round trip. In between, the lease has no valid holder.
 * <p>
 * A handoff overtakes the waiters of other processes, so it is bounded: a lease serves at
 * most {@value #MAX_HOLDERS} holders within 100ms. In its first 2ms, it can serve more,
 * because very short critical sections would otherwise leave the lock idle most of the
 * time.
 *
 * @param votes the round that won the lease
 * @param ttl the TTL that the nodes last confirmed
 * @param deadline the end of the previous holder's validity
 * @param settings the settings of the previous holder
 * @param onTaken completes the release of the previous holder
 */
record Handoff(VotingRound votes, Duration ttl, long deadline, LockSettings settings, Runnable onTaken) {

	static final int MAX_HOLDERS = 16;

	static final long MIN_NANOS = Duration.ofMillis(2).toNanos();

	static final long MAX_NANOS = Duration.ofMillis(100).toNanos();

	/** The number of fencing tokens that a contended lease reserves for its holders. */
	static final int TOKENS = 256;

	/** Return whether a lease can have another holder. */
	static boolean isAllowed(Lease lease, long now) {
		LockRequest request = lease.request();
		boolean tokenLeft = !request.isFenced() || lease.token() < request.token();
		long maxAge = (lease.handoffs() + 1 < MAX_HOLDERS) ? MAX_NANOS : MIN_NANOS;
		return request.permits() != LockRequest.SHARED && tokenLeft && now - lease.requestedAt < maxAge;
	}

	/**
	 * Return whether a waiter can use the lease: it must be renewed in the same way, and
	 * two thirds of its validity must remain.
	 */
	boolean suits(Duration wantedTtl, LockSettings next, long now) {
		boolean alike = next.permits() == this.settings.permits() && this.settings.autoExtend() && next.autoExtend()
				&& this.ttl.equals(wantedTtl) && this.settings.driftFactor() == next.driftFactor();
		long validity = Validity.deadline(0, wantedTtl, next.driftFactor());
		return alike && this.deadline - now > 0 && now - this.votes.lease.confirmedAt() < validity / 3;
	}

}
