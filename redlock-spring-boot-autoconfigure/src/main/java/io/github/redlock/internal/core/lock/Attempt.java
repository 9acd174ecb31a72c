/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.core.lock;

import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;

import io.github.redlock.internal.core.concurrent.Nanos;
import io.github.redlock.internal.core.node.LockCommand;
import io.github.redlock.internal.core.node.LockRequest;
import io.github.redlock.internal.core.node.Ticket;
import io.github.redlock.internal.core.node.Vote;
import io.github.redlock.internal.core.quorum.LockValue;
import io.github.redlock.internal.core.quorum.NodeGroup;
import io.github.redlock.internal.core.quorum.VotingRound;
import io.github.redlock.internal.core.quorum.VotingRound.Outcome;
import org.jspecify.annotations.Nullable;

/**
 * One attempt to acquire a lock. An attempt interprets the votes of the nodes and, if it
 * fails, removes the keys that it has set. All methods except {@link #recordNotification}
 * and {@link #recordLocalRelease} must be called while holding the monitor of the
 * {@link Acquisition}.
 */
final class Attempt {

	/**
	 * The current voting round. A second round replaces the first one if the nodes
	 * require a higher fencing token.
	 */
	volatile VotingRound round;

	final VotingRound firstRound;

	final TokenCorrection token;

	private final NodeGroup nodes;

	/** One bit for each node that has sent a notification since this attempt began. */
	private final AtomicLong notifiedBy = new AtomicLong();

	private volatile int suggestedIndex;

	private boolean rolledBack;

	private boolean released;

	/**
	 * Create an attempt and record its start time, without sending it.
	 */
	Attempt(NodeGroup nodes, FencingTokenGenerator tokens, LockRequest request, VotingRound.Owner owner) {
		this.nodes = nodes;
		LockValue lockValue = new LockValue(request, nodes.time.nanoTime(), nodes.members.size());
		this.round = new VotingRound(nodes.quorum, LockCommand.ACQUIRE, request, lockValue, lockValue.requestedAt,
				owner);
		this.firstRound = this.round;
		this.token = new TokenCorrection(nodes, tokens, this.round);
	}

	/**
	 * Evaluate the votes that have arrived, and correct a stale token in a second round.
	 */
	Outcome countVotes(VotingRound.Owner owner) {
		if (this.round == this.firstRound) {
			Outcome outcome = this.round.outcome();
			if (outcome != Outcome.STALE_TOKEN) {
				return outcome;
			}
			this.round = this.token.openSecondRound(owner);
		}
		this.token.continueSecondRound(this.round);
		return this.round.outcome();
	}

	/**
	 * Return whether a new attempt is likely to succeed sooner than slow nodes would
	 * decide this one, because the resource has been released or another permit index is
	 * free.
	 */
	boolean isOutdated() {
		return !this.token.isStale() && (isNotified() || isCorrectable());
	}

	/**
	 * Remove the keys that this attempt has set, but keep the caller in the queues on the
	 * nodes. The rollback is also sent to nodes that failed or have not responded,
	 * because they may have set the keys.
	 */
	void rollBack() {
		VotingRound rollback = this.nodes.open(LockCommand.ROLLBACK, this.round.request, this.round.lockValue, null);
		for (int node = 0; node < this.nodes.members.size(); node++) {
			if (!isRejection(this.firstRound.voteOf(node))) {
				this.nodes.sendTo(node, rollback);
			}
		}
		this.rolledBack = true;
	}

	/**
	 * Remove the keys that this attempt has set, and remove the caller from the queues on
	 * the nodes. Repeated calls have no effect.
	 */
	void release() {
		ignoreVotes();
		if (this.round.request.ticket() != null && !this.released) {
			this.nodes.releaseInBackground(this.round.lockValue);
		}
		else if (!this.released && !this.rolledBack) {
			rollBack();
		}
		this.released = true;
	}

	private static boolean isRejection(@Nullable Vote vote) {
		return vote instanceof Vote.Held || vote instanceof Vote.Taken;
	}

	void recordNotification(int node, int index) {
		if (index > 0 && index <= this.round.request.maxHolders()) {
			this.suggestedIndex = index;
		}
		this.notifiedBy.accumulateAndGet(1L << node, (nodes, added) -> nodes | added);
	}

	/** Treat a release in this process like a notification from every node. */
	void recordLocalRelease() {
		this.notifiedBy.set(-1L);
	}

	/**
	 * Return whether a node that rejected this attempt has also sent a notification that
	 * the resource may now be free.
	 */
	boolean isNotified() {
		long notified = this.notifiedBy.get();
		return notified != 0 && IntStream.range(0, this.nodes.members.size())
			.anyMatch((node) -> (notified & (1L << node)) != 0 && isRejection(this.firstRound.voteOf(node)));
	}

	/**
	 * Return the name of the lock owner that blocked this attempt on enough nodes to
	 * prevent a quorum, or {@code null} if no such owner is known.
	 */
	@Nullable String blockingOwner() {
		List<String> owners = this.firstRound.votesOf(Vote.Held.class).stream().map(Vote.Held::owner).toList();
		return owners.stream()
			.filter((owner) -> !owner.isEmpty() && Collections.frequency(owners, owner) > this.nodes.quorum.tolerated)
			.findFirst()
			.orElse(null);
	}

	/**
	 * Return whether the available nodes cannot grant the lock until a key is deleted.
	 */
	boolean isBlockedByKeyWithoutExpiry() {
		long blocked = this.firstRound.votesOf(Vote.Held.class)
			.stream()
			.filter((held) -> held.remaining().compareTo(Vote.Held.WITHOUT_EXPIRY) >= 0)
			.count();
		return blocked > 0 && blocked + this.firstRound.votesOf(Vote.Failed.class).size() > this.nodes.quorum.tolerated;
	}

	/** Return whether any node has reported another holder or an earlier waiter. */
	boolean sawContention() {
		return !this.firstRound.votesOf(Vote.Held.class).isEmpty()
				|| !this.firstRound.votesOf(Vote.Taken.class).isEmpty();
	}

	/** Return whether a node has queued another caller behind this one. */
	boolean sawLaterWaiter() {
		Ticket ticket = this.firstRound.request.ticket();
		return ticket != null && this.firstRound.votesOf(Vote.class)
			.stream()
			.anyMatch((vote) -> vote.highestTicket() > ticket.number());
	}

	/**
	 * Return whether a retry with a higher fencing token or another permit index could
	 * win a quorum.
	 */
	boolean isCorrectable() {
		return this.firstRound.countEligible() >= this.nodes.quorum.size
				&& (this.token.isStale() || PermitIndexes.hasAlternative(this.round));
	}

	int nextPermitIndex() {
		return PermitIndexes.next(this.round, this.suggestedIndex, this.nodes.random);
	}

	/** Stop notifying the acquisition of further votes. */
	void ignoreVotes() {
		this.firstRound.ignoreVotes();
		this.round.ignoreVotes();
	}

	/**
	 * Return the time until the resources are free on a quorum, assuming that no holder
	 * extends or releases the lock.
	 */
	long nanosUntilFree() {
		long[] free = new long[this.nodes.members.size()];
		for (int i = 0; i < free.length; i++) {
			Vote vote = this.round.voteOf(i);
			free[i] = (vote == null || vote instanceof Vote.Failed) ? Nanos.FOREVER
					: (vote instanceof Vote.Held held) ? Nanos.of(held.remaining()) : 0;
		}
		Arrays.sort(free);
		return free[this.nodes.quorum.size - 1];
	}

}
