/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.core.lock;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

import io.github.redlock.LockNotAcquiredException.Reason;
import io.github.redlock.RedlockConfigurationException;
import io.github.redlock.internal.core.node.LockRequest;
import io.github.redlock.internal.core.node.Vote;
import io.github.redlock.internal.core.options.LockSettings;
import io.github.redlock.internal.core.quorum.NodeGroup;
import io.github.redlock.internal.core.quorum.VotingRound;
import org.jspecify.annotations.Nullable;

/**
 * Why an acquisition has failed, and what the caller can do about it.
 *
 * @param reason the category of the failure
 * @param detail the end of the exception message
 * @param owner the owner of the conflicting lock, if known
 * @param cause the last error of a node, or an unexpected error
 */
record AcquisitionFailure(Reason reason, String detail, @Nullable String owner, @Nullable Throwable cause) {

	private static final String CHECK_NODES = ". Check the Redis servers and the network";

	private static final AcquisitionFailure NO_QUORUM = new AcquisitionFailure(Reason.NO_QUORUM,
			"no quorum of nodes is available" + CHECK_NODES);

	static final AcquisitionFailure OVERLOADED = new AcquisitionFailure(Reason.NO_QUORUM,
			"the nodes are overloaded with requests from this instance. Limit the number of concurrent calls,"
					+ " or lock fewer resources in each without adding concurrent calls");

	static final AcquisitionFailure GRANTED_TOO_LATE = new AcquisitionFailure(Reason.EXPIRED,
			"a quorum granted it only after its validity had ended. Use a longer TTL");

	static final AcquisitionFailure DELIVERED_TOO_LATE = new AcquisitionFailure(Reason.EXPIRED,
			"it was lost before a callback thread was free. Limit the number of asynchronous calls whose callbacks block");

	static final AcquisitionFailure RESUMED_TOO_LATE = new AcquisitionFailure(Reason.EXPIRED,
			"it was lost before the virtual thread could run again. Use a longer TTL, or limit the number of concurrent requests");

	static final AcquisitionFailure STALE_TOKEN = new AcquisitionFailure(Reason.NO_QUORUM,
			"it is free, but no quorum of nodes accepted a fencing token. Retry, and check the clocks of all instances");

	AcquisitionFailure(Reason reason, String detail) {
		this(reason, detail, null, null);
	}

	/**
	 * Describe contention.
	 * @param last the last attempt, if the caller has contacted the nodes
	 */
	static AcquisitionFailure held(LockSettings settings, @Nullable Attempt last) {
		String owner = (last != null) ? last.blockingOwner() : null;
		String problem = "another caller holds it or is ahead in the queue";
		if (owner != null) {
			problem = "it is held by " + owner;
		}
		else if (settings.isRead()) {
			problem = "a writer holds it or is ahead in the queue";
		}
		else if (settings.isSemaphore()) {
			problem = "all " + settings.maxHolders() + " permits are in use or reserved for earlier callers";
		}
		return new AcquisitionFailure(Reason.HELD, problem + ". Retry later, or increase the wait time", owner,
				(last != null) ? last.round.lastError() : null);
	}

	/** Describe a voting round in which too many nodes have failed. */
	static AcquisitionFailure unreachable(VotingRound round) {
		List<Vote.Failed> failures = round.votesOf(Vote.Failed.class);
		String problems = " (" + round.describeFailures() + ")";
		if (failures.contains(Vote.Failed.EXPIRED)) {
			return new AcquisitionFailure(Reason.EXPIRED,
					"its TTL elapsed before the request was sent. Check for process pauses, or use a longer TTL", null,
					round.lastError());
		}
		if (failures.stream().anyMatch(Vote.Failed::isError)) {
			return new AcquisitionFailure(Reason.ERROR, "too many nodes rejected the request" + problems
					+ ". Correct the resource name or the reported problem", null, round.lastError());
		}
		Optional<AcquisitionFailure> driverFault = findDriverFault(failures.stream());
		if (driverFault.isPresent()) {
			return driverFault.get();
		}
		return new AcquisitionFailure(Reason.NO_QUORUM, "no quorum of nodes is available" + problems + CHECK_NODES,
				null, round.lastError());
	}

	/** Describe the failure of a caller that has not contacted the nodes itself. */
	static AcquisitionFailure noTurn(List<String> resources, LockSettings settings, NodeGroup nodes) {
		if (!nodes.quorum.isAvailable()) {
			return findDriverFault(
					nodes.members.stream().flatMap((member) -> Stream.ofNullable(member.health.failure())))
				.orElse(NO_QUORUM);
		}
		return nodes.findBlockingPause(LockRequest.ttlForPause(resources, settings.ttl()))
			.map((pause) -> new AcquisitionFailure(Reason.NO_QUORUM,
					"no quorum of nodes is available, because " + pause.describe(), null, pause.error()))
			.orElseGet(() -> held(settings, null));
	}

	/**
	 * A broken classpath does not heal, so the policy for outages must not apply to it.
	 */
	private static Optional<AcquisitionFailure> findDriverFault(Stream<Vote.Failed> failures) {
		return failures.filter((failure) -> Vote.Failed.isLinkageError(failure.error()))
			.findFirst()
			.map((failure) -> new AcquisitionFailure(Reason.ERROR, failure.describe(), null, failure.error()));
	}

	static AcquisitionFailure tooSlow(VotingRound round) {
		return new AcquisitionFailure(Reason.NO_QUORUM, "too few nodes answered in time (" + round.describeFailures()
				+ ")" + CHECK_NODES + ", and whether the application's CPU is saturated", null, round.lastError());
	}

	static AcquisitionFailure longOutage(VotingRound round) {
		return new AcquisitionFailure(Reason.NO_QUORUM,
				"no quorum of nodes has been available for longer than fail-fast-after (" + round.describeFailures()
						+ ")" + CHECK_NODES,
				null, round.lastError());
	}

	static AcquisitionFailure conflictingNodes(RedlockConfigurationException conflict) {
		return new AcquisitionFailure(Reason.ERROR,
				"the node list is incompatible with that of a running instance. See the cause", null, conflict);
	}

	static AcquisitionFailure unexpected(Throwable error) {
		return new AcquisitionFailure(Reason.ERROR,
				"an unexpected error occurred (" + error + "). Check the stack trace of the cause", null, error);
	}

}
