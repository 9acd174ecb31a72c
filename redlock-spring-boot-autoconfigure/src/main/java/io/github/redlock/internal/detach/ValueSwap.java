/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.detach;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;

import io.github.redlock.internal.node.LockCommand;
import io.github.redlock.internal.node.LockRequest;
import io.github.redlock.internal.quorum.Lease;
import io.github.redlock.internal.quorum.NodeGroup;
import io.github.redlock.internal.quorum.VotingRound;
import io.github.redlock.internal.quorum.VotingRound.ReleaseOutcome;

/**
 * Replaces the value of a held lock with a new value on the nodes. If several clients try
 * to replace the same value, at most one succeeds, because each node replaces a value
 * only once and any two quorums share a node.
 * <p>
 * Detaching a lock replaces the holder's value with a value derived from a
 * {@link LockReference}. Resuming the lock replaces that derived value with a new random
 * value. A reference cannot simply contain the holder's value, because a delayed acquire
 * or repair request could set that value again and make a used reference valid again. In
 * contrast, a derived value only ever replaces the value of the call that detaches the
 * lock, or of a call that has failed to resume it.
 */
final class ValueSwap {

	/** The lease of the new value. */
	final Lease lease;

	private final NodeGroup nodes;

	ValueSwap(NodeGroup nodes, Lease previous, String value, Duration ttl) {
		this.nodes = nodes;
		this.lease = new Lease(previous.request().swappedFor(value, ttl), nodes.time.nanoTime(), nodes.members.size());
	}

	/**
	 * Replace the lock value and wait uninterruptibly for the outcome. The caller must
	 * then remove the value that has lost from the nodes.
	 * @param awaitAll whether to wait for every node instead of only a quorum. Without
	 * this wait, another client's swap request could reach a slow node before this
	 * client's request does. That node would then keep an obsolete key for a full TTL.
	 */
	VotingRound run(boolean awaitAll) {
		CompletableFuture<VotingRound> settled = new CompletableFuture<>();
		this.nodes.sendToAll(LockCommand.SWAP, this.lease.request(), this.lease, (round, node, vote) -> {
			if (awaitAll ? round.isComplete() : round.releaseOutcome() != ReleaseOutcome.PENDING) {
				settled.complete(round);
			}
		});
		this.nodes.time.join(settled);
		return settled.join();
	}

	/**
	 * Restore the previous value in the background, on each node that has replaced it.
	 */
	void undo() {
		LockRequest request = this.lease.request();
		this.nodes.sendToAll(this.nodes.open(LockCommand.SWAP,
				request.swappedFor(request.previousValue(), request.ttl()), this.lease, null));
	}

}
