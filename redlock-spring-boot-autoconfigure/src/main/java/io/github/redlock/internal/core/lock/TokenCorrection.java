/*
 * Copyright 2026 the original author or authors.
 * SPDX-License-Identifier: Apache-2.0
 */

package io.github.redlock.internal.core.lock;

import java.util.BitSet;

import io.github.redlock.internal.core.node.LockCommand;
import io.github.redlock.internal.core.node.LockRequest;
import io.github.redlock.internal.core.node.Vote;
import io.github.redlock.internal.core.quorum.LockValue;
import io.github.redlock.internal.core.quorum.NodeGroup;
import io.github.redlock.internal.core.quorum.VotingRound;

/**
 * Handles a stale fencing token. A node whose fencing counter is not below the proposed
 * token still sets the keys, but votes {@link Vote.Stale}. If a quorum has set the keys,
 * a second voting round stores a higher token while the attempt keeps its keys. A new
 * attempt could fail again, because clients that lock other resources keep raising the
 * same counter. The lock's validity is still measured from the start of the first round.
 * Not thread-safe.
 */
final class TokenCorrection {

	private final NodeGroup nodes;

	private final FencingTokenGenerator tokens;

	private final VotingRound firstRound;

	/** The nodes whose first vote has been carried into the second round. */
	private final BitSet followedUp = new BitSet(0);

	TokenCorrection(NodeGroup nodes, FencingTokenGenerator tokens, VotingRound firstRound) {
		this.nodes = nodes;
		this.tokens = tokens;
		this.firstRound = firstRound;
	}

	/** Return whether any node has rejected the proposed token as too low. */
	boolean isStale() {
		return highestCounter() > 0;
	}

	private long highestCounter() {
		return this.firstRound.votesOf(Vote.Stale.class).stream().mapToLong(Vote.Stale::highest).max().orElse(0);
	}

	/**
	 * Make the later tokens of this client exceed the counters that the nodes reported.
	 */
	void learnCounters() {
		if (isStale()) {
			this.tokens.learn(highestCounter());
		}
	}

	/** Create the second round with a higher token, without sending it. */
	VotingRound openSecondRound(VotingRound.Owner owner) {
		LockRequest request = this.firstRound.request;
		LockValue lockValue = this.firstRound.lockValue;
		learnCounters();
		lockValue.replaceRequest(request.withTokens(this.tokens.next(request.block()), request.block()));
		return new VotingRound(this.nodes.quorum, LockCommand.EXTEND, lockValue.request(), lockValue,
				this.firstRound.start, owner);

	}

	/**
	 * Send the second round to each node that has set the keys since the last call. A
	 * node counts toward the quorum only if its counter was below the new token when the
	 * node set the keys.
	 */
	void continueSecondRound(VotingRound round) {
		for (int node = 0; node < this.nodes.members.size(); node++) {
			Vote vote = this.firstRound.voteOf(node);
			if (vote == null || this.followedUp.get(node)) {
				continue;
			}
			this.followedUp.set(node);
			if (vote instanceof Vote.Granted
					|| (vote instanceof Vote.Stale stale && stale.highest() < round.request.firstToken())) {
				this.nodes.sendTo(node, round);
			}
			else {
				round.vote(node, (vote instanceof Vote.Stale) ? Vote.Missing.INSTANCE : vote,
						this.nodes.time.nanoTime());
			}
		}
	}

}
