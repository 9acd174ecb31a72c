package io.github.redlock.internal.quorum;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;

import io.github.redlock.internal.concurrent.TimeSource;
import io.github.redlock.internal.event.EventDispatcher;
import io.github.redlock.internal.node.LockCommand;
import io.github.redlock.internal.node.LockNode;
import io.github.redlock.internal.node.LockRequest;
import org.jspecify.annotations.Nullable;

/**
 * The N nodes, each behind its guard, with the clock and the listeners that they share.
 * Thread-safe.
 */
public final class NodeGroup {

	public final List<ManagedNode> guards;

	public final Quorum quorum;

	public final Duration commandTimeout;

	public final TimeSource time;

	/** The source of jitter. */
	public final RandomGenerator random;

	public final EventDispatcher events;

	public final TtlValidator ttls;

	public NodeGroup(String client, List<? extends LockNode> nodes, Duration commandTimeout, TimeSource time,
			RandomGenerator random, EventDispatcher events) {
		this.quorum = new Quorum(client, nodes.stream().map(LockNode::name).toList());
		this.commandTimeout = commandTimeout;
		this.time = time;
		this.random = random;
		this.events = events;
		this.ttls = new TtlValidator(commandTimeout, nodes);
		List<ManagedNode> guards = new ArrayList<>();
		for (LockNode node : nodes) {
			guards.add(new ManagedNode(node, guards.size(), this.quorum, commandTimeout, time, events));
		}
		this.guards = List.copyOf(guards);
	}

	/**
	 * Begin a round, and send nothing yet. Validity counts from this moment.
	 * @param owner told of each vote, {@code null} if the votes do not matter
	 */
	public VotingRound open(LockCommand command, LockRequest request, Lease lease, VotingRound.@Nullable Owner owner) {
		return new VotingRound(this.quorum, command, request, lease, this.time.nanoTime(), owner);
	}

	/**
	 * Ask all nodes at once. The owner of the round may be told of votes before this
	 * returns.
	 */
	public void sendToAll(VotingRound round) {
		this.guards.forEach((guard) -> guard.send(round));
	}

	public void sendTo(int node, VotingRound round) {
		this.guards.get(node).send(round);
	}

	/**
	 * Release on all nodes without waiting for their votes.
	 */
	public void releaseInBackground(Lease lease) {
		sendToAll(open(LockCommand.RELEASE, lease.request, lease, null));
	}

}
