package io.github.redlock.internal.lock;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;

import io.github.redlock.internal.node.LockCommand;
import io.github.redlock.internal.node.LockRequest;
import io.github.redlock.internal.node.Vote;
import io.github.redlock.internal.quorum.Lease;
import io.github.redlock.internal.quorum.NodeGroup;
import io.github.redlock.internal.quorum.VotingRound;

/**
 * Replaces the value of a held lock with a new value on the nodes. If several clients try
 * to replace the same value, at most one succeeds, because each node replaces a value
 * only once and any two quorums share a node.
 * <p>
 * Detaching a lock replaces the holder's value with a value derived from a
 * {@link LockReference}. Resuming the lock replaces that derived value with a new random
 * value. A reference cannot simply contain the holder's value, because a delayed acquire
 * or repair request could set that value again and make a used reference valid again. In
 * contrast, no request creates a key with a derived value.
 */
final class ValueSwap implements VotingRound.Owner {

	private final NodeGroup nodes;

	private final Lease previous;

	private final boolean awaitAll;

	private final CompletableFuture<VotingRound> settled = new CompletableFuture<>();

	private ValueSwap(NodeGroup nodes, Lease previous, boolean awaitAll) {
		this.nodes = nodes;
		this.previous = previous;
		this.awaitAll = awaitAll;
	}

	/**
	 * Replace the lock value and wait uninterruptibly for the outcome. If no quorum
	 * confirms the swap, keys with the new value are deleted, and keys that still have
	 * the previous value are left unchanged.
	 * @param awaitAll whether to wait for every node instead of only a quorum. Without
	 * this wait, another client's swap request could reach a slow node before this
	 * client's request does. That node would then keep an obsolete key for a full TTL.
	 * @return the voting round, whose lease contains the new value
	 */
	static VotingRound run(NodeGroup nodes, Lease previous, String value, Duration ttl, boolean awaitAll) {
		ValueSwap swap = new ValueSwap(nodes, previous, awaitAll);
		LockRequest request = previous.request().swappedFor(value, ttl);
		Lease lease = new Lease(request, nodes.time.nanoTime(), nodes.members.size());
		nodes.sendToAll(nodes.open(LockCommand.SWAP, request, lease, swap));
		nodes.time.join(swap.settled);
		VotingRound round = swap.settled.join();
		if (!round.isWon()) {
			nodes.releaseInBackground(lease);
		}
		return round;
	}

	@Override
	public void voted(VotingRound round, int node, Vote vote) {
		// After a successful swap, delete the previous value from any node that missed
		// the swap. A failed swap must leave that value in place.
		if (round.isComplete() && round.isWon()) {
			this.nodes.releaseInBackground(this.previous);
		}
		if (this.awaitAll ? round.isComplete() : round.isSettled()) {
			this.settled.complete(round);
		}
	}

}
