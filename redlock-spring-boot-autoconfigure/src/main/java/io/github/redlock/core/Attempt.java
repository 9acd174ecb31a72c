package io.github.redlock.core;

import java.util.BitSet;
import java.util.Arrays;
import java.util.List;

import io.github.redlock.spi.LockCommand;
import io.github.redlock.spi.LockRequest;
import io.github.redlock.spi.Vote;

/**
 * One try to win a lease: asks the nodes, interprets their votes, and withdraws if it
 * fails.
 * <p>
 * Where clients compete, the deciding node gets a head start: it is asked alone, so that
 * the competitors do not split the votes. If it refuses, the attempt has failed. If it
 * grants, fails or is slow, the other nodes are asked too.
 * <p>
 * Used in the monitor of its acquisition.
 */
final class Attempt {

	private static final int ALL = -1;

	/** The head start lasts a tenth of the command timeout. */
	private static final int HEAD_STARTS_PER_TIMEOUT = 10;

	/** The first round, or the second one if the token had to be raised. */
	volatile VotingRound round;

	private final VotingRound firstRound;

	/** The nodes whose first vote has been carried into the second round. */
	private final BitSet followedUp = new BitSet(0);

	private final NodeGroup nodes;

	/** The only node that was asked so far, or {@link #ALL}. */
	private volatile int asked;

	/** The keys were withdrawn. */
	private boolean withdrawn;

	/**
	 * Read the clock, and send nothing yet.
	 * @param contended whether other clients probably hold the resource or ask for it too
	 */
	Attempt(NodeGroup nodes, LockRequest request, boolean contended, VotingRound.Owner owner) {
		this.nodes = nodes;
		Lease lease = new Lease(request, nodes.time.nanoTime(), nodes.guards.size());
		this.round = new VotingRound(nodes.quorum, LockCommand.ACQUIRE, request, lease, lease.requestedAt, owner);
		this.firstRound = this.round;
		this.asked = (contended && nodes.guards.size() > 1) ? nodes.decidingNode() : ALL;
	}

	void send() {
		send(this.round);
	}

	private void send(VotingRound request) {
		if (this.asked == ALL) {
			this.nodes.sendToAll(request);
		}
		else {
			this.nodes.sendTo(this.asked, request);
		}
	}

	/**
	 * Whether only the deciding node was asked so far. Any thread.
	 */
	boolean isInHeadStart() {
		return this.asked != ALL;
	}

	long headStartEnd() {
		return this.round.start + this.nodes.commandTimeout.toNanos() / HEAD_STARTS_PER_TIMEOUT;
	}

	/**
	 * Ask the other nodes if the deciding node has granted or failed, or its head start
	 * is over.
	 */
	void endHeadStartIfDue() {
		int first = this.asked;
		if (first != ALL && (this.round.voteOf(first) != null || this.nodes.time.nanoTime() - headStartEnd() >= 0)
				&& !isDeniedInHeadStart()) {
			this.asked = ALL;
			this.nodes.sendToAllBut(first, this.round);
		}
	}

	/**
	 * Whether the deciding node was asked alone and said no.
	 */
	boolean isDeniedInHeadStart() {
		Vote vote = (this.asked != ALL) ? this.round.voteOf(this.asked) : null;
		return vote instanceof Vote.Held || vote instanceof Vote.Taken;
	}

	/**
	 * Delete the keys on every node that was asked, also on those that failed or have not
	 * answered: they may have set them.
	 * @param notify whether waiters of other clients get a release notice
	 * @return {@code false} if that was done before
	 */
	boolean withdraw(boolean notify) {
		if (this.withdrawn) {
			return false;
		}
		send(this.nodes.open(notify ? LockCommand.RELEASE : LockCommand.WITHDRAW, this.round.request, this.round.lease,
				null));
		this.withdrawn = true;
		return true;
	}

	/**
	 * The highest fencing token that a node has reported, 0 if none has.
	 */
	long highestToken() {
		long highest = 0;
		for (Vote.Stale stale : this.firstRound.votesOf(Vote.Stale.class)) {
			highest = Math.max(highest, stale.highest());
		}
		return highest;
	}

	/**
	 * Of a lock with permits: the free place that a node has named, preferably the
	 * deciding one; 0 if none has.
	 */
	int freePlace() {
		if (this.round.voteOf(this.nodes.decidingNode()) instanceof Vote.Taken taken) {
			return taken.free();
		}
		List<Vote.Taken> others = this.round.votesOf(Vote.Taken.class);
		return others.isEmpty() ? 0 : others.get(0).free();
	}

	/** Return whether a quorum has set the keys but rejected the token as too low. */
	boolean needsHigherToken() {
		return this.round == this.firstRound && this.round.isReserved() && !this.round.isWon();
	}

	/**
	 * Start a second round that stores a higher token while the keys are held. Unlike a
	 * new attempt, it cannot be overtaken by clients that lock other resources with the
	 * same fencing counter. Validity still counts from the first round.
	 */
	void raiseToken(FencingTokens tokens, VotingRound.Owner owner) {
		LockRequest request = this.round.request;
		Lease lease = this.round.lease;
		tokens.learn(highestToken());
		lease.request = new LockRequest(request.resources(), request.value(), request.ttl(),
				tokens.next(request.block()), request.block());
		this.round = new VotingRound(this.nodes.quorum, LockCommand.EXTEND, lease.request, lease, this.round.start,
				owner);
	}

	/**
	 * Send the second round to each node that has set the keys. A node counts only if its
	 * counter was below the new token at that time.
	 */
	void continueSecondRound() {
		for (int node = 0; this.round != this.firstRound && node < this.nodes.guards.size(); node++) {
			Vote vote = this.firstRound.voteOf(node);
			if (vote == null || this.followedUp.get(node)) {
				continue;
			}
			this.followedUp.set(node);
			boolean accepts = vote instanceof Vote.Granted
					|| (vote instanceof Vote.Stale stale && stale.highest() < this.round.request.firstToken());
			if (accepts && !this.withdrawn) {
				this.nodes.sendTo(node, this.round);
			}
			else {
				this.round.vote(node, (accepts || vote instanceof Vote.Stale) ? Vote.Missing.INSTANCE : vote,
						this.nodes.time.nanoTime());
			}
		}
	}

	void detach() {
		this.firstRound.detach();
		this.round.detach();
	}

	/**
	 * Whether a larger token or another place could have won a quorum.
	 */
	boolean isCorrectable() {
		int against = this.round.votesOf(Vote.Held.class).size() + this.round.votesOf(Vote.Failed.class).size();
		return against <= this.nodes.quorum.tolerated && (highestToken() > 0 || freePlace() > 0);
	}

	/**
	 * When a quorum will be free if nobody extends or releases, as far as the votes tell.
	 */
	long nanosUntilFree() {
		long[] free = new long[this.nodes.guards.size()];
		for (int i = 0; i < free.length; i++) {
			Vote vote = this.round.voteOf(i);
			free[i] = (vote == null || vote instanceof Vote.Failed) ? Nanos.FOREVER
					: (vote instanceof Vote.Held held) ? Nanos.of(held.remaining()) : 0;
		}
		Arrays.sort(free);
		return free[isDeniedInHeadStart() ? 0 : this.nodes.quorum.size - 1];
	}

}
