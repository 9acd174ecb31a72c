package io.github.redlock.internal.lock;

import java.math.BigInteger;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;

import io.github.redlock.internal.concurrent.Nanos;
import io.github.redlock.internal.node.LockCommand;
import io.github.redlock.internal.node.LockRequest;
import io.github.redlock.internal.node.Vote;
import io.github.redlock.internal.quorum.Lease;
import io.github.redlock.internal.quorum.NodeGroup;
import io.github.redlock.internal.quorum.VotingRound;
import org.jspecify.annotations.Nullable;

/**
 * One attempt to acquire a lock. An attempt interprets the votes of the nodes and, if it
 * fails, removes the keys that it has set. All methods except {@link #recordNotification}
 * must be called while holding the monitor of the {@link Acquisition}.
 */
final class Attempt {

	/**
	 * The current voting round. A second round replaces the first one if the nodes
	 * require a higher fencing token.
	 */
	volatile VotingRound round;

	private final VotingRound firstRound;

	/**
	 * The nodes whose first-round vote {@link #continueSecondRound} has already
	 * processed.
	 */
	private final BitSet followedUp = new BitSet(0);

	private final NodeGroup nodes;

	/** One bit for each node that has sent a notification since this attempt began. */
	private final AtomicLong notifiedBy = new AtomicLong();

	private volatile int suggestedIndex;

	private boolean rolledBack;

	private boolean released;

	/**
	 * Create an attempt and record its start time, without sending it.
	 */
	Attempt(NodeGroup nodes, LockRequest request, VotingRound.Owner owner) {
		this.nodes = nodes;
		Lease lease = new Lease(request, nodes.time.nanoTime(), nodes.members.size());
		this.round = new VotingRound(nodes.quorum, LockCommand.ACQUIRE, request, lease, lease.requestedAt, owner);
		this.firstRound = this.round;
	}

	/**
	 * Remove the keys that this attempt has set, but keep the caller in the queues on the
	 * nodes. The rollback is also sent to nodes that failed or have not responded,
	 * because they may have set the keys.
	 */
	void rollBack() {
		VotingRound rollback = this.nodes.open(LockCommand.ROLLBACK, this.round.request, this.round.lease, null);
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
		if (this.round.request.ticket() != null && !this.released) {
			this.nodes.releaseInBackground(this.round.lease);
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
		if (index > 0 && index <= this.round.request.permits()) {
			this.suggestedIndex = index;
		}
		this.notifiedBy.accumulateAndGet(1L << node, (nodes, added) -> nodes | added);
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
	 * Return whether a quorum of nodes reports that one and the same other caller holds
	 * the lock. In that case, the attempt did not fail because of a split vote.
	 */
	boolean hasOtherWinner() {
		List<String> holders = this.firstRound.votesOf(Vote.Held.class).stream().map(Vote.Held::holder).toList();
		return holders.stream()
			.anyMatch(
					(holder) -> !holder.isEmpty() && Collections.frequency(holders, holder) >= this.nodes.quorum.size);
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
	 * Return the number of nodes on which no holder or earlier waiter blocked this
	 * caller.
	 */
	int countEligible() {
		return count(Vote.Granted.class) + count(Vote.Stale.class) + count(Vote.Taken.class);
	}

	/** Return whether any node has reported another holder or an earlier waiter. */
	boolean sawContention() {
		return count(Vote.Held.class) + count(Vote.Taken.class) > 0;
	}

	private int count(Class<? extends Vote> kind) {
		return this.firstRound.votesOf(kind).size();
	}

	/**
	 * Return the highest fencing counter among the nodes that rejected the proposed token
	 * as too low, or 0 if no node did.
	 */
	long highestToken() {
		return this.firstRound.votesOf(Vote.Stale.class).stream().mapToLong(Vote.Stale::highest).max().orElse(0);
	}

	/**
	 * Return whether a retry with a higher fencing token or another permit index could
	 * win a quorum.
	 */
	boolean isCorrectable() {
		return countEligible() >= this.nodes.quorum.size
				&& (highestToken() > 0 || pickFreeIndex(this.round.votesOf(Vote.Taken.class)) > 0);
	}

	/**
	 * Return the permit index for the next attempt. Nodes that reject an index report
	 * which indexes are in use. If no index is free on all of those nodes, this method
	 * picks an index that is free on one randomly chosen node.
	 */
	int nextIndex() {
		int index = this.round.request.index();
		if (index > 0 && this.suggestedIndex > 0 && this.suggestedIndex != index) {
			return this.suggestedIndex;
		}
		List<Vote.Taken> votes = this.round.votesOf(Vote.Taken.class);
		int free = pickFreeIndex(votes);
		if (free == 0 && !votes.isEmpty()) {
			free = pickFreeIndex(List.of(votes.get(this.nodes.random.nextInt(votes.size()))));
		}
		return (free > 0) ? free : index;
	}

	/**
	 * Return a random permit index that all given votes report as free, or 0 if there is
	 * none.
	 */
	private int pickFreeIndex(List<Vote.Taken> votes) {
		BigInteger taken = votes.stream().map(Vote.Taken::bitmap).reduce(BigInteger.ZERO, BigInteger::or);
		int[] free = IntStream.rangeClosed(1, votes.isEmpty() ? 0 : this.round.request.permits())
			.filter((index) -> !taken.testBit(index))
			.toArray();
		return (free.length > 0) ? free[this.nodes.random.nextInt(free.length)] : 0;
	}

	/** Return whether a quorum has set the keys but rejected the token as too low. */
	boolean needsHigherToken() {
		return this.round == this.firstRound && this.round.isReserved() && !this.round.isWon();
	}

	/**
	 * Start a second voting round that stores a higher fencing token while this attempt
	 * keeps its keys. A new attempt could fail again, because clients that lock other
	 * resources keep raising the same fencing counter. The lock's validity is still
	 * measured from the start of the first round.
	 */
	void raiseToken(FencingTokenGenerator tokens, VotingRound.Owner owner) {
		LockRequest request = this.round.request;
		Lease lease = this.round.lease;
		tokens.learn(highestToken());
		lease.replaceRequest(request.withTokens(tokens.next(request.block()), request.block()));
		this.round = new VotingRound(this.nodes.quorum, LockCommand.EXTEND, lease.request(), lease, this.round.start,
				owner);
	}

	/**
	 * Send the higher fencing token to each node that has set the keys in the first
	 * round. A node counts toward the quorum only if its fencing counter was below the
	 * new token when the node set the keys.
	 */
	void continueSecondRound() {
		for (int node = 0; this.round != this.firstRound && node < this.nodes.members.size(); node++) {
			Vote vote = this.firstRound.voteOf(node);
			if (vote == null || this.followedUp.get(node)) {
				continue;
			}
			this.followedUp.set(node);
			if (vote instanceof Vote.Granted
					|| (vote instanceof Vote.Stale stale && stale.highest() < this.round.request.firstToken())) {
				this.nodes.sendTo(node, this.round);
			}
			else {
				this.round.vote(node, (vote instanceof Vote.Stale) ? Vote.Missing.INSTANCE : vote,
						this.nodes.time.nanoTime());
			}
		}
	}

	void detach() {
		this.firstRound.detach();
		this.round.detach();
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
