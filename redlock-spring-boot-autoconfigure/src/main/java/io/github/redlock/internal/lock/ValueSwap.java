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
 * Transfers a lock from one value to another. Each node replaces a value only once, and
 * any two quorums share a node, so at most one swap of a value wins.
 * <p>
 * Detaching swaps the holder's value for that of a {@link LockReference}, and resuming
 * swaps that value for a new one. The reference does not simply carry the holder's value,
 * because a delayed acquisition or heal can set that value again. No request sets the
 * value of a reference on a free key.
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
	 * Swap the value and wait for the outcome, regardless of interrupts. If the swap
	 * fails, the new value is released, and the previous value stays on the nodes that
	 * still have it.
	 * @param awaitAll whether to wait for every node instead of a quorum. If another
	 * client could overtake this swap on a slow node, that node would keep the new value
	 * for a TTL
	 * @return the round, whose lease has the new value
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
		// Only the winner removes the previous value from the nodes that missed the swap.
		if (round.isComplete() && round.isWon()) {
			this.nodes.releaseInBackground(this.previous);
		}
		if (this.awaitAll ? round.isComplete() : round.isSettled()) {
			this.settled.complete(round);
		}
	}

}
