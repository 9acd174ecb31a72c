/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.detach;

import java.time.Duration;
import java.util.List;

import io.github.redlock.internal.concurrent.Nanos;
import io.github.redlock.internal.concurrent.StackReserve;
import io.github.redlock.internal.lock.LockState;
import io.github.redlock.internal.node.LockCommand;
import io.github.redlock.internal.node.LockRequest;
import io.github.redlock.internal.quorum.Lease;
import io.github.redlock.internal.quorum.NodeGroup;
import io.github.redlock.internal.quorum.VotingRound;

/**
 * Implements {@code LockHandle.detach}, which replaces the value of a held lock with a
 * value that is derived from a {@link LockReference}. A {@code Resumption} can then take
 * over the lock.
 */
public final class Detachment {

	/**
	 * The failed attempt of a waiter blocks a repair until its rollback, which takes
	 * about one round trip.
	 */
	private static final int MAX_REPAIRS = 5;

	private final LockState lock;

	private final NodeGroup nodes;

	public Detachment(LockState lock) {
		this.lock = lock;
		this.nodes = lock.nodes();
	}

	/** Detach the lock and return its reference. */
	public String run() {
		StackReserve.check();
		if (this.lock.isScoped()) {
			throw new IllegalStateException("Cannot detach the lock on " + this.lock.resources()
					+ " because it is released when its scope ends. Obtain the lock with acquire() or tryAcquire() instead");
		}
		this.lock.ensureValid();
		boolean copy = this.lock.stopSharing();
		if (copy) {
			// Confirm the lock first, because a copy must not restore a lost lock.
			this.nodes.time.join(this.lock.extend(this.lock.ttl()));
		}
		Duration keep;
		String reference;
		synchronized (this.lock) {
			this.lock.ensureValid();
			keep = timeToStayDetached();
			reference = describe(keep).format(this.lock.newValue());
			this.lock.beginTransfer(keep, "was detached; resume it with its reference");
		}
		swap(copy ? copyReadLock() : this.lock.lease(), LockReference.valueOf(reference), keep, copy);
		if (copy) {
			this.lock.releaseOnNodes(Duration.ZERO, null);
		}
		this.lock.resumeWaiters();
		this.lock.endRelease(null);
		return reference;
	}

	/** Replace the value of a lease on a quorum, or end the lock as lost. */
	private void swap(Lease lease, String value, Duration keep, boolean copy) {
		ValueSwap swap = new ValueSwap(this.nodes, lease, value, keep);
		VotingRound round = swap.run(true);
		boolean confirmed = round.isWon() && !copy;
		// No one can repair a detached lock, so put it on all available nodes now.
		for (int i = 0; i < MAX_REPAIRS && (i == 0 || !round.isWon()); i++) {
			List<Integer> missing = this.lock.repairableNodes(round);
			if (missing.isEmpty() || this.lock.isPastDeadline()) {
				break;
			}
			VotingRound repair = this.nodes.open(LockCommand.REPAIR, lease.request().withTtl(this.lock.ttl()), lease,
					null);
			missing.forEach((node) -> this.nodes.sendTo(node, repair));
			round = swap.run(true);
		}
		// Keys that were created for the swap count only while the lock is valid.
		confirmed |= round.isWon() && !this.lock.isPastDeadline();
		this.nodes.releaseInBackground(lease);
		if (!confirmed) {
			this.nodes.releaseInBackground(swap.lease);
			this.lock.endAsLost("no quorum of nodes confirmed that it was detached (" + round.describeFailures()
					+ "). Acquire it again", round.lastError(), copy);
			throw this.lock.ended();
		}
	}

	/**
	 * Add a reader with a new lock value on the nodes. That reader can be detached
	 * without affecting the other readers of the shared lease.
	 */
	private Lease copyReadLock() {
		LockRequest request = new LockRequest(this.lock.resources(), this.lock.newValue(), this.lock.ttl(),
				LockRequest.NO_TOKEN, 1, LockRequest.SHARED, 0, null);
		Lease lease = new Lease(request, this.nodes.time.nanoTime(), this.nodes.members.size());
		this.nodes.sendToAll(this.nodes.open(LockCommand.REPAIR, request, lease, null));
		return lease;
	}

	/**
	 * Return how long the nodes keep the lock once it is detached. The result is the TTL,
	 * capped at the remainder of {@code maxHold}. However, the result is never less than
	 * the remainder of {@code holdAtLeast}.
	 */
	private Duration timeToStayDetached() {
		Duration maxHold = this.lock.settings().maxHold();
		long nanos = Math.min(this.lock.ttl().toNanos(),
				(maxHold != null) ? Nanos.of(maxHold.minus(this.lock.heldFor())) : Nanos.FOREVER);
		return Duration
			.ofMillis(Math.max(Math.max(nanos / 1_000_000, 1), this.lock.timeToKeep(Duration.ZERO).toMillis()));
	}

	private LockReference describe(Duration keep) {
		// After a handoff, the lease lists the resources in its first holder's order.
		LockRequest request = this.lock.lease().request().withResources(this.lock.resources()).withTtl(this.lock.ttl());
		long now = this.nodes.time.wallClockMicros();
		return new LockReference(request.isFenced() ? request.withTokens(this.lock.fencingToken(), 1) : request,
				Math.max(now - this.lock.heldFor().toNanos() / 1000, 0), now + keep.toMillis() * 1000,
				this.lock.settings().holdAtLeast(), this.lock.settings().maxHold());
	}

}
