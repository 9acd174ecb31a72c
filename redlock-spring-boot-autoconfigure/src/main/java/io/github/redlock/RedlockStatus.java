/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * An immutable snapshot of the local state of a {@link Redlock}. The snapshot never
 * contains the secret {@linkplain LockHandle#value() lock values}. To find the locks of
 * other instances, use {@link Redlock#findLocks}.
 * <p>
 * This record and its nested types are diagnostic. Log them, but do not base decisions on
 * them, because their structure and contents can change in a minor release. The health
 * details, the metrics and the actuator endpoint are stable, so use those for monitoring.
 *
 * @param name the name of the node set
 * @param quorum the number of nodes required for a quorum
 * @param nodes the nodes, in configuration order
 * @param held the locks that this instance holds, and those that have ended before their
 * work or transaction, oldest first
 * @param waiting the holders that wait for a row of the fencing table, and then the
 * acquisitions in progress, each oldest first
 * @param membership the result of comparing the node list with the node lists of other
 * running instances
 * @param elections the leader elections that have been started and not closed
 * @since 1.0.0
 */
public record RedlockStatus(String name, int quorum, List<NodeStatus> nodes, List<LockStatus> held,
		List<WaiterStatus> waiting, MembershipStatus membership, List<ElectionStatus> elections) {

	/**
	 * Create a snapshot with copies of the lists.
	 * @param name the name of the node set
	 * @param quorum the number of nodes required for a quorum
	 * @param nodes the nodes
	 * @param held the held locks
	 * @param waiting the acquisitions in progress
	 * @param membership the result of comparing the node list with the node lists of
	 * other running instances
	 * @param elections the leader elections
	 */
	public RedlockStatus {
		elections = List.copyOf(elections);
		nodes = List.copyOf(nodes);
		held = List.copyOf(held);
		waiting = List.copyOf(waiting);
	}

	/**
	 * Count the available nodes.
	 * @return a number between zero and the number of nodes
	 */
	public int availableNodes() {
		return (int) this.nodes.stream().filter(NodeStatus::available).count();
	}

	/**
	 * Return how many more node failures can be tolerated.
	 * @return the margin, which is negative if there is no quorum
	 */
	public int margin() {
		return availableNodes() - this.quorum;
	}

	/**
	 * The result of comparing this instance's node list with the node lists of other
	 * running instances.
	 *
	 * @param conflict describes an incompatible node list of a running instance, if any
	 * @param changeBlockedBy the reason why the node list must not be changed yet, if any
	 */
	public record MembershipStatus(Optional<String> conflict, Optional<String> changeBlockedBy) {
	}

	/**
	 * The state of a node.
	 *
	 * @param name the name of the node
	 * @param available whether the node takes part in voting
	 * @param timeInState the time since the availability last changed
	 * @param reason the kind of the current or most recent failure, if any
	 * @param error the description of that failure
	 * @param roundTrip the duration of the last successful health probe, if any
	 * @param server the product name and version of the server, if known
	 * @param warnings the unsafe server settings found when connecting, and the current
	 * problems of replicas and Redis Cluster shards
	 */
	public record NodeStatus(String name, boolean available, Duration timeInState, Optional<FailureReason> reason,
			Optional<String> error, Optional<Duration> roundTrip, Optional<String> server, List<String> warnings) {
	}

	/**
	 * A lock that this instance holds or still uses.
	 *
	 * @param resources the locked resources
	 * @param name the name attribute of the annotation or the
	 * {@linkplain LockOptions#label() label}, or an empty string
	 * @param heldFor the time since the lock was acquired
	 * @param remainingValidity the time until the lock expires unless it is extended
	 * @param extensions the number of extensions
	 * @param fencingToken the fencing token, if the lock has one
	 * @param thread the name of the thread that requested the lock, or its ID, as in
	 * {@code #42}, if it has no name
	 * @param state whether the lock has ended
	 */
	public record LockStatus(List<String> resources, String name, Duration heldFor, Duration remainingValidity,
			int extensions, OptionalLong fencingToken, String thread, HolderState state) {
	}

	/**
	 * The state of a lock whose work or transaction is open. Once the lock has ended,
	 * Redis no longer shows it, but its transaction can still block the next holder.
	 */
	public enum HolderState {

		/** The lock is held. */
		HELD,

		/**
		 * The lock was lost, for example to its maximum hold time or a forced release.
		 */
		LOST,

		/** The lock was released through its handle. */
		RELEASED

	}

	/** The cause of a caller's wait. */
	public enum WaitTarget {

		/** The caller does not have the lock yet. */
		LOCK,

		/** The caller has the lock, and waits for its row of the fencing table. */
		FENCING_ROW

	}

	/**
	 * A waiting caller.
	 *
	 * @param resources the requested resources
	 * @param name the name attribute of the annotation or the
	 * {@linkplain LockOptions#label() label}, or an empty string
	 * @param waitingFor the time since the lock or the row was requested
	 * @param thread the name of the thread that requested the lock, or its ID
	 * @param target what the caller waits for
	 */
	public record WaiterStatus(List<String> resources, String name, Duration waitingFor, String thread,
			WaitTarget target) {
	}

	/**
	 * A leader election of this instance.
	 *
	 * @param name the name of the election
	 * @param candidate whether this instance currently takes part in the election
	 * @param leader whether this instance is the leader
	 */
	public record ElectionStatus(String name, boolean candidate, boolean leader) {

	}

	/**
	 * The kind of failure of a request to a node.
	 */
	public enum FailureReason {

		/** The connection could not be opened, or it broke before the response. */
		UNREACHABLE,

		/** The node did not respond within the command timeout. */
		TIMEOUT,

		/** The node returned an unknown error or a malformed response. */
		ERROR_REPLY,

		/**
		 * The node rejected this request, for example because of a problem with the keys
		 * that the request uses.
		 */
		REJECTED,

		/**
		 * The node responds but cannot grant locks, for example because it is a replica,
		 * is out of memory or is loading its data, or because authentication failed or a
		 * permission is missing.
		 */
		UNHEALTHY,

		/**
		 * The server grants no new lock, because it has not yet reached the uptime that
		 * {@code redlock.restart-quarantine} requires. The node stays available for held
		 * locks.
		 */
		QUARANTINED,

		/**
		 * The server may have lost locks in a restart or a failover, and grants no new
		 * lock until those have expired. The node stays available for held locks.
		 */
		RESTARTED,

		/**
		 * Too few replicas acknowledged the request, so a failover could lose the lock.
		 */
		UNREPLICATED,

		/**
		 * The request was not sent, usually because the node or its shard is already
		 * unavailable.
		 */
		DOWN

	}

}
