package io.github.redlock.internal.quorum;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.github.redlock.LockAttempt;
import io.github.redlock.NodeResult;
import io.github.redlock.internal.node.LockCommand;
import io.github.redlock.internal.node.LockRequest;
import io.github.redlock.internal.node.Vote;
import org.jspecify.annotations.Nullable;

/**
 * One request to the nodes, and their votes on it. The thread that reads an answer writes
 * the vote down here and tells the owner of the round, which decides what the votes mean.
 * Votes that come after the decision complete the statistics.
 * <p>
 * Thread-safe. The counts only grow, so what is true of them once stays true.
 */
public final class VotingRound {

	public final LockCommand command;

	public final LockRequest request;

	public final Lease lease;

	/** The monotonic time before the first request was sent. */
	public final long start;

	private final Quorum quorum;

	private volatile @Nullable Owner owner;

	@GuardedBy("this")
	private final @Nullable Vote[] votes;

	@GuardedBy("this")
	private final long[] latencyNanos;

	private volatile int granted;

	/** Nodes that answered, but did not grant. */
	private volatile int denied;

	private volatile int failed;

	/** Nodes that set the keys but need a higher fencing token. */
	private volatile int stale;

	public VotingRound(Quorum quorum, LockCommand command, LockRequest request, Lease lease, long start,
			@Nullable Owner owner) {
		this.quorum = quorum;
		this.command = command;
		this.request = request;
		this.lease = lease;
		this.start = start;
		this.owner = owner;
		this.votes = new Vote[quorum.nodes.size()];
		this.latencyNanos = new long[this.votes.length];
	}

	/**
	 * Write a vote down and tell the owner. Only the first vote of a node counts.
	 */
	public void vote(int node, Vote vote, long now) {
		synchronized (this) {
			if (this.votes[node] == null) {
				this.votes[node] = vote;
				this.latencyNanos[node] = now - this.start;
				if (vote instanceof Vote.Granted) {
					this.granted++;
				}
				else if (vote instanceof Vote.Failed) {
					this.failed++;
				}
				else if (vote instanceof Vote.Stale) {
					this.stale++;
				}
				else {
					this.denied++;
				}
			}
		}
		Owner current = this.owner;
		if (current != null) {
			current.voted(this, node, vote);
		}
	}

	/** Notify another owner of the remaining votes. */
	public void attach(Owner next) {
		this.owner = next;
	}

	/**
	 * Tell the owner of no further vote, and do not keep it in memory.
	 */
	public void detach() {
		this.owner = null;
	}

	/**
	 * Whether a quorum has granted the request.
	 */
	public boolean isWon() {
		return this.granted >= this.quorum.size;
	}

	/** Whether a quorum has set the keys, even if it needs a higher fencing token. */
	public boolean isReserved() {
		return this.granted + this.stale >= this.quorum.size;
	}

	/** Whether the outstanding votes cannot change the outcome of a release. */
	public synchronized boolean isSettled() {
		return isWon() || isGone() || isUnreachable() || this.granted + this.denied + this.failed == this.votes.length;
	}

	/**
	 * Whether a quorum has granted the request, or cannot any more.
	 */
	public boolean isDecided() {
		return isReserved() || this.denied + this.failed > this.quorum.tolerated;
	}

	/**
	 * Whether so many nodes failed that no quorum can answer.
	 */
	public boolean isUnreachable() {
		return this.failed > this.quorum.tolerated;
	}

	/**
	 * Whether a quorum has answered, yes or no, or cannot any more.
	 */
	public boolean isAnswered() {
		return this.granted + this.stale + this.denied >= this.quorum.size || isUnreachable();
	}

	/**
	 * Whether so many nodes do not hold the lock (any more) that no quorum can.
	 */
	public boolean isGone() {
		return this.denied > this.quorum.tolerated;
	}

	public synchronized @Nullable Vote voteOf(int node) {
		return this.votes[node];
	}

	/**
	 * The votes of one kind so far, in the order of the nodes.
	 */
	public synchronized <V extends Vote> List<V> votesOf(Class<V> kind) {
		List<V> found = new ArrayList<>();
		for (Vote vote : this.votes) {
			if (kind.isInstance(vote)) {
				found.add(kind.cast(vote));
			}
		}
		return found;
	}

	public @Nullable Throwable lastError() {
		List<Vote.Failed> failures = votesOf(Vote.Failed.class);
		return failures.isEmpty() ? null : failures.get(failures.size() - 1).error();
	}

	/** Whether every node has voted. */
	public synchronized boolean isComplete() {
		return this.granted + this.stale + this.denied + this.failed == this.votes.length;
	}

	/** Return the votes received so far. */
	public synchronized LockAttempt snapshot() {
		List<NodeResult> results = new ArrayList<>(this.votes.length);
		for (int i = 0; i < this.votes.length; i++) {
			Vote vote = this.votes[i];
			if (vote != null) {
				results.add(vote.toResult(this.quorum.nodes.get(i), Duration.ofNanos(this.latencyNanos[i])));
			}
		}
		return new LockAttempt(this.votes.length, this.quorum.size, results);
	}

	@Override
	public String toString() {
		return snapshot().toString();
	}

	/**
	 * The operation that asked, and decides what the votes mean.
	 */
	@FunctionalInterface
	public interface Owner {

		/**
		 * A vote was written down. Must not block: the calling thread reads answers for
		 * others too.
		 */
		void voted(VotingRound round, int node, Vote vote);

	}

}
