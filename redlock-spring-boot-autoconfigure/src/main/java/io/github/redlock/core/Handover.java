package io.github.redlock.core;

import java.time.Duration;

import io.github.redlock.spi.LockRequest;

/**
 * A lease that its holder has given up, and that a waiter of the same process may take
 * over without asking a node. Meanwhile it is valid for nobody.
 * <p>
 * While its tokens last, a lease may be handed over any number of times in its first two
 * milliseconds. After that, hand-overs stop at {@value #MAX_HOLDERS} holders or a tenth
 * of a second, so that other processes get their turn. Passing a lock to another process
 * takes about half a millisecond; where holders need it for microseconds, it would be
 * idle for most of the time.
 *
 * @param votes the round that won the lease
 * @param ttl the ttl that the nodes confirmed last
 * @param deadline when the lock would have stopped being valid for the previous holder
 * @param settings those of the previous holder
 * @param onTaken ends the release of the previous holder
 */
record Handover(VotingRound votes, Duration ttl, long deadline, LockSettings settings, Runnable onTaken) {

	static final int MAX_HOLDERS = 16;

	static final long MIN_NANOS = Duration.ofMillis(2).toNanos();

	static final long MAX_NANOS = Duration.ofMillis(100).toNanos();

	/** The fencing tokens that a lease reserves: about one for each holder of 2 ms. */
	static final int TOKENS = 256;

	/**
	 * Whether a lease may have another holder.
	 * @param overlapped whether callers of this process wait for other sets with some of
	 * the same resources: their turn comes four times as often as that of other processes
	 */
	static boolean isAllowed(Lease lease, boolean overlapped, long now) {
		LockRequest request = lease.request;
		boolean tokenLeft = !request.isFenced() || lease.token() < request.token();
		boolean few = lease.handovers + 1 < (overlapped ? MAX_HOLDERS / 4 : MAX_HOLDERS);
		return request.isExclusive() && tokenLeft && now - lease.requestedAt < (few ? MAX_NANOS : MIN_NANOS);
	}

	/**
	 * Whether the lease is as good for a waiter as one of its own: it is renewed in the
	 * same way, and two thirds of its validity are left.
	 */
	boolean suits(Duration wantedTtl, LockSettings next, long now) {
		boolean alike = next.permits() == 1 && this.settings.autoExtend() && next.autoExtend()
				&& this.ttl.equals(wantedTtl) && this.settings.driftFactor() == next.driftFactor();
		long validity = Validity.deadline(0, wantedTtl, next.driftFactor());
		return alike && this.deadline - now > 0 && now - this.votes.lease.confirmedAt < validity / 3;
	}

}
