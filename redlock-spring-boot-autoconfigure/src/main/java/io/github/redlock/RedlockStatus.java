package io.github.redlock;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

import io.github.redlock.spi.Vote;

/**
 * What one lock client knows at a moment, without asking a node. Values of locks are
 * never part of it. Immutable.
 *
 * @param name of the client, such as that of its set of nodes
 * @param quorum how many nodes have to vote
 * @param nodes the nodes in their order
 * @param held the locks that are held, in no order
 * @param waiting the callers that wait or are being served, in no order
 * @param membership how its list of nodes goes together with those of other clients
 * @since 0.1.0
 */
public record RedlockStatus(String name, int quorum, List<NodeStatus> nodes, List<LockStatus> held,
		List<WaiterStatus> waiting, MembershipStatus membership) {

	/**
	 * Copies the lists.
	 * @param name of the client, such as that of its set of nodes
	 * @param quorum how many nodes have to vote
	 * @param nodes the nodes in their order
	 * @param held the locks that are held, in no order
	 * @param waiting the callers that wait or are being served, in no order
	 * @param membership how its list of nodes goes together with those of other clients
	 */
	public RedlockStatus {
		nodes = List.copyOf(nodes);
		held = List.copyOf(held);
		waiting = List.copyOf(waiting);
	}

	/**
	 * How many nodes vote.
	 * @return from none to all
	 */
	public int voting() {
		return (int) this.nodes.stream().filter(NodeStatus::isVoting).count();
	}

	/**
	 * How many more nodes may fail.
	 * @return negative if there is no quorum
	 */
	public int margin() {
		return voting() - this.quorum;
	}

	/**
	 * How the list of nodes goes together with those of other clients.
	 *
	 * @param conflict which clients do not go together with this one, so that both could
	 * hold the same lock, and the remedy, if there are any
	 * @param unfinished why the next change of nodes must wait, if it must
	 */
	public record MembershipStatus(Optional<String> conflict, Optional<String> unfinished) {
	}

	/**
	 * One node.
	 *
	 * @param name its name
	 * @param isVoting whether it votes
	 * @param unchangedFor for how long it has, or has not
	 * @param reason what kind of failure keeps it from voting, or cost its last vote, if
	 * any does
	 * @param error that failure in words
	 * @param roundTrip how long the last probe took, if one was answered
	 * @param server name and version of the server, if known
	 * @param warnings the unsafe server settings found when connecting
	 */
	public record NodeStatus(String name, boolean isVoting, Duration unchangedFor, Optional<Vote.Failed.Reason> reason,
			Optional<String> error, Optional<Duration> roundTrip, Optional<String> server, List<String> warnings) {
	}

	/**
	 * One lock that is held.
	 *
	 * @param resources what is locked
	 * @param name the name of the section, empty for none
	 * @param heldFor since the round that won it began
	 * @param remainingValidity how much longer it is valid unless it is extended
	 * @param extensions how often it was extended
	 * @param token its fencing token, if it has one
	 * @param thread the thread that asked for it
	 */
	public record LockStatus(List<String> resources, String name, Duration heldFor, Duration remainingValidity,
			int extensions, OptionalLong token, String thread) {
	}

	/**
	 * One caller that has no lock yet.
	 *
	 * @param resources what it wants to lock
	 * @param name the name of the section, empty for none
	 * @param waitingFor since its call
	 * @param thread the thread that asked
	 */
	public record WaiterStatus(List<String> resources, String name, Duration waitingFor, String thread) {
	}

}
